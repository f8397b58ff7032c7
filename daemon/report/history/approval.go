package history

import (
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// This file tracks a pushed long that waits for approval. The proposal stays listed under its
// original tick, and its outcome is updated when the request ends.

// waiting is the request that a pushed long has opened.
type waiting struct {
	id      string
	tick    uint64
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
		l.waiting = &waiting{id: t.Request.ID, tick: t.Tick, expires: time.UnixMilli(t.Request.Expires)}
	}
}

// settle gives the long in ticks its final outcome. orderTick is the tick that ordered the buy, or 0 if
// the request has lapsed.
func (w *waiting) settle(ticks []Tick, orderTick uint64) {
	at := slices.IndexFunc(ticks, func(t Tick) bool { return t.Tick == w.tick })
	if at < 0 {
		return
	}
	proposals := slices.Clone(ticks[at].Proposals) // a response in flight may hold the old ones
	for i := range proposals {
		switch p := &proposals[i]; {
		case p.Outcome != AwaitingApproval:
		case orderTick > 0:
			p.Outcome = Ordered
			p.Reason = ""
			p.Message = ""
			p.OrderTick = orderTick
		default:
			p.Outcome = Denied
			p.Reason = ""
			p.Message = "its request for approval has lapsed"
			if w.denied {
				p.Message = "the owner has denied it"
			}
		}
	}
	ticks[at].Proposals = proposals
}
