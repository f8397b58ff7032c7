package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/overwrite"
	"github.com/taudaemon/taudaemon/daemon/records"
)

func reportCommand() *cobra.Command {
	var a cli.AgentFlags
	var flags cli.PeriodFlags
	var period records.Period
	var html string
	var asJSON bool
	checkOutputs := func(ledgers ...string) error {
		return overwrite.Check([]overwrite.File{{Role: "--html", Path: html}, overwrite.Stdout},
			append(overwrite.Files("the ledger", ledgers...), overwrite.File{Role: "the manifest", Path: a.File}))
	}
	show := func(c *cobra.Command, s *backtest.Summary) error {
		if html != "" {
			if err := writeReport(html, s.Agent, s); err != nil {
				return fmt.Errorf("--html: %w", err)
			}
		}
		if asJSON {
			return json.NewEncoder(c.OutOrStdout()).Encode(s)
		}
		return s.Print(c.OutOrStdout())
	}
	c := &cobra.Command{
		Use: "report LEDGER", Short: "Show the agent's returns and statistics, as a backtest does",
		RunE: func(c *cobra.Command, args []string) error {
			if err := checkOutputs(args[0]); err != nil {
				return err
			}
			agents, _ := a.Agents() // the ledger may be any folder
			s, err := summaryOf(c.Context(), &a, agents, args[0], period)
			if err != nil {
				return cli.AsCheckFailure(err)
			}
			return show(c, s)
		},
	}
	c.Flags().StringVar(&html, "html", "", "also write a self-contained HTML report to this file")
	flags.AddTo(c, "")
	cli.JSONFlag(c, &asJSON)
	onLedgers := a.OnLedgers(c, func(c *cobra.Command, named, others []*state.Agent) error {
		for _, each := range slices.Concat(named, others) {
			if err := checkOutputs(each.LedgerDir); err != nil {
				return err
			}
		}
		s, err := sumLedgers(c.Context(), &a, named, others, period, html != "")
		if err != nil {
			return cli.AsCheckFailure(fmt.Errorf("%w\nthe total is unknown; --agent reports on one market", err))
		}
		return show(c, s)
	}).RunE
	c.RunE = func(c *cobra.Command, args []string) (err error) {
		if period, err = flags.Period(time.Now()); err != nil {
			return err
		}
		return onLedgers(c, args)
	}
	return c
}

// summaryOf returns the summary of a period of a ledger. A period without an end values an open position at
// the current price, if that is known to one of the agents.
func summaryOf(
	ctx context.Context, a *cli.AgentFlags, agents []*state.Agent, dir string, period records.Period,
) (*backtest.Summary, error) {
	var price fixed.Value
	if period.UntilMS == 0 {
		price = currentPrice(ctx, a, agents, dir)
	}
	s, err := backtest.FromPeriod(ctx, dir, period, price)
	if err != nil {
		return nil, err
	}
	s.Warnings = append(s.Warnings, flagWarnings(a)...)
	return s, nil
}

// currentPrice returns the price at which the status values the position of a ledger, or 0 if no
// running daemon holds one.
func currentPrice(ctx context.Context, a *cli.AgentFlags, agents []*state.Agent, ledgerDir string) (price fixed.Value) {
	for _, each := range agents {
		if each.LedgerDir != ledgerDir {
			continue
		}
		if s := statusOf(ctx, a, each); s.Ready() && s.Report.Mark.Price != "" {
			price, _ = fixed.Parse(s.Price.Value)
		}
	}
	return price
}

// sumLedgers returns the combined result of the ledgers of agents and others. It skips those in
// others with a different quote currency, and fails if any remaining ledger is unreadable.
func sumLedgers(
	ctx context.Context, a *cli.AgentFlags, agents, others []*state.Agent, period records.Period, chart bool,
) (*backtest.Summary, error) {
	for i, each := range agents {
		for _, earlier := range agents[:i] { // one may still run from an older version of the file
			if conflict := each.Conflict(earlier.Identity); conflict != nil {
				return nil, fmt.Errorf("%s and %s are not one portfolio: %w", earlier.Identity, each.Identity, conflict)
			}
		}
	}
	var markets []backtest.Market
	var notes []string
	quote := func(of *state.Agent) string { return explain.UnitsOf(string(of.Market)).Quote }
	for _, each := range slices.Concat(agents, others) {
		if quote(each) != quote(agents[0]) {
			notes = append(notes, "another quote currency is left out; see taud report --agent "+each.Path())
			continue
		}
		if err := cli.CheckLedger(each); err != nil {
			return nil, err
		}
		s, err := summaryOf(ctx, a, agents, each.LedgerDir, period)
		if errors.Is(err, backtest.ErrNoTicks) && len(agents)+len(others) > 1 {
			notes = append(notes, each.Name+" has no tick in this period, and is left out")
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", each.Name, err)
		}
		markets = append(markets, backtest.Market{Name: each.Name, Market: string(each.Market), Summary: s})
	}
	if len(markets) == 0 {
		return nil, backtest.ErrNoTicks
	}
	sum, err := backtest.Portfolio(markets, chart)
	if err != nil {
		return nil, err
	}
	if len(markets) > len(agents) {
		notes = append(notes, "the equity and the return also count the capital of markets that are not in the file")
	}
	sum.Notes = append(sum.Notes, notes...)
	return sum, nil
}
