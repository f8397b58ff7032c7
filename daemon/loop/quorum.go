package loop

import (
	"context"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// This file holds the loop's part of the rule for a position without a quorum of prices:
//
//   - A tick without a quorum carries the last one, of a tick or a stop check. Core counts it as fresh
//     until its quotes have their maximum age.
//   - When they expire, a tick runs at once, which sells unless it finds a quorum.
//   - A process has no last quorum at its start, so its first tick waits for one.

// firstQuorumTime is how long the first tick of a process that holds a position waits for a quorum.
const firstQuorumTime = 10 * time.Second

// noteQuorum keeps the quotes of a reading that has a quorum. Otherwise it schedules the expiry of the
// last one.
func (l *Loop) noteQuorum(r core.Reading, hasQuorum bool) {
	limits := l.boot.Params.FreshnessAt(&l.state)
	if hasQuorum {
		l.lastQuorum = limits.Carry(l.lastQuorum[:0], r.Quotes, r.MS)
		l.quorumExpires = Never
		return
	}
	left := limits.FreshForMS(l.lastQuorum, l.Clock.Wall().UnixMilli())
	l.quorumExpires = l.Clock.Boot() + time.Duration(left)*time.Millisecond
}

// assess computes a tick's facts. The observation keeps the last quorum only if they depend on it.
func (l *Loop) assess(obs *core.Observation, facts *core.Facts) {
	obs.LastQuorum = l.lastQuorum
	*facts = core.Assess(&l.boot.Params, &l.state, obs)
	obs.LastQuorum = nil
	if facts.Carried {
		obs.LastQuorum = slices.Clone(l.lastQuorum)
	}
	l.noteQuorum(obs.Reading(), facts.Fresh.OK && !facts.Carried)
}

// awaitQuorum delays the first tick while it would sell a position only for want of a quorum.
func (l *Loop) awaitQuorum(ctx context.Context) {
	if l.Check == nil || l.state.Position.Qty == 0 {
		return
	}
	for end := l.Clock.Boot() + firstQuorumTime; l.Clock.Boot() < end; {
		if l.exitWanted() {
			return
		}
		_, found := l.read(ctx)
		if found.Fresh.OK || found.Breach {
			return
		}
		l.heartbeat()
		select {
		case <-ctx.Done():
			return
		case <-time.After(firstPause):
		}
	}
}

// exitWanted reports whether the position may have to be sold whatever its price is.
func (l *Loop) exitWanted() bool {
	s := &l.state
	return s.Exit != "" || s.Selling || s.PolicyExit() != "" || l.policyWanted() || l.commandsWait() || l.Leadership.Err() != nil
}
