package loop

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// A halted agent has no ticks, so its start polls for a waiting flatten --keep-coins: haltedPolls times,
// haltedPause apart. That outlasts the lag of the venue's lists after a crash.
const (
	haltedPolls = 30
	haltedPause = 2 * time.Second
)

// keepCoins applies a pending flatten --keep-coins before a tick begins.
func (l *Loop) keepCoins(ctx context.Context) error {
	if !l.control.KeepCoinsWaits() {
		return nil
	}
	if l.Executor.AnotherAccount() { // the right key may be back, and then the stop can be cancelled
		if err := l.poll(ctx); err != nil {
			return err
		}
	}
	return asHalt(l.control.TakeBeforeTick(l.Clock.Wall().UnixMilli()))
}

// poll queries the unresolved orders.
func (l *Loop) poll(ctx context.Context) error {
	ctx, cancel := l.Executor.SeriesIfSlow(ctx, l.Config.Tick.Deadline)
	defer cancel()
	return asHalt(l.Executor.Poll(ctx))
}

// awaitKeepCoins lets a halted agent finish a flatten --keep-coins that waits. If the venue does not
// respond in time, the request stays queued for the next start.
func (l *Loop) awaitKeepCoins(ctx context.Context) error {
	for range haltedPolls {
		if l.state.Halted == "" || !l.control.KeepCoinsWaits() || ctx.Err() != nil {
			return nil //nolint:nilerr // after a shutdown, the request stays queued too
		}
		l.Clock.Pause(ctx, haltedPause)
		l.Leadership.Progress()
		if err := l.poll(ctx); err != nil {
			return err
		}
		if err := l.takeAtStart(); err != nil {
			return err
		}
	}
	return nil
}

// currentMark reads the position's price, or returns 0. The ledger's last price may be days old.
func (l *Loop) currentMark() fixed.Value {
	ctx, cancel := l.Clock.WithTimeout(context.Background(), readingTime)
	defer cancel()
	if l.Check == nil {
		return l.Executor.Bid(ctx)
	}
	_, found, _ := l.prices.readWithin(ctx, readingTime)
	return found.Mark
}
