package core

import (
	"cmp"

	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the complete rule for a partial exit, which traders also call scaling out.
//
//   - A keep may name the share of the bought quantity to hold. The share is a target that only
//     falls, so a repeated signal sells nothing more. The target ends with the position.
//   - An execution step sells what is above the target. No spec is asked, and the kernel goes on
//     holding. Any full exit comes first.
//   - The exchange stop is cancelled, the partial exit is offered once, and a stop for the rest follows at
//     once. Only one order is ever open.
//   - If the venue has not freed the stop's coins yet, the partial exit is offered again within the same
//     try. No stop could be placed meanwhile, and a later try would meet the same delay.
//   - A partial exit needs a confirmed price, an open market and a mark above the stop price. Its limit is
//     never below the floor, so the loss that the buy reserved covers it.
//   - A partial exit that is missed or rejected is no anomaly, and is tried again after partialExitPauseMS. Each try
//     takes the exchange stop away for a moment, so a position gets at most MaxPartialExitTries.
//   - A tick denies a target that can't be served, and forgets it, so that it does not sell at some
//     later time when nobody expects that. State.PartialExit has the reasons.
//   - The owner can name a share too: see exit_reduce_command.go.

const (
	// MaxPartialExitTries is how often the daemon tries to sell a part of one position, successful or not.
	MaxPartialExitTries = 16
	// partialExitPauseMS is the time between two tries for the same target, in milliseconds.
	partialExitPauseMS = 30_000
)

// ScaleOut is the target for a position that is sold in parts.
type ScaleOut struct {
	// KeepShare is the share of Bought to keep, above 0 and at most 1. It is 0 without a target.
	KeepShare fixed.Value `json:"hold,omitzero"`
	// Bought is the position's quantity before its first sale, in base units.
	Bought fixed.Value `json:"bought"`
	// Tries counts the tries of this position. TriedMS is the Unix time in milliseconds of the last
	// try for this target, or 0.
	Tries   int   `json:"tries,omitzero"`
	TriedMS int64 `json:"tried_ms,omitzero"`
	// Cancelled is true from the cancel of the exchange stop for a partial exit until the next order. It is
	// true again if that order finds the coins still on hold.
	Cancelled bool `json:"cancelled,omitempty"`
	// ByOwner is true if the owner has set KeepShare, and not the strategy.
	ByOwner bool `json:"by_owner,omitempty"`
	// Asked is the owner's share that the next tick judges, or 0.
	Asked fixed.Value `json:"asked,omitzero"`
}

// PartialExit is what a share to hold leaves to be sold.
type PartialExit struct {
	// KeepShare is the share.
	KeepShare fixed.Value `json:"hold"`
	// Qty is the quantity to sell, in base units. It is 0 if the share is reached or denied.
	Qty fixed.Value `json:"qty,omitzero"`
	// Denied is why the share can't be served, or "".
	Denied reason.Code `json:"denied,omitempty"`
	// ByOwner is true if the share is the owner's, and not the strategy's.
	ByOwner bool `json:"by_owner,omitempty"`
}

// IsPartialExit reports whether the action sells a part of the position, for the strategy or the owner.
func (a *Action) IsPartialExit() bool {
	return a.Reason == reason.ScaleOut || a.Reason == reason.Reduce
}

// lower adopts a share to hold if it is below the target, and reports whether it is.
func (t *ScaleOut) lower(keepShare fixed.Value) bool {
	if keepShare >= cmp.Or(t.KeepShare, fixed.One) {
		return false
	}
	t.KeepShare = keepShare
	t.ByOwner = false
	t.TriedMS = 0
	return true
}

// shareOf returns the lowest share to hold that keeps qty.
func (t *ScaleOut) shareOf(qty fixed.Value) fixed.Value {
	share, _ := qty.Div(t.Bought, fixed.Ceil) // qty is at most Bought, so this cannot overflow
	return share
}

// noteBought remembers the position's quantity, before a sale lowers it.
func (s *State) noteBought() {
	s.Strategy.ScaleOut.Bought = max(s.Strategy.ScaleOut.Bought, s.Position.Qty)
}

// applyHold judges the share that the tick's signals name, or else the target that is in force.
// hold is 0 if no signal names a share, and stop is 0 if none names a stop.
func (f *Facts) applyHold(p *Params, s *State, keepShare, stop fixed.Value) {
	f.PartialExit = PartialExit{}
	if keepShare == 0 && s.Strategy.ScaleOut.KeepShare == 0 {
		return
	}
	now := *s
	now.Peak = f.peak // this tick raises a trailing stop before any partial exit
	now.Position.High = max(s.Position.High, f.Price)
	now.Strategy.Stop = max(s.Strategy.Stop, stop) // so does a signal that has both a stop and a share
	now.LastPrice = f.Price
	f.PartialExit = now.PartialExit(p, f.Price)
	if f.PartialExit.Denied != "" {
		f.strategy.ScaleOut.KeepShare = f.strategy.ScaleOut.shareOf(s.Position.Qty)
	}
	if keepShare == 0 {
		return
	}
	if s.Position.Qty == 0 || s.Open != nil && s.Open.Side == Buy {
		f.PartialExit = PartialExit{KeepShare: keepShare, Denied: reason.NoPosition}
		return
	}
	now.noteBought()
	if !now.Strategy.ScaleOut.lower(keepShare) {
		return
	}
	f.PartialExit = now.PartialExit(p, f.Price)
	if f.PartialExit == (PartialExit{}) && now.aboveTarget() > 0 { // it is less than the venue's step
		f.PartialExit = PartialExit{KeepShare: keepShare, Denied: reason.PartTooSmall}
	}
	if f.PartialExit.Denied == "" {
		f.strategy.ScaleOut = now.Strategy.ScaleOut
	}
}

// PartialExitFor returns what a tick at the last price would make of a signal with that share to hold.
func (s *State) PartialExitFor(p *Params, keepShare fixed.Value) PartialExit {
	f := Facts{Price: s.LastPrice, peak: s.Peak, strategy: s.Strategy}
	f.applyHold(p, s, keepShare, 0)
	return f.PartialExit
}

// aboveTarget returns how far the position exceeds the strategy's target, in base units.
func (s *State) aboveTarget() fixed.Value {
	t := &s.Strategy.ScaleOut
	target, _ := t.Bought.Mul(t.KeepShare, fixed.Ceil) // a share cannot overflow
	return s.Position.Qty - target
}

// PartialExit returns what the strategy's target leaves to be sold while the market is at price, or why
// that can't be sold. It is zero if there is no target, the target is reached, or an exit is pending.
func (s *State) PartialExit(p *Params, price fixed.Value) PartialExit {
	keepShare := s.Strategy.ScaleOut.KeepShare
	if keepShare == 0 || s.Exit != "" {
		return PartialExit{}
	}
	qty := s.StopTerms.Lot.RoundDown(s.aboveTarget())
	if qty <= 0 {
		return PartialExit{}
	}
	if why := s.partialExitDenied(p, qty, price); why != "" {
		return PartialExit{KeepShare: keepShare, Denied: why, ByOwner: s.Strategy.ScaleOut.ByOwner}
	}
	return PartialExit{KeepShare: keepShare, Qty: qty, ByOwner: s.Strategy.ScaleOut.ByOwner}
}

// partialExitDenied returns why qty can't be sold in a partial exit while the market is at price, or "".
func (s *State) partialExitDenied(p *Params, qty, price fixed.Value) reason.Code {
	rest := *s
	switch {
	case s.Open != nil && s.Open.IsPartialExit(): // its fills decide what is left to sell
		return ""
	case !p.AllowsPartialExits():
		return reason.PartNeedsGas
	case s.Strategy.ScaleOut.Tries >= MaxPartialExitTries && !s.stopCancelledForPartialExit():
		return reason.TooManyParts
	case s.TooLittle(qty, below(price, p.Costs.SlippageBps)):
		return reason.PartTooSmall
	case rest.bookSell(Fill{Qty: qty, Price: price}) != nil:
		return reason.Overflow
	case s.TooLittle(rest.Position.Qty, cmp.Or(rest.stopFloor(p), below(price, crashFloorBps))):
		return reason.RestTooSmall
	}
	// After a large rise, the venue would reject the trigger of a new stop.
	stop := p.stopOrder(&rest)
	if s.Stop() != nil && stop.Trigger > 0 && s.StopTerms.belowBand(stop.Trigger, price) {
		return reason.StopNotReplaceable
	}
	return ""
}

// AllowsPartialExits reports whether the agent can scale out at all. It can't if orders cost gas, because a
// buy reserves the gas of only one sale.
func (p *Params) AllowsPartialExits() bool { return p.Costs.Gas == 0 && !p.Pool }

// PartialExitPending reports whether a part of the position waits to be sold.
func (s *State) PartialExitPending(p *Params) bool { return s.PartialExit(p, s.LastPrice).Qty > 0 }

// stopCancelledForPartialExit reports whether a try has begun with the cancel of the exchange stop. A stop
// that the venue has kept is working again, which ends the try.
func (s *State) stopCancelledForPartialExit() bool {
	return s.Strategy.ScaleOut.Cancelled && !s.Protected()
}

// PartialExitIsNext reports whether the next order is a partial exit, and not an exchange stop.
func (s *State) PartialExitIsNext(p *Params) bool {
	return s.PartialExitPending(p) && s.Open == nil && (s.stopCancelledForPartialExit() || !s.canPlaceStop(p))
}

// NextPartialExit returns the quantity and the reference price of the partial exit for which the exchange stop is
// being cancelled, or else the zero value.
func (s *State) NextPartialExit(p *Params) Action {
	if !s.stopCancelledForPartialExit() {
		return Action{}
	}
	return Action{Qty: s.PartialExit(p, s.LastPrice).Qty, Reference: s.LastPrice}
}

// partialExitOrder returns the order for the partial exit, or nil if this step may not try one.
func (s *State) partialExitOrder(p *Params, o *StepObservation, found *Finding) *Action {
	if !s.PartialExitPending(p) || !found.Confirmed || found.Breach || !s.mayTryPartialExit(o) {
		return nil
	}
	v := s.prices(p, o.Reading, false)
	qty := s.PartialExit(p, v.mark()).Qty
	if qty == 0 || v.bidIgnored() {
		return nil
	}
	exit := *s
	exit.Exit = reason.ScaleOut // a partial exit is priced like the first try of the strategy's flat
	sell := exit.sellOrder(p, o.Reading, nil, false)
	sell.Qty = qty
	sell.Reason = s.Strategy.ScaleOut.reason()
	return sell
}

// mayTryPartialExit reports whether the pause after the last try is over, and a stop could follow the partial exit.
func (s *State) mayTryPartialExit(o *StepObservation) bool {
	sinceTry := o.Reading.MS - s.Strategy.ScaleOut.TriedMS
	switch a := o.Account; {
	case o.NoSell, o.Flatten, o.Lease != LeaseHeld, o.Reconciling != "":
		return false
	case a != nil && (!a.Open() || a.SellsRejected), a.lacks(s.Position.Qty):
		return false
	}
	return s.stopCancelledForPartialExit() || sinceTry < 0 || sinceTry >= partialExitPauseMS
}

// tryPartialExit counts a try at the Unix time ms, unless the cancel of the exchange stop has begun it.
func (s *State) tryPartialExit(ms int64) {
	if !s.stopCancelledForPartialExit() {
		s.Strategy.ScaleOut.Tries++
	}
	s.Strategy.ScaleOut.TriedMS = ms
}

// cancelStopForPartialExit begins a try with the cancel of the exchange stop, and returns the stop's ID.
func (s *State) cancelStopForPartialExit(ms int64) string {
	s.tryPartialExit(ms)
	s.Strategy.ScaleOut.Cancelled = true
	if s.Open.Reason == reason.Recovered { // such a stop is never lowered: see reconcile_unrecorded_sell.go
		s.Strategy.Stop = max(s.Strategy.Stop, s.Open.Trigger)
	}
	return s.cancelStop()
}

// adoptPartialExit restores the target behind a partial exit of qty whose records were lost.
func (s *State) adoptPartialExit(qty fixed.Value, ms int64) {
	s.noteBought()
	t := &s.Strategy.ScaleOut
	t.lower(t.shareOf(s.Position.Qty - qty))
	s.tryPartialExit(ms)
	t.Cancelled = false
}
