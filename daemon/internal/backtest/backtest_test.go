package backtest_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/trades"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
	"github.com/taudaemon/taudaemon/specs"
)

func val(s string) fixed.Value { return fixed.MustParse(s) }

// bundled returns the specs that the project ships.
func bundled(t testing.TB) [contract.Count]core.Spec {
	t.Helper()
	set, err := engine.ReadTexts(specs.FS.ReadFile, specs.FS.ReadFile, specs.KernelV35)
	if err != nil {
		t.Fatal(err)
	}
	return set
}

// handSpec is the spec whose results are worked out by hand below. The price is low when it is not
// above the one before. Neither a trend nor a volume is required.
//
//nolint:lll // a raw string can't be wrapped
const handSpec = configtest.Simulated + `
quarantine: {clearTicks: 3}
oracle: {maxAge: 3s}
economics: {tradeQuantity: "2", feeBpsBuy: 10, feeBpsSell: 20, slippageBpsLimit: 150, gasUnitCost: "0.01", burnShareBps: 1000}
strategy: {signal: {bandWindow: 1, bandBps: 0, targetBps: 100, trendWindow: 0}}
risk: {cooldownTicks: 0, maxDrawdownBps: 9000}
economics: {capital: "1000"}
venue: {paper: {slippageBps: 5}}
`

// handConfig returns the configuration of handSpec, with the changes merged into it.
func handConfig(t testing.TB, changes ...string) *config.Config {
	t.Helper()
	return configtest.New(t, config.Machine{SegmentBytes: 64 << 10}, append([]string{handSpec}, changes...)...)
}

func read(t testing.TB, csv string) *backtest.Data {
	t.Helper()
	d, err := candle.Read("test.csv", strings.NewReader(csv), 0)
	if err != nil {
		t.Fatal(err)
	}
	return backtest.NewData(d)
}

func readFile(t testing.TB, name string) *backtest.Data {
	t.Helper()
	d, err := candle.ReadFiles([]string{name}, 0)
	if err != nil {
		t.Fatal(err)
	}
	return backtest.NewData(d)
}

func run(t testing.TB, c *config.Config, d *backtest.Data, dir string) *backtest.Summary {
	t.Helper()
	s, err := backtest.Run(context.Background(), backtest.Options{
		Config:  c,
		Data:    d,
		Dir:     dir,
		Version: "test",
		Specs:   bundled(t),
	})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// lines returns a ledger's records.
func lines(t testing.TB, dir string) (all []string) {
	t.Helper()
	for rec, err := range ledger.Scan(dir, 0) {
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, string(rec.Line))
	}
	return all
}

