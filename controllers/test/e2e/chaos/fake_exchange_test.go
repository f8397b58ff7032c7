package main

import (
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/test/daemontest"
)

// A client buys, places a stop that the price falls through, and then sells the position again.
func TestAccountRecordsWhatTheJudgeNeeds(t *testing.T) {
	a := newAccount()
	server := httptest.NewServer(a)
	t.Cleanup(server.Close)
	client := daemontest.NewKrakenClient(t, server.URL, exchangeSecret)
	buy := strings.Repeat("a", 32)
	stop := strings.Repeat("b", 32)
	sell := strings.Repeat("c", 32)
	send := func(id string, side core.Side, limit, trigger fixed.Value) {
		client.Send(id, core.Action{Side: side, Qty: positionLimit, Limit: limit, Trigger: trigger})
	}
	// A validation is no order.
	client.Validate(buy, core.Action{Side: core.Buy, Qty: positionLimit, Limit: 101 * fixed.One})
	send(buy, core.Buy, 101*fixed.One, 0)
	send(stop, core.Sell, 95*fixed.One, 96*fixed.One)
	if err := fallThroughTheStop(&agent{account: a}, t.Context()); err != nil {
		t.Fatal(err)
	}
	send(sell, core.Sell, fixed.One, 0)

	e := a.evidence()
	for i := range e.orders {
		e.orders[i].at = time.Time{}
	}
	want := []order{
		{id: buy, side: "buy", accepted: true, held: positionLimit},
		{id: stop, side: "sell", accepted: true, held: positionLimit, stops: 1},
		{}, // the stop has sold
		{id: sell, side: "sell", accepted: true, held: -positionLimit},
	}
	if !slices.Equal(e.orders, want) || e.oversold != positionLimit ||
		!slices.Equal(e.stopFills, []stopFill{{stop, positionLimit, false}}) {
		t.Errorf("expected %+v, the stop's fill and 2 oversold, found %+v", want, e)
	}
}
