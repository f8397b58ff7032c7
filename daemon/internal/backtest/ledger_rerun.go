package backtest

import (
	"cmp"
	"context"
	"errors"
	"math"
	"strings"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/riskpolicy"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/records"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// This file holds the rule by which a run repeats a ledger:
//
//  1. The loop begins with the recorded state before the period's first tick.
//  2. It gets each recorded tick, command, start and reading between ticks, at the recorded time.
//  3. While it has the stance of the recorded agent, it polls and retries its orders when that agent did.
//     Otherwise it follows its own schedule, with the last recorded prices.

// rerun drives a loop with the records of a ledger.
type rerun struct {
	o     *Options
	specs *engine.Set
	// start has the recorded state before the record first, which is the first tick.
	start *replay.Replayer
	first uint64

	// l is the loop of the current process, and boot is the recorded boot of that process.
	l      *loop.Loop
	config *config.Config
	boot   *core.Boot
	// shutdown is set from a recorded shutdown to the next start.
	shutdown *core.Shutdown
	// flatten is the operator's command to flatten.
	flatten bool
	// stuck is a quarantine that waits for a release which the ledger can't have.
	stuck struct {
		incident string
		sinceMS  int64
	}
	releases int

	recorded trades.Reader
	script   script
	market   recordedMarket
	signals  recordedSignals
	accounts rerunAccounts
	findings findings
}

// runLedger runs the loop on the ticks of a ledger, and compares its trades with the recorded ones.
func runLedger(ctx context.Context, o *Options, specs *engine.Set) (*Summary, error) {
	d := o.Data
	end := d.seqs[len(d.Rows)]
	r := &rerun{o: o, specs: specs}
	r.market.script = &r.script
	r.market.slippageBps = o.Config.Venue.Paper.SlippageBps
	r.signals.init(o)
	var err error
	if r.start, r.first, err = replay.Before(ctx, d.ledger.dir, d.seqs[d.LeadIn]); err != nil {
		return nil, err
	}
	if r.first >= end {
		return nil, errors.New("expected a tick without an open order in the period, found none")
	}
	from, err := r.leadInStart()
	if err != nil {
		return nil, err
	}
	err = records.Read(ctx, d.ledger.dir, records.Start{Seq: from}, func(rec *records.Record) error {
		if rec.Seq >= end {
			return records.Stop
		}
		return r.take(ctx, rec)
	})
	if err == nil && r.l == nil {
		err = errors.New("expected the ledger's first tick of the period, found that it was just pruned; try again")
	}
	if err != nil {
		return nil, err
	}
	if err := r.play(ctx); err != nil {
		return nil, err
	}
	return r.summary()
}

// leadInStart returns the first record that the run needs: for the strategy's history, and for the buy of a
// position that is open at the start.
func (r *rerun) leadInStart() (uint64, error) {
	c := r.o.Config
	// One further record for each tick allows for an order's outcome.
	from := r.first - min(r.first, uint64(warmUpTicks(c))*(c.Tick.RecordsPerTick()+1))
	held := &r.start.State.Position
	if held.Qty == 0 {
		return from, nil
	}
	// The buy's own tick may be the one before its fill.
	entry, err := records.FindTick(r.o.Data.ledger.dir, max(held.EntryTick, 2)-1)
	if entry != nil {
		from = min(from, entry.Seq)
	}
	return from, err
}

// take queues a record. A tick first plays the records since the tick before it, so that each of those can see
// what followed it.
func (r *rerun) take(ctx context.Context, rec *records.Record) error {
	if rec.Seq < r.first {
		return errors.Join(r.signals.leadIn(rec), r.recorded.Take(rec))
	}
	e, err := decodeEvent(rec, &r.recorded.State)
	switch {
	case err != nil:
	case r.l == nil:
		err = r.begin(ctx, rec)
	case e.tick != nil:
		r.script.placeClockStep(&e)
		err = r.play(ctx)
	}
	if err != nil {
		return err
	}
	r.market.noteFill(&e)
	if rec.Kind != ledger.KindSnapshot {
		r.script.events = append(r.script.events, e)
	}
	return r.recorded.Take(rec)
}

// begin starts the loop just before the first tick.
func (r *rerun) begin(ctx context.Context, first *records.Record) error {
	r.boot = first.Boot()
	r.script.begin(first.MS)
	r.recorded.Journal = r.recorded.Branch()
	r.accounts.journal = r.recorded.Branch()
	s := r.start.State
	r.script.tick = s.Tick
	s.Config = r.boot.Config // The books of another release lack it, and the loop would take that for an edit.
	if r.start.Follows() || r.o.Config.Params.Signal != r.boot.Params.Signal {
		s.Signal = r.signals.windows
	}
	continued := *r.boot
	continued.Restored = false
	continued.Torn = 0
	if err := r.newLoop(ctx, &continued, &replay.Replayer{State: s, Stopped: true}); err != nil {
		return err
	}
	own := r.l.State() // A start forgets these, but the recorded agent kept running.
	own.Request = s.Request
	own.DeniedUntil = s.DeniedUntil
	own.Strategy.StartedMS = s.Strategy.StartedMS
	r.accounts.begin(r.o, r.config, own)
	if s.Holds() && s.Specs != own.Specs {
		r.findings.hit(OtherSpecs, r.script.tick)
	}
	r.findings.heldAtStart = s.Holds()
	return nil
}

// newLoop starts a process as the recorded boot did. from lacks only its Boot.
func (r *rerun) newLoop(ctx context.Context, boot *core.Boot, from *replay.Replayer) (err error) {
	if r.config, err = r.configAt(boot); err != nil {
		return err
	}
	c := r.config
	from.Boot = &core.Boot{PodUID: r.boot.PodUID, Params: c.Params, Sources: c.Oracle.Digest}
	r.boot = boot
	r.script.onPaper = boot.Mode == string(config.ModePaper) && boot.BootID != trades.BacktestBootID
	deps := loop.Deps{
		Config: c, Specs: r.specs, Ledger: &r.script, Unrecorded: true, Repeats: true, Rechecks: true,
		Leadership: lease.NewUnfenced(1), Clock: r.script.clock(), Log: logr.Discard(),
		Gather: r.market.gather, Check: r.market.check, NewVenue: r.market.venueFor(c), Policy: policyInForce{r},
		Observers: []loop.Observer{{Outcome: r.noteOutcome, Tick: r.noteTick}},
		Boot: core.Boot{
			Symbol: boot.Symbol, Specs: r.o.Specs, PodUID: boot.PodUID, Restored: boot.Restored, Torn: boot.Torn,
		},
	}
	r.signals.connect(&deps, boot)
	if r.l, err = loop.New(ctx, deps, from); err != nil {
		return err
	}
	r.findings.compareSettings(boot, r.o)
	return nil
}

// configAt returns the tested configuration, as far as the ticks after a recorded boot allow it.
func (r *rerun) configAt(boot *core.Boot) (*config.Config, error) {
	c := *r.o.Config
	c.Params.ChangesStop = false // The paper venue only swaps a stop.
	// With the recorded digest, each recorded edit clears what it cleared then, such as the signal's windows.
	c.Digest = strings.TrimPrefix(boot.Config, "sha256:")
	if r.o.Strategy == nil && c.Params.Strategy.Kind != "" { // The signals are those of the recorded strategy.
		c.Params.Strategy.Digest = boot.Params.Strategy.Digest
	}
	if recorded := boot.Params.Freshness; len(recorded.MaxAgeMS) != len(c.Params.Freshness.MaxAgeMS) {
		c.Params.Freshness = recorded
		r.findings.otherSources = true
	}
	if interval := time.Duration(boot.IntervalMS) * time.Millisecond; interval > 0 && interval != c.Tick.Interval {
		r.findings.otherInterval = true
		if err := c.SetInterval(interval); err != nil {
			return nil, err
		}
	}
	return &c, c.Params.CheckStallLimit(r.specs.LongHold())
}

// play repeats the queued records.
func (r *rerun) play(ctx context.Context) error {
	for e := r.script.peek(); e != nil; e = r.script.peek() {
		if err := r.ownWork(ctx, e); err != nil {
			return err
		}
		r.script.enter()
		if err := cmp.Or(r.repeat(ctx, e), r.signals.err(), ctx.Err()); err != nil {
			return err
		}
		r.accounts.settle(r.script.now)
	}
	r.script.clear()
	return nil
}

// ownWork runs the loop's work up to the record next, as far as the recorded agent had no such work.
func (r *rerun) ownWork(ctx context.Context, next *event) error {
	r.script.detached = true
	defer func() { r.script.detached = false }()
	for r.shutdown == nil && ctx.Err() == nil {
		task := r.l.Next()
		unlocksLate := task.Work == loop.Unlock && next.tick != nil && !next.tick.Obs.Unlock
		if task.At == loop.Never || r.script.inStep(next) && !unlocksLate {
			return nil
		}
		at := r.script.now + max(dueMS(task)-r.script.bootMS, 0)
		if at > next.ms-next.clockStepMS {
			return nil
		}
		r.script.moveTo(at)
		if err := r.l.Between(ctx); err != nil {
			return err
		}
		r.accounts.settle(at)
	}
	return nil
}

func (r *rerun) repeat(ctx context.Context, e *event) error {
	switch e.kind {
	case ledger.KindBoot:
		return r.restart(ctx, e.boot)
	case ledger.KindTick:
		return r.repeatTick(ctx, e)
	case ledger.KindStep:
		return r.repeatStep(ctx, e)
	case ledger.KindOutcome:
		return r.repeatOutcome(ctx, e)
	case ledger.KindCommand:
		return r.repeatCommand(e)
	case ledger.KindShutdown:
		r.shutdown = e.end
	}
	return nil
}

func (r *rerun) restart(ctx context.Context, boot *core.Boot) error {
	if r.shutdown == nil && boot.BootID == r.boot.BootID && boot.Binary != r.boot.Binary {
		r.boot = boot
		return r.l.RepeatBoot()
	}
	if r.shutdown == nil && r.script.cutShort() {
		r.findings.hit(CutShort, r.script.tick)
	}
	r.findings.noteEdit(r.boot, boot)
	from := &replay.Replayer{State: *r.l.State(), Stopped: r.shutdown != nil && r.shutdown.Reconciling == ""}
	r.shutdown = nil
	r.flatten = false
	r.signals.restart()
	return r.newLoop(ctx, boot, from)
}

func (r *rerun) repeatTick(ctx context.Context, e *event) error {
	obs := *e.tick.Obs
	obs.Resume = r.release(e)
	// Outside the trading hours, the recorded flag may also stand for onStop, which the loop applies itself.
	obs.Flatten = r.flatten || obs.Flatten && obs.Closed == ""
	r.market.see(obs.Reading(), &obs.Account)
	r.signals.see(&obs)
	r.findings.beginTick(e.tick.Tick, r.boot)
	if err := r.l.RepeatTick(ctx, &obs); err != nil {
		return err
	}
	r.script.tick = e.tick.Tick
	return nil
}

// release returns the incident of the loop's quarantine if it ends at the tick e, or "". It ends if the user has
// released the recorded agent. If that agent needed no release, it ends after Options.ReleaseAfter.
func (r *rerun) release(e *event) string {
	q := &r.l.State().Quarantine
	if resumed := e.tick.Obs.Resume; resumed != "" && resumed == e.quarantine {
		return q.Incident
	}
	if !q.Active || !q.Manual || e.tick.Quarantine.Manual || r.o.ReleaseAfter == 0 {
		return ""
	}
	if r.stuck.incident != q.Incident {
		r.stuck.incident = q.Incident
		r.stuck.sinceMS = r.accounts.data.LastMS
	}
	if e.ms-r.stuck.sinceMS < r.o.ReleaseAfter.Milliseconds() {
		return ""
	}
	r.releases++
	return q.Incident
}

func (r *rerun) repeatStep(ctx context.Context, e *event) error {
	o := e.step.Obs
	if o == nil {
		return r.seePrice(ctx, e.step.Mark)
	}
	r.market.see(o.Reading, o.Account)
	if next := r.script.peek(); next.fillsStop() && r.script.onPaper && r.script.inStep(e) {
		r.market.reach(r.market.bidOfStopFill(next)) // An earlier reading, which has no record, may have filled it.
	}
	return r.l.RepeatStep(ctx, o.First, o.Reading)
}

func (r *rerun) repeatOutcome(ctx context.Context, e *event) error {
	out := e.outcome
	if out.Manual || out.Resolution != nil {
		r.findings.hit(ManualChange, r.script.tick)
	}
	if e.fillsStop() {
		return r.seePrice(ctx, r.market.bidOfStopFill(e))
	}
	return r.l.RepeatPoll(ctx)
}

// seePrice shows the loop a price between two ticks, for which the ledger has no quotes.
func (r *rerun) seePrice(ctx context.Context, price fixed.Value) error {
	if price <= 0 {
		return nil
	}
	r.market.reach(price)
	if err := r.l.RepeatPoll(ctx); err != nil || r.l.State().Exit != "" || !r.l.Breaches(price) {
		return err
	}
	now := r.script.now
	return r.l.RepeatStep(ctx, r.market.reading(now-core.ConfirmMS), r.market.reading(now))
}

// repeatCommand applies what a command means for an agent that may hold something else.
func (r *rerun) repeatCommand(e *event) error {
	c := e.command
	r.flatten = c.OperatorFlatten
	own := core.Command{
		Control: c.Control, Halt: c.Halt, Approval: c.Approval, Denial: c.Denial, Policy: c.Policy, Serial: c.Serial,
	}
	s := r.l.State()
	if c.WriteOff.Qty != 0 || c.Adopt != nil || c.OpeningBalances != nil || c.Unrecorded {
		r.findings.hit(ManualChange, r.script.tick)
	}
	switch {
	case c.Halt != "": // It shows as a time without ticks.
		own.Control = ""
	case c.Unrecorded:
		own.Control = controlcmd.Pause
	case c.Control == controlcmd.KeepCoins:
		own.Control = controlcmd.Flatten
	case c.Control == controlcmd.Resume && c.Names(e.pause):
		own.Incidents = s.Incident()
		own.Count = c.Count
	case c.Control == controlcmd.Reduce && s.Position.Qty > 0:
		own.KeepShare = c.KeepShare
	}
	return r.l.RepeatCommand(&own)
}

// noteTick is the loop's observer of ticks.
func (r *rerun) noteTick(own *loop.TickEvent) {
	r.accounts.tick(own, r.script.now)
	e := r.script.tickInProgress()
	if e == nil {
		return
	}
	if r.signals.differs(own.Obs, e.tick.Obs) {
		r.findings.hit(OtherSignal, e.tick.Tick)
	}
	r.findings.compareTick(explain.UnitsAt(r.boot), own, e.tick)
}

// policyInForce is a RiskPolicy that only the recorded commands change.
type policyInForce struct{ *rerun }

// Latest implements riskpolicy.Source.
func (p policyInForce) Latest() riskpolicy.Copy {
	absent := &core.Policy{Verdict: core.PolicyAbsent}
	return riskpolicy.Copy{Policy: cmp.Or(p.script.own.Policy, absent), Expires: math.MaxInt64}
}

// Changed implements riskpolicy.Source.
func (policyInForce) Changed() <-chan struct{} { return nil }
