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
//	risk      a limit is breached, a stop is hit, or the RiskPolicy requires it: see policy.go
//	commands  flatten, or trading hours end with onStop: Flatten
//	time      the kernel's maximum holding time is reached
//
// An exit may also begin between ticks: see execute.go and stop.go.
//
// A pending exit is retried at every tick, and by steps between them, until the position is flat.
// Only these can block it:
//
//   - The Lease is lost. It may also expire just before the order is submitted.
//   - An earlier order is unresolved. An open buy or an expired sell is cancelled first.
//   - The exchange stop is kept, or must be placed again first: see stop.go.
//   - The venue rejects the order because the coins are missing or the market is closed. The user
//     can then write the position off: see writeoff.go.
//   - The venue rejects the order, for example because its Secret does not allow it. A position
//     below the minimum order size stays in the account as dust and is booked as sold at zero.
//     Uniswap also needs an allowance, funds for gas, and a gas price within the configured cap. It
//     needs the account's nonce too, so this tick must have read the account.
//   - The market is below the limit price, and the order ends unfilled. The next try follows the
//     median. Without a quorum, it follows the venue's bid, down to a floor: see sellOrder. If
//     the RiskPolicy does not trust the agent's prices, it ignores them: see priceUntrusted.
//   - The daemon has stopped or is halted. The user or the operator can halt it. It also halts if
//     its configuration, ledger or venue is unusable. After a failed ledger write, one last sell
//     may still be submitted: the fallback exit.
//
// Nothing else blocks an exit: not stale prices, a quarantine, a loss or a missing verdict. The
// profit guard only decides whether to burn. After an unusually slow commit, or when the Lease is
// about to expire, the order may expire before the venue executes it. The next tick then retries.

// sellBlocked returns why a position cannot be sold now, or "". A Lease that is about to expire
// blocks nothing.
func sellBlocked(s *State, o *Observation) reason.Code {
	switch {
	case o.Lease == LeaseLost:
		return reason.LeaseLost
	case unresolved(s, o):
		return reason.OrderUnresolved
	case s.Rearm:
		return reason.StopFirst
	}
	return ""
}

// cutsLoss reports whether a breach means that the price is falling, so that a sell must not miss.
// A kill switch is assumed to mean that.
func cutsLoss(breach reason.Code) bool {
	switch breach {
	case reason.StopLoss, reason.TrailingStop, reason.MaxDailyLoss, reason.MaxDrawdown, reason.NoEquity, reason.MaxTotalLoss, reason.KillSwitch:
		return true
	}
	return false
}

// sell plans an exit. A forced exit needs no fresh price and uses the emergency slippage. The
// exchange stop, an open buy or an expired sell is cancelled first. An unexpired sell is left to
// work.
func (t *step) sell() {
	s, f := t.next, &t.Facts
	forced := !f.Fresh.OK || f.failing() || len(t.Anomalies) > 0 || cutsLoss(f.Risk.Reason) || cutsLoss(f.Risk.Stop)
	switch open := s.Open; {
	case open == nil || open.Stop.State == StopPendingCancel:
	case open.Trigger > 0:
		if t.Denied = keepsStop(t.o.Lease, t.o.Flatten, t.o.Reconciling); t.Denied != "" {
			return
		}
		t.Cancel, t.Unforced = s.cancelStop(), !forced
	case open.Side == Buy || open.Side == Sell && t.o.MS > open.Expires:
		t.Cancel = open.ID
	}
	if t.Denied = sellBlocked(s, t.o); t.Denied == "" {
		qty := t.o.Account.Sellable(s.Position.Qty, s.LastPrice)
		t.Action = s.sellOrder(t.p, qty, forced, f.Fresh.OK, Reading{MS: t.o.MS, Quotes: t.o.Quotes}, t.o.Account.Bid)
	}
}

// minExitStepBps is the least by which an exit's limit falls with each try without a quorum.
const minExitStepBps = 100

// NeedsBid reports whether a sell follows the venue's own bid. fresh is whether there is a quorum.
func (s *State) NeedsBid(fresh bool) bool { return !fresh || s.Policy.untrusted() }

