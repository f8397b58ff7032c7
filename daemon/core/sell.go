package core

import (
	"cmp"

	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the complete rule for selling. An exit becomes pending when the kernel sells,
// returns no verdict or misbehaves: see requireExit. Specs are replaceable, so core itself enforces
// the rows prices, health, risk and commands: see RequiredExit. The bundled kernels sell as soon as
// any of these is true:
//
//	prices    are stale
//	health    quarantine, or an anomaly now or in the last FailHoldTicks ticks
//	strategy  its target position is flat, or the built-in signal's price target is reached
//	silence   the strategy has not responded for SilentTicks ticks; disabled by default
//	risk      a limit is breached, or a stop is hit
//	commands  flatten, or trading hours end with onStop: Flatten
//	time      the kernel's maximum holding time is reached
//
// A pending exit is retried every tick until the position is flat. Only these can block it:
//
//   - The Lease is lost. It may also expire just before the order is submitted.
//   - An earlier order is unresolved. An open buy or an expired sell is cancelled first.
//   - The venue reports no balance to sell. The user can then write the position off: see
//     writeoff.go.
//   - The venue rejects the order, for example because its Secret does not allow it. A position
//     below the minimum order size stays in the account as dust and is booked as sold at zero.
//     Uniswap also needs an allowance, funds for gas, and a gas price within the configured cap. It
//     needs the account's nonce too, so this tick must have read the account.
//   - The market is below the limit price, and the order ends unfilled. The next tick lowers the
//     limit only as far as enough sources confirm the drop: see exitPrice.
//   - The daemon has stopped or is halted. The user or the operator can halt it. It also halts if
//     its configuration, ledger or venue is unusable. After a failed ledger write, one last sell
//     may still be submitted: the fallback exit.
//
// Nothing else blocks an exit: not stale prices, a quarantine, a loss or a missing verdict. The
// profit guard only decides whether to burn. After an unusually slow commit, or when the Lease is
// about to expire, the order may expire before the venue executes it. The next tick then retries.

// planSell returns how much can be sold now: the minimum of quantity, position and balance. If that
// is 0, it also returns the reason.
func planSell(c sellCheck) (fixed.Value, reason.Code) {
	switch {
	case c.Position <= 0:
		return 0, reason.NoPosition
	case !c.LeaseNotLost:
		return 0, reason.LeaseLost
	case c.Unresolved:
		return 0, reason.OrderUnresolved
	}
	q := min(c.Quantity, c.Position)
	if c.BalanceKnown && c.Balance < q {
		q = c.Balance
	}
	if q <= 0 {
		return 0, reason.NoBalance
	}
	return q, ""
}

// sellCheck is the input of planSell.
type sellCheck struct {
	// Position is the net of the ledger's fills, in base units.
	Position fixed.Value
	// Balance is the account's base balance, if BalanceKnown. An unknown balance does not block the
	// sell.
	Balance      fixed.Value
	BalanceKnown bool
	// Quantity is the amount to sell, at most Position.
	Quantity fixed.Value
	// Unresolved is true if an order is unresolved, as defined in doc.go. If it is a live buy, the
	// tick cancels it first.
	Unresolved bool
	// LeaseNotLost is true if the Lease is held, even if it is about to expire.
	LeaseNotLost bool
}

// sell plans an exit. A forced exit needs no fresh price and uses the emergency slippage. An open
// buy or an expired sell is cancelled first. An unexpired sell is left to work.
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
		t.Denied = why
		return
	}
	a := Action{Side: Sell, Qty: qty, Reference: t.exitPrice(), Reason: s.Exit}
	slippage := t.p.Costs.SlippageBps
	if a.Forced = !f.Fresh.OK || f.failing() || len(t.Anomalies) > 0; a.Forced {
		slippage = max(slippage, t.p.EmergencySlippageBps)
	}
	limit, err := guard.LimitBelow(a.Reference, slippage)
	if err != nil { // unreachable, since the factor is at most 1; a limit of 0 would still allow the exit
		t.raise(overflow("sell_limit"))
	}
	a.Limit = limit
	t.Action = &a
}

// exitPrice returns the reference price for an exit's limit. Without a quorum, the tick uses the
// last good price, and the market may have fallen since. If enough fresh sources confirm a lower
// price, that one is used: see guard.FallenTo. If MaxMoveBps is set, the result is at most that far
// below the last good price.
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
		lowest, _ := guard.LimitBelow(price, min(t.p.MaxMoveBps, fixed.BpsScale)) // a fraction of price cannot overflow
		fallen = max(fallen, lowest)
	}
	return min(fallen, price)
}

// requireExit marks an exit as pending until the position is flat, because the kernel's sell output
// lasts only one tick. It also does so without a sell from the kernel, if there is no verdict or
// the kernel breaks an invariant. Holding through a required exit counts as breaking one.
func (t *step) requireExit() {
	s := t.next
	if s.Position.Qty <= 0 || s.Exit != "" {
		return
	}
	switch {
	case !t.verdict():
		s.Exit = reason.VerdictMissing
	case t.v.Out.Sell:
		s.Exit = t.exitReason()
		s.BurnArmed = t.v.Out.Burn
	case t.broken:
		s.Exit = cmp.Or(t.Facts.RequiredExit(t.o), reason.KernelFault)
	case !t.v.Out.Holding: // also while a buy is open: the kernel may sell before the first fill arrives
		s.Exit = reason.KernelFlat
	}
}

// RequiredExit returns why a position must be sold at this tick regardless of the specs and the
// strategy, or "". The risk guard covers every limit and stop, including the holding time.
func (f *Facts) RequiredExit(o *Observation) reason.Code {
	switch {
	case !f.Fresh.OK:
		return reason.StalePrices
	case f.failing():
		return reason.FailureEcho
	case o.Flatten:
		return reason.Flatten
	case !f.Risk.OK:
		return f.Risk.Reason
	}
	return ""
}

// exitReason returns why the kernel sold.
func (t *step) exitReason() reason.Code {
	f := &t.Facts
	switch required := t.Facts.RequiredExit(t.o); {
	case required != "":
		return required
	case f.Market.AboveTarget && f.Want != "":
		return reason.StrategyFlat
	case f.Market.AboveTarget:
		return reason.PriceTarget
	case t.before.Kernel.Expired():
		return reason.KernelTimeout
	}
	return reason.Kernel
}

// failing reports whether the failure echo is on or the agent is quarantined.
func (f *Facts) failing() bool { return f.Echo || f.quarantine.Active }

// exitInputs returns the inputs of spec 08. entryPrice is an output of 07.
func (f *Facts) exitInputs(s *State, o *Observation, entryPrice bool) contract.ExitInputs {
	return contract.ExitInputs{
		Holding: s.Kernel.Holding, AboveTarget: f.Market.AboveTarget, RiskBreached: !f.Risk.OK || o.Flatten, EntryPrice: entryPrice,
		ProfitOK: f.Profit.OK, Fresh: f.Fresh.OK, Position: s.Position.Qty > 0, FailureEcho: f.Echo, Quarantined: f.quarantine.Active,
	}
}
