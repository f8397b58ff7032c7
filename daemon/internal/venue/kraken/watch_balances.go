package kraken

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/spot"
)

// watchAge is the time between two readings of balances that are watched. With a query of the stop every
// 24 s, that is just less than the rate at which the call counter falls.
const watchAge = 3500 * time.Millisecond

// whileWatching is the reserve for those readings. It leaves calls for an urgent reading and an exit. They let
// the counter fall slowly, so a move of the stop finds room later.
const whileWatching = ordinary + 1

var _ spot.RationedDriver = (*driver)(nil)

// EndedUrgently implements spot.RationedDriver.
func (d *driver) EndedUrgently(ctx context.Context, ms int64, u venue.Urgency) ([]spot.OrderReport, error) {
	if d.client.shared() { // Another market may need an exit.
		return d.Ended(ctx, ms)
	}
	keep := afterCancel
	if u == venue.LastChance {
		keep = afterOrder
	}
	return d.list(ctx, selection{by: byClose, since: ms}, keep)
}

// HasRoomToWatch implements spot.RationedDriver. On a shared key, other markets would use the room that a wait makes.
func (d *driver) HasRoomToWatch() bool {
	calls := costOf("QueryOrders")
	if !d.within(d.accountAt, freshAge) {
		calls += costOf("BalanceEx")
	}
	return d.client.shared() || d.client.allows(calls, whileWatching)
}

// BalancesRationed implements spot.RationedDriver. On a shared key, other markets would use the room that a wait makes.
func (d *driver) BalancesRationed(u venue.Urgency) bool {
	lacksCall := !d.client.shared() && !d.client.allows(costOf("BalanceEx"), afterOrder)
	return d.checkRateLimit() != nil || u == venue.LastChance && lacksCall && !d.within(d.accountAt, freshAge)
}

// RefreshBalances implements spot.RationedDriver.
func (d *driver) RefreshBalances(ctx context.Context, u venue.Urgency) {
	age := watchAge
	keep := whileWatching
	if u != venue.Routine {
		age = freshAge
		keep = ordinary
	}
	// Without cached balances, Balances reads them anyway, but never with the last calls.
	refreshes := d.within(d.accountAt, oldestBalances)
	if u == venue.LastChance && !d.client.shared() && !d.client.allows(1, ordinary) {
		keep = afterOrder
		refreshes = d.account.Lot != core.Lot{} // The rest of the account has been read before.
	}
	if !refreshes || d.within(d.accountAt, age) || d.checkRateLimit() != nil || !d.client.allows(1, keep) {
		return
	}
	asked := d.client.now()
	var read core.Account
	if d.readBalances(ctx, keep, &read) == nil {
		d.account.Base = read.Base
		d.account.Held = read.Held
		d.account.Quote = read.Quote
		d.accountAt = asked
	}
}
