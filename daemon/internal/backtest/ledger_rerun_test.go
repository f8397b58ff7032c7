package backtest_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/specs"
)

const (
	withService = "strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}"
	onExchanges = "market: ETH/USD\noracle: {sources: null, maxAge: null, exchanges: [Kraken, Coinbase, Bitstamp]}"
)

// rerunOptions returns the options of a backtest on an agent's ledger, with its manifest and the changes.
func rerunOptions(a *agenttest.Agent, from, to time.Time, changes ...string) backtest.Options {
	a.T.Helper()
	data, err := backtest.ReadLedger(a.T.Context(), a.Dir, from, to)
	a.Must(err)
	o := backtest.Options{Config: configtest.New(a.T, a.Machine, a.Spec+strings.Join(changes, "\n")), Data: data}
	kernel := specs.KernelV35
	if o.Config.Strategy.Kind() != "" {
		kernel = specs.KernelLongHold
	}
	o.Specs, err = engine.ReadTexts(specs.FS.ReadFile, specs.FS.ReadFile, kernel)
	a.Must(err)
	return o
}

// rerun backtests an agent's whole ledger.
func rerun(a *agenttest.Agent, changes ...string) *backtest.Summary {
	a.T.Helper()
	s, err := backtest.Run(a.T.Context(), rerunOptions(a, time.Time{}, time.Time{}, changes...))
	a.Must(err)
	return s
}

func expectSameTrades(t *testing.T, s *backtest.Summary, atLeast int) {
	t.Helper()
	if c := s.Comparison; len(c.Differences) > 0 || c.Same < atLeast || c.Recorded != c.Backtest {
		t.Errorf("want at least %d equal trades and no difference, got\n%s", atLeast, textOf(t, s))
	}
}

func expectText(t *testing.T, s *backtest.Summary, want ...string) {
	t.Helper()
	text := textOf(t, s)
	for _, part := range want {
		if !strings.Contains(strings.Join(strings.Fields(text), " "), part) {
			t.Errorf("want %q in\n%s", part, text)
		}
	}
}

// wavyAgent returns a running agent that has traded for some ticks, through outages of its sources.
func wavyAgent(t *testing.T, ticks int, spec ...string) *agenttest.Agent {
	a := agenttest.New(t, spec...)
	a.Price = agenttest.Wave
	a.LedgerOptions.SegmentBytes = 40_000
	a.Start()
	t.Cleanup(func() { _ = a.Ledger.Close() }) // The test may have closed it.
	a.Tick(ticks)
	return a
}

// cycle wants a position for four of every seven ticks, after a shift.
type cycle uint64

func (cycle) WantsHistory() bool { return false }

func (shift cycle) Ask(_ context.Context, q *strategy.Request) core.Proposal {
	if (q.Tick+uint64(shift))%7 < 4 {
		return core.Proposal{Want: core.Long}
	}
	return core.Proposal{Want: core.Flat}
}

func TestRerunRepeatsTheRecordedTrades(t *testing.T) {
	for name, happens := range map[string]func(a *agenttest.Agent){
		"outages": func(*agenttest.Agent) {},
		"a crash with a position": func(a *agenttest.Agent) {
			a.Until("a position", 20, a.Holding)
			a.Restart()
		},
		"a night without the agent": func(a *agenttest.Agent) {
			a.Stop()
			a.Clock.Advance(8 * time.Hour)
			a.Start()
		},
		"a stop between two ticks": func(a *agenttest.Agent) {
			a.Until("a position", 20, a.Holding)
			a.Price = agenttest.At("91")
			a.Idle(5 * time.Second)
			if a.Holding() {
				a.T.Fatal("want a sale before the next tick")
			}
			a.Price = agenttest.Wave
		},
	} {
		t.Run(name, func(t *testing.T) {
			a := wavyAgent(t, 20, onExchanges, "tick: {interval: 10s}",
				"risk: {stopLossBps: 600, stopCheckInterval: 1s}")
			happens(a)
			a.Tick(70)
			s := rerun(a)
			expectSameTrades(t, s, 4)
			if len(s.Comparison.Notes) > 0 {
				t.Errorf("want no note, got %q", s.Comparison.Notes)
			}
		})
	}
}

