package binance_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/preflight"
	"github.com/taudaemon/taudaemon/daemon/test/venuetest"
)

func TestPercentFilterFollowsTheReferencePrice(t *testing.T) {
	for _, prices := range [][2]string{{"2150", "2000"}, {"2000", "2400"}} {
		m := newMarket(t)
		m.With(func(s *state) {
			s.SellFloor = val("0.9")
			s.Reference = val(prices[0])
			s.Average = val(prices[1])
		})
		m.do(m.order(core.Sell, "0.1", "1900"), core.Filled)
	}
}

func TestFirewallOnAnotherRequestBlocksNoExit(t *testing.T) {
	for _, request := range []string{getAccount, "GET /api/v3/time", "GET /api/v3/avgPrice"} {
		m := newMarket(t)
		m.fail(fault{Request: request, Status: 403, Lasting: true})
		m.Account(t.Context())
		m.do(m.sell(), core.Filled)
	}
}

func TestOnlyABanPausesForLongerThanAnyRateLimit(t *testing.T) {
	for status, want := range map[int]core.Result{429: core.Filled, 418: core.Rejected} {
		m := newMarket(t)
		m.fail(fault{Request: getAccount, Status: status, RetryAfter: 86_400})
		m.Account(t.Context())
		m.clock.Advance(5 * time.Minute)
		m.do(m.sell(), want)
	}
}

// If the stop counted as not found, its fill would be lost, and the exit would sell other coins.
func TestOldStopThatHasJustFilledIsListedLate(t *testing.T) {
	m := newMarket(t)
	o := m.stop()
	m.do(o, core.Pending)
	missing := fault{
		Request: "GET /api/v3/order",
		Status:  400,
		Body:    apiError(-2013, "Order does not exist."),
		Lasting: true,
	}
	m.fail(missing)
	m.query(o, core.Pending) // the open orders show it

	m.clock.Advance(time.Hour)
	m.With(func(s *state) { s.Bid = val("1890") })
	m.fail(fault{Request: "GET /api/v3/allOrders", Status: 200, Body: "[]", Lasting: true})
	m.expect(m.Cancel(t.Context(), o), core.NotFound) // the loop needs this twice, venue.ListsLag apart
	m.clock.Advance(9 * time.Second)
	m.query(o, core.NotFound)
	m.With(func(s *state) { s.Faults = nil })
	m.query(o, core.Filled, core.Fill{Qty: val("1"), Price: val("1890"), Fee: val("1.89")})
}

// preflight runs the preflight of an agent that buys qty at about 2000.
func (m *market) preflight(qty string, changes ...func(*core.Params)) preflight.Result {
	ms := m.clock.Now().UnixMilli()
	p := &core.Params{
		Capital: val("1000"), TradeQty: val(qty), Costs: guard.Costs{FeeBpsBuy: 10, FeeBpsSell: 10, SlippageBps: 20},
		Freshness: guard.FreshnessLimits{MinQuorum: 1, ToleranceBps: 50, MaxAgeMS: []int64{1000}},
	}
	for _, change := range changes {
		change(p)
	}
	quotes := []guard.Quote{{Source: "feed", Price: val("2000"), Published: ms, Received: ms}}
	return preflight.Live(m.t.Context(), preflight.Agent{Params: p, State: &core.State{}, Quotes: quotes, MS: ms},
		m.Venue)
}

func TestPreflightPassesWithoutTheKeysDescription(t *testing.T) {
	for _, status := range []int{403, 404} {
		m := newMarket(t)
		m.fail(fault{Request: "GET /sapi/v1/account/apiRestrictions", Status: status, Lasting: true})
		if r := m.preflight("0.1"); !r.Passed() || r.Summary() != "could not check permissions, withdrawals" {
			t.Errorf("status %d: want a pass with unknown permissions, got %s", status, r.Summary())
		}
		m.With(func(s *state) { s.MayTrade = false })
		m.mentions(m.preflight("0.1").Summary(), "lacks a permission")
	}
}