// sellOrder returns a sell for the pending exit, and notes the try in s. If priced is true,
// LastPrice is the current price, and the limit is the slippage below it.
//
// Otherwise the market may have fallen since, and the limit is the lowest of three:
//
//   - The slippage below a lower price that enough fresh sources confirm: see guard.FallenTo. If
//     MaxMoveBps is set, that price counts as at most that far below LastPrice.
//   - A limit that falls by the slippage with each try, down to ExitFloorBps below LastPrice.
//   - The slippage below the venue's own bid, if that is known, down to the same floor.
//
// If the RiskPolicy does not trust the agent's prices, none of that applies: see priceUntrusted.
func (s *State) sellOrder(p *Params, qty fixed.Value, forced, priced bool, r Reading, venueBid fixed.Value) *Action {
	slippage := p.Costs.SlippageBps
	if forced {
		slippage = max(slippage, p.EmergencySlippageBps)
	}
	a := &Action{Side: Sell, Qty: qty, Reference: s.LastPrice, Limit: below(s.LastPrice, slippage), Forced: forced, Reason: s.Exit}
	s.Rearm = p.trigger(&s.Position) > 0
	if s.Policy.untrusted() {
		s.priceUntrusted(p, a, slippage, venueBid)
		return a
	}
	if priced {
		s.SellsWithoutQuorum = 0
		return a
	}
	if fallen := guard.FallenTo(p.FreshnessAt(s), r.Quotes, r.MS); fallen > 0 {
		if p.MaxMoveBps > 0 {
			fallen = max(fallen, below(s.LastPrice, p.MaxMoveBps))
		}
		a.Reference = min(fallen, s.LastPrice)
	}
	a.Limit = min(below(a.Reference, slippage), below(s.LastPrice, min(s.fallingBps(slippage), p.ExitFloorBps)))
	if venueBid > 0 {
		// The floor bounds the reference too: at an absurd bid, the venue would value the position
		// below its minimum order, and leave it as dust.
		floor := below(s.LastPrice, p.ExitFloorBps)
		a.Reference = min(a.Reference, max(venueBid, floor))
		a.Limit = min(a.Limit, max(below(venueBid, slippage), floor))
	}
	s.SellsWithoutQuorum++
	return a
}

// fallingBps returns how far the limit of this try without a quorum has fallen, before any floor.
func (s *State) fallingBps(slippage int64) int64 {
	return slippage + s.SellsWithoutQuorum*max(slippage, minExitStepBps)
}

// untrustedFloorBps is the least ExitFloorBps while the RiskPolicy does not trust the agent's prices.
const untrustedFloorBps = 1500

// priceUntrusted prices a sell by what the agent's editor cannot invent: the venue's bid or, while
// that is unknown, the entry price. A price that is too high would never fill. At one that is too
// low, the venue would leave the position as dust.
func (s *State) priceUntrusted(p *Params, a *Action, slippage int64, venueBid fixed.Value) {
	if venueBid > 0 {
		a.Reference, a.Limit, a.Best = venueBid, below(venueBid, slippage), p.bestPrice(Sell, venueBid)
		return
	}
	entry := s.Position.Entry
	a.Reference, a.Best = entry, p.bestPrice(Sell, max(entry, s.LastPrice))
	a.Limit = below(entry, min(s.fallingBps(slippage), max(p.ExitFloorBps, untrustedFloorBps)))
	s.SellsWithoutQuorum++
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
		s.BurnArmed = t.v.Out.Burn && t.before.StoppedOut.Reason == ""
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

// exitInputs returns the inputs of spec 08. entryPrice is an output of 07. After an unfilled buy,
// RiskBreached lets the kernel leave.
func (f *Facts) exitInputs(s *State, o *Observation, entryPrice bool) contract.ExitInputs {
	return contract.ExitInputs{
		Holding: s.Kernel.Holding, AboveTarget: f.Market.AboveTarget, RiskBreached: !f.Risk.OK || o.Flatten || s.BuyUnfilled, EntryPrice: entryPrice,
		ProfitOK: f.Profit.OK, Fresh: f.Fresh.OK, Position: s.Position.Qty > 0, FailureEcho: f.Echo, Quarantined: f.quarantine.Active,
	}
}
