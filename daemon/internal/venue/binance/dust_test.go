package binance_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// The sizes are those of a buy of BTC for 50 USDT: 55 steps, of which the fee takes 0.055.
func TestRoundTripsLeaveLessThanOneStep(t *testing.T) {
	m := newMarket(t)
	v := m.agent()
	step := val("0.00001")
	m.With(func(s *state) {
		s.FeeInQuote = false
		s.Step = step
		s.MinQty = step
	})
	v.Move(450_000)
	v.Spec += "economics: {tradeQuantity: '0.00055'}\nrisk: {stopLossBps: 300, exchangeStop: true}\n"
	v.Start()
	for trip := range tier.Size(t, 3, 100) {
		v.Until("a working stop", 30, v.Protected)
		v.Until("a flat position", 30, v.Flat)
		if trip == 1 {
			v.Restart()
		}
		b := m.books()
		s := v.State()
		if b.Base >= step || s.Remainder != b.Base || s.RealizedPnL != b.Quote-val("1000") {
			t.Fatalf("trade %d: want less than a step, and the exchange's %s and %s, got %s and a PnL of %s",
				trip, b.Base, b.Quote, s.Remainder, s.RealizedPnL)
		}
	}
	v.CheckReplay()
}

func TestRoundTripsLeaveLessThanOneStepLong(t *testing.T) {
	tier.Long(t)
	TestRoundTripsLeaveLessThanOneStep(t)
}

func TestConversionOfSmallBalancesSellsNothing(t *testing.T) {
	m := newMarket(t)
	v := m.agent()
	m.With(func(s *state) {
		s.FeeInQuote = false
		s.Step = val("0.001")
		s.Balances["ETH"] = 0
	})
	v.Spec += "risk: {stopLossBps: 300, exchangeStop: true, maxPositionTicks: 20}\n"
	v.Start()
	v.Until("a working stop", 30, v.Protected)
	bought := v.State().Tick
	m.With(func(s *state) { s.Balances["ETH"] = val("0.099") }) // all that the stop does not hold
	v.Until("a flat position", 30, v.Flat)
	v.Tick(3)
	if s := v.State(); s.Remainder != 0 || s.Quarantine.Active || len(v.Anomalies(bought)) > 0 {
		t.Errorf("want no remainder and no anomaly, got %s and %v", s.Remainder, v.Anomalies(bought))
	}
	v.CheckReplay()
}
