package kraken

import (
	"context"
	"net/http"
	"net/http/httptest"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

func TestAccountIsWhatNoOrderHoldsWithTheExchangesClock(t *testing.T) {
	m := newMarket(t, nil)
	at := m.clock.Now().UnixMilli()
	got := m.venue.Account(m.ctx())
	want := (core.Account{Base: val("1"), Quote: val("1000"), Server: at, Asked: at,
		Received: at, Lot: core.Lot{Step: val("0.00000001"), MinQty: val("0.002")}})
	if got != want {
		t.Fatalf("expected %+v, found %+v", want, got)
	}
	m.server.Hold()
	if a := m.do(m.order(core.Sell, "0.4", "1990")); a.Result != core.Pending {
		t.Fatalf("%+v", a)
	}
	if got := m.venue.Account(m.ctx()); got.Base != val("0.6") || got.Held != val("0.4") {
		t.Fatalf("expected 0.6 free and 0.4 held, found %+v", got)
	}
}

func TestBalancesAreNotReadMoreOftenThanTheExchangeTakes(t *testing.T) {
	m := newMarket(t, nil)
	for range 5 {
		m.venue.Account(m.ctx())
		m.clock.Advance(time.Second) // the 5th is 4 s after the 1st
	}
	if got := m.calls(); got != "BalanceEx BalanceEx" {
		t.Errorf("expected 2 reads in 5 s, found %q", got)
	}
	m.do(m.order(core.Buy, "0.01", "2001"))
	m.venue.Account(m.ctx())
	if got := m.calls(); got != "BalanceEx BalanceEx AddOrder QueryOrders BalanceEx BalanceEx" {
		t.Errorf("expected a read after an order, found %q", got)
	}
	m.clock.Advance(-time.Hour) // a clock that was set back must not keep an old balance for an hour
	m.venue.Account(m.ctx())
	if got := m.calls(); !strings.HasSuffix(got, "BalanceEx BalanceEx") {
		t.Errorf("expected a read, found %q", got)
	}
}

func TestAssetThatIsNotListedIsOneWeHaveNothingOf(t *testing.T) {
	m := newMarket(t, func(o *krakentest.Options) { delete(o.Balances, "XETH") })
	if got := m.venue.Account(m.ctx()); got.Err != "" || got.Base != 0 || got.Quote != val("1000") {
		t.Errorf("found %+v", got)
	}
}

func TestUnreadableResponseIsAnErrorUntilItCanBeRead(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*market)
		want   string
	}{
		"a pair of one asset": {func(m *market) {
			m.server.Fail(krakentest.Fault{Method: "AssetPairs", Body: `{"error":[],"result":{"A":{"base":"XETH"}}}`})
		}, "expected two assets, decimals from 0 and a lot multiplier of 1"},
		"an asset that is a text for a terminal": {func(m *market) {
			m.server.Fail(krakentest.Fault{
				Method: "AssetPairs",
				Body:   `{"error":[],"result":{"A":{"base":"\u001b[2J","quote":"ZUSD","lot_multiplier":1}}}`,
			})
		}, "a lot multiplier of 1, found something else"},
		"an unknown pair": {func(m *market) { m.venue.driver.config.Pair = "XETHZEUR" },
			"pair XETHZEUR: EQuery:Unknown asset pair"},
		"two pairs": {func(m *market) {
			m.server.Fail(krakentest.Fault{Method: "AssetPairs", Body: `{"error":[],"result":{"A":{},"B":{}}}`})
		}, "expected one description, found 2"},
		"a server that errs": {func(m *market) { m.server.Fail(krakentest.Fault{Method: "AssetPairs", Status: 503}) },
			"expected status 200, found 503"},
		"balances of no form": {func(m *market) {
			m.server.Fail(krakentest.Fault{
				Method: "BalanceEx",
				Body:   `{"error":[],"result":{"XETH":{"balance":"many"}}}`,
			})
		},
			"balance of the base asset: "},
		"a wrong key": {func(m *market) { put(m.t, m.config.KeyFile, "other") }, "balances: EAPI:Invalid key"},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMarket(t, nil)
			test.change(m)
			for _, wantErr := range []bool{true, false} {
				got := m.venue.Account(m.ctx())
				if wantErr && (!strings.Contains(got.Err, test.want) || got.Base != 0) {
					t.Fatalf("expected an error with %q, found %+v", test.want, got)
				}
				if !wantErr && got.Err != "" {
					t.Fatalf("after the fix: found %+v", got)
				}
				m.venue.driver.config = m.config
				put(t, m.config.KeyFile, testKey)
			}
		})
	}
}

