package core

import (
	"cmp"

	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the whole rule of a sell. A sell is owed when the kernel sells. It is also owed
// if the kernel gave no verdict or is wrong: see owe. Specs can be replaced, so core enforces the
// rows prices, health, risk and commands itself: see requiredExit. The bundled kernels sell as
// soon as one of these is true:
//
//	prices    they are not fresh
//	health    a quarantine, or an anomaly at this tick or in the last FailHoldTicks ticks
//	strategy  it wants no position, or the built-in signal's target is reached
//	silence   the strategy gave no answer for SilentTicks ticks; by default there is no such limit
//	risk      a limit is breached, or a stop is hit
//	commands  flatten is ordered, or the trading hours end with onStop: Flatten
//	time      the position was held for as long as the kernel allows
//
// Once a sell is owed, each tick tries it again until nothing is held. Only these prevent it:
//
//   - The Lease is lost. It may also run out just before the order leaves.
//   - The venue has not said yet what became of an earlier order. A buy that is still open there is
//     cancelled first, and so is an expired sell.
//   - The venue says that it holds nothing to sell. A person can then write the position off: see
//     writeoff.go.
//   - The venue refuses the order, such as one that its Secret does not allow. If the whole
//     position is too small for the venue, the coins stay there and are booked as sold for nothing.
//     Uniswap also needs an allowance, and money for gas at no more than the configured price. It
//     needs the account's nonce too, so this tick must have read the account.
//   - The market is below the sell's limit. Then the order ends without a fill. The next tick's
//     limit follows the market only as far as enough sources confirm the fall: see exitPrice.
//   - The daemon has ended, or is halted. A person or the operator may halt it. It also halts if it
//     can't use its configuration, ledger or venue. If a write to the ledger failed, one last
//     sell may still leave: the fallback exit.
//
// Nothing else does: no stale price, quarantine, loss or missing verdict. The profit guard decides
// only about the burn. After a commit that is suddenly slow, or with a thin margin of the Lease,
// the venue may have too little time for the order. Then the next tick sends it.

// planSell returns how much may be sold now: the least of quantity, position and balance. If that
// is 0, planSell also returns why. Records hold these words, so they can't be changed.
func planSell(c sellCheck) (fixed.Value, string) {
	switch {
	case c.Position <= 0:
		return 0, "no position"
	case !c.LeaseNotLost:
		return 0, "the Lease is lost"
	case c.Unresolved:
		return 0, "an intent is open"
	}
	q := min(c.Quantity, c.Position)
	if c.BalanceKnown && c.Balance < q {
		q = c.Balance
	}
	if q <= 0 {
		return 0, "the venue holds nothing to sell"
	}
	return q, ""
}

// sellCheck is what decides how much may be sold.
type sellCheck struct {
	// Position is held by the ledger's fills, in base units.
	Position fixed.Value
	// Balance is what the venue holds, if BalanceKnown. Otherwise the sell is tried all the same.
	Balance      fixed.Value
	BalanceKnown bool
	// Quantity is to be sold, at most Position.
	Quantity fixed.Value
	// Unresolved: there is an unresolved order, as doc.go defines it. If that is a live buy, the tick
	// cancels it first.
	Unresolved bool
	// LeaseNotLost: the Lease is held. Its margin may be thin.
	LeaseNotLost bool
}

// sell plans an exit. A forced exit needs no fresh price, and has the emergency limit. A live order
// of ours that is in the way is cancelled first. A sell that has not expired yet is not cancelled:
// this tick waits for it.
func (t *step) sell() {
	s, f := t.next, &t.Facts
	if open := s.Open; open != nil && (open.Side == Buy || open.Side == Sell && t.o.MS > open.Expires) {
		t.Cancel = open.ID
	}
	qty, why := planSell(sellCheck{
		Position: s.Position.Qty, Balance: t.o.Account.Base, BalanceKnown: t.o.Account.Err == "", Quantity: s.Position.Qty,
		Unresolved: unresolved(s, t.o), LeaseNotLost: t.o.Lease != LeaseLost,
	})
	if why != "" {
		t.Denied = "sell: " + why
		return
	}
	a := Action{Side: Sell, Qty: qty, Reference: t.exitPrice(), Reason: s.Exit}
	slippage := t.p.Costs.SlippageBps
	if a.Forced = !f.Fresh.OK || f.failing() || len(t.Anomalies) > 0; a.Forced {
		slippage = max(slippage, t.p.EmergencySlippageBps)
	}
	limit, err := guard.LimitBelow(a.Reference, slippage)
	if err != nil { // cannot be: a factor of at most 1; and a limit of 0 would still let the position out
		t.note(GuardError, "limit of a sell: "+err.Error())
	}
	a.Limit = limit
	t.Action = &a
}

// exitPrice returns the price that an exit's limit is counted from. Without a quorum, the tick's
// price is the last good one, and the market may have fallen since then. If enough fresh sources
// say so, the lower price counts: see guard.FallenTo. With a limit of a tick's move, it is no
// further below the last good price than that.
func (t *step) exitPrice() fixed.Value {
	price := t.Facts.Price
	if t.Facts.Fresh.OK {
		return price
	}
	fallen := guard.FallenTo(t.p.FreshnessAt(t.before), t.o.Quotes, t.o.MS)
	if fallen == 0 {
		return price
	}
	if t.p.MaxMoveBps > 0 {
		lowest, _ := guard.LimitBelow(price, min(t.p.MaxMoveBps, fixed.BpsScale)) // a part of price never fails
		fallen = max(fallen, lowest)
	}
	return min(fallen, price)
}

// requireExit notes a sell that is owed until the position is flat. The kernel's sell lasts one tick only.
// A sell is also owed where the kernel orders none: without a verdict, or under a kernel that
// breaks an invariant. Holding through a required exit breaks one.
func (t *step) requireExit() {
	s := t.next
	if s.Position.Qty <= 0 || s.Exit != "" {
		return
	}
	switch {
	case !t.verdict():
		s.Exit = "no verdict"
	case t.v.Out.Sell:
		s.Exit = t.exitReason()
		s.BurnArmed = t.v.Out.Burn
	case t.broken:
		s.Exit = cmp.Or(t.requiredExit(), "invariant")
	case !t.v.Out.Holding: // also while a buy is open: the kernel may sell before the first fill arrives
		s.Exit = "not believed held"
	}
}

// failureEcho is the reason of a sell after an anomaly.
const failureEcho = "failure echo"

// requiredExit returns why a position must be sold whatever the specs decide, or "". The risk
// guard covers every limit and stop, including the holding time.
func (t *step) requiredExit() string {
	f := &t.Facts
	switch {
	case !f.Fresh.OK:
		return "stale"
	case f.failing():
		return failureEcho
	case t.o.Flatten:
		return "flatten"
	case !f.Risk.OK:
		return "risk: " + f.Risk.Reason
	}
	return ""
}

// exitReason returns why the kernel sold.
func (t *step) exitReason() string {
	f := &t.Facts
	switch required := t.requiredExit(); {
	case required != "":
		return required
	case f.Market.AboveTarget && f.Want != "":
		return "strategy"
	case f.Market.AboveTarget:
		return "target"
	case t.before.Kernel.Expired():
		return "timeout"
	}
	return "kernel"
}

// failing reports whether an anomaly is recent or a quarantine is on.
func (f *Facts) failing() bool { return f.Echo || f.quarantine.Active }

// exitInputs returns what spec 08 reads. entryPrice is an output of 07.
func (f *Facts) exitInputs(s *State, o *Observation, entryPrice bool) contract.ExitInputs {
	return contract.ExitInputs{
		Holding: s.Kernel.Holding, AboveTarget: f.Market.AboveTarget, RiskBreached: !f.Risk.OK || o.Flatten, EntryPrice: entryPrice,
		ProfitOK: f.Profit.OK, Fresh: f.Fresh.OK, Position: s.Position.Qty > 0, FailureEcho: f.Echo, Quarantined: f.quarantine.Active,
	}
}
