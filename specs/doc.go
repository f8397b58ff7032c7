// Package specs holds the Tau specs that the daemon runs by default: the V35 kernel and eight
// supporting specs. The head of each file explains its purpose and its streams. You can read, copy
// and replace the files. The program contains exact copies of them.
//
// Do not edit a shipped spec without need, not even a comment. The daemon compares the digests of
// the files at its start. If one has changed, all specs start again from their initial state. An
// agent that holds a position first closes it under the earlier specs, and buys nothing until then:
// see daemon/internal/agent/edit_deferral.go.
// If the earlier specs can't run with the new version or settings, the position is sold.
//
// The tests compare each spec with a model in Go. The models follow the description in the file's
// head, not its equations. They also produced the test vectors in testdata.
//
// The file kernel/theorems.repl is no spec. Its ending keeps it out of every search for .tau files,
// and its folder keeps it out of a ConfigMap that is made from this one.
//
// Begin reading at [Bundled], and at the head of each spec.
package specs