func TestRerunHasTheStatisticsOfTheReport(t *testing.T) {
	a := wavyAgent(t, 100)
	want, err := backtest.FromLedger(t.Context(), a.Dir, 0)
	a.Must(err)
	got := rerun(a)
	figures := func(s *backtest.Summary) []any {
		return []any{s.PnL, s.EquityStart, s.EquityEnd, s.MaxDrawdownBps, s.Won, len(s.Trades), s.Ticks, s.Period}
	}
	if diff := cmp.Diff(figures(want), figures(got)); diff != "" {
		t.Errorf("the figures differ (-report +backtest):\n%s", diff)
	}
}

func TestRerunBeginsAndEndsAtAnyTick(t *testing.T) {
	a := wavyAgent(t, 70)
	const first = 1_700_000_001_000
	for ms := int64(first + 20_000); ms < first+36_000; ms += 1000 {
		s, err := backtest.Run(t.Context(), rerunOptions(a, time.UnixMilli(ms-500), time.UnixMilli(ms+25_000)))
		a.Must(err)
		if want := (backtest.Period{FromMS: ms, ToMS: ms + 24_000}); s.Period != want || s.Ticks != 25 {
			t.Errorf("want 25 ticks in %+v, got %d in %+v", want, s.Ticks, s.Period)
		}
		expectSameTrades(t, s, 1)
	}
}

func TestRerunAroundACrashJustAfterABuy(t *testing.T) {
	a := agenttest.New(t)
	a.Start()
	a.Until("a position", 10, a.Holding)
	a.Restart()
	restarted := a.Clock.Now()
	a.Tick(30)
	a.Stop()
	lateStarts := 0
	for after := range 8 {
		from := restarted.Add(time.Duration(after) * time.Second)
		o := rerunOptions(a, from, time.Time{})
		s, err := backtest.Run(t.Context(), o)
		a.Must(err)
		expectSameTrades(t, s, 2)
		late := s.Period.FromMS > o.Data.Rows[0].MS
		if noted := strings.Contains(strings.Join(s.Comparison.Notes, "\n"), "the period begins later"); noted != late {
			t.Errorf("%d s after the crash: want a note: %t, got %q", after, late, s.Comparison.Notes)
		}
		if late {
			lateStarts++
		}
	}
	if lateStarts == 0 {
		t.Error("want a period that begins later than --from, got none")
	}
	if c := rerun(a, "economics: {capital: '50'}").Comparison; len(c.Differences) == 0 || len(c.Notes) > 0 {
		t.Errorf("want differences, and no note that blames the crash for them, got %+v", c)
	}
}

func TestRerunExplainsEachDifference(t *testing.T) {
	a := agenttest.New(t)
	a.Price = func(tick uint64) string { return fmt.Sprint(100 - float64(tick)/10) }
	a.Start()
	a.Tick(14)
	a.Stop()
	for _, c := range []struct {
		change string
		kind   backtest.DifferenceKind
		why    string
	}{
		{"risk: {rules: [{name: calm, when: lost, for: 1h}]}", backtest.NotMade, "rule calm"},
		{"risk: {stopLossBps: 15}", backtest.OtherExit, "The backtest sold at tick 5 (stop-loss)."},
		{"economics: {tradeQuantity: '2'}", backtest.OtherSize, "The agent bought 1, and the backtest 2."},
		{"venue: {paper: {slippageBps: 5}}", backtest.OtherFill, "bought 5.0 bps lower, and sold 5.0 bps higher."},
	} {
		s := rerun(a, c.change)
		found := s.Comparison.Differences
		if len(found) == 0 || found[0].Kind != c.kind || !strings.Contains(found[0].Why, c.why) {
			t.Errorf("%s: want %q with %q first, got\n%s", c.change, c.kind, c.why, textOf(t, s))
		}
	}
}

