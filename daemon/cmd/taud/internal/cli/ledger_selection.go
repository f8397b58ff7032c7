package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// CheckLedger returns an error if the agent has no ledger yet.
func CheckLedger(of *state.Agent) error {
	if _, err := os.Stat(of.LedgerDir); errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s: expected a ledger in %s, found none; taud run begins one", of.Identity, of.LedgerDir)
	}
	return nil
}

// EachLedger calls f for every agent that the command names, and joins the errors.
func (a *AgentFlags) EachLedger(f func(*state.Agent) error) error {
	named, failures := a.LocateAll()
	for _, each := range named {
		if err := CheckLedger(each); err != nil {
			failures = errors.Join(failures, err)
			continue
		}
		err := f(each)
		if err != nil && len(named) > 1 {
			err = fmt.Errorf("%s: %w", each.Name, err)
		}
		failures = errors.Join(failures, err)
	}
	return failures
}

// OnLedger makes a command's argument LEDGER optional, with the agent's ledger as the default. RunE
// still gets n arguments, with the ledger at index at. A default ledger must exist if at is 0;
// otherwise it is a destination. The agent's name goes to standard error, to keep the output
// parseable. If n is 1, the command runs for each agent.
func OnLedger(c *cobra.Command, n, at int) *cobra.Command { return new(AgentFlags).OnLedger(c, n, at) }

// OnLedgers is OnLedger for a command that sums the results of agents. Without LEDGER it calls sum
// instead of RunE if there are several ledgers, or for JSON, whose shape must not depend on their
// number. The result must name its agent, because nothing goes to standard error.
func (a *AgentFlags) OnLedgers(
	c *cobra.Command, sum func(c *cobra.Command, named, others []*state.Agent) error,
) *cobra.Command {
	one := a.OnLedger(c, 1, 0).RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		if len(args) > 0 {
			return one(c, args)
		}
		named, err := a.LocateAll()
		if err != nil {
			return err
		}
		var others []*state.Agent
		if a.NamesPortfolio() {
			for _, other := range state.Others(a.DataDir(), named) {
				others = append(others, other.Agent)
			}
		}
		if len(named)+len(others) > 1 || ListsAgents(c) {
			return sum(c, named, others)
		}
		return a.EachLedger(func(only *state.Agent) error { return one(c, []string{only.LedgerDir}) })
	}
	return c
}

// OnLedger is the function [OnLedger] for a command that reads the flags too.
func (a *AgentFlags) OnLedger(c *cobra.Command, n, at int) *cobra.Command {
	a.AddTo(c, SelectionFlags)
	c.Use = strings.Replace(c.Use, "LEDGER", "[LEDGER]", 1)
	c.Args = cobra.RangeArgs(n-1, n)
	run := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		if len(args) == n {
			if info, err := os.Stat(args[at]); err == nil && !info.IsDir() {
				return fmt.Errorf("%s is not a ledger: expected a ledger's folder, found a file", args[at])
			}
			if at > 0 { // a destination
				return run(c, args)
			}
			dir, err := ledgerWithin(args[0])
			if err != nil {
				return err
			}
			return run(c, append([]string{dir}, args[1:]...))
		}
		runFor := func(of *state.Agent) error {
			fmt.Fprintf(c.ErrOrStderr(), "%s:\n", of.Identity)
			return run(c, slices.Insert(slices.Clone(args), at, of.LedgerDir))
		}
		if n == 1 && ListsAgents(c) {
			return a.listLedgers(c, run)
		}
		if n == 1 {
			return a.EachLedger(runFor)
		}
		named, err := a.Locate()
		if err != nil {
			return err
		}
		if at == 0 {
			if err := CheckLedger(named); err != nil {
				return err
			}
		}
		return runFor(named)
	}
	return c
}

// ledgerWithin returns the only ledger in a data folder or in an agent's folder. It returns any other
// folder as it is, so that the command reads it as a ledger.
func ledgerWithin(dir string) (string, error) {
	if LedgerAt(dir) != "" {
		return LedgerAt(dir), nil
	}
	agents, _ := state.Within(dir) // The command reports a folder that can't be read.
	var found []string
	for _, a := range agents {
		if LedgerAt(a.LedgerDir) != "" {
			found = append(found, a.LedgerDir)
		}
	}
	switch len(found) {
	case 0:
		return dir, nil
	case 1:
		return found[0], nil
	}
	return "", fmt.Errorf("%s: expected one ledger, found %s; name one of them", dir, strings.Join(found, " and "))
}

// LedgerAt returns the ledger that dir is, or that it has as an agent's state folder, or "".
func LedgerAt(dir string) string {
	for _, at := range []string{dir, filepath.Join(dir, "ledger")} {
		// A damaged ledger may lack its key or its records, and must still be reported as a ledger.
		segments, _ := fs.Glob(os.DirFS(at), "0000*.log*") // The pattern is valid.
		if _, err := os.Stat(filepath.Join(at, "ledger.pub")); segments != nil || err == nil {
			return at
		}
	}
	return ""
}

// AddAll gives a command the flag --all. It has no variable: nobody should resume every agent
// because of their environment.
func (a *AgentFlags) AddAll(c *cobra.Command) {
	c.Flags().BoolVar(&a.All, "all", false, "every agent in the data folder; fails if any of them does")
	c.MarkFlagsMutuallyExclusive("all", "agent")
}

// WithStrays warns of each ledger, other than the one in the folder except, that may hold an
// unguarded position. It appends the warnings to err, or prints them if err is nil.
func (a *AgentFlags) WithStrays(c *cobra.Command, err error, except string) error {
	if state.InPod() {
		return err
	}
	for _, s := range state.Strays(a.DataDir(), except) {
		if err != nil {
			err = fmt.Errorf("%w\nwarning: %s", err, s.Text)
		} else {
			fmt.Fprintln(c.ErrOrStderr(), "warning:", s.Text)
		}
	}
	return err
}

// NoteIdle prints one line that names the idle agents (see state.Selector.Idle), followed by more.
func NoteIdle(c *cobra.Command, idle []*state.Agent, more string) {
	var names []string
	for _, each := range idle {
		names = append(names, each.Path())
	}
	if len(names) > 0 {
		fmt.Fprintf(c.ErrOrStderr(), "Paper or removed agents that are not running: %s.%s\n",
			strings.Join(names, ", "), more)
	}
}

// RequireRecords returns an error if a folder that the user has named can be read, and has no record.
func RequireRecords(dir string) error {
	for range ledger.Scan(dir, 0) { //nolint:errcheck // the command's own read reports the damage
		return nil
	}
	return fmt.Errorf("%s is not a ledger: expected records in it, found none", dir)
}
