package loop

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/execution"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// gather fills in the tick's observation, and the consensus of its quotes. It queries the sources and
// the venue concurrently. A failed query is recorded in the observation and is not an error.
func (l *Loop) gather(
	ctx context.Context, obs *core.Observation, agreed *guard.Consensus, now time.Duration, why tickReason,
) error {
	wall := l.Clock.Wall()
	*obs = core.Observation{MS: wall.UnixMilli()}
	queryCtx, cancel := l.Clock.WithTimeout(ctx, l.gatherTime())
	defer cancel()
	l.prices.venueBid.Store(0)
	// This inlines the function async, to avoid a heap allocation for the closure in backtests.
	venueReply := func() execution.Reply { return l.observe(queryCtx) }
	if l.Clock.Within == nil {
		venueReply = task.Async(func() execution.Reply { return l.observe(queryCtx) }).Wait
	}
	switch sale := why.sale; {
	case sale.IsZero() && !l.prices.watchesStreams():
		obs.Quotes = l.prices.askSources(queryCtx, obs.MS, true)
	case sale.IsZero():
		obs.Quotes = l.prices.pollSources(queryCtx, obs.MS, func(ctx context.Context) []guard.Quote {
			return l.prices.askSources(ctx, obs.MS, true)
		})
	default:
		obs.MS = sale.MS
		obs.Quotes = sale.Quotes
		obs.Unlock = true
	}
	reply := venueReply()
	l.prices.tickTimedOut = queryCtx.Err() != nil
	exitWaited := l.state.Exit != "" && l.state.Stop() != nil
	if err := l.Executor.Apply(&reply); err != nil {
		return asHalt(err)
	}
	if err := l.Executor.BookSales(queryCtx, &reply.Account); err != nil {
		return asHalt(err)
	}
	obs.Account = reply.Account
	obs.Extra = l.isExtra(obs, why)
	obs.Lease = l.leaseState()
	l.prices.vet(obs.Reading())
	obs.SourcesUnconfirmed = l.prices.edited.Unconfirmed
	*agreed = guard.NewConsensus(&l.boot.Params.Freshness, obs.Quotes, obs.MS)
	obs.Account.Bid = cmp.Or(reply.Account.Bid, l.prices.quotedBid(obs.Reading(), *agreed))
	if r := obs.Reading(); l.prices.dropClosedBid(queryCtx, &r) {
		obs.Quotes = r.Quotes
		obs.Account.Bid = 0
		*agreed = r.Consensus(&l.boot.Params)
	}
	if err := l.takeCommands(obs); err != nil { // a manual resolution may end startup reconciliation
		return err
	}
	if err := l.control.StopIfUnrecorded(obs.MS); err != nil {
		return err
	}
	obs.Reconciling = l.Executor.ReconcilingAtTick()
	obs.BalanceUnsettled = l.Executor.BalanceUnsettled(&obs.Account)
	stopEnded := exitWaited && l.state.Open == nil && l.state.Position.Qty > 0
	obs.Reconciled = stopEnded || l.reconciling && obs.Reconciling == ""
	l.reconciling = obs.Reconciling != ""
	if err := l.checkPosition(obs); err != nil {
		return err
	}
	l.events = l.maintenance.AppendAnomalies(l.events)
	if l.state.Position.Qty == 0 { // this warning was about a position that has been sold since
		l.events = slices.DeleteFunc(l.events, func(a core.Anomaly) bool { return a.Code == core.BidBelowFloor })
	}
	obs.Events = l.events
	l.events = nil
	l.Executor.Explain(obs, &reply)
	obs.ZoneOffsets = l.zones.offsets(obs.MS)
	if step := l.lastTick.advance(wall, now); step != 0 {
		obs.ClockStepMS = step.Milliseconds()
		obs.Events = append(obs.Events,
			core.Anomaly{
				Code:   core.ClockStep,
				Detail: fmt.Sprintf("the wall clock moved by %v more than time passed", step),
			})
	}
	return nil
}

// observe reads the venue for a tick.
func (l *Loop) observe(ctx context.Context) execution.Reply {
	reply := l.Executor.Observe(ctx)
	reply.Account.Bid = l.prices.askBid(ctx)
	return reply
}

// async runs f in a goroutine, and returns a function that waits for its result. On a simulated clock
// concurrency gains nothing, so that function calls f itself.
func async[T any](clock Clock, f func() T) func() T {
	if clock.Within != nil {
		return f
	}
	return task.Async(f).Wait
}

// maxClockStep is how far the wall clock may drift from the boot clock between two ticks. A clock
// synchronized by NTP stays well below it.
const maxClockStep = time.Second

// tickStart is when the last tick began, on the wall clock and on Clock.Boot.
type tickStart struct {
	wall time.Time
	boot time.Duration
}

// advance notes the start of a tick. It returns how far the wall clock jumped relative to the boot clock
// since the last one, or 0 if that is within maxClockStep.
func (t *tickStart) advance(wall time.Time, boot time.Duration) time.Duration {
	last := *t
	// Round(0) strips the monotonic reading, which would hide a jump of the wall clock.
	*t = tickStart{wall.Round(0), boot}
	if last.wall.IsZero() {
		return 0
	}
	step := t.wall.Sub(last.wall) - (boot - last.boot)
	if step.Abs() <= maxClockStep {
		return 0
	}
	return step.Round(time.Millisecond)
}

// leaseState classifies the remaining lease time.
func (l *Loop) leaseState() core.LeaseState {
	switch m := l.Leadership.Margin(); {
	case m <= 0:
		return core.LeaseLost
	case m < thinMargin(l.Config):
		return core.LeaseMarginThin
	}
	return core.LeaseHeld
}

// raise queues an anomaly for the next tick.
func (l *Loop) raise(c core.AnomalyCode, detail string) {
	l.events = append(l.events, core.Anomaly{Code: c, Detail: detail})
}

// warnOnce queues a warning for the next tick, unless one with that code is queued already.
func (l *Loop) warnOnce(warning core.Anomaly) {
	if !slices.ContainsFunc(l.events, func(a core.Anomaly) bool { return a.Code == warning.Code }) {
		l.events = append(l.events, warning)
	}
}
