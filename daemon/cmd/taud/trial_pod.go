package main

import (
	"context"
	"errors"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/overwrite"
)

// trialPatience is how late the network of a new pod may come up, for example with a service mesh.
const trialPatience = 12 * time.Second

// trialCommand returns the process of the operator's trial pod. It passes by exiting with 0. Otherwise it
// also writes the error to RESULT_FILE, from where the kubelet copies it into the pod's status.
func trialCommand() *cobra.Command {
	var a cli.AgentFlags
	var skipPrices bool
	c := &cobra.Command{
		Use:    "trial RESULT_FILE",
		Short:  "Check that a daemon could start with this configuration",
		Hidden: true,
		Args:   cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			result := overwrite.Files("RESULT_FILE", args[0])
			if err := overwrite.Check(result, overwrite.Files("the manifest", a.File)); err != nil {
				return err
			}
			if err := runTrial(c.Context(), &a, skipPrices); err != nil {
				return errors.Join(err, os.WriteFile(args[0], []byte(err.Error()), 0o600))
			}
			return nil
		},
	}
	a.AddTo(c, cli.InputFlags, cli.DaemonFlags)
	c.Flags().BoolVar(&skipPrices, "skip-prices", false, "pass even if the price sources are down")
	return c
}

func runTrial(ctx context.Context, a *cli.AgentFlags, skipPrices bool) error {
	cfg, err := a.Load()
	if err != nil {
		return err
	}
	s, err := agent.NewSetup(cfg)
	if err != nil {
		return err
	}
	return s.Trial(ctx, agent.TrialChecks{
		Prices:     !skipPrices,
		Parts:      strings.Split(os.Getenv(agentspec.EnvTrialChecks), ","),
		EarlierURL: os.Getenv(agentspec.EnvTrialEarlierURL),
		Position:   os.Getenv(agentspec.EnvTrialPosition),
		Patience:   trialPatience,
	})
}
