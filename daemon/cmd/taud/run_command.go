package main

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/agent"
	"github.com/taudaemon/taudaemon/daemon/lease"
	"github.com/taudaemon/taudaemon/daemon/loop"
)

func runCommand() *cobra.Command {
	var a agentFlags
	o := agent.Options{Load: a.load, Version: fullVersion(), Warnings: warnings, Lease: leaseFromEnv}
	c := &cobra.Command{
		Use: "run [-- PROGRAM [ARG...]]", Short: "Run the agent until SIGTERM", Args: programArgs(0),
		RunE: func(c *cobra.Command, _ []string) error {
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
