package spot_test

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/spot"
)

// showWithoutCost describes an order whose cost and fee are 0.
func (x *exchange) showWithoutCost(state spot.State, executed string) {
	x.show(state, executed)
	x.report.Cost = "0.00"
	x.fee = "0"
}

func TestSellWaitsForACostOf0AndIsThenEstimated(t *testing.T) {
	x := newExchange(t)
	x.showWithoutCost(spot.Closed, "0.1")
	o := x.sell()
	x.do(o, core.Pending)
	x.equal("reason", "executed, but its cost is not known yet: the exchange shows a cost of 0",
		x.query(29_999*ms, o, core.Pending).Reason)
	got := x.query(ms, o, core.Filled)
	x.equal("fills", fill("0.1", "0.8"), got.Fills)
	x.equal("estimated", true, got.Estimated)
}

func TestCostOf0HoldsUpNoCoins(t *testing.T) {
	x := newExchange(t)
	x.showWithoutCost(spot.Closed, "0.1")
	atTheLimit := []core.Fill{{Qty: val("0.1"), Price: val("2010"), Fee: val("0.804")}}
	x.equal("a buy", atTheLimit, x.do(x.buy(), core.Filled).Fills)

	x.showWithoutCost(spot.Closed, "0.05")
	x.equal("a partial sell", fill("0.05", "0.4"), x.do(x.sell(), core.Partial).Fills)
}

func TestOpenStopBooksNoFillWithoutItsCost(t *testing.T) {
	x := newExchange(t)
	stop := x.rest()
	x.showWithoutCost(spot.Open, "0.05")
	x.equal("fills", []core.Fill(nil), x.query(time.Minute, stop, core.Pending).Fills)
}

func TestCostThatRoundsTo0IsBooked(t *testing.T) {
	x := newExchange(t)
	x.showWithoutCost(spot.Closed, "0.000002")
	got := x.do(x.sell(), core.Partial)
	x.equal("fills without proceeds", []core.Fill{{Qty: val("0.000002"), Price: val("1990"), Fee: val("0.00398")}},
		got.Fills)
	x.equal("estimated", false, got.Estimated)
}

func TestFillIsReportedOnlyWithItsCost(t *testing.T) {
	x := newExchange(t)
	o := x.buy()
	expect := func(name string, want core.Fill, wantKnown bool) {
		got, known := x.venue.ReportedFill(t.Context(), o)
		x.equal(name, []any{want, wantKnown}, []any{got, known})
	}
	expect("open", core.Fill{}, false)
	x.show(spot.Closed, "0.1")
	expect("filled", fill("0.1", "0.2")[0], true)
	x.show(spot.Closed, "0")
	expect("unfilled", core.Fill{}, true)
	x.showWithoutCost(spot.Closed, "0.1")
	expect("without a cost", core.Fill{}, false)
}
