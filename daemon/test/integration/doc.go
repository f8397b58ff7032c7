// Package integration holds the tests against third-party software: a FUSE disk, go-ethereum's
// node, toxiproxy, promtool, Chromium, systemd, Podman, a Merkle verifier, and the health checks of
// Argo CD and Flux. It is a module of its own, so that the product does not depend on any of them.
//
// Each folder tests one of them, and this package has no code.
package integration
