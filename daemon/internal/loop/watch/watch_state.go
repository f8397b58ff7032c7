package watch

import (
	"math"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Time is a reading of the boot clock, or a duration, in nanoseconds.
type Time int64

const (
	millisecond Time = 1e6
	// Never is the scheduled time of a reading that should not happen at all.
	Never Time = math.MaxInt64
	// confirmPause is the time between a reading that shows a breach and the one that confirms it.
	confirmPause = core.ConfirmMS * millisecond
)

// Watch is what a process remembers of its readings. It is not recorded. Create one with New.
type Watch struct {
	params *core.Params
	state  *core.State
	every  Time

	poll   poll
	stream stream
	mark   Mark
	// marks has the marks of the last minute, the oldest first. Only a pool needs them.
	marks []Mark
	// missing times how long coins have been missing from the account. unsellable times how long a
	// closed market has blocked a pending exit.
	missing, unsellable stopwatch
}

// New returns a Watch that reads p and s, and never changes them. every is the time between polls.
func New(p *core.Params, s *core.State, every Time) *Watch {
	return &Watch{params: p, state: s, every: every}
}

// Breach holds the reading that first showed a breached limit, and the one that confirmed it. They
// may be the same, if both the market price and the venue's bid showed the breach.
type Breach struct{ First, Latest core.Reading }

// Ticked resets the schedule after a tick, which may have moved the stop. begun is when the tick
// began.
func (w *Watch) Ticked(begun Time) {
	w.poll = poll{at: begun + w.every}
	w.stream = stream{}
}

// Postpone delays the next poll and the next streamed reading until the given time.
func (w *Watch) Postpone(until Time) {
	w.poll.at = until
	w.stream.ignoredUntil = until
}

// Mark is the latest price that values the position, with its time.
type Mark struct {
	// Price is the mark, and Bid the venue's own bid in the same reading, or 0.
	Price, Bid fixed.Value
	// MS is the reading's Unix time in milliseconds.
	MS int64
}

// Mark returns the mark of the latest reading that had one.
func (w *Watch) Mark() Mark { return w.mark }

// NoteMark remembers the mark of a reading, which may be 0 for none.
func (w *Watch) NoteMark(r core.Reading, mark fixed.Value) {
	if w.state.Position.Qty == 0 && r.Bid > 0 {
		r.Bid = mark // No bid lowers the price while flat, so after a buy a lower one would seem ignored.
	}
	if mark <= 0 {
		return
	}
	w.mark = Mark{Price: mark, Bid: r.Bid, MS: r.MS}
	if w.params.Pool {
		w.marks = slices.DeleteFunc(w.marks, func(m Mark) bool { return !m.isWithin(2*recentMS, r.MS) })
		w.marks = append(w.marks, w.mark)
	}
}
