// Command release builds what users of a version need: images, chart, manifests, programs, and
// what proves where they come from. `make release` runs it, and docs/internals/releases.md explains it.
//
// The same commit and the same Go give the same bytes. So all times are that of the commit, and
// files have a fixed order. Signatures are deterministic too.
package main
