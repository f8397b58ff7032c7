package trades

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/records"
)

// BacktestBootID is the boot ID of a backtest's ledger.
const BacktestBootID = "backtest"

// Reader gives the records of a ledger to its Journal. The zero value starts at an empty ledger.
type Reader struct {
	Journal
	// Skipped explains missing records to the user. The default names retention or a restore.
	Skipped string
	// State has the newest books, and nothing else.
	State core.State

	boot *core.Boot
	next uint64
}

// Read is [ReadPeriod] for all the records that the ledger still has.
func Read(ctx context.Context, dir string) (*List, error) {
	return ReadPeriod(ctx, dir, records.Period{})
}

// Take reads the next record. Records that were left out, or that it could not read, count as
// missing.
func (r *Reader) Take(rec *records.Record) error {
	if rec.Seq > r.next {
		why := cmp.Or(r.Skipped, "were deleted by retention, or left out by a restore")
		r.Gap(fmt.Sprintf("records %d to %d %s", r.next, rec.Seq-1, why))
	}
	r.next = rec.Seq + 1
	err := r.take(rec)
	if err == nil && r.err != nil {
		err = fmt.Errorf("record %d: %s: %w", rec.Seq, rec.Kind, r.err)
	}
	if err != nil {
		r.Gap("a record could not be read")
	}
	return err
}

// Current reports whether State follows from the records so far, with no gap since.
func (r *Reader) Current() bool { return r.gap == "" }

func (r *Reader) take(rec *records.Record) error {
	r.boot = cmp.Or(rec.Boot(), r.boot)
	books, err := rec.Books()
	if err != nil {
		return err
	}
	switch rec.Kind {
	case ledger.KindOutcome:
		return r.outcome(rec, books)
	case ledger.KindCommand:
		err = r.noteCommand(rec)
	case ledger.KindTick:
		err = r.tick(rec, books != nil)
	}
	if err != nil {
		return err
	}
	if books != nil {
		r.State = core.StateOf(books)
	}
	return r.change(rec, books != nil)
}

// change gives the Journal a record other than an outcome, which may have stated new books. A correction that
// only moves an amount between a price and a fee states none.
func (r *Reader) change(rec *records.Record, newBooks bool) error {
	var correction *core.Correction
	if rec.Kind == ledger.KindCommand {
		var c struct{ Correction *core.Correction }
		if err := decodeMoney(rec, &c); err != nil {
			return err
		}
		correction = c.Correction
	}
	switch corrects := correction != nil && correction.Reported.Qty > 0; {
	case corrects && (newBooks || r.Current()):
		r.Correct(rec.MS, correction, new(BooksOf(&r.State)))
	case newBooks:
		r.Change(rec.MS, new(BooksOf(&r.State)))
	}
	return nil
}

// tick reads the strategy's reasons from a tick record, and whether the open trade is unwatched. Few ticks
// have either, and the others are not decoded. The search begins at a rare letter, which is much faster.
func (r *Reader) tick(rec *records.Record, newBooks bool) error {
	mayRequest := rec.OtherRelease() || rec.Boot() == nil || rec.Boot().Params.Approval.Required()
	decides := newBooks || mayRequest && bytes.Contains(rec.Body, []byte(`quest":{`))
	hasGap := r.open != nil && !r.open.Unwatched && bytes.Contains(rec.Body, []byte(`gap":`))
	if !decides && !hasGap {
		return nil
	}
	t, err := rec.Glance()
	if errors.Is(err, records.ErrOtherFormat) { // The books don't depend on a tick's other members.
		r.whys = whys{}
		return nil
	}
	if err != nil {
		return err
	}
	if hasGap {
		r.noteUnwatched(t)
	}
	if decides {
		r.Decided(t)
	}
	return nil
}

// noteCommand marks a gap in the trades if a command record, such as a restore, shows that the
// ledger lacks orders.
func (r *Reader) noteCommand(rec *records.Record) error {
	var c struct {
		Unrecorded       bool
		Restore, Opening json.RawMessage
	}
	err := decodeMoney(rec, &c)
	switch {
	case c.Opening != nil:
		r.Gap("the books were taken from the last report of a lost ledger")
	case c.Restore != nil:
		r.Gap("the ledger was restored from a backup, and lacks any later orders")
	case c.Unrecorded:
		r.Gap("the venue has an order that the ledger lacks")
	}
	return err
}

// decodeMoney decodes a record that moves money. No other type is forgiven there, in any release, because
// an empty member would give wrong figures.
func decodeMoney(rec *records.Record, into any) error {
	if err := json.Unmarshal(rec.Body, into); err != nil {
		return fmt.Errorf("record %d: %s: %w", rec.Seq, rec.Kind, err)
	}
	return nil
}

func (r *Reader) outcome(rec *records.Record, books *core.Books) error {
	var out core.Outcome
	if err := decodeMoney(rec, &out); err != nil {
		return err
	}
	var order core.Intent
	if exit := r.State.Fallback; exit != nil && exit.ID == out.ID {
		order.Action = exit.Action()
	} else if r.State.Open != nil {
		order = *r.State.Open
	}
	switch {
	case books != nil:
		r.State = core.StateOf(books)
	case r.gap != "":
		return nil // there is nothing to apply it to
	default:
		return fmt.Errorf("record %d: expected the books in an outcome, found none", rec.Seq)
	}
	r.Outcome(rec.MS, &order, &out, new(BooksOf(&r.State)))
	return nil
}
