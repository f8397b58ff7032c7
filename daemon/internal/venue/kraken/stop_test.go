package kraken

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

// stop returns a stop order with a limit of 1880.001.
func (m *market) stop(qty, trigger string) venue.Order {
	o := m.order(core.Sell, qty, "1880.001")
	o.Trigger = val(trigger)
	return o
}

// rest places a stop order for the account's 1 ETH at 1920.
func (m *market) rest() venue.Order {
	m.t.Helper()
	o := m.stop("1", "1920")
	m.expect("placing the stop", m.do(o), core.Pending)
	return o
}

// bid moves the market.
func (m *market) bid(price, qty string) {
	m.server.SetBook([]krakentest.Level{{Price: val(price), Qty: val(qty)}}, nil)
}

func (m *market) expect(what string, got venue.OrderStatus, result core.Result, fills ...core.Fill) {
	m.t.Helper()
	if got.Result != result || !slices.Equal(got.Fills, fills) {
		m.t.Fatalf("%s: expected %s with fills %v, found %+v", what, result, fills, got)
	}
}

func (m *market) expectBase(what, base, held string) {
	m.t.Helper()
	if got := m.venue.Account(m.ctx()); got.Err != "" || got.Base != val(base) || got.Held != val(held) {
		m.t.Fatalf("%s: expected %s available and %s held, found %+v", what, base, held, got)
	}
}

// soldAt1900 is the fill of the order of rest.
var soldAt1900 = core.Fill{Qty: val("1"), Price: val("1900"), Fee: val("4.94")}

func TestStopIsRoundedDownToThePairsTickAndLot(t *testing.T) {
	m := newMarket(t, func(o *krakentest.Options) { o.TickSize = val("0.05") })
	m.expect("placing", m.do(m.stop("0.250000009", "1920.699")), core.Pending)
	for _, want := range []string{
		"ordertype=stop-loss-limit&", "price=1920.65&", "price2=1880.05&", "timeinforce=GTC", "trigger=last",
		"type=sell", "volume=0.25",
	} {
		if sent := m.server.Log()[0]; !strings.Contains(sent, want) {
			t.Errorf("expected %s, found %s", want, sent)
		}
	}
}

func TestStopOutlivesItsDeadlineAndTheProcess(t *testing.T) {
	m := newMarket(t, func(o *krakentest.Options) { o.Foreign = val("3") })
	o := m.rest()
	m.clock.Advance(time.Hour)
	m.bid("1920.01", "10")
	m.restart()
	m.expect("above the trigger", m.venue.Query(m.ctx(), o), core.Pending)
	m.bid("1900", "10")
	m.restart()
	m.expect("after a gap", m.venue.Query(m.ctx(), o), core.Filled, soldAt1900)
	m.expectBase("afterwards", "3", "0")
}

func TestStopBelowWhichTheMarketIsAlreadyFillsAtOnce(t *testing.T) {
	m := newMarket(t, nil)
	m.bid("1900", "10")
	m.expect("placing", m.do(m.stop("1", "1920")), core.Filled, soldAt1900)
}

func TestCoinsThatOurStopLocksAreOursButCannotBeSold(t *testing.T) {
	m := newMarket(t, func(o *krakentest.Options) { o.Foreign = val("0.5") })
	m.server.Place(krakentest.Order{Side: "sell", Volume: val("0.5"), Limit: val("3000")})
	o := m.rest()
	m.expectBase("with the stop", "1", "0.5")
	got := m.do(m.order(core.Sell, "1", "1990"))
	if got.Result != core.Rejected || got.Reason != "EOrder:Insufficient funds" || got.Transient {
		t.Fatalf("selling locked coins: expected a lasting rejection, found %+v", got)
	}

	m.restart()
	m.expectBase("before the new process knows the stop", "0", "1.5")
	m.server.Fail(krakentest.Fault{Method: "OpenOrders", Status: 503})
	m.expect("a failed query", m.venue.Query(m.ctx(), o), core.Ambiguous)
	m.expectBase("after that", "1", "0.5")

	m.expect("cancelling", m.venue.Cancel(m.ctx(), o), core.Cancelled)
	m.expectBase("without the stop", "1", "0.5")
	if got := m.do(m.order(core.Sell, "1", "1990")); got.Result != core.Filled || m.server.Oversold() != 0 {
		t.Fatalf("expected a sale of our own coins, found %+v and %s oversold", got, m.server.Oversold())
	}
}

