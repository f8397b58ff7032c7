package backtest_test

import (
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/specs"
)

func agents(t testing.TB, configs ...*config.Config) (all []backtest.Agent) {
	t.Helper()
	for _, c := range configs {
		all = append(all, backtest.Agent{Config: c, Specs: bundled(t)})
	}
	return all
}

// runMarket runs one market for a portfolio.
func runMarket(t *testing.T, name string, o backtest.Options) backtest.Market {
	t.Helper()
	o.InPortfolio = true
	o.DailyCurve = true
	s, err := backtest.Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	return backtest.Market{Name: name, Summary: s}
}

func portfolioOf(t *testing.T, markets ...backtest.Market) *backtest.Summary {
	t.Helper()
	s, err := backtest.Portfolio(markets, true)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestMarketsAddUpAtTheTimesOfTheirCloses(t *testing.T) {
	set, err := engine.ReadTexts(specs.FS.ReadFile, specs.FS.ReadFile, specs.KernelLongHold)
	if err != nil {
		t.Fatal(err)
	}
	c := configtest.New(t, config.Machine{}, configtest.Simulated, "strategy: {http: {url: 'http://127.0.0.1:1/'}}",
		`economics: {tradeQuantity: "1", capital: "1000", feeBpsBuy: 0, feeBpsSell: 0, burnShareBps: 0}`,
		"venue: {paper: {slippageBps: 0}}")
	// A market is a script and flat candles, each as HOUR:PRICE. It trades one coin without costs.
	market := func(name, text string) backtest.Market {
		fields := strings.Fields(text)
		csv := "ts_ms,open,high,low,close,volume\n"
		for _, field := range fields[1:] {
			var hour, price int64
			if _, err := fmt.Sscanf(field, "%d:%d", &hour, &price); err != nil {
				t.Fatal(err)
			}
			csv += fmt.Sprintf("%d,%[2]d,%[2]d,%[2]d,%[2]d,9\n", 1_704_067_200_000+3_600_000*hour, price)
		}
		return runMarket(t, name,
			backtest.Options{Config: c, Specs: set, Data: read(t, csv), Strategy: &script{signals: fields[0]}})
	}
	for _, tc := range []struct{ name, a, b, want string }{
		{"opposite moves cancel", "LF 0:100 1:100 2:97 3:97", "LF 0:100 1:100 2:102 3:102",
			"net -1, drawdown 1, worst 1, [{2024-01-01 1999}]"},
		{"losses within a day add up", "LF 0:100 1:100 2:97 3:97", "LF 23:100 24:100 25:98 26:98",
			"net -5, drawdown 5, worst 5, [{2024-01-01 1997} {2024-01-02 1995}]"},
		{"losses a day apart", "LF 0:100 1:100 2:97 3:97", "LF 24:100 25:100 26:98 27:98",
			"net -5, drawdown 5, worst 3, [{2024-01-01 1997} {2024-01-02 1995}]"},
		{"a gap keeps the last value", "L 0:100 1:100 2:97 6:100 7:100", "L 2:100 3:100 4:98 5:100",
			"net 0, drawdown 5, worst 0, [{2024-01-01 2000}]"},
		{"a long candle counts at its close", "L 0:100 4:100 8:97 12:97", "L 7:100 8:100 9:98 10:100 11:100",
			"net -3, drawdown 3, worst 0, [{2024-01-01 1997}]"},
	} {
		a := market("a", tc.a)
		b := market("b", tc.b)
		for _, s := range []*backtest.Summary{portfolioOf(t, a, b), portfolioOf(t, b, a)} {
			got := fmt.Sprintf("net %s, drawdown %s, worst %s, %v", s.PnL.Net, s.MaxDrawdown, s.WorstDay, s.Days)
			if got != tc.want {
				t.Errorf("%s: expected %s, found %s", tc.name, tc.want, got)
			}
		}
	}
}

func TestTwoEqualMarketsHaveTheRatiosOfOne(t *testing.T) {
	one := runMarket(t, "a", backtest.Options{Config: handConfig(t), Specs: bundled(t), Data: daily(t, 200)})
	ratios := func(s *backtest.Summary) string {
		st := s.Statistics
		return fmt.Sprintf("%d %.6f", s.MaxDrawdownBps, []float64{
			*st.Return, *st.CAGR, *st.Sharpe, *st.Sortino, *st.Calmar, *st.HoldReturn, *st.WinRate,
			*st.Months[1].Return, *s.BuyAndHold.Sharpe, *s.BuyAndHold.MaxDrawdown,
		})
	}
	both := portfolioOf(t, one, backtest.Market{Name: "b", Summary: one.Summary})
	want := ratios(one.Summary)
	if got := ratios(both); got != want {
		t.Errorf("expected %s, found %s", want, got)
	}
}

func TestSearchOverMarketsFindsWhatTheirPortfolioFinds(t *testing.T) {
	long := daily(t, 300)
	late := daily(t, 90) // other prices, on the last 90 days
	for i := range late.Rows {
		late.Rows[i].MS = long.Rows[210+i].MS
		late.Candles[i].MS = long.Candles[210+i].MS
	}
	s := &backtest.Search{
		Markets:        []backtest.Recording{{Name: "long", Data: long}, {Name: "late", Data: late}},
		Keys:           []string{"band"},
		HoldoutPercent: 40,
		Folds:          1,
	}
	configs := map[string]*config.Config{}
	for _, band := range []string{"0", "20"} {
		c := handConfig(t, "strategy: {signal: {bandBps: "+band+"}}")
		configs[band] = c
		s.Candidates = append(s.Candidates, backtest.Candidate{Values: []string{band}, Agents: agents(t, c, c)})
	}
	found, err := s.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, tried := range found.Tried {
		var markets []backtest.Market
		for _, m := range s.Markets {
			part, err := m.Data.Between(time.UnixMilli(found.OutOfSample[0].FromMS), time.Time{})
			if err != nil {
				t.Fatal(err)
			}
			markets = append(markets,
				runMarket(t, m.Name, backtest.Options{Config: configs[tried.Values[0]], Specs: bundled(t), Data: part}))
		}
		sum := portfolioOf(t, markets...)
		out := tried.OutOfSample
		want := []any{sum.PnL.Net, len(sum.Trades), sum.MaxDrawdownBps, *sum.Statistics.Sharpe, markets[1].PnL.Net}
		got := []any{out.Net, out.Trades, out.MaxDrawdownBps, *out.Sharpe, out.Markets[1].Net}
		if !reflect.DeepEqual(got, want) || out.Markets[1].Trades == 0 {
			t.Errorf("%v: expected %v, with trades in the late market, found %v", tried.Values, want, got)
		}
		if in := tried.InSample; in.Return == 0 || in.Return != in.Markets[0].Return/2 {
			t.Errorf("%v: expected idle capital to halve the in-sample return, found %+v", tried.Values, in)
		}
	}
	if got := fmt.Sprint(found.Warnings); !strings.Contains(got, "late, no data") {
		t.Errorf("expected a warning about the late market, found %s", got)
	}
}

func TestChartOfASumHasItsBenchmark(t *testing.T) {
	one := runMarket(t, "a", backtest.Options{Config: handConfig(t), Specs: bundled(t), Data: daily(t, 50)})
	both := portfolioOf(t, one, backtest.Market{Name: "b", Summary: one.Summary})
	var page strings.Builder
	if err := backtest.Report(&page, "both", both); err != nil {
		t.Fatal(err)
	}
	_, packed, _ := strings.Cut(page.String(), `data-chart="`)
	packed, _, _ = strings.Cut(packed, `"`)
	text, err := gzip.NewReader(base64.NewDecoder(base64.RawURLEncoding, strings.NewReader(packed)))
	if err != nil {
		t.Fatal(err)
	}
	var got struct{ Hold json.RawMessage }
	const want = `{"capital":"0","qty":"1","entry":"0"}`
	if err := json.NewDecoder(text).Decode(&got); err != nil || string(got.Hold) != want {
		t.Errorf("want the benchmark %s, got %s, %v", want, got.Hold, err)
	}
}
