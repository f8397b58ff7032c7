package backtest

import (
	"math"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// track follows equity from candle to candle in constant memory: its drawdown and its daily returns.
type track struct {
	begun           bool
	firstMS, lastMS int64
	// opened is the equity at the end of the previous day.
	opened, equity float64
	peak, drawdown float64
	closed         returns // of the days before that of lastMS
}

func newTrack(capital fixed.Value) track {
	return track{opened: float(capital), equity: float(capital), peak: float(capital)}
}

// add takes the equity at the close of the candle that opens at ms.
func (t *track) add(ms int64, equity float64) {
	if !t.begun {
		t.begun = true
		t.firstMS = ms
	} else if day(ms) != day(t.lastMS) {
		t.closed = t.closed.with(t.opened, t.equity)
		t.opened = t.equity
	}
	t.lastMS = ms
	t.equity = equity
	t.peak = max(t.peak, equity)
	t.drawdown = max(t.drawdown, 1-equity/t.peak)
}

// restart forgets the days before the last candle. They were the warm-up.
func (t *track) restart() {
	t.firstMS = t.lastMS
	t.closed = returns{}
}

// returns returns the sums of the daily returns, including the unfinished last day. spacingMS is
// the length of a candle.
func (t *track) returns(spacingMS int64) returns {
	r := t.closed.with(t.opened, t.equity)
	r.spanMS = t.lastMS + spacingMS - t.firstMS
	// Count the last candle as its length in days, at least one, regardless of the hour at which it
	// opens.
	r.calendarDays = day(t.lastMS) - day(t.firstMS) + max(1, spacingMS/dayMS)
	return r
}

// returns has the sums of daily returns from which [Statistics] defines its ratios.
type returns struct {
	n, sum, squares, downside float64
	spanMS, calendarDays      int64
}

// with adds a day on which equity went from one value to another.
func (r returns) with(from, to float64) returns {
	change := (to - from) / max(from, 0) // not finite after a ruin, so that every ratio is undefined
	loss := min(change, 0)
	return r.plus(returns{n: 1, sum: change, squares: change * change, downside: loss * loss})
}

func (r returns) plus(o returns) returns {
	return returns{r.n + o.n, r.sum + o.sum, r.squares + o.squares, r.downside + o.downside, r.spanMS + o.spanMS,
		r.calendarDays + o.calendarDays}
}

func (r returns) perYear() float64 { return daysPerYear * r.n / float64(r.calendarDays) }

func (r returns) sharpe() *float64 {
	const noise = 1e-12 // equal returns differ from their mean by rounding
	spread := r.squares - r.sum*r.sum/r.n
	if spread <= noise*r.squares {
		return nil
	}
	return r.annualized(math.Sqrt(spread / (r.n - 1)))
}

func (r returns) sortino() *float64 { return r.annualized(math.Sqrt(r.downside / r.n)) }

func (r returns) annualized(deviation float64) *float64 {
	if r.spanMS < dayMS || r.n < 2 {
		return nil
	}
	return ratio(r.sum/r.n*math.Sqrt(r.perYear()), deviation)
}

// annualGrowth returns the CAGR of a return over these days, and its Calmar ratio.
func (r returns) annualGrowth(change, drawdown float64) (cagr, calmar *float64) {
	if r.spanMS < dayMS {
		return nil, nil
	}
	growth := math.Pow(1+change, daysPerYear*dayMS/float64(r.spanMS)) - 1
	return defined(growth), ratio(growth, drawdown)
}
