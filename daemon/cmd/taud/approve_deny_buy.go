package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
)

func approveCommand() *cobra.Command {
	c := answerCommand(func(id string) command.Request { return command.Request{Approve: id} })
	c.Use = "approve ID"
	c.Short = explain.ApproveShort
	c.Long = explain.ApproveLong + "\n\nExit code 0: it is bought, ordered, or waits for the price. 1: nothing was " +
		"bought; the response has the reason.\n" + noAnswerHelp
	return c
}

func denyCommand() *cobra.Command {
	c := answerCommand(func(id string) command.Request { return command.Request{Deny: id} })
	c.Use = "deny ID"
	c.Short = explain.DenyShort
	c.Long = explain.DenyLong + "\n\nExit code 0: it is denied. 1: no buy waits under that ID.\n" + noAnswerHelp
	return c
}

const noAnswerHelp = "2: no daemon or no response in time. A request lapses when its daemon stops."

// answerCommand takes an ID and has no --all, so that nobody approves a buy that they have not seen.
func answerCommand(answer func(id string) command.Request) *cobra.Command {
	var f requestFlags
	var by string
	c := &cobra.Command{
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 || args[0] == "" {
				return errors.New("expected the ID that taud status shows for the waiting buy, as the only argument")
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			to, err := f.requester(c.Context(), args[0])
			if err != nil {
				return err
			}
			if !state.InPod() && !to.Running() {
				return fmt.Errorf("%s: %w", to.Identity, errNobodyAsks)
			}
			r := answer(args[0])
			r.By = by
			response, err := f.ask(c.Context(), to, r)
			if err == nil {
				err = f.print(c.OutOrStdout(), to, response, false)
			}
			if err != nil {
				err = fmt.Errorf("%s: %w", to.Identity, err)
			}
			return f.WithStrays(c, err, to.LedgerDir)
		},
	}
	f.flags(c)
	c.Flags().StringVar(&by, "by", localUser(), "who decides, for the ledger")
	return c
}

var errNobodyAsks = errors.New("nothing was done, because no daemon is running. A request lapses when it stops")

// requester returns the agent whose buy waits under an ID. IDs are random, so without --config or
// --agent it may be any agent of the data folder.
func (f *requestFlags) requester(ctx context.Context, id string) (*state.Agent, error) {
	agents, err := f.Agents()
	if !state.InPod() && !f.FileGiven && f.Agent == "" {
		all, _ := state.List(f.DataDir()) // a folder that can't be read takes no request either
		if running := state.Filter(all, (*state.Agent).Running); len(running) > 0 {
			agents = running
		}
	}
	switch {
	case len(agents) == 0:
		return nil, err
	case len(agents) == 1:
		return agents[0], nil
	case !slices.ContainsFunc(agents, (*state.Agent).Running):
		return nil, errNobodyAsks
	}
	var unknown error
	anotherWaits := false
	for _, a := range state.Filter(agents, (*state.Agent).Running) {
		var s report.Status
		body, err := cli.AskStatus(ctx, a, f.Machine.Listen)
		if err == nil {
			err = json.Unmarshal(body, &s)
		}
		if err != nil {
			unknown = errors.Join(unknown, fmt.Errorf("if it is for %s, add --agent %s: %w", a.Name, a.Path(), err))
		}
		if r := s.Report; r != nil && r.BuyRequest != nil {
			if r.BuyRequest.ID == id {
				return a, nil
			}
			anotherWaits = true
		}
	}
	if unknown != nil {
		return nil, fmt.Errorf("nothing was done, because request %q was not found\n%w", id, unknown)
	}
	return nil, cli.CheckError{Err: errors.New("nothing was done, because " + explain.NoSuchBuy(id, anotherWaits))}
}

// localUser returns the default name under which the ledger records this user. Nothing verifies it.
func localUser() string { return cmp.Or(os.Getenv("USER"), fmt.Sprint("uid ", os.Getuid())) }
