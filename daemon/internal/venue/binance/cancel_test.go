package binance_test

import (
	"slices"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

func TestSwapValidatesAndQueriesBeforeItCancels(t *testing.T) {
	m := newMarket(t)
	o := m.stop()
	m.do(o, core.Pending)
	m.clock.Advance(time.Hour)
	m.With(func(s *state) {
		s.SellFloor = val("0.9")
		s.Skew = time.Minute
		s.Log = nil
	})
	m.expect(m.Cancel(t.Context(), o), core.Cancelled)
	m.clock.Advance(2 * time.Second)
	m.do(m.order(core.Sell, "1", "1700"), core.Filled)
	want := []string{
		"GET /api/v3/exchangeInfo", "GET /api/v3/referencePrice", "GET /api/v3/avgPrice",
		testOrder, getOrder, cancelOrder, newOrder,
	}
	if got := m.log(); !slices.Equal(got, want) {
		t.Errorf("want the requests %q, got %q", want, got)
	}
}

func TestStopIsCancelledOnlyIfASellCanFollow(t *testing.T) {
	const noFunds = "Account has insufficient balance for requested action."
	refuses := func(o overload) func(*state) { return func(s *state) { s.Refuses = o } }
	rejects := func(status, code int, message string) func(*state) {
		return func(s *state) {
			s.Faults = []fault{{Request: testOrder, Status: status, Body: apiError(code, message)}}
		}
	}
	for name, c := range map[string]struct {
		change  func(*state)
		want    core.Result
		cancels int
	}{
		"no validations":       {refuses(overload{Validations: true}), core.Pending, 0},
		"no queries":           {refuses(overload{Queries: true}), core.Ambiguous, 0},
		"neither":              {refuses(overload{Validations: true, Queries: true}), core.Ambiguous, 0},
		"no cancels":           {refuses(overload{Cancels: true}), core.Pending, 1},
		"a read-only key":      {func(s *state) { s.MayTrade = false }, core.Pending, 0},
		"a halt":               {func(s *state) { s.Status = "HALT" }, core.Pending, 0},
		"a filled stop":        {func(s *state) { s.Bid = val("1890") }, core.Filled, 0},
		"a rate limit":         {rejects(429, -1003, "Too many requests."), core.Ambiguous, 0},
		"a disabled account":   {rejects(400, -2010, "This action is disabled on this account."), core.Pending, 0},
		"an unknown tick size": {rejects(400, -1013, "Filter failure: PRICE_FILTER"), core.Pending, 0},
		"funds, with a 5xx":    {rejects(503, -2010, noFunds), core.Pending, 0},

		"nothing to cancel": {func(s *state) {
			s.Faults = []fault{{Request: cancelOrder, Status: 400, Body: apiError(-2011, "Unknown order sent.")}}
		}, core.Ambiguous, 1},
		"funds":                     {rejects(400, -2010, noFunds), core.Cancelled, 1},
		"a late test order":         {rejects(400, -1021, "Outside of the recvWindow."), core.Cancelled, 1},
		"the minimum size":          {func(s *state) { s.MinQty = val("2") }, core.Cancelled, 1},
		"the minimum value":         {func(s *state) { s.MinNotional = val("5000") }, core.Cancelled, 1},
		"a step above the position": {func(s *state) { s.Step = val("2") }, core.Cancelled, 1},
		"a limit above the band":    {func(s *state) { s.Bid = val("300") }, core.Cancelled, 1},
		// The reads before the check take 24.
		"100 of the weight left": {func(s *state) { s.Weight = 5876 }, core.Pending, 0},
		"101 of the weight left": {func(s *state) { s.Weight = 5875 }, core.Cancelled, 1},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMarket(t)
			o := m.stop()
			m.do(o, core.Pending)
			m.With(c.change)
			m.expect(m.Cancel(t.Context(), o), c.want)
			if got := m.requests(cancelOrder); got != c.cancels {
				t.Errorf("want %d cancels, got %d", c.cancels, got)
			}
		})
	}
}

