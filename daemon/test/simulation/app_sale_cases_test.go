package simulation

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

func expectBookedAppSale(t *testing.T, line string) {
	t.Helper()
	v := runLine(t, line)
	if found := v.failure(); found != nil || !slices.Contains(v.judged, booksASaleInTheApp) {
		t.Errorf("want a booked sale, got %v and %q\n%s", found, v.judged, must(parseTrial(line)).command())
	}
}

func TestSaleInTheAppIsBooked(t *testing.T) {
	for _, trial := range []string{
		"kraken KCS sag none foreign; appsale=restart/2s/100/4s",
		"kraken KCS sag none foreign; appsale=resting/29s/100/4s",
		"kraken KCS sag none foreign; appsale=fresh/7s/100/4s", // The start has used up the rate limit.
		"kraken KCS sag flatten foreign; appsale=resting/13s/100/4s",
		"kraken KCS sag none foreign; appsale=resting/13s/100/9s nocost=20s",
		"kraken KCS sag none foreign; appsale=resting/13s/100/14s lag=8s",
		"kraken KCS sag none foreign; appsale=resting/90s/100/4s unheld",
		"kraken KCS sag none foreign; appsale=resting/13s/100/150s nocost=1h",
		"kraken KCS sag none foreign; appsale=resting/4s/100/9s/convert",
		"kraken KCS sag none foreign; appsale=down/4s/100/9s/convert",
		"kraken KCS sag none foreign; appsale=resting/4s/50/9s",
		"binance BCS sag none foreign; appsale=resting/4s/100/4s/convert",
		"binance BCS sag flatten foreign; appsale=restart/29s/50/4s/convert",
		"binance BCS sag flat foreign; appsale=crash/7s/92/4s",
		"binance BCS sag none foreign; appsale=resting/13s/100/3s",
	} {
		expectBookedAppSale(t, withInitFile(trial))
	}
	// After the crash, the search for a fallback exit leaves no room for the list.
	expectBookedAppSale(t, "kraken awt sag flatten foreign; appsale=down/2s/99/4s; risk.stopLossBps=1000; "+
		"tick.interval=15s")
	// The price falls by a fifth before the conversion is booked.
	expectBookedAppSale(t, "kraken p sag none; appsale=resting/0s/50/4s/convert; risk.stopLossBps=1900")
}

func TestExitAtTheRateLimitSparesTheOwnersCoins(t *testing.T) {
	for _, trial := range []string{
		// The cancel of the new stop leaves one call, and the list has to wait.
		"kraken SC sag flatten foreign; appsale=recancel/29s/100/9s; risk.stopLossBps=3000; tick.interval=15s",
		// A tick learns of the cancel, and would sell at once.
		"kraken aaw sag flatten second foreign; appsale=fresh/7s/100/4s; risk.stopLossBps=100; tick.interval=100ms",
	} {
		expectBookedAppSale(t, trial)
	}
}

// The second cancel comes when the rate limit is nearly used up, and the price falls 4 s after the sale.
func TestThirdStopSparesTheOwnersCoins(t *testing.T) {
	for _, trial := range []string{
		"kraken p sag none foreign; appsale=recancel/13s/100/4s; risk.stopLossBps=300",
		"kraken p sag none second foreign; appsale=recancel/7s/108/4s; risk.stopLossBps=500; tick.interval=5s",
		"kraken p sag none foreign; appsale=recancel/2s/108/4s; risk.stopLossBps=200; tick.interval=100ms",
	} {
		expectBookedAppSale(t, trial)
	}
}

// The owner cancels each new stop at once, and sells nothing. So the rate limit never has room to spare.
func TestWaitForRoomIsShortAndDelaysNoExit(t *testing.T) {
	for cancels := 1; cancels <= 4; cancels++ {
		trial := must(parseTrial(withInitFile("kraken KCS stay none foreign;")))
		playTrial(t, trial, traceOutput(), func(w *swarmWorld) {
			w.timeUntil(w.stopIsOpen)
			for range cancels {
				w.exchange.cancelStops()
				// A query finds the cancel within 10 s, and the wait takes at most 15 s.
				if took := w.timeUntil(w.stopIsOpen); took > 26*time.Second {
					t.Errorf("%d cancels: want a new stop within 26s, got %v", cancels, took)
				}
			}
			w.exchange.cancelStops()
			w.stepFor(11 * time.Second)
			if w.stopIsOpen() {
				t.Fatalf("%d cancels: want the new stop to wait", cancels)
			}
			w.price = scale(w.price, -1200) / cent * cent
			if took := w.timeUntil(func() bool { return !w.holds() }); took > 2*time.Second {
				t.Errorf("%d cancels: want the position sold within 2s, got %v", cancels, took)
			}
		})
	}
}

