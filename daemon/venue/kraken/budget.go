package kraken

import (
	"context"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/credential"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

// spend counts a buy against the limits of the key's owner, or returns why it is denied. The
// journal is lost with its volume, so a process also asks the exchange once for the day's buys.
func (v *Venue) spend(ctx context.Context, o venue.Order) error {
	if err := v.config.KeyFile.NoWallet(); err != nil {
		return err
	}
	cost, err := o.Qty.Mul(o.Limit, fixed.Ceil) // the order's own quantity and limit are rounded down
	if err != nil {
		return fmt.Errorf("the cost of the buy: %w", err)
	}
	budget, now := v.config.Budget(), v.client.now()
	day := credential.Day(now).UnixMilli()
	if v.earlier == nil && budget.Daily() {
		if v.earlier, err = v.list(ctx, day); err != nil {
			return fmt.Errorf("%s: listing the day's buys: %w", credential.MaxDailyBuys, err)
		}
	}
	var listed []credential.Buy
	if v.earlier != nil && v.earlier.since == day {
		listed = v.earlier.buys
	}
	return budget.Spend(now, credential.Buy{ID: o.ID, Cost: cost}, listed...)
}
