package core

import (
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the complete rule for an exchange stop that the venue would not accept.
//
// A stop is optional if the loss limits cover the whole position, and neither the manifest nor a
// RiskPolicy asks for an exchange stop: see Params.StopOptional. Any other stop is required.
//
//	                             required stop                  optional stop
//	the market's rules forbid it nothing is bought              the buy goes ahead
//	the venue rejects it         an exit, and StopRejected      the position is kept
//
// Either kind is placed as soon as the market's rules allow it, for example after a fall that brings
// it within the price band. But a rejected optional stop is tried again only once the price has come
// half of the way to its trigger. That bounds the tries if the cause lasts. It also outwaits the usual
// cause: Binance measures its band from an average price, which lags a fall.

// StopSource is the limit that sets the trigger of an exchange stop.
type StopSource string

// The limits that can set a trigger.
const (
	FromStopLoss     StopSource = "stop-loss"
	FromTrailingStop StopSource = "trailing-stop"
	FromDrawdown     StopSource = "drawdown"
	FromPolicy       StopSource = "policy"
	FromStrategy     StopSource = "strategy"
)

// PlannedStop is the exchange stop that a buy would get.
type PlannedStop struct {
	// Action is the order. Its Trigger is 0 if the position would get none.
	Action
	Source StopSource
	// Forbidden is why the market's rules do not allow the order, or "".
	Forbidden reason.Code
	// Optional is true if the position may do without the order.
	Optional bool
}

// BlocksBuy returns why the buy is denied because of this stop, or "".
func (p *PlannedStop) BlocksBuy() reason.Code {
	if p.Optional {
		return ""
	}
	return p.Forbidden
}

// StopOfBuy returns the exchange stop that a buy of qty would get. s is flat, and its LastPrice is
// the bid. The fee is assumed to be taken in coins, which leaves the smallest position.
func (p *Params) StopOfBuy(s State, a *Account, qty, ask fixed.Value) PlannedStop {
	bid := s.LastPrice
	if s.bookBuy(Fill{Qty: qty, Price: ask, BaseFee: qty - below(qty, p.Costs.FeeBpsBuy)}) != nil {
		return PlannedStop{Forbidden: reason.Overflow}
	}
	stop := p.stopOrder(&s)
	return PlannedStop{
		Action:    *stop,
		Source:    s.stopSource(p, stop),
		Forbidden: a.stopTerms().rejects(stop, bid),
		Optional:  s.stopIsOptional(p),
	}
}

// stopSource returns the limit that sets the trigger of stop, which is the position's stopOrder.
func (s *State) stopSource(p *Params, stop *Action) StopSource {
	switch {
	case stop.Trigger > s.stopPrice(p):
		return FromStrategy
	case stop.Reason == reason.TrailingStop:
		return FromTrailingStop
	case stop.Reason == reason.MaxDrawdown:
		return FromDrawdown
	case s.RiskLimits(p).Stops.LossBps != p.Risk.Stops.LossBps:
		return FromPolicy
	}
	return FromStopLoss
}

// stopBlocksBuy returns why the exchange stop of a buy of BuyQty denies that buy, or "".
func (f *Facts) stopBlocksBuy(p *Params, s *State, o *Observation) reason.Code {
	f.WidestStopBps = 0
	f.StopSource = ""
	if p.StopStepBps == 0 || f.BelowMinimum || f.BuyQty == 0 {
		return ""
	}
	now := *s
	now.Peak = f.peak
	now.Strategy = StrategyState{Stop: f.strategy.Stop}
	now.LastPrice = f.Price
	stop := p.StopOfBuy(now, &o.Account, f.BuyQty, f.Ask())
	why := stop.BlocksBuy()
	if why != "" {
		f.StopSource = stop.Source
	}
	if why == reason.StopTooWide {
		f.WidestStopBps = o.Account.StopBandBps
	}
	return why
}

// RequiresExchangeStop reports whether the policy requires an exchange stop. p may be nil.
func (p *Policy) RequiresExchangeStop() bool { return p != nil && p.Limits.RequireExchangeStop }

// stopIsOptional reports whether the position may do without its exchange stop. A position that was
// sized for a stop-loss keeps that stop-loss after an edit, and so still needs its exchange stop.
func (s *State) stopIsOptional(p *Params) bool {
	return p.StopOptional && !s.Policy.RequiresExchangeStop() && s.RiskLimits(p).Stops.LossBps == 0
}

// SkipsStop reports whether the position does without its optional exchange stop for now.
func (s *State) SkipsStop(p *Params) bool {
	return s.Position.Qty > 0 && s.Stop() == nil && s.stopIsOptional(p) && !s.canPlaceStop(p)
}

// postponesStop reports whether the price is still too far from a rejected optional stop to try again.
func (s *State) postponesStop(p *Params) bool {
	gap := s.Position.StopRetryGap
	return gap > 0 && s.stopIsOptional(p) && s.LastPrice-p.stopTrigger(s) >= gap
}

// noteOptionalStopRejected postpones the next try of an optional stop.
func (s *State) noteOptionalStopRejected(stop *Intent) {
	if s.Position.Qty > 0 {
		s.Position.StopRetryGap = max((s.LastPrice-stop.Trigger)/2, 1)
	}
}
