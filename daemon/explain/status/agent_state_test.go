package status_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
)

func TestTopicIsTheMostSeriousThatApplies(t *testing.T) {
	r := &v1alpha1.Report{Phase: v1alpha1.PhaseRunning}
	var n status.NotReady
	for _, step := range []struct {
		want status.Topic
		add  func() // on top of all earlier steps
	}{
		{status.TopicStarting, func() {}},
		{status.TopicTrading, func() { r.Healthy = true }},
		{status.TopicTrading, func() { r.Blocks = []v1alpha1.Block{{Code: "Any", Kind: v1alpha1.BlockTrade}} }},
		{status.TopicStrategyDown, func() { r.Problems = []v1alpha1.Problem{{Code: "StrategyDown"}} }},
		{status.TopicBuyRequested, func() { r.BuyRequest = &v1alpha1.BuyRequest{} }},
		{status.TopicNotBuying, func() { r.Blocks[0].Kind = v1alpha1.BlockLimit }},
		{status.TopicSelling, func() { r.Position.ExitPending = true }},
		{status.TopicOrderUnknown, func() { r.UnresolvedOrder = &v1alpha1.UnresolvedOrder{LastError: "timeout"} }},
		{status.TopicNotReady, func() { n.Code = status.Hung }},
		{status.TopicStopped, func() { r.Phase = v1alpha1.PhaseStopped }},
		{status.TopicHalted, func() { r.Phase = v1alpha1.PhaseHalted }},
	} {
		step.add()
		if got := status.TopicOf(r, n); got != step.want {
			t.Errorf("want %d, got %d", step.want, got)
		}
	}
}

func TestStateWithoutAReportIsNeverRunning(t *testing.T) {
	for code, want := range map[status.NotReadyCode]v1alpha1.State{
		"":              "Unknown",
		status.NoStatus: "Unknown",
		status.Starting: "Pending",
		status.Stopped:  "Stopped",
	} {
		if got := status.StateOf(nil, status.NotReady{Code: code}); got != want {
			t.Errorf("%q: want %s, got %s", code, want, got)
		}
	}
}
