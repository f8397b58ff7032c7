package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

func whyCommand() *cobra.Command {
	var a agentFlags
	var dir string
	var tick uint64
	c := &cobra.Command{
		Use: "why", Short: "Explain a tick: its signal, and its order or the reason for none", Args: cobra.NoArgs,
		Long: "Explain a tick in one sentence: its signal, and its order or the reason for none." +
			"\nEach step between it and the next tick follows on a line of its own." +
			"\nIt reads only the ledger, and can run while the daemon is running.",
		RunE: func(c *cobra.Command, _ []string) error {
			if dir == "" {
				m, err := a.locate()
				if err != nil {
					return err
				}
				dir = m.LedgerDir
			}
			rec, err := findTick(dir, tick)
			if err != nil {
				return err
			}
			found, err := replay.DecodeTick(rec)
			if err != nil {
				return err
			}
			if _, err := fmt.Fprintln(c.OutOrStdout(), terminal.Line(explain.Tick(found))); err != nil {
				return err
			}
			return explainSteps(c.OutOrStdout(), dir, rec.Seq+1)
		},
	}
	a.addTo(c)
	c.Flags().StringVar(&dir, "ledger", "", "a ledger's folder, to read it without a manifest")
	c.Flags().Uint64Var(&tick, "tick", 0, "the tick's number (default: the last one)")
	return c
}

// explainSteps explains the steps from record from to the next tick.
func explainSteps(w io.Writer, dir string, from uint64) error {
	for rec, err := range ledger.Scan(dir, from) {
		if err != nil || rec.Kind == ledger.KindTick {
			return err
		}
		if rec.Kind != ledger.KindStep {
			continue
		}
		var s core.Step
		if err := json.Unmarshal(rec.Body(), &s); err != nil {
			return fmt.Errorf("record %d: %w", rec.Seq, err)
		}
		if _, err := fmt.Fprintln(w, terminal.Line(explain.Step(&s))); err != nil {
			return err
		}
	}
	return nil
}

// findTick returns the record of a tick, or of the last one if tick is 0.
func findTick(dir string, tick uint64) (*ledger.Record, error) {
	from := uint64(0)
	if tick == 0 {
		var err error
		if from, err = ledger.LastSegment(dir); err != nil {
			return nil, err
		}
	}
	for {
		found, err := scanTick(dir, from, tick)
		if gap := new(ledger.PrunedError); errors.As(err, &gap) {
			from = gap.To
			continue
		}
		if found != nil || err != nil {
			return found, err
		}
		if from == 0 && tick == 0 {
			return nil, fmt.Errorf("%s: expected a ledger with a tick, found none", dir)
		}
		if tick != 0 {
			return nil, fmt.Errorf("--tick: expected a tick that the ledger %s has, found %d", dir, tick)
		}
		from = max(from, 10_000) - 10_000 // a new segment may have no tick yet
	}
}

// scanTick looks for a tick, or for the last one if tick is 0, from record from on.
func scanTick(dir string, from, tick uint64) (*ledger.Record, error) {
	begins := fmt.Appendf(nil, `{"tick":%d,`, tick)
	var found *ledger.Record
	for rec, err := range ledger.Scan(dir, from) {
		if err != nil {
			return nil, err
		}
		if rec.Kind != ledger.KindTick || tick != 0 && !bytes.HasPrefix(rec.Body(), begins) {
			continue
		}
		if found = rec; tick != 0 {
			break
		}
	}
	return found, nil
}
