//go:build !linux

package simulated

import "syscall"

// ProcessAttributes returns the attributes of a container's process. It has a process group of its own.
// Only Linux can also kill it if its parent dies.
func ProcessAttributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }
