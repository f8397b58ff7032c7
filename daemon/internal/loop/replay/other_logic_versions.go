package replay

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/records"
)

// This file reads the records of another logic version. Nothing is recomputed: the state is taken
// from the books that those records contain. See core.Books. Besides the books, every version keeps
// the format of the members that this file and Replayer.track read.

// Follows reports whether the records since the last boot have another logic version, so that their
// books are trusted instead of recomputed.
func (r *Replayer) Follows() bool { return r.Boot != nil && r.isOtherVersion(r.Boot) }

func (r *Replayer) isOtherVersion(b *core.Boot) bool {
	return b.LogicVersion != core.LogicVersion || r.FollowAll
}

// follow applies a record of another logic version.
func (r *Replayer) follow(raw *ledger.Record) error {
	rec, err := r.decoder.Take(raw)
	if err != nil {
		return err
	}
	r.converted = rec.Converted()
	if rec.Kind == ledger.KindSnapshot {
		return r.followSnapshot(rec)
	}
	before := r.State
	if rec.Kind == ledger.KindTick {
		if err := r.followTick(raw); err != nil {
			return err
		}
	}
	books := rec.Derived()
	if books == nil {
		books, err = rec.Books()
		if err != nil {
			return &DivergedError{rec.Seq, "books", "books that can be read", err.Error()}
		}
	}
	if books != nil {
		r.followBooks(rec, books)
	}
	r.State.Resolved, err = resolvedAfter(&before, rec)
	if errors.Is(err, records.ErrOtherFormat) { // The books hold without it, and a start must not fail for a fee.
		r.State.Resolved = carried(before.Resolved)
	} else if err != nil {
		return err
	}
	if rec.Derived() == nil {
		return nil
	}
	return r.deriveWords(rec, &before)
}

func (r *Replayer) followBooks(rec *records.Record, books *core.Books) {
	before := r.State
	r.setBooks(books, before.Strategy.Seen)
	r.State.Journal = before.Journal
	r.State.NoteEvents(&before, rec.MS)
	// The books in this record replace those of a ledger that was lost with its volume.
	if r.Opened {
		r.State.Journal = rules.Incomplete(rec.MS)
	}
	r.State = r.State.Named(rec.Seq, rec.OrderID()).Authorized(rec.Seq)
}

// resolvedAfter returns State.Resolved after a record, because the books don't list those orders. Without
// them, an estimated cost would stand for ever, and a restore would book a manually resolved sale again.
func resolvedAfter(before *core.State, rec *records.Record) ([]core.ResolvedOrder, error) {
	switch rec.Kind {
	case ledger.KindOutcome:
		out, err := records.As[core.Outcome](rec)
		if err != nil || !out.Estimated && out.Resolution == nil {
			return carried(before.Resolved), err
		}
		// If today's rules can't book the outcome, next is the state before it, and an estimate stands.
		next, _ := core.ApplyOutcome(*before, out)
		return carried(next.Resolved), nil
	case ledger.KindCommand:
		var c struct {
			Correction struct{ ID string }
			Opening    *struct{}
		}
		err := rec.Decode(&c)
		// Adopted books may have any correction already.
		corrected := func(order core.ResolvedOrder) bool { return order.ID == c.Correction.ID || c.Opening != nil }
		return slices.DeleteFunc(carried(before.Resolved), corrected), err
	}
	return carried(before.Resolved), nil
}

// carried returns a copy of another version's resolved orders, in which no manual resolution awaits the
// venue's report. The books may have the correction from that report already.
func carried(orders []core.ResolvedOrder) (all []core.ResolvedOrder) {
	for _, order := range orders {
		order.Verified = !order.Estimated
		all = append(all, order)
	}
	return all
}

// followSnapshot reads the books, the resolved orders and the journal of past trades from a snapshot of
// another logic version. If the snapshot has no journal, the trades before it are unknown.
func (r *Replayer) followSnapshot(rec *records.Record) error {
	var snapshot struct {
		State struct {
			core.Books
			Journal  *rules.Journal
			Request  *requestInAnyVersion
			Resolved []core.ResolvedOrder
		}
	}
	if err := json.Unmarshal(rec.Body, &snapshot); err != nil {
		return fmt.Errorf("record %d: %s: %w", rec.Seq, rec.Kind, err)
	}
	state := &snapshot.State
	r.setBooks(&state.Books, state.Strategy.Seen)
	// Nothing may carry over from earlier records, because a start reads none of them.
	r.State.RegularMS = state.RegularMS
	r.State.Request = state.Request.current()
	r.State.Resolved = carried(state.Resolved)
	switch {
	case state.Journal != nil:
		r.State.Journal = *state.Journal
	case state.Tick > 0:
		r.State.Journal = rules.Incomplete(rec.MS)
	}
	return nil
}

