package main

import (
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/backtest"
	"github.com/taudaemon/taudaemon/daemon/report/trades"
)

func tradesCommand() *cobra.Command {
	var asCSV, asJSON bool
	c := &cobra.Command{
		Use: "trades LEDGER", Short: "List the agent's trades, or those of any ledger",
		RunE: func(c *cobra.Command, args []string) error {
			list, err := trades.Read(c.Context(), args[0])
			switch {
			case err != nil:
				return found(err)
			case asCSV:
				return list.WriteCSV(c.OutOrStdout(), c.ErrOrStderr())
			case asJSON:
				return json.NewEncoder(c.OutOrStdout()).Encode(list)
			}
			return list.Print(c.OutOrStdout())
		},
	}
	c.Flags().BoolVar(&asCSV, "csv", false, "print CSV with exact amounts, for a spreadsheet or a tax tool")
	jsonFlag(c, &asJSON)
	c.MarkFlagsMutuallyExclusive("csv", "json")
	return onLedger(c, 1, 0)
}

func reportCommand() *cobra.Command {
	var html string
	var asJSON bool
	c := &cobra.Command{
		Use: "report LEDGER", Short: "Show the agent's returns and statistics, as a backtest does",
		RunE: func(c *cobra.Command, args []string) error {
			s, err := backtest.FromLedger(c.Context(), args[0])
			if err != nil {
				return found(err)
			}
			if html != "" {
				if err := writeReport(html, s.Agent, s); err != nil {
					return fmt.Errorf("--html: %w", err)
				}
			}
			if asJSON {
				return json.NewEncoder(c.OutOrStdout()).Encode(s)
			}
			return s.Print(c.OutOrStdout())
		},
	}
	c.Flags().StringVar(&html, "html", "", "also write a self-contained HTML report to this file")
	jsonFlag(c, &asJSON)
	return onLedger(c, 1, 0)
}
