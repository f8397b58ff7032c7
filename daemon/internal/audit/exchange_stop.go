package audit

import (
	"cmp"
	"fmt"
)

// This file checks the exchange stop.

// An execution step may rightly skip the stop, if the Lease or the account has changed, and then
// leaves no record. So the audit fails only after this many consecutive ticks at which a stop had
// to be placed, or moved.
const (
	ticksToPlace = 2
	ticksToMove  = 3
)

// The states of an exchange stop that rests at the venue.
const (
	working       = "Working"
	pendingCancel = "PendingCancel"
)

// riskStop returns the highest price at which a stop of the settings or the drawdown limit sells
// the position, or 0. A position must be held.
func (a *Auditor) riskStop() number {
	held := a.own.Position
	risk := &a.settings.Risk
	leastEquity := a.stated.Peak.lessBps(risk.MaxDrawdownBps)
	price := higher(a.stopPrice(), leastEquity.sub(a.own.Cash).div(held.Qty).down())
	if policy := a.stated.Policy; policy.Verdict != "Compliant" && policy.Limits.StopLossBps > 0 {
		price = higher(price, held.Entry.lessBps(policy.Limits.StopLossBps))
	}
	started := risk.TrailingStartBps == 0 || !held.High.below(held.Entry.plusBps(risk.TrailingStartBps))
	if risk.Stops.TrailingBps > 0 && started {
		price = higher(price, higher(held.High, held.Entry).lessBps(risk.Stops.TrailingBps))
	}
	return price
}

// trigger returns the trigger of an exchange stop that is placed while the market is at price.
func (a *Auditor) trigger(price number) number {
	if level := a.stated.Strategy.Stop; level.below(price) {
		return higher(a.riskStop(), level)
	}
	return a.riskStop()
}

// checkNewStop checks the quantity and the trigger of an exchange stop.
func (a *Auditor) checkNewStop(o *order, price number) error {
	held := a.own.Position.Qty
	if !held.positive() || o.Qty.compare(held) != 0 {
		return fmt.Errorf("act.qty: expected an exchange stop for the position of %s, found %s", held, o.Qty)
	}
	if want := a.trigger(price); o.Trigger.compare(want) != 0 {
		return fmt.Errorf("act.trigger: expected the stop price, which is %s, found %s", want, o.Trigger)
	}
	return nil
}

// dueTrigger returns the trigger that the position's stop must have after a tick. It is 0 if
// anything excuses the daemon from placing or moving one.
func (a *Auditor) dueTrigger(t *tickRecord) number {
	held := a.own.Position.Qty
	account := &t.Obs.Account
	wanted := a.settings.StopStepBps > 0 && held.positive() && t.Exit == ""
	mayOrder := t.Obs.Lease == "held" && t.Obs.Reconciling == "" && !account.SellsRejected
	hasCoins := !t.Obs.BalanceUnsettled && !account.Base.below(held)
	if !wanted || !mayOrder || !hasCoins || !t.Healthy || !t.Facts.Fresh.OK {
		return zero
	}
	trigger := a.trigger(t.Facts.Price)
	limit := a.riskStop().lessBps(a.emergencyBps())
	if a.stopPrice().isZero() {
		limit = higher(limit, trigger.lessBps(crashFloorBps))
	}
	band := t.Facts.Price.lessBps(cmp.Or(account.StopBandBps, 10_000))
	if trigger.below(band) || !account.Lot.accepts(held, limit) {
		return zero
	}
	// An optional stop that the venue has rejected is due again only when the price is near enough.
	if gap := a.stated.Position.StopRetryGap; gap.positive() && !t.Facts.Price.sub(trigger).below(gap) {
		return zero
	}
	return trigger
}

func (l lot) accepts(qty, price number) bool {
	if l.Step.positive() {
		qty = qty.downTo(l.Step)
	}
	return qty.positive() && !qty.below(l.MinQty) && !qty.mul(price).below(l.MinNotional)
}

// checkStopRests returns an error if the exchange stop is missing or out of date for too many
// ticks.
func (a *Auditor) checkStopRests(t *tickRecord) error {
	held := a.own.Position.Qty
	trigger := a.dueTrigger(t)
	o := a.own.Open
	outdated := o != nil && o.Stop.State == working &&
		(o.Qty.compare(held) != 0 || !trigger.lessBps(a.settings.StopStepBps).below(o.Trigger))
	a.stopDueTicks++
	switch {
	case trigger.isZero(), o != nil && !outdated:
		a.stopDueTicks = 0
	case o == nil && a.stopDueTicks >= ticksToPlace:
		return fmt.Errorf("expected an exchange stop for %s at %s, found none", held, trigger)
	case outdated && a.stopDueTicks >= ticksToMove:
		return fmt.Errorf("expected an exchange stop for %s at %s, found one for %s at %s",
			held, trigger, o.Qty, o.Trigger)
	}
	return nil
}

// isStop reports whether o, which may be nil, has a trigger. An exchange stop keeps its trigger as
// the sale.
func (o *order) isStop() bool { return o != nil && o.Trigger.positive() }

func (o *order) rests() bool {
	return o != nil && (o.Stop.State == working || o.Stop.State == pendingCancel)
}

// noteCancel notes a record's cancel of the order with that ID, which may be empty.
func (a *Auditor) noteCancel(id string) {
	if o := a.own.Open; o.rests() && o.ID == id {
		o.Stop.State = pendingCancel
		o.Stop.Next = nil
	}
}

// noteCoinsOnHold notes a partial exit that failed because the cancelled stop still held the coins. No stop
// could be placed then either, and the next offer of that partial exit belongs to the same try.
func (a *Auditor) noteCoinsOnHold(o *order, out *outcomeRecord) {
	if o.isPartialExit() && out.Result == "cancelled" && out.Transient {
		a.stopDueTicks = 0
		a.signals.partialExits--
	}
}
