package mcp

import (
	"slices"
	"sync"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/report/history"
)

// receipt describes a proposal for which propose has returned the outcome pending.
type receipt struct {
	market, id string
	want       core.Want
	// tick is the earliest tick that can decide the proposal.
	tick uint64
}

// receipts remembers a server's latest receipts. The agent's history lists a proposal only from its
// tick on, and reading the inbox would take a lock that a tick needs. It is safe for concurrent
// use.
type receipts struct {
	mu  sync.Mutex
	all []receipt // oldest first
}

// keptReceipts has room for the full inboxes of several markets.
const keptReceipts = 16 * core.MaxPushed

// noteQueued remembers a reply with the outcome pending.
func (a *agent) noteQueued(r *reply) {
	q := a.queued
	q.mu.Lock()
	defer q.mu.Unlock()
	q.all = append(q.all[max(len(q.all)+1-keptReceipts, 0):], receipt{a.market, r.ID, r.Want, r.Tick})
}

// queuedProposal is a receipt in the result of get_status.
type queuedProposal struct {
	ID   string    `json:"id"`
	Want core.Want `json:"want"`
	Tick uint64    `json:"tick" jsonschema:"the earliest tick that can decide it"`
}

// stillQueued returns the proposals of this server that wait in the inbox. h must have the newest tick.
func (a *agent) stillQueued(h *history.Response) (all []queuedProposal) {
	a.queued.mu.Lock()
	given := slices.Clone(a.queued.all)
	a.queued.mu.Unlock()
	for _, each := range given {
		if r := a.findQueued(h, each.id); r != nil && each.market == a.market && find(h, each.id) == nil {
			all = append(all, queuedProposal{r.ID, r.Want, r.Tick})
		}
	}
	return all
}

// findQueued is find for a proposal that still waits in the inbox. It returns nil if this server
// has not queued that ID, or if a tick of h should have decided it.
func (a *agent) findQueued(h *history.Response, id string) *reply {
	var newest uint64
	if n := len(h.Ticks); n > 0 {
		newest = h.Ticks[n-1].Tick
	}
	q := a.queued
	q.mu.Lock()
	defer q.mu.Unlock()
	// A proposal that arrives during the tick of its receipt is decided by the next one.
	at := slices.IndexFunc(q.all, func(r receipt) bool {
		return r.market == a.market && r.id == id && newest <= r.tick
	})
	if at < 0 {
		return nil
	}
	return &reply{
		ID: id, Want: q.all[at].want, Outcome: pending, Tick: max(q.all[at].tick, newest+1),
		Message: explain.Sentences("this proposal is queued and not decided yet", askLater),
	}
}
