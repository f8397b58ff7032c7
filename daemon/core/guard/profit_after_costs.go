package guard

import (
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Costs are the costs of trading.
type Costs struct {
	// FeeBpsBuy and FeeBpsSell are the venue's fees, in basis points of the notional.
	FeeBpsBuy  int64 `json:"fee_bps_buy"`
	FeeBpsSell int64 `json:"fee_bps_sell"`
	// SlippageBps is how far an order's limit lies from the median, in basis points.
	SlippageBps int64 `json:"slippage_bps"`
	// Gas is what one order costs in gas, in quote units.
	Gas fixed.Value `json:"gas"`
}

// ProfitResult is the result of Profit.
type ProfitResult struct {
	// OK reports whether Profit is above the minimum.
	OK bool `json:"ok"`
	// Profit is what selling the whole position at the worst allowed price would gain, after all
	// costs, in quote units. A loss is negative.
	Profit fixed.Value `json:"profit,omitzero"`
	// Reason explains why OK is false.
	Reason reason.Code `json:"why,omitempty"`
}

// Profit computes what selling the whole position would gain at the given median. The quantity is
// in base units. The cost is in quote units and includes the fee and the gas of the buy.
//
//	worst    = floor(median * (1 - slippage))
//	notional = floor(quantity * worst)
//	profit   = notional - ceil(notional * feeSell) - gas - cost
//
// The result is OK if the profit is above minProfit. Without a position or a price it is not OK,
// and the profit is zero. The only error is [fixed.ErrOverflow], if an amount is out of range.
func Profit(c Costs, quantity, cost, median, minProfit fixed.Value) (ProfitResult, error) {
	if quantity <= 0 {
		return ProfitResult{Reason: reason.NoPosition}, nil
	}
	if median <= 0 {
		return ProfitResult{Reason: reason.NoPrice}, nil
	}
	proceeds, err := SellProceeds(c, quantity, median)
	if err != nil {
		return ProfitResult{Reason: reason.Overflow}, err
	}
	profit, err := proceeds.Sub(cost)
	if err != nil {
		return ProfitResult{Reason: reason.Overflow}, err
	}
	r := ProfitResult{OK: profit > minProfit, Profit: profit}
	if !r.OK {
		r.Reason = reason.BelowMinProfit
	}
	return r, nil
}

// SellProceeds returns the proceeds of selling quantity, net of fee and gas. It assumes the worst
// price that the slippage limit allows below median. The only error is [fixed.ErrOverflow], if an
// amount is out of range.
func SellProceeds(c Costs, quantity, median fixed.Value) (fixed.Value, error) {
	worst, err := LimitBelow(median, c.SlippageBps)
	if err != nil {
		return 0, err
	}
	notional, err := quantity.Mul(worst, fixed.Floor)
	if err != nil {
		return 0, err
	}
	fee, err := notional.MulBps(c.FeeBpsSell, fixed.Ceil)
	if err != nil {
		return 0, err
	}
	net, err := notional.Sub(fee)
	if err != nil {
		return 0, err
	}
	return net.Sub(c.Gas)
}

// BuyCost returns the most that buying quantity can cost, with fee and gas. It assumes the worst
// price that the slippage limit allows above median. The only error is [fixed.ErrOverflow], if an
// amount is out of range.
func BuyCost(c Costs, quantity, median fixed.Value) (fixed.Value, error) {
	worst, err := LimitAbove(median, c.SlippageBps)
	if err != nil {
		return 0, err
	}
	notional, err := quantity.Mul(worst, fixed.Ceil)
	if err != nil {
		return 0, err
	}
	fee, err := notional.MulBps(c.FeeBpsBuy, fixed.Ceil)
	if err != nil {
		return 0, err
	}
	sum, err := notional.Add(fee)
	if err != nil {
		return 0, err
	}
	return sum.Add(c.Gas)
}

// LimitBelow returns the limit of a sell: price * (1 - bps), rounded down. The only error is
// [fixed.ErrOverflow], if an amount is out of range.
func LimitBelow(price fixed.Value, bps int64) (fixed.Value, error) {
	return price.MulBps(10_000-bps, fixed.Floor)
}

// LimitAbove returns the limit of a buy: price * (1 + bps), rounded up. The only error is
// [fixed.ErrOverflow], if an amount is out of range.
func LimitAbove(price fixed.Value, bps int64) (fixed.Value, error) {
	return price.MulBps(10_000+bps, fixed.Ceil)
}
