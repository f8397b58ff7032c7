package backtest_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

func TestFactsBlockAPaperAgentAcrossRestarts(t *testing.T) {
	for _, c := range []struct {
		rule string
		// price follows a buy at 100. If it is empty, prices are stale until the sale.
		price  string
		blocks bool
	}{
		{"when: not fresh, for: 1h", "", true},
		{"when: not fresh, for: 1h", "100", false},
		{"when: timed_out, for: 1h", "100", true},
		{"when: timed_out, for: 1h", "106", false},
		{"when: burned, for: 1h", "106", true},
		{"when: burned, for: 1h", "100", false},
		{"when: 'fall(price, 24h) >= 10%'", "90", true},
		{"when: 'fall(price, 24h) >= 10%'", "91", false},
	} {
		t.Run(c.rule+" at "+c.price, func(t *testing.T) {
			a := agenttest.New(t, "risk: {cooldownTicks: 5, rules: [{name: mine, "+c.rule+"}]}")
			a.Edit = func(c *config.Config) { c.Ledger.SnapshotTicks = 3 }
			a.UseMarket(paper.Config{}) // It sells without the sources.
			a.Start()
			a.Until("a buy", 10, a.Holding)
			a.Price = agenttest.At(c.price)
			a.Until("a sale", 100, a.Flat)
			a.Price = agenttest.At(cmp.Or(c.price, "100"))
			a.Crash()
			a.Start()
			a.Tick(2)
			a.Restart()
			for i := 0; i < 20 && !a.Holding(); i++ {
				a.Tick(1)
			}
			blocked := a.LastTick().Blocked
			if a.Holding() == c.blocks || (blocked == reason.OwnerRule) != c.blocks {
				t.Errorf("expected a block: %t, found %q and a position: %t", c.blocks, blocked, a.Holding())
			}
			a.Stop()
			a.CheckReplay()
		})
	}
}

func TestFactsBlockABuyInABacktest(t *testing.T) {
	for _, c := range []struct{ rule, price, signals, want string }{
		{"when: timed_out, for: 24h", "100", "L....L", "rule mine"},
		{"when: timed_out, for: 24h", "100", "LF...L", ""},
		{"when: burned, for: 24h", "106", "L.F..L", "rule mine"},
		{"when: burned, for: 24h", "99", "L.F..L", ""},
		{"when: 'fall(price, 24h) >= 10%'", "90", ".....L", "rule mine"},
		{"when: 'fall(price, 2h) >= 10%'", "90", ".....L", ""},
		{"when: not fresh, for: 24h", "100", "LF...L", ""},
	} {
		later := strings.ReplaceAll(flatCandle, "100", c.price)
		candles := strings.Fields(strings.Repeat(flatCandle, 2) + strings.Repeat(later, 6))
		s, _ := scripted(t, hourly(t, candles...), c.signals,
			"risk: {maxPositionTicks: 3, rules: [{name: mine, "+c.rule+"}]}")
		var missed []string
		for _, entry := range s.MissedEntries {
			missed = append(missed, entry.Reason)
		}
		if got := strings.Join(missed, ", "); got != c.want {
			t.Errorf("%+v: found %q in %s", c, got, story(s))
		}
	}
}

func TestBacktestWarnsOfAWindowThatIsShorterThanAGap(t *testing.T) {
	csv := "ts_ms,open,high,low,close,volume\n"
	for _, day := range []int{0, 1, 2, 3, 4, 7, 8, 9} { // with a weekend
		csv += fmt.Sprintf("%d,100,100,100,100,9\n", 1_704_067_200_000+day*86_400_000)
	}
	for window, want := range map[string]int{"3d": 0, "24h": 1, "1h": 7, "today": 7} {
		s, _ := scripted(t, read(t, csv), ".", "risk: {rules: [{name: mine, when: 'fall(price, "+window+") > 3%'}]}")
		got := 0
		for _, w := range s.Warnings {
			if w.Code == "short window" {
				got = w.Count
			}
		}
		if got != want {
			t.Errorf("%s: expected a warning of %d candles, found %v", window, want, s.Warnings)
		}
	}
}
