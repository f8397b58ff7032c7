package watch

import (
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// Gone times the conditions of core/writeoff.go, at each tick. lost is the part of a pending exit
// that a write-off would take now, or zero. why is set once the user must be told: the coins have
// been missing, or their market closed, for too long.
func (w *Watch) Gone(now Time, o *core.Observation) (lost core.Fill, why string) {
	s := w.state
	account := &o.Account
	if s.Exit == "" || account.Err == "" { // a failed query says nothing about the market
		w.unsellable.set(s.Exit != "" && account.MarketStatus != "", now)
	}
	lost = core.Missing(s, o)
	w.missing.set(lost.Qty > 0, now)
	switch {
	case w.missing.reached(core.GoneAfterMS, now):
		why = fmt.Sprintf("the account lacks %s of the position of %s: bring the coins back", lost.Qty, s.Position.Qty)
	case lost.Qty == 0 && w.unsellable.reached(account.UnsellableAfterMS(), now):
		lost = core.Unsellable(s, o)
		why = fmt.Sprintf("the market's status is %q, so %s coins can't be sold: wait for it to open",
			account.MarketStatus, lost.Qty)
	}
	return lost, why
}

// stopwatch measures for how long a condition has held.
type stopwatch struct {
	running bool
	since   Time
}

func (w *stopwatch) set(holds bool, now Time) {
	if holds != w.running {
		*w = stopwatch{running: holds, since: now}
	}
}

func (w *stopwatch) reached(ms int64, now Time) bool {
	return w.running && now-w.since >= Time(ms)*millisecond
}
