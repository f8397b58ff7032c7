package status_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
)

func TestStateIsTheMostSeriousThatApplies(t *testing.T) {
	r := &v1alpha1.Report{Phase: v1alpha1.PhaseRunning}
	var n status.NotReady
	for _, step := range []struct {
		want status.State
		add  func() // on top of all earlier steps
	}{
		{"Starting", func() {}},
		{"Running", func() { r.Healthy = true }},
		{"Running", func() { r.Blocks = []v1alpha1.Block{{Code: "Any", Kind: v1alpha1.BlockTrade}} }},
		{"StrategyDown", func() { r.StrategyOutage = &v1alpha1.StrategyOutage{} }},
		{"BuyRequested", func() { r.BuyRequest = &v1alpha1.BuyRequest{} }},
		{"NotBuying", func() { r.Blocks[0].Kind = v1alpha1.BlockLimit }},
		{"Paused", func() { r.Blocks[0].Kind = v1alpha1.BlockPause }},
		{"Selling", func() { r.Position.ExitPending = true }},
		{"OrderUnknown", func() { r.UnresolvedOrder = &v1alpha1.UnresolvedOrder{LastError: "timeout"} }},
		{"NotReady", func() { n.Code = status.Hung }},
		{"Stopped", func() { r.Phase = v1alpha1.PhaseStopped }},
		{"Halted", func() { r.Phase = v1alpha1.PhaseHalted }},
	} {
		step.add()
		if got := status.StateOf(r, n); got != step.want {
			t.Errorf("want %s, got %s", step.want, got)
		}
	}
}

func TestStateWithoutAReportIsNeverRunning(t *testing.T) {
	for code, want := range map[status.NotReadyCode]status.State{
		"":              "NotReady",
		status.NoStatus: "NotReady",
		status.Starting: "Starting",
		status.Stopped:  "Stopped",
	} {
		if got := status.StateOf(nil, status.NotReady{Code: code}); got != want {
			t.Errorf("%q: want %s, got %s", code, want, got)
		}
	}
}
