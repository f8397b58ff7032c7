package loop

import (
	"context"
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/loop/execution"
)

// InputTime returns how long after a tick's start the specs must have their inputs.
func (p *Parts) InputTime() time.Duration { return p.Config.Tick.Deadline - p.Config.SpecsTime() }

// gather fills in the tick's observation. It queries the sources and the venue concurrently, and
// reserves a seventh of the input time for the strategy. A failed query is recorded in the
// observation and is not an error.
func (l *Loop) gather(ctx context.Context, obs *core.Observation, now time.Duration, sale core.Reading) error {
	wall := l.Clock.Wall()
	*obs = core.Observation{MS: wall.UnixMilli()}
	queryCtx, cancel := l.Clock.WithTimeout(ctx, l.InputTime()*6/7)
	defer cancel()
	var pending <-chan execution.Reply
	if l.Clock.Within == nil { // on a simulated clock, concurrency gains nothing
		pending = l.observeVenue(queryCtx)
	}
	if sale.IsZero() {
		obs.Quotes = l.Gather(queryCtx, l.state.Tick+1, obs.MS)
	} else {
		obs.MS, obs.Quotes, obs.Unlock = sale.MS, sale.Quotes, true
	}
	var reply execution.Reply
	if pending != nil {
		reply = <-pending
	} else {
		reply = l.Executor.Observe(queryCtx)
	}
	if err := l.Executor.Apply(&reply); err != nil {
		return asHalt(err)
	}
	obs.Account, obs.Lease = reply.Account, l.leaseState()
	if err := l.takeCommands(obs); err != nil { // a manual resolution may end startup reconciliation
		return err
	}
	if err := l.haltIfUnrecorded(obs.MS); err != nil {
		return err
	}
	obs.Reconciling, obs.StopUnlisted = l.Executor.Reconciling(), l.Executor.StopUnlisted()
	obs.Reconciled = l.reconciling && obs.Reconciling == ""
	l.reconciling = obs.Reconciling != ""
	if err := l.checkPosition(obs); err != nil {
		return err
	}
	l.checkSpace()
	l.takeDamage()
	obs.Events, l.events = l.events, nil
	l.Executor.Explain(obs, &reply)
	if step := l.clockStep(wall, now); step != 0 {
		obs.Events = append(obs.Events,
			core.Anomaly{Code: core.ClockStep, Detail: fmt.Sprintf("the wall clock moved by %v more than time passed", step)})
	}
	return nil
}

// observeVenue queries the venue in a goroutine.
func (l *Loop) observeVenue(ctx context.Context) <-chan execution.Reply {
	reply := make(chan execution.Reply, 1)
	go func() { reply <- l.Executor.Observe(ctx) }()
	return reply
}

// maxClockStep is how far the wall clock may drift from the boot clock between two ticks. A clock
// synchronized by NTP stays well below it.
const maxClockStep = time.Second

// clockStep returns how far the wall clock jumped relative to the boot clock since the last tick,
// or 0 if that is within maxClockStep.
func (l *Loop) clockStep(wall time.Time, now time.Duration) time.Duration {
	last, lastNow := l.lastWall, l.lastBoot
	l.lastWall, l.lastBoot = wall.Round(0), now // Round strips the monotonic reading, which would hide a step
	if last.IsZero() {
		return 0
	}
	step := l.lastWall.Sub(last) - (now - lastNow)
	if step.Abs() <= maxClockStep {
		return 0
	}
	return step.Round(time.Millisecond)
}

// thinMargin returns the remaining lease time below which the Lease is at risk: a third of the
// lease duration, or the time for two exit attempts if that is longer.
func (l *Loop) thinMargin() time.Duration {
	thin := max(l.Config.Report.LeaseDuration/3, 2*l.Config.Tick.Deadline)
	return min(thin, l.Config.Report.LeaseDuration/2) // a renewal in flight must not trigger it
}

// leaseState classifies the remaining lease time.
func (l *Loop) leaseState() core.LeaseState {
	switch m := l.Leadership.Margin(); {
	case m <= 0:
		return core.LeaseLost
	case m < l.thinMargin():
		return core.LeaseMarginThin
	}
	return core.LeaseHeld
}