// TestRunWorkedOutByHand compares a run with one that was computed by hand. The agent buys 2
// units, with 5 bps of slippage, 10 and 20 bps of fees, 0.01 of gas and a target of 1 %. Prices
// older than 1 s are stale. An order is filled at the next price.
//
//	tick  price  what happens
//	1     100    the first price: nothing to compare it with
//	2     100    not above the one before: a buy leaves
//	3     102    it met 101: bought at 101 * 1.0005 = 101.0505, fee 0.202101
//	4     103    above 101.0505 * 1.01 = 102.061005: a sell leaves
//	5     104    it met 104: sold at 104 * 0.9995 = 103.948, fee 0.415792
//	             burned: a tenth of the 5.157107 that it made
//	7     104.5  still the price of tick 6: a buy leaves
//	8     104.5  bought at 104.5 * 1.0005 = 104.55225, fee 0.2091045
//	10    104.5  its price is 2 s old: stale, a forced sell leaves
//	13    105    it met 105: sold at 105 * 0.9995 = 104.9475, fee 0.41979
//	15    106    three clean ticks: the quarantine ends
//	16    106    still the price of tick 15: a buy leaves
//	17    107    bought at 107 * 1.0005 = 107.0535, fee 0.214107; the end
func TestRunWorkedOutByHand(t *testing.T) {
	want := backtest.Summary{
		Period: backtest.Period{FromMS: 1700000001000, ToMS: 1700000016000}, // tick 1 is the warm-up
		Ticks:  17, FreshTicks: 14, QuarantinedTicks: 5, Buys: 3, Sells: 2, Won: 2,
		Trades: []trades.Trade{
			{
				EntryTick: 2,
				EntryMS:   1700000002000,
				ExitTick:  4,
				ExitMS:    1700000004000,
				Qty:       val("2"),
				Entry:     val("101.0505"),
				Exit:      val("103.948"),
				Status:    trades.Closed,
				Sold:      val("2"),
				Cost:      val("202.101"),
				Proceeds:  val("207.896"),
				// The reference prices are 100 and 103.
				Gross:  val("6"),
				Costs:  trades.Costs{Fees: val("0.617893"), Slippage: val("0.205"), Gas: val("0.02")},
				Net:    val("5.157107"),
				Burned: val("0.5157107"),
				Reason: "target",
			},
			{
				EntryTick: 7,
				EntryMS:   1700000007000,
				ExitTick:  12,
				ExitMS:    1700000012000,
				Qty:       val("2"),
				Entry:     val("104.55225"),
				Exit:      val("104.9475"),
				Status:    trades.Closed,
				Sold:      val("2"),
				Cost:      val("209.1045"),
				Proceeds:  val("209.895"),
				// The market rose after both decisions at 104.5. That is negative slippage.
				Gross:  val("0"),
				Costs:  trades.Costs{Fees: val("0.6288945"), Slippage: val("-0.7905"), Gas: val("0.02")},
				Net:    val("0.1416055"),
				Reason: "stale prices",
				Forced: true,
			},
		},
		Exits: []backtest.Exits{
			{Reason: "stale prices", Trades: 1, Won: 1, Net: val("0.1416055")},
			{Reason: "target", Trades: 1, Won: 1,
				Net: val("5.157107")},
		},
		// Gas: two actions a trade, the third buy, and the burn.
		PnL: backtest.PnL{
			Gross: val("8"),
			Costs: trades.Costs{Fees: val("1.4608945"), Slippage: val("1.5215"), Gas: val("0.06")},
			Net:   val("4.9576055"),
		},
		// The two trades less the gas of the burn, and 2 coins at 107 less their cost, fee and gas.
		NetParts: backtest.NetParts{Realized: val("5.2887125"), Unrealized: val("-0.331107")},
		// Bought at 100.05 with a fee of 0.2001, sold at 106.9465 with one of 0.427786, and gas.
		BuyAndHold: backtest.BuyAndHold{Qty: val("2"), Entry: val("100"), Exit: val("107"), Net: 13.145114},
		Burned:     val("0.5157107"), EquityStart: val("1000"), EquityEnd: val("1004.4418948"), OpenQty: val("2"),
		OpenEntry: val("107.0535"), OpenMS: 1700000016000,
		// From 1005.2887125 after the second trade down to 1004.9576055 after the third buy.
		WorstDay:    val("0.01"), // the gas of the burn
		MaxDrawdown: val("0.331107"), MaxDrawdownBps: 4, ExposureBps: 8 * 10_000 / 16,
		Quarantines: []backtest.Quarantines{
			{Reason: core.OracleStale, Incidents: 1, Ticks: 5, Setting: "oracle.maxAge is 1s"},
		},
		MissedEntries: []backtest.MissedEntries{{
			Code: "Quarantined", Reason: "the agent was quarantined", Setting: "quarantine.clearTicks is 3",
			Buys: 1, Signals: 1,
		}},
	}
	got := run(t, handConfig(t, "oracle: {maxAge: 1s}"), readFile(t, "testdata/trades.csv"),
		filepath.Join(t.TempDir(), "ledger"))
	if got.Data.Kind != backtest.Trades || got.Data.FirstMS != 1700000000000 || got.Data.LastMS != 1700000016000 {
		t.Errorf("data: %+v", got.Data)
	}
	got.Data = backtest.DataSummary{}
	got.Ledger = nil
	got.Notes = nil
	got.Took = 0
	got.Curve = nil
	got.Statistics = nil
	got.Settings = nil
	got.BuyAndHold.MaxDrawdown = nil
	for i := range got.Trades {
		got.Trades[i].Return = nil
	}
	if o := got.OtherRows; len(o) != 2 || o[0].Net != val("-0.01") || o[1].Status != trades.Open {
		t.Errorf("expected the rows of the burn and of the open position, found %+v", o)
	}
	got.OtherRows = nil
	exported := cmpopts.IgnoreUnexported(backtest.Summary{}, backtest.MissedEntries{}, trades.Trade{})
	if diff := cmp.Diff(want, *got, exported); diff != "" {
		t.Errorf("summary (-want +got):\n%s", diff)
	}

	// The same market as candles has the same first trade. Its gap is no outage.
	got = run(t, handConfig(t, "oracle: {maxAge: 1s}"), readFile(t, "testdata/candles.csv"), "")
	a := got.Trades[0]
	b := want.Trades[0]
	if a.Entry != b.Entry || a.Exit != b.Exit || a.Net != b.Net || got.QuarantinedTicks != 0 {
		t.Errorf("expected %+v and no quarantine, found %+v and %d ticks of it", b, a, got.QuarantinedTicks)
	}
}

