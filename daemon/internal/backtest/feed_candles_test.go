package backtest_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/specs"
)

// script is a strategy with one letter for each request: L is long, F is flat, and others keep. A
// digit is an index into responses, which are JSON without the tick and the braces.
type script struct {
	signals   string
	responses []string
	asked     []strategy.Request
}

func (*script) WantsHistory() bool { return false }

func (s *script) Ask(_ context.Context, q *strategy.Request) core.Proposal {
	s.asked = append(s.asked, *q)
	if len(s.asked) > len(s.signals) {
		return core.Proposal{Want: core.Keep}
	}
	letter := s.signals[len(s.asked)-1]
	if letter < '0' || letter > '9' {
		return core.Proposal{Want: map[byte]core.Want{'L': core.Long, 'F': core.Flat, '.': core.Keep}[letter]}
	}
	p, err := strategy.ParseProposal(fmt.Appendf(nil, `{"tick": 1, %s}`, s.responses[letter-'0']), 1)
	if err != nil {
		return core.Proposal{Missing: err.Error()}
	}
	return p
}

// hourly returns hourly candles, each given as "open,high,low,close".
func hourly(t *testing.T, candles ...string) *backtest.Data {
	t.Helper()
	var csv strings.Builder
	csv.WriteString("ts_ms,open,high,low,close,volume\n")
	for i, c := range candles {
		fmt.Fprintf(&csv, "%d,%s,1\n", 1_704_067_200_000+3_600_000*i, c)
	}
	return read(t, csv.String())
}

// scripted runs a script without costs or a cooldown, and replays the ledger.
func scripted(
	t *testing.T, d *backtest.Data, signals string, changes ...string,
) (*backtest.Summary, []strategy.Request) {
	t.Helper()
	user := &script{signals: signals}
	s, err := user.run(t, d, changes...)
	if err != nil {
		t.Fatal(err)
	}
	return s, user.asked
}

// run is scripted, for a run that may fail.
func (s *script) run(t *testing.T, d *backtest.Data, changes ...string) (*backtest.Summary, error) {
	t.Helper()
	set, err := engine.ReadTexts(specs.FS.ReadFile, specs.FS.ReadFile, specs.KernelLongHold)
	if err != nil {
		t.Fatal(err)
	}
	c := configtest.New(t, config.Machine{}, append([]string{
		configtest.Simulated,
		"strategy: {http: {url: 'http://127.0.0.1:1/'}}",
		`economics: {tradeQuantity: "1", capital: "1000", feeBpsBuy: 0, feeBpsSell: 0, gasUnitCost: "0", burnShareBps: 0}`,
		"venue: {paper: {slippageBps: 0}}",
		"risk: {cooldownTicks: 0}",
	}, changes...)...)
	dir := t.TempDir()
	summary, err := backtest.Run(t.Context(), backtest.Options{Config: c, Data: d, Dir: dir, Specs: set, Strategy: s})
	if err != nil {
		return nil, err
	}
	if _, err := replay.Ledger(dir, nil); err != nil {
		t.Errorf("replay: %v", err)
	}
	report, err := backtest.FromLedger(t.Context(), dir, 0)
	if err != nil {
		t.Fatal(err)
	}
	compareWithLedger(t, summary, report)
	return summary, nil
}

// compareWithLedger checks that the report of a run's ledger counts skipped buys and rules as the
// run did.
func compareWithLedger(t *testing.T, run, report *backtest.Summary) {
	t.Helper()
	want := slices.Clone(run.MissedEntries)
	for i := range want {
		want[i].Setting = ""
	}
	if got := report.MissedEntries; !slices.Equal(want, got) {
		t.Errorf("want the skipped buys %v in the ledger's report too, got %v", want, got)
	}
	if want, got := run.Rules, report.Rules; !slices.Equal(want, got) {
		t.Errorf("want the rules %+v in the ledger's report too, got %+v", want, got)
	}
}

// story lists a run's trades as "candle@price", its open position, missed entries and quarantines.
func story(s *backtest.Summary) string {
	at := func(ms int64) int {
		warmUp := (s.Period.FromMS + s.Data.SpacingMS - s.Data.FirstMS) / s.Data.SpacingMS
		return int(warmUp) + slices.IndexFunc(s.Curve, func(p backtest.Point) bool { return p.MS == ms })
	}
	var all []string
	for i := range s.Trades {
		t := &s.Trades[i]
		all = append(all, fmt.Sprintf("%d@%s to %d@%s %s", at(t.EntryMS), t.Entry, at(t.ExitMS), t.Exit, t.Reason))
	}
	if s.OpenQty > 0 {
		all = append(all, "open")
	}
	for _, m := range s.MissedEntries {
		all = append(all, fmt.Sprint(m.Signals, " ", m.Code))
	}
	for _, q := range s.Quarantines {
		all = append(all, string(q.Reason))
	}
	return strings.Join(all, "; ")
}

