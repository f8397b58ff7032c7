package spot_test

import (
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/spot"
)

func TestReportSettlesASell(t *testing.T) {
	type report = spot.OrderReport
	for name, c := range map[string]struct {
		state    spot.State
		executed string
		change   func(*venue.Order, *report)
		want     core.Result
		fills    []core.Fill
	}{
		"filled":                      {spot.Closed, "0.1", nil, core.Filled, fill("0.1", "0.2")},
		"filled, whatever its status": {0, "0.1", nil, core.Filled, fill("0.1", "0.2")},
		"partly filled":               {spot.Closed, "0.05", nil, core.Partial, fill("0.05", "0.2")},
		"unfilled":                    {spot.Closed, "0", nil, core.Cancelled, nil},
		"open":                        {spot.Open, "0.05", nil, core.Pending, nil},
		"accepted":                    {spot.Accepted, "0.1", nil, core.Pending, nil},
		"overfilled":                  {spot.Closed, "0.100000001", nil, core.Ambiguous, nil},
		"an open stop": {spot.Open, "0.05", func(o *venue.Order, _ *report) { o.Trigger = 1 },
			core.Pending, fill("0.05", "0.2")},
		"all is booked": {spot.Closed, "0.05", func(o *venue.Order, _ *report) { o.Booked.Qty = val("0.05") },
			core.Partial, nil},
		"more is booked": {spot.Closed, "0.05", func(o *venue.Order, _ *report) { o.Booked.Qty = val("0.06") },
			core.Ambiguous, nil},
		"a higher cost is booked": {spot.Closed, "0.1", func(o *venue.Order, _ *report) {
			o.Booked = core.Booked{Qty: val("0.05"), Notional: val("500")}
		}, core.Ambiguous, nil},
		"the other side": {spot.Closed, "0", func(_ *venue.Order, r *report) { r.Side = core.Buy },
			core.Ambiguous, nil},
		"another ID": {spot.Closed, "0", func(_ *venue.Order, r *report) { r.ID = strings.Repeat("a", 32) },
			core.Ambiguous, nil},
		"our ID": {spot.Closed, "0", func(o *venue.Order, r *report) { r.ID = o.ID }, core.Cancelled, nil},
		"an estimated fee in coins is booked": {spot.Closed, "0.1", func(o *venue.Order, _ *report) {
			o.Booked = core.Booked{Qty: val("0.05"), Notional: val("100"), BaseFee: 1}
		}, core.Filled, fill("0.05", "0.2")},
		"unknown words": {spot.Closed, "0.1", func(_ *venue.Order, r *report) {
			r.ID = "x"
			r.Side = "ask"
			r.Qty = "some"
		}, core.Filled, fill("0.1", "0.2")},
		"a larger order": {spot.Closed, "0", func(o *venue.Order, _ *report) { o.Qty-- }, core.Ambiguous, nil},
		"a smaller order": {spot.Closed, "0", func(_ *venue.Order, r *report) { r.Qty = "0.0999" },
			core.Ambiguous, nil},
		"an order of nothing": {spot.Closed, "0", func(_ *venue.Order, r *report) { r.Qty = "0" }, core.Ambiguous, nil},
		"an earlier step": {spot.Closed, "0.1", func(o *venue.Order, _ *report) { o.Qty = val("0.109") },
			core.Filled, fill("0.1", "0.2")},
		"a fallback exit of a lower balance": {spot.Closed, "0.1", func(o *venue.Order, _ *report) {
			o.Qty = val("0.3")
			o.Expires = 0
		}, core.Filled, fill("0.1", "0.2")},
		"no executed quantity": {spot.Closed, "0", func(_ *venue.Order, r *report) { r.Executed = "" },
			core.Ambiguous, nil},
		"a negative one": {spot.Closed, "-0.01", nil, core.Ambiguous, nil},
		"one that is too fine": {spot.Closed, "0", func(_ *venue.Order, r *report) { r.Executed = "1e-10" },
			core.Ambiguous, nil},
		"no cost": {spot.Closed, "0.1", func(_ *venue.Order, r *report) { r.Cost = "free" }, core.Ambiguous, nil},
	} {
		t.Run(name, func(t *testing.T) {
			x := newExchange(t)
			x.show(c.state, c.executed)
			o := x.sell()
			if c.change != nil {
				c.change(&o, x.report)
			}
			x.equal("fills", c.fills, x.query(0, o, c.want).Fills)
		})
	}
}

