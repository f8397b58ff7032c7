package backtest

import (
	"cmp"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// BudgetUse counts what risk.maxLossPerDay and risk.maxTotalLoss did to the buys.
type BudgetUse struct {
	// Exceeded is true if the worst 24 hours lost more than risk.maxLossPerDay, in any market.
	Exceeded bool `json:"exceeded"`
	// Buys counts the buy orders, filled or not, and Cut those that the loss limits made smaller.
	Buys int `json:"buys"`
	Cut  int `json:"cut"`
	// DeniedByDay and DeniedByTotal count the ticks at which the strategy wanted a buy, and the
	// daily or the total loss limit was the decisive reason against it. A lasting signal counts at
	// each tick.
	DeniedByDay   int `json:"denied_by_day"`
	DeniedByTotal int `json:"denied_by_total"`
}

// tick counts n equal ticks. Only ticks without an order can be equal.
func (u *BudgetUse) tick(d *core.Decision, n int) {
	switch blocked := d.Facts.Decisive(d.Blocked); {
	case d.Action != nil && d.Action.Side == core.Buy:
		u.Buys++
		if d.Facts.Cut {
			u.Cut++
		}
	case !d.Facts.WantsEntry():
	case blocked == reason.MaxDailyLoss:
		u.DeniedByDay += n
	case blocked == reason.MaxTotalLoss:
		u.DeniedByTotal += n
	}
}

// result is a realized gain or loss, at a Unix time in milliseconds.
type result struct {
	ms  int64
	net fixed.Value
}

// resultsOf returns what the sales and adjustments in rows have realized, oldest first.
func resultsOf(rows []trades.Trade) (all []result) {
	for i := range rows {
		for sale := range rows[i].Sales() {
			if sale.Status != trades.Open { // it has no time
				all = append(all, result{sale.ExitMS, sale.Net})
			}
		}
	}
	return all
}

// worstDay returns the largest net loss within less than 24 hours, or 0. results are the oldest first.
func worstDay(results []result) (worst fixed.Value) {
	type level struct {
		untilMS  int64
		realized fixed.Value
	}
	var peaks []level // realized PnL before each result of the last 24 hours, if no later one is as high
	var realized fixed.Value
	for _, r := range results {
		for len(peaks) > 0 && peaks[len(peaks)-1].realized <= realized {
			peaks = peaks[:len(peaks)-1]
		}
		peaks = append(peaks, level{r.ms, realized})
		for r.ms-peaks[0].untilMS >= dayMS {
			peaks = peaks[1:]
		}
		realized += r.net // a part of the realized PnL, which did not overflow
		worst = max(worst, peaks[0].realized-realized)
	}
	return worst
}

// budgetFigures returns the worst 24 hours, and what the loss limits did.
func (s *Summary) budgetFigures() []figure {
	all := []figure{{Name: "worst 24 hours", Value: s.gain(-s.WorstDay), Detail: "realized PnL"}}
	u := s.Budget
	if u == nil {
		return all
	}
	if u.Exceeded {
		where := ""
		for _, m := range s.Markets {
			if m.Budget != nil && m.Budget.Exceeded {
				where += " in " + m.Name + ","
			}
		}
		all[0].Detail += "; above maxLossPerDay" + cmp.Or(where, ",") +
			" which can happen when the price jumps past a stop"
		all[0].Class = "down"
	}
	return append(all, figure{
		Name:   "buys cut",
		Value:  fmt.Sprintf("%d of %d", u.Cut, u.Buys),
		Detail: "made smaller by the loss limits",
	})
}