func TestOrderIsFilledAsFarAsTheBookGoes(t *testing.T) {
	for name, test := range map[string]struct {
		side        core.Side
		qty, limit  string
		want        venue.OrderStatus
		base, quote string
	}{
		"a buy at the best price": {core.Buy, "0.1", "2005", venue.OrderStatus{
			Result: core.Filled,
			Fills: []core.Fill{{Qty: val("0.1"),
				Price: val("2001"), Fee: val("0.52026")}},
		}, "1.1", "799.37974"},
		"a buy over two levels": {core.Buy, "0.0025", "2002.009", venue.OrderStatus{
			Result: core.Filled,
			Fills: []core.Fill{{Qty: val("0.0025"),
				Price: val("2001.2"), Fee: val("0.01301")}},
		},
			"1.0025", "994.98399"},
		"a sell": {core.Sell, "0.5", "1998.999", venue.OrderStatus{
			Result: core.Filled,
			Fills: []core.Fill{{Qty: val("0.5"),
				Price: val("1999"), Fee: val("2.5987")}},
		}, "0.5", "1996.9013"},
		"a buy that finds nobody": {core.Buy, "0.1", "2000.99",
			venue.OrderStatus{Result: core.Cancelled, Reason: "canceled: IOC order canceled"}, "1", "1000"},
		"a sell that finds nobody": {core.Sell, "0.1", "1999.001",
			venue.OrderStatus{Result: core.Cancelled, Reason: "canceled: IOC order canceled"}, "1", "1000"},
		"a sell at any price": {core.Sell, "0.1", "0", venue.OrderStatus{
			Result: core.Filled,
			Fills: []core.Fill{{Qty: val("0.1"),
				Price: val("1999"), Fee: val("0.51974")}},
		}, "0.9", "1199.38026"},
		"a buy of more than is paid": {core.Buy, "0.6", "2005",
			venue.OrderStatus{Result: core.Rejected, Reason: "EOrder:Insufficient funds", Transient: true},
			"1", "1000"},
		"a quantity finer than the pair's is rounded down": {core.Buy, "0.100000009", "2005", venue.OrderStatus{
			Result: core.Filled,
			Fills:  []core.Fill{{Qty: val("0.1"), Price: val("2001"), Fee: val("0.52026")}},
		}, "1.1", "799.37974"},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMarket(t, nil)
			if name == "a buy over two levels" {
				m.server.SetBook(nil, []krakentest.Level{
					{Price: val("2001"), Qty: val("0.002")},
					{Price: val("2002"), Qty: val("1")},
				})
			}
			if got := m.do(m.order(test.side, test.qty, test.limit)); !reflect.DeepEqual(got, test.want) {
				t.Errorf("expected %+v\nfound    %+v", test.want, got)
			}
			base := m.server.Balance("XETH")
			quote := m.server.Balance("ZUSD")
			if base != val(test.base) || quote != val(test.quote) {
				t.Errorf("expected %s and %s at the exchange, found %s and %s", test.base, test.quote, base, quote)
			}
		})
	}
}

func TestSellOfADustyPartIsFilledInPart(t *testing.T) {
	m := newMarket(t, nil)
	m.server.SetBook([]krakentest.Level{{Price: val("1999"), Qty: val("0.2")}}, nil)
	got := m.do(m.order(core.Sell, "0.5", "1990"))
	if got.Result != core.Partial || len(got.Fills) != 1 || got.Fills[0].Qty != val("0.2") || got.Reason == "" {
		t.Errorf("found %+v", got)
	}
}

func TestOrderSaysEverythingThatBoundsIt(t *testing.T) {
	m := newMarket(t, nil)
	o := m.order(core.Buy, "0.1", "2005.019")
	m.do(o)
	want := "AddOrder cl_ord_id=" + o.ID +
		"&deadline=2023-11-14T22%3A13%3A41.000Z&oflags=fciq&ordertype=limit&pair=XETHZUSD&price=2005.01&stptype=cancel-newest&timeinforce=IOC&type=buy&volume=0.1"
	if got := m.server.Log()[0]; got != want {
		t.Errorf("expected %s\nfound    %s", want, got)
	}
	o = m.order(core.Sell, "0.1", "1990.001")
	o.Expires = 0 // as late as the exchange takes
	m.do(o)
	got := m.server.Log()[2]
	if !strings.Contains(got, "price=1990.01&") || !strings.Contains(got, "deadline=2023-11-14T22%3A14%3A16.000Z") {
		t.Errorf("expected a limit that is rounded up, and a deadline in 55 s; found %s", got)
	}
}