func TestBalanceThatShowsAFillBeforeTheStatusDoesIsNotLowYet(t *testing.T) {
	m := newMarket(t, nil)
	o := m.rest()
	m.bid("1900", "10")
	m.expect("the cached status", m.venue.Query(m.ctx(), o), core.Pending)
	m.expectBase("with that status", "1", "0")
	m.expect("the next status", m.venue.Query(m.ctx(), o), core.Filled, soldAt1900)
	m.expectBase("with the fill", "0", "0")
}

func TestCancelReportsAFillThatCameFirst(t *testing.T) {
	m := newMarket(t, nil)
	o := m.rest()
	m.server.Fail(krakentest.Fault{Method: "CancelOrder", Before: func() { m.bid("1900", "10") }})
	m.expect("cancelling", m.venue.Cancel(m.ctx(), o), core.Filled, soldAt1900)
}

func TestLateCancelMissesTheNextStop(t *testing.T) {
	m := newMarket(t, nil)
	first := m.rest()
	m.expect("cancelling", m.venue.Cancel(m.ctx(), first), core.Cancelled)
	second := m.rest()
	m.expect("cancelling again", m.venue.Cancel(m.ctx(), first), core.Cancelled)
	if stops := m.server.Stops(); len(stops) != 1 || stops[0].ClientID != second.ID {
		t.Fatalf("expected the second stop to rest, found %+v", stops)
	}
	m.expectBase("afterwards", "1", "0")
}

func TestStopIsKeptOnlyWhileTheKeyIsRateLimited(t *testing.T) {
	for method, want := range map[string]core.Result{"BalanceEx": core.Pending, "Time": core.Cancelled} {
		m := newMarket(t, nil)
		o := m.rest()
		m.server.Fail(krakentest.Fault{Method: method, Errors: []string{"EGeneral:Too many requests"}})
		if got := m.venue.Account(m.ctx()); got.SellsRejected != (want == core.Pending) {
			t.Errorf("%s: expected sells to be rejected only for the key's limit, found %+v", method, got)
		}
		m.expect("cancelling after a limit of "+method, m.venue.Cancel(m.ctx(), o), want)
		m.clock.Advance(limitedPause)
		m.expect("cancelling after the pause", m.venue.Cancel(m.ctx(), o), core.Cancelled)
	}
}

func TestStatusOfACancelledStopDoesNotWaitForTheRateLimitPause(t *testing.T) {
	m := newMarket(t, nil)
	o := m.rest()
	m.server.Fail(krakentest.Fault{Method: "CancelOrder", After: func() {
		m.server.Fail(krakentest.Fault{
			Method: "QueryOrders",
			Times:  len(pollDelays),
			Errors: []string{"EAPI:Rate limit exceeded"},
		})
	}})
	m.expect("cancelling", m.venue.Cancel(m.ctx(), o), core.Ambiguous)
	m.expect("the next query", m.venue.Query(m.ctx(), o), core.Cancelled)
}

func TestSellsAreRejectedByStatus(t *testing.T) {
	for status, want := range map[string]bool{
		"online":      false,
		"limit_only":  true,
		"reduce_only": false,
		"post_only":   true,
		"cancel_only": true,
	} {
		m := newMarket(t, nil)
		m.server.SetStatus(status)
		m.server.Fail(krakentest.Fault{Method: "BalanceEx", Status: 502})
		if got := m.venue.Account(m.ctx()); got.Err == "" || got.SellsRejected != want {
			t.Errorf("%s: expected unknown balances and SellsRejected %t, found %+v", status, want, got)
		}
	}
}

func TestValidateStop(t *testing.T) {
	m := newMarket(t, nil)
	m.venue.Account(m.ctx())
	for qty, want := range map[string]venue.Fact[string]{
		"1": venue.Known(""), "2": venue.Known(""),
		"0.001": venue.Known("EGeneral:Invalid arguments:volume minimum not met"),
	} {
		if got := m.venue.ValidateStop(m.ctx(), m.stop(qty, "1920")); got != want || len(m.server.Orders()) > 0 {
			t.Errorf("%s of 1 coin: expected %+v and no order, found %+v", qty, want, got)
		}
	}
}

func TestStopThatTheListsOmitIsNeitherWorkingNorGone(t *testing.T) {
	m := newMarket(t, nil)
	m.server.Lag(3 * time.Second)
	m.server.Fail(krakentest.Fault{Method: "AddOrder", Cut: true, Times: -1}) // A copy's response would confirm it.
	o := m.stop("1", "1920")
	m.expect("a lost reply", m.do(o), core.Ambiguous)
	m.expect("a query", m.venue.Query(m.ctx(), o), core.Ambiguous)
	m.clock.Advance(5 * time.Second)
	m.expect("once it is listed", m.venue.Query(m.ctx(), o), core.Pending)

	// Package execution accepts this only if it is repeated after 10 s.
	m.clock.Advance(time.Hour)
	m.bid("1900", "10")
	m.expect("just filled", m.venue.Query(m.ctx(), o), core.NotFound)
	m.clock.Advance(venue.ListsLag)
	m.expect("listed again", m.venue.Query(m.ctx(), o), core.Filled, soldAt1900)
}

