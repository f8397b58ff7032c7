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

func TestClosedOrdersAreReadToTheirEndOrNotAtAll(t *testing.T) {
	const orders = 120
	const withoutCursor = `{"error":[],"result":{"closed":{"O1":{"status":"closed"}},"count":120}}`
	for name, fault := range map[string]krakentest.Fault{
		"an outage":                 {Status: 502},
		"an expired cursor":         {Errors: []string{"EGeneral:Invalid arguments:cursor"}},
		"a gateway without cursors": {Body: withoutCursor},
	} {
		m := newMarket(t, nil)
		since := m.clock.Now().UnixMilli()
		for range orders {
			m.server.Place(krakentest.Order{Side: "buy", Volume: val("1"), Limit: val("1"), Status: "canceled"})
		}
		fault.Method = "ClosedOrders"
		m.server.Fail(krakentest.Fault{Method: "ClosedOrders"}) // The first page is served.
		m.server.Fail(fault)
		if got, err := m.venue.driver.Ended(m.ctx(), since); err == nil {
			t.Errorf("%s: expected an error, found %d orders", name, len(got))
		}
		m.clock.Advance(30 * time.Second)
		if got, err := m.venue.driver.Ended(m.ctx(), since); err != nil || len(got) != orders {
			t.Errorf("after %s: expected %d orders, found %d and %v", name, orders, len(got), err)
		}
		if log := strings.Join(m.server.Log(), " "); strings.Contains(log, "ofs=") {
			t.Errorf("%s: expected no deprecated offset, found %s", name, log)
		}
	}
}
