package audit

import (
	"fmt"
	"slices"
)

// This file checks each loss against risk.maxLossPerDay and risk.maxTotalLoss (the "amounts"), and
// tracks the conditions under which those limits hold.

// condition is an assumption that the loss limits rely on, and that the daemon cannot enforce.
type condition int

const (
	soldBelowFloor condition = iota
	writtenOff
	boughtBeyondOrder
	boughtLate
	feesAboveConfigured
	gasAboveReserved
	remainderUnsold
	corrected
	unrecordedLoss
	buyNotAudited
	conditions // their number
)

// trade is what has happened since the last buy was submitted.
type trade struct {
	// settings are those in force at the buy. The buy's reserve also covers dust, a quantity that
	// may stay unsold, and margin, an allowance for rounding.
	settings     settings
	dust, margin number
	// unseen is true if the buy precedes the audited records.
	unseen    bool
	sellTried bool
	// extraFees are the fees beyond the configured ones. unsold is the quantity of coins written
	// off.
	extraFees, gas, unsold number
	// failed describes the first failure of each condition.
	failed [conditions]string
	// reported has the index in Report.Exceeded of each setting that the trade has exceeded.
	reported map[string]int
}

func (t *trade) fail(c condition, format string, args ...any) {
	if t.failed[c] == "" {
		t.failed[c] = fmt.Sprintf(format, args...)
	}
}

// reservedGas returns the gas of a buy, a sale, and a failed sale or a burn.
func (t *trade) reservedGas() number { return t.settings.Costs.Gas.mul(fraction(3, 1)) }

// noteFill notes the conditions that a fill of the order o fails. held is the position before it.
func (t *trade) noteFill(o *order, f fill, held position) {
	feeBps := t.settings.Costs.FeeSellBps
	if o.Side == buy {
		feeBps = t.settings.Costs.FeeBuyBps
	}
	t.extraFees = t.extraFees.add(higher(f.fees().sub(f.Qty.mul(f.Px).mul(bps(feeBps))), zero))
	switch {
	case o.Side == sell && f.Px.below(held.floor()):
		t.fail(soldBelowFloor, "a sale at %s is below the lowest planned price of %s", f.Px, held.floor())
	case o.Side == buy && (f.Px.above(o.Limit) || f.Qty.above(o.Qty)):
		t.fail(boughtBeyondOrder, "the venue filled %s at %s for a buy of %s at %s", f.Qty, f.Px, o.Qty, o.Limit)
	}
}

// failedConditions describes the conditions that have failed.
func (t *trade) failedConditions() []string {
	failed := t.failed
	if t.unseen {
		failed[buyNotAudited] = "the buy precedes the audited records, so not all of its conditions are known"
		return slices.DeleteFunc(failed[:], isEmpty)
	}
	// Extra fees may use only half of the margin. The other half covers rounding in the books.
	if t.extraFees.add(t.extraFees).above(t.margin) {
		failed[feesAboveConfigured] = fmt.Sprintf("fees are %s above the configured ones", t.extraFees)
	}
	if t.gas.above(t.reservedGas()) {
		failed[gasAboveReserved] = fmt.Sprintf("gas of %s is above the %s reserved for three transactions",
			t.gas, t.reservedGas())
	}
	if t.unsold.above(t.dust) {
		failed[remainderUnsold] = fmt.Sprintf("a remainder of %s coins was too small to sell", t.unsold)
	}
	return slices.DeleteFunc(failed[:], isEmpty)
}

func isEmpty(s string) bool { return s == "" }

func (a *Auditor) lostInAll() number {
	return a.own.Burned.sub(a.own.RealizedPnL).add(a.own.Unrecorded.Counted)
}

// countUnrecorded adds the loss of trades that the ledger lacks to both limits.
func (a *Auditor) countUnrecorded(t *unrecordedTrades) {
	a.trade.fail(unrecordedLoss, "the losses include those of trades that the ledger lacks")
	a.own.Unrecorded.Counted = a.own.Unrecorded.Counted.add(higher(t.PnL.neg(), zero))
	if !t.LostInDay.positive() {
		return
	}
	a.day.book(t.LostInDay.neg())
	if t.LossMS > 0 {
		a.day.advance(t.LossMS)
	}
}

// room returns what is left of the tighter loss limit, which is the most that a buy may reserve.
func (a *Auditor) room() number {
	amounts := a.settings.Budget
	return lower(amounts.PerDay.sub(a.day.lost()), amounts.Total.sub(a.lostInAll()))
}

// checkAmounts compares the losses with the loss limits in force at the last buy. Edited limits
// apply from the next buy.
func (a *Auditor) checkAmounts(at Moment) error {
	amounts := a.trade.settings.Budget
	if !amounts.PerDay.positive() {
		return nil
	}
	if err := a.checkAmount(at, "risk.maxLossPerDay", amounts.PerDay, a.day.lost()); err != nil {
		return err
	}
	return a.checkAmount(at, "risk.maxTotalLoss", amounts.Total, a.lostInAll())
}

func (a *Auditor) checkAmount(at Moment, setting string, amount, lost number) error {
	if !lost.above(amount) {
		return nil
	}
	t := &a.trade
	excess := Excess{at, setting, amount.String(), lost.String(), t.failedConditions()}
	if len(excess.Conditions) == 0 {
		return fmt.Errorf("%s: expected a loss of at most %s, because every condition held, found %s",
			setting, amount, lost)
	}
	if i, ok := t.reported[setting]; ok {
		a.report.Exceeded[i] = excess
		return nil
	}
	if t.reported == nil {
		t.reported = map[string]int{}
	}
	t.reported[setting] = len(a.report.Exceeded)
	a.report.Exceeded = append(a.report.Exceeded, excess)
	return nil
}
