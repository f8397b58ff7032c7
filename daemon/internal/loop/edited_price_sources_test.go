package loop_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

func TestEditedSourcesOfAnotherMarketNeitherSellNorMoveAStop(t *testing.T) {
	const untouched = "holds=true stop=97 peak=1000"
	for name, c := range map[string]struct {
		// The sources have this digest and price. The venue bids 100, at once or only later.
		digest, price string
		atOnce, later bool
		want          string
	}{
		"far above":               {"edited", "3000", true, true, untouched + " rejected=true"},
		"far below":               {"edited", "3", true, true, untouched + " rejected=true"},
		"far below, no bid":       {"edited", "3", false, false, untouched + " rejected=false"},
		"far above, a late bid":   {"edited", "3000", false, true, untouched + " rejected=true"},
		"a little above, no bid":  {"edited", "110", false, false, untouched + " rejected=false"},
		"a fall, no bid":          {"edited", "95", false, false, "holds=false stop=0 peak=1000 rejected=false"},
		"a crash without an edit": {"first", "50", true, true, "holds=false stop=0 peak=1000 rejected=false"},
		"a rise without an edit":  {"first", "110", false, false, "holds=true stop=106.7 peak=1010 rejected=false"},
	} {
		t.Run(name, func(t *testing.T) {
			g := newGuarded(t, "risk: {trailingStopBps: 300, cooldownTicks: 9}", "oracle: {maxAgeHeld: 10m}")
			g.Edit = func(cfg *config.Config) { cfg.Oracle.Digest = "first" }
			g.Start()
			g.Until("a position", 1, g.Holding)
			g.Edit = func(cfg *config.Config) { cfg.Oracle.Digest = c.digest }
			g.Price = agenttest.At(c.price)
			for range 2 { // A restart must not turn the edited sources into accepted ones.
				g.showsBid = c.atOnce
				g.Restart()
				g.Tick(1)
				g.showsBid = c.later
				g.Idle(time.Minute)
			}
			s := g.Loop.Status()
			report := g.Report(v1alpha1.PhaseRunning)
			got := fmt.Sprintf("holds=%t stop=%s peak=%s rejected=%t",
				g.Holding(), s.State.StopPrice(&s.Boot.Params), s.State.Peak, report.HasBlock("ReduceOnly"))
			if got != c.want {
				t.Errorf("want %s, got %s", c.want, got)
			}
			g.Stop()
			g.CheckReplay()
		})
	}
}

func TestEditedSourcesBuyOnceTheVenueAgreesWithThem(t *testing.T) {
	g := newGuarded(t)
	defer g.Stop()
	g.Start()
	g.Edit = func(c *config.Config) { c.Oracle.Digest = "edited" }
	g.Restart()
	g.Tick(1)
	if g.Idle(time.Minute); g.Holding() {
		t.Fatal("want no buy before the venue has a price")
	}
	g.showsBid = true
	if g.Idle(30 * time.Second); !g.Holding() {
		t.Error("want a buy before the next regular tick")
	}
}
