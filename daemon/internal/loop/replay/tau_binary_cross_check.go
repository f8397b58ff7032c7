package replay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/tauprocess"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/tau"
)

// This file has the Tau binary repeat each step that the specs and the rules take in a replay.

// TauOptions are the settings of [InTau].
type TauOptions struct {
	// Process has the binary and its deadlines.
	Process tauprocess.Options
	// From and To are the first and the last tick to check. If they are 0, the check begins at tick
	// 1, and ends at the tick that is the newest when it begins.
	From, To uint64
	// Starting is called before each start of a process, and Progress after each tick.
	Starting func(spec string)
	Progress func(tick, last uint64)
}

// TauOutcome is the conclusion of [InTau].
type TauOutcome string

// The outcomes.
const (
	// TauSame means that the binary has confirmed every verdict in the range, and at least one.
	TauSame TauOutcome = "same"
	// TauDifferent means that the binary has computed another value for an output.
	TauDifferent TauOutcome = "different"
	// TauUnchecked means that some or all of the range could not be checked.
	TauUnchecked TauOutcome = "unchecked"
)

// TauResult is the result of [InTau].
type TauResult struct {
	Outcome TauOutcome `json:"outcome"`
	// Version and Digest identify the binary, if it has started.
	Version string `json:"version,omitempty"`
	Digest  string `json:"digest,omitempty"`
	// From and To are the range of ticks.
	From uint64 `json:"from"`
	To   uint64 `json:"to"`
	// Ticks counts the ticks that the binary has confirmed. NoVerdict counts those for which the
	// ledger has no verdict of the nine specs, so that only the rules were checked.
	Ticks     uint64 `json:"ticks"`
	NoVerdict uint64 `json:"no_verdict"`
	// Rules names the rules that the binary has run.
	Rules []string `json:"rules,omitempty"`
	// Skipped lists the ticks of the range that can't be replayed.
	Skipped []Skipped `json:"skipped,omitempty"`
	// Difference is set if the outcome is TauDifferent.
	Difference *TauDifference `json:"difference,omitempty"`
}

// Skipped is a run of ticks that have another logic version, or else are lost to pruning.
type Skipped struct {
	First        uint64 `json:"first"`
	Last         uint64 `json:"last"`
	OtherVersion bool   `json:"other_version"`
}

// TauDifference is the first step for which the binary computes other outputs.
type TauDifference struct {
	Tick uint64 `json:"tick"`
	// MS is the tick's Unix time in milliseconds.
	MS      int64             `json:"ms"`
	Streams []engine.Mismatch `json:"streams"`
}

// InTau replays the ledger in dir as [Ledger] does, up to the end of a range of ticks. Within that
// range, the Tau binary repeats every step of the nine specs and of the rules. Its outputs are
// compared with the embedded engine's and with the record's.
//
// The result is always valid. The error explains the outcome TauUnchecked, and may be one of Ledger.
func InTau(ctx context.Context, dir string, o TauOptions) (TauResult, error) {
	c := &tauCheck{ctx: ctx, options: o, result: TauResult{Outcome: TauUnchecked}}
	err := c.run(dir) //nolint:contextcheck // c has the context, which only the binary's steps need
	r := c.result
	switch {
	case r.Difference != nil:
		r.Outcome = TauDifferent
	case err != nil:
	case len(r.Skipped) > 0:
		err = errors.New("some ticks can't be replayed; leave them out with --from-tick or --to-tick")
	case r.Ticks == 0:
		err = fmt.Errorf("none of the ticks %d to %d has a verdict", r.From, r.To)
	default:
		r.Outcome = TauSame
	}
	return r, err
}

// errChecked ends a replay at the end of the range, or at the first difference.
var errChecked = errors.New("the check has ended")

// tauCheck is the state of one call to InTau.
type tauCheck struct {
	ctx     context.Context
	options TauOptions
	checker *engine.Checker
	result  TauResult
	// newestSeq is the record of the newest tick. A running agent may add ticks faster than the binary
	// checks them.
	newestSeq uint64
	// reached is the tick up to which the range is either checked or listed as skipped.
	reached uint64
	// hasVerdict is false if the current tick has no verdict.
	hasVerdict bool
}

func (c *tauCheck) run(dir string) (err error) {
	if err := c.findRange(dir); err != nil {
		return err
	}
	c.checker, err = engine.NewChecker(c.options.Process, c.options.Starting)
	if err != nil {
		return err
	}
	_, err = run(&pass{dir: dir, tau: c}, nil)
	if errors.Is(err, errChecked) {
		err = nil
	}
	if err == nil && c.result.Difference == nil {
		c.skipMissing(c.result.To)
	}
	c.result.Version = c.checker.Version
	c.result.Digest = c.checker.Digest
	return errors.Join(err, c.checker.Close())
}

