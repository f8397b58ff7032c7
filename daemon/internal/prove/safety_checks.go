package prove

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
)

// history is what the property checks need to know about earlier ticks. It is derived from what
// happened, independently of the daemon's own state.
type history struct {
	trade
	// echoDue is the number of ticks for which the kernel must still receive the failure echo. It
	// is 2 after a tick with an anomaly.
	echoDue uint8
}

// trade is the history of the kernel's current trade, from its buy to its sell.
type trade struct {
	bought bool  // bought is set from the kernel's buy until its sell.
	held   uint8 // held counts the ticks since the buy, from 1 up to the kernel's timeout.
	// stillLong is set if a stop was hit, and the strategy has proposed long ever since.
	stillLong bool
	// stoppedOut is set when an exit begins between ticks, and cleared at the specs' next verdict.
	stoppedOut bool
	// unfilled is set when an unfilled buy is cancelled, and cleared at the specs' next verdict.
	unfilled bool
}

// kernelHold is the most ticks for which a kernel with its own timer, such as V35, holds a
// position.
const kernelHold = 3

// evidence holds a tick's inputs and results, against which the disciplines are checked.
type evidence struct {
	params        *core.Params
	before, after *core.State
	obs           *core.Observation
	verdicts      *core.Verdicts
	decision      *core.Decision
	// longHold is set if the daemon, not the kernel's timer, says when a position is too old.
	longHold bool
	// keepsBurned is set if the kernel correctly updated its flag that a burn has happened.
	keepsBurned bool
}

// next returns the history after a tick.
func (hist history) next(e *evidence) history {
	hist.echoDue = max(hist.echoDue, 1) - 1
	if len(e.decision.Anomalies) > 0 {
		hist.echoDue = 2
	}
	hist.stillLong = e.locksOutLong(hist.stoppedOut) || hist.stillLong && !e.targetChanged()
	if e.verdicts.Err != "" {
		return hist
	}
	hist.stoppedOut = false
	hist.unfilled = false
	switch out := &e.verdicts.Out; {
	case out.Buy:
		hist.bought = true
		hist.held = 1
	case out.Sell:
		hist.bought = false
		hist.held = 0
	case hist.bought:
		hist.held = min(hist.held+1, kernelHold)
	}
	return hist
}

// stopHit reports whether the price hits a stop of the position, or reaches the strategy's target.
func (e *evidence) stopHit() bool {
	target := e.before.Strategy.Target
	return e.stopLossHit() || e.before.Position.Qty > 0 && target > 0 && e.decision.Facts.Price >= target
}

// stopLossHit reports whether the price hits the manifest's stop or the strategy's. It does not
// call package guard: a bug there would affect both the code under test and this check.
func (e *evidence) stopLossHit() bool {
	held := &e.before.Position
	price := e.decision.Facts.Price
	trailing := held.High / 2 // The simulated trailing stop is 50 % below the high.
	return held.Qty > 0 && price <= max(trailing, e.before.Strategy.Stop)
}

// locksOutLong reports whether a stop must block the next buy, because the strategy was long before
// the stop and still is. If stoppedOut, the stop was hit before this tick's proposal, and otherwise
// after it.
func (e *evidence) locksOutLong(stoppedOut bool) bool {
	if stoppedOut {
		return !e.before.Strategy.Paused && !e.targetChanged()
	}
	return e.params.Strategy.Kind != "" && e.stopLossHit() && !e.paused()
}

// paused reports whether the strategy's last response, including this tick's, was not long.
func (e *evidence) paused() bool {
	if got := e.obs.Proposal; got != nil && got.Missing == "" {
		return got.Want != core.Long
	}
	return e.before.Strategy.Paused
}

// targetChanged reports whether the strategy's target is no longer long, or there is no strategy. A
// pushed proposal with a new ID counts as a new signal.
func (e *evidence) targetChanged() bool {
	proposal := e.obs.Proposal
	seen := e.before.Strategy.Seen
	return e.params.Strategy.Kind == "" || proposal != nil && proposal.Missing == "" && proposal.Want != core.Long ||
		slices.ContainsFunc(e.obs.Pushed,
			func(p core.Proposal) bool { return !slices.Contains(seen, core.ProposalDigest(p.ID)) })
}

