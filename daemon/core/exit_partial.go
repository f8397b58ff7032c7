package core

import (
	"cmp"

	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the complete rule for selling a part of a position, which traders call scaling out.
//
//   - A keep may name the share of the bought quantity to hold. The share is a target that only
//     falls, so a repeated signal sells nothing more. The target ends with the position.
//   - An execution step sells what is above the target. No spec is asked, and the kernel goes on
//     holding. Any exit comes first.
//   - The exchange stop is cancelled, the part is offered once, and a stop for the rest follows at
//     once. Only one order is ever open.
//   - If the venue has not freed the stop's coins yet, the part is offered again within the same
//     try. No stop could be placed meanwhile, and a later try would meet the same delay.
//   - A part needs a confirmed price, an open market and a mark above the stop price. Its limit is
//     never below the floor, so the loss that the buy reserved covers it.
//   - A part that is missed or rejected is no anomaly, and is tried again after partPauseMS. Each try
//     takes the exchange stop away for a moment, so a position gets at most MaxPartTries.
//   - A tick denies a target that can't be served, and forgets it, so that it does not sell at some
//     later time when nobody expects that. State.Part has the reasons.
//   - The owner can name a share too: see exit_reduce_command.go.

const (
	// MaxPartTries is how often the daemon tries to sell a part of one position, successful or not.
	MaxPartTries = 16
	// partPauseMS is the time between two tries for the same target, in milliseconds.
	partPauseMS = 30_000
)

// ScaleOut is the target for a position that is sold in parts.
type ScaleOut struct {
	// Hold is the share of Bought to keep, above 0 and at most 1. It is 0 without a target.
	Hold fixed.Value `json:"hold,omitzero"`
	// Bought is the position's quantity before its first sale, in base units.
	Bought fixed.Value `json:"bought"`
	// Tries counts the tries of this position. TriedMS is the Unix time in milliseconds of the last
	// try for this target, or 0.
	Tries   int   `json:"tries,omitzero"`
	TriedMS int64 `json:"tried_ms,omitzero"`
	// Cancelled is true from the cancel of the exchange stop for a part until the next order. It is
	// true again if that order finds the coins still on hold.
	Cancelled bool `json:"cancelled,omitempty"`
	// ByOwner is true if the owner has set Hold, and not the strategy.
	ByOwner bool `json:"by_owner,omitempty"`
	// Asked is the owner's share that the next tick judges, or 0.
	Asked fixed.Value `json:"asked,omitzero"`
}

// Part is what a share to hold leaves to be sold.
type Part struct {
	// Hold is the share.
	Hold fixed.Value `json:"hold"`
	// Qty is the quantity to sell, in base units. It is 0 if the share is reached or denied.
	Qty fixed.Value `json:"qty,omitzero"`
	// Denied is why the share can't be served, or "".
	Denied reason.Code `json:"denied,omitempty"`
	// ByOwner is true if the share is the owner's, and not the strategy's.
	ByOwner bool `json:"by_owner,omitempty"`
}

// IsPart reports whether the action sells a part of the position, for the strategy or the owner.
func (a *Action) IsPart() bool { return a.Reason == reason.ScaleOut || a.Reason == reason.Reduce }

// lower adopts a share to hold if it is below the target, and reports whether it is.
func (t *ScaleOut) lower(hold fixed.Value) bool {
	if hold >= cmp.Or(t.Hold, fixed.One) {
		return false
	}
	t.Hold = hold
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
func (f *Facts) applyHold(p *Params, s *State, hold, stop fixed.Value) {
	f.Part = Part{}
	if hold == 0 && s.Strategy.ScaleOut.Hold == 0 {
		return
	}
	now := *s
	now.Peak = f.peak // this tick raises a trailing stop before any part is sold
	now.Position.High = max(s.Position.High, f.Price)
	now.Strategy.Stop = max(s.Strategy.Stop, stop) // so does a signal that has both a stop and a share
	now.LastPrice = f.Price
	f.Part = now.Part(p, f.Price)
	if f.Part.Denied != "" {
		f.strategy.ScaleOut.Hold = f.strategy.ScaleOut.shareOf(s.Position.Qty)
	}
	if hold == 0 {
		return
	}
	if s.Position.Qty == 0 || s.Open != nil && s.Open.Side == Buy {
		f.Part = Part{Hold: hold, Denied: reason.NoPosition}
		return
	}
	now.noteBought()
	if !now.Strategy.ScaleOut.lower(hold) {
		return
	}
	f.Part = now.Part(p, f.Price)
	if f.Part == (Part{}) && now.aboveTarget() > 0 { // it is less than the venue's step
		f.Part = Part{Hold: hold, Denied: reason.PartTooSmall}
	}
	if f.Part.Denied == "" {
		f.strategy.ScaleOut = now.Strategy.ScaleOut
	}
}

// PartFor returns what a tick at the last price would make of a signal with that share to hold.
func (s *State) PartFor(p *Params, hold fixed.Value) Part {
	f := Facts{Price: s.LastPrice, peak: s.Peak, strategy: s.Strategy}
	f.applyHold(p, s, hold, 0)
	return f.Part
}

// aboveTarget returns how far the position exceeds the strategy's target, in base units.
func (s *State) aboveTarget() fixed.Value {
	t := &s.Strategy.ScaleOut
	target, _ := t.Bought.Mul(t.Hold, fixed.Ceil) // a share cannot overflow
	return s.Position.Qty - target
}

// Part returns what the strategy's target leaves to be sold while the market is at price, or why
// that can't be sold. It is zero if there is no target, the target is reached, or an exit is pending.
func (s *State) Part(p *Params, price fixed.Value) Part {
	hold := s.Strategy.ScaleOut.Hold
	if hold == 0 || s.Exit != "" {
		return Part{}
	}
	qty := s.StopTerms.Lot.RoundDown(s.aboveTarget())
	if qty <= 0 {
		return Part{}
	}
	if why := s.partDenied(p, qty, price); why != "" {
		return Part{Hold: hold, Denied: why, ByOwner: s.Strategy.ScaleOut.ByOwner}
	}
	return Part{Hold: hold, Qty: qty, ByOwner: s.Strategy.ScaleOut.ByOwner}
}

// partDenied returns why qty can't be sold as a part while the market is at price, or "".
func (s *State) partDenied(p *Params, qty, price fixed.Value) reason.Code {
	rest := *s
	switch {
	case s.Open != nil && s.Open.IsPart(): // its fills decide what is left to sell
		return ""
	case !p.SellsParts():
		return reason.PartNeedsGas
	case s.Strategy.ScaleOut.Tries >= MaxPartTries && !s.stopCancelledForPart():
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

// SellsParts reports whether the agent can sell parts at all. It can't if orders cost gas, because a
// buy reserves the gas of only one sale.
func (p *Params) SellsParts() bool { return p.Costs.Gas == 0 && !p.Pool }

// PartPending reports whether a part of the position waits to be sold.
func (s *State) PartPending(p *Params) bool { return s.Part(p, s.LastPrice).Qty > 0 }

// stopCancelledForPart reports whether a try has begun with the cancel of the exchange stop. A stop
// that the venue has kept is working again, which ends the try.
func (s *State) stopCancelledForPart() bool { return s.Strategy.ScaleOut.Cancelled && !s.Protected() }

// SellsPartNext reports whether the next order is a part, and not an exchange stop.
func (s *State) SellsPartNext(p *Params) bool {
	return s.PartPending(p) && s.Open == nil && (s.stopCancelledForPart() || !s.canPlaceStop(p))
}

// NextPart returns the quantity and the reference price of the part for which the exchange stop is
// being cancelled, or else the zero value.
func (s *State) NextPart(p *Params) Action {
	if !s.stopCancelledForPart() {
		return Action{}
	}
	return Action{Qty: s.Part(p, s.LastPrice).Qty, Reference: s.LastPrice}
}

// partOrder returns the sell of the part, or nil if this step may not try one.
func (s *State) partOrder(p *Params, o *StepObservation, found *Finding) *Action {
	if !s.PartPending(p) || !found.Confirmed || found.Breach || !s.mayTryPart(o) {
		return nil
	}
	v := s.prices(p, o.Reading, false)
	qty := s.Part(p, v.mark()).Qty
	if qty == 0 || v.bidIgnored() {
		return nil
	}
	exit := *s
	exit.Exit = reason.ScaleOut // a part is priced like the first try of the strategy's flat
	sell := exit.sellOrder(p, o.Reading, nil, false)
	sell.Qty = qty
	sell.Reason = s.Strategy.ScaleOut.reason()
	return sell
}

// mayTryPart reports whether the pause after the last try is over, and a stop could follow the part.
func (s *State) mayTryPart(o *StepObservation) bool {
	sinceTry := o.Reading.MS - s.Strategy.ScaleOut.TriedMS
	switch a := o.Account; {
	case o.NoSell, o.Flatten, o.Lease != LeaseHeld, o.Reconciling != "":
		return false
	case a != nil && (!a.Open() || a.SellsRejected), a.lacks(s.Position.Qty):
		return false
	}
	return s.stopCancelledForPart() || sinceTry < 0 || sinceTry >= partPauseMS
}

// tryPart counts a try at the Unix time ms, unless the cancel of the exchange stop has begun it.
func (s *State) tryPart(ms int64) {
	if !s.stopCancelledForPart() {
		s.Strategy.ScaleOut.Tries++
	}
	s.Strategy.ScaleOut.TriedMS = ms
}

// cancelStopForPart begins a try with the cancel of the exchange stop, and returns the stop's ID.
func (s *State) cancelStopForPart(ms int64) string {
	s.tryPart(ms)
	s.Strategy.ScaleOut.Cancelled = true
	if s.Open.Reason == reason.Recovered { // such a stop is never lowered: see reconcile_unrecorded_sell.go
		s.Strategy.Stop = max(s.Strategy.Stop, s.Open.Trigger)
	}
	return s.cancelStop()
}

// adoptPart restores the target behind a part of qty whose records were lost.
func (s *State) adoptPart(qty fixed.Value, ms int64) {
	s.noteBought()
	t := &s.Strategy.ScaleOut
	t.lower(t.shareOf(s.Position.Qty - qty))
	s.tryPart(ms)
	t.Cancelled = false
}
