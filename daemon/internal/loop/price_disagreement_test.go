package loop_test

import (
	"context"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// leaveOneStuckSource makes the first source quote 100, and the others fail.
func (g *guarded) leaveOneStuckSource() {
	g.showsBid = true
	g.Sources = func(_ context.Context, _ uint64, ms int64) []guard.Quote {
		quotes := threeQuotes("100", ms)
		quotes[1] = guard.Quote{Source: "s1", Err: "down"}
		quotes[2] = guard.Quote{Source: "s2", Err: "down"}
		return quotes
	}
}

func TestTieIsTimedWhateverTheIntervals(t *testing.T) {
	for _, interval := range []string{"0s", "10s", "1h"} {
		g := startGuarded(t, "tick: {interval: 24h}", "oracle: {minQuorum: 1}",
			"risk: {stopCheckInterval: "+interval+"}")
		g.leaveOneStuckSource()
		g.trade("80")
		g.tick()
		g.Idle(59 * time.Second)
		g.expect(g.Holding() && g.State().Exit == "", "no exit within the minute, with stop checks every "+interval)
		g.Idle(11 * time.Second)
		g.expectSold()
		g.tick()
		g.expect(len(g.LastTick().Facts.Warnings) == 0, "no warning about the bid at which it has sold")
	}
}

func TestTieBeginsAgainAfterADip(t *testing.T) {
	g := startGuarded(t, "tick: {interval: 24h}", "oracle: {minQuorum: 1}")
	g.leaveOneStuckSource()
	for range 3 {
		g.trade("80")
		g.Idle(55 * time.Second)
		g.trade("100")
		g.Idle(15 * time.Second)
	}
	g.expect(g.Holding() && g.State().Exit == "", "no exit in three dips of 55 s")
}

func TestPendingExitSellsAsSoonAsTheBidWinsItsTie(t *testing.T) {
	g := startGuarded(t, "tick: {interval: 24h}", "oracle: {maxAgeHeld: 0s}", "risk: {stopCheckInterval: 0s}")
	g.showsBid = true
	g.Price = agenttest.At("")
	g.trade("70")
	g.tick()
	g.Idle(59 * time.Second)
	g.expect(g.Holding() && g.State().Exit != "", "an exit whose sells miss at the floor")
	g.Idle(time.Second)
	g.expectSold()
}

func TestStrategyIsAskedWhileAStrictQuorumLacksASource(t *testing.T) {
	g := newGuarded(t, "oracle: {minQuorum: 3}")
	g.Start()
	g.Until("a position", 1, g.Holding)
	g.Sources = func(_ context.Context, _ uint64, ms int64) []guard.Quote {
		quotes := threeQuotes("101", ms)
		quotes[2] = guard.Quote{Source: "s2", Err: "down"}
		return quotes
	}
	g.tick()
	g.expect(!g.LastTick().Facts.Fresh.OK && g.LastTick().Obs.Proposal != nil, "a proposal without a quorum")
	g.CheckReplay()
}
