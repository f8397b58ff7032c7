package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
)

func reduceCommand() *cobra.Command {
	var f requestFlags
	var keep string
	var asked controlcmd.Reduction
	r := command.Request{Control: controlcmd.Reduce}
	c := &cobra.Command{
		Use:   "reduce --keep PERCENT",
		Short: explain.Reduce.Short,
		Long: explain.Reduce.Long + "\n\nExit code 0: the position is down to that share. " +
			"1: it is not, or not yet; the response has the reason.\n2: no daemon, or no response in time.",
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) (err error) {
			asked.KeepPercent, err = controlcmd.ParseKeep(keep)
			if err != nil {
				return err
			}
			agent, err := f.Locate() // A position belongs to one agent.
			if err != nil {
				return err
			}
			if !c.Flags().Changed("entry-tick") {
				asked.EntryTick, err = f.entryTick(c.Context(), agent)
				if err != nil {
					return fmt.Errorf("%s: no part is sold, because %w", agent.Identity, err)
				}
			}
			r.Argument = asked.String()
			return f.give(c, r)
		},
	}
	f.flags(c)
	c.Flags().StringVar(&keep, explain.Reduce.Flag, "", explain.Reduce.Usage)
	c.Flags().Int64Var(&asked.EntryTick, "entry-tick", 0,
		"the tick at which the position was bought (default: ask the running daemon)")
	serialFlag(c, &r)
	return c
}

// entryTick asks the agent's daemon at which tick it has bought its position.
func (f *requestFlags) entryTick(ctx context.Context, of *state.Agent) (int64, error) {
	body, err := cli.AskStatus(ctx, of, f.Machine.Listen)
	if err != nil {
		return 0, err
	}
	var s report.Status
	if json.Unmarshal(body, &s) != nil || s.Report == nil {
		return 0, errors.New("its daemon has not reported a position yet. Try again in a moment")
	}
	if s.Report.Position.EntryTick == 0 {
		return 0, cli.CheckError{Err: errors.New("its daemon reports no position")}
	}
	return s.Report.Position.EntryTick, nil
}
