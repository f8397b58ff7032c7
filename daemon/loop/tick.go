package loop

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

// tick runs the nine steps of one tick. An error stops the loop: the ledger is unwritable or
// inconsistent, or a halt was ordered.
func (l *Loop) tick(ctx context.Context) error {
	if err := l.operatorHalt(); err != nil {
		return err
	}
	begun := l.Clock.Boot()
	// A tick always runs to completion, even during shutdown. The deadline bounds its calls.
	ctx, cancel := l.Clock.within(context.WithoutCancel(ctx), l.Config.Tick.Deadline)
	defer cancel()

	// 1. Gather order statuses, prices, balances, commands and the Lease's state.
	obs, err := l.gather(ctx, begun)
	if err != nil {
		return err
	}
	if l.requests.halt != "" {
		return l.haltManually(ctx, l.requests.halt)
	}
	l.askStrategy(ctx, &obs, begun)
	if l.Specs.Adopt() {
		if err := l.engineStarted(&obs); err != nil {
			return err
		}
	}
	// 2. Compute guards and market bits.
	facts := core.Assess(&l.boot.Params, &l.state, &obs)
	// 3 to 6. Run the nine specs: see core.Consult.
	verdicts := l.Specs.Consult(ctx, &l.boot.Params, &l.state, &obs, &facts)
	// 7. Decide on health, quarantine and the action. The order's time to live starts only now, so
	// that no earlier step consumes it. It is extended by the duration of the last commit, to allow
	// for the commit in step 8.
	obs.Expires = l.expires(l.orderLife() + l.commitTook)
	next, decision := core.Decide(&l.boot.Params, l.state, &obs, facts, &verdicts)
	// 8. Commit the tick's record, which contains the intent, before the order is submitted.
	if !l.Unrecorded {
		body := core.NewTick(&obs, &verdicts, &next, &decision)
		l.body = body.Append(l.body[:0])
	}
	record, err := l.commitBody(ledger.KindTick, obs.MS, l.body)
	if err != nil {
		return err
	}
	if l.state = next; decision.Action != nil {
		l.state = next.Named(record.Seq, core.OrderID(record.Leaf))
	}
	l.respondToRequests()
	// 9. Submit the order and record its outcome.
	if err := l.act(&decision, begun); err != nil { //nolint:contextcheck // an order has a deadline of its own
		return err
	}
	if err := l.snapshot(); err != nil {
		return err
	}
	l.expectPushed(&obs)
	l.reportTick(&obs, &decision, &verdicts, l.Clock.Boot()-begun)
	return nil
}

// inputTime returns how long after a tick's start the specs must have their inputs.
func (l *Loop) inputTime() time.Duration { return l.Config.Tick.Deadline - l.Config.SpecsTime() }

// gather builds the tick's observation. It queries the sources and the venue concurrently, and
// reserves a seventh of the input time for the strategy. A failed query is recorded in the
// observation and is not an error.
func (l *Loop) gather(ctx context.Context, now time.Duration) (core.Observation, error) {
	wall := l.Clock.Wall()
	obs := core.Observation{MS: wall.UnixMilli()}
	queryCtx, cancel := l.Clock.within(ctx, l.inputTime()*6/7)
	defer cancel()
	venueReply := l.async(func() venueReply { return l.observeVenue(queryCtx) })
	obs.Quotes = l.quotes(queryCtx, obs.MS)
	reply := venueReply()
	if err := l.applyReply(&reply); err != nil {
		return obs, err
	}
	obs.Account, obs.Reconciling = reply.account, l.startup.String()
	obs.Reconciled = l.reconciling && obs.Reconciling == ""
	l.reconciling = obs.Reconciling != ""
	obs.Lease = l.leaseState()
	if err := l.takeCommands(&obs); err != nil {
		return obs, err
	}
	if err := l.checkPosition(&obs); err != nil {
		return obs, err
	}
	l.checkSpace()
	l.takeDamage()
	obs.Events, l.events = l.events, nil
	if step := l.clockStep(wall, now); step != 0 {
		obs.Events = append(obs.Events,
			core.Anomaly{Code: core.ClockStep, Detail: fmt.Sprintf("the wall clock moved by %v more than time passed", step)})
	}
	return obs, nil
}

