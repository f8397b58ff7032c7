package loop_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr/funcr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// TestTradingIsNoFault: the list is empty exactly when core's entry checks pass, and what belongs
// to a trade never counts as a limit.
func TestTradingIsNoFault(t *testing.T) {
	t.Parallel()
	a := agenttest.New(t)
	a.Start()
	for range 60 {
		a.Tick(1)
		r := a.Report(v1alpha1.PhaseRunning)
		tick := a.LastTick()
		free := tick.Position == 0 && tick.Act == nil && tick.Blocked == ""
		blocked := a.Holding() || tick.Blocked != "" && tick.Blocked != reason.NonceSet // that tick clears the nonce
		if r.Blocked().Code != "" || free && len(r.Blocks) > 0 || blocked && len(r.Blocks) == 0 {
			t.Fatalf("tick %d, blocked by %q: expected the same blocks, all of a trade, found %v",
				tick.Tick, tick.Blocked, r.Blocks)
		}
	}
	if a.State().RealizedPnL == 0 {
		t.Error("expected a sale, found none")
	}
}

func TestUnknownBidIsShownAsUnknown(t *testing.T) {
	t.Parallel()
	g := startGuarded(t)
	for _, showsBid := range []bool{false, true} {
		g.showsBid = showsBid
		g.Idle(11 * time.Second)
		r := g.Report(v1alpha1.PhaseRunning)
		got := new(explain.Units).MarkNote(0, r.Position.StopPrice, r.Mark.IgnoredBid)
		if strings.Contains(got, "the exchange's bid is unknown") == showsBid {
			t.Errorf("the venue shows its bid: %t; found %q", showsBid, got)
		}
	}
}

func TestLostPricesAreReportedWithOrWithoutAPosition(t *testing.T) {
	t.Parallel()
	g := startGuarded(t, "oracle: {maxAgeHeld: 1m}", "tick: {interval: 10s}")
	g.Price = agenttest.At("")
	g.Tick(1)
	r := g.Report(v1alpha1.PhaseRunning)
	if !g.Holding() || r.Blocked().Code != "StalePrices" || r.Healthy || r.Anomaly.Code != "OracleStale" {
		t.Errorf("holding: expected StalePrices and OracleStale, found %+v and %+v", r.Blocks, r.Anomaly)
	}

	a := agenttest.New(t)
	a.Price = agenttest.At("")
	a.Start()
	for _, step := range []struct {
		price, blocked string
		lost           bool
	}{{"", "StalePrices", false}, {"100", "", false}, {"", "StalePrices", true}} {
		a.Price = agenttest.At(step.price)
		a.Tick(1)
		if r := a.Report(v1alpha1.PhaseRunning); r.Blocked().Code != step.blocked || r.QuorumLost != step.lost {
			t.Errorf("flat: expected %+v, found %+v and a lost quorum: %t", step, r.Blocks, r.QuorumLost)
		}
	}
}

func TestHolderIsHealthyWhileTwoSourcesConfirmItsPrice(t *testing.T) {
	t.Parallel()
	for maxAgeHeld, healthy := range map[string]bool{"1m": true, "0s": false} {
		g := startGuarded(t, "oracle: {minQuorum: 3, maxAgeHeld: "+maxAgeHeld+"}")
		g.Sources = func(_ context.Context, _ uint64, ms int64) []guard.Quote {
			return []guard.Quote{
				{Source: "s0", Price: 100 * fixed.One, Published: ms, Received: ms},
				{Source: "s1", Price: 100 * fixed.One, Published: ms, Received: ms},
				{Source: "s2", Published: ms, Received: ms, Err: "scripted"},
			}
		}
		g.Tick(2)
		r := g.Report(v1alpha1.PhaseRunning)
		if r.Healthy != healthy || g.Holding() != healthy || r.OutagePlan != "" {
			t.Errorf("maxAgeHeld %s: want the position and health %t without a plan, got %t, %+v and %q",
				maxAgeHeld, healthy, g.Holding(), r.Anomaly, r.OutagePlan)
		}
	}
}

func TestAuditCountsAnIgnoredBidAsAnOpenLoss(t *testing.T) {
	t.Parallel()
	g := startGuarded(t, "risk: {exchangeStop: false}")
	g.showsBid = true
	g.trade("70")
	g.Tick(1)
	result, err := replay.Ledger(g.Dir, nil)
	g.Must(err)
	if got := result.Money.WorstOpenLoss; got == nil || got.Price != "70" || !g.Holding() {
		t.Errorf("want the position and its loss at 70, got %t and %+v", g.Holding(), got)
	}
}

func TestWhyAndTheLogNameTheFailedSources(t *testing.T) {
	t.Parallel()
	var log strings.Builder
	a := agenttest.New(t)
	a.Price = agenttest.At("")
	a.Log = funcr.New(func(_, line string) { log.WriteString(line) }, funcr.Options{})
	a.Start()
	a.Tick(1)
	const want = "Sources s0, s1 and s2 failed: scripted"
	if why := a.Report(v1alpha1.PhaseRunning).Decision; !strings.Contains(why, want) {
		t.Errorf("expected %q, found %q", want, why)
	}
	got := log.String()
	if !strings.Contains(got, `"code"="OracleStale"`) || !strings.Contains(got, "and s2 failed: scripted") {
		t.Errorf("expected a warning that names the sources, found %s", got)
	}
}

func TestStopBetweenTicksIsReportedWithTheLimitThatItUsedUp(t *testing.T) {
	t.Parallel()
	for price, want := range map[string]string{"96.9": "", "91": "MaxDailyLoss"} {
		g := startGuarded(t, "risk: {maxLossPerDay: 12, maxTotalLoss: 90}")
		g.move(price)
		g.Idle(time.Minute)
		r := g.Report(v1alpha1.PhaseRunning)
		if r.Tick != 1 || r.Blocked().Code != want || !strings.Contains(r.Decision, "Since then it has sold 1 at 9") {
			t.Errorf("at %s: want the sale and the block %q, got %q and %v", price, want, r.Decision, r.Blocks)
		}
	}
}

// With daily ticks, this answer stands for a day.
func TestWhyNamesTheEndedBlockThatCostASignal(t *testing.T) {
	t.Parallel()
	a := agenttest.New(t, "risk: {cooldownTicks: 3}")
	a.Start()
	var why string
	a.Until("the last tick of a cooldown", 60, func() bool {
		why = a.Report(v1alpha1.PhaseRunning).Decision
		return strings.Contains(why, "nothing blocks buys now")
	})
	if !strings.Contains(why, "could not buy at that tick (Cooldown)") {
		t.Errorf("want the cooldown as the cause, got %q", why)
	}
}
