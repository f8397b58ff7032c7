package binance_test

import (
	"fmt"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/test/fake/binancetest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// addOrders gives the account that many filled orders, and returns their Unix time in milliseconds.
func (m *market) addOrders(count int) int64 {
	start := m.clock.Now().UnixMilli()
	m.With(func(s *state) {
		for i := range count {
			id := fmt.Sprintf("%032x", i)
			s.Orders = append(s.Orders, &binancetest.Order{ClientID: id, Status: "FILLED", Time: start})
		}
	})
	return start
}

// One order lies between the oldest page and the newest.
func TestOrdersSinceContinuesAfterAFullPage(t *testing.T) {
	const count = 2001
	m := newMarket(t)
	if got, err := m.OrdersSince(t.Context(), m.addOrders(count)); err != nil || len(got) != count {
		t.Errorf("want %d orders, got %d and %v", count, len(got), err)
	}
}

// One call reads at most 21 pages of 1000 orders.
func TestOrdersSinceResumesALongList(t *testing.T) {
	tier.Full(t)
	const count = 22_500
	m := newMarket(t)
	start := m.addOrders(count)
	if got, err := m.OrdersSince(t.Context(), start); err == nil {
		t.Fatalf("the first call: want an error, got %d orders", len(got))
	}
	if got, err := m.OrdersSince(t.Context(), start); err != nil || len(got) != count {
		t.Errorf("the second call: want %d orders, got %d and %v", count, len(got), err)
	}
}
