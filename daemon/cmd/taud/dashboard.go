package main

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/taudaemon/taudaemon/daemon/agent/state"
	requests "github.com/taudaemon/taudaemon/daemon/loop/command"
	"github.com/taudaemon/taudaemon/daemon/report/dashboard"
)

func dashboardCommand() *cobra.Command {
	var a agentFlags
	c := &cobra.Command{
		Use: "dashboard", Short: "Print a link that unlocks the dashboard's buttons", Args: cobra.NoArgs,
		Long: "Print a link that unlocks the buttons on the running daemon's dashboard. It needs the rights " +
			"of taud approve.\nThe link works until the daemon restarts, or you run this command again. " +
			"Only its hash is stored.",
		RunE: func(c *cobra.Command, _ []string) error {
			if inPod() {
				return errors.New("in a cluster the dashboard has no buttons; use kubectl tau")
			}
			agents, err := a.agents()
			if err != nil {
				return err
			}
			return a.printLink(c, agents)
		},
	}
	a.addTo(c, selectionFlags)
	return c
}

// printLink grants a new token for the daemon of these agents, and prints its link.
func (a *agentFlags) printLink(c *cobra.Command, agents []*state.Agent) error {
	agents = filter(agents, (*state.Agent).Running)
	if len(agents) == 0 {
		return wrongError{fmt.Errorf("%w; start one with taud run", errNotRunning)}
	}
	// Whatever else listens on the address could read the token, so the daemon must respond there.
	if _, err := askStatus(c.Context(), agents[0], a.machine.Listen); err != nil {
		return wrongError{fmt.Errorf("%s: %w", agents[0].Identity, err)}
	}
	all, err := state.List(a.dataDir())
	if err != nil {
		return err
	}
	token := rand.Text()
	for _, each := range all { // a browser keeps one token for all agents at an address
		if each.Daemon.Listen != agents[0].Daemon.Listen || !each.Running() {
			continue
		}
		if err := requests.Grant(each.Dir, token); err != nil {
			return fmt.Errorf("%s: %w", each.Identity, err)
		}
	}
	_, err = io.WriteString(c.OutOrStdout(), dashboard.Link(localURL(agents[0].Daemon.Listen), token))
	return err
}

// pageToken returns the token of the dashboard's controls. Without a terminal it is never printed,
// because others may read a log. A pod has none: there, Kubernetes decides who may act.
func pageToken() *dashboard.Token {
	if inPod() {
		return nil
	}
	for _, out := range []*os.File{os.Stderr, os.Stdout} {
		if term.IsTerminal(int(out.Fd())) {
			return dashboard.NewToken(out)
		}
	}
	return dashboard.NewToken(nil)
}
