//go:build !linux || !(amd64 || arm64)

package sandbox

import "os/exec"

func landlockVersion() int { return 0 }

// Start returns ErrUnsupported.
func Start(*exec.Cmd, Rules) error { return ErrUnsupported }
