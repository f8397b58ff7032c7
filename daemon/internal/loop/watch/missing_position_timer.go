package watch

import (
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// Gone tracks how long the position's coins have been missing from the account, or their market
// closed. Call it at each tick. lost is what a write-off would remove now, or zero. why is a
// message for the user, set once either condition has lasted too long. See core.Shortfall.
func (w *Watch) Gone(now Time, o *core.Observation) (lost core.Fill, why string) {
	s := w.state
	account := &o.Account
	// Time how long a closed market has blocked a pending exit. A failed query does not show
	// whether the market is open, so during an exit it leaves the timer as it is.
	if s.Exit == "" || account.Err == "" {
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
