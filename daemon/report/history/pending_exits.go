package history

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// This file tracks a pushed flat or share whose sell is ordered after its tick. That is usual at an
// exchange, because the exchange stop must be cancelled first.

// followExit sets the pending flat's outcome if t, the newest tick, sells or has no position.
// It does the same for a pending share, which t may also deny.
func (l *Log) followExit(t *core.Tick) {
	if l.exiting == 0 && slices.ContainsFunc(l.ticks[len(l.ticks)-1].Proposals, waitsForSell) {
		l.exiting = t.Tick
	}
	part := t.Facts.PartialExit
	if part.Qty > 0 {
		l.hold = part.KeepShare
	}
	switch {
	case t.Act != nil && t.Act.Side == core.Sell:
		l.endExit(Proposal{Outcome: Ordered, OrderTick: t.Tick})
	case t.Position == 0 && t.Obs.Unresolved == nil:
		l.endExit(Proposal{Outcome: NoChange})
	case t.Exit == "" && part.Denied != "" && part.KeepShare == l.hold:
		l.endExit(denial(part.Denied))
	}
}

func waitsForSell(p Proposal) bool { return p.Outcome == ExitPending }

// orderExit attaches to the newest tick a sell that an execution step has ordered for the pending
// flat.
func (l *Log) orderExit(seq uint64, sell *Order) {
	if l.exiting == 0 {
		return
	}
	newest := &l.ticks[len(l.ticks)-1]
	newest.Order = sell
	newest.seq = seq
	l.endExit(Proposal{Outcome: Ordered, OrderTick: newest.Tick})
}

// endExit gives each waiting flat and share its final outcome.
func (l *Log) endExit(outcome Proposal) {
	for i := len(l.ticks) - 1; l.exiting > 0 && i >= 0 && l.ticks[i].Tick >= l.exiting; i-- {
		for _, p := range l.ticks[i].Proposals {
			if waitsForSell(p) {
				setOutcome(l.ticks[i:], p.ID, outcome)
			}
		}
	}
	l.exiting = 0
}
