package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/records"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// tradeList is a trades.List or a trades.Portfolio.
type tradeList interface {
	Print(out io.Writer) error
	WriteCSV(out, warn io.Writer) error
}

// tradesIn is tradesOf for the ledger in a folder, which may belong to no agent.
func tradesIn(ctx context.Context, a *cli.AgentFlags, ledgerDir string, period records.Period) (*trades.List, error) {
	agents, _ := a.Agents() // the ledger may be any folder
	for _, each := range agents {
		if state.Canonical(each.LedgerDir) == state.Canonical(ledgerDir) {
			return tradesOf(ctx, a, each, period)
		}
	}
	return trades.ReadPeriod(ctx, ledgerDir, period)
}

// tradesOf returns the trades of an agent's ledger and of its rehearsals. If the agent is running, an open
// trade includes its unrealized PnL.
func tradesOf(ctx context.Context, a *cli.AgentFlags, of *state.Agent, period records.Period) (*trades.List, error) {
	if list := onlyRehearsals(of, period); list != nil {
		return list, nil
	}
	list, err := trades.ReadPeriod(ctx, of.LedgerDir, period)
	if err != nil {
		return nil, err
	}
	list.AddRehearsals(of.Dir)
	if list.Held != 0 && period.UntilMS == 0 {
		status := statusOf(ctx, a, of)
		list.ShowOpenResult(status.OpenResult(time.Now()))
	}
	return list, nil
}

// onlyRehearsals returns the trades of an agent that has rehearsed but has no ledger, and otherwise nil.
func onlyRehearsals(of *state.Agent, period records.Period) *trades.List {
	missing := cli.CheckLedger(of)
	if missing == nil {
		return nil
	}
	list := &trades.List{Name: of.Name, Mode: strings.TrimPrefix(of.Mode, agentspec.Live+"-"), Period: period}
	list.Base, list.Quote, _ = strings.Cut(string(of.Market), "/")
	list.AddRehearsals(of.Dir)
	if len(list.Rows) == 0 {
		return nil
	}
	list.Warnings = append(list.Warnings, missing.Error()) // The ledger may have been lost.
	return list
}

// readTrades returns the trades of the agents whose ledgers can be read, and an error for the others.
func readTrades(
	ctx context.Context, a *cli.AgentFlags, agents []*state.Agent, period records.Period,
) (*trades.Portfolio, error) {
	lists := []*trades.List{} // JSON has a list, even if no ledger can be read.
	var unread []string
	var failed error
	for _, each := range agents {
		list, err := tradesOf(ctx, a, each, period)
		if err != nil {
			unread = append(unread, cmp.Or(string(each.Market), each.Name))
			failed = errors.Join(failed, cmp.Or(cli.CheckLedger(each), fmt.Errorf("%s: %w", each.Identity, err)))
			continue
		}
		lists = append(lists, list)
	}
	return trades.Merge(lists, unread...), failed
}

func tradesCommand() *cobra.Command {
	var a cli.AgentFlags
	var flags cli.PeriodFlags
	var period records.Period
	var asCSV, asJSON bool
	show := func(c *cobra.Command, list tradeList) error {
		switch {
		case asCSV:
			return list.WriteCSV(c.OutOrStdout(), c.ErrOrStderr())
		case asJSON:
			return json.NewEncoder(c.OutOrStdout()).Encode(list)
		}
		return list.Print(c.OutOrStdout())
	}
	c := &cobra.Command{
		Use: "trades LEDGER", Short: "List the agent's trades, or those of any ledger",
		RunE: func(c *cobra.Command, args []string) error {
			list, err := tradesIn(c.Context(), &a, args[0], period)
			if err != nil {
				return cli.AsCheckFailure(err)
			}
			return show(c, list)
		},
	}
	c.Flags().BoolVar(&asCSV, "csv", false, "print CSV with exact amounts, for a spreadsheet or a tax tool")
	flags.AddTo(c, "")
	cli.JSONFlag(c, &asJSON)
	c.MarkFlagsMutuallyExclusive("csv", "json")
	onLedgers := a.OnLedgers(c, func(c *cobra.Command, named, others []*state.Agent) error {
		all, err := readTrades(c.Context(), &a, slices.Concat(named, others), period)
		return cli.AsCheckFailure(errors.Join(show(c, all), err))
	}).RunE
	c.RunE = func(c *cobra.Command, args []string) (err error) {
		if period, err = flags.Period(time.Now()); err != nil {
			return err
		}
		if len(args) > 0 || cli.ListsAgents(c) {
			return onLedgers(c, args)
		}
		// A rehearsal usually comes before the agent's first run, and so before its ledger.
		named, _ := a.LocateAll() // onLedgers reports the error.
		if len(named) == 1 && (!a.NamesPortfolio() || len(state.Others(a.DataDir(), named)) == 0) {
			if list := onlyRehearsals(named[0], period); list != nil {
				return show(c, list)
			}
		}
		return onLedgers(c, args)
	}
	return c
}
