package main

import (
	"errors"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/api/version"
	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/check"
	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/portfolio"
	"github.com/taudaemon/taudaemon/daemon/sys/interrupt"
	"github.com/taudaemon/taudaemon/daemon/sys/suggest"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

func runCommand() *cobra.Command {
	var a cli.AgentFlags
	o := agent.Options{Version: version.String(), Warnings: check.Warnings, Lease: leaseFromEnv}
	c := &cobra.Command{
		Use: "run", Short: "Run the agents of a file until you stop them", Args: cli.NoProgram(cobra.NoArgs),
		Long: "Run the agents of a file until Ctrl-C, SIGTERM or a closed terminal.\n" +
			"In a terminal, it prints trades, refused buys and problems. To a file or a pipe, it logs in JSON.",
		RunE: func(c *cobra.Command, _ []string) error {
			defer interrupt.Postpone()() // The daemon first finishes its order, and signs its ledger.
			// Without this, a write to a log pipe whose reader has exited would kill the daemon.
			signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
			ctx := terminal.WithoutProgress(c.Context())
			if !signal.Ignored(syscall.SIGHUP) { // nohup ignores it
				var stop func()
				ctx, stop = signal.NotifyContext(ctx, syscall.SIGHUP)
				defer stop()
			}
			a.Machine.CommandFlags = suggest.Join(agentFlags(c, c)...)
			o.Manifest = a.File
			o.Token = pageToken()
			err := portfolio.Run(ctx, a.Machine, o)
			if errors.As(err, new(*loop.HaltError)) {
				return cli.AsCheckFailure(cli.WithLedgerRemedy(err))
			}
			return err
		},
	}
	a.AddTo(c, cli.InputFlags, cli.DaemonFlags)
	return c
}

// leaseFromEnv finds the pod's Lease. Tests replace it to use their own API server.
var leaseFromEnv = lease.FromEnv
