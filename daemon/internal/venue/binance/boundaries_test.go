package binance_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
)

func TestOnlyADocumentedRejectionIsFinal(t *testing.T) {
	for _, c := range []struct {
		status, code int
		message      string
		want         core.Result
		transient    bool
	}{
		{400, -1099, "", core.Ambiguous, false},
		{400, -1100, "", core.Rejected, false},
		{400, -1199, "", core.Rejected, false},
		{400, -1200, "", core.Ambiguous, false},
		{400, -1021, "", core.Rejected, true},
		{400, -2010, "", core.Rejected, false},
		{400, -2010, "Market is closed.", core.Rejected, true},
		{400, -2010, "Duplicate order sent.", core.Ambiguous, false},
		{400, -1013, "Duplicate order sent.", core.Rejected, false},
		{400, 0, "", core.Ambiguous, false},
		{403, 0, "", core.Rejected, true},
		{429, 0, "", core.Rejected, true},
		{451, 0, "", core.Rejected, false},
		{499, -1100, "", core.Rejected, false},
		{500, -1100, "", core.Ambiguous, false},
	} {
		m := newMarket(t)
		m.fail(fault{Request: newOrder, Status: c.status, Body: apiError(c.code, c.message)})
		if got := m.Do(t.Context(), m.sell()); got.Result != c.want || got.Transient != c.transient {
			t.Errorf("status %d, code %d: want %s, transient %t, got %+v", c.status, c.code, c.want, c.transient, got)
		}
	}
}

func TestFiltersBoundASell(t *testing.T) {
	for _, c := range []struct {
		side                           core.Side
		qty, limit, wantQty, wantLimit string
	}{
		{core.Sell, "0.5001", "1990", "0.5", "1990"},    // the largest quantity
		{core.Sell, "0.1", "1", "0.1", "1601.6"},        // the price band's floor, and a margin
		{core.Sell, "0.0025", "1000", "0.0025", "2000"}, // the minimum order value
	} {
		m := newMarket(t)
		m.With(func(s *state) {
			s.Average = val("2000")
			s.MaxQty = val("0.5")
		})
		m.Do(t.Context(), m.order(c.side, c.qty, c.limit))
		m.With(func(s *state) {
			if len(s.Orders) != 1 {
				t.Fatalf("%s %s at %s: want one order, got %d", c.side, c.qty, c.limit, len(s.Orders))
			}
			if got := s.Orders[0]; got.Qty != val(c.wantQty) || got.Price != val(c.wantLimit) {
				t.Errorf("%s %s at %s: want %s at %s, got %s at %s",
					c.side, c.qty, c.limit, c.wantQty, c.wantLimit, got.Qty, got.Price)
			}
		})
	}
}

func TestReportMustMatchItsOrderAndItsTrades(t *testing.T) {
	for _, c := range []struct {
		side, ordered, executed, traded string
		want                            core.Result
		reason                          string
	}{
		{"SELL", "0.1", "0.1", "0.1", core.Filled, ""},
		{"SELL", "0.1", "0.05", "0.05", core.Partial, "expired"},
		{"SELL", "0.1", "0", "0", core.Cancelled, "expired"},
		{"BUY", "0.1", "0.1", "0.1", core.Ambiguous, "found another order"},
		{"SELL", "0.1", "0.1", "0.05", core.Pending, "lists trades of 0.05 for an executed 0.1"},
	} {
		m := newMarket(t)
		o := m.sell()
		m.fail(fault{Request: "GET /api/v3/order", Status: 200, Body: fmt.Sprintf(
			`{"clientOrderId":%q,"orderId":1,"status":"EXPIRED","side":%q,"origQty":%q,"executedQty":%q,`+
				`"cummulativeQuoteQty":"100"}`, o.ID, c.side, c.ordered, c.executed)})
		m.fail(fault{Request: "GET /api/v3/myTrades", Status: 200, Body: fmt.Sprintf(
			`[{"orderId":1,"qty":%q,"price":"2000","commission":"0","commissionAsset":"USDT"}]`, c.traded)})
		if got := m.Query(t.Context(), o); got.Result != c.want || !strings.Contains(got.Reason, c.reason) {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}

func TestReadIsRepeatedOnceIfItsTimestampIsRejected(t *testing.T) {
	for _, c := range []struct {
		name      string
		code      int
		clockDown bool
		want      int
	}{
		{"the timestamp", -1021, false, 2},
		{"the timestamp, and the clock cannot be read", -1021, true, 1},
		{"another error", -1100, false, 1},
	} {
		m := newMarket(t)
		o := m.sell()
		m.do(o, core.Filled)
		before := m.requests("GET /api/v3/order")
		m.fail(fault{Request: "GET /api/v3/order", Status: 400, Body: apiError(c.code, ""), Lasting: true})
		if c.clockDown {
			m.fail(fault{Request: "GET /api/v3/time", Status: 500, Lasting: true})
		}
		m.query(o, core.Ambiguous)
		if got := m.requests("GET /api/v3/order") - before; got != c.want {
			t.Errorf("%s: want %d requests, got %d", c.name, c.want, got)
		}
	}
}

func TestOrdersOwnTotalCountsIfItIsAvailable(t *testing.T) {
	for total, want := range map[string]string{"199": "1990", "-1": "2000", "198": "2000", "203": "2000"} {
		m := newMarket(t)
		o := m.sell()
		m.fail(fault{Request: "GET /api/v3/order", Status: 200, Body: fmt.Sprintf(
			`{"clientOrderId":%q,"orderId":1,"status":"FILLED","side":"SELL","origQty":"0.1","executedQty":"0.1",`+
				`"cummulativeQuoteQty":%q}`, o.ID, total)})
		m.fail(fault{Request: "GET /api/v3/myTrades", Status: 200,
			Body: `[{"orderId":1,"qty":"0.1","price":"2000","commission":"0","commissionAsset":"USDT"}]`})
		m.query(o, core.Filled, core.Fill{Qty: val("0.1"), Price: val(want)})
	}
}