// TestOnlyACertainRefusalIsOne: each way in which a call can fail, with and without the order
// having been executed. The next question finds an executed order, once. An order that was not
// executed counts as missing when the exchange would have dropped it.
func TestOnlyACertainRefusalIsOne(t *testing.T) {
	for name, test := range map[string]struct {
		fault  krakentest.Fault
		result core.Result
		reason string
		replay bool
	}{
		"the connection is reset": {krakentest.Fault{Cut: true}, core.Ambiguous, "", false},
		"a bad gateway": {krakentest.Fault{Status: http.StatusBadGateway}, core.Ambiguous,
			"expected status 200, found 502", false},
		"asked too often, says the gateway": {krakentest.Fault{Status: http.StatusTooManyRequests}, core.Ambiguous,
			"expected status 200, found 429", false},
		"an error of the gateway's own": {krakentest.Fault{Status: 520}, core.Ambiguous,
			"expected status 200, found 520", false},
		"away for maintenance": {krakentest.Fault{Status: http.StatusServiceUnavailable}, core.Ambiguous,
			"expected status 200, found 503", false},
		"locked out for a while": {krakentest.Fault{Errors: []string{"EGeneral:Temporary lockout"}}, core.Rejected,
			"EGeneral:Temporary lockout", false},
		"a signature that is wrong": {krakentest.Fault{Errors: []string{"EAPI:Invalid signature"}}, core.Rejected,
			"EAPI:Invalid signature", false},
		"forbidden, says the gateway": {krakentest.Fault{Status: http.StatusForbidden}, core.Ambiguous,
			"expected status 200, found 403", false},
		"a redirect": {krakentest.Fault{Status: http.StatusTemporaryRedirect}, core.Ambiguous,
			"expected status 200, found 307", false},
		"no JSON": {krakentest.Fault{Body: "<html>maintenance</html>"}, core.Ambiguous,
			"the response is not valid JSON", false},
		"half of an answer": {krakentest.Fault{Body: `{"error":[],"result":{"txid":["O`}, core.Ambiguous,
			"the response is not valid JSON", false},
		"an answer without errors": {krakentest.Fault{Body: `{"result":{}}`}, core.Ambiguous,
			"no error list", false},
		"an answer without a result": {krakentest.Fault{Body: `{"error":[]}`}, core.Ambiguous,
			"expected one exchange order ID (txid), found 0", false},
		"an answer without a name": {krakentest.Fault{Body: `{"error":[],"result":{"descr":{"order":"x"}}}`},
			core.Ambiguous, "expected one exchange order ID (txid), found 0", false},
		"a result of another form": {krakentest.Fault{Body: `{"error":[],"result":{"txid":"O"}}`}, core.Ambiguous,
			"expected one exchange order ID (txid), found 0", false},
		"an endless answer": {krakentest.Fault{
			Body: `{"error":[],"pad":"` + strings.Repeat("x", maxResponseBytes) + `"}`,
		},
			core.Ambiguous, "the response is too large", false},
		"the engine is away": {krakentest.Fault{Errors: []string{"EService:Unavailable"}}, core.Ambiguous,
			"EService:Unavailable", false},
		"busy": {krakentest.Fault{Errors: []string{"EService:Busy"}}, core.Ambiguous,
			"EService:Busy", false},
		"timed out within": {krakentest.Fault{Errors: []string{"EService:Timeout"}}, core.Ambiguous,
			"EService:Timeout", false},
		"the deadline is over": {krakentest.Fault{Errors: []string{"EService:Deadline elapsed"}}, core.Ambiguous,
			"EService:Deadline elapsed", false},
		"an internal error": {krakentest.Fault{Errors: []string{"EGeneral:Internal error"}}, core.Ambiguous,
			"EGeneral:Internal error", false},
		"an error that nobody knows": {krakentest.Fault{Errors: []string{"EOrder:Something new"}}, core.Ambiguous,
			"EOrder:Something new", false},
		"an unknown error with a key": {krakentest.Fault{Errors: []string{"EOrder:" + testKey}}, core.Ambiguous,
			"an undocumented error of 31 bytes", false},
		"an unknown error without a code": {krakentest.Fault{Errors: []string{"Something new"}}, core.Ambiguous,
			"an undocumented error of 13 bytes", false},
		"a certain error with one": {krakentest.Fault{
			Errors: []string{"EOrder:Insufficient funds", "EService:Timeout"},
		},
			core.Ambiguous, "EOrder:Insufficient funds, EService:Timeout", false},
		"an error with a result": {krakentest.Fault{
			Body: `{"error":["EOrder:Insufficient funds"],"result":{"txid":["O1"]}}`,
		},
			core.Ambiguous, "EOrder:Insufficient funds", false},
		"an id that is there already": {krakentest.Fault{Errors: []string{notUnique}},
			core.Ambiguous, "a duplicate client order ID", true},
		"no funds": {krakentest.Fault{Errors: []string{"EOrder:Insufficient funds"}}, core.Rejected,
			"EOrder:Insufficient funds", false},
		"too small": {krakentest.Fault{Errors: []string{"EOrder:Order minimum not met"}}, core.Rejected,
			"EOrder:Order minimum not met", false},
		"asked too often": {krakentest.Fault{Errors: []string{"EAPI:Rate limit exceeded"}}, core.Rejected,
			"EAPI:Rate limit exceeded", false},
		"too many orders": {krakentest.Fault{Errors: []string{"EOrder:Rate limit exceeded"}}, core.Rejected,
			"EOrder:Rate limit exceeded", false},
		"throttled": {krakentest.Fault{Errors: []string{"EService:Throttled:1700000000"}}, core.Rejected,
			"EService:Throttled", false},
		"a market that only cancels": {krakentest.Fault{Errors: []string{"EService:Market in cancel_only mode"}},
			core.Rejected, "EService:Market in cancel_only mode", false},
		"a nonce that was used": {krakentest.Fault{Errors: []string{"EAPI:Invalid nonce"}}, core.Ambiguous,
			"EAPI:Invalid nonce", false},
		"no right to trade": {krakentest.Fault{Errors: []string{"EGeneral:Permission denied"}}, core.Rejected,
			"EGeneral:Permission denied", false},
		"a bad argument": {krakentest.Fault{Errors: []string{"EGeneral:Invalid arguments:deadline"}}, core.Rejected,
			"EGeneral:Invalid arguments:deadline", false},
		"a key that it repeats": {krakentest.Fault{Errors: []string{"EAPI:Invalid key:" + testKey}}, core.Rejected,
			"EAPI:Invalid key", false},
		"an error of unprintable characters": {krakentest.Fault{
			Errors: []string{"EAPI:Invalid key\n\x1b[31m\u202e" + strings.Repeat("x", 500)},
		},
			core.Rejected, "EAPI:Invalid key", false},
		"a warning with an empty result": {krakentest.Fault{Body: `{"error":["WGeneral:Slow"],"result":{}}`},
			core.Ambiguous, "the result does not have the documented format", false},
	} {
		for _, executed := range []bool{false, true} {
			if executed && test.result == core.Rejected {
				continue // it says that it was not
			}
			t.Run(name+map[bool]string{false: ", not executed", true: ", executed"}[executed], func(t *testing.T) {
				m := newMarket(t, nil)
				fault := test.fault
				fault.Method = "AddOrder"
				fault.Unexecuted = !executed
				m.server.Fail(fault)
				o := m.order(core.Buy, "0.1", "2005")
				got := m.do(o)
				if got.Result != test.result || !strings.Contains(got.Reason,
					test.reason) || got.Reason == "" || got.Replay != test.replay || got.Fills != nil {
					t.Fatalf("expected %s for %q, found %+v", test.result, test.reason, got)
				}
				if test.result == core.Rejected {
					return
				}
				m.clock.Advance(limitedPause)
				// The same order again is a question, never a second order.
				for range 2 {
					again := m.do(o)
					want := map[bool]core.Result{true: core.Filled, false: core.Pending}[executed]
					if again.Result != want {
						t.Fatalf("asked again: expected %s, found %+v", want, again)
					}
				}
				// 20 s of the order, and 10 of the lists; the exchange tells whole seconds.
				m.clock.Advance(20*time.Second - time.Millisecond)
				if got := m.venue.Query(m.ctx(), o); !executed && got.Result != core.Pending {
					t.Fatalf("before it would be dropped: found %+v", got)
				}
				m.clock.Advance(time.Second)
				if got := m.venue.Query(m.ctx(), o); !executed && got.Result != core.NotFound ||
					executed && got.Result != core.Filled {
					t.Fatalf("when it is dropped: found %+v", got)
				}
				if orders := m.server.Orders(); len(orders) > 1 || executed != (len(orders) == 1) {
					t.Fatalf("found %d orders at the exchange", len(orders))
				}
			})
		}
	}
}

