package guard

import (
	"cmp"

	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// RiskLimits are the settings of Risk.
type RiskLimits struct {
	// MaxPositionTicks is how long a position may be held, in ticks since its fill.
	MaxPositionTicks uint64 `json:"max_position_ticks"`
	// MaxPositionQty is the largest position, in base units; fixed.Max for no limit.
	MaxPositionQty fixed.Value `json:"max_position_qty"`
	// MaxDrawdownBps is how far equity may fall from its peak, in basis points.
	MaxDrawdownBps int64 `json:"max_drawdown_bps"`
	// Stops holds the stop-loss, trailing stop and take-profit levels.
	Stops StopLimits `json:"stops,omitzero"`
	// MaxTradesPerDay is how many positions may be opened per UTC day; 0: no limit. It blocks
	// entries, never exits.
	MaxTradesPerDay uint64 `json:"max_trades_per_day,omitzero"`
	// TrailingStartBps activates the trailing stop once the position's high is this far above the
	// entry price; 0: active from the start.
	TrailingStartBps int64 `json:"trailing_start_bps,omitzero"`
	// ProfitByAge lowers the take-profit as a position ages.
	ProfitByAge []AgedProfit `json:"profit_by_age,omitempty"`
}

// AgedProfit is a take-profit, in basis points above the entry price, that applies once a position
// has been held for Ticks.
type AgedProfit struct {
	Ticks uint32 `json:"ticks"`
	Bps   int32  `json:"bps"`
}

// StopsAt returns the stops that apply to a position of this age, entry price and high.
func (l *RiskLimits) StopsAt(ticks uint64, entry, high fixed.Value) StopLimits {
	stops := l.Stops
	if l.TrailingStartBps > 0 {
		if start, err := LimitAbove(entry, l.TrailingStartBps); err == nil && high < start {
			stops.TrailingBps = 0
		}
	}
	for _, row := range l.ProfitByAge {
		if bps := int64(row.Bps); ticks >= uint64(row.Ticks) {
			stops.ProfitBps = min(cmp.Or(stops.ProfitBps, bps), bps)
		}
	}
	return stops
}

// RiskFacts are the inputs of Risk.
type RiskFacts struct {
	// Quantity is the position in base units. TicksHeld counts the ticks since its fill.
	Quantity  fixed.Value
	TicksHeld uint64
	// Equity is the equity marked to Price, and Peak is its high-water mark, both in quote
	// units.
	Equity, Peak fixed.Value
	// Price is the position's mark price. Entry is the average entry price, excluding fees, and
	// High is the highest price since entry.
	Price, Entry, High fixed.Value
	// Stop and Target are the strategy's own stop-loss and take-profit prices; 0 for none.
	Stop, Target fixed.Value
	// Trades is the number of positions that were opened today.
	Trades uint64
}

// RiskResult is the result of Risk.
type RiskResult struct {
	// OK reports whether all limits hold. If one is breached, a held position is sold, and nothing
	// is bought.
	OK bool `json:"ok"`
	// DrawdownBps is how far equity is below its peak, in basis points, rounded up.
	DrawdownBps int64 `json:"dd_bps,omitzero"`
	// Drawdown reports whether the drawdown limit is breached.
	Drawdown bool `json:"dd,omitempty"`
	// Excess is how much of the position is above the limit, in base units.
	Excess fixed.Value `json:"excess,omitzero"`
	// Stop is the stop that the price has hit, or "".
	Stop reason.Code `json:"stop,omitempty"`
	// NoEntry is the reason why entries are blocked even if OK is true, or "".
	NoEntry reason.Code `json:"no_entry,omitempty"`
	// Reason explains why OK is false.
	Reason reason.Code `json:"why,omitempty"`
}

// Risk checks the position and the equity against all limits. If several are breached, Reason is
// the last one checked. A drawdown breach also starts a manual quarantine: see Assess in package
// core. The only error is [fixed.ErrOverflow], if an amount is out of range.
func Risk(l RiskLimits, f RiskFacts) (RiskResult, error) {
	r := RiskResult{OK: true}
	if f.Quantity > 0 && f.TicksHeld >= l.MaxPositionTicks {
		r.OK = false
		r.Reason = reason.MaxHoldingTime
	}
	if f.Quantity > l.MaxPositionQty {
		excess, err := f.Quantity.Sub(l.MaxPositionQty)
		if err != nil {
			return RiskResult{Reason: reason.Overflow}, err
		}
		r.OK = false
		r.Reason = reason.MaxPositionSize
		r.Excess = excess
	}
	// The drawdown limit is a share of equity, so equity of 0 or less counts as a breach.
	if f.Equity <= 0 {
		r.OK = false
		r.Reason = reason.NoEquity
	}
	dd, err := drawdownBps(f.Equity, f.Peak)
	if err != nil {
		return RiskResult{Reason: reason.Overflow}, err
	}
	r.DrawdownBps = dd
	if dd >= l.MaxDrawdownBps {
		r.OK = false
		r.Drawdown = true
		r.Reason = reason.MaxDrawdown
	}
	if f.Quantity > 0 {
		r.Stop, err = Stop(l.StopsAt(f.TicksHeld, f.Entry, f.High), f.Entry, f.High, f.Price)
		if err != nil {
			return RiskResult{Reason: reason.Overflow}, err
		}
		r.Stop = cmp.Or(r.Stop, f.reachedLevel())
		if r.Stop != "" {
			r.OK = false
			r.Reason = r.Stop
		}
	}
	if l.MaxTradesPerDay > 0 && f.Trades >= l.MaxTradesPerDay {
		r.NoEntry = reason.MaxTradesPerDay
	}
	return r, nil
}

// reachedLevel returns StopLoss or TakeProfit if the price has reached the strategy's own stop or
// target, and otherwise "".
func (f *RiskFacts) reachedLevel() reason.Code {
	switch {
	case f.Price <= 0:
	case f.Price <= f.Stop:
		return reason.StopLoss
	case f.Target > 0 && f.Price >= f.Target:
		return reason.TakeProfit
	}
	return ""
}

// drawdownBps returns ceil((peak - equity) * 10000 / peak). It returns zero if peak is not above
// zero.
func drawdownBps(equity, peak fixed.Value) (int64, error) {
	if peak <= 0 || equity >= peak {
		return 0, nil
	}
	lost, err := peak.Sub(equity)
	if err != nil {
		return 0, err
	}
	bps, err := fixed.MulDiv(lost, 10_000, peak, fixed.Ceil)
	return int64(bps), err
}