func TestRerunNamesTheTradesBeforeAnEdit(t *testing.T) {
	a := agenttest.New(t)
	a.Start()
	a.Tick(7)
	a.Stop()
	edited := a.Clock.Now().Add(time.Millisecond)
	a.Spec += "economics: {tradeQuantity: '2'}\n"
	a.Start()
	a.Tick(20)
	a.Stop()
	expectText(t, rerun(a), "note: one manifest covers the whole period", "That applies to the trade of tick 3")

	s, err := backtest.Run(t.Context(), rerunOptions(a, edited, time.Time{}))
	a.Must(err)
	expectSameTrades(t, s, 2)
}

func TestRerunGivesTheRealCostsOfALiveLedger(t *testing.T) {
	a := agenttest.New(t, configtest.Live, onExchanges, "venue: {kraken: {secretRef: {name: kraken}}}",
		"economics: {burnShareBps: 0}")
	a.UseMarket(paper.Config{FeeBpsBuy: 26, FeeBpsSell: 26, SlippageBps: 8})
	a.Start()
	a.Tick(7)
	a.Stop()
	expectText(t, rerun(a), "1 with other fills, 0 decided otherwise",
		"The real orders cost 26.0 bps of their value in fees, and 8.0 bps in slippage.",
		"The backtest assumes 10.0 and 0.0")

	expectSameTrades(t, rerun(a, "economics: {feeBpsBuy: 26, feeBpsSell: 26}", "venue: {paper: {slippageBps: 8}}"), 1)
}

// The real buy was dearer, so the backtest's stop order has a lower trigger than the one that has sold.
func TestRerunSellsWhenTheRealStopOrderDid(t *testing.T) {
	a := agenttest.New(t, configtest.Live, onExchanges, withService, "venue: {kraken: {secretRef: {name: kraken}}}",
		"economics: {burnShareBps: 0}", "tick: {interval: 1h}", "risk: {stopLossBps: 300, exchangeStop: true}")
	a.Strategy = cycle(0)
	exchange := a.UseMarket(paper.Config{FeeBpsBuy: 10, FeeBpsSell: 10, SlippageBps: 8})
	a.Start()
	a.Until("a stop order", 3, a.Protected)
	exchange.SetPrice(val("96.5"), val("96.5"))
	a.Stop()
	a.Clock.Advance(time.Minute)
	a.Start()
	a.Tick(1)
	a.Stop()
	expectText(t, rerun(a), "1 with other fills, 0 decided otherwise", "bought 8.0 bps higher, and sold 59.5 bps lower")
}

func TestRerunUsesTheRecordedSignalsOrAsksAgain(t *testing.T) {
	a := agenttest.New(t, withService)
	a.Strategy = cycle(0)
	a.Start()
	a.Tick(30)
	a.Stop()
	recorded := rerun(a)
	expectSameTrades(t, recorded, 4)
	expectText(t, recorded, "note: the recorded signals stand in for the strategy")

	o := rerunOptions(a, time.Time{}, time.Time{})
	o.Strategy = cycle(0)
	again, err := backtest.Run(t.Context(), o)
	a.Must(err)
	expectSameTrades(t, again, 4)
	expectText(t, again, "the strategy was asked again, and 0 of its")

	o.Strategy = cycle(1)
	other, err := backtest.Run(t.Context(), o)
	a.Must(err)
	found := other.Comparison.Differences
	unnamed := func(d backtest.Difference) bool { return d.Limit != backtest.OtherSignal }
	if len(found) < 4 || slices.ContainsFunc(found, unnamed) {
		t.Errorf("want each trade to differ because of its signal, got\n%s", textOf(t, other))
	}
}

func TestHasSignalsRecognizesTheProgramOfAPod(t *testing.T) {
	const program = "strategy: {signal: null, program: {command: [python3, ema.py], image: python, " +
		"configMapRef: {name: files}, env: [{name: FAST, value: '12'}]}}"
	inPod := configtest.New(t, config.Machine{Admitted: true}, agenttest.DefaultSpec, program)
	boot := &core.Boot{LogicVersion: core.LogicVersion, Params: inPod.Params}
	for change, want := range map[string]bool{
		"risk: {stopLossBps: 300}":                          true,
		"strategy: {history: 7}":                            false,
		"strategy: {program: {command: [python3, new.py]}}": false,
	} {
		onHost := configtest.New(t, config.Machine{}, agenttest.DefaultSpec, program, change)
		if got := backtest.HasSignals(boot, onHost); got != want {
			t.Errorf("%s: want %v, got %v", change, want, got)
		}
	}
}

