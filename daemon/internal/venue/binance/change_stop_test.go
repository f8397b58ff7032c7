package binance_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// stopToSell places a stop that is to be changed into a sale at 1990.
func (m *market) stopToSell() venue.Order {
	m.t.Helper()
	stop := m.stop()
	m.do(stop, core.Pending)
	stop.Next = stop.Action
	stop.Next.Trigger = 0
	stop.Next.Limit = val("1990")
	return stop
}

// replaceFault fails one cancelReplace with that code, and with an inner code in the named part.
func replaceFault(status, code int, part string, inner int) fault {
	body := fmt.Sprintf(`{"code":%d,"msg":"Order cancel-replace failed.","data":{%q:%s}}`,
		code, part, apiError(inner, "No."))
	return fault{Request: changeOrder, Status: status, Body: body}
}

func TestSaleMeetsEachErrorOfAChange(t *testing.T) {
	type result struct {
		Result           core.Result
		Changes, Cancels int
	}
	repeated := result{core.Filled, 2, 0}
	swapped := result{core.Cancelled, 1, 1}
	removed := result{core.Cancelled, 1, 0}
	plain := func(status, code int, message string) fault {
		return fault{Request: changeOrder, Status: status, Body: apiError(code, message)}
	}
	for name, c := range map[string]struct {
		fault fault
		want  result
	}{
		"an overload":                 {plain(503, -1008, "Server is currently overloaded."), repeated},
		"a lost response":             {fault{Request: changeOrder, Status: 502, Executed: true}, repeated},
		"a filter":                    {plain(400, -1013, "Filter failure: NOTIONAL"), swapped},
		"not supported":               {plain(400, -2010, "Order cancel-replace is not supported."), swapped},
		"the cancel is rejected":      {replaceFault(400, -2022, "cancelResponse", -2011), swapped},
		"the cancel has timed out":    {replaceFault(400, -2022, "cancelResponse", -1007), repeated},
		"-2022 without its parts":     {plain(400, -2022, "Order cancel-replace failed."), repeated},
		"the successor is rejected":   {replaceFault(409, -2021, "newOrderResponse", -2010), removed},
		"the successor has timed out": {replaceFault(409, -2021, "newOrderResponse", -1007), repeated},
		"-2021 with a 5xx":            {replaceFault(503, -2021, "newOrderResponse", -2010), repeated},
		"a rate limit":                {plain(429, -1003, "Too many requests."), result{core.Ambiguous, 1, 0}},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMarket(t)
			stop := m.stopToSell()
			m.fail(c.fault)
			got := result{m.Cancel(t.Context(), stop).Result, m.requests(changeOrder), m.requests(cancelOrder)}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s\nafter %q", diff, m.log())
			}
		})
	}
}

func TestPartlyFilledStopIsCancelledAndNotReplaced(t *testing.T) {
	m := newMarket(t)
	stop := m.stopToSell()
	m.With(func(s *state) {
		s.Bid = val("1890")
		s.Depth = val("0.4")
	})
	m.With(func(s *state) { s.Depth = 0 })
	fill := core.Fill{Qty: val("0.4"), Price: val("1890"), Fee: val("0.756")}
	m.expect(m.Cancel(t.Context(), stop), core.Partial, fill)
	if got := m.books().Orders; len(got) != 1 {
		t.Errorf("want only the stop, got %+v", got)
	}
}

func TestNewProcessFindsTheNewestOrderUnderAnID(t *testing.T) {
	for _, how := range []string{"", "keepid", "oldest"} {
		m := newMarket(t)
		m.With(func(s *state) { s.Replaces = how })
		stop := m.stopToSell()
		fills := m.expect(m.Cancel(t.Context(), stop), core.Filled).Fills
		m.restart()
		if got := m.query(stop, core.Filled).Fills; !slices.Equal(got, fills) {
			t.Errorf("%q: want the fills %+v, got %+v", how, fills, got)
		}
	}
}

func TestAccessShowsAFailedChangeAsAFailedStop(t *testing.T) {
	for name, c := range map[string]struct {
		status, code    int
		refusal, outage bool
	}{
		"a key without the right": {status: 401, code: -2015, refusal: true},
		"a rate limit":            {status: 429, code: -1003, outage: true},
		"a filter":                {status: 400, code: -1013},
	} {
		m := newMarket(t)
		stop := m.stopToSell()
		m.fail(fault{Request: changeOrder, Status: c.status, Body: apiError(c.code, "No.")})
		m.Cancel(t.Context(), stop)
		if got := m.Access(); (got.Refusal != "") != c.refusal || (got.Outage != "") != c.outage {
			t.Errorf("%s: want %+v, got %+v", name, c, got)
		}
	}
}
