// Package integration holds the tests against third-party software: a FUSE disk, go-ethereum's
// node, toxiproxy, promtool, Chromium, systemd, Podman, a Merkle verifier, and the health checks of
// Argo CD and Flux. It is a module of its own, so that the product does not depend on any of them.
//
// The folder release tests make release with the real tools. Every other folder tests against one
// or two of the programs above, and this package has no code.
package integration
