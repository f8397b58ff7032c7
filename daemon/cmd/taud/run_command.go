package main

import (
	"errors"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/agent"
	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/config/manifest"
	"github.com/taudaemon/taudaemon/daemon/lease"
	"github.com/taudaemon/taudaemon/daemon/loop"
)

func runCommand() *cobra.Command {
	var a agentFlags
	load := func() (*config.Config, error) { return manifest.LoadToRun(a.file, a.machine) }
	o := agent.Options{Load: load, Version: fullVersion(), Warnings: warnings, Lease: leaseFromEnv}
	c := &cobra.Command{
		Use: "run", Short: "Run the agent until SIGTERM", Args: noProgram(cobra.NoArgs),
		RunE: func(c *cobra.Command, _ []string) error {
			// Without this, a write to a log pipe whose reader has exited would kill the daemon.
			signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
			o.Manifest = a.file
			err := agent.Run(c.Context(), o)
			if errors.As(err, new(*loop.HaltError)) {
				return found(err)
			}
			return err
		},
	}
	a.addTo(c, inputFlags, daemonFlags)
	return c
}

// leaseFromEnv finds the pod's Lease. A test has an API server of its own.
var leaseFromEnv = lease.FromEnv
