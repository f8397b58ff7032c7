package loop_test

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/audit"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

var writeGolden = flag.Bool("golden-ledger", false, "write the golden ledger of this logic version")

// goldenDir returns the folder of a golden ledger. Each release has one, and so has the current logic version.
// Each one ends in a crash.
func goldenDir(rules int) string { return fmt.Sprintf("testdata/rules-%d", rules) }

// goldenAgent returns the agent of the golden ledgers: it wants long, and has every loss limit.
func goldenAgent(t *testing.T) (*agenttest.Agent, *agenttest.Market) {
	a := agenttest.New(t, "strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}",
		"risk: {stopLossBps: 300, exchangeStop: true, maxLossPerDay: '30', maxTotalLoss: '150', "+
			"maxDrawdownBps: 900, maxTradesPerDay: 9, maxPositionTicks: 500}")
	a.Strategy = alternating{}
	a.Edit = func(c *config.Config) { c.Ledger.SnapshotTicks = 1000 }
	return a, a.UseMarket(paper.Config{FeeBpsBuy: 10, FeeBpsSell: 10})
}

// alternating wants flat at tick 3, and otherwise long.
type alternating struct{}

func (alternating) WantsHistory() bool { return false }

func (alternating) Ask(_ context.Context, q *strategy.Request) core.Proposal {
	if q.Tick == 3 {
		return core.Proposal{Want: core.Flat}
	}
	return core.Proposal{Want: core.Long}
}

// tradeGolden loses in a first trade, and holds a second position that has risen and fallen.
func tradeGolden(a *agenttest.Agent) {
	a.Price = func(tick uint64) string { return cmp.Or(map[uint64]string{3: "99", 18: "102"}[tick], "100") }
	a.Start()
	a.Tick(20)
}

func writeGoldenLedger(t *testing.T) {
	a, _ := goldenAgent(t)
	tradeGolden(a)
	saveGolden(a, goldenDir(core.LogicVersion))
}

// saveGolden crashes the agent, and replaces the folder dir with its ledger.
func saveGolden(a *agenttest.Agent, dir string) {
	a.Crash()
	a.Must(errors.Join(os.Remove(filepath.Join(a.Dir, "LOCK")), os.RemoveAll(dir)))
	a.Must(os.CopyFS(dir, os.DirFS(a.Dir)))
}

// The prices are missing from tick 4 to tick 9, and again at tick 12. Three clean ticks end the quarantine.
func TestGoldenLedgerWithAnOutageInAQuarantineReplays(t *testing.T) {
	const dir = "testdata/outage-in-quarantine"
	a := agenttest.New(t, impatient...)
	if *writeGolden {
		a.Price = func(tick uint64) string {
			if 4 <= tick && tick <= 9 || tick == 12 {
				return ""
			}
			return "100"
		}
		a.Start()
		a.Tick(16)
		saveGolden(a, dir)
	} else {
		a.Must(os.CopyFS(a.Dir, os.DirFS(dir)))
	}
	if result, err := replay.Ledger(a.Dir, nil); err != nil || len(result.Followed) > 0 {
		t.Fatalf("want this logic version to decide every record again, got %+v, %v", result, err)
	}
	var quarantined []uint64
	for _, tick := range a.Ticks() {
		if tick.Quarantine.Active {
			quarantined = append(quarantined, tick.Tick)
		}
	}
	if want := []uint64{4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14}; !slices.Equal(quarantined, want) {
		t.Errorf("want a quarantine after the ticks %v, got %v", want, quarantined)
	}
}

