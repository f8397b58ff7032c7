package guard

import (
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// StopLimits holds the stop-loss, trailing stop and take-profit distances, in basis points. Zero
// disables a stop.
type StopLimits struct {
	// LossBps is how far the price may fall below the entry price.
	LossBps int64 `json:"loss_bps,omitzero"`
	// TrailingBps is how far the price may fall below its highest value since the entry.
	TrailingBps int64 `json:"trailing_bps,omitzero"`
	// ProfitBps is how far above the entry price the profit is taken.
	ProfitBps int64 `json:"profit_bps,omitzero"`
}

// Stop returns the stop that price has hit, or "" for none. entry is the average entry price,
// excluding fees, and high is the highest price since entry. The only error is [fixed.ErrOverflow],
// if an amount is out of range.
func Stop(l StopLimits, entry, high, price fixed.Value) (reason.Code, error) {
	if entry <= 0 || price <= 0 {
		return "", nil
	}
	if l.LossBps > 0 {
		limit, err := LimitBelow(entry, l.LossBps)
		if err != nil || price <= limit {
			return reason.StopLoss, err
		}
	}
	if l.TrailingBps > 0 {
		limit, err := LimitBelow(max(high, entry), l.TrailingBps)
		if err != nil || price <= limit {
			return reason.TrailingStop, err
		}
	}
	if l.ProfitBps > 0 {
		target, err := Target(l, entry)
		if err != nil || price >= target {
			return reason.TakeProfit, err
		}
	}
	return "", nil
}

// Target returns the price at which the profit is taken, or 0 if no take-profit is set. The only
// error is [fixed.ErrOverflow], if an amount is out of range.
func Target(l StopLimits, entry fixed.Value) (fixed.Value, error) {
	if l.ProfitBps == 0 {
		return 0, nil
	}
	return entry.MulBps(fixed.BpsScale+l.ProfitBps, fixed.Ceil)
}

// HighestStop returns the price at which the first of the stop-loss and the trailing stop is hit,
// or 0 if neither is set. entry and high are as for Stop.
func HighestStop(l StopLimits, entry, high fixed.Value) (price fixed.Value) {
	if l.LossBps > 0 {
		price, _ = LimitBelow(entry, l.LossBps) // A fraction of a price cannot overflow.
	}
	if l.TrailingBps > 0 {
		trailing, _ := LimitBelow(max(high, entry), l.TrailingBps)
		price = max(price, trailing)
	}
	return price
}
