package strategy

import (
	"syscall"

	"golang.org/x/sys/unix"
)

// childAttributes puts the program in its own process group, and kills it if the daemon dies.
//
// The program leads a session, so it cannot leave the process group that stop kills and waits for.
func childAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGKILL}
}

func closeOnExecPipe(fds []int) error { return unix.Pipe2(fds, unix.O_CLOEXEC) }
