//go:build !linux

package strategy

import (
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// childAttributes puts the program in its own process group. There is no parent-death signal here:
// if the daemon is killed, the program only reads EOF. One that ignores EOF keeps running, but it
// can't trade, because only the daemon submits orders.
func childAttributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }

// closeOnExecPipe replaces pipe2, which macOS lacks. ForkLock keeps a concurrent fork from
// inheriting the pipe before the flags are set.
func closeOnExecPipe(fds []int) error {
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	if err := unix.Pipe(fds); err != nil {
		return err
	}
	unix.CloseOnExec(fds[0])
	unix.CloseOnExec(fds[1])
	return nil
}

// hasUnread returns false, because only Linux tells a pipe's writer. So requests queue up for a busy
// program, which is restarted when the pipe is full.
func hasUnread(*os.File) bool { return false }
