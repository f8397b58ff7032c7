package loop

import (
	"context"
	"errors"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

const (
	// deletionTime is how long a daemon that is told to end watches whether its resource is deleted.
	// A busy control plane takes several seconds from deleting the pod to deleting the Lease.
	deletionTime = 15 * time.Second
	// sellPause is the time between two tries to sell before the end.
	sellPause = time.Second
	// maxEngineWait is how long ticks may be skipped for a restart of the engine. The liveness probe
	// fails after a minute without a tick.
	maxEngineWait = 30 * time.Second
)

// Run ticks until ctx ends, then shuts down in order. The position is kept, unless the resource is
// deleted too and says onStop: Flatten. Run returns a *HaltError as it is, with nothing written
// after it. After an error that wraps lease.ErrLost, the caller must close the ledger, and may
// begin anew.
func (l *Loop) Run(ctx context.Context) error {
	defer l.keepHouse(ctx)() // ends before the caller closes the ledger
	beat := time.NewTicker(l.Config.Tick.Interval)
	defer beat.Stop()
	// Between ticks that are far apart, the Lease is kept alive from here. A loop that hangs loses
	// it.
	alive := time.NewTicker(max(l.Config.Report.LeaseDuration/6, time.Second))
	defer alive.Stop()
	for {
		if err := l.Leadership.Err(); err != nil {
			return l.leaseLost(err)
		}
		if err := l.once(ctx); err != nil {
			return err
		}
		pause := askPause
		ask, atRisk := time.After(pause), l.leaseAtRisk()
		for waiting := true; waiting; {
			select {
			case <-ctx.Done():
				return l.stop(context.WithoutCancel(ctx))
			case <-beat.C:
				waiting = l.waitsForEngine()
			case <-alive.C:
				l.publish()
				waiting = !l.commandsWait()
			case <-l.Leadership.Changed():
				l.publish() // the operator may wait to hear that the daemon rests
				waiting = l.Leadership.Err() == nil && !l.commandsWait()
			case <-atRisk:
				waiting = !l.holds() || l.leaseState() == core.LeaseHeld
				atRisk = l.leaseAtRisk()
			case <-ask:
				exitWaits, err := l.askBetweenTicks(ctx)
				if err != nil {
					return err
				}
				waiting = !exitWaits
				pause = min(pause+pause/2, maxAskPause)
				ask = time.After(pause)
			}
		}
	}
}

// waitsForEngine reports whether to skip a tick that would only fail because a process of the
// engine is restarting. A tick is never skipped while a position is held or an order is unresolved.
func (l *Loop) waitsForEngine() bool {
	return !l.holds() && l.startup.String() == "" && l.Specs.Restarting() && l.Clock.Boot()-l.lastBoot < maxEngineWait
}

// leaseAtRisk returns a channel that fires when the Lease's margin gets thin, unless the Lease is
// renewed. A position must be sold then, because the next tick may come after the Lease's end. The
// channel is nil if nothing is held, or if the position is to be kept.
func (l *Loop) leaseAtRisk() <-chan time.Time {
	if !l.boot.Params.ExitOnLeaseRisk || !l.holds() {
		return nil
	}
	return time.After(max(l.Leadership.Margin()-l.thinMargin(), sellPause))
}

// holds reports whether a position is held, or an order is open.
func (l *Loop) holds() bool { return l.state.Position.Qty > 0 || l.state.Open != nil }

// leaseLost ends the ticking after the loss of the Lease. Nothing may leave any more, so the venue
// is not asked. The shutdown record says that no exit left without a record, which saves the next
// run a question.
func (l *Loop) leaseLost(lost error) error {
	_, err := l.commit(ledger.KindShutdown, l.Clock.Wall().UnixMilli(), core.Shutdown{
		Reason: "the Lease was lost", Position: l.state.Position.Qty, Reconciling: l.startup.String(),
	})
	if err != nil {
		return err
	}
	return lost
}

// stop ends the ticking on request.
func (l *Loop) stop(ctx context.Context) error {
	if err := l.sellIfDeleted(ctx); err != nil {
		return err
	}
	return l.shutdown(ctx, "asked to stop")
}

// sellIfDeleted sells the position if the resource is deleted too and says onStop: Flatten. It
// tries until the Lease runs out: a deleted Lease can't be renewed.
func (l *Loop) sellIfDeleted(ctx context.Context) error {
	if !l.Leadership.Commands().FlattenIfDeleted || !l.holds() {
		return nil
	}
	watching, cancel := context.WithTimeout(ctx, deletionTime)
	defer cancel()
	if l.deleted = l.Leadership.Deleted(watching); !l.deleted {
		return nil
	}
	l.Log.Info("the resource is deleted: the position is sold before the daemon ends", "position", l.state.Position.Qty.String())
	for l.Leadership.Margin() > 0 {
		if err := l.once(ctx); err != nil {
			return err
		}
		if !l.holds() {
			return nil
		}
		time.Sleep(sellPause)
	}
	l.Log.Info("the Lease ran out before the position was sold", "position", l.state.Position.Qty.String())
	return nil
}

// Drive runs the loop on a clock that the caller moves. It ticks whenever beat has moved the clock
// and returns true. When beat returns false or ctx ends, Drive shuts down in order. end is called
// once, and returns the reason for the last record.
func (l *Loop) Drive(ctx context.Context, beat func() bool, end func() string) error {
	for ctx.Err() == nil && beat() {
		if err := l.once(ctx); err != nil {
			return err
		}
	}
	if ctx.Err() != nil {
		return errors.Join(l.shutdown(context.WithoutCancel(ctx), "asked to stop"), ctx.Err())
	}
	return l.shutdown(ctx, end())
}

// once runs a tick. If the ledger fails in it, once sends the fallback exit. After an error it does
// nothing more.
func (l *Loop) once(ctx context.Context) error {
	if l.ended == nil {
		l.ended = l.exitIfLedgerFailed(l.tick(ctx)) //nolint:contextcheck // an order has a deadline of its own
	}
	return l.ended
}

// shutdown ends the ticking in order. It asks the venue once more about open orders, keeps the
// state in a snapshot, and writes the shutdown record. The caller releases the Lease.
func (l *Loop) shutdown(ctx context.Context, reason string) error {
	ctx, cancel := l.Clock.within(ctx, l.Config.Tick.Deadline)
	defer cancel()
	if err := l.pollVenue(ctx); err != nil {
		return err
	}
	if err := l.commitSnapshot(); err != nil {
		return err
	}
	_, err := l.commit(ledger.KindShutdown, l.Clock.Wall().UnixMilli(), core.Shutdown{
		Reason: reason, Position: l.state.Position.Qty, Reconciling: l.startup.String(),
	})
	l.Log.Info("shut down in order", "tick", l.state.Tick, "position", l.state.Position.Qty.String())
	return err
}
