package audit

import (
	"errors"
	"fmt"
)

// This file checks orders against the signals that asked for them: the amount, the price and the expiry
// of a long, and the share to hold behind the sale of a part.

// maxParts is the most parts that may be offered of one position.
const maxParts = 16

// isPart reports whether a sell leaves a position on purpose, for the strategy or for the owner.
func (o *order) isPart() bool { return o.Why == "ScaleOut" || o.Why == "Reduce" }

// signal is a strategy's proposal.
type signal struct {
	ID, Want            string
	Amount, Below, Hold number
	ValidMS             int64 `json:"valid_ms"`
}

// signals is what the audit remembers of the strategy.
type signals struct {
	// entry is the last long or flat that counted, at the Unix time entryMS. It is zero if none is known.
	entry   signal
	entryMS int64
	// requested is the long that opened the last request for approval. A later long does not change its terms.
	requested signal
	// hold is the lowest share that was asked for since the buy, or 0. bought is the position's largest
	// quantity, and parts counts its parts.
	hold, bought number
	parts        int
}

// noteSignals remembers the signals of a tick at the Unix time ms.
func (a *Auditor) noteSignals(t *tickRecord, ms int64) {
	s := &a.signals
	if t.Facts.Want == "" { // the built-in signal decides
		s.entry = signal{}
	}
	for _, each := range append(t.Obs.Pushed, t.Obs.Proposal) {
		s.lowerHold(each.Hold)
		// A long that is tried again has no ID, and counts beside a pushed keep.
		counts := each.ID == "" || each.ID == t.Facts.Counted
		if counts && (each.Want == "long" || each.Want == "flat") {
			s.entry = each
			s.entryMS = ms
		}
	}
	switch {
	case t.Facts.Approved != "":
		s.entry.Amount = s.requested.Amount
		s.entry.Below = s.requested.Below
	case t.Request != nil && t.Request.ID == t.Obs.RequestID:
		s.requested = s.entry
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
	expires := a.signals.entryMS + long.ValidMS
	a.signals = signals{}
	switch {
	case long.Want == "flat":
		return errors.New("act: expected no buy after a flat, found one")
	case long.Amount.positive() && cost.above(long.Amount):
		return atMost("the buy's cost", cost, "the long's amount", long.Amount)
	case long.Below.isZero():
		return nil
	case ms >= expires:
		return fmt.Errorf("act: expected no buy after the long expired at %d, found one at %d", expires, ms)
	}
	return atMost("act.ref", o.Ref, "the price that the long waited for", long.Below)
}

// checkPart checks that a signal or a command has asked for a sell that is no exit.
func (a *Auditor) checkPart(o *order) error {
	s := &a.signals
	s.parts++
	switch {
	case s.hold.isZero():
		return errors.New("act: expected no sell without an exit or a share to hold, found one")
	case s.parts > maxParts:
		return fmt.Errorf("act: expected at most %d parts of a position, found %d", maxParts, s.parts)
	}
	rest := a.own.Position.Qty.sub(o.Qty)
	// The position may have lost a rounding shortfall since its buy.
	least := s.bought.sub(a.own.Precision.dust()).mul(s.hold)
	return atLeast("the position after a part", rest, "the share to hold", least)
}
