package loop

import (
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// This file holds the complete rule for the tick that a pushed proposal starts. A sender is a
// stranger, and many limits are counted in ticks.
//
//  1. Only a proposal that can change the position starts a tick: see strategy.Inbox.Urgent. A long
//     that is blocked does not, so no push counts down a cooldown, a failure echo or a quarantine.
//     Nothing does while an exit is pending or an order is unresolved.
//  2. The interval begins again at that tick, so a wait that it starts has its full length.
//  3. Senders get pushBurst ticks, and one more for each interval, or each pushPeriod if that is
//     longer. This bounds the requests to the exchange, and the ledger's growth. The flat that ends a
//     position is exempt, because each needs a buy.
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

// pushBeat returns a channel that fires when a tick for a pushed proposal is due, and one that fires
// when that may have changed. Either may be nil.
func (l *Loop) pushBeat() (beat <-chan time.Time, arrived <-chan struct{}) {
	if l.Inbox == nil || l.state.Exit != "" || !l.Executor.Resolved() {
		return nil, nil
	}
	want := l.Inbox.Urgent()
	if want == "" {
		return nil, l.Inbox.Arrived()
	}
	at := l.lastTick.boot + pushPause
	if want != core.Flat || l.state.Strategy.Exiting {
		at = max(at, l.pushes.nextToken())
	}
	return time.After(at - l.Clock.Boot()), l.Inbox.Arrived()
}
