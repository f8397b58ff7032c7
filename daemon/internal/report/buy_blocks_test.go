package report_test

import (
	"slices"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

func TestCooldownOfADailyAgentNamesItsEnd(t *testing.T) {
	a := agenttest.New(t, "tick: {interval: 24h}\nrisk: {cooldownTicks: 2}")
	a.Start()
	a.Until("a position", 10, a.Holding)
	a.Until("the sale", 10, func() bool { return !a.Holding() })
	const want = "the cooldown after the last sale ends at 22:14 UTC on 17 Nov"
	blocks := a.Server.Status().Report.Blocks
	if !slices.ContainsFunc(blocks, func(b v1alpha1.Block) bool { return b.Message == want }) {
		t.Errorf("want %q after a sale at %v, got %v", want, time.UnixMilli(a.State().RegularMS).UTC(), blocks)
	}
}

func TestHoldingTimeLeftCountsFromNow(t *testing.T) {
	now := time.Unix(0, 0)
	s := report.Status{NextTick: now.Add(6 * time.Hour), Limits: &report.Limits{EntryPrice: "1", HoldTicksLeft: 2}}
	if got := s.HoldingTimeLeft(86_400_000, now); got != "30 hours" {
		t.Errorf("want 30 hours, got %s", got)
	}
}

func TestReportAfterACrashNamesNoSellThatWasNeverSent(t *testing.T) {
	a := agenttest.New(t)
	a.Start()
	a.Until("a position", 10, a.Holding)
	a.Crash()
	a.Start()
	a.Tick(1)
	if r := a.Server.Status().Report; r.UnresolvedOrder != nil || !r.HasBlock("Reconciling") {
		t.Errorf("want only the block Reconciling, got %+v and %v", r.UnresolvedOrder, r.Blocks)
	}
}
