package simulation

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// Binance's queries lack each new order for a while. The stop fills in that time, and the price may recover.
func TestStopThatFillsUnseenIsNotFollowedByASaleLong(t *testing.T) {
	tier.Long(t)
	for _, lag := range []time.Duration{30 * time.Second, time.Minute} {
		for _, fallsAfter := range []time.Duration{time.Second, 12 * time.Second, 27 * time.Second} {
			for _, recovers := range []bool{false, true} {
				trial := must(parseTrial(withInitFile("binance BCS stay none foreign;")))
				playTrial(t, trial, traceOutput(), func(w *swarmWorld) {
					w.exchange.lag(lag)
					w.timeUntil(w.stopIsOpen)
					w.stepFor(fallsAfter)
					start := w.price
					w.price = scale(start, -550) / cent * cent
					w.stepFor(time.Second)
					if recovers {
						w.price = start
					}
					w.stepFor(lag + 30*time.Second)
					if coins := w.exchange.books().coins; coins < 0 || w.holds() || w.stopIsOpen() {
						t.Errorf("lag %v, fall after %v, recovery %t: want one sale, got %s coins and %d open orders",
							lag, fallsAfter, recovers, coins, len(w.exchange.books().open()))
					}
				})
			}
		}
	}
}

// No list shows the fill for an hour. The agent waits, also across a restart, until the user states it.
func TestStopThatStaysHiddenWaitsForItsResolutionLong(t *testing.T) {
	tier.Long(t)
	for _, restart := range []string{"none", "crash", "torn tail"} {
		trial := must(parseTrial(withInitFile("binance BCS stay none foreign;") + "; tick.interval=5s"))
		playTrial(t, trial, traceOutput(), func(w *swarmWorld) {
			w.timeUntil(w.stopIsOpen)
			w.exchange.lag(time.Hour)
			w.stepFor(time.Second)
			w.price = scale(w.price, -550) / cent * cent
			w.stepFor(3 * time.Minute)
			if restart != "none" {
				w.crash(restart == "torn tail")
			}
			w.stepFor(2 * time.Minute)
			if coins := w.exchange.books().coins; coins < 0 || w.stopIsOpen() {
				t.Errorf("restart %s: want one sale and no new stop, got %s coins", restart, coins)
			}
			stop := must(replayed(w.ledgerDir())).Open
			if stop == nil {
				t.Errorf("restart %s: want an unresolved stop, got none", restart)
				return
			}
			w.submitted = append(w.submitted, stop.ID)
			w.resolve()
			w.stepFor(20 * time.Second)
			w.expectTrueBooks(t)
		})
	}
}
