package proposal

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// This file holds the complete rule for asking the strategy about a live candle. A candle is done
// only when the strategy has answered it. What a late response may do is up to core: see
// core.Response.
//
//  1. A tick waits for strategy.timeout, but its request stays open for RequestLife. The loop checks
//     the stops meanwhile, and an extra tick takes the late response.
//  2. Only a request that has failed is repeated: after firstRepeat, growing to maxRepeat, and at
//     each start of the daemon. The strategy then starts over, with the whole history.
//  3. A repeat needs no tick. Ticks raise a trailing stop, so a strategy that is down would otherwise
//     bring a sale forward.
//  4. A late long may buy for a tenth of the interval, and at least for RequestLife, from this run's
//     first request.
//  5. A response is overdue after RequestLife, or when the next candle arrives.
//  6. If the next candle overtakes a valid response, both are folded by core.FoldOvertaken. The
//     strategy can't know that its response came too late, and may signal an exit only once.

const (
	firstRepeat = 20 * time.Second
	slowRepeat  = 80 * time.Second
	maxRepeat   = 15 * time.Minute
	// connectPause replaces the back-off while the strategy's own pod does not listen. Such a request
	// costs the strategy nothing, and the pod may be ready at any moment.
	connectPause = 4 * time.Second
	// notYet is the Proposal.Missing of a request that is still open.
	notYet = "the strategy has not responded yet"
)

// RequestLife returns how long a request for a live candle stays open, given strategy.timeout.
func RequestLife(timeout time.Duration) time.Duration { return max(timeout, time.Minute) }

// openCandle is the newest live candle while it lacks a response. Its times are those of Clock.Boot.
type openCandle struct {
	// since is when this run got the candle.
	since time.Duration
	// buyUntilMS is the Unix time in milliseconds after which a long no longer buys.
	buyUntilMS int64
	// sendAt is when the next request may be sent, and pause is the last back-off.
	sendAt, pause time.Duration
	// failure is why the last request failed, or "".
	failure string
	// response is the valid response that no tick has taken yet, or nil.
	response *core.Proposal
	// earlier folds the responses to earlier candles that no tick has taken. It may be zero.
	earlier core.Proposal
	// followsOverdue is true if the candle before this one ended without a response.
	followsOverdue bool
	// recordedOverdue is true once a tick has recorded that the response is overdue.
	recordedOverdue bool
}

// overtake takes the valid response to a candle before the open one. got may be nil.
func (c *Collector) overtake(got *core.Proposal) {
	if got != nil {
		c.open.earlier = core.FoldOvertaken(c.open.earlier, *got, c.State.Holds())
	}
}

// call is a request in flight. Until it has ended, only its goroutine may use the Strategy.
type call struct {
	*task.Future[core.Proposal]
	cancel context.CancelFunc
	candle *openCandle
	// bars is the number of candles in the request that are new to the strategy.
	bars int
}

// Wait says how long the loop can wait for a response at the moment.
type Wait int

const (
	// WaitForLate means that an extra tick can take a late response.
	WaitForLate Wait = iota
	// WaitInTick means that no extra tick may run, because a kernel's own timer would count it.
	WaitInTick
	// Postpone means that a transient fault blocks buys, so that a long would be lost if a tick took it now.
	Postpone
)

// awaitResponse begins the wait for the response to c.latest. ms is the tick's Unix time in milliseconds.
func (c *Collector) awaitResponse(ms int64) {
	c.Collect()
	now := c.Clock.Boot()
	life := RequestLife(c.Timeout)
	next := &openCandle{since: now}
	if !c.latest.Stale {
		next.buyUntilMS = min(ms+c.lateBuyMS(), c.latest.MS+2*c.IntervalMS)
	}
	last := c.open
	c.open = next
	if last == nil {
		return
	}
	next.earlier = last.earlier
	c.overtake(last.response)
	// A candle that this run got just before its end has given the strategy no fair chance.
	if now-last.since >= life/2 {
		next.followsOverdue = last.response == nil
		c.health.fail(now, cmp.Or(last.failure, "no response came before the next candle closed"))
	}
}

// lateBuyMS returns how long after the first request a long may still buy, in milliseconds.
func (c *Collector) lateBuyMS() int64 {
	return max(c.IntervalMS/10, RequestLife(c.Timeout).Milliseconds())
}

// askLive is Ask for live candles. exiting is true if the tick must sell, whatever the strategy wants.
func (c *Collector) askLive(ctx context.Context, obs *core.Observation, facts *core.Facts, exiting bool, wait Wait) {
	c.Collect()
	if c.open == nil || obs.Unlock || wait == Postpone {
		return
	}
	if exiting && !c.State.Strategy.Awaits() { // The next request lists this candle as missed.
		c.open = nil
		return
	}
	if !exiting && c.maySend() {
		c.send(ctx, obs, facts)
		c.waitForCall(ctx)
	}
	obs.Response.NoCandle = false // The open candle's result takes the place of a late next candle.
	switch o := c.open; {
	case o.response != nil:
		c.proposal = core.FoldOvertaken(o.earlier, *o.response, c.State.Holds())
		c.open = nil
		c.health.respond()
		obs.Response.Stale = obs.Candles == nil && obs.MS > o.buyUntilMS
	case wait == WaitInTick && obs.Candles != nil:
		c.proposal = core.Proposal{Missing: cmp.Or(o.failure, c.tooSlow())}
		c.open = nil
		c.health.fail(o.since, c.proposal.Missing)
	default:
		c.proposal = core.Proposal{Missing: cmp.Or(o.failure, notYet)}
		o.recordedOverdue = obs.Candles == nil && c.Clock.Boot() >= c.overdueAt()
		obs.Response.Awaited = true
		obs.Response.Overdue = o.recordedOverdue || obs.Candles != nil && o.followsOverdue
	}
	obs.Response.Late = obs.Candles == nil
	c.propose(obs, facts)
}

