package kraken

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/venue/spot"
)

// watchAge is the time between two readings of balances that are watched. With a query of the stop every
// 24 s, that is just less than the rate at which the call counter falls.
const watchAge = 3500 * time.Millisecond

// whileWatching is the reserve for those readings. It leaves calls for an urgent reading and an exit. They let
// the counter fall slowly, so a move of the stop finds room later.
const whileWatching = ordinary + 1

var _ spot.RationedDriver = (*driver)(nil)

// EndedUrgently implements spot.RationedDriver.
func (d *driver) EndedUrgently(ctx context.Context, ms int64) ([]spot.OrderReport, error) {
	if d.client.shared() { // Another market may need an exit.
		return d.Ended(ctx, ms)
	}
	return d.list(ctx, selection{by: byClose, since: ms}, afterCancel)
}

// RefreshBalances implements spot.RationedDriver.
func (d *driver) RefreshBalances(ctx context.Context, urgent bool) {
	age := watchAge
	keep := whileWatching
	if urgent {
		age = freshAge
		keep = ordinary
	}
	// Without cached balances, Balances reads them anyway.
	cached := d.within(d.accountAt, oldestBalances)
	if !cached || d.within(d.accountAt, age) || d.checkRateLimit() != nil || !d.client.allows(1, keep) {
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
