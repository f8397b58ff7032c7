package loop_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// exitIsDue asks the rule for late sources about a reading in which one source has the entry price.
func exitIsDue(a *agenttest.Agent) bool {
	ms := a.Clock.Now().UnixMilli()
	return loop.ExitIsDue(a.Loop, oracle.Progress{
		MS: ms,
		Quotes: []guard.Quote{
			{Source: "s0", Price: fixed.MustParse("100"), Published: ms},
			{Source: "s1", Err: "deadline"},
			{Source: "s2", Err: "deadline"},
		},
		Late: []oracle.LateSource{{Name: "s1"}, {Name: "s2"}},
	})
}

func TestFlattenIsAnExitThatIsDue(t *testing.T) {
	g := startGuarded(t)
	g.expect(!exitIsDue(g.Agent), "no exit for a position that is kept")
	g.Lease.Command.Flatten = true
	g.expect(exitIsDue(g.Agent), "an exit before the next tick")
}

func TestUnfilledSellIsAnExitThatIsDue(t *testing.T) {
	g := startGuarded(t, "risk: {maxPositionTicks: 1}")
	g.fault = neverFills
	g.Until("a pending exit", 2, func() bool { return g.State().Exit != "" })
	g.expect(exitIsDue(g.Agent), "an exit")
}

func TestKillSwitchThatFlattensIsAnExitThatIsDue(t *testing.T) {
	d := newDesk(t, true, withStrategy)
	d.Strategy = &alwaysLong{}
	d.Price = agenttest.At("100")
	d.poll()
	d.Start()
	d.Until("a position", 10, d.Holding)
	before := exitIsDue(d.Agent)
	d.setSwitch(string(core.KillSwitchFlatten))
	d.poll()
	if after := exitIsDue(d.Agent); before || !after {
		t.Errorf("want an exit only after the switch, got %t before and %t after", before, after)
	}
}
