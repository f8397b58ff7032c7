package binance_test

import (
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/binance"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/fake/binancetest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

var bought = core.Fill{Qty: val("0.1"), Price: val("2000.5"), BaseFee: val("0.0001")}

func TestOrderIsNeverExecutedAfterItsExpiry(t *testing.T) {
	for _, skew := range []time.Duration{-time.Hour, 0, 30 * time.Second} {
		m := newMarket(t)
		m.With(func(s *state) { s.Skew = skew })
		m.fail(fault{Request: newOrder, Delay: 5 * time.Second})
		m.do(m.buy(), core.Filled, bought)
		m.fail(fault{Request: newOrder, Delay: 5*time.Second + time.Millisecond})
		if got := m.do(m.buy(), core.Rejected); !got.Transient {
			t.Errorf("skew %v: want a transient rejection, got %+v", skew, got)
		}
		late := m.buy()
		m.clock.Advance(4900 * time.Millisecond)
		m.mentions(m.do(late, core.Rejected).Reason, "not sent")
		if n := m.requests(newOrder); n != 2 {
			t.Errorf("skew %v: want 2 submissions, got %d", skew, n)
		}
	}
}

func TestClockIsCorrectedWithoutTheTimeEndpoint(t *testing.T) {
	m := newMarket(t)
	m.Account(t.Context())
	m.fail(fault{Request: "GET /api/v3/time", Status: 502, Lasting: true})
	m.With(func(s *state) { s.Skew = time.Minute })
	m.do(m.sell(), core.Rejected)
	m.do(m.sell(), core.Filled)
}

func TestUnknownStatusIsQueriedAndNeverResubmitted(t *testing.T) {
	for name, f := range map[string]fault{
		"cut":               {},
		"5xx":               {Status: 503, Body: apiError(-2010, "Market is closed.")},
		"-1007":             {Status: 408, Body: apiError(-1007, "Timeout waiting for response from backend server.")},
		"undocumented code": {Status: 400, Body: apiError(-7777, "Desk is closed")},
		"echoed key":        {Status: 400, Body: apiError(-7777, "Bad "+testKey)},
		"redirect":          {Status: 307},
		"no order":          {Status: 200, Body: "null"},
		"no JSON":           {Status: 200, Body: testKey},
	} {
		for _, f.Executed = range []bool{false, true} {
			t.Run(fmt.Sprint(name, "/", f.Executed), func(t *testing.T) {
				m := newMarket(t)
				o := m.buy()
				f.Request = newOrder
				o.Resend = true
				m.fail(f)
				if why := m.do(o, core.Ambiguous).Reason; strings.Contains(why, testKey) {
					t.Errorf("want no key in %q", why)
				}
				if f.Executed {
					m.do(o, core.Filled, bought)
				} else {
					m.do(o, core.Pending)
					m.clock.Advance(15 * time.Second)
					m.query(o, core.NotFound)
				}
				if n := m.requests(newOrder); n != 1 {
					t.Errorf("want 1 submission, got %d", n)
				}
			})
		}
	}
}

func TestRateLimitSuspendsEveryRequest(t *testing.T) {
	for _, status := range []int{429, 418} {
		m := newMarket(t)
		m.fail(fault{Request: getAccount, Status: status, RetryAfter: 120})
		m.mentions(m.Account(t.Context()).Err, fmt.Sprint(status))
		before := m.requests("")
		m.clock.Advance(119 * time.Second)
		got := m.do(m.sell(), core.Rejected)
		if !got.Transient || !m.Account(t.Context()).SellsRejected || m.requests("") != before {
			t.Errorf("status %d: want a transient rejection and no request, got %+v and %d",
				status, got, m.requests("")-before)
		}
		m.clock.Advance(time.Second)
		m.do(m.sell(), core.Filled)
	}
}

func TestRequestWeightIsKeptForAnExit(t *testing.T) {
	m := newMarket(t)
	m.Account(t.Context())
	m.With(func(s *state) { s.Weight = 5000 })
	m.do(m.sell(), core.Filled)
	m.mentions(m.Account(t.Context()).Err, "kept for exits")
	m.mentions(m.do(m.buy(), core.Rejected).Reason, "kept for exits")
	if _, err := m.Bid(t.Context(), val("1")); err == nil || m.Account(t.Context()).SellsRejected {
		t.Errorf("want no bid, and sells allowed, got the error %v", err)
	}
	m.do(m.sell(), core.Filled)
	m.clock.Advance(time.Minute)
	m.do(m.buy(), core.Filled)
}

func TestFiltersAreReadEveryMinuteAndAfterARejection(t *testing.T) {
	m := newMarket(t)
	m.Account(t.Context())
	m.With(func(s *state) { s.Tick = val("7") })
	if got := m.do(m.sell(), core.Rejected); !got.Transient || !strings.Contains(got.Reason, "PRICE_FILTER") {
		t.Errorf("want a transient rejection by PRICE_FILTER, got %+v", got)
	}
	m.do(m.sell(), core.Filled)
	m.With(func(s *state) { s.Status = "BREAK" })
	m.clock.Advance(time.Minute)
	if a := m.Account(t.Context()); a.MarketStatus != "break" || !a.SellsRejected || a.Err != "" {
		t.Errorf("want the status break, got %+v", a)
	}
}

func TestSelfTradePreventionEndsAnOrder(t *testing.T) {
	m := newMarket(t)
	m.With(func(s *state) {
		s.OwnOrder = true
		s.AheadOfOwn = val("0.04")
	})
	m.mentions(m.do(m.buy(), core.Partial, core.Fill{
		Qty:     val("0.04"),
		Price:   val("2000.5"),
		BaseFee: val("0.00004"),
	}).Reason, "this account")
}

func TestFeeInBNBIsValuedInQuote(t *testing.T) {
	m := newMarket(t)
	m.With(func(s *state) {
		s.BNBPrice = val("500")
		s.Balances["BNB"] = val("1")
	})
	want := core.Fill{Qty: val("0.1"), Price: val("2000.5"), OtherFee: val("0.20005")}
	m.do(m.buy(), core.Filled, want)
	m.Account(t.Context())
	m.fail(fault{Request: "GET /api/v3/ticker/bookTicker", Status: 502})
	m.do(m.buy(), core.Filled, want)
}

func TestCancelledStopIsFoundUnderItsNewID(t *testing.T) {
	m := newMarket(t)
	o := m.stop()
	m.do(o, core.Pending)
	if a := m.Account(t.Context()); a.Base != val("1") || a.Held != 0 {
		t.Errorf("want the stop's coins available, got %+v", a)
	}
	m.expect(m.Cancel(t.Context(), o), core.Cancelled)
	m.restart()
	m.query(o, core.Cancelled)

	o = m.stop()
	m.do(o, core.Pending)
	m.With(func(s *state) {
		s.Orders[1].Status = "CANCELED"
		s.Orders[1].ClientID = "web_1"
	})
	m.query(o, core.Cancelled)

	m.With(func(s *state) { s.Bid = val("1899") })
	if got := m.do(m.stop(), core.Rejected); !got.WouldTrigger {
		t.Errorf("want a stop that would trigger, got %+v", got)
	}
}

func TestTestnetResetBooksNoOtherOrder(t *testing.T) {
	m := newMarket(t)
	o := m.stop()
	m.do(o, core.Pending)
	m.clock.Advance(time.Hour)
	m.With(func(s *state) {
		s.Orders = nil
		s.Balances["ETH"] = val("0.5")
	})
	m.do(m.sell(), core.Filled) // it gets the stop's number
	m.query(o, core.NotFound)
	if a := m.Account(t.Context()); a.Base != val("0.4") {
		t.Errorf("want the new balance, got %+v", a)
	}
}

func TestOrdersSincePagesAndOmitsOtherClientsLong(t *testing.T) {
	tier.Long(t)
	m := newMarket(t)
	start := m.clock.Now().UnixMilli()
	m.With(func(s *state) {
		for i := range 2500 {
			s.Orders = append(s.Orders, &binancetest.Order{
				ClientID: fmt.Sprintf("%032x", i),
				Status:   "FILLED",
				Time:     start + int64(i),
			})
		}
		s.Orders[200].ClientID = "web_1"
	})
	for since, want := range map[int64]int{100: 2399, 2490: 10} {
		if ids, err := m.OrdersSince(t.Context(), start+since); err != nil || len(ids) != want {
			t.Errorf("since order %d: want %d orders, got %d, %v", since, want, len(ids), err)
		}
	}
}

func TestInspect(t *testing.T) {
	m := newMarket(t)
	m.With(func(s *state) { s.MayWithdraw = true })
	m.do(m.stop(), core.Pending)
	want := venue.Facts{
		Rights: []venue.Right{
			{Name: "Enable Reading", Granted: venue.Known(true)},
			{Name: "Enable Spot & Margin Trading", Granted: venue.Known(true)},
		},
		MayWithdraw: venue.Known(true), Market: venue.Known(venue.MarketStatus{Open: true, Status: "TRADING"}),
		Fee: venue.Known(venue.Fee{Buy: val("0.001"), Sell: val("0.001")}), Rejection: venue.Known(""),
		OpenOrders: venue.Known([]venue.OpenOrder{{ID: fmt.Sprintf("%032x", 1), Stop: true}}),
		Ask:        venue.Known(val("2000.5")),
	}
	if got := m.Inspect(t.Context(), m.buy()); !reflect.DeepEqual(got, want) {
		t.Errorf("want %+v, got %+v", want, got)
	}
	m.config.Sandbox = "testnet"
	m.restart()
	m.With(func(s *state) {
		s.Testnet = true
		s.MayTrade = false
	})
	got := m.Inspect(t.Context(), m.buy())
	m.mentions(got.Rejection.Value, "lacks a permission")
	if m.requests("GET /sapi") != 1 || m.requests(newOrder)-m.requests(newOrder+"/test") != 1 {
		t.Error("want no further order, and no request for the key's rights on the testnet")
	}
}

func TestSecretLimitsHostsAndBuys(t *testing.T) {
	m := newMarket(t)
	m.put(credential.AllowedMarkets, "ETH/USDT")
	m.put(credential.MaxOrder, "300 USDT")
	m.put(credential.MaxDailyBuys, "350 USDT")
	m.mentions(m.do(m.order(core.Buy, "0.2", "2010"), core.Rejected).Reason, credential.MaxOrder)
	m.do(m.buy(), core.Filled)
	if err := os.Remove(m.config.BuysFile); err != nil {
		t.Fatal(err)
	}
	m.restart()
	m.mentions(m.do(m.buy(), core.Rejected).Reason, credential.MaxDailyBuys)
	m.do(m.order(core.Sell, "1", "1990"), core.Filled)

	m.put(credential.AllowedHosts, "api.binance.com")
	m.mentions(m.Account(t.Context()).Err, credential.AllowedHosts)
	if _, err := binance.New(m.config, m.clock.Machine()); err == nil || m.requests(getAccount) > 0 {
		t.Errorf("want the key kept from a host that is not allowed, got %v", err)
	}
}

func TestRotatedKeyTakesEffectAtOnce(t *testing.T) {
	m := newMarket(t)
	m.With(func(s *state) {
		s.Key = "second"
		s.Secret = "key"
	})
	m.mentions(m.do(m.sell(), core.Rejected).Reason, "-2015")
	m.put(credential.APIKey, "second")
	m.put(credential.PrivateKey, "key")
	m.do(m.sell(), core.Filled)
	if err := os.Remove(string(m.config.KeyFile)); err != nil {
		t.Fatal(err)
	}
	m.do(m.sell(), core.Filled)
}
