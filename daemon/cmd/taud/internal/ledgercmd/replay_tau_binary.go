package ledgercmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// The deadlines of the Tau binary are longer than an agent's, because no trade waits for a replay.
// From some states, spec 05 needs two minutes of CPU to start.
const (
	replayStartDeadline = 5 * time.Minute
	replayStepDeadline  = 30 * time.Second
)

// addTauFlags declares the flags of a replay in the Tau binary. They have no variables: a TAUD_TAU_BIN
// that is set for taud run must not make every replay take hours.
func addTauFlags(c *cobra.Command, o *replay.TauOptions) {
	f := c.Flags()
	f.StringVar(&o.Process.Binary, "tau-bin", "", "the path of a Tau binary, to decide the recorded ticks again")
	f.Uint64Var(&o.From, "from-tick", 0, "the first tick that the Tau binary checks (default: tick 1)")
	f.Uint64Var(&o.To, "to-tick", 0, "the last tick that the Tau binary checks (default: the newest)")
	f.DurationVar(&o.Process.StartDeadline, "tau-start-deadline", replayStartDeadline,
		"how long the Tau binary may take to start on one spec")
}

// checkTauFlags refuses flags that would be ignored, so that no other check passes for the one that
// the user has asked for. edited is set if the command names edited specs.
func checkTauFlags(c *cobra.Command, o *replay.TauOptions, edited bool) error {
	given := c.Flags().Changed
	for _, name := range []string{"from-tick", "to-tick", "tau-start-deadline"} {
		if given(name) && !given("tau-bin") {
			return fmt.Errorf("--%s needs --tau-bin", name)
		}
	}
	switch {
	case given("tau-bin") && o.Process.Binary == "":
		return errors.New("--tau-bin: expected the path of a Tau binary, found none")
	case given("tau-bin") && edited:
		return errors.New("--tau-bin checks the specs and rule files that the ledger contains; " +
			"leave out --specs-dir and --kernel")
	case given("to-tick") && o.To == 0:
		return errors.New("--to-tick must be at least 1, got 0")
	}
	return nil
}

// replayInTau has the Tau binary check the ledger in dir, and prints the result.
func replayInTau(c *cobra.Command, dir string, o replay.TauOptions, asJSON bool) error {
	o.Process.BinaryField = "--tau-bin"
	o.Process.StepDeadline = replayStepDeadline
	o.Starting = func(spec string) { fmt.Fprintf(c.ErrOrStderr(), "starting Tau on %q\n", spec) }
	o.Progress = tickProgress(c.ErrOrStderr())
	r, err := replay.InTau(c.Context(), dir, o)
	if d := r.Difference; d != nil {
		err = errors.Join(cli.CheckError{Err: differenceError(d)}, err)
	} else if err != nil {
		err = cli.AsCheckFailure(fmt.Errorf("could not check: %w", err))
	}
	if asJSON {
		return errors.Join(err, json.NewEncoder(c.OutOrStdout()).Encode(r))
	}
	p := terminal.NewPrinter(c.OutOrStdout())
	printTauCoverage(p, &r)
	printTauOutcome(p, &r)
	return errors.Join(err, p.Err())
}

// differenceError blames the record if both engines agree, and otherwise the binary.
func differenceError(d *replay.TauDifference) error {
	if slices.ContainsFunc(d.Streams, func(m engine.Mismatch) bool { return m.Tau != m.Embedded }) {
		return fmt.Errorf("the Tau binary differs at tick %d", d.Tick)
	}
	return fmt.Errorf("the record of tick %d is wrong: the Tau binary and the embedded engine agree on another value",
		d.Tick)
}

func tickProgress(w io.Writer) func(tick, last uint64) {
	printed := time.Now()
	return func(tick, last uint64) {
		if time.Since(printed) >= 5*time.Second {
			printed = time.Now()
			fmt.Fprintf(w, "tick %d of %d\n", tick, last)
		}
	}
}

// printTauCoverage prints what the binary has checked, and what it has not.
func printTauCoverage(p *terminal.Printer, r *replay.TauResult) {
	if r.Version != "" {
		p.Linef("binary       %s", r.Version)
	}
	if r.Ticks > 0 {
		p.Linef("confirmed    the nine specs, at %d of the ticks %d to %d", r.Ticks, r.From, r.To)
	}
	if len(r.Rules) > 0 {
		p.Linef("rules        %s", strings.Join(r.Rules, ", "))
	}
	if r.NoVerdict > 0 {
		p.Linef("no verdict   at %d of the ticks, the agent's engine failed, so only rules could be checked",
			r.NoVerdict)
	}
	for _, s := range r.Skipped {
		why := "their records, or those that led to them, are pruned or lost"
		if s.OtherVersion {
			why = "they have another logic version, and need a taud of that version"
		}
		p.Linef("not checked  ticks %d to %d: %s", s.First, s.Last, why)
	}
}

func printTauOutcome(p *terminal.Printer, r *replay.TauResult) {
	if r.Outcome == replay.TauSame {
		p.Linef("Every verdict from tick %d to tick %d is the same in Tau.", r.From, r.To)
	}
	d := r.Difference
	if d == nil {
		return
	}
	p.Linef("The first difference is at tick %d, at %s.", d.Tick, time.UnixMilli(d.MS).UTC().Format(time.RFC3339))
	for _, m := range d.Streams {
		recorded := ""
		if m.Recorded != nil {
			recorded = fmt.Sprintf(", %d in the ledger", *m.Recorded)
		}
		p.Linef("  %s: %s is %d in Tau%s, and %d in this taud's embedded engine",
			m.Spec, m.Stream, m.Tau, recorded, m.Embedded)
	}
}