func TestTriggeredStopRestsAtItsLimit(t *testing.T) {
	m := newMarket(t, nil)
	o := m.rest()
	got := m.server.Stops()[0]
	if got.Type != "stop-loss-limit" || got.Trigger != val("1920") || got.Limit != val("1880.01") {
		t.Fatalf("expected a stop at 1920 with a limit of 1880.01, found %+v", got)
	}
	query := func() venue.OrderStatus {
		m.clock.Advance(stopAge)
		return m.venue.Query(m.ctx(), o)
	}
	m.bid("1800", "10")
	m.expect("below the limit", query(), core.Pending)
	m.bid("1900", "0.25")
	m.expect("a partial fill", query(), core.Pending, core.Fill{
		Qty:   val("0.25"),
		Price: val("1880.01"),
		Fee:   val("1.22201"),
	})
	m.expectBase("after it", "0.75", "0")
	o.Booked = core.Booked{Qty: val("0.25"), Notional: val("470.0025"), Fee: val("1.22201")}
	m.expect("once that is booked", query(), core.Pending)
	m.bid("1890", "0.25")
	m.expect("cancelling", m.venue.Cancel(m.ctx(), o), core.Partial, core.Fill{
		Qty:   val("0.25"),
		Price: val("1880.01"),
		Fee:   val("1.22201"),
	})
}

func TestRejectionIsTransientOnlyForAnOutage(t *testing.T) {
	for text, transient := range map[string]bool{
		"EOrder:Rate limit exceeded": true, "EService:Market in cancel_only mode": true,
		"EOrder:Insufficient funds": false, "EGeneral:Permission denied": false,
	} {
		m := newMarket(t, nil)
		m.server.Fail(krakentest.Fault{Method: "AddOrder", Unexecuted: true, Errors: []string{text}})
		want := venue.OrderStatus{Result: core.Rejected, Reason: text, Transient: transient}
		if got := m.do(m.order(core.Sell, "1", "1990")); !reflect.DeepEqual(got, want) {
			t.Errorf("expected %+v, found %+v", want, got)
		}
	}
}

func TestRestingStopStaysWithinTheLowestTiersRateLimit(t *testing.T) {
	m := newMarket(t, func(o *krakentest.Options) {
		o.Calls = 15
		o.CallsPerSecond = 0.33
	})
	o := m.rest()
	for second := range 300 {
		m.expect(fmt.Sprintf("after %d s", second), m.venue.Query(m.ctx(), o), core.Pending)
		m.expectBase(fmt.Sprintf("after %d s", second), "1", "0")
		m.clock.Advance(time.Second)
	}
	m.server.Cancel(m.server.Stops()[0].TxID)
	m.clock.Advance(stopAge)
	m.expect("after a manual cancel", m.venue.Query(m.ctx(), o), core.Cancelled)
}

func TestOpenOrdersAreThoseOfOurPair(t *testing.T) {
	m := newMarket(t, func(o *krakentest.Options) { o.LongIDs = true })
	ours := m.rest()
	manual := m.server.Place(krakentest.Order{Side: "buy", Volume: val("1"), Limit: val("1000")})
	m.server.Place(krakentest.Order{
		Pair:    "XBTUSD",
		Side:    "sell",
		Type:    "stop-loss",
		Volume:  val("1"),
		Trigger: val("1000"),
	})
	got, err := m.venue.OpenOrders(m.ctx())
	if err != nil || len(got) != 2 || !slices.Contains(got, venue.OpenOrder{ID: ours.ID, Stop: true}) ||
		!slices.Contains(got, venue.OpenOrder{ID: manual, BuyLimit: 1000 * fixed.One}) {
		t.Errorf("expected our stop and the manual buy, found %+v, %v", got, err)
	}
	m.server.Fail(krakentest.Fault{Method: "OpenOrders", Status: 503})
	m.clock.Advance(venue.ListsLag - time.Millisecond)
	if again, err := m.venue.OpenOrders(m.ctx()); err != nil || len(again) != 2 {
		t.Errorf("expected the same list without a request, found %+v, %v", again, err)
	}
	m.clock.Advance(time.Millisecond)
	if got, err := m.venue.OpenOrders(m.ctx()); err == nil {
		t.Errorf("expected an error, found %+v", got)
	}
}

