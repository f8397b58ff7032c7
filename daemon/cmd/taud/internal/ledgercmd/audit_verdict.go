package ledgercmd

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/internal/audit"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/ledger/archive"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// This file makes the last line of an audit. A reader may see no other line, so that line names
// everything that limits the result.

// verdict is the conclusion of an audit that has found no wrong record.
type verdict struct {
	// Incomplete is why the audit could not cover the whole history, or "".
	Incomplete string `json:"incomplete,omitempty"`
	// Warnings are clauses on what an honest owner may cause, but a dishonest one could hide behind.
	Warnings []string `json:"warnings"`
	// NotReplayed is the number of records whose decisions were not recomputed.
	NotReplayed uint64 `json:"not_replayed"`
	// Paper is true if any fills were simulated, or were made with the play money of an exchange's sandbox.
	Paper bool `json:"paper"`

	// remarks are further sentences for the last line.
	remarks []string
}

// verdictOn returns the conclusion from a replay.
func verdictOn(r *replay.Result) verdict {
	m := &r.Money
	v := verdict{Warnings: []string{}, NotReplayed: r.OtherVersions() + r.Pruned + r.Passed}
	v.addUnauditedRanges(r)
	if len(m.Downgrades) > len(m.UnusualDowngrades) {
		v.remarks = append(v.remarks, "The agent was rolled back to an earlier release.")
	}
	hasCustomSpecs := func(p audit.TermsPeriod) bool { return len(p.CustomSpecs) > 0 }
	isLooser := func(p audit.TermsPeriod) bool { return len(p.Looser) > 0 }
	editedWhileOpen := func(p audit.TermsPeriod) bool { return p.PositionOpen }
	v.Paper = slices.ContainsFunc(m.Periods, func(p audit.TermsPeriod) bool { return p.Mode != "live" })
	unwatched := cmp.Or(m.Unwatched, &audit.Unwatched{})
	if unwatched.UnknownMS >= audit.UnwatchedLimit.Milliseconds() {
		v.remarks = append(v.remarks, "Whether its positions were always watched is unknown.")
	}
	if n := len(m.Periods); m.Position != nil && n > 0 {
		v.remarks = append(v.remarks, "The records end at "+minute(m.Periods[n-1].LastMS)+" with an open position.")
	}
	if v.Paper {
		v.remarks = append(v.remarks, "These are paper trades, without real money.")
	}
	for _, c := range []struct {
		applies bool
		warning string
	}{
		{len(m.Exceeded) > 0, "a loss exceeded its limit"},
		{unwatched.WorstHourMS >= audit.UnwatchedLimit.Milliseconds(), unwatchedWarning(unwatched)},
		{len(m.DrawdownReleases) > 0, "the owner released the drawdown limit"},
		{slices.ContainsFunc(m.Periods, editedWhileOpen), "the price sources were edited while a position was open"},
		{slices.ContainsFunc(m.Periods, isLooser), "the terms became looser"},
		{slices.ContainsFunc(m.Periods, hasCustomSpecs), "the agent ran specs that are not the bundled ones"},
		{slices.ContainsFunc(m.Statements, isFromOwner), "the result includes amounts that the owner has stated"},
		{slices.ContainsFunc(m.Statements, isUnusualFill), "a fill is far better than the recorded prices"},
		{m.Position != nil && m.Position.Unguarded, "a position is open past its stop price or during a halt"},
		{r.Pruned > 0, "the balances after the pruned records could not be checked"},
		{len(m.UnusualDowngrades) > 0, "the logic version decreases further than in a rollback"},
		{len(m.UnreleasedVersions) > 0, "some records have a logic version that was never released"},
	} {
		if c.applies {
			v.Warnings = append(v.Warnings, c.warning)
		}
	}
	return v
}

func unwatchedWarning(w *audit.Unwatched) string {
	duration := length(w.Longest.MS())
	if w.Longest.MS() < audit.UnwatchedLimit.Milliseconds() {
		duration = length(w.WorstHourMS) + " within one hour"
	}
	return "a position was unwatched for " + duration + ", with neither a current price nor a resting stop order"
}

func isUnusualFill(s audit.Statement) bool { return s.Kind == audit.UnusualFill }

// isFromOwner reports whether the owner has entered a statement. An unusual fill is recorded as the venue's.
func isFromOwner(s audit.Statement) bool { return !isUnusualFill(s) }

// auditedRecords returns the number of records whose money was audited.
func auditedRecords(r *replay.Result) (records uint64) {
	for i := range r.Money.Periods {
		records += r.Money.Periods[i].Last - r.Money.Periods[i].First + 1
	}
	return records
}

func (v *verdict) err() error {
	if v.Incomplete != "" {
		return errors.New(v.Incomplete)
	}
	return nil
}

// print prints the last line of an audit that has passed, or else returns why it is incomplete. shown
// is a clause on what the audit has shown.
func (v *verdict) print(p *terminal.Printer, shown string) error {
	if err := v.err(); err != nil {
		return errors.Join(err, p.Err())
	}
	replayed := ", and every decision replays."
	if v.NotReplayed > 0 {
		replayed = fmt.Sprintf(", but the decisions of %d records were not replayed.", v.NotReplayed)
	}
	replayed = strings.Join(append([]string{replayed}, v.remarks...), " ")
	if len(v.Warnings) == 0 {
		p.Linef("The audit passed: %s%s", shown, replayed)
	} else {
		p.Linef("The audit passed with a warning: %s. %s%s",
			strings.Join(v.Warnings, "; "), strings.ToUpper(shown[:1])+shown[1:], replayed)
	}
	return p.Err()
}

// lastLineOf turns an audit's error into its last line.
func lastLineOf(err error) error {
	switch {
	case err == nil, errors.Is(err, context.Canceled):
		return err
	case errors.As(err, new(cli.CheckError)):
		return cli.CheckError{Err: errors.New("The audit failed: " + terminal.Line(err.Error()) + ".")}
	}
	return errors.New("The audit is incomplete: " + terminal.Line(err.Error()) + ".")
}

// archiveSummary is what --json shows of an archive. Times are in milliseconds.
type archiveSummary struct {
	Key              string      `json:"key"`
	Size             uint64      `json:"size"`
	Head             ledger.Hash `json:"head"`
	Root             ledger.Hash `json:"root"`
	LastArrivalMS    int64       `json:"last_arrival_ms,omitzero"`
	OrderDelayMS     int64       `json:"order_delay_ms"`
	RecordDelayMS    int64       `json:"record_delay_ms"`
	LongestSilenceMS int64       `json:"longest_silence_ms"`
}

// printJSON prints an audit as one JSON object. found is nil for a ledger in a folder.
func printJSON(out io.Writer, r *replay.Result, v *verdict, found *archive.Audited) error {
	result := struct {
		*replay.Result
		*verdict
		Archive *archiveSummary `json:"archive,omitempty"`
	}{Result: r, verdict: v}
	if found != nil {
		result.Archive = &archiveSummary{
			Key:              found.Key,
			Size:             found.Head.Size,
			Head:             found.Head.Leaf,
			Root:             found.Head.Root,
			LastArrivalMS:    max(found.Last.UnixMilli(), 0),
			OrderDelayMS:     found.Order.Milliseconds(),
			RecordDelayMS:    found.Record.Milliseconds(),
			LongestSilenceMS: found.Silence.Milliseconds(),
		}
	}
	return json.NewEncoder(out).Encode(result)
}