func TestGoldenLedgerContinues(t *testing.T) {
	if *writeGolden {
		writeGoldenLedger(t)
	}
	for _, rules := range slices.Compact(append(audit.ReleasedVersions(), core.LogicVersion)) {
		t.Run(fmt.Sprint(rules), func(t *testing.T) {
			a, m := goldenAgent(t)
			a.Must(os.CopyFS(a.Dir, os.DirFS(goldenDir(rules))))
			before, err := replay.Head(a.Dir)
			a.Must(err)
			a.Specs = &before.Boot.Specs
			stop := *before.State.Stop()
			m.Foreign -= fixed.One
			m.SetPrice(100*fixed.One, 100*fixed.One)
			m.Venue.Do(t.Context(), venue.OrderOf(&stop))
			a.Clock.Advance(time.Minute)
			a.Start()
			a.Tick(20)

			s := a.State()
			got := fmt.Sprintf("tick %d, position %s for %s, cash %s, realized %s, peak %s, day's start %s, trades %d",
				s.Tick, s.Position.Qty, s.Position.Cost, s.Cash, s.RealizedPnL, s.Peak, s.DayStart.Equity,
				s.Trades.Count)
			want := "tick 40, position 1 for 100.1, cash 898.701, realized -1.199, peak 1000.701, " +
				"day's start 1000, trades 2"
			if got != want {
				t.Fatalf("want %s\ngot  %s", want, got)
			}
			if !a.Protected() || s.Open.Trigger != 97*fixed.One || len(m.Sent) > 0 || len(a.Anomalies(20)) > 0 {
				t.Fatalf("want a stop at 97 without a new order, and no anomaly, got %+v, %+v and %v",
					s.Open, m.Sent, a.Anomalies(20))
			}
			a.Price = agenttest.At("96.9")
			a.Until("the stop-loss", 2, a.Flat)
			a.CheckReplay()
			if result, err := replay.Ledger(a.Dir, nil); err != nil ||
				(len(result.Followed) > 0) != (rules != core.LogicVersion) {
				t.Errorf("want the records of another version to be named, got %+v, %v", result, err)
			}
		})
	}
}

// future appends a boot record of logic version 999 to a closed ledger. It has members that this
// version does not know, and these books.
func future(a *agenttest.Agent, books *core.Books) {
	a.T.Helper()
	last := a.Loop.Status().Boot
	body, err := core.Encode(map[string]any{
		"rules":  999,
		"params": "another format",
		"config": last.Config,
		"specs":  last.Specs,
		"market": last.Market,
	})
	a.Must(err)
	body, err = core.AppendBooks(body, books)
	a.Must(err)
	body = append(body[:len(body)-2], `,"a_new_key":[1]}}`...)
	appendRecord(a, ledger.KindBoot, body)
}

// appendRecord appends a record to a closed ledger.
func appendRecord(a *agenttest.Agent, kind ledger.Kind, body []byte) {
	a.T.Helper()
	led, found, err := ledger.Open(a.Dir, a.LedgerOptions)
	a.Must(err)
	_, err = led.Commit(kind, a.Clock.Now().UnixMilli(), found.HighestEpoch+1, body)
	a.Must(errors.Join(err, led.Close()))
}

func TestDowngradeKeepsAManualQuarantine(t *testing.T) {
	t.Parallel()
	a, m := goldenAgent(t)
	a.Spec += "risk: {maxDrawdownBps: 25}\n"
	tradeGolden(a)
	a.Price = agenttest.At("99")
	a.UntilAnomaly(core.RiskHalted, 2)
	a.Crash()
	future(a, a.State().BooksToRecord())
	orders := len(m.Sent)
	a.Start()
	a.Tick(20)
	a.CheckQuarantine(core.RiskHalted)
	if len(m.Sent) != orders {
		t.Errorf("want no order, got %+v", m.Sent[orders:])
	}
	a.CheckReplay()
}

func TestRemainderSurvivesAnUpgradeARestoreAndALostVolume(t *testing.T) {
	g := newGuarded(t, withStop)
	g.LedgerOptions = ledger.Options{}
	g.Start()
	g.tick()
	g.Crash()
	books := g.State().BooksToRecord()
	books.Remainder = fixed.One / 4
	future(g.Agent, books)
	check := func(event string) {
		g.Start()
		g.tick()
		if got := g.Report(v1alpha1.PhaseRunning).Position.Remainder; got != "0.25" {
			t.Fatalf("want a remainder of 0.25 after %s, got %q", event, got)
		}
		g.CheckReplay()
	}
	check("an upgrade")

	backup := t.TempDir() + "/backup"
	_, err := ledger.Backup(g.Dir, backup, nil)
	g.Must(err)
	g.loseVolume(restore(g.Agent, backup))
	check("a restore")

	g.reportBooks()
	g.loseVolume(t.TempDir())
	check("a lost volume")
}