// Kraken's rate limit decides how often the balance is read, so each second since the cancel is a case of its own.
func TestSaleInTheAppIsFoundWithinFourSecondsLong(t *testing.T) {
	tier.Long(t)
	for _, interval := range []string{"5s", "24h"} {
		for delay := 0; delay < 130; delay += 3 {
			trial := fmt.Sprintf("kraken KCS sag none foreign; appsale=resting/%ds/100/4s", delay)
			if tier.InQuarter(t, trial+interval) {
				expectBookedAppSale(t, withInitFile(trial)+"; tick.interval="+interval)
			}
		}
	}
}

// The owner turns coins into cash without an order in the list, and an exit follows at the rate limit.
func TestExitWaitsOnlyBrieflyForTheList(t *testing.T) {
	trial := must(parseTrial(withInitFile("kraken KCS stay none foreign;")))
	playTrial(t, trial, traceOutput(), func(w *swarmWorld) {
		w.timeUntil(w.stopIsOpen)
		w.exchange.cancelStops()
		w.stepFor(30 * time.Second)
		qty := w.exchange.books().coins
		w.exchange.(app).transfer(w.giveOwner(-qty), -qty)
		w.exchange.(app).transfer("ZUSD", 100*fixed.One)
		w.stepFor(time.Second)
		w.requestExit("flatten")
		w.timeUntil(func() bool { return !w.stopIsOpen() })
		if took := w.timeUntil(func() bool { return !w.holds() }); took > 8*time.Second {
			t.Errorf("want the position sold within 8s of the stop's cancel, got %v", took)
		}
	})
}

func TestWatchAfterACancelDelaysNoExit(t *testing.T) {
	for _, venue := range []string{"kraken KCS", "binance BCS"} {
		for _, withdraws := range []bool{false, true} {
			trial := must(parseTrial(withInitFile(venue + " stay none foreign;")))
			playTrial(t, trial, traceOutput(), func(w *swarmWorld) {
				w.timeUntil(w.stopIsOpen)
				w.exchange.cancelStops()
				w.stepFor(time.Minute)
				if withdraws {
					qty := w.exchange.books().coins
					asset := w.giveOwner(-qty)
					w.exchange.(app).transfer(asset, -qty)
				}
				w.stepFor(9 * time.Second)
				w.price = scale(w.price, -1200) / cent * cent
				took := w.timeUntil(func() bool { return !w.holds() })
				if coins := w.exchange.books().coins; took > 2*time.Second || coins < 0 || coins > fixed.One/1000 {
					t.Errorf("%s, with a withdrawal %t: want the position sold within 2s, got %s coins after %v",
						venue, withdraws, coins, took)
				}
			})
		}
	}
}

// The balances show the first fill of the owner's limit order as a conversion. The list later has the whole order.
func TestOrderThatFillsInPartsIsBookedOnce(t *testing.T) {
	trial := must(parseTrial(withInitFile("kraken KCS stay none foreign;")))
	playTrial(t, trial, traceOutput(), func(w *swarmWorld) {
		w.timeUntil(w.stopIsOpen)
		w.stepFor(time.Minute)
		w.exchange.cancelStops()
		price := w.price
		w.depth = fixed.MustParse("0.04")
		w.publish()
		w.exchange.(app).sellManually(2*w.depth, inCents(scale(price, -10)))
		for _, bps := range []int64{-50, 0} { // The second half fills when the price returns.
			w.price = inCents(scale(price, bps))
			w.publish()
			w.stepFor(time.Minute)
			if want, got := w.exchange.books().coins, must(replayed(w.ledgerDir())).Position.Qty; got != want {
				t.Errorf("at %d bps: want a position of %s, got %s", bps, want, got)
			}
		}
	})
}
