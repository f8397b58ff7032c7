package main

import (
	"encoding/json"
	"time"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/story"
)

func historyCommand() *cobra.Command {
	var flags cli.PeriodFlags
	var full, asJSON bool
	c := &cobra.Command{
		Use: "history LEDGER", Short: "Tell what happened in a period: trades, quarantines, blocks, starts and edits",
		Long: "Tell what happened in a period, with a sentence for each change, and then the period's result.\n" +
			"Repeats are folded so that the history fits a screen. --full and --json fold nothing.\n" +
			"The command reads the ledger, so it works whether or not the daemon is running.",
		RunE: func(c *cobra.Command, args []string) (err error) {
			q := story.Query{Now: time.Now()}
			if q.Period, err = flags.Period(q.Now); err != nil {
				return err
			}
			if state.InPod() {
				q.MaxEntries = story.SharedMemoryEntries
			}
			s, err := story.Read(c.Context(), args[0], q)
			if err != nil {
				return cli.AsCheckFailure(err)
			}
			if asJSON {
				return json.NewEncoder(c.OutOrStdout()).Encode(s)
			}
			return s.Print(c.OutOrStdout(), full)
		},
	}
	flags.AddTo(c, story.DefaultLength)
	c.Flags().BoolVar(&full, "full", false, story.FullUsage)
	cli.JSONFlag(c, &asJSON)
	return cli.OnLedger(c, 1, 0)
}