func (c *tauCheck) findRange(dir string) error {
	rec, err := ledger.Newest(dir, ledger.KindTick, func(*ledger.Record) bool { return true })
	if err != nil {
		return err
	}
	if rec == nil {
		return fmt.Errorf("%s: expected a ledger with a tick, found none", dir)
	}
	var newest struct{ Tick uint64 }
	if err := decode(rec, &newest); err != nil {
		return err
	}
	r := &c.result
	r.From = max(c.options.From, 1)
	r.To = cmp.Or(c.options.To, newest.Tick)
	if beyond := max(r.From, r.To); beyond > newest.Tick {
		return fmt.Errorf("the ledger ends at tick %d, so it has no tick %d", newest.Tick, beyond)
	}
	if r.From > r.To {
		return fmt.Errorf("the range from tick %d to tick %d is empty", r.From, r.To)
	}
	c.newestSeq = rec.Seq
	c.reached = r.From - 1
	return nil
}

func (c *tauCheck) covers(tick uint64) bool {
	return tick >= c.result.From && (c.options.To == 0 || tick <= c.options.To)
}

// tick has the binary repeat the steps of a tick. r has the state before that tick. The record is
// not compared byte for byte yet, because that would end the replay without naming a stream.
func (c *tauCheck) tick(r *Replayer, t *core.Tick, facts *core.Facts) error {
	number := r.State.Tick + 1
	if !c.covers(number) {
		return nil
	}
	if n := len(r.Boot.Params.OwnerRules); n > rules.MaxRules { // Each rule costs a process.
		return fmt.Errorf("boot record %d: expected at most %d rules, found %d", r.BootSeq, rules.MaxRules, n)
	}
	steps := ruleSteps(r, t, facts)
	c.hasVerdict = t.NoVerdict == ""
	if c.hasVerdict {
		ofSpecs, err := r.specs.Steps(r.Boot, &r.State, t, facts)
		if err != nil {
			return err
		}
		steps = append(steps, ofSpecs...)
	}
	for i := range steps {
		found, err := c.checker.Check(c.ctx, &steps[i])
		if err != nil {
			return fmt.Errorf("tick %d: %w", number, cmp.Or(c.ctx.Err(), err))
		}
		if len(found) > 0 {
			c.result.Difference = &TauDifference{number, t.Obs.MS, found}
			return errChecked
		}
	}
	return nil
}

// ruleSteps returns the steps of the rules in the tick t. r has the state before that tick.
func ruleSteps(r *Replayer, t *core.Tick, facts *core.Facts) (steps []engine.Step) {
	p := &r.Boot.Params
	all := facts.RuleSteps(p, &r.State, t.Obs)
	for i, s := range all {
		rule := slices.IndexFunc(p.OwnerRules, func(r rules.Rule) bool { return r.Name == s.Rule })
		step := engine.Step{
			Place: int(contract.Count) + rule, Name: s.Rule, Text: p.OwnerRules[rule].Spec,
			Before: s.Before, In: s.In, Out: s.Out, After: s.After,
		}
		if isLast := i+1 == len(all) || all[i+1].Rule != s.Rule; isLast {
			step.Recorded = recordedFire(&s, t.Facts.Rules)
		}
		steps = append(steps, step)
	}
	return steps
}

// recordedFire returns what a tick's verdicts show of the output ofire in a rule's last step.
func recordedFire(s *rules.Step, verdicts []rules.Verdict) map[int]uint64 {
	fire := slices.IndexFunc(s.Info.Outputs, func(o tau.Stream) bool { return o.Name == "ofire" })
	switch i := slices.IndexFunc(verdicts, func(v rules.Verdict) bool { return v.Name == s.Rule }); {
	case i < 0:
		return map[int]uint64{fire: 0}
	case verdicts[i].Blind: // It blocks buys whether or not it fires.
		return nil
	}
	return map[int]uint64{fire: 1}
}

// applied counts the tick in the record seq, which r has just applied.
func (c *tauCheck) applied(r *Replayer, seq uint64) error {
	tick := r.State.Tick
	if c.covers(tick) {
		c.skipMissing(tick - 1)
		c.reached = tick
		c.count(r)
	}
	if seq >= c.newestSeq || c.options.To != 0 && tick >= c.options.To {
		return errChecked
	}
	c.options.Progress(tick, c.result.To)
	return c.ctx.Err()
}

func (c *tauCheck) count(r *Replayer) {
	switch {
	case r.Follows():
		c.skip(Skipped{First: r.State.Tick, Last: r.State.Tick, OtherVersion: true})
		return
	case c.hasVerdict:
		c.result.Ticks++
	default:
		c.result.NoVerdict++
	}
	for _, rule := range r.Boot.Params.OwnerRules {
		if !slices.Contains(c.result.Rules, rule.Name) {
			c.result.Rules = append(c.result.Rules, rule.Name)
		}
	}
}

// skipMissing lists the ticks up to last that the replay has not met.
func (c *tauCheck) skipMissing(last uint64) {
	if last > c.reached {
		c.skip(Skipped{First: c.reached + 1, Last: last})
	}
}

func (c *tauCheck) skip(s Skipped) {
	if n := len(c.result.Skipped); n > 0 {
		previous := &c.result.Skipped[n-1]
		if previous.OtherVersion == s.OtherVersion && previous.Last+1 == s.First {
			previous.Last = s.Last
			return
		}
	}
	c.result.Skipped = append(c.result.Skipped, s)
}
