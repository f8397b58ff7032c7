//go:build !linux || !(amd64 || arm64)

package sandbox

import "os/exec"

// Check returns ErrUnsupported.
func Check() error { return ErrUnsupported }

// Start returns ErrUnsupported.
func Start(*exec.Cmd, Rules) error { return ErrUnsupported }
