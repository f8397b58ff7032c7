package simulation

import (
	"fmt"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// The exchange closes its market, cancels its orders, multiplies the coins, and reopens at another price.
func TestSplitEndsThePositionWithoutASaleLong(t *testing.T) {
	tier.Long(t)
	for _, c := range []struct {
		coins, price fixed.Value // the factor of the coins, and the divisor of the price
		split        bool
	}{{10, 10, true}, {2, 2, true}, {100, 110, true}, {1, 10, false}, {10, 2, false}, {2, 10, false}} {
		for _, setUp := range []string{
			"kraken KCS stay none foreign;", "binance BCS stay none;", "binance BCS stay none foreign;",
		} {
			for _, interval := range []string{"5s", "24h"} {
				if !tier.InQuarter(t, fmt.Sprint(c, setUp, interval)) {
					continue
				}
				trial := must(parseTrial(withInitFile(setUp) + "; tick.interval=" + interval))
				playTrial(t, trial, traceOutput(), func(w *swarmWorld) {
					w.timeUntil(w.stopIsOpen)
					w.stepFor(30 * time.Second)
					w.splitCoin(c.coins, c.price)
					state := must(replayed(w.ledgerDir()))
					sold := w.exchange.books().coins < fixed.One/1000
					lost := state.RealizedPnL < -state.Capital/20
					got := fmt.Sprintf("sold=%t paused=%t loss=%t", sold, state.Latch.Split, lost)
					want := fmt.Sprintf("sold=%t paused=%t loss=%t", !c.split, c.split, !c.split)
					if got != want || state.Position.Qty != 0 || w.stopIsOpen() {
						t.Errorf("%s %s %+v: want %s, got %s with a position of %s",
							setUp, interval, c, want, got, state.Position.Qty)
					}
				})
			}
		}
	}
}

func (s *swarmWorld) splitCoin(coins, price fixed.Value) {
	x := s.exchange.(app)
	s.apply(event{string(closed), "90s"})
	s.stepFor(5 * time.Second)
	x.cancelStops()
	s.stepFor(30 * time.Second)
	asset := s.giveOwner(0)
	more := x.balance(asset) * (coins - 1)
	x.transfer(asset, more)
	s.giveOwner(more)
	s.stepFor(30 * time.Second)
	s.price = inCents(s.price / price)
	s.stepFor(2 * time.Minute)
}

// The price has halved above a wide stop, and the owner doubles the account's coins.
func TestCoinsThatTheOwnerAddsInACrashAreNoSplit(t *testing.T) {
	for name, add := range map[string]func(w *swarmWorld, qty fixed.Value){
		"a deposit": func(w *swarmWorld, qty fixed.Value) { w.exchange.(app).transfer(w.giveOwner(qty), qty) },
		"a buy after a cancel": func(w *swarmWorld, qty fixed.Value) {
			w.exchange.cancelStops()
			w.exchange.(app).buyManually(qty)
		},
	} {
		line := withInitFile("kraken KCS stay none;") +
			"; tick.interval=5s; risk.stopLossBps=6000; risk.maxDrawdownBps=9000"
		playTrial(t, must(parseTrial(line)), traceOutput(), func(w *swarmWorld) {
			w.timeUntil(w.stopIsOpen)
			w.price = inCents(w.price / 2)
			w.stepFor(time.Minute)
			held := w.exchange.books().coins
			add(w, held)
			w.stepFor(time.Minute)
			if got := must(replayed(w.ledgerDir())).Position.Qty; got != held || !w.stopIsOpen() {
				t.Errorf("%s: want a position of %s with its stop, got %s", name, held, got)
			}
		})
	}
}
