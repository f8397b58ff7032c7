package kraken

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

// TestBookFallsAndNobodyTrades lets the book fall by 10 % while the last trade stays at 2000.
func TestBookFallsAndNobodyTrades(t *testing.T) {
	for name, failure := range map[string]string{"the sources show it": "", "only the exchange shows it": "deadline"} {
		t.Run(name, func(t *testing.T) {
			d := newTrader(t, nil)
			bid := val("2000")
			sourceErr := ""
			d.Spec += "risk: {stopLossBps: 500, stopCheckInterval: 1s}\n"
			d.Sources = func(_ context.Context, _ uint64, ms int64) []guard.Quote {
				d.quote(bid+val("0.5"), val("5"), ms)
				return []guard.Quote{
					{Source: "feed", Price: bid, Ask: bid + val("1"), Published: ms, Received: ms, Err: sourceErr},
				}
			}
			d.Start()
			d.Until("a position", 10, d.Holding)
			bid = val("1800")
			sourceErr = failure
			d.server.Fail(krakentest.Fault{
				Method: "Ticker",
				Times:  -1,
				Body: fmt.Sprintf(`{"error":[],"result":{"XETHZUSD":{"b":["%s","5","5.000"],"c":["2000","1"]}}}`,
					bid),
			})
			if failure == "" {
				d.Idle(3 * time.Second)
			} else {
				d.Tick(1)
			}
			if orders := d.server.Orders(); !d.Flat() || len(orders) != 2 {
				t.Fatalf("want the position sold by the first sell, got %+v", orders)
			}
		})
	}
}

func TestRateLimitOfTheTickerPausesOnlyTheBid(t *testing.T) {
	m := newMarket(t, nil)
	m.server.Fail(krakentest.Fault{Method: "Ticker", Errors: []string{"EGeneral:Too many requests"}})
	for range 2 {
		if bid, err := m.venue.Bid(m.ctx(), val("1")); err == nil {
			t.Fatalf("expected no bid during the pause, found %s", bid)
		}
	}
	m.expectBase("during the pause", "1", "0")
	m.clock.Advance(limitedPause)
	if bid, err := m.venue.Bid(m.ctx(), val("1")); bid != val("1999") {
		t.Errorf("expected a bid of 1999 after the pause, found %s, %v", bid, err)
	}
}
