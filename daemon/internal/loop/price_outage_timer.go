package loop

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/watch"
)

// This file times an outage of the prices while a position is held. Core decides when it sells: see
// core.OutageParams.
//
//   - The time runs from the first reading that is an outage. Sleep and downtime do not count.
//   - It begins again at each tick at which the venue can take no sell, unless an exchange stop keeps the
//     position anyway.
//   - An extra tick runs when the position must be sold.
//   - During the grace, a tick records the time at least every outageStep, if the agent rechecks. So
//     the status shows the outage, and a restart continues from there.

const outageStep = 30 * time.Second

// newOutage returns the outage timer for a process that starts in the state s.
func newOutage(deps *Deps, s *core.State) watch.Timer {
	tick := &deps.Config.Tick
	pause := tick.Interval
	if deps.Check != nil {
		pause = min(pause, outageStep)
	}
	o := watch.Timer{LongestGap: watch.Time(pause + deps.Config.ReportLife())}
	if s.StaleMS > 0 {
		// Count some of the time after the last record. Otherwise a crash-looping daemon would
		// never exhaust the grace period and sell.
		unrecorded := min(pause, time.Duration(deps.Config.Params.Outage.GraceMS)*time.Millisecond/10)
		o.Lasted = watch.Time(time.Duration(s.StaleMS)*time.Millisecond + unrecorded)
	}
	return o
}

// outageTickMS returns how long an outage must have lasted to need an extra tick, if it ever does.
func (l *Loop) outageTickMS() (ms int64, needed bool) {
	p := &l.boot.Params
	if recorded := l.state.StaleMS; recorded < p.Outage.GraceMS && l.rechecker.allowed() {
		return min(recorded+outageStep.Milliseconds(), p.Outage.GraceMS), true
	}
	return p.Outage.GraceMS, !l.state.OutlastsOutage(p)
}

// outageAt returns when the loop must next check whether a price outage has lasted too long, or
// Never.
func (l *Loop) outageAt() time.Duration {
	ms, needed := l.outageTickMS()
	if l.Check != nil {
		ms = min(ms, l.prices.outage.MS()+outageStep.Milliseconds())
	}
	return when(needed, time.Duration(l.prices.outage.Reaches(ms)))
}

// timeOutage reads the prices once more, and runs the extra tick if the outage has lasted long enough.
func (l *Loop) timeOutage(ctx context.Context) error {
	if l.Check == nil {
		return l.extraTick(ctx)
	}
	l.prices.read(ctx)
	if ms, _ := l.outageTickMS(); !l.prices.latest.Outage || l.prices.outage.MS() < ms {
		return nil
	}
	return l.extraTick(ctx)
}
