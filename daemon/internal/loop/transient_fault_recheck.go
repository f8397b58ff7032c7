package loop

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/execution"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/maintenance"
)

// This file holds the complete rule by which a bad minute lasts only a minute, even on daily candles:
//
//  1. If a tick meets transient faults, the loop keeps checking for them. As soon as one of them is
//     over, an extra tick runs: see core.Observation.Extra.
//  2. A flat agent gets the clean ticks that it needs after an anomaly or an unfilled buy as extra ticks.
//     A quarantine gets none while they could not be clean, because they would only fill the ledger.
//  3. A flat agent leaves its candle or sampled bar for the first tick without a fault. So the strategy
//     sees it once, when its signal can count. The next bar takes the place of one that still waits.
//  4. A late response waits for a tick without a fault too: see strategy_follow_up.go. So does a
//     long that was pushed, or whose buy ended unfilled: see core.PendingLong.
//  5. No cooldown follows an unfilled buy. With a user strategy, sleep and downtime count towards a
//     cooldown, and towards the age of a position.

// transientFaults is a bit set of transient problems that block buys and end without user action.
type transientFaults uint16

const (
	noQuorum    transientFaults = 1 << iota
	venueDown                   // The balances are unknown, or the market is closed.
	clockSkewed                 // Our clock differs from the others.
	clockStepped
	notReady    // A gate, the Lease or the Tau binary blocks buys.
	recovering  // Only clean ticks end the effects of an anomaly or an unfilled buy.
	sourceDown  // It blocks no buy, but the status shows it.
	reconciling // The venue has yet to list an earlier order.
	blinded     // The balances are unknown or the Tau binary is away, so no tick is clean.
	diskFull    // It blocks buys, but may last, so no signal waits for its end.

	// To see whether these problems have ended, prices or balances must be fetched again.
	needsPrices  = noQuorum | clockSkewed | sourceDown
	needsAccount = venueDown | clockSkewed
)

// faultFree reports whether none of the problems makes a signal wait.
func (t transientFaults) faultFree() bool { return t&^(sourceDown|diskFull) == 0 }

const (
	// recheckPause is the time between two rechecks. remotePause replaces it if a recheck needs a
	// network request or an anomaly persists. Five markets then stay within Kraken's lowest rate
	// limit.
	recheckPause = 4 * time.Second
	remotePause  = 20 * time.Second
)

// rechecker remembers the last tick's transient problems, and finds out when one of them has ended.
type rechecker struct {
	*Deps
	state       *core.State
	params      *core.Params
	executor    *execution.Executor
	prices      *prices
	maintenance *maintenance.Maintainer
	// idle, lease and blocks return what a tick would find now.
	idle   func() bool
	lease  func() core.LeaseState
	blocks func() []core.Block

	// faults holds the transient problems that the last tick found.
	faults transientFaults
}

// allowed reports whether the loop may now run extra ticks to recover early from transient
// problems.
func (r *rechecker) allowed() bool {
	if !r.Rechecks || r.Config.Tick.Interval <= outageStep {
		return false
	}
	delaysNoOrder := holdsPosition(r.state) || r.saleIsMined()
	return !r.executor.Exposed() || delaysNoOrder && !ticksTimePosition(r.Specs, r.params)
}

// saleIsMined reports whether a sale on a chain only waits for its confirmations. That takes minutes, during
// which the status must not show a problem that is over.
func (r *rechecker) saleIsMined() bool {
	u := r.executor.Unresolved()
	return u.Mined() && u.Side == core.Sell
}

// ticksTimePosition reports whether a kernel's own timer or the liveness monitor limits the holding
// time. Both count every tick, so a position then gets no extra ticks.
func ticksTimePosition(specs *engine.Set, p *core.Params) bool {
	return !specs.LongHold() || !p.HoldIsProgress
}

// noteFaults remembers the tick's transient problems, and marks obs if one of them makes a signal wait.
func (r *rechecker) noteFaults(obs *core.Observation, agreed guard.Consensus) {
	if r.Rechecks {
		r.faults = r.faultsIn(obs, agreed)
		obs.TransientFault = !r.faults.faultFree()
	}
}

