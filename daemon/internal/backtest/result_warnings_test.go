package backtest_test

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
)

// hours returns hourly candles, given as "open,high,low,close,volume" and separated by spaces.
func hours(t *testing.T, candles string) *backtest.Data {
	t.Helper()
	csv := "ts_ms,open,high,low,close,volume\n"
	for i, c := range strings.Fields(candles) {
		csv += fmt.Sprintf("%d,%s\n", 1_704_067_200_000+3_600_000*i, c)
	}
	return read(t, csv)
}

func TestWarningsMarkTheTradesThatTheyTouch(t *testing.T) {
	const (
		calm = "100,101,99,100,5 "
		half = "50,51,49,50,5 "
		none = "100,101,99,100,0 "
	)
	for _, c := range []struct{ name, candles, signals, change, want string }{
		{"nothing is wrong", calm + calm + calm, "LF", "risk: {}", ""},
		{"another interval", calm + calm, "", "tick: {interval: 5m}", "interval 0 [] false"},
		{"a replay has no interval", calm + calm, "",
			"tick: {interval: 5m}\noracle: {minQuorum: 1, sources: [{name: a, replay: {series: sp500-daily}}]}", ""},
		{"a jump in the second trade", calm + calm + calm + calm + half + half, "LFL.F", "risk: {}",
			"price jump 1 [2] false"},
		{"a jump without a position", calm + half, "F", "risk: {}", "price jump 1 [] false"},
		{"a bad high", calm + calm + "100,9000,99,100,5 " + calm, "L", "risk: {takeProfitBps: 5000}",
			"bad high 1 [] true"},
		{"a stop in a spike", calm + calm + "100,101,1,100,5 " + calm, "L", "risk: {stopLossBps: 500}",
			"spike 1 [1] false"},
		{"a spike without a fill", calm + calm + "100,130,99,100,5 " + calm, "L", "risk: {}", ""},
		{"a take-profit at a bad close", calm + calm + "100,130,99,130,5 " + calm, "L", "risk: {takeProfitBps: 2000}",
			"spike 1 [1] false"},
		{"a bad last close", calm + calm + "100,900,99,900,5", "L", "risk: {}", "spike 1 [] true"},
		{"fills above the volume", calm + "100,101,99,100,0.5 " + none + calm, "LF", "risk: {}",
			"above volume 2 [1] false"},
		{"a file without volumes", none + none + "100,100,100,100,0 " + none, "LF", "risk: {}",
			"flat candle 1 [1] false"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, _ := scripted(t, hours(t, c.candles), c.signals, "tick: {interval: 1h}", c.change)
			got := ""
			for _, w := range s.Warnings {
				got += fmt.Sprint(w.Code, " ", w.Count, w.Trades, w.Open)
			}
			if got != c.want {
				t.Errorf("expected %q, found %q", c.want, got)
			}
		})
	}
}

func TestNothingFillsInAClosedMarket(t *testing.T) {
	s, _ := scripted(t, hours(t, "100,101,99,100,5 100,100,100,100,0 110,111,109,110,5 110,110,110,110,0 "+
		"90,91,89,90,5 90,91,89,90,5 90,91,89,90,5"), "LF")
	if len(s.Trades) != 1 || s.Trades[0].Entry != val("110") || s.Trades[0].Exit != val("90") {
		t.Errorf("expected a trade from 110 to 90, found %+v", s.Trades)
	}
}

func TestEveryOutputShowsAWarning(t *testing.T) {
	s, _ := scripted(t, hours(t, "100,101,99,100,5 100,101,99,100,5 50,51,49,50,5"), "LF", "tick: {interval: 1h}")
	const detail = "(2024-01-01 02:00: 50 against 100); touches #1"
	for name, c := range map[string]struct {
		write func(io.Writer) error
		mark  string
	}{
		"terminal": {s.Print, "(warning: price jump)"},
		"report": {func(w io.Writer) error { return backtest.Report(w, "a", s) },
			`<span class="tag warning">price jump</span>`},
		"CSV": {func(w io.Writer) error { return s.WriteCSV(w, w, "a") }, ",backtest,warning: price jump"},
	} {
		var out strings.Builder
		if err := c.write(&out); err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(out.String(), detail) || !strings.Contains(out.String(), c.mark) {
			t.Errorf("%s: expected %q and %q, found\n%.3000s", name, detail, c.mark, &out)
		}
	}
}

func TestSearchShowsItsWarnings(t *testing.T) {
	d := hours(t, strings.Repeat("100,101,99,100,1 ", 10)+strings.Repeat("50,51,49,50,1 ", 10))
	search := backtest.Search{Markets: []backtest.Recording{{Data: d}}, HoldoutPercent: 50, Folds: 1,
		Candidates: []backtest.Candidate{{Agents: agents(t, handConfig(t, "tick: {interval: 1h}"))}}}
	result, err := search.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	if err := result.Print(&out); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"  warning: above volume", "WARNING above volume: an order", "WARNING price jump"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("expected %q, found\n%s", want, &out)
		}
	}
}