func TestSellAboveTheMaximumIsFilledInPart(t *testing.T) {
	for qty, want := range map[string]core.Result{"0.100099999": core.Filled, "0.1001": core.Partial} {
		x := newExchange(t)
		x.market.MaxQty = val("0.1")
		x.show(spot.Closed, "0.1")
		x.do(x.order(core.Sell, qty, "1990", "0"), want)
	}
}

func TestFeeIsEstimatedAfter30Seconds(t *testing.T) {
	for name, c := range map[string]struct {
		side    core.Side
		inCoins bool
		booked  core.Booked
		want    []core.Fill
	}{
		"a buy": {core.Buy, false, core.Booked{}, fill("0.1", "0.8")},
		"a buy that pays in coins": {core.Buy, true, core.Booked{},
			[]core.Fill{{Qty: val("0.1"), Price: val("2000"), BaseFee: val("0.0004")}}},
		"the rest of such a buy": {core.Buy, true, core.Booked{Qty: val("0.05"), Notional: val("100")},
			[]core.Fill{{Qty: val("0.05"), Price: val("2000"), BaseFee: val("0.0002")}}},
		"the rest of a sell": {core.Sell, true, core.Booked{Qty: val("0.04"), Notional: val("80"), Fee: val("1")},
			fill("0.06", "0.48")},
	} {
		x := newExchange(t)
		x.market.FeeInCoins = c.inCoins
		x.fee = ""
		x.show(spot.Closed, "0.1")
		o := x.order(c.side, "0.1", "2000", "0")
		o.Booked = c.booked
		x.do(o, core.Pending)
		x.query(29_999*ms, o, core.Pending)
		got := x.query(ms, o, core.Filled)
		x.equal(name, c.want, got.Fills)
		x.equal("inferred", true, got.Inferred)
	}
}

func TestUnknownStatusEndsTenSecondsAfterTheDeadline(t *testing.T) {
	x := newExchange(t)
	x.show(0, "0.05")
	o := x.sell()
	x.equal("fills", 0, len(x.do(o, core.Pending).Fills))
	x.query(14_999*ms, o, core.Pending)
	x.equal("fills", fill("0.05", "0.2"), x.query(ms, o, core.Partial).Fills)
	x.called("Place Rests Find Find Rests")
}

func TestUnknownStatusEndsTenSecondsAfterTheCancel(t *testing.T) {
	x := newExchange(t)
	x.show(0, "0")
	x.rests = true
	o := x.rest()
	x.cancel(o, core.Ambiguous)
	x.query(9999*ms, o, core.Ambiguous)
	x.equal("inferred", true, x.query(ms, o, core.Cancelled).Inferred)
}

// A stop that has just filled leaves the open orders before its executed quantity shows.
func TestUnknownStatusOfAnOldStopWaitsForItsFill(t *testing.T) {
	x := newExchange(t)
	o := x.rest()
	x.show(0, "0")
	x.query(time.Hour, o, core.Ambiguous)
	x.rests = true
	x.query(10*time.Second, o, core.Pending)
	x.rests = false
	x.query(time.Hour, o, core.Ambiguous)
	x.show(spot.Open, "0")
	x.query(0, o, core.Pending)
	x.show(0, "0")
	x.query(time.Hour, o, core.Ambiguous)
	x.query(9999*ms, o, core.Ambiguous)
	x.equal("urgent", true, x.lookup.Urgent)
	x.show(0, "0.1")
	x.query(ms, o, core.Filled)
}

