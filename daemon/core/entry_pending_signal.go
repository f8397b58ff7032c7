package core

import (
	"cmp"

	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the complete rule for a long that waits. It is a proposal, and no order rests at the
// venue. When it counts, it must pass every check that a new long does.
//
//   - A long with an entry price counts at each tick whose ask is at or below that price.
//   - A pushed long without a price waits for up to LongLifeMS from its arrival, because its sender may
//     send it only once. It has one try, at the first tick that nothing temporary delays. It then buys,
//     passes to its request for approval, or ends with the reason that blocks it.
//   - A long whose buy ends unfilled waits again: see entry_retries.go.
//   - A pushed keep can raise its stop and move its target: see strategy_merge_signals.go.
//   - No long waits while a position is held, unless it was pushed during the position's sale, or while
//     the venue can't confirm that the coins are still there. The stop and the target of a long with a
//     price never apply to an earlier position.
//   - It ends with its buy order, its expiry, a newer long, a flat, a denied approval, a pause, a
//     flatten, a halt, the kill switch or a quarantine. A long with a price also ends if the market falls
//     to its own stop, and a long without one if the clock can't tell its age.
//   - It survives a restart and an upgrade. It ends if records may have been lost, because one of
//     them may have withdrawn it. It also ends if the kind of strategy changes, because a user who
//     removes a sender expects its proposals to go too. The loop finds both: see Boot.EndsWait.
//   - A request for approval that a long with a price has opened ends with that long, and never buys
//     above its price. But a strategy that is asked at each tick may repeat its long, and the request
//     outlasts that.

// LongLifeMS is how long a long without a price or a candle may wait, in milliseconds.
const LongLifeMS = 5 * 60_000

// WaitingLong is a long that waits for its try, and for the ask to fall to Below if that is set. It is
// never modified once a State has it.
type WaitingLong struct {
	Proposal
	// Expires is in Unix milliseconds. The wait began ValidMS before that.
	Expires int64 `json:"expires"`
	// Due is true while only something temporary delays the next try. The loop runs extra ticks for it.
	Due    bool   `json:"due,omitempty"`
	Missed Missed `json:"missed,omitzero"`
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
func (s *State) endWait(why reason.Code) {
	s.Strategy.Waiting = s.Strategy.Waiting.end(why)
	s.endTries(why)
}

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

// KeepsPosition reports whether the agent holds or buys a position that it is not selling.
func (s *State) KeepsPosition() bool { return s.Holds() && s.Exit == "" }

// mayBeSold reports whether the exchange stop or the owner may have sold the position unseen.
func (s *State) mayBeSold(o *Observation) bool {
	unconfirmed := o.Account.Err != "" || o.Account.Assumed || o.BalanceUnsettled
	return s.Position.Qty > 0 && (unconfirmed || o.Reconciling != "")
}

// waitsForSale reports whether got is a pushed long that outlasts the position. got may be nil.
func (s *State) waitsForSale(o *Observation, got *Proposal) bool {
	pushedLong := got != nil && got.Want == Long && got.ID != ""
	return pushedLong && (s.Exit != "" || s.mayBeSold(o))
}

// awaitEntry begins, keeps or ends the waiting long, and lets it count if it can have its try. got is
// the tick's proposal, and held the buy that awaits approval. It returns those that are in effect.
// Each may be nil.
func (f *Facts) awaitEntry(s *State, o *Observation, got *Proposal, held *BuyRequest) (*Proposal, *BuyRequest) {
	f.endWait(o)
	older := f.Waiting
	if got != nil && got.Want == Long && older != nil && *got != older.Proposal {
		f.Waiting = older.end(cmp.Or(f.WantWhy, reason.NewerLong)) // WantWhy is set if got does not count
	}
	if s.waitsForSale(o, got) {
		f.Waiting = newWaitingLong(o, got, nil)
		f.endWait(o)
	}
	switch {
	case f.Want != Long:
	case s.Holds():
		if got.Below > 0 {
			f.setWant(Keep, reason.PositionOpen)
			return nil, nil
		}
	case got.Below == 0 && held != nil && held.Below == 0: // the request keeps its terms
	default:
		if !f.confirms(got, held) {
			held = nil
		}
		if w := newWaitingLong(o, got, older); w != nil {
			f.Waiting = w
			f.endWait(o)
			f.setWant(Keep, f.Waiting.Ended)
			got = nil
		}
	}
	return f.countWaiting(s, o, got, held)
}

// countWaiting lets the waiting long count in place of got, unless it has to wait for its price or
// for a sale. Its arguments and results are those of awaitEntry.
func (f *Facts) countWaiting(s *State, o *Observation, got *Proposal, held *BuyRequest) (*Proposal, *BuyRequest) {
	switch w := f.Waiting; {
	case !w.Waits(o.MS):
		if held != nil && held.Below > 0 {
			held = nil
		}
	case s.Holds():
	case w.Below == 0 || f.askAtMost(w.Below):
		f.setWant(Long, "")
		got = &w.Proposal
	default:
		f.WantWhy = reason.AwaitingPrice
	}
	return got, held
}

// newWaitingLong returns the tick's long as one that waits. older is the long that it replaces, or nil.
// The result is nil for a plain response of a strategy that is asked, which has its try at this tick.
func newWaitingLong(o *Observation, got *Proposal, older *WaitingLong) *WaitingLong {
	pushed := got.ID != ""
	retries := older.Waits(o.MS) && older.Missed.Tries > 0
	if got.Below == 0 && !pushed && !retries {
		return nil
	}
	w := &WaitingLong{Proposal: *got, Due: pushed || got.Below == 0}
	w.Why = clipJSON(got.Why, maxPushedText)
	w.KeepShare = 0 // a keep may have added a share, which this tick denies
	if got.Below == 0 {
		w.ValidMS = LongLifeMS
	}
	w.Expires = o.MS - got.AgeMS + w.ValidMS
	if retries && (got.Below == 0 || !pushed) {
		w.Missed = older.Missed
	}
	return w
}

// confirms reports whether a response with a price to wait for still wants the buy that awaits approval.
// held may be nil.
func (f *Facts) confirms(got *Proposal, held *BuyRequest) bool {
	bothHavePrices := held != nil && held.Below > 0 && got.Below > 0
	return bothHavePrices && got.ID == "" && (got.Below >= held.Below || f.askAtMost(got.Below))
}

// askAtMost reports whether the tick has a fresh ask at or below price.
func (f *Facts) askAtMost(price fixed.Value) bool { return f.Fresh.OK && f.Ask() <= price }

// ageUnknown reports whether the long may be older than our clock says. A long that has arrived since
// the last tick was timed by the inbox, so other clocks don't matter for it.
func (f *Facts) ageUnknown(w *WaitingLong, o *Observation) bool {
	return o.MS < w.Expires-w.ValidMS || !f.IsNew(w) && o.ClockContradicted()
}

// IsNew reports whether w was pushed since the last tick.
func (f *Facts) IsNew(w *WaitingLong) bool { return w.ID != "" && w.ID == f.Counted }

// endWait ends the waiting long if the tick's time, signal or price requires that.
func (f *Facts) endWait(o *Observation) {
	switch w := f.Waiting; {
	case w == nil:
	case o.MS >= w.Expires:
		f.Waiting = w.end(reason.LongExpired)
	case w.Below == 0 && (o.Candles != nil || f.ageUnknown(w, o)):
		f.Waiting = w.end(reason.LongExpired)
	case f.Want == Flat:
		f.Waiting = w.end(cmp.Or(f.WantWhy, reason.LongWithdrawn))
	case w.Below > 0 && f.Fresh.OK && f.Price <= w.Stop:
		f.Waiting = w.end(reason.FellThroughStop)
	}
}

// keepWaiting carries the waiting long over to the next state, unless this tick has ended it. It runs
// last, when the tick's order and quarantine are known.
func (t *tickContext) keepWaiting() {
	f := &t.Facts
	t.next.Strategy.Waiting = nil
	buys := t.Action != nil && t.Action.Side == Buy
	switch {
	case buys:
		t.prepareRetry()
	case f.Want == Flat:
		t.next.endTries(reason.LongWithdrawn)
	}
	if f.Waiting == nil || f.Waiting.Ended != "" {
		return
	}
	w := *f.Waiting
	if buys || w.Below == 0 && t.next.Request != nil {
		if w.Below == 0 && f.IsNew(&w) { // The record need not repeat a long that has not waited.
			f.Waiting = nil
		}
		return
	}
	w.Due = w.Due && t.delaysBuy()
	w.Ended = t.endsWait(&w)
	if w != *f.Waiting { // An unchanged pointer writes no books.
		f.Waiting = new(w)
	}
	if w.Ended == "" {
		t.next.Strategy.Waiting = f.Waiting
	}
}

// endsWait returns why a tick that has not bought ends w, or "".
func (t *tickContext) endsWait(w *WaitingLong) reason.Code {
	f := &t.Facts
	switch stopped := t.next.stoppedBy(); {
	case stopped != "":
		return stopped
	case t.o.Flatten && t.o.Closed == "": // outside trading hours, Flatten need not be a command
		return reason.AgentStopped
	case t.before.KeepsPosition() && !t.before.mayBeSold(t.o):
		return reason.PositionOpen
	case w.Below > 0 || w.Due:
		return ""
	case !f.WantsEntry(): // Without another reason, the built-in signal has ended.
		return cmp.Or(f.WantWhy, reason.LongWithdrawn)
	case f.DeniedUntil > 0:
		return reason.ApprovalDenied
	}
	return cmp.Or(f.Decisive(t.Blocked), reason.Kernel)
}

// delaysBuy reports whether the tick can't buy for a reason that usually passes within seconds.
func (t *tickContext) delaysBuy() bool {
	s := t.before
	trades := s.Holds() || t.Action != nil || unresolved(s, t.o)
	kernelResets := t.Blocked == reason.NonceSet || s.StoppedOut.Reason != "" || s.ResetsAfterUnfilledBuy()
	return t.o.TransientFault || trades || kernelResets
}
