package loop

import (
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
)

// This file holds the complete rule for the tick that a pushed proposal starts. A sender is a stranger.
//
//  1. Only a proposal that can change the position starts a tick: see strategy.Inbox.Plan.
//  2. It is an extra tick, unless a regular one is due: see core.State.RegularMS.
//  3. Senders get pushBurst ticks, and one more for each pushPeriod. This bounds the requests to the
//     exchange, and the ledger's growth. The flat that ends a position is exempt, because each needs a buy.
//  4. A kernel's own timer counts extra ticks too. While it times a position, senders gain only one tick
//     for each interval.
//  5. No push starts a tick while an exit is pending or an order is unresolved, or would count down a
//     flat agent's failure echo or quarantine.
//
// Any other proposal waits for the next regular tick, which is never more than an interval away.

const (
	pushBurst  = 4
	pushPeriod = time.Minute
	// pushPause is the least time between the start of a tick, and that of a tick for a push.
	pushPause = time.Second
)

// pushBudget is the token bucket that limits the ticks which pushed proposals start. Its times are those of
// Clock.Boot.
type pushBudget struct {
	// cost is the time in which the bucket gains one token, and full is when it has all of them again.
	cost, full time.Duration
}

// nextToken returns from when the bucket has a token.
func (b *pushBudget) nextToken() time.Duration { return b.full - (pushBurst-1)*b.cost }

// charge takes one token, unless the bucket is empty.
func (b *pushBudget) charge(now time.Duration) {
	b.full = min(max(b.full, now)+b.cost, now+pushBurst*b.cost)
}

// pushes decides from when a pushed proposal may start a tick.
type pushes struct {
	*Deps
	state *core.State
	// kernelTimer is true if every tick counts towards a limit on the holding time. A position then
	// uses the budget timed.
	kernelTimer  bool
	usual, timed pushBudget
}

func newPushes(deps *Deps, s *core.State, kernelTimer bool) pushes {
	return pushes{
		Deps: deps, state: s, kernelTimer: kernelTimer,
		usual: pushBudget{cost: pushPeriod},
		timed: pushBudget{cost: max(deps.Config.Tick.Interval, pushPeriod)},
	}
}

func (p *pushes) agePosition() bool { return p.kernelTimer && p.state.KeepsPosition() }

func (p *pushes) budget() *pushBudget {
	if p.agePosition() {
		return &p.timed
	}
	return &p.usual
}

// schedule returns when ticks can run. lastTick and nextTick are times of Clock.Boot. resolved is false
// while an order's status is awaited.
func (p *pushes) schedule(lastTick, nextTick time.Duration, resolved bool) strategy.Schedule {
	s := p.state
	origin := time.Now().Add(-p.Clock.Boot())
	countsDown := (s.Quarantine.Active || s.Echo.Left > 0) && !s.Quarantine.Manual
	return strategy.Schedule{
		Regular:      origin.Add(nextTick),
		Exit:         origin.Add(lastTick + pushPause),
		Early:        origin.Add(max(lastTick+pushPause, p.budget().nextToken())),
		Exiting:      s.Strategy.Exiting,
		Busy:         s.Exit != "" || !resolved || countsDown && !s.Holds(),
		AgesPosition: p.agePosition(),
	}
}

// begin charges the senders for the tick that begins now, so that the replies during that tick are right.
func (p *pushes) begin(nextTick time.Duration) {
	now := p.Clock.Boot()
	p.budget().charge(now)
	p.Inbox.Plan(p.schedule(now, nextTick, true))
}

// pushBeat returns a channel that fires when a tick for a pushed proposal is due, and one that fires
// when that may have changed. Either may be nil. nextTick is the time of the next regular tick.
func (l *Loop) pushBeat(nextTick time.Duration) (beat <-chan time.Time, arrived <-chan struct{}) {
	if l.Inbox == nil {
		return nil, nil
	}
	at := l.Inbox.Plan(l.pushes.schedule(l.lastTick.boot, nextTick, l.Executor.Resolved()))
	if at.IsZero() {
		return nil, l.Inbox.Arrived()
	}
	return time.After(time.Until(at)), l.Inbox.Arrived()
}
