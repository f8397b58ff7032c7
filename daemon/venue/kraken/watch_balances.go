package kraken

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// watchAge is the time between two readings of balances that are watched. With a query of the stop every
// 24 s, that is just less than the rate at which the call counter falls.
const watchAge = 3500 * time.Millisecond

const (
	// beforeList is the reserve for an urgent reading. It leaves calls for a list of closed orders and an exit.
	beforeList = ordinary + 2
	// whileWatching is the reserve for any other reading. It also leaves a call for moving the stop.
	whileWatching = beforeMove + 1
)

// RefreshBalances implements spot.BalanceRefresher.
func (d *driver) RefreshBalances(ctx context.Context, urgent bool) {
	age := watchAge
	keep := whileWatching
	if urgent {
		age = freshAge
		keep = beforeList
	}
	// Without cached balances, Balances reads them anyway. Other markets on the key need its calls too.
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
