package dashboard

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// overTheLimit returns the page of a real agent whose one trade has gapped through the daily limit.
func overTheLimit(t *testing.T) *Page {
	a := agenttest.New(t, "risk: {maxLossPerDay: '8', maxTotalLoss: '50', stopLossBps: 300, cooldownTicks: 0}")
	a.Start()
	a.Until("a position", 100, a.Holding)
	a.Price = agenttest.At("85")
	a.Tick(8)
	p := New(Options{Market: "ETH/USD", LedgerDir: a.Dir, Status: a.Server.Status})
	p.catchUp(t.Context(), uint64(len(a.Records())))
	return p
}

func TestPipelineHighlightsTheOneStageThatBlocks(t *testing.T) {
	p := overTheLimit(t)
	c := p.contents(&report.Status{Report: p.Status().Report}, noon)
	var got []string
	for _, s := range c.Latest.Stages[:6] {
		got = append(got, strings.TrimSpace(string(s.Level)+" "+s.Result))
	}
	const want = "85|held Risk blocks buying|Wants to buy|Stay out|8 safety rules hold|No buy"
	if strings.Join(got, "|") != want || !strings.Contains(c.Why, "instead of at most") {
		t.Errorf("want %s and the trade's overrun, got %q and %q", want, got, c.Why)
	}
	if listed := c.Latest.Stages[4].Items; len(listed) != 0 || len(c.Latest.Rules) != 8 {
		t.Errorf("want the 8 rules that hold only on request, got %v and %v", listed, c.Latest.Rules)
	}
	streams := p.Streams()
	w := httptest.NewRecorder()
	streams.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/streams?record=2", nil))
	if !strings.Contains(w.Body.String(), "timeout_exit") {
		t.Errorf("want the streams of the specs, got %s", w.Body)
	}
}

func TestRemovedMarketKeepsItsTrades(t *testing.T) {
	removed := report.Other{Name: "old", LedgerDir: overTheLimit(t).LedgerDir}
	p := New(Options{})
	for began := time.Now(); len(p.contents(new(holding(0)), noon, removed).Trades.Rows) != 1; {
		if time.Since(began) > time.Minute {
			t.Fatal("want the trade of the removed market, got none")
		}
		time.Sleep(time.Millisecond)
	}
}

func TestMonitorsShowAnAddedInvariantThatFails(t *testing.T) {
	for names, want := range map[string]string{"mine,all": "mine failed", "all": "all failed"} {
		tick := recordedTick{Tick: &core.Tick{
			Monitors:  []string{"1", "1", "0", "11111110", "0", "1", "000", "000"},
			Anomalies: []core.Anomaly{{Reason: reason.InvariantViolated, Args: core.Args{Name: names}}},
		}}
		if got := tick.monitors().Result; got != want {
			t.Errorf("expected %q, found %q", want, got)
		}
	}
}

func TestStrategyStageShowsTheAnswerToAnOldCandle(t *testing.T) {
	tick := recordedTick{Tick: &core.Tick{
		Obs:   &core.Observation{Proposal: &core.Proposal{Want: core.Long}},
		Facts: &core.Facts{WantWhy: reason.StaleCandle},
	}}
	if got := tick.strategy(); got.Result != "Wants to buy, but the candle is too old" || got.Level != "held" {
		t.Errorf("want a highlighted signal to buy, got %+v", got)
	}
}

func TestDepositIsNotDrawnAsAGain(t *testing.T) {
	a := agenttest.New(t)
	a.Start()
	a.Tick(6)
	a.Spec += `economics: {capital: "5000"}` + "\n"
	a.Restart()
	a.Tick(1)
	p := New(Options{LedgerDir: a.Dir})
	p.catchUp(t.Context(), uint64(len(a.Records())))
	points, _, _ := p.past(noon)
	if points[0].equity.String() != "5000" || points[len(points)-1].equity.String() != "4999.8" {
		t.Errorf("want a curve from 5000 to 4999.8, got %v", points)
	}
}

func TestWaitingLongSaysThatItHasExpiredBeforeTheNextTick(t *testing.T) {
	a := agenttest.New(t, "tick: {interval: 1h}", "strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}")
	a.Strategy = repeated{Want: core.Long, Below: 90 * fixed.One, ValidMS: 60_000}
	a.Start()
	a.Tick(1)
	p := New(Options{LedgerDir: a.Dir})
	p.catchUp(t.Context(), uint64(len(a.Records())))
	for _, expired := range []bool{false, true} {
		const want = "That buy signal expired at 2023-11-14 22:14 UTC, and nothing was bought."
		row := p.activitiesAt(a.Clock.Now())[0].Text
		decision := a.Report(v1alpha1.PhaseRunning).Decision
		if strings.Contains(row, want) != expired || strings.Contains(decision, want) != expired {
			t.Errorf("want an expiry: %t, got %q and %q", expired, row, decision)
		}
		a.Idle(time.Minute)
	}
}
