package docs

import (
	"os"
	"os/exec"
	"syscall"
	"testing"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// alone gives the shell a network of its own. So every port is free, and nothing reaches the
// Internet.
func alone(t *testing.T, shell *exec.Cmd) {
	t.Helper()
	tier.Program(t, "ip")
	shell.Env = append(shell.Env, "ALONE=yes")
	shell.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	if os.Getuid() != 0 {
		shell.SysProcAttr.Cloneflags |= syscall.CLONE_NEWUSER
		shell.SysProcAttr.UidMappings = []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}}
		shell.SysProcAttr.GidMappings = []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}}
	}
	probe := exec.CommandContext(t.Context(), "ip", "link", "set", "lo", "up")
	probe.SysProcAttr = shell.SysProcAttr
	if out, err := probe.CombinedOutput(); err != nil {
		tier.Missing(t, "the right to create a network namespace: %v %s", err, out)
	}
}