func TestOrdersSinceGetsPastANeighboursOrdersUnderTheRateLimit(t *testing.T) {
	m := newMarket(t, func(o *krakentest.Options) {
		o.Calls = 15
		o.CallsPerSecond = 0.33
	})
	since := m.clock.Now().UnixMilli()
	ours := m.order(core.Buy, "0.01", "2005")
	m.do(ours)
	for i := range 500 {
		m.server.Place(krakentest.Order{
			ClientID: fmt.Sprintf("%032x", i),
			Pair:     "XBTUSD",
			Side:     "buy",
			Status:   "closed",
		})
	}
	var got []venue.Listed
	var err error
	for range 4 {
		if got, err = m.venue.OrdersSince(m.ctx(), since); err == nil {
			break
		}
		m.clock.Advance(30 * time.Second)
	}
	if err != nil || len(got) != 1 || got[0].ID != ours.ID {
		t.Errorf("expected only our order, found %d orders, %v", len(got), err)
	}
}

func TestFakeCountsForeignCoinsThatWereSold(t *testing.T) {
	m := newMarket(t, func(o *krakentest.Options) { o.Foreign = val("2") })
	for _, want := range []string{"0", "0.5", "1.25"} {
		m.do(m.order(core.Sell, "0.75", "1990"))
		if got := m.server.Oversold(); got != val(want) {
			t.Fatalf("expected %s oversold, found %s", want, got)
		}
	}
}

func TestStopIsNotAbsentWhileOnlyItExplainsTheCoinsOnHold(t *testing.T) {
	for placed, want := range map[bool]core.Result{true: core.Ambiguous, false: core.NotFound} {
		m := newMarket(t, func(o *krakentest.Options) { o.Foreign = val("2") })
		m.server.Place(krakentest.Order{Side: "sell", Volume: val("2"), Limit: val("3000")})
		m.server.Place(krakentest.Order{Side: "buy", Volume: val("3"), Limit: val("100")})
		m.server.Place(krakentest.Order{Pair: "XBTUSD", Side: "sell", Volume: val("1"), Limit: val("3000")})
		o := m.stop("1", "1920")
		if placed {
			m.do(o)
			m.server.Hide(1)
		}
		m.restart()
		m.clock.Advance(time.Hour)
		m.expect("a search", m.venue.Query(m.ctx(), o), want)
	}
}

func TestOwnersOrderOfTheSameSizeDoesNotHideALostStop(t *testing.T) {
	for _, c := range []struct {
		kind, trigger string
		want          core.Result
	}{
		{"limit", "0", core.NotFound},
		{"trailing-stop", "1920", core.NotFound},
		{"stop-loss-limit", "1919.99", core.NotFound},
		{"stop-loss-limit", "1920", core.Ambiguous},
	} {
		m := newMarket(t, nil)
		m.server.Place(krakentest.Order{Side: "sell", Type: c.kind, Volume: val("1"), Trigger: val(c.trigger)})
		o := m.stop("1", "1920")
		m.clock.Advance(time.Hour)
		m.expect(c.kind+" at "+c.trigger, m.venue.Query(m.ctx(), o), c.want)
	}
}

func TestSearchOnASharedKeyNeedsNoClosedOrdersForAStopThatRests(t *testing.T) {
	m := newMarket(t, nil)
	m.venue.Share(NewKey())
	o := m.rest()
	m.venue.driver.lookedForStop = true
	m.venue.driver.client.outdate()
	m.clock.Advance(time.Minute)
	m.server.Fail(krakentest.Fault{Method: "QueryOrders", Times: -1, Errors: []string{"EService:Busy"}})
	before := m.calls()
	m.expect("a query that has to search", m.venue.Query(m.ctx(), o), core.Pending)
	got := strings.TrimPrefix(m.calls(), before)
	if !strings.Contains(got, "OpenOrders") || strings.Contains(got, "Closed") {
		t.Errorf("expected only the list of open orders, found %s", got)
	}
}

func TestFilledStopHasTheExchangesTimeOfItsEnd(t *testing.T) {
	m := newMarket(t, nil)
	o := m.rest()
	m.clock.Advance(time.Minute)
	m.bid("1900", "10")
	filled := m.clock.Now().UnixMilli()
	m.clock.Advance(time.Minute)
	got := m.venue.Query(m.ctx(), o)
	if got.Result != core.Filled || got.External || got.MS != filled {
		t.Errorf("expected a fill at %d, found %+v", filled, got)
	}
}