func TestEachRowOfAFileIsOneTick(t *testing.T) {
	for _, c := range []struct{ file, signals, risk, want string }{
		{"wick", "L", "stopLossBps: 500", "1@100 to 2@95 stop-loss"},
		{"weekend", "....LLLL", "", "open"},
		{"night", "L", "", "open"},
		{"reentry", "L.FL..F", "", "1@100 to 3@102 strategy; 4@103 to 7@106 strategy"},
		{"reentry", "L.FL", "cooldownTicks: 1", "1@100 to 3@102 strategy; 1 Cooldown"},
		{"gap-up", "LLLLF", "", "1@100.2 to 5@104 strategy"},
		{"expected-daily", "L..F", "", "1@101 to 4@99 strategy"},
		{"monthly", "L..F", "", "1@101 to 4@99 strategy"},
		{"volume-one", "L..F", "", "1@101 to 4@99 strategy"},
		{"volume-sum", "L..F", "", "1@101 to 4@99 strategy"},
	} {
		t.Run(c.file, func(t *testing.T) {
			d := readFile(t, "testdata/"+c.file+".csv")
			s, asked := scripted(t, d, c.signals, "risk: {"+c.risk+"}")
			if got := story(s); got != c.want {
				t.Errorf("expected %q, found %q", c.want, got)
			}
			n := len(d.Candles)
			if len(asked) != n || len(s.Curve) != n || s.Ticks != uint64(n) || s.FreshTicks != s.Ticks {
				t.Fatalf("%d candles gave %d requests, %d points, %d ticks, %d fresh",
					n, len(asked), len(s.Curve), s.Ticks, s.FreshTicks)
			}
			for i := range asked {
				if q := &asked[i]; q.Bar != d.Candles[i] || q.Price != strategy.Number(q.Bar.Close) {
					t.Errorf("request %d: expected %+v at its close, found %+v", i, d.Candles[i], q)
				}
			}
		})
	}
}

func TestExitsWithinACandle(t *testing.T) {
	const (
		quiet = "100,100,100,100"
		both  = "stopLossBps: 200, takeProfitBps: 400"
	)
	for name, c := range map[string]struct{ risk, signals, candles, want string }{
		"a low above the stop":   {both, "L", quiet + " 100,103.99,98.01,100", "open"},
		"a low at the stop":      {both, "L", quiet + " 100,100,98,100", "1@100 to 2@98 stop-loss"},
		"in the entry candle":    {both, "L", "100,100,90,100", "1@100 to 1@98 stop-loss"},
		"a gap below the stop":   {both, "L", quiet + " 95,100,94,100", "1@100 to 2@95 stop-loss"},
		"a high":                 {both, "L", quiet + " 100,110,100,100", "1@100 to 2@104 take-profit"},
		"a gap above the target": {both, "L", quiet + " 106,107,90,100", "1@100 to 2@106 take-profit"},
		"the stop wins":          {both, "L", quiet + " 100,110,90,100", "1@100 to 2@98 stop-loss"},
		"a high does not trail":  {"trailingStopBps: 500", "L", "100,120,100,100 100,100,96,100", "open"},
		"a tick trails": {"trailingStopBps: 500", "L", "100,120,100,110 110,110,96,100",
			"1@100 to 2@104.5 trailing stop"},
		"the loss limits never sell": {"maxLossPerDay: 10, maxTotalLoss: 10", "L", quiet + " 100,100,1,100", "open"},
		"the drawdown": {"maxDrawdownBps: 100", "L", quiet + " 100,100,80,100",
			"1@100 to 2@90.099999999 drawdown limit; RiskHalted"},
		"before the exchange stop": {both + ", exchangeStop: true", "L", quiet + " 100,100,90,100",
			"1@100 to 2@98 stop-loss"},
		"the exchange stop alone": {
			both + ", exchangeStop: true, stopCheckInterval: 0s", "L", quiet + " 100,100,90,100",
			"1@100 to 2@98 stop-loss",
		},
		"no stop check": {both + ", stopCheckInterval: 0s", "L", quiet + " 100,100,90,100", "open"},
		"still long after a stop": {both, "LLLL", "100,100,90,100 " + quiet,
			"1@100 to 1@98 stop-loss; 3 StoppedOut"},
		"a new long after a stop":   {both, "L.L", "100,100,90,100 " + quiet, "1@100 to 1@98 stop-loss; open"},
		"a long on the last candle": {both, "..L", quiet, "1 DataEnded"},
		"the limit of trades is hit": {"maxTradesPerDay: 1", "LFLL", quiet + " " + quiet,
			"1@100 to 2@100 strategy; 2 MaxTradesPerDay"},
	} {
		t.Run(name, func(t *testing.T) {
			s, _ := scripted(t, hourly(t, strings.Fields(quiet+" "+c.candles+" "+quiet)...), c.signals,
				"risk: {"+c.risk+"}")
			if got := story(s); got != c.want {
				t.Errorf("expected %q, found %q", c.want, got)
			}
			got := strings.Contains(strings.Join(s.Notes, ""), "unseen")
			want := strings.Contains(c.risk, "0s")
			if got != want {
				t.Errorf("a note on unseen lows: expected %t, found %q", want, s.Notes)
			}
		})
	}
}