// faultsIn returns the transient problems, such as a lost quorum, that the observation shows. agreed is
// the consensus of its quotes.
func (r *rechecker) faultsIn(o *core.Observation, agreed guard.Consensus) (found transientFaults) {
	note := func(t transientFaults, present bool) {
		if present {
			found |= t
		}
	}
	limits := r.params.Freshness
	note(noQuorum, !agreed.HasBuyQuorum())
	for i := range o.Quotes {
		note(sourceDown, limits.WhyStale(i, &o.Quotes[i], o.MS) != "")
	}
	note(venueDown, !o.Account.Open())
	note(blinded, o.Account.Err != "" || o.LacksTauBinary())
	note(clockSkewed, limits.MaxSkewMS > 0 && !guard.Skew(limits.MaxSkewMS, o.Quotes, o.Account.Clock()).OK)
	note(clockStepped, o.ClockStepMS != 0)
	note(notReady, len(o.Blocks) > 0 || o.Lease != core.LeaseHeld)
	note(reconciling, o.Reconciling != "")
	note(diskFull, r.maintenance.DiskFull() != "")
	note(recovering, r.recovers())
	return found
}

// recovers reports whether a flat agent only needs clean ticks to recover from an anomaly or an
// unfilled buy.
func (r *rechecker) recovers() bool {
	s := r.state
	afterAnomaly := s.Quarantine.Active || s.Echo.Left > 0 || len(s.OutcomeAnomalies) > 0
	return (afterAnomaly || s.ResetsAfterUnfilledBuy()) && !s.Quarantine.Manual && r.idle()
}

// onlyResets reports whether nothing but the kernel's reset after an unfilled buy delays a flat agent.
func (r *rechecker) onlyResets() bool {
	healthy := !r.state.Quarantine.Active && r.state.Echo.Left == 0
	return healthy && (r.faults &^ recovering).faultFree() && r.idle()
}

// barsWait reports whether new bars are withheld from the strategy until the last tick's transient
// problems end. A short bar does not wait, because the next one would take its place anyway.
func (r *rechecker) barsWait() bool {
	return !r.faults.faultFree() && !r.executor.Exposed() && barLength(r.Config) > outageStep
}

// barLength returns the time between two regular requests to the strategy.
func barLength(c *config.Config) time.Duration {
	const mostTicks = 100_000 // More daily ticks would overflow a Duration.
	return c.Tick.Interval * time.Duration(min(max(c.Strategy.Every, 1), mostTicks))
}

// watched returns those of the last tick's problems whose end a recheck can see. Simulated prices
// advance only with ticks, so they can't be read in between.
func (r *rechecker) watched() transientFaults {
	if r.Check == nil {
		return r.faults &^ needsPrices
	}
	return r.faults
}

// next returns when a recheck is due, or Never. checked is when the last tick or recheck began, and
// last is the last tick's decision.
func (r *rechecker) next(checked time.Duration, last *core.Decision) time.Duration {
	if !r.allowed() || r.watched() == 0 && !r.recovers() {
		return Never
	}
	anomalyLasts := len(last.Anomalies) > 0 && r.state.Quarantine.Since < r.state.Tick
	if r.faults&(needsPrices|needsAccount) != 0 || anomalyLasts {
		return checked + remotePause
	}
	return checked + recheckPause
}

// needsTick checks the last tick's problems again. It reports whether one has ended, or only a tick
// can end it.
func (r *rechecker) needsTick(ctx context.Context) bool {
	inVain := r.state.Quarantine.Active && r.faults&(noQuorum|blinded) != 0
	if r.recovers() && !inVain {
		return true
	}
	watched := r.watched()
	o := r.observeAgain(ctx)
	return watched&^r.faultsIn(o, o.Reading().Consensus(r.params)) != 0
}