// The exchange stop watches the last trade, so only the daemon sees this fall.
func TestBookFallsWhileNobodyTrades(t *testing.T) {
	m := newMarket(t)
	v := m.agent()
	v.Spec += "risk: {stopLossBps: 300, exchangeStop: true}\n"
	m.With(func(s *state) { s.Last = val("2000") })
	v.Start()
	v.Until("a working stop", 30, v.Protected)
	v.Move(8500)
	v.Until("the exit", 1, v.Flat)
	m.With(func(s *state) {
		if last := s.Orders[len(s.Orders)-1]; last.Type != "LIMIT" || last.Cost != val("169.95") {
			t.Errorf("want the daemon's sell at the bid of 1699.5, got %+v", last)
		}
	})
	v.Books().Check(v.Agent)
}

func TestTinyPriceIsTradedExactlyOrNotAtAll(t *testing.T) {
	for price, want := range map[string]reason.Code{"0.00000022": reason.PriceTooSmall, "0.00000432": ""} {
		m := newMarket(t)
		bid := val(price)
		tick := val("0.00000001")
		v := m.agent()
		v.Spec += "economics: {tradeQuantity: '30000000', slippageBpsLimit: 20}\nrisk: {stopLossBps: 300}\n"
		m.With(func(s *state) {
			s.Tick = tick
			s.Step = fixed.One
			s.MaxQty = val("90000000")
			s.Depth = val("90000000")
		})
		v.Sources = func(_ context.Context, _ uint64, ms int64) []guard.Quote {
			m.With(func(s *state) {
				s.Bid = bid
				s.Ask = bid
			})
			return []guard.Quote{{Source: "feed", Price: bid, Ask: bid, Published: ms, Received: ms}}
		}
		v.Start()
		if want != "" {
			v.Tick(10)
			r := v.Report(v1alpha1.PhaseRunning)
			if r.Preflight != v1alpha1.PreflightFailed || !strings.Contains(r.PreflightFindings, string(want)) {
				t.Errorf("%s: want the preflight to fail with %s, got %s: %s",
					price, want, r.Preflight, r.PreflightFindings)
			}
			if orders := m.books().Orders; len(orders) > 0 {
				t.Errorf("%s: want no order, got %+v", price, orders)
			}
			continue
		}
		v.Until("a buy", 30, v.Holding)
		bid = val("0.00000315")
		v.Until("the exit", 1, v.Flat)
		v.Books().Check(v.Agent)
	}
}

func TestPreflightWarnsOfABookInWhichNoBuyFills(t *testing.T) {
	m := newMarket(t)
	m.With(func(s *state) { s.Ask = val("2020") })
	r := m.preflight("0.1")
	m.mentions(r.Summary(), "a buy could not fill, because the exchange asks 2,020")
	if !r.Passed() {
		t.Errorf("want only a warning, got %s", r.Summary())
	}
}

func TestDeniedStopIsGoneOnlyIfOtherOrdersExplainTheCoinsOnHold(t *testing.T) {
	const other = `{"symbol":"%s","side":"SELL","origQty":"%s","clientOrderId":"web"}`
	for name, c := range map[string]struct {
		ours, all string
		want      core.Result
	}{
		"no order":           {want: core.Ambiguous},
		"a sell of the coin": {ours: fmt.Sprintf(other, "ETHUSDT", "0.5"), want: core.NotFound},
		"another market":     {all: fmt.Sprintf(other, "ETHBTC", "1"), want: core.NotFound},
		"another coin":       {all: fmt.Sprintf(other, "SOLUSDT", "1"), want: core.Ambiguous},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMarket(t)
			o := m.stop()
			m.do(o, core.Pending)
			m.clock.Advance(time.Hour)
			m.With(func(s *state) { s.Lag = 2 * time.Hour })
			m.proxy.Add(venuetest.Edit{Request: "openOrders.*symbol=", With: "[" + c.ours + "]"})
			m.proxy.Add(venuetest.Edit{Request: "openOrders", With: "[" + c.all + "]"})
			m.query(o, c.want)
		})
	}
}

func TestDeniedBuyIsGoneOnlyIfTheHistoryLacksIt(t *testing.T) {
	m := newMarket(t)
	buy := m.order(core.Buy, "0.1", "2010")
	m.fail(fault{Request: newOrder})
	m.do(buy, core.Ambiguous)
	m.clock.Advance(time.Hour)
	m.fail(fault{Request: "GET /api/v3/allOrders", Status: 503})
	m.query(buy, core.Ambiguous)
	m.query(buy, core.NotFound)
}
