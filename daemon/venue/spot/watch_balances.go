package spot

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

// This file holds the rule for balances that are watched. A strict rate limit has no room for both those
// readings and the usual queries of the stop. So while the balances show the stop's coins on hold, its status
// is cached for heldStopAges times as long.

const (
	heldStopAges = 3
	// holdAge is for how long balances with the stop's hold stand in for its status.
	holdAge = 2 * time.Second
)

// BalanceRefresher is a Driver that caches balances for longer than a second.
type BalanceRefresher interface {
	// RefreshBalances renews the cached balances as venue.BalanceWatcher describes. After a failure, the cache
	// is as it was.
	RefreshBalances(ctx context.Context, urgent bool)
}

// WatchBalances implements venue.BalanceWatcher.
func (v *Venue) WatchBalances(ctx context.Context, urgent bool) core.Account {
	if d, caches := v.driver.(BalanceRefresher); caches && v.checkKey(ctx) == nil {
		d.RefreshBalances(ctx, urgent)
	}
	a := v.Account(ctx)
	v.stop.heldAt = time.Time{}
	if lot := v.driver.Market().Lot; a.Err == "" && v.balances.Held >= max(lot.RoundDown(v.stop.locked), 1) {
		v.stop.heldAt = v.now()
	}
	return a
}

// stopStatusAge returns for how long the status of the resting stop is cached.
func (v *Venue) stopStatusAge() time.Duration {
	if venue.Within(v.now(), v.stop.heldAt, holdAge) {
		return heldStopAges * v.timing.StopAge
	}
	return v.timing.StopAge
}
