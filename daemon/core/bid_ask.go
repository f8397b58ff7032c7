package core

import (
	"cmp"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the rule for bids and asks. A buy is sized and priced from the ask. Everything
// else uses the bid, which is Facts.Price: stops, equity, the profit guard, the signal and sells.

// minSlippageUnits is the least slippage allowance with which a buy is placed, in fixed-point units
// of 1e-9. With less, rounding would distort the limit price.
const minSlippageUnits = 4

// Ask returns the price of a buy: the median ask, or Price if this tick's median is not used.
func (f *Facts) Ask() fixed.Value {
	if !f.Fresh.OK || f.Price != f.Fresh.Median {
		return f.Price
	}
	return f.Price + f.Fresh.Spread
}

// markAfterBuy returns the mark price that a position would have right after its buy: the lower of
// the market's bid and the venue's.
func (f *Facts) markAfterBuy(a *Account) fixed.Value { return min(cmp.Or(a.Bid, f.Price), f.Price) }

// PriceTooSmall reports whether rounding would move the limit of an order at that price too far.
func (p *Params) PriceTooSmall(price fixed.Value) bool {
	// A slippage limit of 0 counts as 1 bp, because the price itself is rounded too.
	return price < minSlippageUnits*fixed.BpsScale &&
		int64(price)*max(p.Costs.SlippageBps, 1) < minSlippageUnits*fixed.BpsScale
}

// marketBlocksBuy returns why this tick's price or spread forbids a full-size buy, or "".
//
// A buy loses the spread immediately. That loss must not breach a stop or the drawdown limit, or
// the position would be sold at once. The spread is measured down to the venue's
// own bid, because that will mark the position. If that bid is below the floor, it would be ignored
// and no stop could act on it, so the buy is blocked too.
func (f *Facts) marketBlocksBuy(p *Params, a *Account) reason.Code {
	if p.PriceTooSmall(f.Price) {
		return reason.PriceTooSmall
	}
	ask := f.Ask()
	bid := f.markAfterBuy(a)
	switch {
	case ask == bid:
		return ""
	case bid < below(f.Price, crashFloorBps):
		return reason.SpreadTooWide
	}
	var m math
	after, err := guard.Risk(p.Risk, guard.RiskFacts{
		Equity: m.sub(f.Equity, m.mul(f.BuyQty, ask-bid, fixed.Ceil)), Peak: f.peak,
	})
	if err != nil || m.err != nil || !after.OK || bid <= guard.HighestStop(p.Risk.StopsAt(0, ask, ask), ask, ask) {
		return reason.SpreadTooWide
	}
	return ""
}
