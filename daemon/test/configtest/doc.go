// Package configtest builds manifests and configurations for tests.
//
// A spec is written as YAML fragments, which are merged in order: a later value wins, and null
// removes a field. A top-level key may be repeated, so fragments that end in a newline can be
// concatenated.
//
// The CRD's defaults are applied, but not its validation. So a test can talk to a plain HTTP server
// on localhost, and its binary does not link CEL. Invalid YAML is a mistake in the test, and
// panics.
//
// Begin reading at [New].
package configtest
