package simulation

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// slide calls step with -20 basis points each second, for 100 s.
func (w *world) slide(step func(bps int64)) {
	for range 100 {
		step(-20)
		w.pass(time.Second)
	}
}

func (w *world) moveVenue(bps int64) { w.basis += bps }

// kill ends the daemon for good.
func (w *world) kill() {
	w.finished = true
	w.crash(false)
}

func deepWick(w *world) {
	w.basis = -8700
	w.pass(13 * time.Second)
	w.basis = 0
	w.pass(time.Minute)
}

// TestMarks reserves all of maxLossPerDay for a position, with a stop of 2 % and hourly ticks. No
// disruption may then cost more than that amount.
func TestMarks(t *testing.T) {
	for _, c := range []struct {
		name, traits string
		disruption   func(*world)
		kept         bool
	}{
		{name: "the market slides", disruption: func(w *world) { w.slide(w.move) }},
		{name: "it slides with the sources 0.6 % apart", disruption: func(w *world) {
			w.apart = 57
			w.slide(w.move)
		}},
		{name: "it slides and one reading fails", disruption: func(w *world) {
			w.until[noQuorum] = time.Now().Add(12 * time.Second)
			w.slide(w.move)
		}},
		// At the full speed, a bid that needs a second reading can pass from above the stop to
		// below the floor.
		{name: "it slides and no source responds", disruption: func(w *world) {
			w.firstSource = "down"
			w.until[noQuorum] = time.Now().Add(time.Hour)
			w.slide(func(bps int64) { w.move(bps * 3 / 4) })
		}},
		{
			name:       "only the venue slides",
			disruption: func(w *world) { w.slide(func(bps int64) { w.moveVenue(bps * 3 / 4) }) },
		},
		{
			name:       "only the venue slides, with an exchange stop",
			traits:     "stop",
			disruption: func(w *world) { w.slide(w.moveVenue) },
		},
		{name: "only the venue slides, and responds slowly", disruption: func(w *world) {
			w.delays.set("private+public/before/1.2s")
			w.slide(func(bps int64) { w.moveVenue(bps / 4) })
		}},
		{name: "it slides, and everything responds more slowly than a reading waits", disruption: func(w *world) {
			w.delays.set("private+public/before/1s")
			w.delays.set("sources/before/2s")
			w.slide(func(bps int64) { w.move(bps / 4) })
		}},
		{name: "the clock is an hour ahead for 15 s", kept: true, disruption: func(w *world) {
			w.clockError.Store(int64(time.Hour))
			w.pass(15 * time.Second)
			w.clockError.Store(0)
			w.pass(time.Minute)
		}},
		{name: "the venue has a wick of 87 %", disruption: deepWick, kept: true},
		{name: "the wick meets an exchange stop", traits: "stop", disruption: deepWick},
		{name: "it slides and the daemon is dead", traits: "stop", disruption: func(w *world) {
			w.kill()
			w.slide(w.move)
		}},
		{
			name:   "the market takes only cancels at a flatten, and then the daemon dies",
			traits: "stop cluster",
			disruption: func(w *world) {
				w.until[closed] = time.Now().Add(30 * time.Second)
				w.operate("flatten")
				w.pass(25 * time.Second)
				w.kill()
				w.pass(10 * time.Second)
				w.slide(w.move)
			},
		},
	} {
		for _, venue := range []string{"kraken", "binance"} {
			if !tier.Runs(t, venue == "binance") {
				continue
			}
			t.Run(c.name+" on "+venue, func(t *testing.T) {
				const capital = 202 * fixed.One
				const bound = 8 * fixed.One
				var loss fixed.Value
				var kept bool
				r := runWith(t, must(parse(venue+" 1h allin "+c.traits+": hold")), nil, func(w *world) {
					w.pass(time.Second)
					c.disruption(w)
					b := w.exchange.books()
					loss = -b.cash - must(b.coins.Mul(scale(w.price, w.basis), fixed.Floor))
					kept = w.holding()
				})
				t.Logf("of 1,000: lost %d, with a bound of %d", loss*1000/capital, bound*1000/capital)
				if r.failure != nil || loss > bound || kept != c.kept {
					t.Errorf("expected a loss of at most %s and kept=%t, found %s, kept=%t and %v",
						bound, c.kept, loss, kept, r.failure)
				}
			})
		}
	}
}

func TestMarksLong(t *testing.T) {
	tier.Long(t)
	TestMarks(t)
}
