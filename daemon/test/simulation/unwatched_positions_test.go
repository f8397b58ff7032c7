package simulation

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Each daemon holds a position with daily ticks. It is down for ten minutes, unless another pod takes over.
func TestAuditFindsOnlyAPositionThatNothingGuarded(t *testing.T) {
	stayDown := func(w *world, meanwhile func()) {
		w.until[dead] = time.Now().Add(10 * time.Minute)
		w.stop()
		w.sleep(time.Minute)
		meanwhile()
		w.sleep(time.Until(w.until[dead]))
		w.hindered = time.Now()
	}
	upgrade := func(w *world) { stayDown(w, func() {}) }
	for _, c := range []struct {
		name, traits string
		act          func(*world)
		wantMinutes  int64
	}{
		{"an upgrade with a resting stop", " stop", upgrade, 0},
		{"an upgrade without one", "", upgrade, 10},
		{"a cancelled stop", " stop", func(w *world) { stayDown(w, w.exchange.cancelStops) }, 10},
		{"a cancel while the daemon runs", " stop", func(w *world) { w.exchange.cancelStops() }, 0},
		{"a failover with a resting stop", " stop cluster", func(w *world) { w.apply(event{name: "takeover"}) }, 0},
	} {
		for _, venue := range []string{"kraken", "binance"} {
			runWith(t, must(parse(venue+" 24h"+c.traits+": hold wait=5m")), nil, func(w *world) {
				c.act(w)
				w.pass(5 * time.Minute)
				got := must(auditLedger(w.ledgerDir())).Money.Unwatched
				if minutes := got.WorstHourMS / 60_000; minutes != c.wantMinutes || !w.holding() {
					t.Errorf("%s at %s: want the position, and %d unwatched minutes, got %t and %+v",
						c.name, venue, c.wantMinutes, w.holding(), got)
				}
			})
		}
	}
}

// The owner lowers the stop order while the daemon is down, and ends the trade by raising it above the price.
func TestAuditDoesNotCountAnEditedStopThatHasFilled(t *testing.T) {
	for _, venue := range []string{"kraken", "binance"} {
		runWith(t, must(parse(venue+" 24h stop: hold wait=5m")), nil, func(w *world) {
			orders := w.exchange.(interface {
				amendStops(func(_, _, _ *fixed.Value))
			})
			w.until[dead] = time.Now().Add(10 * time.Minute)
			w.stop()
			orders.amendStops(func(_, trigger, _ *fixed.Value) { *trigger /= 2 })
			w.sleep(9 * time.Minute)
			orders.amendStops(func(_, trigger, _ *fixed.Value) { *trigger = inCents(scale(w.price, -10)) })
			w.move(-50)
			w.sleep(time.Until(w.until[dead]))
			w.hindered = time.Now()
			w.pass(5 * time.Minute)
			if got := must(auditLedger(w.ledgerDir())).Money.Unwatched; got.WorstHourMS < 9*60_000 || w.holding() {
				t.Errorf("%s: want a sale after ten unwatched minutes, got the position %t and %+v",
					venue, w.holding(), got)
			}
		})
	}
}
