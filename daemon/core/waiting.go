package core

import (
	"cmp"

	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the complete rule for a long that waits for its entry price.
//
//   - It is a proposal, and no order rests at the venue. It counts as a long at each tick whose ask is
//     at or below its price, and must then pass every check that a new long does.
//   - A pushed keep can raise its stop and move its target: see fold.go.
//   - It is denied while a position is held. Its stop and target then have no effect either.
//   - It ends with its buy order, its expiry, a newer long, a flat, a denied approval, a pause, a
//     flatten, a halt, the kill switch, a quarantine, or a price at or below its own stop.
//   - It survives a restart and an upgrade. It ends if records may have been lost, because one of
//     them may have withdrawn it. It also ends if the kind of strategy changes, because a user who
//     removes a sender expects its proposals to go too. The loop finds both: see Boot.EndsWait.
//   - A request for approval that it has opened ends with it, and never buys above its price. But a
//     strategy that is asked at each tick may repeat its long, and the request outlasts that.

// WaitingLong is a long that waits for the ask to fall to Below. It is never modified once a State
// has it.
type WaitingLong struct {
	Proposal
	// Expires is in Unix milliseconds.
	Expires int64 `json:"expires"`
	// Ended is why it has ended without a buy, or "". One tick records that, and then drops it.
	Ended reason.Code `json:"ended,omitempty"`
}

// Waits reports whether the long still waits at a Unix time in milliseconds. w may be nil.
func (w *WaitingLong) Waits(ms int64) bool { return w != nil && w.Ended == "" && ms < w.Expires }

// end returns w as ended for that reason, unless it has ended already. w may be nil, and why "".
func (w *WaitingLong) end(why reason.Code) *WaitingLong {
	if w == nil || w.Ended != "" || why == "" {
		return w
	}
	ended := *w
	ended.Ended = why
	return &ended
}

// endWait ends the waiting long between ticks, if there is one and why is not "".
func (s *State) endWait(why reason.Code) { s.Strategy.Waiting = s.Strategy.Waiting.end(why) }

// stoppedBy returns the command or the quarantine that forbids a long to wait, or "".
func (s *State) stoppedBy() reason.Code {
	switch {
	case s.Switch.Position != "":
		return reason.KillSwitch
	case s.Incident() != "":
		return reason.AgentStopped
	case s.Quarantine.Active:
		return reason.Quarantined
	}
	return ""
}

// awaitPrice begins, keeps or ends the waiting long, and lets it count if its price is met. got is
// the tick's proposal, and held the buy that awaits approval. It returns those that are in effect.
// Each may be nil.
func (f *Facts) awaitPrice(s *State, o *Observation, got *Proposal, held *BuyRequest) (*Proposal, *BuyRequest) {
	if got != nil && got.Want == Long && f.Waiting != nil && *got != f.Waiting.Proposal {
		f.Waiting = f.Waiting.end(cmp.Or(f.WantWhy, reason.NewerLong)) // WantWhy is set if got does not count
	}
	f.endWait(o)

	if f.Want == Long && got.Below > 0 {
		if !f.confirms(got, held) {
			held = nil
		}
		f.Want = Keep
		if s.Holds() {
			f.WantWhy = reason.PositionOpen
			return nil, nil
		}
		f.Waiting = &WaitingLong{Proposal: *got, Expires: o.MS - got.AgeMS + got.ValidMS}
		f.Waiting.Why = clipJSON(got.Why, maxPushedText)
		f.Waiting.Hold = 0 // a keep may have added a share, which this tick denies
		f.endWait(o)
		f.WantWhy = f.Waiting.Ended
	}

	switch {
	case !f.Waiting.Waits(o.MS):
		if held != nil && held.Below > 0 {
			held = nil
		}
	case f.askAtMost(f.Waiting.Below):
		f.Want = Long
		f.WantWhy = ""
		got = &f.Waiting.Proposal
	default:
		f.WantWhy = reason.AwaitingPrice
	}
	return got, held
}

// confirms reports whether a response with a price to wait for still wants the buy that awaits approval.
// held may be nil.
func (f *Facts) confirms(got *Proposal, held *BuyRequest) bool {
	return held != nil && held.Below > 0 && got.ID == "" && (got.Below >= held.Below || f.askAtMost(got.Below))
}

// askAtMost reports whether the tick has a fresh ask at or below price.
func (f *Facts) askAtMost(price fixed.Value) bool { return f.Fresh.OK && f.Ask() <= price }

// endWait ends the waiting long if the tick's time, signal or price requires that.
func (f *Facts) endWait(o *Observation) {
	switch w := f.Waiting; {
	case w == nil:
	case o.MS >= w.Expires:
		f.Waiting = w.end(reason.LongExpired)
	case f.Want == Flat:
		f.Waiting = w.end(cmp.Or(f.WantWhy, reason.LongWithdrawn))
	case o.Flatten && o.Closed == "": // outside trading hours, o.Flatten need not be a command
		f.Waiting = w.end(reason.AgentStopped)
	case f.Fresh.OK && f.Price <= w.Stop:
		f.Waiting = w.end(reason.FellThroughStop)
	}
}

// keepWaiting carries the waiting long over to the next state, unless this tick has ended it. It runs
// last, when the tick's order and quarantine are known.
func (t *tickContext) keepWaiting() {
	t.next.Strategy.Waiting = nil
	if t.Facts.Waiting == nil || t.next.Holds() {
		return
	}
	t.Facts.Waiting = t.Facts.Waiting.end(t.next.stoppedBy())
	if t.Facts.Waiting.Ended == "" {
		t.next.Strategy.Waiting = t.Facts.Waiting
	}
}