func TestServerThatIsNotThereRefusesAndOneThatIsSlowDoesNot(t *testing.T) {
	m := newMarket(t, nil)
	m.venue.Account(m.ctx())
	known := m.venue.driver.pair
	m.restart() // without an open connection
	m.venue.driver.pair = known
	m.http.Close()
	got := m.do(m.order(core.Buy, "0.1", "2005"))
	if got.Result != core.Rejected || got.Reason != "not sent: connection refused" {
		t.Errorf("nobody listens: found %+v", got)
	}
	m = newMarket(t, nil)
	m.venue.driver.client.url = "http://no-such-host.invalid"
	if got := m.do(m.order(core.Buy, "0.1", "2005")); got.Result != core.Rejected ||
		!strings.Contains(got.Reason, "not sent: ") {
		t.Errorf("no such host: found %+v", got)
	}
	m = newMarket(t, nil)
	release := make(chan struct{})
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	m.server.Fail(krakentest.Fault{Method: "AddOrder", Before: func() {
		cancel()
		<-release
	}})
	o := m.order(core.Buy, "0.1", "2005")
	if got := m.venue.Do(ctx, o); got.Result != core.Ambiguous || got.Reason != "the request timed out" {
		t.Errorf("no answer: found %+v", got)
	}
	// It arrives after the question for it: the exchange takes no nonce below the last one.
	if got := m.venue.Query(m.ctx(), o); got.Result != core.Pending {
		t.Errorf("not there yet: found %+v", got)
	}
	close(release)
	m.http.Close() // waits for it
	if n := len(m.server.Orders()); n != 0 {
		t.Errorf("expected no order, found %d", n)
	}
}

