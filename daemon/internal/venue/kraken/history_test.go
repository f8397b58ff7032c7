package kraken

import (
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

// Each market reads the newest page itself. The three pages after it are older than any market's last day.
func TestMarketsOfOneKeyReadTheHistoryOnce(t *testing.T) {
	m := newMarket(t, nil)
	for range 2 * historyOrders {
		m.server.Place(krakentest.Order{Side: "buy", Volume: val("1"), Limit: val("1"), Status: "canceled"})
	}
	m.clock.Advance(72*time.Hour + time.Minute)
	key := NewKey()
	for range 2 {
		m.restart()
		m.venue.Share(key)
		m.clock.Advance(30 * time.Second) // for the rate limit
		var history venue.HistoryLister = m.venue
		got, err := history.OrdersWithHistory(m.ctx(), m.clock.Now().Add(-24*time.Hour).UnixMilli())
		if err != nil || len(got) != 0 {
			t.Fatalf("expected no order with a client order ID, found %d and %v", len(got), err)
		}
	}
	if pages := strings.Count(m.calls(), "ClosedOrders"); pages != 5 {
		t.Errorf("expected 5 pages, found %d", pages)
	}
}
