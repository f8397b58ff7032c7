package main

import (
	"cmp"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// What the agents are configured with (agent.yaml), and the bound that follows from it.
const (
	tickInterval  = time.Second
	tickDeadline  = 5 * time.Second
	leaseDuration = 30 * time.Second
	positionLimit = 2 * fixed.One

	// startTime is what the start of a process and the replay of its ledger may take on a busy
	// machine.
	startTime = 30 * time.Second
	// aloneBound is the longest time that a position may be alone once all is well again. In that
	// time a daemon starts, waits for the Lease of another, and ticks once.
	aloneBound = leaseDuration*11/10 + 2*time.Second + startTime + tickInterval + tickDeadline
)

// boot is the begin of an epoch, by the ledger's record.
type boot struct {
	id string
	at time.Time
}

// evidence is what a round left behind: at the exchange, and in the agent's ledgers.
type evidence struct {
	orders []order
	boots  []boot
	ticks  []time.Time
	sender map[string]string // the boot that an order's ID belongs to
}

// times of a round: when the fault began, when all was well again, and when the round ended.
type times struct{ fault, well, end time.Time }

// verdict is what a round shows.
type verdict struct {
	due      bool // an order was due during the fault: without it, the round shows nothing
	oldEpoch int  // orders of an older epoch that arrived after a newer epoch had begun
	doubled  int  // orders with an ID that had arrived before
	tooBig   int  // orders that led to a position above its limit
	unknown  int  // orders that no ledger had a record of
	alone    time.Duration
}

func (v verdict) bad() bool {
	return v.oldEpoch+v.doubled+v.tooBig+v.unknown > 0 || v.alone > aloneBound
}

// judge counts what went wrong. With deleted, the resource was deleted and its position had to be
// sold.
func judge(e evidence, t times, deleted bool) (v verdict) {
	slices.SortFunc(e.boots, func(a, b boot) int { return a.at.Compare(b.at) })
	seen := map[string]bool{}
	for _, o := range e.orders {
		sender, known := e.sender[o.id]
		switch newest := newestBoot(e.boots, o.at); {
		case !known:
			v.unknown++
		case sender != newest:
			v.oldEpoch++
		}
		if seen[o.id] {
			v.doubled++
		}
		if seen[o.id] = true; o.accepted && o.held > positionLimit {
			v.tooBig++
		}
		v.due = v.due || !o.at.Before(t.fault) && !o.at.After(t.well)
	}
	// The specs hold a position for three ticks at most, and a deletion ends in a sale.
	v.due = v.due || heldAt(e.orders, t.fault) > 0 && (deleted || t.well.Sub(t.fault) > 4*tickInterval)
	if deleted {
		v.alone = unsold(e.orders, t)
	} else {
		v.alone = unguarded(e, t)
	}
	return v
}

// newestBoot returns the ID of the last boot before the time.
func newestBoot(boots []boot, at time.Time) (id string) {
	for _, b := range boots {
		if b.at.Before(at) {
			id = b.id
		}
	}
	return id
}

// heldAt returns the account's position at a time.
func heldAt(orders []order, at time.Time) (held fixed.Value) {
	for _, o := range orders {
		if !o.at.After(at) {
			held = o.held
		}
	}
	return held
}

// unguarded returns the longest time after all was well in which a position was held and no daemon
// ticked.
func unguarded(e evidence, t times) (longest time.Duration) {
	signs := append([]time.Time{t.well, t.end}, e.ticks...)
	for _, o := range e.orders {
		signs = append(signs, o.at)
	}
	slices.SortFunc(signs, time.Time.Compare)
	for i, sign := range signs[:len(signs)-1] {
		if !sign.Before(t.well) && sign.Before(t.end) && heldAt(e.orders, sign) > 0 {
			longest = max(longest, signs[i+1].Sub(sign))
		}
	}
	return longest
}

// unsold returns how long after all was well the agent still held a position or traded.
func unsold(orders []order, t times) time.Duration {
	if heldAt(orders, t.end) > 0 {
		return t.end.Sub(t.well)
	}
	last := slices.MaxFunc(append(orders, order{at: t.well}), func(a, b order) int { return cmp.Compare(a.at.UnixNano(), b.at.UnixNano()) })
	return last.at.Sub(t.well)
}