// judgement collects the properties that a transition violates. If withReasons is set, it also
// collects an explanation of each violation.
type judgement struct {
	broken      mask
	withReasons bool
	why         []Finding
}

// Finding is one violation of a property, with its explanation.
type Finding struct {
	Discipline string `json:"discipline"`
	Why        string `json:"why"`
}

// expect records a violation unless ok is true. why is a plain string, because expect runs about
// twenty times per tick and rarely needs it.
func (j *judgement) expect(d Discipline, ok bool, why string) {
	if ok {
		return
	}
	j.broken |= 1 << d
	if j.withReasons {
		j.why = append(j.why, Finding{d.String(), why})
	}
}

// judge checks all safety properties on one tick, given the history before it.
func (j *judgement) judge(hist history, e *evidence) {
	j.echo(hist.echoDue, e)
	j.tick(hist.trade, e)
	j.count(e)
}

// echo checks that a recent anomaly orders the exit, and reaches the kernel as the failure echo.
func (j *judgement) echo(due uint8, e *evidence) {
	j.expect(Echo, due != 2 || e.before.Position.Qty == 0 || e.after.Exit != "",
		"the exit is not ordered at the tick after an anomaly")
	j.expect(Echo, due == 0 || e.verdicts.Err != "" || e.verdicts.In.FailureEcho,
		"the kernel receives no failure echo for an anomaly of the last two ticks")
}

// count checks how a quarantine counts its clean ticks.
func (j *judgement) count(e *evidence) {
	before := &e.before.Quarantine
	after := &e.after.Quarantine
	if !e.quarantined() || before.Manual || len(e.decision.Anomalies) > 0 {
		return
	}
	clean := before.Clean + 1
	if e.blind() {
		clean = 0
	}
	j.expect(Release, after.Active == (clean < e.params.ClearTicks) && (!after.Active || after.Clean == clean),
		"an Auto quarantine counts its clean ticks wrongly, or does not end after the last one")
}

// blind reports whether a fault could hide at this tick: it has no quorum or no balances, or an order
// is unresolved. It states the rule a second time, so that the proof does not trust core's.
func (e *evidence) blind() bool {
	unresolved := e.before.Open != nil && !e.before.Protected() || e.obs.Reconciling != ""
	return !e.decision.Facts.Fresh.OK || e.obs.Account.Err != "" || unresolved
}

// quarantined reports whether a quarantine was active before the tick, and is not released by it.
func (e *evidence) quarantined() bool {
	q := &e.before.Quarantine
	return q.Active && e.obs.Resume != q.Incident
}

// mayHold reports whether the prices allow a position to be kept. It states the rule a second time, so
// that the proof does not trust core's.
func (e *evidence) mayHold() bool {
	rule := e.params.Outage
	stopKeeps := rule.Hold == core.HoldWithStop && e.before.Stop() != nil
	return e.decision.Facts.Fresh.OK || e.before.Holds() && (e.obs.StaleMS < rule.GraceMS || stopKeeps)
}

