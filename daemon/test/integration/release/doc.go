// Package release tests make release and hack/licenses with the real tools and a local registry.
// The tests work on a clone, so they see only what is committed. They run in make test-full.
//
// Begin reading at TestReleaseIsCompleteSignedAndReproducible.
package release