func TestRerunBeginsAfterPrunedRecords(t *testing.T) {
	a := wavyAgent(t, 160)
	a.Restart() // All that is full is sealed.
	head := a.Ledger.Head()
	_, err := a.Ledger.Prune(t.Context(), ledger.PruneOptions{
		BeforeMS: a.Clock.Now().UnixMilli() - 80_000,
		Anchor:   ledger.Checkpoint{Origin: a.Ledger.Origin(), Size: head.Size, Root: head.Root},
	})
	a.Must(err)
	s := rerun(a)
	expectSameTrades(t, s, 4)
	expectText(t, s, "note: earlier records were pruned, so the period begins at")
}

func TestRerunOpensTheLedgersOfEveryRelease(t *testing.T) {
	dirs, err := filepath.Glob("../loop/testdata/rules-*")
	if err != nil || len(dirs) < 5 {
		t.Fatalf("want the golden ledgers, got %q and %v", dirs, err)
	}
	for _, dir := range dirs {
		t.Run(filepath.Base(dir), func(t *testing.T) {
			a := agenttest.New(t, withService, "risk: {stopLossBps: 300, exchangeStop: true, maxLossPerDay: '30', "+
				"maxTotalLoss: '150', maxDrawdownBps: 900, maxTradesPerDay: 9, maxPositionTicks: 500}")
			a.Dir = dir
			s := rerun(a)
			expectSameTrades(t, s, 2)
			if !strings.HasSuffix(dir, fmt.Sprint(core.LogicVersion)) {
				expectText(t, s, "note: another release of taud has written records of this period")
			}
		})
	}
}

func contentOf(a *agenttest.Agent) map[string]string {
	content := map[string]string{}
	a.Must(filepath.WalkDir(a.Dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		content[path] = string(data)
		return err
	}))
	return content
}

func TestRerunOnlyReadsTheLedgerOfARunningAgent(t *testing.T) {
	a := agenttest.New(t)
	a.Start()
	a.Tick(14)
	o := rerunOptions(a, time.Time{}, time.Time{})
	a.Tick(5)
	before := contentOf(a)
	s, err := backtest.Run(t.Context(), o)
	a.Must(err)
	expectSameTrades(t, s, 2)
	if diff := cmp.Diff(before, contentOf(a)); diff != "" || s.Ticks != 14 {
		t.Errorf("want 14 ticks and an unchanged folder, got %d and (-before +after):\n%s", s.Ticks, diff)
	}
	a.Stop()
	a.CheckReplay()
}

func TestRerunReportsADamagedLedger(t *testing.T) {
	a := agenttest.New(t)
	a.Start()
	a.Tick(14)
	a.Stop()
	for path, content := range contentOf(a) {
		a.Must(os.WriteFile(path, []byte(strings.Replace(content, `"tick":5,`, `"tick":6,`, 1)), 0o600))
	}
	_, err := backtest.ReadLedger(t.Context(), a.Dir, time.Time{}, time.Time{})
	if !errors.As(err, new(*ledger.CorruptionError)) {
		t.Errorf("want a CorruptionError, got %v", err)
	}
}

// cancelling is a strategy that ends a context when it is asked.
type cancelling struct {
	cycle
	cancel func()
	asked  int
}

func (c *cancelling) Ask(ctx context.Context, q *strategy.Request) core.Proposal {
	c.asked++
	c.cancel()
	return c.cycle.Ask(ctx, q)
}

func TestRerunStopsWithItsContext(t *testing.T) {
	a := agenttest.New(t, withService)
	a.Strategy = cycle(0)
	a.Start()
	a.Tick(10)
	a.Stop()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	o := rerunOptions(a, time.Time{}, time.Time{})
	program := &cancelling{cancel: cancel}
	o.Strategy = program
	if _, err := backtest.Run(ctx, o); !errors.Is(err, context.Canceled) || program.asked != 1 {
		t.Errorf("want a cancelled run after one request, got %v after %d", err, program.asked)
	}
}