// requestInAnyVersion is as much of a request for approval as is needed to announce that a boot has
// dropped it.
type requestInAnyVersion struct {
	ID      string
	Qty     fixed.Value
	Expires int64
}

// current returns the request in this version's form. r may be nil.
func (r *requestInAnyVersion) current() *core.BuyRequest {
	if r == nil {
		return nil
	}
	return &core.BuyRequest{ID: r.ID, Qty: r.Qty, Expires: r.Expires}
}

// followTick applies what a tick changes even if its record has no books: its number, time, price and
// equity, its request for approval, and the IDs of the proposals that must not count twice.
func (r *Replayer) followTick(rec *ledger.Record) error {
	var t struct {
		Tick uint64
		Obs  struct {
			Extra  bool
			Pushed []struct{ ID string }
		}
		Facts   struct{ Price, Equity fixed.Value }
		Request *requestInAnyVersion
	}
	if err := decode(rec, &t); err != nil {
		return err
	}
	r.State.Tick = t.Tick
	if !t.Obs.Extra {
		r.State.RegularMS = rec.UnixMilli
	}
	r.State.Request = t.Request.current()
	r.State.LastPrice = t.Facts.Price
	r.State.DayStart.Last = t.Facts.Equity
	for _, proposal := range t.Obs.Pushed {
		r.State.Strategy.See(proposal.ID)
	}
	return nil
}

// setBooks replaces the state with books from a record of the current boot. seen holds the proposal
// digests to keep for deduplication.
func (r *Replayer) setBooks(books *core.Books, seen []string) {
	before := r.State
	r.State = core.StateOf(books)
	r.State.RegularMS = cmp.Or(books.RegularMS, before.RegularMS) // not every version's books have it
	r.State.Request = before.Request
	r.State.Strategy.Seen = seen
	r.State.Config = r.Boot.Config
	r.State.IntervalMS = r.Boot.IntervalMS
	for i, spec := range r.Boot.Specs {
		r.State.Specs[i] = spec.Digest
	}
}

// bootInvariants holds the values that no boot of any version may change. Cash, peak equity and the
// day's baseline are relative to the capital, because a change of capital moves them all by the
// same amount.
type bootInvariants struct {
	Position                               core.Position
	Order, Fallback, Halted                string
	Gain, Peak, DayStart, Realized, Burned fixed.Value
	Quarantine                             core.Quarantine
	Flattened                              bool
}

func bootInvariantsOf(s *core.State) bootInvariants {
	c := bootInvariants{
		Position:   s.Position,
		Halted:     s.Halted,
		Quarantine: s.Quarantine,
		Flattened:  s.Latch.Flattened,
		Realized:   s.RealizedPnL,
		Burned:     s.Burned,
		Gain:       s.Cash - s.Capital,
		Peak:       s.Peak - s.Capital,
		DayStart:   s.DayStart.Equity - s.Capital,
	}
	// The count of clean ticks is ignored, because it changes without new books being written.
	c.Quarantine.Clean = 0
	// These are no money, and another version may not know them.
	c.Position.ExtraTicks = 0
	c.Position.SkippedTicks = 0
	c.Position.Missing = core.Shortfall{}
	c.Position.StopRetryGap = 0
	if s.Open != nil {
		c.Order = s.Open.ID
	}
	if s.Fallback != nil {
		c.Fallback = s.Fallback.ID
	}
	return c
}

// checkOpeningBooks returns an error if the books in a boot record differ from closing, the books just
// before that boot.
func (r *Replayer) checkOpeningBooks(boot *ledger.Record, closing bootInvariants) error {
	opening := bootInvariantsOf(&r.State)
	if r.afterConverted { // The releases in between did not know the old name of a flatten, and dropped it.
		closing.Flattened = opening.Flattened
	}
	if opening != closing {
		return &DivergedError{boot.Seq, "opening books", fmt.Sprintf("%+v", closing), fmt.Sprintf("%+v", opening)}
	}
	return nil
}
