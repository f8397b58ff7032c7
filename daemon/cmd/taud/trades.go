package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/agent/state"
	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/report/trades"
)

// tradeList is a trades.List or a trades.Portfolio.
type tradeList interface {
	Print(out io.Writer) error
	WriteCSV(out, warn io.Writer) error
}

// tradesIn returns the trades of a ledger. If its agent is running, an open trade includes its
// unrealized PnL.
func tradesIn(ctx context.Context, a *cli.AgentFlags, ledgerDir string) (*trades.List, error) {
	list, err := trades.Read(ctx, ledgerDir)
	if err != nil || list.Held == 0 {
		return list, err
	}
	agents, _ := a.Agents() // the ledger may be any folder
	for _, each := range agents {
		if each.LedgerDir == ledgerDir {
			status := statusOf(ctx, a, each)
			list.ShowOpenResult(status.OpenResult(time.Now()))
		}
	}
	return list, nil
}

// readTrades returns the trades of the agents whose ledgers can be read, and an error for the others.
func readTrades(ctx context.Context, a *cli.AgentFlags, agents []*state.Agent) (*trades.Portfolio, error) {
	lists := []*trades.List{} // JSON has a list, even if no ledger can be read.
	var unread []string
	var failed error
	for _, each := range agents {
		list, err := tradesIn(ctx, a, each.LedgerDir)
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
			list, err := tradesIn(c.Context(), &a, args[0])
			if err != nil {
				return cli.AsCheckFailure(err)
			}
			return show(c, list)
		},
	}
	c.Flags().BoolVar(&asCSV, "csv", false, "print CSV with exact amounts, for a spreadsheet or a tax tool")
	cli.JSONFlag(c, &asJSON)
	c.MarkFlagsMutuallyExclusive("csv", "json")
	return a.OnLedgers(c, func(c *cobra.Command, named, others []*state.Agent) error {
		all, err := readTrades(c.Context(), &a, slices.Concat(named, others))
		return cli.AsCheckFailure(errors.Join(show(c, all), err))
	})
}