// async runs f in a goroutine and returns a function that waits for its result. On a simulated
// clock concurrency gains nothing, so f runs when the result is requested.
func (l *Loop) async(f func() venueReply) (result func() venueReply) {
	if l.Clock.Within != nil {
		return f
	}
	c := make(chan venueReply, 1)
	go func() { c <- f() }()
	return func() venueReply { return <-c }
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

// quotes queries every source and redacts the errors.
func (l *Loop) quotes(ctx context.Context, ms int64) []guard.Quote {
	quotes := l.Gather(ctx, l.state.Tick+1, ms)
	for i := range quotes {
		quotes[i].Err = l.redacted(quotes[i].Err)
	}
	return quotes
}

// orderLife returns the time to live of a tick's order.
func (l *Loop) orderLife() time.Duration {
	t := &l.Config.Tick
	return min(max(t.Interval, t.Deadline), 2*t.Deadline)
}

// expires returns the expiry, in Unix milliseconds, of an order with the given time to live. It is
// capped at the Lease's expiry.
func (l *Loop) expires(life time.Duration) int64 {
	return l.Clock.Wall().Add(min(life, max(l.Leadership.Margin(), 0))).UnixMilli()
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

// act executes the decision. An order gets its own deadline, so that a slow source cannot take time
// from an exit.
func (l *Loop) act(d *core.Decision, begun time.Duration) error {
	if d.Cancel == "" && d.Action == nil {
		return nil
	}
	ctx, cancel := l.Clock.within(context.Background(), l.orderTime())
	defer cancel()
	open := l.state.Open
	if d.Action == nil {
		if l.Leadership.Margin() <= 0 {
			return nil
		}
		return l.recordAnswer(open, l.Venue.Cancel(ctx, venue.OrderOf(open)), asked)
	}
	a := d.Action
	l.Log.Info("action", "tick", l.state.Tick, "side", string(a.Side), "qty", a.Qty.String(), "limit", a.Limit.String(), "forced", a.Forced,
		"why", a.Reason, "id", open.ID)
	if why := l.tooLate(a, begun); why != "" {
		return l.recordAnswer(open, venue.OrderStatus{Result: core.Rejected, Reason: "not sent: " + why}, ordered)
	}
	return l.recordAnswer(open, l.Venue.Do(ctx, venue.OrderOf(open)), ordered)
}

// orderTime returns the timeout for an order request that starts now.
func (l *Loop) orderTime() time.Duration {
	return min(l.Config.Tick.Deadline, max(l.Leadership.Margin(), 0))
}

// tooLate returns why a recorded order must no longer be submitted, or "". A late tick drops its
// buy, because the price is stale. Sells are always submitted while the Lease is held.
func (l *Loop) tooLate(a *core.Action, begun time.Duration) string {
	if l.Leadership.Margin() <= 0 {
		return "the Lease ran out before it left"
	}
	if took := l.Clock.Boot() - begun; a.Side == core.Buy && took > l.Config.Tick.Deadline {
		return fmt.Sprintf("the tick took %v, at most %v expected", took.Round(time.Millisecond), l.Config.Tick.Deadline)
	}
	return ""
}

// snapshot commits core's state every SnapshotTicks ticks.
func (l *Loop) snapshot() error {
	if l.state.Tick%uint64(l.Config.Ledger.SnapshotTicks) != 0 {
		return nil
	}
	return l.commitSnapshot()
}

// commitSnapshot commits core's state, except during startup reconciliation. Recovery starts at the
// latest snapshot, and would then miss the records that identify the orders to query.
func (l *Loop) commitSnapshot() error {
	if l.startup.String() != "" {
		return nil
	}
	ms := l.Clock.Wall().UnixMilli()
	_, err := l.commit(ledger.KindSnapshot, ms, core.Snapshot{Boot: l.bootSeq, State: l.state})
	if err == nil {
		l.pruneBehind(ms)
	}
	return err
}

// commit makes a record durable. After a failure, the state on disk is unknown until the ledger is
// reopened, so the error is a *HaltError.
func (l *Loop) commit(kind ledger.Kind, ms int64, body any) (ledger.Receipt, error) {
	if l.Unrecorded {
		return l.commitBody(kind, ms, nil)
	}
	b, err := core.Encode(body)
	if err != nil {
		return ledger.Receipt{}, &HaltError{HaltCommitFailed, err}
	}
	return l.commitBody(kind, ms, b)
}

// commitBody commits a record whose body is already encoded. It does not retain body.
func (l *Loop) commitBody(kind ledger.Kind, ms int64, body []byte) (ledger.Receipt, error) {
	begun := l.Clock.Boot()
	r, err := l.Ledger.Commit(kind, ms, uint64(l.Leadership.Epoch()), body)
	if err != nil {
		reason := HaltCommitFailed
		if errors.Is(err, ledger.ErrPoisoned) {
			reason = HaltLedgerPoisoned
		}
		return r, &HaltError{reason, fmt.Errorf("%s record: %w", kind, err)}
	}
	l.commitTook = l.Clock.Boot() - begun
	if l.Server != nil {
		l.Server.Metrics().LedgerCommit(l.commitTook)
	}
	return r, nil
}
