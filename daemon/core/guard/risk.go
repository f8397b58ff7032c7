package guard

import "github.com/taudaemon/taudaemon/daemon/fixed"

// RiskLimits are the settings of Risk.
type RiskLimits struct {
	// MaxPositionTicks is how long a position may be held, in ticks since its fill.
	MaxPositionTicks uint64 `json:"max_position_ticks"`
	// MaxPositionQty is the largest position, in base units.
	MaxPositionQty fixed.Value `json:"max_position_qty"`
	// MaxDrawdownBps is how far equity may fall from its peak, in basis points.
	MaxDrawdownBps int64 `json:"max_drawdown_bps"`
	// Stops sell a position at a price.
	Stops StopLimits `json:"stops,omitzero"`
	// MaxTradesPerDay is how many positions may be opened in a day of UTC; 0: no limit. It blocks
	// entries, and never an exit.
	MaxTradesPerDay uint64 `json:"max_trips_per_day,omitzero"`
	// MaxDailyLossBps is how far equity may fall from what it was when the day of UTC began, in basis
	// points; 0: no limit.
	MaxDailyLossBps int64 `json:"max_daily_loss_bps,omitzero"`
}

// RiskFacts are the facts that Risk judges.
type RiskFacts struct {
	// Quantity is the position in base units. TicksHeld counts the ticks since its fill.
	Quantity  fixed.Value
	TicksHeld uint64
	// Equity is what we own at the median, and Peak is its highest value, both in quote units.
	// Without a median the last one is used.
	Equity, Peak fixed.Value
	// DayStart is the equity with which the day began. If it is 0 or less, a daily limit is breached.
	DayStart fixed.Value
	// Price is the median. Entry is what a unit of the position cost without fees, and High is the
	// highest price since then.
	Price, Entry, High fixed.Value
	// Trades is the number of positions that were opened today.
	Trades uint64
}

// RiskResult is what Risk found.
type RiskResult struct {
	// OK reports whether all limits hold. If one is breached, a held position is sold, and nothing
	// is bought.
	OK bool `json:"ok"`
	// DrawdownBps is how far equity is below its peak, in basis points, rounded up.
	DrawdownBps int64 `json:"dd_bps"`
	// Drawdown reports whether the drawdown limit is breached.
	Drawdown bool `json:"dd,omitempty"`
	// Excess is how much of the position is above the limit, in base units.
	Excess fixed.Value `json:"excess,omitzero"`
	// Stop is the stop that the price has hit, or "".
	Stop string `json:"stop,omitempty"`
	// NoEntry says why nothing may be bought although OK is true, or "".
	NoEntry string `json:"no_entry,omitempty"`
	// Reason says why OK is false.
	Reason string `json:"why,omitempty"`
}

// Risk compares the position and the equity with all limits. The last breach that it finds is the
// Reason. A drawdown also begins a quarantine that a person must release: see Assess in package
// core.
func Risk(l RiskLimits, f RiskFacts) (RiskResult, error) {
	r := RiskResult{OK: true}
	if f.Quantity > 0 && f.TicksHeld >= l.MaxPositionTicks {
		r.OK, r.Reason = false, "held too long"
	}
	if f.Quantity > l.MaxPositionQty {
		excess, err := f.Quantity.Sub(l.MaxPositionQty)
		if err != nil {
			return RiskResult{Reason: "overflow"}, err
		}
		r.OK, r.Reason, r.Excess = false, "position too large", excess
	}
	if l.MaxDailyLossBps > 0 {
		lost, err := drawdownBps(f.Equity, f.DayStart)
		if err != nil {
			return RiskResult{Reason: "overflow"}, err
		}
		if lost >= l.MaxDailyLossBps || f.DayStart <= 0 {
			r.OK, r.Reason = false, "daily loss"
		}
	}
	if f.Equity <= 0 { // the loss limits are shares of equity, so they fail closed without it
		r.OK, r.Reason = false, "equity is 0 or less; fund the account, then restart the daemon"
	}
	dd, err := drawdownBps(f.Equity, f.Peak)
	if err != nil {
		return RiskResult{Reason: "overflow"}, err
	}
	r.DrawdownBps = dd
	if dd >= l.MaxDrawdownBps {
		r.OK, r.Drawdown, r.Reason = false, true, "drawdown"
	}
	if f.Quantity > 0 {
		if r.Stop, err = Stop(l.Stops, f.Entry, f.High, f.Price); err != nil {
			return RiskResult{Reason: "overflow"}, err
		}
		if r.Stop != "" {
			r.OK, r.Reason = false, r.Stop
		}
	}
	if l.MaxTradesPerDay > 0 && f.Trades >= l.MaxTradesPerDay {
		r.NoEntry = "risk.max_trips_per_day is reached"
	}
	return r, nil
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
