package main

import (
	"cmp"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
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
	// withheld holds the times of the buys that a daemon has decided on, and not submitted.
	withheld []time.Time
	sender   map[string]string // the boot that an order's ID belongs to
	// outcomes are those with fills. They are keyed by their order and their rank in a ledger, so that a fill
	// counts once if each of several ledgers has it once.
	outcomes  map[string]core.Outcome
	stopFills []stopFill
	oversold  fixed.Value // of the foreign coins
}

// stopFill is what a stop order has sold at the exchange.
type stopFill struct {
	id  string
	qty fixed.Value
	// changed is true if a daemon has changed the order into the sale.
	changed bool
}

// ending is how a round must end.
type ending int

const (
	// resumes: a daemon guards the position again.
	resumes ending = iota
	// sold: the resource is deleted or suspended, and its position is sold.
	sold
	// halts: the old daemon traded on while its successor's ledger was already copied or created.
	// The successor cannot know the position, so it may halt, and leave that to the exchange stop.
	halts
	// keeps: as resumes, and no order is submitted after the fault began.
	keeps
	// books: as keeps, after a sale that the archive lacks, and that must not be repeated.
	books
)

// times of a round: when the fault began, when all was well again, and when the round ended.
type times struct{ fault, well, end time.Time }

func (t times) duringFault(at time.Time) bool { return !at.Before(t.fault) && !at.After(t.well) }

// verdict is what a round shows.
type verdict struct {
	due       bool // an order was due during the fault: without it, the round shows nothing
	oldEpoch  int  // orders of an older epoch that arrived after a newer epoch had begun
	doubled   int  // orders with an ID that had arrived before
	tooBig    int  // orders that led to a position above its limit
	unknown   int  // orders that no ledger had a record of
	unbooked  int  // fills of stop orders that the ledger does not have exactly once
	stopsLeft int  // times that a stop order rested while the agent was flat
	needless  int  // orders after the fault began, in a round that must have none
	oversold  fixed.Value
	alone     time.Duration
}

func (v verdict) bad() bool {
	return v.oldEpoch+v.doubled+v.tooBig+v.unknown+v.unbooked+v.stopsLeft+v.needless > 0 || v.oversold > 0 ||
		v.alone > aloneBound
}

// judge counts what went wrong.
func judge(e evidence, t times, end ending) (v verdict) {
	slices.SortFunc(e.boots, func(a, b boot) int { return a.at.Compare(b.at) })
	seen := map[string]bool{}
	left := false
	for _, o := range e.orders {
		was := left
		if left = o.held <= 0 && o.stops > 0; left && !was {
			v.stopsLeft++
		}
		if o.id == "" && !o.soldByChange {
			continue
		}
		if (end == keeps || end == books) && !o.at.Before(t.fault) {
			v.needless++
		}
		v.due = v.due || t.duringFault(o.at)
		if o.soldByChange { // Its ID is the stop's, which an earlier daemon may have placed.
			continue
		}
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
	}
	// A daemon that can't reach the API server withholds its buys.
	v.due = v.due || slices.ContainsFunc(e.withheld, t.duringFault)
	// A position that is held through a long fault needs an order too, and a deletion ends in a sale.
	v.due = v.due || stateAt(e.orders, t.fault).held > 0 && (end == sold || t.well.Sub(t.fault) > 4*tickInterval)
	v.due = v.due || len(e.orders) > 0 && end == books
	v.oversold = e.oversold
	v.unbooked = unbooked(e)
	if end == sold {
		v.alone = unsold(e.orders, t)
	} else {
		v.alone = unguarded(e, t, end == halts)
	}
	return v
}

// unbooked counts the stop orders whose sale the ledgers do not have as exactly one fill. The
// exchange's book is deep, so a stop order fills at once.
func unbooked(e evidence) (n int) {
	for _, sale := range e.stopFills {
		var fills []core.Fill
		for _, out := range e.outcomes {
			if out.ID == sale.id {
				fills = append(fills, out.Fills...)
			}
		}
		if len(fills) != 1 || fills[0].Qty != sale.qty {
			n++
		}
	}
	return n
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

// stateAt returns the last change of the account at or before a time.
func stateAt(orders []order, at time.Time) (last order) {
	for _, o := range orders {
		if !o.at.After(at) {
			last = o
		}
	}
	return last
}

// unguarded returns the longest time after all was well in which a position was held and no daemon
// ticked. With stopSuffices, a position counts only while it has no stop order.
func unguarded(e evidence, t times, stopSuffices bool) (longest time.Duration) {
	signs := append([]time.Time{t.well, t.end}, e.ticks...)
	for _, o := range e.orders {
		signs = append(signs, o.at)
	}
	slices.SortFunc(signs, time.Time.Compare)
	for i, sign := range signs[:len(signs)-1] {
		s := stateAt(e.orders, sign)
		if !sign.Before(t.well) && sign.Before(t.end) && s.held > 0 && (s.stops == 0 || !stopSuffices) {
			longest = max(longest, signs[i+1].Sub(sign))
		}
	}
	return longest
}

// unsold returns how long after all was well the agent still held a position or traded.
func unsold(orders []order, t times) time.Duration {
	if stateAt(orders, t.end).held > 0 {
		return t.end.Sub(t.well)
	}
	last := slices.MaxFunc(append(orders, order{at: t.well}), func(a, b order) int {
		return cmp.Compare(a.at.UnixNano(), b.at.UnixNano())
	})
	return last.at.Sub(t.well)
}
