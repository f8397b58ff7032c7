package report_test

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

func TestQuarantineKeepsItsFiguresAcrossARestart(t *testing.T) {
	a := agenttest.New(t, "risk: {maxDrawdownBps: 100}")
	a.LedgerOptions.SegmentBytes = 20_000
	a.Start()
	defer a.Crash()
	a.Until("a position", 10, a.Holding)
	a.Price = agenttest.At("85")
	a.UntilAnomaly(core.RiskHalted, 5)
	want := a.Report(v1alpha1.PhaseRunning).Quarantine.Cause
	if !strings.Contains(want, "fell 1.5") {
		t.Fatalf("expected a cause with the figures, found %q", want)
	}
	for range 2 {
		a.Tick(40) // Snapshots and segments follow the quarantine's tick.
		a.Restart()
		if got := a.Report(v1alpha1.PhaseRunning).Quarantine.Cause; got != want {
			t.Errorf("expected %q, found %q", want, got)
		}
	}
}
