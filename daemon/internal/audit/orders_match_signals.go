package audit

import (
	"errors"
	"fmt"
)

// This file checks orders against the signals that asked for them: the amount, the price and the expiry
// of a long, and the share to hold behind a partial exit.

// maxPartialExits is the most partial exits that may be tried for one position.
const maxPartialExits = 16

// pushedLifeMS is the time from its arrival within which a pushed long without a price must buy, unless
// the owner approves it.
const pushedLifeMS = 5 * 60_000

// isPartialExit reports whether a sell leaves a position on purpose, for the strategy or for the owner.
func (o *order) isPartialExit() bool { return o.Why == "ScaleOut" || o.Why == "Reduce" }

// signal is a strategy's proposal.
type signal struct {
	ID, Want            string
	Amount, Below, Hold number
	ValidMS             int64 `json:"valid_ms"`
	AgeMS               int64 `json:"age"`
}

// signals is what the audit remembers of the strategy.
type signals struct {
	// entry is the last long or flat that counted, which arrived at the Unix time entryMS. It is zero if
	// none is known. It outlasts its buy, which may be tried again.
	entry   signal
	entryMS int64
	// approved is true if the last tick has used an approval.
	approved bool
	// hold is the lowest share that was asked for since the buy, or 0. bought is the position's largest
	// quantity, and partialExits counts its partial exits.
	hold, bought number
	partialExits int
}

// noteSignals remembers the signals of a tick at the Unix time ms.
func (a *Auditor) noteSignals(t *tickRecord, ms int64) {
	s := &a.signals
	if t.Facts.Want == "" { // the built-in signal decides
		s.entry = signal{}
	}
	s.approved = t.Facts.Approved != ""
	for _, each := range append(t.Obs.Pushed, t.Obs.Proposal) {
		s.lowerHold(each.Hold)
		// A long that waits for the result of an open buy need not be the one that counted for the position.
		beginsWait := each.ID == t.Facts.Waiting.ID && each.ID != s.entry.ID
		counts := each.ID == "" || each.ID == t.Facts.Counted || beginsWait
		if counts && (each.Want == "long" || each.Want == "flat") {
			s.entry = each
			s.entryMS = ms - each.AgeMS
		}
	}
}

func (s *signals) lowerHold(share number) {
	if share.positive() && (s.hold.isZero() || share.below(s.hold)) {
		s.hold = share
	}
}

// checkEntry checks a buy at the Unix time ms against the long that asked for it, and begins its position.
func (a *Auditor) checkEntry(o *order, cost number, ms int64) error {
	long := a.signals.entry
	arrived := a.signals.entryMS
	expires := arrived + long.ValidMS
	pushed := long.ID != "" && !a.signals.approved
	a.signals = signals{entry: long, entryMS: arrived}
	switch {
	case a.version < newestLongSince:
		return nil
	case long.Want == "flat":
		return errors.New("act: expected no buy after a flat, found one")
	case long.Amount.positive() && cost.above(long.Amount):
		return atMost("the buy's cost", cost, "the long's amount", long.Amount)
	case long.Below.isZero() && pushed && ms >= arrived+pushedLifeMS:
		return fmt.Errorf("act: expected no buy 5 minutes after the long arrived at %d, found one at %d", arrived, ms)
	case long.Below.isZero():
		return nil
	case ms >= expires:
		return fmt.Errorf("act: expected no buy after the long expired at %d, found one at %d", expires, ms)
	}
	return atMost("act.ref", o.Ref, "the price that the long waited for", long.Below)
}

// checkPartialExit checks that a signal or a command has asked for a sell that is no full exit.
func (a *Auditor) checkPartialExit(o *order) error {
	s := &a.signals
	s.partialExits++
	switch {
	case s.hold.isZero():
		return errors.New("act: expected no sell without an exit or a share to hold, found one")
	case s.partialExits > maxPartialExits:
		return fmt.Errorf("act: expected at most %d partial exits of a position, found %d",
			maxPartialExits, s.partialExits)
	}
	rest := a.own.Position.Qty.sub(o.Qty)
	// The position may have lost a rounding shortfall since its buy.
	least := s.bought.sub(a.own.Precision.dust()).mul(s.hold)
	return atLeast("the position after a partial exit", rest, "the share to hold", least)
}
