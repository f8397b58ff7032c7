package simulation

import (
	"fmt"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/trades"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// cancelAndSell cancels the stop in the app, and at once sells qty, rounded down to the lot.
func (s *swarmWorld) cancelAndSell(t *testing.T, qty fixed.Value) {
	t.Helper()
	s.exchange.cancelStops()
	if !s.exchange.(app).sellManually(qty-qty%(fixed.One/10_000), inCents(scale(s.price, -100))) {
		t.Fatalf("want a sale of %s in the app, got a rejection", qty)
	}
	s.publish()
}

// expectPauseAfterSale checks that the agent has booked the owner's sale, and has sold no other coins.
func (s *swarmWorld) expectPauseAfterSale(t *testing.T) {
	t.Helper()
	s.expectTrueBooks(t)
	paused := must(replayed(s.ledgerDir())).Latch.ManualSale
	if coins := s.exchange.books().coins; coins < 0 || !paused || s.stopIsOpen() {
		t.Errorf("want a pause, no stop and all the owner's coins, got a pause: %t, a stop: %t, and a change of %s",
			paused, s.stopIsOpen(), coins)
	}
}

// The stop's coins have left the account at a price below its trigger, so the cancel looks like a hidden fill.
func TestSaleInTheAppJustBeforeAFallIsBooked(t *testing.T) {
	for _, venue := range []string{"kraken KCS", "binance BCS"} {
		for _, c := range []struct {
			rests   time.Duration
			fallBps int64
		}{{20 * time.Second, 550}, {47 * time.Second, 1200}} {
			t.Run(fmt.Sprint(venue, c), func(t *testing.T) {
				trial := must(parseTrial(withInitFile(venue + " stay none foreign;")))
				playTrial(t, trial, traceOutput(), func(w *swarmWorld) {
					w.timeUntil(w.stopIsOpen)
					w.stepFor(c.rests)
					w.cancelAndSell(t, w.exchange.books().coins)
					w.price = scale(w.price, -c.fallBps) / cent * cent
					w.stepFor(20 * time.Second)
					w.expectPauseAfterSale(t)
				})
			})
		}
	}
}

// Each start spends calls that the next process does not know of, so Kraken refuses its requests.
func TestSaleInTheAppIsFoundAfterARefusedRequest(t *testing.T) {
	for name, c := range map[string]struct {
		earlierStarts int
		fallsAfter    time.Duration
	}{
		"the list is refused":      {1, 2 * time.Second},
		"the balances are refused": {3, 6 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			trial := must(parseTrial(withInitFile("kraken KCS stay none foreign;")))
			playTrial(t, trial, traceOutput(), func(w *swarmWorld) {
				w.timeUntil(w.stopIsOpen)
				for range c.earlierStarts {
					w.playPhase("restart", 0)
					w.stepFor(3 * time.Second)
				}
				w.cancelAndSell(t, w.exchange.books().coins)
				w.playPhase("restart", 0)
				w.stepFor(c.fallsAfter)
				w.price = scale(w.price, -1200) / cent * cent
				w.stepFor(30 * time.Second)
				w.expectPauseAfterSale(t)
			})
		})
	}
}

// The owner has no other coins, so the sale leaves a shortfall.
func TestSaleInTheAppIsBookedAtASlowExchange(t *testing.T) {
	for _, c := range []struct{ venue, settings, delay string }{
		{"kraken KCS", "", "8s"},
		{"binance BCS", "; risk.exchangeStop=false", "2s"},
	} {
		t.Run(c.venue, func(t *testing.T) {
			trial := must(parseTrial(withInitFile(c.venue+" stay none;") + c.settings))
			playTrial(t, trial, traceOutput(), func(w *swarmWorld) {
				w.timeUntil(w.holds)
				w.stepFor(20 * time.Second)
				w.delays.set("private+public/before/" + c.delay)
				w.cancelAndSell(t, w.exchange.books().coins)
				w.stepFor(110 * time.Second)
				s := must(replayed(w.ledgerDir()))
				if got, want := s.Position.Qty+s.Remainder, w.exchange.books().coins; got != want {
					t.Errorf("want the sale booked, and %s coins left, got %s", want, got)
				}
			})
		})
	}
}

