package core

import (
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the complete rule for buying. A buy is placed only if all of the following hold:
//
//  1. The daemon is running and not halted. The user or the operator can halt it. It also halts if
//     its configuration, ledger, engine or venue is unusable.
//  2. The user's strategy targets a long position, or the built-in signal sees a low price, a
//     rising trend and enough volume. After a stop is hit, a strategy must first target something
//     other than long. For a strategy that pushes, a proposal with a new ID is enough.
//  3. The kernel, the spec that makes the trading decision, buys. What blocks it is listed below.
//  4. The pre-trade check passes on the daemon's own facts: see preTradeCheck.
//  5. The tick's record is durable.
//  6. The tick met its deadline, and the Lease is still held.
//  7. The venue accepts the order. It may reject one that is too small, that the account cannot pay
//     for, or that the venue's Secret does not allow. Uniswap also needs gas, and an allowance for
//     the later sell.
//
// The kernel does not buy while any of these is true:
//
//	prices     are stale
//	health     quarantine, or an anomaly now or in the last FailHoldTicks ticks
//	position   one is open, or was sold in the previous tick
//	orders     one is unresolved
//	burn       a share of the last profit is waiting to be burned on chain: see BurnShareBps
//	time       the cooldown after a sell is running, or it is outside trading hours
//	risk       a limit is breached, equity is 0 or less, or MaxTradesPerDay is reached
//	commands   flatten, or reduce-only, which the operator sets before it replaces the pod
//	funds      are insufficient, or the balances are unknown
//	the Lease  is lost or about to expire: see Loop.thinMargin
//
// Anomalies reach the kernel through spec 08, and everything else through spec 07: see entryInputs.
// Nothing else blocks a buy.

// preTradeCheck is the last risk check before a buy is submitted. It returns the reason for denying
// the buy, or "" to allow it. The reasons are written to the ledger, so rewording one breaks
// replay.
func preTradeCheck(c buyCheck) string {
	for _, rule := range [...]struct {
		deny bool
		why  string
	}{
		{!c.LeaseSafe, "the Lease's margin is thin or gone"},
		{c.SellToo, "buy and sell in one tick"},
		{c.Anomalies > 0, "anomalies at this tick"},
		{c.Quarantined, "quarantined"},
		{!c.Fresh, "prices are not fresh"},
		{c.NonceSet, "the nonce of an earlier buy is set"},
		{c.Unresolved, "an intent is open"},
		{c.Flatten, "flatten is ordered"},
		{c.BurnArmed, "a burn is armed"},
		{!c.CooldownOK, "cooldown"},
		{!c.RiskOK, "risk limit"},
		{!c.Affordable, "the account cannot pay for it"},
		{c.Position > 0, "a position is held"},
		{c.Quantity > c.MaxPosition, "above the position limit"},
	} {
		if rule.deny {
			return rule.why
		}
	}
	return ""
}

// buyCheck is the input of the pre-trade check. It holds the raw facts, not the outputs of adapters
// 07 and 08, so a faulty adapter or kernel cannot cause a buy that these facts forbid.
//
// The check does not cover anomalies in the last FailHoldTicks ticks. If the user releases a
// quarantine within that window, only the specs block a buy.
type buyCheck struct {
	// SellToo is true if the same tick also sells.
	SellToo bool
	// Fresh, CooldownOK and Affordable are the guards' bits.
	Fresh, CooldownOK, Affordable bool
	// RiskOK is true if no risk limit is breached and guard.RiskResult.NoEntry is empty. NoEntry
	// covers the daily trade limit, trading hours and reduce-only mode.
	RiskOK bool
	// Quarantined and Anomalies are the tick's health so far.
	Quarantined bool
	Anomalies   int
	// NonceSet is the kernel's nonce bit from the previous tick. It stays set from a buy until the
	// first tick after the kernel sells, which prevents a second buy in between.
	NonceSet bool
	// Unresolved is true if an order is unresolved, as defined in doc.go.
	Unresolved bool
	// Flatten is true if the user or the operator has ordered the position closed and buying
	// stopped.
	Flatten bool
	// BurnArmed is true if the previous trade's burn has not been submitted yet.
	BurnArmed bool
	// Position is the current position and Quantity the size of the buy, in base units. Quantity
	// must not exceed MaxPosition.
	Position, Quantity, MaxPosition fixed.Value
	// LeaseSafe is true if the Lease is held and not about to expire.
	LeaseSafe bool
}

// buy turns the kernel's buy into an action if it passes the pre-trade check.
func (t *step) buy() {
	f := &t.Facts
	why := preTradeCheck(buyCheck{
		SellToo: t.v.Out.Sell || t.Action != nil, Fresh: f.Fresh.OK, CooldownOK: f.Cooldown, RiskOK: f.riskAllowsEntry(),
		Affordable:  f.Affordable,
		Quarantined: f.quarantine.Active, Anomalies: len(t.Anomalies),
		NonceSet: t.before.Kernel.Nonce, Unresolved: unresolved(t.next, t.o), Flatten: t.o.Flatten, BurnArmed: t.next.BurnArmed,
		Position: t.next.Position.Qty, Quantity: t.p.TradeQty,
		MaxPosition: t.p.Risk.MaxPositionQty, LeaseSafe: t.o.Lease == LeaseHeld,
	})
	limit, err := guard.LimitAbove(f.Price, t.p.Costs.SlippageBps)
	if why == "" && err != nil {
		why = "limit: " + err.Error()
	}
	if why != "" {
		t.Denied = "buy: " + why
		t.note(ShieldRefused, why)
		return
	}
	t.Action = &Action{Side: Buy, Qty: t.p.TradeQty, Limit: limit, Reference: f.Price, Reason: "kernel"}
}

// riskAllowsEntry reports whether all risk limits hold, and neither the daily trade limit, trading
// hours nor reduce-only mode blocks an entry.
func (f *Facts) riskAllowsEntry() bool { return f.Risk.OK && f.Risk.NoEntry == "" }

// entryInputs returns the inputs of spec 07. RiskOK also carries every entry condition that has no
// input of its own.
func (f *Facts) entryInputs(s *State, o *Observation) contract.EntryInputs {
	return contract.EntryInputs{
		Fresh: f.Fresh.OK, VolumeHigh: f.Market.VolumeHigh, Holding: s.Kernel.Holding, TrendUp: f.Market.TrendUp, BelowBand: f.Market.BelowBand,
		CooldownOK: f.Cooldown, Quarantined: f.quarantine.Active, OpenIntent: unresolved(s, o),
		RiskOK: f.riskAllowsEntry() && f.Affordable && !s.BurnArmed && o.Lease == LeaseHeld && !o.Flatten,
	}
}

// EntryBlocked returns a reason why the tick after s will not buy, or "". It is a hint for users
// and strategies, and does not cover every reason.
func (f *Facts) EntryBlocked(s *State, o *Observation) string {
	if s.Position.Qty > 0 {
		return "a position is held"
	}
	if s.Open != nil {
		return "an order has no outcome yet"
	}
	return f.entryBlocked(o, f.quarantine)
}

// entryBlocked returns the first condition that blocks an entry, or "".
func (f *Facts) entryBlocked(o *Observation, q Quarantine) string {
	for _, r := range []struct {
		blocks bool
		why    string
	}{
		{q.Active, fmt.Sprintf("quarantined (%s)", q.Reason)},
		{!f.Fresh.OK, "prices are not fresh: " + f.Fresh.Reason},
		{f.Echo, "an anomaly is recent, with " + Ticks(f.EchoLeft) + " left"},
		{o.Closed != "", o.Closed},
		{o.Flatten, "it is ordered to buy nothing"},
		{o.Lease != LeaseHeld, "the Lease is not safe: " + string(o.Lease)},
		{o.Reconciling != "", "the venue has not said yet what became of " + o.Reconciling},
		{!f.Cooldown, "cooldown has " + Ticks(f.CooldownLeft) + " left"},
		{!f.Risk.OK, "risk limit: " + f.Risk.Reason},
		{f.Risk.NoEntry != "", f.Risk.NoEntry},
		{o.Account.Err != "", "the venue did not say what the account has: " + o.Account.Err},
		{!f.Affordable, fmt.Sprintf("the account can't pay for it: it has %s", o.Account.Quote)},
	} {
		if r.blocks {
			return r.why
		}
	}
	return ""
}
