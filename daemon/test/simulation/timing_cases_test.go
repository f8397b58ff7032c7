package simulation

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// atEachInterval runs a case with ticks of 15 seconds, an hour and a day. The sample is the hourly
// run of each case on Binance.
func atEachInterval(t *testing.T, name, venue string, run func(*testing.T, timingSetUp)) {
	for _, interval := range []time.Duration{15 * time.Second, time.Hour, 24 * time.Hour} {
		if tier.Runs(t, interval == time.Hour && venue == "binance") {
			t.Run(fmt.Sprint(name, "/", venue, "/", interval), func(t *testing.T) {
				run(t, timingSetUp{setUp: setUp{venue: venue, file: "mcp", interval: interval}})
			})
		}
	}
}

// Each script ends when its last long must have bought.
func TestPushedLongHasItsTry(t *testing.T) {
	for _, c := range []struct {
		name, venue, script string
		buys                int
		told                string
	}{
		{"no network", "binance", "offline=4s wait=1s long wait=40s", 1, ""},
		{"no network", "kraken", "offline=4s wait=1s long wait=40s", 1, ""},
		{"no exchange", "binance", "maintenance=4s wait=1s long wait=40s", 1, ""},
		{"no exchange", "kraken", "maintenance=4s wait=1s long wait=40s", 1, ""},
		{"just in time", "binance", "maintenance=4m30s long wait=5m", 1, ""},
		{"just too late", "binance", "maintenance=5m1s long wait=6m", 0, "LongExpired"},
		{"just after a restart", "kraken", "restart=5s wait=6s long wait=40s", 1, ""},
		{"before a power cut", "binance", "offline=4s long powercut=10s wait=40s", 1, ""},
		{"before long downtime", "binance", "offline=4s long powercut=5m1s wait=6m", 0, "LongExpired"},
		{"after a sale", "binance", "long wait=20s flat wait=2s long wait=40s", 2, ""},
		{"between a sale and a restart", "kraken", "long wait=20s flat wait=2s long restart=5s wait=1m", 2, ""},
		{"after a start in an outage", "binance", "offline=22s powercut=5s wait=20s long wait=90s", 1, ""},
		{"after an unseen sale", "binance", "long wait=21s manualsale maintenance=4s long wait=90s", 2, ""},
		{"after an unseen sale", "kraken", "long wait=21s manualsale wait=1s long wait=90s", 2, ""},
		// The price is back before the long arrives. Otherwise its tick would begin an exit, which ends it.
		{"after an unseen stop", "kraken", "long wait=34s price=1895 wait=100ms price=2000 wait=2s long wait=90s",
			2, ""},
		{"after a manual sale", "binance", "long wait=20s manualsale wait=90s long wait=20s", 2, ""},
		{"after a manual sale", "kraken", "long wait=20s manualsale wait=90s long wait=20s", 2, ""},
	} {
		atEachInterval(t, c.name, c.venue, func(t *testing.T, s timingSetUp) {
			r := runTiming(t, s, c.script, nil)
			var told []string
			for _, n := range r.endsIn(period{0, never}) {
				told = append(told, endReason(n))
			}
			if len(r.positions) != c.buys || strings.Join(told, " ") != c.told || r.findings != nil {
				t.Errorf("expected %d buys, the message %q and no harm, found %d, %q and %v",
					c.buys, c.told, len(r.positions), told, r.findings)
			}
		})
	}
}

func TestPushedLongHasItsTryLong(t *testing.T) {
	tier.Long(t)
	TestPushedLongHasItsTry(t)
}

// The long and three stops use up the sender's early ticks.
func TestFourthPushedStopAppliesWithinAMinute(t *testing.T) {
	const script = "long wait=5s price=2080 wait=5s stop=2000 wait=5s stop=2010 wait=5s stop=2020 wait=5s stop=2060 " +
		"wait=1m price=2050 wait=20s price=2010 wait=20s"
	for _, venue := range []string{"binance", "kraken"} {
		atEachInterval(t, "a slide", venue, func(t *testing.T, s timingSetUp) {
			r := runTiming(t, s, script, nil)
			if got := r.lastSalePrice(); got < 2049*fixed.One || got > 2060*fixed.One || r.findings != nil {
				t.Errorf("expected a sale at 2049 to 2060 and no harm, found %s and %v", got, r.findings)
			}
		})
	}
}

func TestFourthPushedStopAppliesWithinAMinuteLong(t *testing.T) {
	tier.Long(t)
	TestFourthPushedStopAppliesWithinAMinute(t)
}

func TestHoldingLimitOfThreeTicksLastsThreeIntervals(t *testing.T) {
	for _, c := range []struct{ name, venue, script string }{
		{"three stops", "binance", "long wait=5s stop=1950 wait=3s stop=1960 wait=3s stop=1970"},
		{"three restarts", "binance", "long wait=2s restart=4s wait=6s restart=4s wait=10s restart=4s"},
		{"a shorter interval", "kraken", "long wait=15.5s interval=SHORTER"}, // no tick is due in the restart
	} {
		atEachInterval(t, c.name, c.venue, func(t *testing.T, s timingSetUp) {
			s.holdingTime = 3 * s.interval
			script := strings.Replace(c.script, "SHORTER", (s.interval / 3).String(), 1)
			r := runTiming(t, s, script, func(r *timingRun) { r.passUntil(midnight + s.holdingTime + time.Minute) })
			held := r.position(0)
			if got := held.to - held.from; (got-s.holdingTime).Abs() > tickTime || r.findings != nil {
				t.Errorf("expected a sale after %v and no harm, found %v and %v", s.holdingTime, got, r.findings)
			}
		})
	}
}

func TestHoldingLimitOfThreeTicksLastsThreeIntervalsLong(t *testing.T) {
	tier.Long(t)
	TestHoldingLimitOfThreeTicksLastsThreeIntervals(t)
}
