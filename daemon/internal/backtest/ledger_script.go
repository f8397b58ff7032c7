package backtest

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// script holds the records from one tick to the next, and is the clock and the ledger of the loop that repeats
// them. Whenever the loop writes what the recorded agent wrote next, that record counts as played. The loop then
// gets its time, and its order gets the recorded ID, from which the paper venue draws any simulated fault.
type script struct {
	unrecorded
	events []event
	// played counts the events that have begun. written is true once the loop has written the last of those too.
	played  int
	written bool
	// ordered is true once the loop has written an outcome since the first of the events.
	ordered bool
	// detached is true while the loop does work that the recorded agent did not have.
	detached bool
	// onPaper is true if the paper venue has filled the recorded orders.
	onPaper bool
	own     *core.State
	// tick is the number of the last recorded tick that the loop has run.
	tick uint64

	// now is the wall clock in Unix milliseconds. bootMS is the monotonic clock, and offsetMS the usual
	// difference between the two.
	now, bootMS, offsetMS int64
}

// longestTickMS is longer than a tick or a commit may take. The outcomes that a tick finds are recorded before
// it, with later times, so a smaller step back is no step of the clock.
const longestTickMS = 60_000

func (s *script) begin(ms int64) {
	s.now = ms
	s.bootMS = 1 // The loop takes 0 for "never".
	s.offsetMS = ms - s.bootMS
}

// moveTo sets the wall clock, and advances the monotonic clock as far as time has passed.
func (s *script) moveTo(ms int64) {
	if ms-s.offsetMS < s.bootMS-longestTickMS {
		s.offsetMS = ms - s.bootMS
	}
	s.now = ms
	s.bootMS = max(s.bootMS, ms-s.offsetMS)
}

// placeClockStep gives the step of the wall clock that a tick reports to the first event whose time shows it.
// That is one of the queued events, or else the tick. No timeout may count such a step as time that has passed.
func (s *script) placeClockStep(tick *event) {
	step := tick.tick.Obs.ClockStepMS
	for i := 1; i < len(s.events) && step != 0; i++ {
		passed := s.events[i].ms - s.events[i-1].ms
		if step > 0 && passed >= step || step < 0 && passed < 0 {
			s.events[i].clockStepMS = step
			return
		}
	}
	tick.clockStepMS = step
}

func (s *script) wall() time.Time { return time.UnixMilli(s.now) }

func (s *script) clock() loop.Clock {
	return loop.Clock{
		Wall: s.wall,
		Boot: func() time.Duration { return time.Duration(s.bootMS) * time.Millisecond },
		Within: func(ctx context.Context, _ time.Duration) (context.Context, context.CancelFunc) {
			return ctx, func() {}
		},
	}
}

// peek returns the next event, or nil.
func (s *script) peek() *event {
	if s.played == len(s.events) {
		return nil
	}
	return &s.events[s.played]
}

// enter begins the next event.
func (s *script) enter() {
	e := &s.events[s.played]
	if e.clockStepMS != 0 || e.boot != nil { // No tick reports a step back while no process ran.
		s.offsetMS = min(s.offsetMS+e.clockStepMS, e.ms-s.bootMS)
	}
	s.moveTo(e.ms)
	s.played++
	s.written = false
}

func (s *script) clear() {
	s.events = s.events[:0]
	s.played = 0
	s.ordered = false
}

// inStep reports whether the loop has the stance that the recorded agent had before e.
func (s *script) inStep(e *event) bool { return stanceOf(s.own) == e.stance }

// tickInProgress returns the recorded tick that the loop is running, or nil if its tick has no record.
func (s *script) tickInProgress() *event {
	if s.detached {
		return nil
	}
	return &s.events[0]
}

// killed reports whether the recorded process on paper died before it learned of the order that it has just
// recorded. That order was lost with the process.
func (s *script) killed() bool {
	next := s.peek()
	return s.onPaper && !s.detached && s.written && s.events[s.played-1].orders() && next != nil && next.boot != nil
}

// cutShort reports whether the recorded process died with a position, just before an order that the loop has
// placed, such as the sale after the cancel of a stop order. The event in progress is the next boot.
func (s *script) cutShort() bool {
	boot := &s.events[s.played-1]
	ordersNext := boot.stance.exits || s.played > 1 && s.events[s.played-2].outcome != nil
	return s.ordered && ordersNext && boot.stance.holds && boot.stance.order == "" && !s.inStep(boot)
}

// Commit implements loop.Ledger.
func (s *script) Commit(kind ledger.Kind, ms int64, epoch uint64, body []byte) (ledger.Receipt, error) {
	receipt, err := s.unrecorded.Commit(kind, ms, epoch, body)
	s.ordered = s.ordered || kind == ledger.KindOutcome
	if s.detached || s.played == 0 {
		return receipt, err
	}
	if s.written && s.comesNext(kind) {
		s.enter()
	}
	e := &s.events[s.played-1]
	if s.written || e.kind != kind {
		return receipt, err
	}
	s.written = true
	if e.tick != nil {
		s.tick = e.tick.Tick
	}
	if e.orders() {
		receipt.Leaf = e.leaf
		// The paper venue responds at once, so the outcome's time is that of the submission.
		if next := s.peek(); s.onPaper && next.answers(e) {
			s.moveTo(next.ms)
		}
	}
	return receipt, err
}

// comesNext reports whether the next event is the record of that kind which the loop is writing.
func (s *script) comesNext(kind ledger.Kind) bool {
	next := s.peek()
	switch {
	case next == nil || next.kind != kind || !s.onPaper || next.ms-s.now > longestTickMS:
		return false
	case next.step != nil: // The readings of a stop check must reach the loop.
		return next.step.Obs != nil && next.step.Obs.First.IsZero() && s.inStep(next)
	}
	return next.outcome != nil && s.events[s.played-1].orders()
}
