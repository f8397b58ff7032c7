package core

import (
	"cmp"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the complete rule for the prices of a position, at ticks and between them.
//
//	market      the sources' median; if they disagree, the lowest price that a majority confirms
//	mark        the lower of the market and the venue's bid; only sources that agree can raise it
//	stop price  the highest price at which a stop or the drawdown limit is reached
//	floor       the lowest price at which the position is sold
//
// While the market is above the stop price, the floor is the stop price less the emergency
// slippage. So a brief drop on the venue alone does not sell the position at its bottom. The floor
// is never more than crashFloorBps below the market, or below the last mark if the market is
// unknown. A bid below the floor is ignored, unless it wins a tie: see price_disagreement.go. The market price
// needs no more than two sources, whatever a buy needs: see guard.Consensus.ExitPrice.
//
// If the market price or the bid is unknown, the other one replaces it. A liquidity pool's bid
// counts only while the market is unknown, because an attacker can move it. It can still raise a
// sale's limit: see exit_pool_price.go. A sale that a RiskPolicy forces ignores price sources that
// violate the policy, because whoever edited the agent may have made up their prices.

// crashFloorBps is how far below the market, or the last mark, a sell may ever execute.
const crashFloorBps = 1500

// prices holds the prices that one reading gives for a position. market and bid are 0 if they are
// unknown, and last is the previous mark.
type prices struct{ market, bid, last, floor fixed.Value }

// prices returns the prices of a reading, with the floor. commanded is true for an exit that a
// flatten or the RiskPolicy orders. Its floor ignores the stop price, so the sell does not wait for
// a low bid to recover.
func (s *State) prices(p *Params, r Reading, commanded bool) prices {
	v := s.quotedPrices(p, r, r.Consensus(p).ExitPrice())
	v.floor = s.floor(p, v, commanded)
	return v
}

// quotedPrices returns the prices of a reading, without the floor. market is the reading's
// guard.Consensus.ExitPrice.
func (s *State) quotedPrices(p *Params, r Reading, market fixed.Value) prices {
	v := s.reportedPrices(p, r, market)
	if s.bidWinsTie(p, r, market) {
		v.market = v.bid
	}
	return v
}

// reportedPrices is quotedPrices before a tie is broken.
func (s *State) reportedPrices(p *Params, r Reading, market fixed.Value) prices {
	v := prices{
		market: market,
		bid:    r.Bid,
		last:   min(cmp.Or(r.LastMark, s.LastPrice), s.LastPrice),
	}
	if s.sourcesUntrusted() {
		v.market = r.Bid
		v.last = s.Position.Entry
	}
	if v.bid == 0 || p.Pool && v.market > 0 {
		v.bid = v.market
	}
	return v
}

// floor returns the lowest price at which the position may be sold. It is never above a market that
// is known.
func (s *State) floor(p *Params, v prices, commanded bool) fixed.Value {
	floor := below(cmp.Or(v.market, v.last), crashFloorBps)
	if v.market > s.stopPrice(p) && !commanded {
		floor = max(floor, s.stopFloor(p))
	}
	return floor
}

// stopFloor returns the stop price less the emergency slippage, or 0 without a stop price.
func (s *State) stopFloor(p *Params) fixed.Value { return below(s.stopPrice(p), s.emergencyBps(p)) }

// bidIgnored reports whether the venue's bid is below the floor.
func (v prices) bidIgnored() bool { return v.bid > 0 && v.bid < v.floor }

// mark returns the price that values the position, or 0 if there is none.
func (v prices) mark() fixed.Value {
	if v.bidIgnored() {
		return v.market
	}
	return min(v.bid, cmp.Or(v.market, v.bid))
}

// stopPrice returns the highest price at which a stop or drawdown limit of the manifest or the
// RiskPolicy is reached, or 0. A strategy's stop is left out: it could raise the floor, and so
// delay an exit.
func (s *State) stopPrice(p *Params) fixed.Value {
	held := &s.Position
	if held.Qty == 0 {
		return 0
	}
	limits := s.RiskLimits(p)
	leastEquity := below(s.Peak, limits.MaxDrawdownBps)
	atLimit, _ := fixed.MulDiv(max(leastEquity-s.Cash, 0), fixed.One, held.Qty, fixed.Floor) // 0 on an overflow
	return max(atLimit, guard.HighestStop(limits.StopsAt(0, held.Entry, held.High), held.Entry, held.High))
}

// StopPrice returns the highest price at which the position hits a stop or drawdown limit, including
// the strategy's own stop. It is 0 if there is no position, or if no price would reach a limit.
func (s *State) StopPrice(p *Params) fixed.Value {
	if s.Position.Qty == 0 {
		return 0
	}
	return max(s.stopPrice(p), s.Strategy.Stop)
}

// markPosition lowers Price to the mark, and warns of a bid that is ignored. It reports whether the
// observation has a mark.
func (f *Facts) markPosition(p *Params, s *State, o *Observation) bool {
	r := o.Reading()
	v := s.quotedPrices(p, r, f.agreed.ExitPrice())
	if f.overruled {
		v.market = v.bid
	}
	// The floor matters only if the bid differs from the market. Skipping it speeds up backtests.
	if v.bid != v.market {
		v.floor = s.floor(p, v, false)
	}
	if v.bidIgnored() {
		f.raise(Anomaly{
			Code: BidBelowFloor,
			Args: Args{Price: v.bid, Reference: cmp.Or(v.market, v.last), Limit: v.floor},
		})
		if s.Tied(p, r, f.agreed.ExitPrice()) {
			f.Price = min(f.Price, s.LastPrice)
		}
	}
	mark := v.mark()
	if mark > 0 {
		f.Price = min(cmp.Or(f.Price, mark), mark)
	}
	return mark > 0
}

// Reading returns the tick's prices.
func (o *Observation) Reading() Reading {
	return Reading{
		MS: o.MS, Quotes: o.Quotes, Bid: o.Account.Bid, LastMark: o.LastMark, TieMS: o.TieMS,
		RecentHigh: o.RecentHigh, Fall: o.Fall,
	}
}

// below returns price less bps basis points, and at least 0.
func below(price fixed.Value, bps int64) fixed.Value {
	v, _ := guard.LimitBelow(max(price, 0), min(bps, fixed.BpsScale)) // a fraction of price cannot overflow
	return v
}
