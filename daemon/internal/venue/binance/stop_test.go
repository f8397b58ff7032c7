package binance_test

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

func TestStopIsKeptWhileOrdersArePaused(t *testing.T) {
	m := newMarket(t)
	o := m.stop()
	m.do(o, core.Pending)
	m.fail(fault{Request: newOrder, Status: 403})
	m.do(m.sell(), core.Rejected)
	m.mentions(m.expect(m.Cancel(t.Context(), o), core.Pending).Reason, "rate limited")
	m.clock.Advance(10 * time.Second)
	m.expect(m.Cancel(t.Context(), o), core.Cancelled)
}

func TestPriceBandRaisesAStopsLimitAtMostToItsTrigger(t *testing.T) {
	m := newMarket(t)
	m.With(func(s *state) {
		s.SellFloor = val("0.96")
		s.Average = val("2000")
	})
	m.mentions(m.do(m.stop(), core.Rejected).Reason, "PERCENT_PRICE_BY_SIDE")
	m.With(func(s *state) { s.SellFloor = val("0.92") })
	m.clock.Advance(time.Minute)
	m.do(m.stop(), core.Pending)
	m.With(func(s *state) {
		got := s.Orders[0]
		if got.Type != "STOP_LOSS_LIMIT" || got.Trigger != val("1900") || got.Price != val("1841.84") {
			t.Errorf("want a stop at 1900 with a limit of 1841.84, got %+v", got)
		}
	})
}

func TestExpiredSellNamesItsCause(t *testing.T) {
	m := newMarket(t)
	m.mentions(m.do(m.order(core.Sell, "0.1", "2100"), core.Cancelled).Reason, "expired: UNFILLED_IOC_QUANTITY_EXPIRED")
}

func TestPreflightValidatesTheStop(t *testing.T) {
	for name, c := range map[string]struct {
		qty     string
		stopBps int64
		change  func(*state)
		want    string
	}{
		"within the band":     {"0.1", 800, func(*state) {}, "every check passed"},
		"beyond the band":     {"0.1", 1000, func(*state) {}, "the exchange allows 991"},
		"a higher average":    {"0.1", 800, func(s *state) { s.Average = val("2100") }, "PERCENT_PRICE_BY_SIDE"},
		"no stop-limit order": {"0.1", 800, func(s *state) { s.NoStops = true }, "no stop-limit orders"},
		"too small":           {"0.0026", 800, func(*state) {}, "below the exchange's minimum order"},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMarket(t)
			m.With(func(s *state) {
				s.SellFloor = val("0.9")
				s.Balances["ETH"] = 0
				c.change(s)
			})
			got := m.preflight(c.qty, func(p *core.Params) {
				p.Risk.Stops.LossBps = c.stopBps
				p.Risk.MaxDrawdownBps = 5000
				p.StopStepBps = 100
				p.EmergencySlippageBps = 200
			})
			m.mentions(got.Summary(), c.want)
			if want := name == "within the band"; got.Passed() != want {
				t.Errorf("want passed to be %t, got %+v", want, got)
			}
		})
	}
}

func TestNothingIsBoughtOnceTheBandRulesOutItsStop(t *testing.T) {
	m := newMarket(t)
	v := m.agent()
	v.Spec += "risk: {stopLossBps: 1000, exchangeStop: true}\n"
	v.Start()
	v.Tick(1) // the preflight passes
	m.With(func(s *state) { s.SellFloor = val("0.9") })
	m.clock.Advance(time.Minute)
	v.Tick(6)
	orders := m.books().Orders
	got := v.LastTick().Blocked
	if len(orders) > 0 || got != reason.StopTooWide {
		t.Errorf("want no order because of %s, got %+v and %q", reason.StopTooWide, orders, got)
	}
}
