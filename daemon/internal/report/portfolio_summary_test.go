package report_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
)

func TestSumIsUnknownIfOneOfItsTermsIs(t *testing.T) {
	holding := func() report.Status {
		return report.Status{Equity: "250.5", Report: &v1alpha1.Report{
			Position: v1alpha1.PositionReport{Quantity: "1", Value: "100", PnL: "0.5", PnLToday: "-2"},
			Losses:   &v1alpha1.LossReport{MaxLossPerDay: "7.5"},
		}}
	}
	const unknown = "unknown"
	allUnknown := [5]string{unknown, unknown, unknown, unknown, unknown}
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
			func(s *report.Status) { s.NotReady.Code = status.Halted }, allUnknown,
		},
		"another mode":     {func(s *report.Status) { s.Mode = "live" }, allUnknown},
		"another currency": {func(s *report.Status) { s.Market = "ETH/BTC" }, allUnknown},
	} {
		first := holding()
		c.change(&first)
		sum := report.Summarize([]report.Status{first, holding()}).Total
		if got := [5]string{sum.Equity, sum.Held, sum.PnLToday, sum.PnL, sum.MaxLossPerDay}; got != c.want {
			t.Errorf("%s: want %v, got %v", name, c.want, got)
		}
	}
}

func TestRowShowsWhyAnAgentDoesNotBuy(t *testing.T) {
	running := func(blocks ...v1alpha1.Block) *v1alpha1.Report {
		return &v1alpha1.Report{Phase: v1alpha1.PhaseRunning, Healthy: true, OracleFresh: true, Blocks: blocks}
	}
	hung := status.NotReady{Code: status.Hung, Detail: "it hangs"}
	disk := status.NotReady{Code: status.Halted, Detail: "disk"}
	silent := status.NotReady{Code: status.NoStatus, Detail: "no response"}
	for _, c := range []struct {
		status     report.Status
		state, why string
	}{
		{report.Status{Report: running()}, "Running", ""},
		{report.Status{Report: running(v1alpha1.Block{Kind: v1alpha1.BlockTrade, Code: "Cooldown"})}, "Running", ""},
		{report.Status{Report: running(v1alpha1.Block{Kind: v1alpha1.BlockPause, Code: "Pause"})}, "Paused", "Pause"},
		{report.Status{Report: running(), NotReady: hung}, "Unknown", "it hangs"},
		{report.Status{Report: &v1alpha1.Report{Phase: v1alpha1.PhaseRunning}}, "Pending", ""},
		{report.Status{Report: &v1alpha1.Report{Phase: v1alpha1.PhaseHalted}, NotReady: disk},
			"Halted", "halted: disk"},
		{report.Status{NotReady: silent}, "Unknown", "no response"},
	} {
		got := report.Summarize([]report.Status{c.status}).Agents[0]
		if string(got.State) != c.state || got.Problem != c.why {
			t.Errorf("want the state %q with the reason %q, got %q with %q", c.state, c.why, got.State, got.Problem)
		}
	}
}

func TestSummaryAddsThePnLOfARemovedMarket(t *testing.T) {
	s := report.Status{Market: "ETH/USD", Report: &v1alpha1.Report{
		Phase: v1alpha1.PhaseRunning, Position: v1alpha1.PositionReport{Quantity: "0", PnL: "5"},
	}}
	others := []report.Other{{Market: s.Market, RealizedPnL: "-2"}, {Market: "XRP/JPY", RealizedPnL: "700"}}
	if got := report.Summarize([]report.Status{s}, others...).Total.PnL; got != "3" {
		t.Errorf("want a total of 3, got %s", got)
	}
}

func TestRowIsNotReadyWhileStalledButKeepsItsAmounts(t *testing.T) {
	for needsFix, wantReady := range map[bool]bool{true: false, false: true} {
		s := report.Status{Equity: "250", Report: &v1alpha1.Report{
			Phase:       v1alpha1.PhaseRunning,
			OracleFresh: true,
			Position:    v1alpha1.PositionReport{Quantity: "0"},
			Problems:    []v1alpha1.Problem{{Code: string(fault.ArchiveFailing), NeedsFix: needsFix}},
		}}
		row := report.Summarize([]report.Status{s}).Agents[0]
		if row.Ready != wantReady || row.Amounts.Equity != "250" {
			t.Errorf("needsFix %t: want ready %t and the equity 250, got %t and %s",
				needsFix, wantReady, row.Ready, row.Amounts.Equity)
		}
	}
}
