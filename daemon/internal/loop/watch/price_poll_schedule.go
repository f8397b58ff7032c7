package watch

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// poll is the schedule of the polled readings.
type poll struct {
	at Time
	// breach is the last reading, if it showed a breach.
	breach core.Reading
}

// PollAt returns when the sources must be polled next. It returns Never if the next tick would come
// before a new breach could be confirmed, because that tick checks the stops anyway.
func (w *Watch) PollAt(nextTick Time) Time {
	if w.poll.breach.IsZero() && w.poll.at+confirmPause >= nextTick {
		return Never
	}
	return w.poll.at
}

// Polled takes the result of a poll that began at now, and reports whether to sell. That needs a
// breach in both the market price and the venue's bid, or in two polls in a row.
func (w *Watch) Polled(now Time, r core.Reading, found core.Finding) (Breach, bool) {
	first := w.poll.breach
	w.poll = poll{at: now + w.every}
	switch {
	case !found.Breach:
		return Breach{}, false
	case found.Corroborated:
		return Breach{First: r, Latest: r}, true
	case !first.IsZero() && w.state.BreachLasted(w.params, first, r):
		// BreachLasted also checks the readings' wall-clock times, which may lag the clock that
		// schedules polls.
		return Breach{First: first, Latest: r}, true
	}
	r.Quotes = slices.Clone(r.Quotes)
	w.poll = poll{at: now + confirmPause, breach: r}
	return Breach{}, false
}
