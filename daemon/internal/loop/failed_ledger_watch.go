package loop

import (
	"cmp"
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/watch"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// This file holds what a loop does after a failed write, while an exchange stop guards its position. That
// stop sells nothing once the price has jumped past its limit. So the loop goes on checking prices, and
// then lowers the limit: see execution.Executor.LowerStopWithoutLedger.
//
// Only this loop knows the position, because no other can start without the disk. So the caller must keep it
// until a probe shows that the disk works again.

// WatchesWithoutLedger reports whether the loop has ended for a failed write, and should go on with
// WatchWithoutLedger. l may be nil.
func (l *Loop) WatchesWithoutLedger() bool {
	return l != nil && isFailedWrite(l.ended) && l.Check != nil && l.Leadership.Err() == nil &&
		!l.haltIsOrdered() && l.Executor.MayLowerStop()
}

// WatchWithoutLedger returns a function that does the work which is due. Call that function every second, until
// it returns true: the disk then works, or no stop is left to watch. The disk is probed once in each pause.
func (l *Loop) WatchWithoutLedger(ctx context.Context, pause time.Duration) func() (over bool) {
	var checkAt time.Duration
	probeAt := l.Clock.Boot() + pause
	var probe *task.Future[error] // A disk that hangs must not delay a check.
	return func() bool {
		if !l.WatchesWithoutLedger() {
			return true
		}
		now := l.Clock.Boot()
		if now >= checkAt && !l.checkStopWithoutLedger(ctx, now) {
			checkAt = now + min(cmp.Or(l.Config.Tick.StopCheck, l.Config.Tick.Interval), pause)
		}
		if probe == nil {
			if now >= probeAt {
				probe = task.Async(l.Ledger.ProbeWrite)
				probeAt = now + pause
			}
			return false
		}
		select {
		case <-probe.Done():
			works := probe.Wait() == nil
			probe = nil
			return works
		default:
			return false
		}
	}
}

// checkStopWithoutLedger reads the prices, and acts on them. It reports whether the next check should follow
// at once, because they are below the stop's limit.
func (l *Loop) checkStopWithoutLedger(ctx context.Context, now time.Duration) (urgent bool) {
	reading, found := l.prices.read(ctx)
	breach, _ := l.prices.watch.Polled(watch.Time(now), reading, found)
	if found.Mark == 0 || found.Mark >= l.state.Open.Limit {
		return false
	}
	o := core.StepObservation{First: breach.First, Reading: reading}
	result := l.Executor.LowerStopWithoutLedger(o) //nolint:contextcheck // an order has a deadline of its own
	if result != "" {
		l.Log.Info("the price has passed the stop order's limit while the ledger can't be written", "then", result)
	}
	return true
}
