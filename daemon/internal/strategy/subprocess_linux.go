package strategy

import (
	"os"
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

// hasUnread reports whether something that was written to a pipe has not been read yet.
func hasUnread(pipe *os.File) bool {
	n := 0
	if raw, err := pipe.SyscallConn(); err == nil { // Fd would make the pipe blocking
		_ = raw.Control(func(fd uintptr) { n, _ = unix.IoctlGetInt(int(fd), unix.TIOCINQ) })
	}
	return n > 0
}