// tick checks a tick's order, exit and anomalies against the safety properties.
func (j *judgement) tick(hist trade, e *evidence) {
	s := e.before
	d := e.decision
	f := &e.decision.Facts
	hasVerdict := e.verdicts.Err == ""
	var submitted core.Side
	if d.Action != nil {
		submitted = d.Action.Side
	}
	held := s.Position.Qty > 0
	exitPending := e.after.Exit != ""
	quarantined := e.quarantined()
	if hasVerdict {
		j.kernel(hist, e)
	}
	j.health(e)
	buy := submitted == core.Buy

	j.expect(Freshness, !buy || f.Fresh.OK, "a buy is submitted on stale prices")
	j.expect(Freshness, !held || e.mayHold() || exitPending,
		"a position is held on stale prices, and its exit is not ordered")
	j.expect(Freshness, !e.mayHold() || s.Exit != "" || e.after.Exit != reason.StalePrices,
		"an outage sells a position that the grace or its exchange stop should keep")

	if submitted == core.Burn {
		j.expect(Profit, s.TradePnL > 0 && d.Action.Qty <= s.TradePnL,
			"a burn is submitted without a realized profit, or is larger than the profit")
		j.expect(Profit, !held && s.Open == nil, "a burn is submitted before its sell is final")
	}

	j.expect(Echo, !buy || len(d.Anomalies) == 0 && !quarantined,
		"a buy is submitted at the tick of an anomaly or in quarantine")
	hindered := slices.Contains(e.obs.Events, diskWarning) || e.obs.Account.MarketStatus != ""
	j.expect(Echo, !buy || !hindered, "a buy is submitted despite a warning or a closed market")

	j.expect(Nonce, !buy || !held && !s.Kernel.Nonce,
		"a buy is submitted while a position is held, or with the nonce set")
	j.expect(Nonce, submitted == "" || s.Open == nil, "an action is submitted while an intent is open")
	j.expect(Nonce, submitted == "" || e.obs.Reconciling == "",
		"an action is submitted while startup reconciliation is in progress")

	j.expect(Timeout, !held || f.TicksHeld < e.params.Risk.MaxPositionTicks || exitPending,
		"a position is held for longer than its limit, and its exit is not ordered")

	j.expect(Exclusivity, !buy || hasVerdict && !e.verdicts.Out.Sell && !exitPending,
		"a buy is submitted although a sell is ordered, or without a verdict")

	j.expect(Stops, !e.stopHit() || exitPending, "a stop is hit, and the exit is not ordered in the same tick")
	j.expect(Stops, !buy || !hist.stillLong || e.targetChanged(),
		"a buy is submitted after a stop, and the strategy has not changed its target since")
	able := held && s.Open == nil && e.obs.Reconciling == "" && e.obs.Lease != core.LeaseLost
	j.expect(Stops, !able || !exitPending || e.obs.Account.Base > 0 || submitted == core.Sell,
		"an empty balance keeps a sell from being submitted")
	j.expect(Stops, !hist.stoppedOut || !buy, "a buy is submitted at the tick after an exit between ticks")
	j.expect(Profit, !hist.stoppedOut || s.BurnArmed || !e.after.BurnArmed,
		"a burn is armed for an exit that began between ticks")
	j.cancel(s, d.Cancel, e.obs.Lease, e.obs.Flatten, e.obs.Reconciling != "" || e.obs.Account.SellsRejected)
	j.change(s, e.after, d.Cancel, d.Change, false)
	if e.params.Strategy.Kind != "" {
		j.strategy(hist, e, buy)
	}

	for i := range d.Anomalies {
		switch a := &d.Anomalies[i]; a.Code {
		case core.WitnessDisagreement, core.InvariantBroken, core.PreTradeDenied:
			j.expect(Agreement, false, string(a.Code)+": "+explain.Anomaly(a))
		case core.PositionMismatch:
			j.expect(Stops, !hist.stoppedOut, "an exit that began between ticks is an anomaly at the next tick")
			j.expect(Release, !hist.unfilled, "a buy that was cancelled unfilled is an anomaly at the next tick")
		case core.Stalled:
			j.expect(Release, held, "a stall while nothing is held")
		case diskWarning.Code, core.VenueUnreachable:
			j.expect(Echo, false, "a warning is treated as an anomaly")
		}
	}
}

// invariantsHold is the output of the invariant monitor, spec 04, if it finds nothing.
var invariantsHold = contract.Bits(1)<<contract.InvariantMonitor.Width() - 1

// health checks that a tick's failures, and only those, lead to a quarantine.
func (j *judgement) health(e *evidence) {
	v := e.verdicts
	monitorFailed := v.Monitors[contract.InvariantMonitor] != invariantsHold ||
		v.Monitors[contract.LivenessMonitor].Has(0)
	failed := v.Err != "" || monitorFailed || len(e.decision.Anomalies) > 0
	quarantined := e.after.Quarantine.Active
	j.expect(Health, !failed || quarantined && !e.decision.Healthy,
		"a tick with a failure counts as healthy, or does not end in quarantine")
	j.expect(Health, failed || !quarantined || e.quarantined(), "a quarantine begins without a failure")
}

