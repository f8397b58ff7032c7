package history

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
)

// This file tracks a pushed long that waits for its price or its try. The proposal stays listed under its
// original tick, and each later tick updates its outcome.

// followLong updates the outcome of the long that waits at t, the newest tick.
func (l *Log) followLong(t *core.Tick) {
	w := t.Facts.Waiting
	if l.long != nil && (w == nil || w.ID != l.long.ID) {
		why := reason.NewerLong
		if !l.long.Waits(t.Obs.MS) {
			why = reason.LongExpired
		}
		setOutcome(l.ticks, l.long.ID, denial(why))
	}
	l.long = nil
	if w == nil || w.ID == "" {
		return
	}
	now := Proposal{Outcome: AwaitingPrice}
	switch {
	case w.Ended != "":
		now = Proposal{Outcome: Denied, Reason: w.Ended, Message: l.agent.Units().InTick(w.Ended, t)}
	case t.Act != nil && t.Act.Side == core.Buy:
		now = Proposal{Outcome: Ordered, OrderTick: t.Tick}
	case t.Request != nil:
		now = Proposal{Outcome: AwaitingApproval, Reason: reason.AwaitingApproval}
		if w.Below > 0 {
			l.long = w
		}
	case w.Below == 0:
		now = Proposal{Outcome: Delayed, Reason: t.Blocked, Message: l.agent.Units().Delay(t)}
		l.long = w
	default:
		now.Reason = t.Facts.Decisive(t.Blocked)
		now.Message = l.agent.Units().InTick(now.Reason, t)
		l.long = w
	}
	if !setOutcome(l.ticks, w.ID, now) { // a long can wait for more ticks than the Log keeps
		newest := &l.ticks[len(l.ticks)-1]
		newest.Proposals = append(newest.Proposals, Proposal{ID: w.ID, Want: core.Long})
		setOutcome(l.ticks, w.ID, now)
	}
}

func denial(why reason.Code) Proposal {
	return Proposal{Outcome: Denied, Reason: why, Message: explain.Reason(why)}
}

// setOutcome replaces the outcome of the first proposal with that ID, and reports whether ticks has one.
func setOutcome(ticks []Tick, id string, outcome Proposal) bool {
	for i := range ticks {
		at := slices.IndexFunc(ticks[i].Proposals, func(p Proposal) bool { return p.ID == id })
		if at < 0 {
			continue
		}
		outcome.ID = id
		outcome.Want = ticks[i].Proposals[at].Want
		ticks[i].Proposals = slices.Clone(ticks[i].Proposals) // a response in flight may hold the old ones
		ticks[i].Proposals[at] = outcome
		return true
	}
	return false
}
