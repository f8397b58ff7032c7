package core

import (
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the whole rule of a buy. A buy leaves only if all of this is true:
//
//  1. The daemon runs, and is not halted. A person or the operator may halt it. It also halts if it
//     can't use its configuration, ledger, engine or venue.
//  2. The user's strategy wants a position. Or the built-in signal sees a low price, a rising trend
//     and enough volume. After a stop was hit, a strategy must first stop wanting a position. If it
//     sends proposals without being asked, a proposal with a new ID is enough.
//  3. The kernel, the spec that decides, buys. All that keeps it from buying is listed below.
//  4. The shield finds nothing against the buy in the daemon's own facts: see preTradeCheck.
//  5. The tick's record is durable.
//  6. The tick took no longer than its deadline, and the Lease is still held.
//  7. The venue takes the order. It may refuse one that is too small, that the account can't pay
//     for, or that the venue's Secret does not allow. Uniswap also needs gas and an allowance for
//     the later sell.
//
// The kernel buys nothing while one of these is true:
//
//	prices     they are not fresh
//	health     a quarantine, or an anomaly now or in the last FailHoldTicks ticks
//	position   one is held, or was sold at the tick before
//	orders     the venue has not said what became of one
//	burn       a share of the last profit waits to be destroyed on the chain: see BurnShareBps
//	time       the cooldown after a sell, or outside the trading hours
//	risk       a limit is breached, equity is 0 or less, or the day's number of positions is reached
//	commands   flatten is ordered, or the operator forbids buys before it replaces the pod
//	money      the account can't pay for the buy, or the venue did not say what it has
//	the Lease  it is lost, or it expires soon: see Loop.thinMargin
//
// Anomalies reach the kernel through spec 08, and all else through spec 07: see entryInputs.
// Nothing else keeps a buy from leaving.

// preTradeCheck is the shield, the last check before a buy leaves. It returns why the buy must not
// leave, or "" if it may. Records hold these words, so they can't be changed.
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

// buyCheck is what the shield judges a buy by. It has the facts themselves, not what the adapters
// 07 and 08 made of them. So a wrong adapter or kernel lets no buy out that these facts forbid.
// The shield does not look for an anomaly in the last FailHoldTicks ticks. If a person releases a
// quarantine within that time, only the specs block a buy.
type buyCheck struct {
	// SellToo: the same tick also wants to sell.
	SellToo bool
	// Fresh, CooldownOK and Affordable are the guards' bits.
	Fresh, CooldownOK, Affordable bool
	// RiskOK: no risk limit is breached, and guard.RiskResult.NoEntry names nothing. That may be the
	// day's number of positions, the trading hours, or the operator's order to buy nothing.
	RiskOK bool
	// Quarantined and Anomalies are the tick's health so far.
	Quarantined bool
	Anomalies   int
	// NonceSet is the kernel's nonce bit of the tick before. The bit is set from a buy until the first
	// tick after the kernel sold. So the kernel can't buy a second time in between.
	NonceSet bool
	// Unresolved: there is an unresolved order, as doc.go defines it.
	Unresolved bool
	// Flatten: a person or the operator ordered to sell all and to buy nothing.
	Flatten bool
	// BurnArmed: the burn of the last round trip has not left yet.
	BurnArmed bool
	// Position is held and Quantity is to be bought, in base units. Quantity may be at most
	// MaxPosition.
	Position, Quantity, MaxPosition fixed.Value
	// LeaseSafe: the Lease is held, and its margin is not thin.
	LeaseSafe bool
}

// buy lets the kernel's buy out if the shield agrees.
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

// riskAllowsEntry reports whether no risk limit is breached, and nothing else blocks an entry. That
// may be the day's number of positions, the trading hours, or the operator's order to buy nothing.
func (f *Facts) riskAllowsEntry() bool { return f.Risk.OK && f.Risk.NoEntry == "" }

// entryInputs returns what spec 07 reads. RiskOK also covers all that blocks an entry and has no
// input of its own.
func (f *Facts) entryInputs(s *State, o *Observation) contract.EntryInputs {
	return contract.EntryInputs{
		Fresh: f.Fresh.OK, VolumeHigh: f.Market.VolumeHigh, Holding: s.Kernel.Holding, TrendUp: f.Market.TrendUp, BelowBand: f.Market.BelowBand,
		CooldownOK: f.Cooldown, Quarantined: f.quarantine.Active, OpenIntent: unresolved(s, o),
		RiskOK: f.riskAllowsEntry() && f.Affordable && !s.BurnArmed && o.Lease == LeaseHeld && !o.Flatten,
	}
}

// EntryBlocked returns a reason why the tick after s will not buy, or "". It is a hint for people
// and strategies, and does not know every reason.
func (f *Facts) EntryBlocked(s *State, o *Observation) string {
	if s.Position.Qty > 0 {
		return "a position is held"
	}
	if s.Open != nil {
		return "an order has no outcome yet"
	}
	return f.entryBlocked(o, f.quarantine)
}

// entryBlocked returns the first guard that blocks an entry.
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
