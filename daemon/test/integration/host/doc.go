// Package host runs the files of config/host and the Dockerfile as docs/trading/host.md prints
// them: the unit under a real systemd, and the compose file and the images under Podman. The tests
// need root.
//
// Begin reading at TestUnitUnderSystemd.
package host
