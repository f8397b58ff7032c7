package loop

import (
	"context"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

const (
	// firstPause is the initial delay before an order is polled or retried between ticks. It grows
	// by a factor of 1.5 up to maxPause, to respect the exchanges' rate limits.
	firstPause = time.Second
	maxPause   = 30 * time.Second
	// confirmPause is the time between the two readings that begin an exit.
	confirmPause = core.ConfirmMS * time.Millisecond
	// readingTime bounds a reading between ticks, so that a source that hangs can't delay the sell
	// for a lasting breach to more than 3 s after a stop check was due.
	readingTime = 1800 * time.Millisecond
	// restTime is how often the sources that have failed get another try between ticks.
	restTime = time.Minute
)

// schedule holds what is due before the next tick. Times are those of Clock.Boot.
type schedule struct {
	checkAt, retryAt, pause time.Duration
	// breach is the last reading, if it showed a breach.
	breach core.Reading
	// resting marks the sources that have failed at the last tick or since. They are not polled
	// before wakeAt, nor in the restTime before the next tick, whose quorum must not suffer from a
	// rate limit that a check has hit.
	resting []bool
	wakeAt  time.Duration
	// step is the last step since the last tick, or nil.
	step *core.Step
	// sale holds the quotes of the last tick, if the kernel sold there: see unlock.go.
	sale []guard.Quote
}

// afterTick runs the steps that follow a tick at once, and schedules the later ones.
func (l *Loop) afterTick(obs *core.Observation, d *core.Decision, begun time.Duration) (err error) {
	l.due = schedule{checkAt: begun + l.Config.Tick.StopCheck, pause: firstPause, resting: l.due.resting[:0], wakeAt: begun + restTime}
	for i := range obs.Quotes {
		l.due.resting = append(l.due.resting, obs.Quotes[i].Err != "")
	}
	if l.Candles != nil && l.state.Kernel.Sell && !obs.Unlock {
		l.due.sale = slices.Clone(obs.Quotes)
	}
	if l.state.Open == nil || d.Action == nil && d.Cancel == "" {
		tried := d.Action != nil && d.Action.Side == core.Sell
		_, err = l.Executor.Execute(core.StepObservation{
			Reading: core.Reading{MS: obs.MS, Quotes: obs.Quotes}, Flatten: obs.Flatten, NoSell: tried, Unforced: d.Unforced,
		})
	}
	l.due.retryAt = l.Clock.Boot() + firstPause
	return asHalt(err)
}

// checksStops reports whether prices are read between ticks.
func (l *Loop) checksStops() bool { return l.Check != nil && l.Config.Tick.StopCheck > 0 }

// checkWanted reports whether a stop check is scheduled. None begins just before a tick, which
// would act no later than the check's second reading.
func (l *Loop) checkWanted() bool {
	return l.checksStops() && l.state.Position.Qty > 0 && l.state.Exit == "" &&
		(!l.due.breach.IsZero() || l.due.checkAt+confirmPause < l.NextTick())
}

// retryWanted reports whether an order awaits its status, a pending exit its next try, or a
// position its exchange stop. An exit that the RiskPolicy requires is tried even without stop checks.
func (l *Loop) retryWanted() bool {
	s := &l.state
	return !l.Executor.Resolved() || s.PolicyExit() != "" || s.Exit != "" && l.checksStops() ||
		s.Exit == "" && s.Open == nil && s.NeedsStep(&l.boot.Params)
}

// Due returns the time, by Clock.Boot, at which Between must be called unless a tick comes first.
// ok is false if there is nothing to do before the next tick.
func (l *Loop) Due() (at time.Duration, ok bool) {
	switch check, retry := l.checkWanted(), l.retryWanted(); {
	case l.ended != nil || l.due.pause == 0: // stopped, or before the first tick
		return 0, false
	case l.policyWanted() || l.unlockWanted():
		return l.lastBoot, true
	case check && (!retry || l.due.checkAt < l.due.retryAt):
		return l.due.checkAt, true
	default:
		return l.due.retryAt, retry
	}
}

// Between does the work that is due between two ticks: it records a changed policy, polls orders,
// retries a pending exit or the exchange stop, checks the stops, and runs the unlock tick. Errors
// are sticky, as for Tick.
func (l *Loop) Between(ctx context.Context) error {
	if l.ended == nil {
		l.ended = l.exitIfLedgerFailed(asHalt(l.between(context.WithoutCancel(ctx)))) //nolint:contextcheck // an order has a deadline of its own
	}
	return l.ended
}

func (l *Loop) between(ctx context.Context) (err error) {
	d, now := &l.due, l.Clock.Boot()
	if l.Leadership.Err() != nil || l.Leadership.Commands().Halt != "" { // the next tick ends the loop
		d.checkAt, d.retryAt, d.sale = now+firstPause, now+firstPause, nil
		return nil //nolint:nilerr // the next tick returns it
	}
	switch {
	case l.policyWanted():
		err = l.takePolicy()
	case l.unlockWanted():
		err = l.unlock(ctx)
	case l.retryWanted() && now >= d.retryAt:
		err = l.retry(ctx)
		d.pause = min(d.pause+d.pause/2, maxPause)
		d.retryAt = l.Clock.Boot() + d.pause
	case l.checkWanted() && now >= d.checkAt:
		err = l.checkStops(ctx, now)
	}
	return err
}

// retry polls unresolved orders. Once there is none, it lets the next step run.
func (l *Loop) retry(ctx context.Context) error {
	if !l.Executor.Resolved() {
		ctx, cancel := l.Clock.WithTimeout(ctx, l.Config.Tick.Deadline)
		defer cancel()
		if err := l.Executor.Poll(ctx); err != nil || !l.Executor.Resolved() {
			return err
		}
		defer l.heartbeat()
	}
	var o core.StepObservation
	if (l.state.Exit != "" || l.state.PolicyExit() != "") && l.Check != nil {
		o.Reading, _ = l.read(ctx)
	}
	return l.execute(o) //nolint:contextcheck // an order has a deadline of its own
}

// checkStops reads the prices, and acts on the second breach in a row.
func (l *Loop) checkStops(ctx context.Context, now time.Duration) error {
	d, first := &l.due, l.due.breach
	reading, breach := l.read(ctx)
	if d.breach, d.checkAt = (core.Reading{}), now+l.Config.Tick.StopCheck; !breach {
		return nil
	}
	if first.IsZero() || reading.MS-first.MS < core.ConfirmMS { // the wall clock may have run slow
		reading.Quotes = slices.Clone(reading.Quotes)
		d.breach, d.checkAt = reading, now+confirmPause
		return nil
	}
	err := l.execute(core.StepObservation{First: first, Reading: reading}) //nolint:contextcheck // an order has a deadline of its own
	d.pause, d.retryAt = firstPause, l.Clock.Boot()+firstPause
	return err
}

// read polls the sources that are not resting, and reports whether their prices show a breach.
func (l *Loop) read(ctx context.Context) (r core.Reading, breach bool) {
	ctx, cancel := l.Clock.WithTimeout(ctx, min(readingTime, l.inputTime()))
	defer cancel()
	if now := l.Clock.Boot(); now >= l.due.wakeAt && now+restTime < l.NextTick() {
		clear(l.due.resting)
		l.due.wakeAt = now + restTime
	}
	r.MS, r.Overnight = l.Clock.Wall().UnixMilli(), l.overnight()
	r.Quotes = l.Check(ctx, r.MS, l.due.resting)
	for i := range r.Quotes {
		l.due.resting[i] = r.Quotes[i].Err != ""
	}
	fresh, breach := core.Check(&l.boot.Params, &l.state, r)
	l.Executor.SetPrice(&fresh)
	return r, breach
}

// overnight reports whether the next tick is due on a later UTC day than the last one.
func (l *Loop) overnight() bool {
	const day = 24 * 60 * 60 * 1000
	last := l.lastWall.UnixMilli()
	return (last+l.Config.Tick.Interval.Milliseconds())/day > last/day
}

// Breaches reports whether a stop check would find a breach at this price now.
func (l *Loop) Breaches(price fixed.Value) bool {
	return l.state.Breaches(&l.boot.Params, price, l.Clock.Wall().UnixMilli(), l.overnight())
}

// execute runs execution steps between ticks, and passes on the status that they leave.
func (l *Loop) execute(o core.StepObservation) error {
	o.Flatten = l.obs.Flatten
	acted, err := l.Executor.Execute(o)
	if acted && err == nil {
		l.expectPushed(&l.obs)
		l.heartbeat()
	}
	return err
}
