package loop

import (
	"context"
	"errors"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
)

// Run ticks until ctx is done, then shuts down gracefully. The position is kept. A *HaltError is
// returned unwrapped, and nothing is written after it. After an error that wraps lease.ErrLost, the
// caller must close the ledger and may then start over.
func (l *Loop) Run(ctx context.Context) error {
	// The background maintenance must stop before the caller closes the ledger.
	defer l.maintenance.Start(ctx)()
	defer l.proposals.Close()
	defer context.AfterFunc(ctx, func() { l.grace.start(gracePeriod(l.Config)) })()
	l.proposals.OpenInbox()
	// Shorten the first interval by an amount that differs between agents, so that agents that
	// start together do not tick at the same moment.
	early := l.Config.Tick.Phase.Of(l.Config.Tick.Interval)
	// This timer signals liveness between ticks that are far apart. It is read on this goroutine so
	// that a hung loop loses the Lease.
	alive := time.NewTicker(min(max(l.Config.Report.LeaseDuration/6, time.Second), maxHeartbeat))
	defer alive.Stop()
	why := tickReason{unscheduled: true}
	for {
		if err := l.Leadership.Err(); err != nil {
			return l.leaseLost(err)
		}
		if err := l.tickOn(ctx, why); err != nil {
			return err
		}
		if l.obs.Extra || l.state.Holds() || l.state.CooldownRest > 0 {
			early = 0 // It would shorten the holding time or the cooldown, or an earlier run has set the phase.
		}
		for waiting := true; waiting; {
			why = tickReason{unscheduled: true}
			// The select below may prefer overdue work to a shutdown. A flat agent has none that is worth the wait.
			if ctx.Err() != nil && !l.Executor.Exposed() {
				return l.stop(ctx)
			}
			beat, arrived := l.regularBeat(early)
			pushDue, pushed := l.pushBeat(l.NextTick() - early)
			select {
			case <-ctx.Done():
				return l.stop(context.WithoutCancel(ctx))
			case <-arrived:
			case <-pushed:
			case <-l.proposals.CallEnded():
				l.proposals.Collect()
				l.heartbeat()
			case <-pushDue:
				l.pushes.begin(l.NextTick() - early)
				waiting = false
			case <-l.policy.Changed():
				// The RiskPolicy has changed. Wake up, so that it is recorded without waiting for a
				// tick.
			case <-beat:
				why = tickReason{}
				early = 0
				waiting = false
			case <-l.prices.streamChanged():
				l.prices.watch.StreamChanged()
			case <-alive.C:
				l.Executor.Warm()
				l.heartbeat()
				waiting = !l.commandsWait()
			case <-l.Pressed:
				waiting = !l.commandsWait()
			case <-l.Specs.Failed():
				l.Specs.Revive() //nolint:contextcheck // a Tau process outlives the call
				l.heartbeat()
			case <-l.Leadership.Changed():
				// Report at once, because the operator may be waiting to hear that buys have
				// stopped.
				l.heartbeat()
				waiting = l.Leadership.Err() == nil && !l.commandsWait()
			case <-l.whenDue():
				if err := l.Between(ctx); err != nil {
					return err
				}
			}
		}
	}
}

// regularBeat returns a channel that fires when the next regular tick is due, and one that fires
// when a candle arrives. Each may be nil. Without candles, the interval is shortened by early.
func (l *Loop) regularBeat(early time.Duration) (beat <-chan time.Time, arrived <-chan struct{}) {
	if l.Frozen != nil && l.Frozen() && !l.state.Holds() {
		return nil, nil
	}
	if live, ok := l.Candles.(LiveCandles); ok {
		return l.candleBeat(live)
	}
	return time.After(l.NextTick() - early - l.Clock.Boot()), nil
}

// whenDue returns a channel that fires when work between ticks is due, such as a stop check, or nil
// if there is none.
func (l *Loop) whenDue() <-chan time.Time {
	if task := l.Next(); task.At != Never {
		return time.After(task.At - l.Clock.Boot())
	}
	return nil
}

// leaseLost stops the loop after the Lease is lost, without contacting the venue. The shutdown
// record proves that no fallback exit was submitted, so the next run need not query one.
func (l *Loop) leaseLost(lost error) error {
	if err := l.commitShutdown("the Lease was lost"); err != nil {
		return err
	}
	return lost
}

// stop handles a shutdown request.
func (l *Loop) stop(ctx context.Context) error {
	if err := l.exitIfLedgerFailed(asHalt(l.Executor.Protect(ctx))); err != nil { //nolint:contextcheck // an order has a deadline of its own
		return err
	}
	return l.shutdown(ctx, "asked to stop")
}

// Drive runs the loop on a simulated clock. It ticks each time beat advances the clock and returns
// true, and shuts down gracefully when beat returns false or ctx is done. If beat ended the run,
// end is called once for the reason in the shutdown record.
func (l *Loop) Drive(ctx context.Context, beat func() bool, end func() string) error {
	whole := context.WithoutCancel(ctx) // once, and not at each tick
	for ctx.Err() == nil && beat() {
		if err := l.Tick(whole); err != nil {
			return err
		}
	}
	if ctx.Err() != nil {
		return errors.Join(l.shutdown(context.WithoutCancel(ctx), "asked to stop"), ctx.Err())
	}
	return l.shutdown(ctx, end())
}

// Tick runs one tick, and submits the fallback exit if a ledger write fails. Errors are sticky:
// later calls return the same error without ticking.
func (l *Loop) Tick(ctx context.Context) error { return l.tickOn(ctx, tickReason{}) }

func (l *Loop) tickOn(ctx context.Context, why tickReason) error {
	if l.ended == nil {
		l.prepareGates(ctx)
		l.ended = l.exitIfLedgerFailed(l.tick(ctx, why)) //nolint:contextcheck // an order has a deadline of its own
	}
	if l.ended == nil {
		l.ended = l.exitIfLedgerFailed(asHalt(l.catchUp(ctx))) //nolint:contextcheck // as above
	}
	return l.ended
}

// shutdown stops the loop gracefully. It polls open orders one last time, and writes a snapshot and
// the shutdown record. The caller releases the Lease.
func (l *Loop) shutdown(ctx context.Context, reason string) error {
	ctx, cancel := l.Clock.WithTimeout(ctx, l.Config.Tick.Deadline)
	defer cancel()
	if err := asHalt(l.Executor.Poll(ctx)); err != nil {
		return err
	}
	if err := l.commitSnapshot(); err != nil {
		return err
	}
	err := l.commitShutdown(reason)
	logging.Narrated(l.Log).Info("shut down gracefully",
		"tick", l.state.Tick, "position", l.state.Position.Qty.String())
	return err
}
