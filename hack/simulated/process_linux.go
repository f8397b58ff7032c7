package simulated

import "syscall"

// ProcessAttributes returns the attributes of a container's process. It has a process group of its own,
// and is killed if its parent dies.
func ProcessAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}