// observeAgain returns a partial observation, with only what is needed to tell whether the last
// tick's problems persist.
func (r *rechecker) observeAgain(ctx context.Context) *core.Observation {
	ctx, cancel := r.Clock.WithTimeout(ctx, r.InputTime())
	defer cancel()
	o := &core.Observation{
		MS:          r.Clock.Wall().UnixMilli(),
		Lease:       r.lease(),
		Blocks:      r.blocks(),
		Reconciling: r.executor.Reconciling(),
	}
	account := func() core.Account { return core.Account{} }
	if r.watched()&needsAccount != 0 {
		account = async(r.Clock, func() core.Account { return r.executor.Venue.Account(ctx) })
	}
	if r.watched()&needsPrices != 0 {
		o.Quotes = r.prices.pollSources(ctx, o.MS, func(ctx context.Context) []guard.Quote {
			return r.prices.askSources(ctx, o.MS, false)
		})
	}
	if !r.prices.edited.Settled() && len(o.Quotes) > 0 {
		r.prices.vet(core.Reading{MS: o.MS, Quotes: o.Quotes, Bid: r.prices.askBid(ctx)})
	}
	o.Account = account()
	return o
}

// takeCandles records the tick's transient problems. It adds the new candles to obs, unless those
// problems defer them to a later tick.
func (l *Loop) takeCandles(obs *core.Observation, agreed guard.Consensus) {
	l.rechecker.noteFaults(obs, agreed)
	if l.rechecker.barsWait() {
		l.proposals.WithholdCandles()
		return
	}
	l.proposals.TakeCandles(obs)
}

// recheck checks the last tick's problems again. It runs an extra tick if one has ended, or if only
// a tick can end it.
func (l *Loop) recheck(running context.Context) error {
	l.due.checked = l.Clock.Boot()
	if !l.rechecker.needsTick(running) {
		return nil
	}
	l.prepareGates(running)
	return l.extraTick(running)
}

// extraTick runs a tick between the regular ones.
func (l *Loop) extraTick(ctx context.Context) error { return l.tick(ctx, tickReason{extra: true}) }

// isExtra reports whether a tick is an extra one: see core.State.RegularMS. On live candles, that
// is every tick but the first of its interval, whatever has caused it.
func (l *Loop) isExtra(o *core.Observation, why tickReason) bool {
	s := &l.state
	switch {
	case l.boot.OnCloses:
		return sameCandle(s, o.MS)
	case !why.unscheduled:
		return why.extra
	case l.lastTick.wall.IsZero(): // Only the wall clock can tell how long no daemon ran.
		counts := s.Holds() || s.CooldownRest > 0
		return o.MS < s.RegularMS+s.IntervalMS || counts && o.ClockContradicted()
	}
	return l.Clock.Boot() < l.NextTick()
}

// sameCandle reports whether no candle closes between the last regular tick and the Unix time ms.
func sameCandle(s *core.State, ms int64) bool { return ms/s.IntervalMS == s.RegularMS/s.IntervalMS }

// countSkipped sets how many ticks to take off the cooldown, or to add to the position's age: see
// rule 5 above.
func (l *Loop) countSkipped(o *core.Observation) {
	s := &l.state
	if !l.Rechecks {
		return
	}
	if s.CooldownRest == 0 { // The guard counts for an unfilled buy, if at all.
		o.CooldownSkipped = s.Cooldown.Left
	}
	if l.boot.Params.Strategy.Kind == "" || o.Extra || s.RegularMS == 0 {
		return
	}
	interval := l.Config.Tick.Interval.Milliseconds()
	last := max(s.RegularMS, s.Strategy.Opened.MS)                 // No time before the buy counts.
	if events := s.Journal.Events; len(events) > 0 && !s.Holds() { // No time before the sale counts.
		last = max(last, events[len(events)-1].MS)
	}
	if l.boot.OnCloses {
		last -= last % interval
	}
	switch skipped := uint64(max((o.MS-o.ClockStepMS-last)/interval-1, 0)); {
	case s.Position.Qty > 0:
		o.HoldSkipped = skipped
	case s.CooldownRest > 0 && !s.Holds():
		o.CooldownSkipped = skipped
	}
}