// The exchange hides the sale's cost for longer than the agent waits, and the bid rises meanwhile.
func TestSaleThatWasBookedAtTheBidIsCorrected(t *testing.T) {
	for venue, parts := range map[string]fixed.Value{"kraken KCS": 1, "binance BCS": 2} {
		t.Run(venue, func(t *testing.T) {
			trial := must(parseTrial(withInitFile(venue + " stay none foreign; nocost=150s")))
			playTrial(t, trial, traceOutput(), func(w *swarmWorld) {
				w.timeUntil(w.stopIsOpen)
				w.stepFor(20 * time.Second)
				part := w.exchange.books().coins / parts
				for range parts {
					w.cancelAndSell(t, part)
					w.price = scale(w.price, 50) / cent * cent
					w.stepFor(time.Second)
				}
				w.stepFor(140 * time.Second)
				if !must(replayed(w.ledgerDir())).Latch.ManualSale {
					t.Fatal("want the sale booked at an estimate, got no sale")
				}
				w.stepFor(time.Minute)
				w.expectPauseAfterSale(t)
				state := must(replayed(w.ledgerDir()))
				if rows := must(trades.Read(t.Context(), w.ledgerDir())).Rows; rows[0].Net != state.RealizedPnL {
					t.Errorf("want a trade with a PnL of %s, got %+v", state.RealizedPnL, rows)
				}
				w.trial.faults = nil // The swarm's own check knows of no manual sale.
			})
		})
	}
}

// The first part takes more than the owner's coins, so its shortfall is booked before the next part is sold.
func TestSaleInPartsSparesTheFewCoinsOfTheOwner(t *testing.T) {
	for _, venue := range []string{"kraken KCS", "binance BCS"} {
		for _, parts := range []fixed.Value{2, 3} {
			t.Run(fmt.Sprint(venue, " ", int(parts)), func(t *testing.T) {
				playTrial(t, must(parseTrial(withInitFile(venue+" stay none;"))), traceOutput(), func(w *swarmWorld) {
					const owners = fixed.One / 20
					w.exchange.(app).transfer(w.giveOwner(owners), owners)
					w.timeUntil(w.stopIsOpen)
					part := w.exchange.books().coins / parts
					for range parts {
						w.price = scale(w.price, -50) / cent * cent
						w.stepFor(40 * time.Second)
						w.cancelAndSell(t, part)
					}
					w.stepFor(40 * time.Second)
					w.expectPauseAfterSale(t)
				})
			})
		}
	}
}

// The first part's shortfall is booked, and a tick then finds the smaller position covered.
func TestLastPartOfASaleCompletesItLong(t *testing.T) {
	tier.Long(t)
	for _, venue := range []string{"kraken KCS", "binance BCS"} {
		for name, c := range map[string]struct {
			ownersPercent, firstPercent, lastPercent fixed.Value
			hungRequests                             int
		}{
			"a small last part":   {30, 80, 11, 0},
			"after hung requests": {30, 50, 50, 4},
			"no first shortfall":  {60, 50, 50, 4},
		} {
			t.Run(venue+" "+name, func(t *testing.T) {
				trial := must(parseTrial(withInitFile(venue+" stay none;") + "; tick.interval=5s"))
				playTrial(t, trial, traceOutput(), func(w *swarmWorld) {
					w.timeUntil(w.stopIsOpen)
					percent := w.exchange.books().coins / 100
					w.exchange.(app).transfer(w.giveOwner(c.ownersPercent*percent), c.ownersPercent*percent)
					w.stepFor(40 * time.Second)
					w.cancelAndSell(t, c.firstPercent*percent)
					w.stepFor(time.Minute)
					for range c.hungRequests {
						w.requestFaults = append(w.requestFaults, requestFault{name: "lostrequest", class: "read"})
					}
					w.timeUntil(func() bool { return len(w.requestFaults) == 0 })
					w.cancelAndSell(t, c.lastPercent*percent)
					w.stepFor(time.Minute)
					w.expectTrueBooks(t)
					if s := must(replayed(w.ledgerDir())); !s.Latch.ManualSale {
						t.Errorf("want a pause for the sale, got a position of %s", s.Position.Qty)
					}
				})
			})
		}
	}
}
