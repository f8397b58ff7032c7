package simulation

import (
	"net/http"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// runSlowBuy runs a flat agent whose exchange has had the delays for three minutes, until a tick begins that will
// see a long. Then it calls atTick. more has further fragments of the manifest.
func runSlowBuy(t *testing.T, venue, delays string, atTick func(*world), more ...string) {
	s := must(parse(venue + " 1m stop: want=flat wait=10s"))
	s.more = more
	r := runWith(t, s, traceOutput(), func(w *world) {
		var asked time.Time // A quick tick asks its strategy at once.
		w.intercept = func(_ http.ResponseWriter, r *http.Request, _ []byte) bool {
			if r.Host == "strategy.example" {
				asked = time.Now()
			}
			return false
		}
		w.await(2*time.Minute, func() bool { return !asked.IsZero() })
		tick := asked.Add(3 * w.interval) // The strategy wants no position at an even tick.
		for _, e := range must(parse(venue + " 1m: " + delays)).events {
			w.apply(e)
		}
		w.pass(time.Until(tick))
		w.want = core.Long
		atTick(w)
	})
	if r.failure != nil {
		t.Errorf("%s, %s: %s", venue, delays, r.failure)
	}
}

func TestAgentBuysAtASlowExchange(t *testing.T) {
	for _, venue := range []string{"kraken", "binance"} {
		for _, delay := range []string{"private/before", "private+public/before", "private+public/after"} {
			runSlowBuy(t, venue, "delay="+delay+"/2.5s", func(w *world) {
				var took time.Duration
				for ; !w.holding() && took < time.Minute; took += 100 * time.Millisecond {
					w.pass(100 * time.Millisecond)
				}
				t.Logf("%s, %s: the fills %q after %v", venue, delay, w.fills(), took)
				w.pass(20 * time.Second)
				if stops := len(w.exchange.books().open()); took > 9*time.Second || stops != 1 {
					t.Errorf("%s, %s: expected a buy within 9 s and its stop, found %q after %v and %d stops",
						venue, delay, w.fills(), took, stops)
				}
			})
		}
	}
}

func TestSlowListOfOpenOrdersLeadsToNoBuyAtAStalePrice(t *testing.T) {
	for name, c := range map[string]struct {
		delays, maxAge string
		buys           bool
	}{
		"both responses are in time":   {"delay=private/before/3s", "10s", true},
		"the prices expire meanwhile":  {"delay=private/before/3s", "5s", false},
		"the list misses its deadline": {"delay=query/before/5.1s", "60s", false},
	} {
		for _, venue := range []string{"kraken", "binance"} {
			runSlowBuy(t, venue, c.delays, func(w *world) {
				w.pass(12 * time.Second)
				if w.holding() != c.buys {
					t.Errorf("%s on %s: expected a buy: %t, found the fills %q", name, venue, c.buys, w.fills())
				}
			}, "oracle: {maxAge: "+c.maxAge+"}")
		}
	}
}

// The list is requested 3 s into the tick, and would arrive 1 s after the tick's deadline.
func TestShutdownEndsTheWaitForTheOpenOrders(t *testing.T) {
	for _, venue := range []string{"kraken", "binance"} {
		runSlowBuy(t, venue, "delay=private/before/3s", func(w *world) {
			w.pass(4 * time.Second)
			w.finished = true
			w.stop()
			w.pass(1500 * time.Millisecond)
			if w.process != nil || len(w.submitted) > 0 {
				t.Errorf("%s: expected no daemon and no order, found a daemon: %t, and %d orders",
					venue, w.process != nil, len(w.submitted))
			}
		})
	}
}
