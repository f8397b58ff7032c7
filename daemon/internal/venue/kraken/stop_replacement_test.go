package kraken

import (
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

func TestCancelOfAStop(t *testing.T) {
	refuse := func(what krakentest.Requests) func(*market) {
		return func(m *market) { m.server.Refuse(what) }
	}
	validation := func(text string) func(*market) {
		return func(m *market) {
			m.server.Fail(krakentest.Fault{Method: krakentest.ValidateOrder, Errors: []string{text}})
		}
	}
	const (
		kept    = "ValidateOrder QueryOrders"
		swapped = "ValidateOrder QueryOrders CancelOrder QueryOrders"
	)
	for _, test := range []struct {
		name   string
		before func(*market)
		want   core.Result
		calls  string
		stops  int
	}{
		{"the stop holds the coins", func(*market) {}, core.Cancelled, swapped, 0},
		{"other coins cover the sell", func(m *market) { m.server.Add("XETH", val("1")) }, core.Cancelled, swapped, 0},
		{"below the minimum size", func(m *market) {
			m.server.Change(func(r *rules) { r.OrderMinimum = val("2") })
		}, core.Cancelled, swapped, 0},
		{"below the minimum cost", validation("EOrder:Cost minimum not met"), core.Cancelled, swapped, 0},
		{"a used nonce", validation(invalidNonce), core.Cancelled, "ValidateOrder " + swapped, 0},
		{"no validations", refuse(krakentest.Validations), core.Pending, kept, 1},
		{"no permission", validation("EGeneral:Permission denied"), core.Pending, kept, 1},
		{"another rejection", validation("EOrder:Trading agreement required"), core.Pending, kept, 1},
		{"too many orders", validation("EOrder:Rate limit exceeded"), core.Pending, "ValidateOrder", 1},
		{"a closed market", func(m *market) { m.server.SetStatus("cancel_only") }, core.Pending, "QueryOrders", 1},
		{"no queries", refuse(krakentest.Queries), core.Ambiguous, kept + " OpenOrders", 1},
		{"no cancels", refuse(krakentest.Cancels), core.Pending, swapped, 1},
		{"a count of 0", func(m *market) {
			m.server.Fail(krakentest.Fault{
				Method: "CancelOrder", Unexecuted: true, Body: `{"error":[],"result":{"count":0}}`,
			})
		}, core.Pending, kept + " QueryOrders", 1},
		{"it has filled", func(m *market) { m.bid("1900", "10") }, core.Filled, kept, 0},
	} {
		t.Run(test.name, func(t *testing.T) {
			m := newMarket(t, nil)
			o := m.rest()
			before := m.calls() + " "
			test.before(m)
			got := m.venue.Cancel(m.ctx(), o)
			calls := strings.TrimPrefix(m.calls(), before)
			if stops := len(m.server.Stops()); got.Result != test.want || calls != test.calls || stops != test.stops {
				t.Errorf("expected %s and %d stops after %s, found %+v and %d after %s",
					test.want, test.stops, test.calls, got, stops, calls)
			}
		})
	}
}

func TestMovesOfAStopLeaveRoomForAnExit(t *testing.T) {
	m := newMarket(t, lowestTier)
	o := m.rest()
	for range 3 {
		m.expect("a move", m.venue.Cancel(m.ctx(), o), core.Cancelled)
		o = m.rest()
	}
	m.expect("a fourth move at once", m.venue.Cancel(m.ctx(), o), core.Pending)
	o.Urgent = true
	m.expect("the cancel for an exit", m.venue.Cancel(m.ctx(), o), core.Cancelled)
	if got := m.do(m.order(core.Sell, "1", "1990")); got.Result != core.Filled || m.server.Exceeded() > 0 {
		t.Errorf("expected a fill within the rate limit, found %+v after %s", got, m.calls())
	}
}

func TestCachedBalancesThatLagABuyExpireWithTheLag(t *testing.T) {
	for _, c := range []struct {
		name, missing string
		after         time.Duration
		want          string
		reads         int
	}{
		{"within the lag", "0.1", 2999 * time.Millisecond, "0", 1},
		{"at its end", "0.1", 3 * time.Second, "0.1", 2},
		{"no lag", "0", 3 * time.Second, "0.1", 1},
	} {
		m := newMarket(t, func(o *krakentest.Options) { delete(o.Balances, "XETH") })
		m.do(m.order(core.Buy, "0.1", "2010"))
		m.server.Add("XETH", -val(c.missing))
		m.clock.Advance(7 * time.Second)
		m.venue.Account(m.ctx())
		m.server.Add("XETH", val(c.missing))
		m.clock.Advance(c.after)
		got := m.venue.Account(m.ctx())
		if got.Base != val(c.want) || strings.Count(m.calls(), "BalanceEx") != c.reads {
			t.Errorf("%s: expected %s ETH after %d reads, found %+v after %s", c.name, c.want, c.reads, got, m.calls())
		}
	}
}

func TestCounter(t *testing.T) {
	for _, test := range []struct {
		used  int
		after time.Duration
		cost  int
		keep  reserve
		want  bool
	}{
		{14, 0, 1, afterOrder, true},
		{15, 0, 1, afterOrder, false},
		{15, 0, 0, repeated, true},
		{15, 3030 * time.Millisecond, 1, afterOrder, false},
		{15, 3031 * time.Millisecond, 1, afterOrder, true},
		{9, 0, 3, ordinary, true},
		{10, 0, 3, ordinary, false},
	} {
		var c counter
		now := time.Unix(100, 0)
		c.add(now, test.used)
		if got := c.allows(now.Add(test.after), test.cost, test.keep); got != test.want {
			t.Errorf("%+v: found %t", test, got)
		}
	}
}

func TestFakeCountsRefusedCallsAgainstItsRateLimit(t *testing.T) {
	m := newMarket(t, lowestTier)
	m.server.Refuse(krakentest.Balances)
	m.server.Fail(krakentest.Fault{Method: "BalanceEx", Times: 5, Unexecuted: true, Status: 503})
	for range 16 {
		m.venue.driver.client.counter = new(counter)
		m.venue.Account(m.ctx())
	}
	if got := m.server.Exceeded(); got != 1 {
		t.Errorf("expected only the 16th call to exceed the limit, found %d", got)
	}
}