func TestPartialFillIsReadBeforeTheCancel(t *testing.T) {
	m := newMarket(t)
	o := m.stop()
	m.do(o, core.Pending)
	m.With(func(s *state) {
		s.Bid = val("1890")
		s.Depth = val("0.4")
	})
	m.With(func(s *state) { s.Depth = 0 })
	m.expect(m.Cancel(t.Context(), o), core.Partial, core.Fill{Qty: val("0.4"), Price: val("1890"), Fee: val("0.756")})
	if got := m.log(); got[len(got)-1] != cancelOrder {
		t.Errorf("want no request after the cancel, got %q", got)
	}
}

func TestStopRejectedByAnUnreadBandIsTriedAgain(t *testing.T) {
	m := newMarket(t)
	m.With(func(s *state) { s.SellFloor = val("0.92") })
	m.fail(fault{Request: "GET /api/v3/avgPrice", Status: 503})
	m.do(m.stop(), core.Rejected)
	m.clock.Advance(venue.ListsLag)
	m.fail(fault{Request: "GET /api/v3/avgPrice", Status: 503})
	if got := m.do(m.stop(), core.Rejected); !got.Transient {
		t.Errorf("want a transient rejection, which sells nothing, got %+v", got)
	}
	m.do(m.stop(), core.Pending)
}

func TestNoRequestIsSentThatExceedsTheWeight(t *testing.T) {
	m := newMarket(t)
	o := m.stop()
	m.do(o, core.Pending)
	m.With(func(s *state) { s.Weight = s.WeightLimit - 12 }) // a query takes 4
	m.query(o, core.Pending)
	m.fail(fault{Request: getOrder, Status: 502}) // its response has no count
	m.query(o, core.Ambiguous)
	m.query(o, core.Pending)
	m.mentions(m.query(o, core.Ambiguous).Reason, "weight is used up")
	if got := m.requests(getOrder); got != 3 {
		t.Errorf("want 3 queries, got %d", got)
	}
	m.clock.Advance(time.Minute)
	m.query(o, core.Pending)
}

func TestFakeEnforcesItsRateLimits(t *testing.T) {
	for name, exhaust := range map[string]func(*state){
		"weight": func(s *state) { s.Weight = s.WeightLimit - 5 }, // a sell takes 5
		"orders": func(s *state) { s.OrderCount = s.OrderLimit - 1 },
	} {
		m := newMarket(t)
		m.do(m.sell(), core.Filled)
		m.fail(fault{Request: "GET /api/v3/referencePrice", Status: 502, Lasting: true})
		m.fail(fault{Request: "GET /api/v3/avgPrice", Status: 502, Lasting: true}) // so no count is learned
		m.With(exhaust)
		m.fail(fault{Request: newOrder, Status: 503})
		m.do(m.sell(), core.Ambiguous)
		m.do(m.sell(), core.Rejected)
		m.clock.Advance(time.Minute)
		m.do(m.sell(), core.Filled)
		m.With(func(s *state) {
			if s.RateLimited != 1 {
				t.Errorf("%s: want 1 request over the limit, got %d", name, s.RateLimited)
			}
		})
	}
}

func TestValidateSellJudgesOnlyTheKey(t *testing.T) {
	for name, c := range map[string]struct {
		change          func(*state)
		known, rejected bool
	}{
		"a good key":      {func(*state) {}, true, false},
		"a read-only key": {func(s *state) { s.MayTrade = false }, true, true},
		"too small":       {func(s *state) { s.MinQty = val("2") }, true, false},
		"a closed market": {func(s *state) { s.Status = "HALT" }, false, false},
		"an overload":     {func(s *state) { s.Refuses.Validations = true }, false, false},
	} {
		m := newMarket(t)
		m.With(c.change)
		if got := m.ValidateSell(t.Context(), m.sell()); got.Known != c.known || (got.Value != "") != c.rejected {
			t.Errorf("%s: want known %t and rejected %t, got %+v", name, c.known, c.rejected, got)
		}
	}
}