// TestConnectionThatWasClosedWhileIdleDoesNotMakeAnOrderAmbiguous: nothing was written to it.
func TestConnectionThatWasClosedWhileIdleDoesNotMakeAnOrderAmbiguous(t *testing.T) {
	m := newMarket(t, nil)
	for i := range 5 {
		m.clock.Advance(3 * counterDecay)
		if got := m.venue.Account(m.ctx()); got.Err != "" {
			t.Fatal(got.Err)
		}
		m.http.CloseClientConnections()
		if got := m.do(m.order(core.Buy, "0.01", "2005")); got.Result != core.Filled && got.Result != core.Ambiguous {
			t.Fatalf("order %d: found %+v", i, got)
		}
	}
	if n := len(m.server.Orders()); n > 5 {
		t.Errorf("expected at most 5 orders, found %d", n)
	}
}

func TestOrderIsFoundByItsIDAfterARestart(t *testing.T) {
	for _, long := range []bool{false, true} {
		m := newMarket(t, func(o *krakentest.Options) { o.LongIDs = long })
		o := m.order(core.Buy, "0.1", "2005")
		first := m.do(o)
		m.do(m.order(core.Buy, "0.02", "2005"))
		m.restart()
		if got := m.venue.Query(m.ctx(), o); !reflect.DeepEqual(got, first) || got.Result != core.Filled {
			t.Errorf("long ids %t: expected %+v, found %+v", long, first, got)
		}
		o.Booked = core.Booked{Qty: val("0.1"), Notional: val("200.1"), Fee: val("0.52026")}
		if got := m.venue.Query(m.ctx(), o); got.Result != core.Filled || got.Fills != nil {
			t.Errorf("all told: found %+v", got)
		}
	}
}

func TestOrderThatTheListsDoNotShowYetIsNotLost(t *testing.T) {
	m := newMarket(t, nil)
	m.server.Hide(1)
	o := m.order(core.Buy, "0.1", "2005")
	if got := m.do(o); got.Result != core.Pending || !strings.Contains(got.Reason, "accepted") {
		t.Fatalf("found %+v", got)
	}
	for range 20 {
		if got := m.venue.Query(m.ctx(), o); got.Result != core.Pending {
			t.Fatalf("found %+v", got)
		}
		m.clock.Advance(time.Second)
	}
	m.server.Hide(0)
	m.clock.Advance(venue.ListsLag)
	if got := m.venue.Query(m.ctx(), o); got.Result != core.Filled || len(got.Fills) != 1 {
		t.Fatalf("found %+v", got)
	}
}

func TestQuestionThatIsNotAnsweredIsNoAnswer(t *testing.T) {
	for name, fault := range map[string]krakentest.Fault{
		"the open orders": {Method: "OpenOrders", Status: 500},
		"the closed orders": {
			Method:     "ClosedOrders",
			Errors:     []string{"EService:Unavailable"},
			Unexecuted: true,
		},
		"a list of another form":              {Method: "ClosedOrders", Body: `{"error":[],"result":{"closed":[]}}`},
		"the time, of one that does not show": {Method: "Time", Status: 500},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMarket(t, nil)
			o := m.order(core.Buy, "0.1", "2005")
			m.clock.Advance(time.Hour)
			m.server.Fail(fault)
			if got := m.venue.Query(m.ctx(), o); got.Result != core.Ambiguous || got.Reason == "" {
				t.Errorf("found %+v", got)
			}
			if got := m.venue.Query(m.ctx(), o); got.Result != core.NotFound {
				t.Errorf("answered: found %+v", got)
			}
		})
	}
}

