package strategy

import (
	"syscall"

	"golang.org/x/sys/unix"
)

// childAttributes puts the program in its own process group, and kills it if the daemon dies.
func childAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

func closeOnExecPipe(fds []int) error { return unix.Pipe2(fds, unix.O_CLOEXEC) }