// strategy checks how a tick updates the strategy's stop, target and last response. Graph nodes
// omit these values, which is sound only if every tick updates them correctly.
func (j *judgement) strategy(hist trade, e *evidence, buy bool) {
	before := &e.before.Strategy
	after := &e.after.Strategy
	j.expect(Stops, after.Paused == e.paused(), "the strategy's last response is remembered wrongly")
	j.expect(Stops, !after.Stopped || before.Stopped || e.locksOutLong(hist.stoppedOut),
		"a long is locked out by a target, or although it is a new signal")
	j.expect(Stops, e.after.Position.Qty == 0 || after.Stop >= before.Stop,
		"the strategy's stop falls while a position is held")
	if got := e.obs.Proposal; buy && got != nil {
		j.expect(Stops, got.Stop < e.decision.Facts.Price, "a buy is submitted at or below its own stop")
		j.expect(Stops, after.Stop == got.Stop && after.Target == got.Target,
			"a buy is submitted without the levels of its signal")
	}
}

// kernel checks the kernel's outputs, whether or not core acts on them.
func (j *judgement) kernel(hist trade, e *evidence) {
	s := e.before
	f := &e.decision.Facts
	in := &e.verdicts.In
	out := &e.verdicts.Out
	exited := out.Sell && !out.State

	j.expect(Freshness, e.mayHold() || !out.State, "the kernel's state is on while prices are stale")
	j.expect(Freshness, f.Fresh.OK || !out.Buy, "the kernel buys on stale prices")
	j.expect(Freshness, e.mayHold() || !hist.bought || exited,
		"prices went stale, and the kernel does not sell in the same tick")

	j.expect(Profit, !out.Burn ||
		out.Sell && out.Profit && f.Profit.OK && f.Fresh.OK && !f.Echo && !e.quarantined() && s.Position.Qty > 0,
		"the kernel orders a burn without a profitable sale on fresh prices, or during a failure or a quarantine")

	j.expect(Echo, !in.FailureEcho || !out.Buy && (!hist.bought || exited),
		"the kernel receives the failure echo and does not exit")

	j.expect(Nonce, !out.Buy || !hist.bought, "the kernel buys twice without a sell between")
	j.expect(Nonce, !out.Buy || out.Nonce && !s.Kernel.Nonce,
		"the kernel buys while the nonce is set, or does not set it")

	expired := hist.held == kernelHold
	late := "the kernel does not exit and reset when its time is up; " + toHoldLonger
	if e.longHold {
		expired = in.HoldExpired
		late = "the kernel does not exit and reset when its time is up"
	}
	j.expect(Timeout, !expired || !out.State && !out.TimerB0 && !out.TimerB1 && (!hist.bought || out.Sell), late)

	// Core enforces these limits itself, so only the kernel's outputs can reveal a spec that
	// ignores one.
	holds := s.Position.Qty > 0 && out.Holding && !out.Sell
	j.expect(Stops, !holds || !e.stopHit(), "a stop is hit, and the kernel does not sell in the same tick")
	j.expect(Stops, !hist.stoppedOut || !hist.bought || out.Sell,
		"an exit began between ticks, and the kernel does not sell at the next one")
	j.expect(Release, !hist.unfilled || exited,
		"a buy was cancelled unfilled, and the kernel does not leave at the next tick")
	j.expect(Timeout, !holds || f.TicksHeld < e.params.Risk.MaxPositionTicks,
		"a position is above its age limit, and the kernel holds it")

	j.expect(Exclusivity, !(out.Buy && out.Sell), "the kernel buys and sells at once")
	j.expect(Exclusivity, !out.Sell || hist.bought, "the kernel sells what it did not buy")

	j.expect(Burned, e.keepsBurned && (!s.Kernel.HasBurned || out.HasBurned),
		"has_burned falls, or a burn does not set it")
}
