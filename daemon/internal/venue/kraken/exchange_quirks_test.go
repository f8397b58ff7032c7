package kraken

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

func TestExitGoesThroughAnOrderOfTheSameAccount(t *testing.T) {
	for name, c := range map[string]struct {
		side            core.Side
		limit, trigger  string
		resting         string
		result          core.Result
		statusOfResting string
	}{
		"a sell": {core.Sell, "1990", "0", "buy", core.Filled, "canceled"},
		"a stop": {core.Sell, "1990", "1999", "buy", core.Filled, "canceled"},
		"a buy":  {core.Buy, "2010", "0", "sell", core.Cancelled, "open"},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMarket(t, nil)
			m.server.Place(krakentest.Order{Side: c.resting, Volume: val("0.1"), Limit: val("2000")})
			o := m.order(c.side, "0.1", c.limit)
			o.Trigger = val(c.trigger)
			got := m.do(o)
			resting := m.server.Orders()[0]
			if got.Result != c.result || resting.Status != c.statusOfResting {
				t.Errorf("expected %s, and the other order %s, found %+v and %s",
					c.result, c.statusOfResting, got, resting.Status)
			}
		})
	}
}

func TestEveryReadOfAnExitIsTried(t *testing.T) {
	denied := []string{"EGeneral:Permission denied"}
	for _, c := range []struct {
		fault krakentest.Fault
		want  string // of the error; empty for none
	}{
		{krakentest.Fault{Method: "AddOrder"}, ""},
		{krakentest.Fault{Method: "QueryOrders", Body: `{"error":[],"result":{}}`}, ""},
		{krakentest.Fault{Method: "QueryOrders", Errors: denied}, "order status: EGeneral:Permission denied"},
		{krakentest.Fault{Method: "ClosedOrders", Errors: denied}, "closed orders: EGeneral:Permission denied"},
		{krakentest.Fault{Method: "Ticker", Status: 404}, "ticker"},
	} {
		m := newMarket(t, nil)
		m.server.Fail(c.fault)
		err := m.venue.TryExitReads(t.Context(), m.order(core.Buy, "0.1", "2010"))
		if (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%+v: expected an error with %q, or none without, found %v", c.fault, c.want, err)
		}
	}
}

func TestMisleadingErrorNamesItsCause(t *testing.T) {
	for text, want := range map[string]string{
		"EAccount:Invalid permissions:ABCD trading restricted for XY.": "not offered in the account's country",
		"EAPI:Invalid signature": "two-factor password, which is not supported",
	} {
		if f := classify([]string{text}); !f.rejected || !strings.Contains(f.text, want) {
			t.Errorf("%s: expected a rejection with %q, found %+v", text, want, f)
		}
	}
}

func TestKeysExpiryIsReported(t *testing.T) {
	m := newMarket(t, nil)
	m.venue.Account(t.Context())
	m.server.Fail(krakentest.Fault{Method: "GetApiKeyInfo", Body: `{"error":[],"result":{"validUntil":"1900000000"}}`})
	if got := m.venue.Inspect(t.Context(), m.order(core.Buy, "0", "0")).KeyExpires; got.Unix() != 1_900_000_000 {
		t.Errorf("validUntil: expected an expiry at 1900000000, found %v", got)
	}
	m.server.Change(func(r *krakentest.Rules) { r.KeyExpires = time.Unix(1_800_000_000, 0) })
	if got := m.venue.Inspect(t.Context(), m.order(core.Buy, "0", "0")).KeyExpires; got.Unix() != 1_800_000_000 {
		t.Errorf("valid_until: expected an expiry at 1800000000, found %v", got)
	}
}

func TestListThatIsNotUnderstoodProvesNoOrderAbsent(t *testing.T) {
	const unnamed = `{"closed":{"O1":{"status":"closed","vol":"%s","descr":{"type":"%s"}}}}`
	for _, c := range []struct {
		method, result string
		want           core.Result
	}{
		{"ClosedOrders", `{"closed":{}}`, core.NotFound},
		{"ClosedOrders", `{"orders":{}}`, core.Ambiguous},
		{"OpenOrders", `{"orders":{}}`, core.Ambiguous},
		{"OpenOrders", `{"open":{"O1":{"vol":"0.1"}}}`, core.Ambiguous},
		{"ClosedOrders", fmt.Sprintf(unnamed, "0.1", "buy"), core.Ambiguous},
		{"ClosedOrders", fmt.Sprintf(unnamed, "many", "buy"), core.Ambiguous},
		{"ClosedOrders", fmt.Sprintf(unnamed, "0.1", "bid"), core.Ambiguous},
		{"ClosedOrders", `{"closed":{"O1":{"cl_ord_id":"hidden","vol":"0.1"}}}`, core.Ambiguous},
		{"ClosedOrders", `{"closed":{"O1":7}}`, core.Ambiguous},
		{"ClosedOrders", `{"open":{}}`, core.Ambiguous},
		{"ClosedOrders", `{"closed":{},"count":1}`, core.Ambiguous},
		// An exchange that ignores the filter also lists the owner's orders.
		{"ClosedOrders", fmt.Sprintf(unnamed, "0.2", "buy"), core.NotFound},
		{"ClosedOrders", fmt.Sprintf(unnamed, "0.1", "sell"), core.NotFound},
	} {
		m := newMarket(t, nil)
		o := m.order(core.Buy, "0.1", "2010")
		m.clock.Advance(time.Hour)
		m.server.Fail(krakentest.Fault{Method: c.method, Body: `{"error":[],"result":` + c.result + `}`})
		if got := m.venue.Query(m.ctx(), o); got.Result != c.want {
			t.Errorf("%s returns %s: expected %s, found %+v", c.method, c.result, c.want, got)
		}
	}
}

func TestMissingListOfOrdersIsNotAnEmptyOne(t *testing.T) {
	for _, method := range []string{"OpenOrders", "ClosedOrders"} {
		m := newMarket(t, nil)
		m.server.Fail(krakentest.Fault{Method: method, Body: `{"error":[],"result":{"orders":{}}}`})
		if got, err := m.venue.OrdersSince(m.ctx(), 0); err == nil {
			t.Errorf("%s: expected an error, found %v", method, got)
		}
	}
}
