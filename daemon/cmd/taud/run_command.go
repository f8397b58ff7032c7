package main

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/agent"
	"github.com/taudaemon/taudaemon/daemon/lease"
	"github.com/taudaemon/taudaemon/daemon/loop"
)

func runCommand() *cobra.Command {
	o := agent.Options{Version: fullVersion(), Warnings: warnings, Lease: leaseFromEnv}
	c := &cobra.Command{
		Use: "run", Short: "Tick until SIGTERM", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			err := agent.Run(c.Context(), o)
			if errors.As(err, new(*loop.HaltError)) {
				return found(err)
			}
			return err
		},
	}
	configFlag(c, &o.File)
	c.Flags().StringVar(&o.LogLevel, "log-level", "", "debug, info, warn or error; before TAUD_LOG and [log] level")
	c.Flags().StringVar(&o.Listen, "listen", "", "the address of the page and the metrics, such as 127.0.0.1:8081; before [report] listen")
	return c
}

func configFlag(c *cobra.Command, file *string) {
	c.Flags().StringVar(file, "config", "taud.toml", "the configuration file")
}

// leaseFromEnv finds the pod's Lease. A test has an API server of its own.
var leaseFromEnv = lease.FromEnv
