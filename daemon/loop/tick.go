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

// tick runs one tick in nine steps. An error ends the ticking: the ledger could not be written or
// not be understood, or somebody ordered a halt.
func (l *Loop) tick(ctx context.Context) error {
	if err := l.operatorHalt(); err != nil {
		return err
	}
	begun := l.Clock.Boot()
	// A tick that has begun is finished, also when the process is asked to stop. Its calls have
	// deadlines.
	ctx, cancel := l.Clock.within(context.WithoutCancel(ctx), l.Config.Tick.Deadline)
	defer cancel()

	// 1. Gather: the venue's answers, prices, balances, commands, the right to act.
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
	// 3 to 6. Ask the nine specs: see core.Consult.
	verdicts := l.Specs.Consult(ctx, &l.boot.Params, &l.state, &obs, &facts)
	// 7. Judge the verdicts: health, quarantine, and what to do.
	// An order's life begins only now, so that no earlier step can use it up. The commit still lies
	// ahead, so the order gets as much more time as the last one took.
	obs.Expires = l.expires(l.orderLife() + l.commitTook)
	next, decision := core.Decide(&l.boot.Params, l.state, &obs, facts, &verdicts)
	// 8. Make the tick's record durable. It states the order that is to leave.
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
	// 9. Send the order, and record its outcome.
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

// gather observes. It asks sources and venue concurrently, and leaves a seventh of the input time
// for the strategy. No answer is an observation too.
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

// async runs f while the caller does something else. The returned function waits for the result.
// On a clock that the caller moves nothing is gained, so f runs when its result is asked for.
func (l *Loop) async(f func() venueReply) (result func() venueReply) {
	if l.Clock.Within != nil {
		return f
	}
	c := make(chan venueReply, 1)
	go func() { c <- f() }()
	return func() venueReply { return <-c }
}

// maxClockStep is how far a wall clock may move against the boot clock between two ticks. A clock
// that NTP keeps stays well below it.
const maxClockStep = time.Second

// clockStep returns by how much more the wall clock moved since the last tick than time passed. It
// returns 0 for a difference of at most maxClockStep.
func (l *Loop) clockStep(wall time.Time, now time.Duration) time.Duration {
	last, lastNow := l.lastWall, l.lastBoot
	l.lastWall, l.lastBoot = wall.Round(0), now // Round drops the monotonic reading, which no step changes
	if last.IsZero() {
		return 0
	}
	step := l.lastWall.Sub(last) - (now - lastNow)
	if step.Abs() <= maxClockStep {
		return 0
	}
	return step.Round(time.Millisecond)
}

// quotes asks every source.
func (l *Loop) quotes(ctx context.Context, ms int64) []guard.Quote {
	quotes := l.Gather(ctx, l.state.Tick+1, ms)
	for i := range quotes {
		quotes[i].Err = l.redacted(quotes[i].Err)
	}
	return quotes
}

// orderLife returns how long the venue may take to execute an order of a tick.
func (l *Loop) orderLife() time.Duration {
	t := &l.Config.Tick
	return min(max(t.Interval, t.Deadline), 2*t.Deadline)
}

// expires returns the Unix time in milliseconds after which the venue must not execute an order
// with this life. It is no later than the end of the Lease.
func (l *Loop) expires(life time.Duration) int64 {
	return l.Clock.Wall().Add(min(life, max(l.Leadership.Margin(), 0))).UnixMilli()
}

// thinMargin returns below which margin the Lease is at risk. Such a margin leaves no time for two
// tries of an exit, or is less than a third of the lease's duration.
func (l *Loop) thinMargin() time.Duration {
	thin := max(l.Config.Report.LeaseDuration/3, 2*l.Config.Tick.Deadline)
	return min(thin, l.Config.Report.LeaseDuration/2) // a renewal that is merely under way must not look thin
}

// leaseState returns how sure the daemon is of its right to act.
func (l *Loop) leaseState() core.LeaseState {
	switch m := l.Leadership.Margin(); {
	case m <= 0:
		return core.LeaseLost
	case m < l.thinMargin():
		return core.LeaseMarginThin
	}
	return core.LeaseHeld
}

// act carries out the decision. An order has a deadline of its own, so that a slow source takes no
// time from an exit.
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
		return l.recordAnswer(open, venue.Answer{Result: core.Rejected, Reason: "not sent: " + why}, ordered)
	}
	return l.recordAnswer(open, l.Venue.Do(ctx, venue.OrderOf(open)), ordered)
}

// orderTime returns how long an order may take from now on.
func (l *Loop) orderTime() time.Duration {
	return min(l.Config.Tick.Deadline, max(l.Leadership.Margin(), 0))
}

// tooLate returns why an order that is in the ledger must not leave any more, or "" if it may. A
// slow source may cost a buy, never a sell.
func (l *Loop) tooLate(a *core.Action, begun time.Duration) string {
	if l.Leadership.Margin() <= 0 {
		return "the Lease ran out before it left"
	}
	if took := l.Clock.Boot() - begun; a.Side == core.Buy && took > l.Config.Tick.Deadline {
		return fmt.Sprintf("the tick took %v, at most %v expected", took.Round(time.Millisecond), l.Config.Tick.Deadline)
	}
	return ""
}

// snapshot commits the core's state every so many ticks.
func (l *Loop) snapshot() error {
	if l.state.Tick%uint64(l.Config.Ledger.SnapshotTicks) != 0 {
		return nil
	}
	return l.commitSnapshot()
}

// commitSnapshot writes nothing while orders of an earlier process are unresolved. The next process
// must read the records before the snapshot to learn what to ask.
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

// commit makes a record durable. After an error nobody knows what the disk holds, until the ledger
// is opened again. So the error is a *HaltError.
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

// commitBody commits a record with an encoded body, which it does not keep.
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
