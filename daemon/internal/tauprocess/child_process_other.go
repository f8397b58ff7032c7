//go:build !linux

package tauprocess

import (
	"fmt"
	"os/exec"
	"runtime"
	"syscall"
)

// startConfined always fails, so the binary never starts on this system, even without credentials.
// macOS has neither Landlock nor a parent-death signal. Go also has no deadlines for named pipes
// there, so a binary that hangs would block the tick, and with it every exit.
func (*Options) startConfined(*exec.Cmd) error {
	return fmt.Errorf("the Tau binary is supported only on Linux, not on %s: use the embedded engine, "+
		"or run taud in a Linux container", runtime.GOOS)
}

func childAttributes() *syscall.SysProcAttr { return nil }

func waitWithoutReaping(int) {}
