package envtest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"

	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// watchdog is a process that kills the API server and etcd when the test binary ends, and removes their
// files. Those programs have process groups of their own, so Ctrl-C does not reach them, and a test
// binary that panics or is killed can't stop them itself.
type watchdog struct {
	process *exec.Cmd
	// lifeline is the watchdog's input, which the kernel closes when this process ends.
	lifeline io.WriteCloser
}

const (
	// watchdogScript takes the control plane's folder. A line of input means that the programs have
	// stopped already. The second rm is for a file that a dying program has just created.
	watchdogScript = `read -r _ || kill -KILL $(cat "$0/pids"); rm -rf "$0" || { sleep 1; rm -rf "$0"; }`
	// launcherScript records a program's process ID, which the library does not reveal. The library
	// first runs the API server with --help, and that ID may soon belong to another process. As in the
	// library, TEST_ASSET_ETCD names another etcd.
	launcherScript = `#!/bin/sh -e
[ "$1" = --help ] || echo $$ >>"${0%/*}/pids"
[ "${0##*/}" != etcd ] || [ -z "$TEST_ASSET_ETCD" ] || exec "$TEST_ASSET_ETCD" "$@"
exec "$KUBEBUILDER_ASSETS/${0##*/}" "$@"
`
)

// startWatchdog puts a control plane that has not started yet under a watchdog.
func startWatchdog(c *envtest.ControlPlane) (*watchdog, error) {
	dir, err := os.MkdirTemp("", "taudaemon-envtest-")
	if err != nil {
		return nil, err
	}
	w := &watchdog{process: exec.CommandContext(context.Background(), "sh", "-c", watchdogScript, dir)}
	w.process.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if w.lifeline, err = w.process.StdinPipe(); err != nil {
		return nil, err
	}
	if err := w.process.Start(); err != nil {
		return nil, fmt.Errorf("start the watchdog: %w", err)
	}
	server := c.GetAPIServer()
	server.Path = filepath.Join(dir, "kube-apiserver")
	server.CertDir = dir
	c.Etcd = &envtest.Etcd{Path: filepath.Join(dir, "etcd"), DataDir: filepath.Join(dir, "data")}
	return w, errors.Join(writeLauncher(server.Path), writeLauncher(c.Etcd.Path))
}

// writeLauncher lets no other test start a process meanwhile. That process would inherit the open
// file, and the launcher would then fail with "text file busy".
func writeLauncher(path string) error {
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	return os.WriteFile(path, []byte(launcherScript), 0o700)
}

// stop removes the files of a control plane that has stopped.
func (w *watchdog) stop() error {
	_, err := fmt.Fprintln(w.lifeline)
	return errors.Join(err, w.process.Wait())
}