func TestStrategyDoesNotSeeTheNextOpen(t *testing.T) {
	s, asked := scripted(t, hourly(t, "100,100,100,100", "100,102,100,101", "105,105,104,104"), "L",
		"risk: {stopLossBps: 500, takeProfitBps: 900}", "economics: {slippageBpsLimit: 0}")
	if q := asked[1]; q.Price != strategy.Number(val("101")) || q.Position.Profit != strategy.Number(val("1")) {
		t.Errorf("expected the price 101 and a profit of 1, found %+v with %+v", q, q.Position)
	}
	p := s.Curve[1]
	if p.Equity != val("1001") || !p.Held || p.Stop != val("95") || p.Target != val("109") || s.Curve[0].Held {
		t.Errorf("expected an equity of 1001 between the levels 95 and 109, found %+v", s.Curve)
	}
}

func TestBuiltInSignalSeesTheCloseAndFillsAtTheNextOpen(t *testing.T) {
	d := hourly(t, "100,100,100,100", "110,110,100,100", "101,105,101,105", "104,104,104,104", "104,104,104,104")
	got := story(run(t, buyer(t), d, t.TempDir()))
	want := "2@101 to 3@104 target; 1 DataEnded; 1 NonceSet"
	if got != want {
		t.Errorf("expected %q, found %q", want, got)
	}
}

func TestUnfilledBuyIsAMissedEntry(t *testing.T) {
	s, _ := scripted(t, readFile(t, "testdata/reentry.csv"), "L", "economics: {slippageBpsLimit: 5}",
		"venue: {paper: {slippageBps: 10}}")
	got := story(s)
	want := "1 BuyNotFilled"
	if got != want {
		t.Errorf("expected %q, found %q", want, got)
	}
}

// The sell is decided at 101, and arrives a candle later.
func TestCandleOfAPendingExitIsNotMerged(t *testing.T) {
	for _, every := range []string{"candles", "trades"} {
		csv := "ts_ms,open,high,low,close,volume\n"
		row := "%d,%[2]d,%[2]d,%[2]d,%[2]d,1\n"
		if every == "trades" {
			csv = "ts_ms,price,quantity,taker_side\n"
			row = "%d,%d,1,buy\n"
		}
		for i := range 10 {
			csv += fmt.Sprintf(row, 1_700_000_000_000+1000*i, 100+i)
		}
		_, asked := scripted(t, read(t, csv), "L..F", "tick: {interval: 1s, deadline: 5s}",
			"venue: {paper: {latency: 1500ms}}", "economics: {slippageBpsLimit: 500}")
		var bars []strategy.Bar
		for i := range asked {
			bars = append(append(bars, asked[i].History...), asked[i].Bar)
		}
		if len(asked) == 10 || len(bars) != 10 ||
			slices.ContainsFunc(bars, func(b strategy.Bar) bool { return b.High != b.Low }) {
			t.Errorf("%s: expected 10 bars of one price in fewer requests, found %+v in %d", every, bars, len(asked))
		}
	}
}

// The pause between two polls grows until it is no whole number of milliseconds.
func TestSlowFillIsPolledUntilItArrives(t *testing.T) {
	s, _ := scripted(t, readFile(t, "testdata/reentry.csv"), "L", "venue: {paper: {latency: 30s}}")
	if s.Ticks == 0 {
		t.Errorf("expected a finished backtest, found %+v", s)
	}
}

func TestUnlockTick(t *testing.T) {
	const late = "venue: {paper: {latency: 500ms}}\n" // the fill is polled after 1 s
	for name, c := range map[string]struct {
		spec, why string
		ticks     uint64
	}{
		"follows the sale":      {"risk: {}", "", 9},
		"waits for a late fill": {late + "oracle: {maxAge: 5s}", "", 9},
		"needs fresh quotes": {late + "oracle: {maxAge: 900ms}",
			"its last order has only just ended", 8},
		"shortens no cooldown": {"risk: {cooldownTicks: 1}",
			"the cooldown after the last sale has at most 1 hour left", 8},
	} {
		t.Run(name, func(t *testing.T) {
			s, asked := scripted(t, readFile(t, "testdata/reentry.csv"), "L.FL", c.spec)
			why := asked[3].May.Why
			last := asked[7].Tick
			if why != c.why || last != c.ticks || (s.Buys == 2) != (c.why == "") {
				t.Errorf("expected %d ticks and may.why %q, found %d and %q, with %d buys",
					c.ticks, c.why, last, why, s.Buys)
			}
		})
	}
}