func TestTwoOrdersUnderOneIDAreLeftToTheUser(t *testing.T) {
	m := newMarket(t, nil)
	o := m.order(core.Buy, "0.1", "2005")
	m.do(o)
	m.restart()
	m.do(o) // the exchange takes the id of a closed order again: only that nobody sends it twice prevents it
	if n := len(m.server.Orders()); n != 2 {
		t.Fatalf("expected the exchange to take it twice, found %d", n)
	}
	if got := m.venue.Query(m.ctx(), o); got.Result != core.Ambiguous || !got.Replay || !strings.Contains(got.Reason,
		"2 orders under our ID") {
		t.Errorf("found %+v", got)
	}
}

func TestLiveOrderIsTakenBack(t *testing.T) {
	m := newMarket(t, nil)
	m.server.Hold()
	o := m.order(core.Sell, "0.1", "1990")
	m.do(o)
	if got := m.venue.Cancel(m.ctx(), o); got.Result != core.Cancelled || got.Reason != "canceled: User requested" {
		t.Errorf("found %+v", got)
	}
	if got := m.venue.Cancel(m.ctx(), o); got.Result != core.Cancelled {
		t.Errorf("again: found %+v", got)
	}
	m.server.Resume()
	m.clock.Advance(time.Minute)
	o = m.order(core.Sell, "0.1", "1990")
	m.do(o)
	if got := m.venue.Cancel(m.ctx(), o); got.Result != core.Filled || len(got.Fills) != 1 {
		t.Errorf("too late: found %+v", got)
	}
	m.server.Hold()
	m.clock.Advance(time.Minute)
	o = m.order(core.Sell, "0.1", "1990")
	m.do(o)
	m.server.Fail(krakentest.Fault{Method: "CancelOrder", Errors: []string{"EService:Unavailable"}, Unexecuted: true})
	got := m.venue.Cancel(m.ctx(), o)
	if got.Result != core.Pending || !strings.Contains(got.Reason, "cancel: EService:Unavailable") {
		t.Errorf("not answered: found %+v", got)
	}
}

// TestEachErrorOfARead: what cannot be read is an error that says why, and after a limit nothing is
// read for a while.
func TestEachErrorOfARead(t *testing.T) {
	for name, test := range map[string]struct {
		fault   krakentest.Fault
		want    string
		limited bool
	}{
		"asked too often": {krakentest.Fault{Errors: []string{"EAPI:Rate limit exceeded"}},
			"balances: EAPI:Rate limit exceeded", true},
		"asked too often, by a gateway": {krakentest.Fault{Status: http.StatusTooManyRequests},
			"balances: expected status 200, found 429", true},
		"locked out for a while": {krakentest.Fault{Errors: []string{"EGeneral:Temporary lockout"}},
			"balances: EGeneral:Temporary lockout", true},
		"throttled": {krakentest.Fault{Errors: []string{"EService:Throttled:1700000000"}},
			"balances: EService:Throttled", true},
		"unavailable": {krakentest.Fault{Errors: []string{"EService:Unavailable"}},
			"balances: EService:Unavailable", false},
		"busy": {krakentest.Fault{Errors: []string{"EService:Busy"}},
			"balances: EService:Busy", false},
		"a nonce that was used": {krakentest.Fault{Times: 1 + len(nonceScales), Errors: []string{"EAPI:Invalid nonce"}},
			"balances: EAPI:Invalid nonce", false},
		"a key that was revoked": {krakentest.Fault{Errors: []string{"EAPI:Invalid key"}},
			"balances: EAPI:Invalid key", false},
		"no right to ask": {krakentest.Fault{Errors: []string{"EGeneral:Permission denied"}},
			"balances: EGeneral:Permission denied", false},
		"an internal error": {krakentest.Fault{Errors: []string{"EGeneral:Internal error"}},
			"balances: EGeneral:Internal error", false},
		"an error of the gateway's own": {krakentest.Fault{Status: 520},
			"balances: expected status 200, found 520", false},
		"away for maintenance": {krakentest.Fault{Status: http.StatusServiceUnavailable},
			"balances: expected status 200, found 503", false},
		"a page about maintenance": {krakentest.Fault{Body: "<html>maintenance</html>"},
			"balances: the response is not valid JSON", false},
		"a reset": {krakentest.Fault{Cut: true}, "balances: ", false},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMarket(t, nil)
			fault := test.fault
			fault.Method = "BalanceEx"
			fault.Unexecuted = true
			m.server.Fail(fault)
			got := m.venue.Account(m.ctx())
			if !strings.HasPrefix(got.Err, test.want) || got.Base != 0 || got.Quote != 0 {
				t.Fatalf("expected %q and no balances, found %+v", test.want, got)
			}
			before := len(m.server.Log())
			again := m.venue.Account(m.ctx())
			if paused := strings.HasPrefix(again.Err,
				"rate limited: no requests until "); paused != test.limited ||
				(len(m.server.Log()) == before) != test.limited {
				t.Errorf("at once: expected to wait %t, found %+v", test.limited, again)
			}
			m.clock.Advance(limitedPause)
			if got := m.venue.Account(m.ctx()); got.Err != "" || got.Base != val("1") {
				t.Errorf("after the pause: found %+v", got)
			}
		})
	}
}

