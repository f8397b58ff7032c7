package backtest

import (
	"math"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

const (
	dayMS       = 86_400_000
	daysPerYear = 365
)

// Statistics are the performance figures of a run. They are floats, because no decision depends on
// them. Returns are fractions: 0.05 is 5 %. A figure that is undefined is nil, and null in JSON.
//
// A daily return is the change of equity from the last candle of one UTC day to that of the next
// day with a candle. The first one starts at the capital. The risk-free rate is 0.
type Statistics struct {
	// Return is final equity / capital - 1, with burned amounts added back.
	Return *float64 `json:"return"`
	// HoldReturn is the benchmark's net PnL / capital. MarketChange is its exit / entry - 1.
	HoldReturn   *float64 `json:"hold_return"`
	MarketChange *float64 `json:"market_change"`
	// CAGR is (1 + Return)^(365 / days) - 1, with the calendar time from the first candle's open to
	// the last one's close. It is undefined for less than a day.
	CAGR *float64 `json:"cagr"`
	// PeriodsPerYear is 365 * daily returns / calendar days. It is 365 for a market that never closes,
	// about 252 for stocks, and about 52 for weekly candles.
	PeriodsPerYear *float64 `json:"periods_per_year"`
	// Sharpe is mean / sample standard deviation of the daily returns, times sqrt(PeriodsPerYear).
	// Sortino divides by the downside deviation instead: sqrt(mean(min(r, 0)^2)), over all days.
	// Both need a day of data, two daily returns and a divisor above 0.
	Sharpe  *float64 `json:"sharpe"`
	Sortino *float64 `json:"sortino"`
	// Calmar is CAGR / the largest drawdown of equity at the candles' closes.
	Calmar *float64 `json:"calmar"`
	// WinRate is the share of closed trades with a net profit.
	WinRate *float64 `json:"win_rate"`
	// ProfitFactor is the sum of the winning trades / that of the losing ones; undefined without a
	// loss.
	ProfitFactor *float64 `json:"profit_factor"`
	// Expectancy is the mean net PnL of a trade, in quote units. MeanTrade, BestTrade and WorstTrade
	// are of [trades.Trade.Return].
	Expectancy *float64 `json:"expectancy"`
	MeanTrade  *float64 `json:"mean_trade"`
	BestTrade  *float64 `json:"best_trade"`
	WorstTrade *float64 `json:"worst_trade"`
	// Months has each UTC month with a candle, the oldest first.
	Months []PeriodReturn `json:"months"`
}

// PeriodReturn is the change of equity over a calendar period, including that of an open position.
type PeriodReturn struct {
	// Name is a day, month or year, such as 2024-03.
	Name   string      `json:"name"`
	PnL    fixed.Value `json:"pnl"`
	Return *float64    `json:"return"`
}

// Measure sets s.Statistics, and each trade's Return, from the curve, the trades and the benchmark.
func (s *Summary) Measure() {
	st := &Statistics{
		Months:       s.periods(monthLayout),
		MarketChange: ratio(float(s.BuyAndHold.Exit-s.BuyAndHold.Entry), float(s.BuyAndHold.Entry)),
	}
	if s.hasBenchmark() {
		st.HoldReturn = ratio(s.BuyAndHold.Net, float(s.EquityStart))
	}
	s.Statistics = st
	st.measureTrades(s.Trades)
	if len(s.Curve) == 0 {
		return
	}
	last := &s.Curve[len(s.Curve)-1]
	st.Return = ratio(float(last.Equity)-float(s.EquityStart), float(s.EquityStart))
	t := newTrack(s.EquityStart)
	for i := range s.Curve {
		t.add(s.Curve[i].MS, float(s.Curve[i].Equity))
	}
	daily := t.returns(s.Data.SpacingMS)
	if daily.spanMS < dayMS || st.Return == nil {
		return
	}
	st.CAGR, st.Calmar = daily.annualGrowth(*st.Return, max(t.drawdown, s.dailyCurveDrawdown))
	st.PeriodsPerYear = defined(daily.perYear())
	st.Sharpe = daily.sharpe()
	st.Sortino = daily.sortino()
	if last.MS-s.Curve[0].MS < 90*dayMS && !slices.Contains(s.Notes, shortPeriod) {
		s.Notes = append(s.Notes, shortPeriod)
	}
}

const shortPeriod = "annualized from less than 90 days: Sharpe and other annual figures mean little"

func (st *Statistics) measureTrades(closed []trades.Trade) {
	var won, profit, loss, sum float64
	best := math.Inf(-1)
	worst := math.Inf(1)
	for i := range closed {
		t := &closed[i]
		net := float(t.Net)
		r := net / (float(t.Qty) * float(t.Entry))
		t.Return = defined(r)
		sum += r
		best = max(best, r)
		worst = min(worst, r)
		profit += max(net, 0)
		loss -= min(net, 0)
		if net > 0 {
			won++
		}
	}
	n := float64(len(closed))
	st.WinRate = ratio(won, n)
	st.ProfitFactor = ratio(profit, loss)
	st.Expectancy = ratio(profit-loss, n)
	st.MeanTrade = ratio(sum, n)
	st.BestTrade = defined(best)
	st.WorstTrade = defined(worst)
}

const (
	monthLayout = "2006-01"
	yearLayout  = "2006"
)

// periods splits the curve wherever a candle's UTC open time reads differently in layout, which
// must not be finer than a day.
func (s *Summary) periods(layout string) []PeriodReturn {
	all := []PeriodReturn{}
	var name string
	start := s.EquityStart
	equity := s.EquityStart
	for i := range s.Curve {
		p := &s.Curve[i]
		if i == 0 || day(p.MS) != day(s.Curve[i-1].MS) {
			name = time.UnixMilli(p.MS).UTC().Format(layout)
		}
		if len(all) == 0 || all[len(all)-1].Name != name {
			all = append(all, PeriodReturn{Name: name})
			start = equity
		}
		if equity = p.Equity; i+1 == len(s.Curve) || day(p.MS) != day(s.Curve[i+1].MS) {
			all[len(all)-1] = PeriodReturn{name, equity - start, ratio(float(equity-start), float(start))}
		}
	}
	return all
}

// drawdowns visits each point with its fall from the peak of equity, as a fraction of that peak.
func (s *Summary) drawdowns(visit func(p *Point, drawdown float64)) {
	peak := max(s.EquityStart, 1)
	for i := range s.Curve {
		p := &s.Curve[i]
		peak = max(peak, p.Equity)
		visit(p, 1-float(p.Equity)/float(peak))
	}
}

// day returns the UTC day since the Unix epoch, also for times before it.
func day(ms int64) int64 { return int64(math.Floor(float64(ms) / dayMS)) }

func float(v fixed.Value) float64 { return float64(v) / float64(fixed.One) }

func ratio(a, b float64) *float64 { return defined(a / b) }

// defined returns nil unless f is finite.
func defined(f float64) *float64 {
	if math.IsNaN(f) || math.IsInf(f, 0) {
		return nil
	}
	return &f
}
