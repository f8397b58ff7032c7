package tauprocess

import (
	"errors"
	"os/exec"

	"github.com/taudaemon/taudaemon/daemon/internal/sys/sandbox"
)

// The binary is third-party code that runs as the daemon's user, next to mounted credentials. It is
// therefore sandboxed with Landlock, which needs no privileges, and can access only itself, its
// libraries, the system's folders and that of its pipes. It cannot reach credentials, the Lease's token,
// the ledger or its signing key, nor the daemon's memory and environment under /proc, other
// processes, or the network.

// startConfined starts the binary in its sandbox.
//
// Without Landlock it returns an error if Guard is set. Otherwise it only logs that the binary runs
// unconfined.
func (o *Options) startConfined(cmd *exec.Cmd) error {
	// Grant access to Root as a whole. A path inside it could be a symlink to a credential, which a
	// rule would expose.
	own := []string{o.Root}
	if o.Root == "" {
		linked, _ := o.linkedFiles()
		own = append(linked, o.Binary)
	}
	err := sandbox.Start(cmd, sandbox.Rules{Read: append(own, sandbox.System()...), Write: []string{o.RunDir}})
	if errors.Is(err, sandbox.ErrUnsupported) && !o.Guard {
		o.Log.Warn("tau: the binary is not sandboxed, and can read the daemon's files", "why", err)
		return cmd.Start()
	}
	return err
}
