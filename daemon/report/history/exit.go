package history

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// This file tracks a pushed flat proposal whose sell is ordered after its tick. That is usual at an
// exchange, because the exchange stop must be cancelled first.

// followExit sets the pending flat's outcome if t, the newest tick, sells or has no position.
// Otherwise it remembers a new flat in t whose sell is pending.
func (l *Log) followExit(t *core.Tick) {
	switch {
	case t.Act != nil && t.Act.Side == core.Sell:
		l.endExit(Ordered, t.Tick)
	case t.Position == 0 && t.Obs.Unresolved == nil:
		l.endExit(NoChange, 0)
	case l.exiting == 0 && slices.ContainsFunc(l.ticks[len(l.ticks)-1].Proposals, waitsForSell):
		l.exiting = t.Tick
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
	l.endExit(Ordered, newest.Tick)
}

// endExit gives each waiting flat its final outcome. orderTick is the tick that has the sell, or 0.
func (l *Log) endExit(outcome Outcome, orderTick uint64) {
	for i := len(l.ticks) - 1; l.exiting > 0 && i >= 0 && l.ticks[i].Tick >= l.exiting; i-- {
		proposals := slices.Clone(l.ticks[i].Proposals) // a response in flight may hold the old ones
		for j, p := range proposals {
			if waitsForSell(p) {
				proposals[j] = Proposal{ID: p.ID, Want: p.Want, Outcome: outcome, OrderTick: orderTick}
			}
		}
		l.ticks[i].Proposals = proposals
	}
	l.exiting = 0
}
