package binance_test

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// TestPublicBugReports tries what the users of other clients have reported, with our own inputs:
// freqtrade's issues 606, 1084, 4470 and 10144, ccxt's 1786, 15872 and 22859, gekko's 2518, and
// python-binance's 166 and 212. Most of them informed the venue's design, so they are no
// independent check.
func TestPublicBugReports(t *testing.T) {
	for name, run := range map[string]func(*market){
		"sell below the percent filter": func(m *market) {
			m.With(func(s *state) {
				s.SellFloor = val("0.9")
				s.Average = val("2150")
			})
			m.do(m.order(core.Sell, "0.1", "1900"), core.Filled)
		},
		"filled order does not exist yet": func(m *market) {
			m.With(func(s *state) { s.Lag = 12 * time.Second })
			m.do(m.buy(), core.Filled, bought)
			lost := m.buy()
			m.fail(fault{Request: newOrder, Executed: true})
			m.do(lost, core.Ambiguous)
			m.clock.Advance(11 * time.Second)
			m.query(lost, core.Pending)
			m.clock.Advance(time.Second)
			m.query(lost, core.Filled, bought)
		},
		"trades are listed late": func(m *market) {
			o := m.stop()
			m.do(o, core.Pending)
			m.clock.Advance(time.Minute)
			m.With(func(s *state) {
				s.Lag = 3 * time.Second
				s.Bid = val("1890")
			})
			m.query(o, core.Ambiguous)
			m.clock.Advance(3 * time.Second)
			m.query(o, core.Filled, core.Fill{Qty: val("1"), Price: val("1890"), Fee: val("1.89")})
		},
		"fee in the bought coin leaves less than a step": func(m *market) {
			m.With(func(s *state) { s.Balances["ETH"] = 0 })
			m.do(m.order(core.Buy, "0.02", "2010"), core.Filled, core.Fill{
				Qty:     val("0.02"),
				Price:   val("2000.5"),
				BaseFee: val("0.00002"),
			})
			m.do(m.order(core.Sell, "0.01998", "1990"), core.Filled)
			m.do(m.order(core.Sell, "0.00008", "1990"), core.Dust)
		},
		"BNB is the traded coin": func(m *market) {
			m.With(func(s *state) {
				s.Base = "BNB"
				s.BNBPrice = val("2000.5")
				s.Balances["BNB"] = val("1")
			})
			m.config.Pair = "BNBUSDT"
			m.config.Market = "BNB/USDT"
			m.restart()
			m.do(m.buy(), core.Filled, bought)
		},
		"BNB runs out within an order": func(m *market) {
			m.With(func(s *state) {
				s.BNBPrice = val("500")
				s.Balances["BNB"] = val("0.0003")
				s.Slice = val("0.05")
			})
			m.do(m.buy(), core.Filled, core.Fill{
				Qty:      val("0.1"),
				Price:    val("2000.5"),
				BaseFee:  val("0.00005"),
				OtherFee: val("0.100025"),
			})
		},
		"tiny price in scientific notation": func(m *market) {
			m.With(func(s *state) {
				s.Tick = val("0.00000001")
				s.Step = val("1")
				s.MinNotional = 0
				s.Bid = val("0.00000061")
				s.Ask = val("0.00000062")
				s.Depth = val("9000")
			})
			m.do(m.order(core.Buy, "4000", "0.000000639"), core.Filled, core.Fill{
				Qty:     val("4000"),
				Price:   val("0.00000062"),
				BaseFee: val("4"),
			})
		},
		"firewall responds in HTML": func(m *market) {
			m.fail(fault{Request: newOrder, Status: 403, Body: "<html>blocked</html>"})
			m.mentions(m.do(m.sell(), core.Rejected).Reason, "firewall")
			m.mentions(m.do(m.sell(), core.Rejected).Reason, "no requests until")
		},
		"restricted country": func(m *market) {
			m.fail(fault{Status: 451, Body: apiError(0, "Not available here."), Lasting: true})
			m.mentions(m.Account(m.t.Context()).Err, "country")
		},
		"cancel of an order that has just filled": func(m *market) {
			o := m.stop()
			m.do(o, core.Pending)
			m.With(func(s *state) { s.Bid = val("1890") })
			m.expect(m.Cancel(m.t.Context(), o), core.Filled, core.Fill{
				Qty:   val("1"),
				Price: val("1890"),
				Fee:   val("1.89"),
			})
		},
		"symbol without stop-limit orders": func(m *market) {
			m.With(func(s *state) { s.NoStops = true })
			m.mentions(m.do(m.stop(), core.Rejected).Reason, "no stop-limit orders")
		},
		"limit puts a sell below the minimum notional": func(m *market) {
			m.do(m.order(core.Sell, "0.0026", "1800"), core.Filled)
		},
	} {
		t.Run(name, func(t *testing.T) { run(newMarket(t)) })
	}
}

// TestOrderIsBookedWithAnEstimatedFeeIfItsTradesStayUnavailable: an unresolved order would block
// the exit.
func TestOrderIsBookedWithAnEstimatedFeeIfItsTradesStayUnavailable(t *testing.T) {
	for side, want := range map[core.Side]core.Fill{
		core.Buy:  bought,
		core.Sell: {Qty: val("0.1"), Price: val("1999.5"), Fee: val("0.19995")},
	} {
		t.Run(string(side), func(t *testing.T) {
			m := newMarket(t)
			lost := m.buy()
			if side == core.Sell {
				lost = m.order(core.Sell, "0.1", "1990")
			}
			m.With(func(s *state) {
				s.Faults = []fault{
					{Request: newOrder, Executed: true},
					{Request: "GET /api/v3/myTrades", Status: 502, Lasting: true},
				}
			})
			m.do(lost, core.Ambiguous)
			m.query(lost, core.Pending)
			m.clock.Advance(29 * time.Second)
			m.query(lost, core.Pending)
			m.clock.Advance(time.Second)
			m.mentions(m.query(lost, core.Filled, want).Reason, "estimated")
		})
	}
}