func TestReplayRejectsAnotherVersionThatOpensWithOtherBooks(t *testing.T) {
	t.Parallel()
	for name, forge := range map[string]func(*core.Books){
		"cash":     func(b *core.Books) { b.Cash += fixed.One },
		"peak":     func(b *core.Books) { b.Peak = b.Cash },
		"position": func(b *core.Books) { b.Position = core.Position{} },
		"stop":     func(b *core.Books) { b.Open = nil },
	} {
		a, _ := goldenAgent(t)
		tradeGolden(a)
		a.Crash()
		books := a.State().BooksToRecord()
		forge(books)
		future(a, books)
		_, err := replay.Ledger(a.Dir, nil)
		if diverged, ok := errors.AsType[*replay.DivergedError](err); !ok || diverged.What != "opening books" {
			t.Errorf("another %s: want the opening books to differ, got %v", name, err)
		}
	}
}

func TestAnotherVersionThatStatesNoBooksIsRefused(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		boot     string
		snapshot bool
	}{
		{`{"rules":3}`, false},
		{`{"rules":3}`, true},
		{`{"rules":999}`, false},
	} {
		a, _ := goldenAgent(t)
		appendRecord(a, ledger.KindBoot, []byte(tc.boot))
		if tc.snapshot {
			appendRecord(a, ledger.KindSnapshot, []byte(`{"boot":0,"state":{}}`))
		}
		_, errHead := replay.Head(a.Dir)
		_, errAudit := replay.Ledger(a.Dir, nil)
		for _, err := range []error{errHead, errAudit} {
			if err == nil || !strings.Contains(err.Error(), "expected it to state the books") {
				t.Errorf("%+v: want an error about the missing books, got %v", tc, err)
			}
		}
	}
}

func TestReplayAcceptsAnotherVersionThatCountsOtherExtraTicks(t *testing.T) {
	a, _ := goldenAgent(t)
	tradeGolden(a)
	a.Crash()
	books := a.State().BooksToRecord()
	books.Position.ExtraTicks++
	future(a, books)
	if _, err := replay.Ledger(a.Dir, nil); errors.As(err, new(*replay.DivergedError)) {
		t.Errorf("want no divergence, got %v", err)
	}
}

func TestUpgradeAfterASaleBuysOnlyOnTheNextCandle(t *testing.T) {
	t.Parallel()
	a := newCandleAgent(t, core.Long, "risk: {cooldownTicks: 0, takeProfitBps: 100}", "economics: {burnShareBps: 0}")
	a.Tick(1)
	a.Price = agenttest.At("102")
	a.tickNow()
	a.tickNow()
	if len(a.Outcomes()) != 2 || !a.Flat() {
		t.Fatalf("want a buy and a sale within one candle, got %+v", a.Outcomes())
	}
	a.Crash()
	future(a.Agent, a.State().BooksToRecord())
	for _, want := range []core.Want{"", core.Long} { // The first process gets no response.
		a.want = func(*strategy.Request) core.Want { return want }
		a.Start()
		for range 3 {
			a.tickNow()
		}
		if n := len(a.Outcomes()); n != 2 {
			t.Errorf("want no second buy on that candle, got %d orders", n)
		}
		if got := a.asked[len(a.asked)-1].May.Why; got != explain.SoldSinceCandle {
			t.Errorf("want the strategy told %q, got %q", explain.SoldSinceCandle, got)
		}
		a.Stop()
	}
	a.Start()
	a.Until("a buy on the next candle", 1, a.Holding)
	a.CheckReplay()
}

func TestUpgradeAfterAnEarlierSaleStillBuysOnTheNewestCandle(t *testing.T) {
	t.Parallel()
	a := newCandleAgent(t, core.Long, "risk: {cooldownTicks: 0, takeProfitBps: 100}")
	a.Tick(1)
	a.Price = agenttest.At("102")
	for range 4 {
		a.tickNow()
	}
	a.Crash()
	future(a.Agent, a.State().BooksToRecord())
	a.Start()
	a.Until("a buy", 1, a.Holding)
}

// A restore from the archive takes each order that the state doesn't name for one that the ledger lacks.
func TestUpgradeRemembersAManualResolution(t *testing.T) {
	a, id := loseOrder(t, core.Buy, true)
	a.request(stated(id, "1", "100"), true, "is resolved")
	a.Until("the exit", 3, a.Flat)
	a.Crash()
	future(a.Agent, a.State().BooksToRecord())
	a.Start()
	if got := a.State().Resolved; len(got) != 1 || !got[0].Verified {
		t.Errorf("want one resolution that no report can correct again, got %+v", got)
	}
	a.Tick(25) // The next start reads only what follows a snapshot.
	a.Restart()
	a.request(stated(id, "1", "100"), true, "already resolved by ada")
	a.CheckReplay()
}
