package history

import (
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// This file tracks a pushed long that waits for approval. The proposal stays listed under its
// original tick, and its outcome is updated when the request ends.

// waiting is the request that a pushed long has opened.
type waiting struct {
	id string
	// long is the ID of that long.
	long    string
	expires time.Time
	denied  bool
}

// Command records that the owner denied the buy that awaits approval. The next tick sets the
// proposal's final outcome.
func (l *Log) Command(c *core.Command) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if w := l.waiting; w != nil && c.Denial != nil && c.Denial.ID == w.id {
		w.denied = true
	}
}

// opensRequest reports whether t has opened a request for approval.
func opensRequest(t *core.Tick) bool { return t.Request != nil && t.Request.ID == t.Obs.RequestID }

// follow sets the outcome of the proposal that awaits approval if t ends its request. It then
// tracks any request that t opens.
func (l *Log) follow(t *core.Tick) {
	w := l.waiting
	goesOn := w == nil || t.Request != nil && t.Request.ID == w.id
	if !goesOn {
		var orderTick uint64
		if t.Facts.Approved == w.id && t.Act != nil {
			orderTick = t.Tick
		}
		w.settle(l.ticks, orderTick)
		l.waiting = nil
	}
	if opensRequest(t) {
		l.waiting = &waiting{id: t.Request.ID, long: t.Request.Long, expires: time.UnixMilli(t.Request.Expires)}
	}
}

// settle gives the long in ticks its final outcome. orderTick is the tick that ordered the buy, or 0 if
// the request has lapsed.
func (w *waiting) settle(ticks []Tick, orderTick uint64) {
	outcome := Proposal{Outcome: Denied, Message: "its request for approval has lapsed"}
	switch {
	case orderTick > 0:
		outcome = Proposal{Outcome: Ordered, OrderTick: orderTick}
	case w.denied:
		outcome.Message = "the owner has denied it"
	}
	setOutcome(ticks, w.long, outcome)
}