func TestAfterALimitNothingIsReadForAWhileAndOrdersDoNotWait(t *testing.T) {
	m := newMarket(t, func(o *krakentest.Options) {
		o.Calls = 2
		o.CallsPerSecond = 0.33
	})
	m.venue.Account(m.ctx())
	m.clock.Advance(4 * time.Second)
	m.venue.Account(m.ctx())
	m.server.Fail(krakentest.Fault{Method: "BalanceEx", Errors: []string{"EAPI:Rate limit exceeded"}})
	m.clock.Advance(4 * time.Second)
	if got := m.venue.Account(m.ctx()); got.Err != "balances: EAPI:Rate limit exceeded" {
		t.Fatalf("found %+v", got)
	}
	before := m.calls()
	m.clock.Advance(9 * time.Second)
	if got := m.venue.Account(m.ctx()); !strings.HasPrefix(got.Err, "rate limited: no requests until ") {
		t.Fatalf("found %+v", got)
	}
	if _, err := m.venue.OrdersSince(m.ctx(), 0); err == nil || !strings.Contains(err.Error(), "rate limited") {
		t.Fatalf("found %v", err)
	}
	if got := m.venue.Query(m.ctx(), m.order(core.Sell, "0.1", "1990")); got.Result != core.Pending ||
		!strings.Contains(got.Reason, "rate limited") {
		t.Fatalf("found %+v", got)
	}
	if m.calls() != before {
		t.Errorf("expected no call, found %s", m.calls())
	}
	if got := m.do(m.order(core.Sell, "0.1", "1990")); got.Result != core.Filled {
		t.Errorf("an exit must not wait: found %+v", got)
	}
	m.clock.Advance(2 * time.Second)
	if got := m.venue.Account(m.ctx()); got.Err != "" {
		t.Errorf("after the pause: found %+v", got)
	}
}

func TestOrdersSinceATimeAreNamedOpenOrClosedOverAllPages(t *testing.T) {
	m := newMarket(t, func(o *krakentest.Options) { o.LongIDs = true; o.Balances["ZUSD"] = val("100000") })
	m.server.SetBook(nil, []krakentest.Level{{Price: val("2001"), Qty: val("100")}})
	var want []string
	var since int64
	for i := range 130 {
		m.clock.Advance(2 * counterDecay)
		o := m.order(core.Buy, "0.01", "2005")
		o.ID = strings.Repeat("0", 28) +
			string([]byte{"0123456789"[i/100], "0123456789"[i/10%10], "0123456789"[i%10], 'a'})
		if i == 129 {
			m.server.Hold()
		}
		m.do(o)
		if i == 10 {
			since = m.clock.Now().UnixMilli()
		}
		if i >= 10 {
			want = append(want, o.ID)
		}
	}
	orders, err := m.venue.OrdersSince(m.ctx(), since)
	var got []string
	for _, o := range orders {
		got = append(got, o.ID)
	}
	slices.Sort(got)
	if err != nil || !slices.Equal(got, want) {
		t.Fatalf("expected %d ids, found %d, %v", len(want), len(got), err)
	}
	m.clock.Advance(time.Minute)
	if got, err := m.venue.OrdersSince(m.ctx(), m.clock.Now().UnixMilli()+1); err != nil || len(got) != 0 {
		t.Errorf("none since: found %v, %v", got, err)
	}
	m.clock.Advance(time.Minute)
	if got, err := m.venue.OrdersSince(m.ctx(), 0); err != nil || len(got) != 130 {
		t.Errorf("all: found %d, %v", len(got), err)
	}
	for _, method := range []string{"OpenOrders", "ClosedOrders"} {
		m.clock.Advance(time.Minute)
		m.server.Fail(krakentest.Fault{Method: method, Status: 500})
		if got, err := m.venue.OrdersSince(m.ctx(), 0); err == nil || got != nil {
			t.Errorf("%s fails: expected an error, found %v", method, got)
		}
	}
}

