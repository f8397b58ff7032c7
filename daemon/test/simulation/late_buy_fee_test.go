package simulation

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/test/fake/binancetest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

// expectTrueBooks compares the ledger's coins and cash with the exchange's.
func (s *swarmWorld) expectTrueBooks(t *testing.T) {
	t.Helper()
	b := s.exchange.books()
	state, err := replayed(s.ledgerDir())
	if err != nil {
		t.Fatal(err)
	}
	coins := state.Position.Qty + state.Remainder
	cash := state.Cash - state.Capital
	if max(coins-b.coins, b.coins-coins) > fixed.One/100_000_000 || max(cash-b.cash, b.cash-cash) > cent {
		t.Errorf("want %s coins and a cash flow of %s, got %s and %s", b.coins, b.cash, coins, cash)
	}
}

func TestLateBuyWithAFeeInCoinsGetsItsStop(t *testing.T) {
	for _, c := range []struct{ name, trial, events string }{
		{"Kraken", "kraken KCS stay none foreign;", "oldstatus=60s"},
		{"Binance", "binance BCS stay none foreign;", "reset=order lag=60s"},
		{"Binance without other coins", "binance BCS stay none;", "reset=order lag=8s"},
	} {
		t.Run(c.name, func(t *testing.T) {
			playTrial(t, must(parseTrial(withInitFile(c.trial))), traceOutput(), func(w *swarmWorld) {
				switch x := w.exchange.(type) {
				case kraken:
					x.Change(func(r *krakentest.Rules) { r.FeeInCoins = true })
				case binance:
					x.With(func(s *binancetest.State) { s.FeeInQuote = false })
				}
				for _, e := range must(parse("kraken 1m: " + c.events)).events {
					kindOf(e.name).apply(w.world, e.arg)
				}
				w.timeUntil(w.holds)
				took := w.timeUntil(w.stopIsOpen)
				t.Logf("the stop rests after %v", took)
				if took > 3*time.Second {
					t.Errorf("want the stop within 3s, got it after %v", took)
				}
				w.stepFor(90 * time.Second)
				w.expectTrueBooks(t)
				if state := must(replayed(w.ledgerDir())); len(state.Estimates()) > 0 {
					t.Errorf("want a corrected cost, got %+v", state.Estimates())
				}
			})
		})
	}
}
