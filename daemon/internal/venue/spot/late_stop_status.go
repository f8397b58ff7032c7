package spot

import (
	"context"
	"errors"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file holds the rule for a cancelled stop whose status is late. Kraken confirms that a cancel has
// removed an order, but does not say how much of the order had filled. Its status may show that up to a
// minute later, and the coins have no stop meanwhile. So the balances stand in for the status.
//
// The stop counts as ended without another fill if no coins have left the account. Balances can be late
// too, so one of these must also hold:
//
//   - The stop's whole quantity was on hold, and is free now. Late balances would not show that.
//   - The account has no other coins. If the stop has filled all the same, the exchange rejects the next
//     order, and the fill is booked when its status arrives: see core.Covered. The owner may buy coins at
//     any time, so this holds only for orders within venue.ListsLag. Less than the minimum order counts as
//     no coins, because most accounts have such dust. At worst, the next order sells it.
//
// Otherwise the next order could sell the owner's coins, so it waits for the status.

// balancePause is the time between two readings of the balances for one cancel. They end after
// venue.ListsLag, because the queries of the status need the rate limit too.
const balancePause = 3 * time.Second

// removal is a cancel of our stop that the exchange has confirmed without describing the stop.
type removal struct {
	at, checkedAt time.Time
	// before holds the last balances from before the cancel.
	before core.Account
	// holdIsAmbiguous is set if late balances may yet show the end of an earlier stop's hold.
	holdIsAmbiguous bool
}

// presumption is a stop that counts as ended only because the account had no other coins.
type presumption struct {
	at     time.Time
	lookup Lookup
	// sale is what its status has shown as sold after all.
	sale core.Sale
}

// noteRemoval notes that the exchange has just confirmed the cancel of our stop.
func (v *Venue) noteRemoval() {
	v.stop.removal = &removal{
		at:              v.now(),
		before:          v.balances,
		holdIsAmbiguous: venue.Within(v.now(), v.holdOutlastedStopAt, staleness),
	}
}

// statusAfterCancel returns the status of an order whose cancel the exchange has accepted.
func (v *Venue) statusAfterCancel(ctx context.Context, o venue.Order, need Need) venue.OrderStatus {
	status := v.status(ctx, o, need)
	nothingNew := !status.Result.Final() && len(status.Fills) == 0 && !status.Replay
	if !nothingNew || v.stop.id != o.ID || !v.soldNothingMore(ctx, o) {
		return status
	}
	ended := venue.OrderStatus{
		Result: core.Cancelled, Edited: status.Edited, Inferred: true, Late: true,
		Reason: "cancelled; its status is late, and the balances show no further fill",
	}
	if o.Booked.Qty > 0 {
		ended.Result = core.Partial
	}
	return v.track(o, ended)
}

// soldNothingMore reports whether the balances show that a removed stop has no fill that is not booked.
func (v *Venue) soldNothingMore(ctx context.Context, stop venue.Order) bool {
	r := v.stop.removal
	if r == nil || !v.lags(r.at) || venue.Within(v.now(), r.checkedAt, balancePause) {
		return false
	}
	r.checkedAt = v.now()
	now, err := v.driver.FreshBalances(ctx)
	// The last reading may be from before the buy, if the rate limit has had no room since.
	noneLeft := err == nil && now.Total() >= r.before.Total()
	lot := v.driver.Market().Lot
	locked := lot.RoundDown(v.stop.locked)
	holdHasGone := now.Total() == r.before.Total() && r.before.Held-now.Held == locked
	if noneLeft && holdHasGone && !r.holdIsAmbiguous {
		v.holdOutlastedStopAt = time.Time{}
		return true
	}
	v.holdOutlastedStopAt = r.at
	others := lot.RoundDown(now.Total()) - locked
	if !noneLeft || stop.Booked.Qty > 0 || others < 0 || lot.MeetsMinimum(others, stop.Trigger) {
		return false
	}
	v.presumed = presumption{at: r.at, lookup: v.lookup(stop, Unguarded)}
	return true
}

// checkPresumption returns an error while a presumed stop may have a fill that is not booked, so that no
// sell may be submitted. It ends the wait after staleness, because nothing may trap a position.
func (v *Venue) checkPresumption(ctx context.Context) error {
	p := &v.presumed
	if v.lags(p.at) || !venue.Within(v.now(), p.at, staleness) {
		return nil
	}
	unknown := errors.New("the cancelled stop order may have sold coins, and its status is late")
	r, _ := v.driver.Find(ctx, p.lookup) // Any failure leaves the status unknown.
	if r == nil || r.State != Closed {
		return unknown
	}
	switch executed, err := r.Executed.Exact(); {
	case err != nil:
	case executed == 0:
		return nil
	default:
		p.sale, _ = v.saleOf(ctx, r, executed) // After a failure, the next sell's try reads it again.
	}
	return unknown
}

// TakeLateFill implements venue.SaleLister.
func (v *Venue) TakeLateFill() (id string, sale core.Sale) {
	p := v.presumed
	if p.sale.Qty > 0 {
		v.presumed = presumption{}
	}
	return p.lookup.ID, p.sale
}

// repeatCancel cancels a stop again that only the response to its cancel has shown as removed. Call it if
// the next order lacks its coins. If that response was wrong, the stop would otherwise hold them for good.
func (v *Venue) repeatCancel(ctx context.Context) {
	if id := v.presumed.lookup.ID; id != "" {
		_, _ = v.driver.CancelOrder(ctx, id) // The order's next try shows whether it has helped.
	}
}
