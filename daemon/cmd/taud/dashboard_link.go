package main

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/report/dashboard"
)

func dashboardCommand() *cobra.Command {
	var a cli.AgentFlags
	c := &cobra.Command{
		Use: "dashboard", Short: "Print the secret link to the dashboard", Args: cobra.NoArgs,
		Long: "Print a secret link that opens the running daemon's dashboard, with its buttons.\n" +
			"You need write access to the agent's state folder.\n" +
			"The link works until the daemon restarts, or you run this command again.",
		RunE: func(c *cobra.Command, _ []string) error {
			if state.InPod() {
				return errors.New("in a cluster the dashboard has no buttons; use kubectl tau")
			}
			agents, err := a.Agents()
			if err != nil {
				return err
			}
			return printLink(c, &a, agents)
		},
	}
	a.AddTo(c, cli.SelectionFlags)
	return c
}

// printLink grants a new token for the daemon of these agents, and prints its link.
func printLink(c *cobra.Command, a *cli.AgentFlags, agents []*state.Agent) error {
	agents = state.Filter(agents, (*state.Agent).Running)
	if len(agents) == 0 {
		return cli.CheckError{Err: fmt.Errorf("%w; start one with taud run", cli.ErrNotRunning)}
	}
	// Whatever else listens on the address could read the token, so the daemon must respond there.
	if _, err := cli.AskStatus(c.Context(), agents[0], a.Machine.Listen); err != nil {
		return cli.CheckError{Err: fmt.Errorf("%s: %w", agents[0].Identity, err)}
	}
	all, err := state.List(a.DataDir())
	if err != nil {
		return err
	}
	token := rand.Text()
	for _, each := range all { // a browser keeps one token for all agents at an address
		if each.Daemon.Listen != agents[0].Daemon.Listen || !each.Running() {
			continue
		}
		if err := command.Grant(each.Dir, token); err != nil {
			return fmt.Errorf("%s: %w", each.Identity, err)
		}
	}
	_, err = io.WriteString(c.OutOrStdout(), dashboard.Link(cli.LocalURL(agents[0].Daemon.Listen), token))
	return err
}

// pageToken returns the token of the dashboard. Without a terminal it is never printed,
// because others may read a log. A pod has none: there, Kubernetes decides who may act.
func pageToken() *dashboard.Token {
	if state.InPod() {
		return nil
	}
	for _, out := range []*os.File{os.Stderr, os.Stdout} {
		if term.IsTerminal(int(out.Fd())) {
			return dashboard.NewToken(out)
		}
	}
	return dashboard.NewToken(nil)
}
