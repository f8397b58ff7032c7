package loop_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

func TestPaperAgentFollowsAChangeOfCapital(t *testing.T) {
	a := agenttest.New(t,
		"economics: {tradeQuantity: null, tradeShareBps: 10000, feeBpsBuy: 0, feeBpsSell: 0, slippageBpsLimit: 0}")
	expect := func(capital, exposure, today string) {
		t.Helper()
		r := a.Report(v1alpha1.PhaseRunning)
		got := [3]string{r.Capital, r.Position.Value, r.Position.PnLToday}
		want := [3]string{capital, exposure, today}
		if got != want {
			t.Fatalf("expected capital, exposure and today's PnL of %q, found %q", want, got)
		}
	}
	a.Start()
	a.Until("a position", 10, a.Holding)
	expect("1000", "1000", "0")

	a.Price = agenttest.At("99.9")
	a.Until("the sale", 10, a.Flat)
	a.Stop()
	a.Spec += "economics: {capital: '400'}\n"
	a.Start()
	a.Tick(1)
	expect("400", "0", "-1")
	a.Stop()
	a.CheckReplay()
}