func TestRotatedCredentialsAreTakenUpAtOnceAndLostOnesAreMissedByNobody(t *testing.T) {
	m := newMarket(t, nil)
	m.venue.Account(m.ctx())
	for _, file := range []credential.File{m.config.KeyFile, m.config.SecretFile} {
		if err := os.Remove(string(file)); err != nil {
			t.Fatal(err)
		}
		if got := m.do(m.order(core.Buy, "0.01", "2005")); got.Result != core.Filled {
			t.Fatalf("without %s: expected the last good credentials, found %+v", file, got)
		}
	}
	put(t, m.config.KeyFile, "ANOTHER")
	put(t, m.config.SecretFile, testSecret)
	if got := m.do(m.order(core.Buy, "0.01", "2005")); got.Result != core.Rejected || got.Reason != "EAPI:Invalid key" {
		t.Fatalf("another key: found %+v", got)
	}
	put(t, m.config.KeyFile, testKey)
	if got := m.do(m.order(core.Buy, "0.01", "2005")); got.Result != core.Filled {
		t.Fatalf("the key again: found %+v", got)
	}
	if err := os.Remove(string(m.config.KeyFile)); err != nil {
		t.Fatal(err)
	}
	_, err := New(m.config, m.clock.Machine())
	if err == nil || !strings.Contains(err.Error(), string(m.config.KeyFile)) {
		t.Errorf("at the start: expected an error that names the file, found %v", err)
	}
}

func TestRedirectIsNotFollowed(t *testing.T) {
	other := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf("found a request for %s with %s", r.URL, r.Header.Get("API-Key"))
	}))
	t.Cleanup(other.Close)
	m := newMarket(t, nil)
	m.venue.Account(m.ctx())
	redirect := httptest.NewServer(http.RedirectHandler(other.URL, http.StatusPermanentRedirect))
	t.Cleanup(redirect.Close)
	m.venue.driver.client.url = redirect.URL
	got := m.do(m.order(core.Buy, "0.01", "2005"))
	if got.Result != core.Ambiguous || got.Reason != "expected status 200, found 308" {
		t.Errorf("found %+v", got)
	}
}

// TestWordOnAnExitComesSoonWhateverTheLimitOfCalls asks as the loop does after a crash: at the
// start, at each tick, and three times between ticks. No sell leaves before the exchange has said
// what became of the fallback exit. So the lowest tier's counter must not delay that for long.
func TestWordOnAnExitComesSoonWhateverTheLimitOfCalls(t *testing.T) {
	for _, test := range []struct {
		name string
		used int // calls that the process before has just made
		most time.Duration
	}{{"a counter at 0", 0, 11 * time.Second}, {"a counter that is used up", 15, 25 * time.Second}} {
		t.Run(test.name, func(t *testing.T) {
			m := newMarket(t, func(o *krakentest.Options) {
				o.Calls = 15
				o.CallsPerSecond = 0.33
			})
			for range test.used {
				m.venue.driver.client.counter = new(counter)
				if _, err := m.venue.driver.read(m.ctx()); err != nil {
					t.Fatal(err)
				}
			}
			m.restart()
			began := m.clock.Now()
			exit := m.order(core.Sell, "0.1", "1990")
			exit.Expires = 0
			m.venue.Account(m.ctx())
			m.venue.Query(m.ctx(), exit)
			for step := 0; ; step++ {
				got := m.venue.Query(m.ctx(), exit)
				took := m.clock.Now().Sub(began)
				if got.Result == core.NotFound {
					break
				}
				if took > test.most {
					t.Fatalf("expected the exchange's word within %v, found %+v after %v", test.most, got, took)
				}
				if step%4 == 0 { // a tick
					m.venue.Account(m.ctx())
				}
				m.clock.Advance(time.Duration([]int{1000, 1500, 2250, 250}[step%4]) * time.Millisecond)
			}
			log := strings.Join(m.server.Log(), "\n")
			if test.used == 0 && strings.Contains(log, "Rate limit exceeded") {
				t.Errorf("expected the limit of calls to be kept, found:\n%s", log)
			}
		})
	}
}

// notUnique is the exchange's error for a duplicate, as others have recorded it.
const notUnique = "EGeneral:Invalid arguments:cl_ord_id not unique"

func TestInternalErrorOfTheFeeQueryOnlyMakesTheFeeUnknown(t *testing.T) {
	m := newMarket(t, nil)
	m.server.Fail(krakentest.Fault{Method: "TradeVolume", Errors: []string{"EGeneral:Internal error"}})
	if fee := m.venue.Inspect(m.ctx(), venue.Order{}).Fee; fee.Known || fee.Err != "" {
		t.Errorf("expected an unknown fee without an error, found %+v", fee)
	}
}
