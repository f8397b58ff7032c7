package tauprocess

import (
	"syscall"

	"golang.org/x/sys/unix"
)

// childAttributes puts the binary in its own session, so that it cannot leave the process group
// that is killed. It also kills the binary if the daemon dies.
func childAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGKILL}
}

// waitWithoutReaping returns when the process has exited, and leaves it a zombie.
func waitWithoutReaping(pid int) {
	for unix.Waitid(unix.P_PID, pid, nil, unix.WEXITED|unix.WNOWAIT, nil) == unix.EINTR {
	}
}
