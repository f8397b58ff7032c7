package report_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/report"
)

func TestASumIsUnknownIfOneOfItsTermsIs(t *testing.T) {
	holding := func() report.Status {
		return report.Status{Equity: "250.5", Report: &v1alpha1.Report{
			Position: v1alpha1.PositionReport{Quantity: "1", Value: "100", PnL: "0.5", PnLToday: "-2"},
			Losses:   &v1alpha1.LossReport{MaxLossPerDay: "7.5"},
		}}
	}
	const unknown = "unknown"
	for name, c := range map[string]struct {
		change func(*report.Status)
		want   [5]string
	}{
		"both hold": {func(*report.Status) {}, [5]string{"501", "200", "-4", "1", "15"}},
		"no limit": {
			func(s *report.Status) { s.Report.Losses.MaxLossPerDay = "unlimited" },
			[5]string{"501", "200", "-4", "1", "unlimited"},
		},
		"an open order": {
			func(s *report.Status) { s.Report.OpenIntent = true }, [5]string{unknown, unknown, unknown, unknown, "15"},
		},
		"halted": {
			func(s *report.Status) { s.NotReady = "halted" }, [5]string{unknown, unknown, unknown, unknown, unknown},
		},
	} {
		first := holding()
		c.change(&first)
		sum := report.Summarize([]report.Status{first, holding()}).Total
		if got := [5]string{sum.Equity, sum.Held, sum.PnLToday, sum.PnL, sum.MaxLossPerDay}; got != c.want {
			t.Errorf("%s: want %v, got %v", name, c.want, got)
		}
	}
}

func TestARowShowsWhyAnAgentDoesNotBuy(t *testing.T) {
	running := func(blocks ...v1alpha1.Block) *v1alpha1.Report {
		return &v1alpha1.Report{Phase: v1alpha1.PhaseRunning, Healthy: true, Blocks: blocks}
	}
	for _, c := range []struct {
		status     report.Status
		state, why string
	}{
		{report.Status{Report: running()}, "Running", ""},
		{report.Status{Report: running(v1alpha1.Block{Kind: v1alpha1.BlockTrade, Code: "Cooldown"})}, "Running", ""},
		{report.Status{Report: running(v1alpha1.Block{Kind: v1alpha1.BlockPause, Code: "Pause"})}, "Paused", "Pause"},
		{report.Status{Report: running(), NotReady: "it hangs"}, "Not ready", "it hangs"},
		{report.Status{Report: &v1alpha1.Report{Phase: v1alpha1.PhaseRunning}}, "Starting", ""},
		{report.Status{Report: &v1alpha1.Report{Phase: v1alpha1.PhaseHalted}, NotReady: "disk"}, "Halted", "disk"},
		{report.Status{NotReady: "no response"}, "Not ready", "no response"},
	} {
		if got := report.Summarize([]report.Status{c.status}).Rows[0]; got.State != c.state || got.Why != c.why {
			t.Errorf("want the state %q with the reason %q, got %q with %q", c.state, c.why, got.State, got.Why)
		}
	}
}
