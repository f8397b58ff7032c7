package backtest_test

import (
	"encoding/json"
	"math"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// measured returns a run of 12-hour candles from Thursday, 25 January 2024, with a capital of 1000.
// An equity of 0 stands for a closed market. Each trade buys 2 at 100.
func measured(equity []fixed.Value, nets ...fixed.Value) *backtest.Summary {
	step := (12 * time.Hour).Milliseconds()
	begin := time.Date(2024, 1, 25, 0, 0, 0, 0, time.UTC).UnixMilli()
	s := &backtest.Summary{EquityStart: val("1000"), Data: backtest.DataSummary{SpacingMS: step},
		BuyAndHold: backtest.BuyAndHold{Qty: val("2"), Entry: val("100"), Exit: val("110"), Net: 19}}
	for i, e := range equity {
		if e != 0 {
			s.Curve = append(s.Curve, backtest.Point{
				Candle: &candle.Candle{MS: begin + int64(i)*step},
				Equity: e * fixed.One,
			})
		}
	}
	for _, net := range nets {
		s.Trades = append(s.Trades, trades.Trade{Qty: val("2"), Entry: val("100"), Net: net * fixed.One})
	}
	s.Measure()
	return s
}

func printed(t *testing.T, s *backtest.Summary) string {
	var out strings.Builder
	if err := s.Print(&out); err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(out.String()), " ")
}

// TestStatisticsOfAMarketWithAWeekend has values that pandas computed from the same curve.
func TestStatisticsOfAMarketWithAWeekend(t *testing.T) {
	s := measured([]fixed.Value{1000, 1004, 1010, 998, 0, 0, 0, 0, 990, 995, 1001, 1012, 1008, 1006, 1003, 1009}, 10,
		-8, 0, 7)
	st := s.Statistics
	for _, c := range []struct {
		name string
		got  *float64
		want float64
	}{
		{"return", st.Return, 0.009}, {"CAGR", st.CAGR, 0.5049929293348152}, {"periods", st.PeriodsPerYear, 273.75},
		{"Sharpe", st.Sharpe, 2.8860000249828133},
		{"Sortino", st.Sortino, 6.919232657806917}, {"Calmar", st.Calmar, 25.502142931408144},
		{"January", st.Months[0].Return, 0.006}, {"February", st.Months[1].Return, 0.0029821073558649047},
		{"win rate", st.WinRate, 0.5}, {"profit factor", st.ProfitFactor, 2.125}, {"expectancy", st.Expectancy, 2.25},
		{"mean trade", st.MeanTrade, 0.01125}, {"best", st.BestTrade, 0.05}, {"worst", st.WorstTrade, -0.04},
		{"last trade", s.Trades[3].Return, 0.035}, {"buy and hold", st.HoldReturn, 0.019},
		{"market", st.MarketChange, 0.1},
	} {
		if c.got == nil {
			t.Errorf("%s: expected %v, found it undefined", c.name, c.want)
		} else if math.Abs(*c.got-c.want) > 1e-9 {
			t.Errorf("%s: expected %v, found %v", c.name, c.want, *c.got)
		}
	}
	text := printed(t, s)
	for _, want := range []string{
		"2024 +0.60 +0.30 +0.90", "return +0.90 % (equity 1,000.00", "Sharpe 2.89 (annualized from 274 periods a year;",
		"-8.00 -4.00 %",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("expected %q, found %s", want, text)
		}
	}
}

func TestUndefinedStatisticIsNeitherZeroNorInfinite(t *testing.T) {
	for name, c := range map[string]struct {
		s         *backtest.Summary
		null, why []string
	}{
		"no trade": {measured([]fixed.Value{1000, 1000, 1000, 1000}),
			[]string{"sharpe", "sortino", "calmar", "win_rate", "expectancy", "best_trade"},
			[]string{"win rate n/a (no closed trade)", "Calmar n/a (no drawdown)"}},
		"no loss": {measured([]fixed.Value{1001, 1002, 1005, 1009}, 9), []string{"sortino", "calmar", "profit_factor"},
			[]string{"profit factor n/a (no losing trade)"}},
		"half a day": {measured([]fixed.Value{990}, -10), []string{"cagr", "sharpe", "sortino", "calmar"},
			[]string{"CAGR n/a (less than a day"}},
	} {
		b, err := json.Marshal(c.s.Statistics)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		for _, key := range c.null {
			if !strings.Contains(string(b), `"`+key+`":null`) {
				t.Errorf("%s: expected %s to be null, found %s", name, key, b)
			}
		}
		for _, why := range c.why {
			var page strings.Builder
			if err := backtest.Report(&page, name, c.s); err != nil {
				t.Fatal(err)
			}
			text := regexp.MustCompile(`</dt><dd[^>]*>`).ReplaceAllString(page.String(), " ")
			if !strings.Contains(printed(t, c.s)+text, why) {
				t.Errorf("%s: expected %q in the output or the report", name, why)
			}
		}
	}
}
