package binance_test

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
)

func TestBalancesAreReadAgainAfterASubmissionWhoseResponseIsLost(t *testing.T) {
	m := newMarket(t)
	if got := m.Account(t.Context()); got.Base != val("1") {
		t.Fatalf("want 1 ETH before the sell, got %+v", got)
	}
	m.fail(fault{Request: newOrder, Executed: true})
	m.do(m.sell(), core.Ambiguous)
	if got := m.Account(t.Context()); got.Base != val("0.9") {
		t.Errorf("want 0.9 ETH after the sell, got %+v", got)
	}
}

func TestOrdersSinceTakesATimeOnOurClock(t *testing.T) {
	for name, skew := range map[string]time.Duration{
		"the exchange is ahead":  time.Minute,
		"the exchange is behind": -time.Minute,
	} {
		t.Run(name, func(t *testing.T) {
			m := newMarket(t)
			m.With(func(s *state) { s.Skew = skew })
			m.do(m.sell(), core.Filled)
			m.clock.Advance(time.Second)
			since := m.clock.Now().UnixMilli()
			later := m.sell()
			m.do(later, core.Filled)

			got, err := m.OrdersSince(t.Context(), since)
			if err != nil || len(got) != 1 || got[0].ID != later.ID {
				t.Errorf("want only the order %s, got %v, %v", later.ID, got, err)
			}
		})
	}
}
