package watch

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
)

// This file schedules the checks of streamed prices, which supplement the polls of
// price_poll_schedule.go. Each change of a streamed bid triggers a check. A check makes no request,
// and is cheap unless a quote breaches a limit. core.State.QuoteBreaches decides when a breach
// begins an exit.

const (
	// confirmPollInterval is how often the streams are reread while a breach is unconfirmed. A
	// stream's heartbeat can confirm the breach, but does not trigger a reading.
	confirmPollInterval = 100 * millisecond
	// streamBackoff is how long the streams are not read after a confirmed breach that began no exit,
	// because the venue's bid contradicted it. Each such try costs requests.
	streamBackoff = 10_000 * millisecond
)

// stream is the schedule for reading streamed prices. Its zero value makes a reading due at once.
type stream struct {
	at, ignoredUntil Time
	// breach is the first of the readings in a row that showed a breach.
	breach core.Reading
}

// StreamAt returns when the streams must be read.
func (w *Watch) StreamAt() Time { return max(w.stream.at, w.stream.ignoredUntil) }

// IgnoresStreams reports whether the streams are ignored at this time.
func (w *Watch) IgnoresStreams(now Time) bool { return now < w.stream.ignoredUntil }

// StreamChanged makes a streamed reading due.
func (w *Watch) StreamChanged() { w.stream.at = 0 }

// Streamed takes a reading of streamed prices, and the result of checking it against the limits. It
// returns the breach once that is confirmed.
func (w *Watch) Streamed(now Time, r core.Reading, found core.Finding) (Breach, bool) {
	s := &w.stream
	if !found.Breach {
		s.breach = core.Reading{}
		s.at = Never
		return Breach{}, false
	}
	// Time the breach from this reading if it is the first, or if the wall clock has stepped back.
	if s.breach.IsZero() || r.MS < s.breach.MS {
		s.breach = r
	}
	first := s.breach
	left := confirmPause - Time(r.MS-first.MS)*millisecond
	lasted := w.state.BreachLasted(w.params, first, r)
	if !found.Corroborated && !lasted {
		s.at = now + max(left, confirmPollInterval)
		return Breach{}, false
	}
	*s = stream{ignoredUntil: now + streamBackoff}
	w.NoteMark(r, found.Mark)
	return Breach{First: first, Latest: r}, true
}

// CheckStreamed checks a reading of streamed prices against the stops and limits. It returns the
// zero Finding at once if no single quote breaches one, because the mark lies between the quotes.
func (w *Watch) CheckStreamed(r core.Reading) core.Finding {
	if !slices.ContainsFunc(r.Quotes, func(q guard.Quote) bool { return w.state.QuoteBreaches(w.params, q) }) {
		return core.Finding{}
	}
	return core.CheckReading(w.params, w.state, r)
}