func TestUnknownStatusNeedsAListThatWasUnderstood(t *testing.T) {
	x := newExchange(t)
	x.show(0, "0")
	o := x.buy()
	x.do(o, core.Pending)
	x.fail("Rests", spot.Unknown)
	x.query(time.Hour, o, core.Ambiguous)
	x.fails["Rests"].Limited = true
	x.query(time.Hour, o, core.Pending)
}

func TestAbsenceCountsTenSecondsAfterTheDeadline(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*exchange, *venue.Order)
		after  time.Duration
	}{
		"our own": {func(x *exchange, o *venue.Order) {
			x.skew = -time.Hour
			x.do(*o, core.Pending)
		}, 15 * time.Second},
		"the exchange is ahead": {func(x *exchange, _ *venue.Order) { x.skew = time.Hour }, 15 * time.Second},
		"it is behind":          {func(x *exchange, _ *venue.Order) { x.skew = -time.Second }, 16 * time.Second},
		"it is far behind":      {func(x *exchange, _ *venue.Order) { x.skew = -time.Hour }, 70 * time.Second},
		"an unknown expiry":     {func(_ *exchange, o *venue.Order) { o.Expires = 0 }, 10 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			x := newExchange(t)
			o := x.sell()
			c.change(x, &o)
			x.report = nil
			x.query(c.after-ms, o, core.Pending)
			x.query(ms, o, core.NotFound)
			x.fail("Find", spot.Unknown)
			x.query(0, o, core.Ambiguous)
		})
	}
}

func TestAbsenceNeedsTheExchangesClock(t *testing.T) {
	x := newExchange(t)
	x.report = nil
	x.fail("Refresh", spot.Unknown)
	o := x.sell()
	x.query(time.Hour, o, core.Ambiguous)
	o.Expires = 0
	x.query(0, o, core.NotFound)
}

func TestLookupTellsTheDriverWhatSavesRequests(t *testing.T) {
	x := newExchange(t)
	o := x.sell()
	x.report = nil
	x.query(0, o, core.Pending)
	x.query(14_999*ms, o, core.Pending)
	x.equal("in flight", spot.Lookup{Order: o, Missing: true, Inherited: true}, x.lookup)
	x.query(ms, o, core.NotFound)
	x.equal("expired", spot.Lookup{Order: o}, x.lookup)

	x.show(spot.Open, "0")
	x.report.MS = 1
	o = x.sell()
	x.do(o, core.Pending)
	x.query(0, o, core.Pending)
	x.equal("an exit", spot.Lookup{Order: o, Need: spot.Unguarded, Ref: "7", MS: 1}, x.lookup)

	o = x.rest()
	x.report = nil
	x.query(time.Hour, o, core.NotFound)
	x.venue.Account(t.Context())
	x.query(0, o, core.NotFound)
	x.equal("an unlisted stop", spot.Lookup{Order: o, Ref: "7", MS: 1, Missing: true}, x.lookup)
}

func TestFeeOfAPartialSellIsEstimatedAtOnce(t *testing.T) {
	x := newExchange(t)
	x.fee = ""
	x.show(spot.Closed, "0.05")
	x.equal("fills", fill("0.05", "0.4"), x.do(x.sell(), core.Partial).Fills)
	x.do(x.buy(), core.Pending)
}

func TestReportMayBeOursOnlyWithOurQuantity(t *testing.T) {
	x := newExchange(t)
	for qty, want := range map[spot.Amount]bool{"0.1": true, "some": true, "0.2": false} {
		r := spot.OrderReport{Qty: qty}
		x.equal(string(qty), want, r.MayBe(x.sell()))
	}
}

func TestSlowResponseFromBeforeTheListsCaughtUpProvesNoAbsence(t *testing.T) {
	x := newExchange(t)
	sell := x.sell()
	x.report = nil
	x.age = 14 * time.Second // The order has expired, but the lists may lag for another second.
	x.findTakes = 10 * time.Second
	for _, want := range []core.Result{core.Pending, core.NotFound} {
		if got := x.venue.Query(t.Context(), sell); got.Result != want {
			t.Errorf("after %v: expected %s, found %+v", x.age, want, got)
		}
	}
}
