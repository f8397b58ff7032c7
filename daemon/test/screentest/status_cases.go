package screentest

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// Case is a report, and the phrases that its status must have exactly once, in any letter case.
type Case struct {
	Name   string
	Report v1alpha1.Report
	Once   []string
}

// Check checks the status that a command has printed for the case.
func (c *Case) Check(t *testing.T, status string) {
	t.Helper()
	t.Log(c.Name + "\n" + status)
	if lines := strings.Count(status, "\n"); c.Report.Quarantine.Active && lines > 10 {
		t.Errorf("want at most 10 lines, got %d", lines)
	}
	for _, phrase := range append([]string{"\n  cause ", "\n  to do ", "\n  position "}, c.Once...) {
		if got := strings.Count(strings.ToLower(status), strings.ToLower(phrase)); got != 1 {
			t.Errorf("want %q once, got it %d times", phrase, got)
		}
	}
}

// Cases returns a quarantine for each cause, with and without a position, and other lasting states.
func Cases(t *testing.T) []Case {
	drawdown := afterFall(t, "risk: {maxDrawdownBps: 5, maxLossPerDay: '200', maxTotalLoss: '500'}")
	limit := afterFall(t, "risk: {maxLossPerDay: '8', maxTotalLoss: '50', stopLossBps: 300}")
	paused := limit
	paused.Verb.Incident = "m3"
	paused.Decision = "Not buying, because the agent is paused."
	paused.Blocks = []v1alpha1.Block{{Code: "Paused", Kind: v1alpha1.BlockPause}}
	halted := paused
	halted.Phase = v1alpha1.PhaseHalted
	halted.Reason = "HaltOrdered"
	halted.Message = "lunch"
	halted.Halt = &v1alpha1.HaltReport{By: v1alpha1.HaltByUser, Note: "lunch", EndsWith: v1alpha1.HaltEndsWithResume}
	stalled := limit
	stalled.Decision = "Not buying (a typo)."
	stalled.Blocks = []v1alpha1.Block{{Code: "ReduceOnly", Kind: v1alpha1.BlockLimit, Message: "m", Detail: "a typo"}}
	stalled.Problems = []v1alpha1.Problem{{Code: "EditHeld", Message: "no edit", Detail: "a typo", NeedsFix: true}}
	all := []Case{
		{"drawdown", drawdown, []string{"drawdown limit", "--incident"}},
		{"daily limit", limit, []string{"daily loss limit"}},
		{"paused", paused, []string{"is paused", "buy again"}},
		{"halted", halted, []string{"lunch", "resume the agent"}},
		{"stalled", stalled, []string{"a typo"}},
	}
	for _, code := range core.Codes() {
		all = append(all, quarantines(drawdown, code)...)
	}
	return all
}

// afterFall returns the report of a real agent whose position has lost 15 %.
func afterFall(t *testing.T, risk string) v1alpha1.Report {
	a := agenttest.New(t, risk)
	a.Start()
	a.Until("a position", 100, a.Holding)
	a.Price = agenttest.At("85")
	a.Tick(2)
	return *a.Server.Status().Report
}

// quarantines returns cases with that cause, from the report of a flat agent in quarantine.
func quarantines(flat v1alpha1.Report, code core.AnomalyCode) []Case {
	cause := explain.Meaning(code)
	flat.Quarantine.Reason = string(code)
	flat.Quarantine.Cause = cause
	flat.Anomaly = &v1alpha1.AnomalyReport{Code: string(code), Detail: cause}
	flat.Decision = cause
	holder := flat
	holder.Position = v1alpha1.PositionReport{Quantity: "1", Cost: "100", Value: "85", PnL: "-15", ExitPending: true}
	holder.Position.MarkTime = flat.Time()
	holder.Mark.Price = "85"
	holder.ExchangeStop = &v1alpha1.ExchangeStopReport{State: v1alpha1.ExchangeStopNone}
	troubled := holder
	for _, problem := range []string{"A", "B", "C", "D", "E", "F"} {
		troubled.Problems = append(troubled.Problems, v1alpha1.Problem{Code: problem, Message: "another fault"})
	}
	return []Case{
		{string(code) + ", flat", flat, []string{cause, "--incident"}},
		{string(code) + ", holder", holder, []string{cause, "--incident"}},
		{string(code) + ", many problems", troubled, []string{cause, "--incident", "not all warnings fit"}},
	}
}
