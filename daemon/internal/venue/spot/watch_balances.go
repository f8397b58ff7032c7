package spot

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file holds the rule for balances that are watched. A strict rate limit has no room for both those
// readings and the usual queries of the stop. So while the coins in the balances don't change, the stop's
// status is cached for watchedStopAges times as long.

const (
	watchedStopAges = 3
	// watchGap is the longest time between two readings of balances that count as watched.
	watchGap = 2 * time.Second
)

// RationedDriver is a Driver whose rate limit makes it cache balances, and keep calls for an exit.
type RationedDriver interface {
	// RefreshBalances renews the cached balances as venue.BalanceWatcher describes. After a failure, the cache
	// is as it was.
	RefreshBalances(ctx context.Context, u venue.Urgency)
	// HasRoomToWatch is that of venue.BalanceWatcher.
	HasRoomToWatch() bool
	// BalancesRationed is that of venue.BalanceWatcher.
	BalancesRationed(u venue.Urgency) bool
	// EndedUrgently is Ended with the priority of venue.BalanceWatcher's UrgentTradesSince.
	EndedUrgently(ctx context.Context, ms int64, u venue.Urgency) ([]OrderReport, error)
}

// WatchBalances implements venue.BalanceWatcher.
func (v *Venue) WatchBalances(ctx context.Context, u venue.Urgency) core.Account {
	if d, caches := v.driver.(RationedDriver); caches && v.checkKey(ctx) == nil {
		d.RefreshBalances(ctx, u)
	}
	a := v.Account(ctx)
	if stop := &v.stop; a.Err == "" && stop.id != "" {
		changed := v.balances.Base != stop.watched.Base || v.balances.Held != stop.watched.Held
		if stop.watchedAt.IsZero() {
			changed = v.balances.Held == 0
		}
		if changed { // The stop may have filled, or lost its hold.
			stop.restingAt = time.Time{}
		}
		stop.watched = v.balances
		stop.watchedAt = v.now()
	}
	return a
}

// WatchPause implements venue.BalanceWatcher. A RationedDriver spaces its own requests. Any other reads at each
// call, and the markets of an account share its rate limit, so they must all fit after a cancel of every stop.
func (v *Venue) WatchPause() time.Duration {
	if _, rationed := v.driver.(RationedDriver); rationed {
		return 250 * time.Millisecond
	}
	return 2 * time.Second
}

// HasRoomToWatch implements venue.BalanceWatcher.
func (v *Venue) HasRoomToWatch() bool {
	d, rationed := v.driver.(RationedDriver)
	return !rationed || d.HasRoomToWatch()
}

// BalancesRationed implements venue.BalanceWatcher.
func (v *Venue) BalancesRationed(u venue.Urgency) bool {
	d, rationed := v.driver.(RationedDriver)
	return rationed && d.BalancesRationed(u)
}

// UrgentTradesSince implements venue.BalanceWatcher.
func (v *Venue) UrgentTradesSince(ctx context.Context, c core.Covered, u venue.Urgency) ([]venue.Trade, error) {
	if d, rationed := v.driver.(RationedDriver); rationed {
		return v.tradesSince(ctx, c, func(ctx context.Context, ms int64) ([]OrderReport, error) {
			return d.EndedUrgently(ctx, ms, u)
		})
	}
	return v.TradesSince(ctx, c)
}

// stopStatusAge returns for how long the status of the resting stop is cached.
func (v *Venue) stopStatusAge() time.Duration {
	if venue.Within(v.now(), v.stop.watchedAt, watchGap) {
		return watchedStopAges * v.timing.StopAge
	}
	return v.timing.StopAge
}