func TestLedgerIsOneThatVerifiesAndReplays(t *testing.T) {
	dir := t.TempDir()
	s := run(t, handConfig(t), readFile(t, "testdata/trades.csv"), dir)
	v, err := ledger.Verify(dir, ledger.VerifyOptions{})
	if err != nil {
		t.Fatal(err)
	}
	if v.Head.Leaf.String() != s.Ledger.Head || v.Head.Size != s.Ledger.Records || v.Origin != s.Ledger.Origin {
		t.Errorf("verified %+v, the summary says %+v", v, s.Ledger)
	}
	replayAll(t, dir)
	all := lines(t, dir)
	if last := all[len(all)-1]; !strings.Contains(last, s.Data.Digest) {
		t.Errorf("expected the recording's digest in the last record, found %s", last)
	}
}

func replayAll(t testing.TB, dir string) {
	t.Helper()
	var r replay.Replayer
	for rec, err := range ledger.Scan(dir, 0) {
		if err == nil {
			err = r.Apply(rec)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestSameDataGivesTheSameBytesOnOneProcessorAndOnEight(t *testing.T) {
	var first []string
	before := runtime.GOMAXPROCS(0)
	defer runtime.GOMAXPROCS(before)
	for _, n := range []int{1, 8} {
		runtime.GOMAXPROCS(n)
		dir := t.TempDir()
		run(t, handConfig(t), readFile(t, "testdata/candles.csv"), dir)
		if all := lines(t, dir); first == nil {
			first = all
		} else if !slices.Equal(first, all) {
			t.Fatalf("with GOMAXPROCS %d the records are others", n)
		}
	}
}

func TestFolderThatIsNotEmptyIsRefused(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "x"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := backtest.Run(context.Background(), backtest.Options{
		Config: handConfig(t), Data: readFile(t, "testdata/trades.csv"), Dir: dir, Version: "test", Specs: bundled(t),
	})
	if want := (&backtest.NotEmptyError{Dir: dir, Found: 1}); err == nil || err.Error() != want.Error() {
		t.Fatalf("expected %v, found %v", want, err)
	}
}

func TestInterruptedRunLeavesALedgerInOrder(t *testing.T) {
	dir := t.TempDir()
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	_, err := backtest.Run(ctx, backtest.Options{
		Config:  handConfig(t),
		Data:    readFile(t, "testdata/trades.csv"),
		Dir:     dir,
		Version: "test",
		Specs:   bundled(t),
	})
	if !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	replayAll(t, dir)
	if all := lines(t, dir); !strings.Contains(all[len(all)-1], "asked to stop") {
		t.Errorf("the last record is %s", all[len(all)-1])
	}
}

// recording draws random trades of a jumpy market with gaps.
func recording(r *rapid.T, n int) []string {
	rows := make([]string, n)
	ms := int64(1_700_000_000_000)
	price := int64(10_000)
	for i := range rows {
		ms += rapid.Int64Range(1, 3_000).Draw(r, "gap")
		if rapid.IntRange(0, 20).Draw(r, "dead") == 0 {
			ms += 10_000
		}
		price += rapid.Int64Range(-150, 150).Draw(r, "move")
		rows[i] = fmt.Sprintf("%d,%d.%02d,1,buy", ms, price/100, price%100)
	}
	return rows
}

func asTrades(t testing.TB, rows []string) *backtest.Data {
	return read(t, "ts_ms,price,quantity,taker_side\n"+strings.Join(rows, "\n")+"\n")
}

// TestNoRecordKnowsTheFutureLong compares two recordings that are equal up to a time. Their records
// must have the same bytes up to that time.
func TestNoRecordKnowsTheFutureLong(t *testing.T) {
	tier.Long(t)
	c := handConfig(t)
	rapid.Check(t, func(r *rapid.T) {
		rows := recording(r, 40)
		cut := rapid.IntRange(1, len(rows)-1).Draw(r, "cut")
		other := slices.Clone(rows[:cut])
		last := asTrades(t, rows).Rows[cut-1].MS
		for i := range rapid.IntRange(0, 20).Draw(r, "more") {
			other = append(other, fmt.Sprintf("%d,%d,2,sell",
				last+1+int64(i)*rapid.Int64Range(1, 5_000).Draw(r, "at"), 50+i))
		}
		a := t.TempDir()
		b := t.TempDir()
		run(t, c, asTrades(t, rows), a)
		run(t, c, asTrades(t, sorted(other)), b)
		before := func(dir string) (kept []string) {
			for rec, err := range ledger.Scan(dir, 0) {
				if err != nil {
					t.Fatal(err)
				}
				// The snapshot and the shutdown at the end of a recording are no ticks.
				if rec.UnixMilli <= last &&
					(rec.Kind == ledger.KindTick || rec.Kind == ledger.KindOutcome || rec.Kind == ledger.KindBoot) {
					kept = append(kept, string(rec.Line))
				}
			}
			return kept
		}
		x := before(a)
		y := before(b)
		n := min(len(x), len(y))
		if !slices.Equal(x[:n], y[:n]) || len(x) != len(y) {
			r.Fatalf("%d and %d records up to %d ms differ", len(x), len(y), last)
		}
	})
}

func sorted(rows []string) []string {
	slices.Sort(rows) // times of equal width
	return rows
}

// TestAccountsMeetTheLedgersOwn compares the book's sum of the fills with core's cash. They
// must agree to the last unit.
func TestAccountsMeetTheLedgersOwn(t *testing.T) {
	c := handConfig(t, "venue: {paper: {slippageBps: 7}}", `economics: {gasUnitCost: "0.003"}`)
	rapid.Check(t, func(r *rapid.T) {
		s := run(t, c, asTrades(t, recording(r, 60)), t.TempDir())
		p := s.PnL
		if p.Net != p.Gross-p.Fees-p.Slippage-p.Gas || s.EquityEnd != s.EquityStart+p.Net-s.Burned {
			r.Fatalf("%+v, equity %s to %s, burned %s", p, s.EquityStart, s.EquityEnd, s.Burned)
		}
		for _, trade := range s.Trades {
			if trade.Net != trade.Gross-trade.Fees-trade.Slippage-trade.Gas || trade.ExitTick <= trade.EntryTick {
				r.Fatalf("%+v", trade)
			}
		}
	})
}

func TestHumanReadableSummary(t *testing.T) {
	s := run(t, handConfig(t, "oracle: {maxAge: 1s}"), readFile(t, "testdata/trades.csv"), t.TempDir())
	var out strings.Builder
	if err := s.Print(&out); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"82.35 % with fresh prices", "2 closed, 2 won", "(OracleStale); that was 29.41 % of the run",
		"stale prices: 1 closed, 1 won", "the same order size", "price sources are not tested", s.Ledger.Head,
		" trades, 2023-11-14",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("no %q in\n%s", want, out.String())
		}
	}
}

// TestBacktestLedgerIsPackedWhenNextOpened checks that a backtest leaves its segments as text. Anyone may
// open and continue them like those of any other ledger.
func TestBacktestLedgerIsPackedWhenNextOpened(t *testing.T) {
	dir := t.TempDir()
	c := handConfig(t, "tick: {interval: 50ms}") // 321 ticks fill several segments
	s := run(t, c, readFile(t, "testdata/trades.csv"), dir)
	count := func(pattern string) int {
		names, err := filepath.Glob(filepath.Join(dir, pattern))
		if err != nil {
			t.Fatal(err)
		}
		return len(names)
	}
	logs := count("*.log")
	packed := count("*.zst")
	if logs < 3 || packed != 0 {
		t.Fatalf("expected text in segments, found %d, and %d packed", logs, packed)
	}
	before := lines(t, dir)
	l, _, err := ledger.Open(dir, ledger.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	v, err := ledger.Verify(dir, ledger.VerifyOptions{})
	if err != nil || v.Head.Leaf.String() != s.Ledger.Head || !slices.Equal(lines(t, dir), before) ||
		count("*.zst") == 0 {
		t.Fatalf("%v, head %s, expected %s; %d packed", err, v.Head.Leaf, s.Ledger.Head, count("*.zst"))
	}
}
