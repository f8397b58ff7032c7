package core

import (
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
)

// This file holds the complete rule for an extra tick, which runs between the regular ones: see
// Observation.Extra. It decides as any tick does, and counts towards the end of a failure echo and of
// a quarantine. But it takes none of the time that the owner has set in ticks:
//
//   - The position does not age.
//   - The cooldown does not end sooner. Its guard and spec 06 count every tick, so State.CooldownRest
//     blocks buys until as many regular ticks have passed.
//   - An empty inbox is no missed response, and the built-in signal's windows do not move.
//
// Regular ticks can also fail to run, as in sleep. They count towards the cooldown and the position's
// age, but not towards a kernel's own timer: see Observation.CooldownSkipped.

// Age returns the number of regular ticks since the position's first fill.
func (s *State) Age() uint64 { return s.ageAfter(0) }

// ageAfter returns the position's age after that many more regular ticks.
func (s *State) ageAfter(ticks uint64) uint64 {
	held := &s.Position
	return countDown(s.Tick-held.EntryTick+held.SkippedTicks+ticks, held.ExtraTicks)
}

// slept returns the number of skipped ticks that count. It is 0 if other clocks contradict ours,
// because a wrong clock must neither sell the position nor end the cooldown.
func (o *Observation) slept(skipped uint64) uint64 {
	if skipped == 0 || o.ClockContradicted() {
		return 0
	}
	return skipped
}

// elapsed returns 1 for a regular tick, and 0 for an extra tick.
func (o *Observation) elapsed() uint64 {
	if o.Extra {
		return 0
	}
	return 1
}

// cooldownRest returns State.CooldownRest after a tick that does not sell.
func (s *State) cooldownRest(o *Observation) uint64 {
	return countDown(s.CooldownRest, o.elapsed()+o.slept(o.CooldownSkipped))
}

// cooldownBlocks returns for how many regular ticks, from this one on, State.CooldownRest blocks buys.
// The cooldown has had its full length at its last regular tick, so a push need not wait for another.
func (s *State) cooldownBlocks(p *Params, o *Observation) uint64 {
	if o.Extra && p.Strategy.Kind == Inbox {
		return countDown(s.cooldownRest(o), 1)
	}
	return s.cooldownRest(o)
}

func countDown(left, ticks uint64) uint64 { return left - min(ticks, left) }

// cooldownAt returns the cooldown guard's countdown at the start of a tick, less any skipped ticks.
func (s *State) cooldownAt(o *Observation) guard.Cooldown {
	left := countDown(s.Cooldown.Left, o.CooldownSkipped)
	if s.CooldownConverted { // A longer interval has left fewer ticks.
		left = min(left, s.cooldownRest(o))
	}
	return guard.Cooldown{Left: left}
}

// cooldownInputs returns the inputs of spec 06, the cooldown cross-check. The spec can't skip
// ticks, so after skipped ticks or a new interval its countdown restarts with the number remaining.
func (s *State) cooldownInputs(p *Params, o *Observation) contract.CooldownInputs {
	if o.CooldownSkipped > 0 || s.CooldownConverted {
		return contract.CooldownInputs{Sold: true, Ticks: s.cooldownAt(o).Left}
	}
	return contract.CooldownInputs{Sold: s.Kernel.Sell, Ticks: p.CooldownTicks}
}

// CooldownLeft returns the number of upcoming regular ticks in which the cooldown blocks buys.
func (s *State) CooldownLeft() uint64 {
	if s.CooldownConverted {
		return countDown(s.CooldownRest, 1)
	}
	return max(s.Cooldown.Left, countDown(s.CooldownRest, 1))
}

// TicksUntilBuy returns after how many regular ticks the cooldown allows a buy, or 0 if it blocks none. It
// includes the cooldown that the next tick will begin for a sale between ticks. No decision depends on it.
func (s *State) TicksUntilBuy(p *Params) uint64 {
	switch left := s.CooldownLeft(); {
	case s.StoppedOut.Reason != "" && s.Kernel.Holding && p.CooldownTicks > 0:
		return p.TicksFromSaleToBuy() + 1
	case left > 0:
		return left + p.TicksFromSaleToBuy() - p.CooldownTicks
	}
	return 0
}

// TicksFromSaleToBuy returns the number of regular ticks from a sale at a tick until the cooldown allows a
// buy. A pushed long can start a tick as soon as the cooldown is over. Any other signal needs the next tick.
func (p *Params) TicksFromSaleToBuy() uint64 {
	if p.Strategy.Kind == Inbox {
		return p.CooldownTicks
	}
	return p.CooldownTicks + 1
}

// ResetsAfterUnfilledBuy reports whether the kernel or the cooldown's guard still treats a buy that ended
// unfilled as a trade.
func (s *State) ResetsAfterUnfilledBuy() bool {
	return s.BuyUnfilled || s.Cooldown.Left > 0 && s.CooldownRest == 0
}

// cooledDown reports whether the cooldown guard allows a buy, and enough regular ticks have passed
// too.
func (f *Facts) cooledDown() bool { return f.Cooldown && f.CooldownLeft == 0 }

// countTick updates the state that only regular ticks advance: the position's age, the cooldown and
// the signal's windows.
func (t *tickContext) countTick() {
	next := t.next
	switch {
	case !t.o.Extra:
		next.Signal = t.Facts.signal
		next.Position.SkippedTicks += t.o.slept(t.o.HoldSkipped)
	case next.Position.Qty > 0:
		next.Position.ExtraTicks++
	}
	next.CooldownRest = next.cooldownRest(t.o)
	sold := t.hasVerdict() && t.v.Out.Sell && !t.before.BuyUnfilled
	next.RegularMS = t.intervalStart(sold)
	if !sold || t.p.CooldownTicks == 0 {
		return
	}
	next.CooldownRest = t.p.CooldownTicks + 1
	if t.o.Extra && t.before.StoppedOut.Reason != "" { // Its cooldown begins at the next regular tick.
		next.CooldownRest++
	}
}
