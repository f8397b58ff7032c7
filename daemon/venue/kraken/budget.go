package kraken

import (
	"context"

	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

// spend counts a buy against the limits of the key's owner, or returns why it is denied.
func (v *Venue) spend(ctx context.Context, o venue.Order) error {
	defer v.client.needing(flat)()
	return v.spender.Spend(v.config.Budget(), v.client.machine.Wall(), o.ID, o.Qty, o.Limit,
		func(ms int64) ([]credential.Buy, error) {
			l, err := v.list(ctx, ms)
			if err != nil {
				return nil, err
			}
			return l.buys, nil
		})
}