// overdueAt returns when the response to the open candle becomes overdue.
func (c *Collector) overdueAt() time.Duration { return c.open.since + RequestLife(c.Timeout) }

// maySend reports whether the open candle's request is due.
func (c *Collector) maySend() bool {
	return c.call == nil && c.open.response == nil && c.Clock.Boot() >= c.open.sendAt
}

// send begins the open candle's request, which outlives ctx.
func (c *Collector) send(ctx context.Context, obs *core.Observation, facts *core.Facts) {
	s := c.Strategy
	q := *c.newRequest(obs, facts, s.WantsHistory())
	q.History = slices.Clone(q.History)
	q.Series = slices.Clone(q.Series)
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	future := task.Async(func() core.Proposal {
		got := s.Ask(ctx, &q)
		if s, ok := s.(remote); ok && got.Missing != "" && ctx.Err() == nil {
			s.StartOver()
		}
		return got
	})
	c.call = &call{Future: future, cancel: cancel, candle: c.open, bars: q.Missed + 1}
	c.health.expect(c.open.since)
}

// waitForCall waits for the request in flight for as long as a tick may.
func (c *Collector) waitForCall(ctx context.Context) {
	ctx, cancel := c.Clock.WithTimeout(ctx, c.Timeout)
	defer cancel()
	select {
	case <-c.call.Done():
	case <-ctx.Done():
	}
	c.Collect()
}

// CallEnded returns a channel that is closed when the request in flight has ended, or nil if there is
// no such request. Call Collect then.
func (c *Collector) CallEnded() <-chan struct{} {
	if c.call == nil {
		return nil
	}
	return c.call.Done()
}

// Collect takes the result of the request in flight, if that request has ended.
func (c *Collector) Collect() {
	select {
	case <-c.CallEnded():
	default:
		return
	}
	ended := c.call
	c.call = nil
	ended.cancel()
	got := ended.Wait()
	c.checkWindow()
	o := ended.candle
	if got.Missing == "" {
		c.keepResponse(o, &got)
		return
	}
	c.Bars.Resend(ended.bars)
	o.failure = got.Missing
	if c.lastFailure() == strategy.NotListening {
		o.sendAt = c.Clock.Boot() + connectPause
		c.health.failToStart(o.since, got.Missing)
		return
	}
	o.pause = nextRepeat(o.pause)
	o.sendAt = c.Clock.Boot() + o.pause
	c.health.fail(o.since, got.Missing)
}

// nextRepeat returns the back-off after the last one, which is 0 at first. From slowRepeat on it grows
// slowly, so that a strategy that was down for some minutes is asked soon after its repair.
func nextRepeat(last time.Duration) time.Duration {
	if last < slowRepeat {
		return max(2*last, firstRepeat)
	}
	return min(last+last/8, maxRepeat).Truncate(time.Second)
}

// keepResponse keeps the valid response to the candle o until a tick takes it.
func (c *Collector) keepResponse(o *openCandle, got *core.Proposal) {
	o.response = got
	switch {
	case c.open == nil:
	case c.open != o:
		c.overtake(got)
	case c.Clock.Wall().UnixMilli() < c.latest.MS+2*c.IntervalMS:
		c.health.respond() // The strategy works, even if that tick has to wait for prices.
	}
}

// FollowUpAt returns when FollowUp is due, by Clock.Boot. ok is false if it has nothing to do.
func (c *Collector) FollowUpAt() (at time.Duration, ok bool) {
	switch o := c.open; {
	case o == nil:
		return 0, false
	case o.response != nil:
		return 0, true
	case c.call != nil:
		return c.overdueAt(), !o.recordedOverdue
	case o.recordedOverdue:
		return o.sendAt, true
	default:
		return min(o.sendAt, c.overdueAt()), true
	}
}

// FollowUp continues the wait for a response between two ticks. It reports whether an extra tick is
// needed, to take the response or to record that it is overdue. Otherwise it repeats the request.
// last is the observation of the last tick. Call FollowUp only when it is due.
func (c *Collector) FollowUp(ctx context.Context, last *core.Observation) (needsTick bool) {
	o := c.open
	if o.response != nil {
		return true
	}
	if !o.recordedOverdue && c.Clock.Boot() >= c.overdueAt() {
		// Ask once more at that tick, so that a strategy which has just recovered causes no sale.
		o.sendAt = 0
		return true
	}
	obs := *last
	obs.Extra = true
	obs.Unlock = false
	obs.CooldownSkipped = 0
	obs.HoldSkipped = 0
	obs.Candles = nil
	obs.Proposal = nil
	obs.Response = core.Response{}
	facts := core.Assess(c.Params, c.State, &obs)
	obs.MS = c.Clock.Wall().UnixMilli()
	c.send(ctx, &obs, &facts)
	return false
}

// Close abandons the request in flight. It returns when the Strategy may be closed.
func (c *Collector) Close() {
	if c.call != nil {
		c.call.cancel()
		<-c.call.Done()
	}
}
