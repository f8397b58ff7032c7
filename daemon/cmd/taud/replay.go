package main

import (
	"encoding/json"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/loop/replay"
)

func replayCommand() *cobra.Command {
	var asJSON bool
	c := &cobra.Command{
		Use: "replay LEDGER", Short: "Recompute every verdict and decision from a ledger's records, and compare them byte for byte",
		Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			r, err := replay.Ledger(args[0], progress(c.ErrOrStderr()))
			if err != nil {
				return found(err)
			}
			if asJSON {
				return json.NewEncoder(c.OutOrStdout()).Encode(r)
			}
			p := &printer{w: c.OutOrStdout()}
			if r.Pruned > 0 {
				p.line("%d records are pruned; the next %d precede the snapshot that the replay starts from, and were only checked for corruption",
					r.Pruned, r.Passed)
			}
			for _, seq := range r.Trusted {
				p.line("the snapshot in record %d is trusted without replay: the records that led to it are pruned", seq)
			}
			p.line("replayed %d records, %d ticks: every verdict, decision and byte is the same", r.Records, r.Ticks)
			return p.err
		},
	}
	jsonFlag(c, &asJSON)
	return c
}
