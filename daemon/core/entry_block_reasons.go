package core

import (
	"cmp"
	"iter"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

// Blocks returns every reason why the agent cannot buy now, in the order of the entry checks. d is
// the decision of the last tick, which observed o. s and o.Blocks are current, so they include that
// tick's order and any later command. No decision depends on the result.
//
// Reasons that merely result from having a position are left out, such as the cash that it ties up
// or the stop that it hit. PositionOpen covers them, or NonceSet after the sale.
func (d *Decision) Blocks(p *Params, s *State, o *Observation) []reason.Code {
	f := &d.Facts
	c := f.buyCheck(s, o)
	c.Quarantined = s.Quarantine.Active
	c.CooldownOK = s.TicksUntilBuy(p) == 0
	c.Anomalies = len(d.Anomalies)
	c.Unapproved = s.Request != nil
	c.Flatten = s.Latch.Flattened || o.Flatten && !c.Closed // outside trading hours, o.Flatten need not be a command
	if f.restricted {
		c.NoEntry = "" // the restriction may have ended; if not, it is added again below
	}
	c.OpenIntent = c.OpenIntent && !s.Protected()
	c.NonceSet = c.NonceSet && !s.Holds()
	c.RiskOK = c.RiskOK || endsWithPosition(f.Risk.Reason)
	if f.held || !f.Fresh.OK || o.Account.Err != "" { // the tick could not size the next buy
		c.Affordable = true
		c.BelowMinimum = false
	}
	c.BelowMinimum = c.BelowMinimum && f.overBudget == "" && c.Affordable // or that is why it is so small
	all := s.ignoresSignal(p, o)
	for _, code := range slices.AppendSeq(slices.Collect(c.failed), f.restrictions(s, o)) {
		if code == reason.AwaitingApproval && s.Request.Approved {
			code = reason.AwaitingPrice
		}
		if !slices.Contains(all, code) {
			all = append(all, code)
		}
	}
	if d.Blocked == reason.OrderTooLarge { // only a tick knows the position limit
		all = append(all, d.Blocked)
	}
	return all
}

// ignoresSignal returns the reasons why a flat agent would ignore its next signal to buy. None applies to
// a pushed proposal, because its new ID makes it a new signal.
func (s *State) ignoresSignal(p *Params, o *Observation) (all []reason.Code) {
	if p.Strategy.Kind == Inbox || s.Holds() {
		return nil
	}
	next := s.Strategy
	next.noteStop(s.StoppedOut.Stop) // The next tick notes a stop that was hit between ticks.
	if next.Stopped && p.Strategy.Kind != "" {
		all = append(all, reason.StoppedOut)
	}
	if p.Approval.Required() && s.Request == nil && o.MS < s.DeniedUntil {
		all = append(all, reason.ApprovalDenied)
	}
	return all
}

// FirstBlock returns the block that a user should be shown for a past tick, or "" if none applied. It is
// one of those that [Decision.Blocks] listed for that tick, and is computed from the record alone.
func (t *Tick) FirstBlock() reason.Code {
	f := t.Facts
	code := f.Decisive(t.Blocked)
	switch {
	case code == reason.RiskLimit && endsWithPosition(f.Risk.Reason): // This tick learns of a sale since the last.
		code = cmp.Or(f.Risk.NoEntry, reason.NonceSet)
	case code == reason.AwaitingApproval && t.Request != nil && t.Request.Approved:
		code = reason.AwaitingPrice
	case f.DeniedUntil > 0:
		code = cmp.Or(code, reason.ApprovalDenied)
	}
	passes := code == "" || code == reason.Cooldown || code == reason.NonceSet || code == reason.BurnPending
	if passes && f.WantWhy == reason.StoppedOut && t.Position == 0 && t.Act == nil {
		return reason.StoppedOut
	}
	return code
}

// WithLosses returns d with the loss limits rechecked if a sale has lost money since d's tick
// began. This keeps Blocks current, as the next tick may be hours away. No decision depends on the
// result.
func (d *Decision) WithLosses(p *Params, s *State, a *Account) *Decision {
	if s.Losses.Lost() <= d.Facts.losses.Lost() {
		return d
	}
	now := *d
	now.Facts.losses = s.Losses
	full, _ := p.FullEntry(s.Cash, s.Cash, now.Facts.Ask()) // the next tick reports an overflow
	now.Facts.cutBuy(p, s, a, full)
	return &now
}

// WithRules returns d with the owner's rules evaluated at the Unix time ms, if the agent is flat. d's tick
// observed o. A sale since that tick may have begun a rule's pause, and a pause may have ended. No decision
// depends on the result.
func (d *Decision) WithRules(p *Params, s *State, o *Observation, ms int64) *Decision {
	if len(p.OwnerRules) == 0 || s.Holds() || ms <= o.MS {
		return d
	}
	later := *o
	later.MS = ms
	later.ClockStepMS = 0
	now := *d
	now.Facts.runRules(p, s, &later)
	return &now
}

// endsWithPosition reports whether a breached risk limit stops blocking buys once the position is
// sold.
func endsWithPosition(breach reason.Code) bool {
	switch breach {
	case reason.StopLoss, reason.TrailingStop, reason.TakeProfit, reason.MaxHoldingTime, reason.MaxPositionSize,
		reason.NoExchangeStop, reason.KillSwitch, reason.PolicyViolated,
		reason.OwnerRule, reason.SoldByHand, reason.Recovered, reason.LateBuy:
		return true
	}
	return false
}

// restrictions yields the reasons that block buys without forcing an exit, the most important
// first. The first one becomes Risk.NoEntry.
func (f *Facts) restrictions(s *State, o *Observation) iter.Seq[reason.Code] {
	return func(yield func(reason.Code) bool) {
		check := func(fails bool, code reason.Code) bool { return !fails || yield(code) }
		policy := s.Policy.noEntry()
		open := check(s.Switch.Position != "", reason.KillSwitch) &&
			check(s.Latch.Unrecorded != "", reason.OrderUnrecorded) &&
			check(s.Latch.ManualSale, reason.ManualSale) &&
			check(s.Latch.Split, reason.CoinSplit) &&
			check(s.Latch.PausedByUser(), reason.Paused) &&
			check(policy != "", policy)
		if !open {
			return
		}
		for i := range o.Blocks {
			if !yield(o.Blocks[i].Code) {
				return
			}
		}
		account := o.Account.noEntry()
		_ = check(o.Closed != "", reason.OutsideTradingHours) &&
			check(account != "", account) &&
			check(slices.ContainsFunc(f.Warnings, func(a Anomaly) bool { return a.Code != TickOverrun }),
				reason.Warning) && check(f.overBudget != "", f.overBudget) &&
			check(f.tradeLimitReached, reason.MaxTradesPerDay) &&
			check(len(f.Rules) > 0, reason.OwnerRule)
	}
}

// Decisive returns the reason for not buying to show the user. That is blocked, unless blocked is
// Cooldown and a restriction such as a loss limit also applies. Waiting would not help then, so it
// returns the restriction. An edit that waits is no such restriction, as it ends with the cooldown.
func (f *Facts) Decisive(blocked reason.Code) reason.Code {
	if blocked == reason.Cooldown && f.Risk.NoEntry != "" && f.Risk.NoEntry != reason.EditWaits {
		return f.Risk.NoEntry
	}
	return blocked
}

// first returns the first code, or "".
func first(codes iter.Seq[reason.Code]) reason.Code {
	for code := range codes {
		return code
	}
	return ""
}
