package audit

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// Auditor checks the records of one ledger, in order. Only LogicVersion must be set.
type Auditor struct {
	// LogicVersion is the program's own logic version. The audit covers the versions from
	// OldestVersion up to that one, and trusts the books of any other.
	LogicVersion int

	// settings, terms and interval, the time between two ticks, are those of the last boot.
	settings settings
	terms    Terms
	interval time.Duration
	version  int  // the version of the last boot
	follows  bool // the last boot has a version that the audit does not cover
	// versions lists the released logic versions that the ledger has had so far.
	versions []int
	// own are the audit's books, and stated the last ones in the ledger.
	own, stated books
	day         window
	trade       trade
	signals     signals
	manualSales manualSales
	exposure    exposure
	// stopDueTicks counts the consecutive ticks after which the exchange stop had to be placed or moved.
	stopDueTicks int
	// quarantinedSince is the first tick of the last quarantine that was counted.
	quarantinedSince uint64
	// resolved holds the manually resolved orders that the venue may still correct, by ID.
	resolved map[string]*order
	// estimates holds the orders whose estimated cost has not been corrected, by their IDs.
	estimates map[string]estimate
	// lost is true if the current record has booked a loss or a burn.
	lost     bool
	worstDay number
	// worstOpenLoss is that of the report. lowPrice is the lowest price since the books last changed, or 0.
	worstOpenLoss, lowPrice number
	fees                    number
	// price is the last recorded one. The first priced of the report's statements have the price after them.
	price  recordedPrice
	priced int
	report Report
}

// Error is a record that fails the audit.
type Error struct {
	Seq  uint64
	Kind ledger.Kind
	Err  error
}

// Error returns the record, and what was expected and found.
func (e *Error) Error() string {
	return fmt.Sprintf("record %d (%s) fails the audit: %v", e.Seq, e.Kind, e.Err)
}

// Apply checks the next record. An error is an [*Error], and ends the audit.
func (a *Auditor) Apply(rec *ledger.Record) (err error) {
	// Amounts that no agent writes could divide by zero. That is a wrong record, and no incomplete audit.
	defer func() {
		if p := recover(); p != nil {
			err = &Error{rec.Seq, rec.Kind, fmt.Errorf("expected amounts that an agent can write, found others: %v", p)}
		}
	}()
	if err := a.apply(rec); err != nil {
		return &Error{rec.Seq, rec.Kind, err}
	}
	return nil
}

// Resume continues after pruned records, from a snapshot and its boot record. It trusts the snapshot.
func (a *Auditor) Resume(boot, snapshot *ledger.Record) error {
	if err := a.readBoot(boot, snapshot); err != nil {
		return &Error{boot.Seq, boot.Kind, err}
	}
	a.report.Trusted = append(a.report.Trusted, momentOf(snapshot))
	if err := cmp.Or(checkSpelling(snapshot.Line), a.follow(snapshot)); err != nil {
		return &Error{snapshot.Seq, snapshot.Kind, err}
	}
	if !a.follows {
		a.extendTerms(snapshot)
		a.trackExposure(snapshot)
	}
	return nil
}

func (a *Auditor) apply(rec *ledger.Record) error {
	a.passTime(rec)
	switch {
	case rec.Kind == ledger.KindBoot:
		followed := a.follows
		if err := a.readBoot(rec, rec); err != nil {
			return err
		}
		if a.follows != followed {
			a.report.Trusted = append(a.report.Trusted, momentOf(rec))
		}
		// The audit continues from this boot's books. The records before it may have had none, or
		// may have kept them by other rules.
		if followed && !a.follows {
			if err := a.follow(rec); err != nil {
				return err
			}
		}
	case !a.follows && !a.isRecomputed(rec):
		if err := checkSpelling(rec.Line); err != nil {
			return err
		}
	}
	if a.follows {
		return a.follow(rec)
	}
	a.extendTerms(rec)
	if rec.Kind == ledger.KindTick && a.isIdle(rec) {
		return nil
	}
	if rec.Kind != ledger.KindTick && rec.Kind != ledger.KindStep {
		a.stopDueTicks = 0
	}
	a.lost = false
	stated, err := a.book(rec)
	if err != nil {
		return err
	}
	if stated != nil {
		a.stated = *stated
		a.own.Fallback = stated.Fallback
		a.lowPrice = zero
	}
	a.noteQuarantine()
	if err := a.compareBooks(); err != nil {
		return err
	}
	a.signals.bought = higher(a.signals.bought, a.own.Position.Qty)
	a.trackExposure(rec)
	if a.lost {
		a.noteWorstDay(rec)
		return a.checkAmounts(momentOf(rec))
	}
	return nil
}

// isIdle reports whether a tick has nothing to audit, which saves decoding most of a ledger.
func (a *Auditor) isIdle(tick *ledger.Record) bool {
	has := func(member string) bool { return bytes.Contains(tick.Line, []byte(`"`+member+`":`)) }
	busy := a.own.Position.Qty.positive() || a.day.changesAt(tick.UnixMilli) || a.awaitsPrice()
	busy = busy || !bytes.Contains(tick.Line, []byte(`"position":"0"`))
	return !busy && !has("books") && !has("act") && !has("verified") && !has("request")
}

// book applies a record to the audit's books. It returns the books that the record states, or nil.
func (a *Auditor) book(rec *ledger.Record) (*books, error) {
	switch rec.Kind {
	case ledger.KindTick:
		return decodeAnd(rec, a.tick)
	case ledger.KindStep:
		return decodeAnd(rec, a.step)
	case ledger.KindOutcome:
		return decodeAnd(rec, a.outcome)
	case ledger.KindCommand:
		return decodeAnd(rec, a.command)
	case ledger.KindShutdown:
		return decodeAnd(rec, a.shutdown)
	case ledger.KindBoot:
		// A change of capital is neither a gain nor a loss.
		a.own.Cash = a.own.Cash.add(a.settings.Capital).sub(a.own.Capital)
		a.own.Capital = a.settings.Capital
		a.inheritStop()
	}
	return statedBooks(rec)
}

func decodeAnd[T any](rec *ledger.Record, book func(*ledger.Record, *T) (*books, error)) (*books, error) {
	var body T
	if err := json.Unmarshal(rec.Line, &body); err != nil {
		return nil, err
	}
	return book(rec, &body)
}

// statedBooks returns the books in a record of any logic version, or nil.
func statedBooks(rec *ledger.Record) (*books, error) {
	if rec.Kind == ledger.KindSnapshot {
		var snapshot struct{ State *books }
		err := json.Unmarshal(rec.Line, &snapshot)
		return snapshot.State, err
	}
	var body struct{ Books *books }
	err := json.Unmarshal(rec.Line, &body)
	return body.Books, err
}

// readBoot reads a boot record, whose terms apply from the record first on. The boot record of a version
// that the audit does not cover may have any format.
func (a *Auditor) readBoot(boot, first *ledger.Record) error {
	var version struct{ Rules int }
	if err := json.Unmarshal(boot.Line, &version); err != nil {
		return err
	}
	before := a.version
	a.useVersion(boot, version.Rules)
	if a.follows {
		return nil
	}
	var body bootRecord
	if err := cmp.Or(checkSpelling(boot.Line), json.Unmarshal(boot.Line, &body)); err != nil {
		return err
	}
	terms, err := body.terms()
	if err != nil {
		return err
	}
	a.settings = body.Params
	a.terms = terms
	a.interval = time.Duration(body.IntervalMS) * time.Millisecond
	a.beginTerms(first, &terms, before)
	return nil
}

// follow adopts the books in a record, if it has any, without checking them.
func (a *Auditor) follow(rec *ledger.Record) error {
	// The prices of this record and of pruned ones are unknown, so no older or later price is the nearest.
	a.price = recordedPrice{}
	a.priced = len(a.report.Statements)
	a.endExposure()
	stated, err := statedBooks(rec)
	if err == nil && stated != nil {
		a.adopt(rec, stated)
	}
	return err
}

// adopt replaces the audit's books with b, which rec states.
func (a *Auditor) adopt(rec *ledger.Record, b *books) {
	a.endExposure()
	a.own = *b
	a.stated = *b
	if b.Open != nil {
		b.Open.ID = cmp.Or(b.Open.ID, b.Open.idIn(rec, a.version))
		b.Open.inherited = true // The records since the last boot may be unknown.
		if b.Open.Stop.SellingMS == 0 {
			b.Open.submittedMS = rec.UnixMilli
		}
	}
	a.day = window{losses: withoutZeros(b.Losses)}
	a.manualSales.unbooked = nil // these books may be from before a sale
	a.resolved = map[string]*order{}
	a.estimates = map[string]estimate{}
	for _, r := range b.Resolved {
		if r.Estimated {
			r.Action.Booked = r.Booked
			a.estimates[r.ID] = estimate{&r.Action, r.EntryTick}
		} else if !r.Verified {
			a.resolved[r.ID] = &order{Side: r.Action.Side, Booked: r.Booked}
		}
	}
	a.trade = trade{settings: a.settings, sellTried: true, unseen: true}
	a.signals = signals{hold: b.Strategy.ScaleOut.Hold, bought: b.Strategy.ScaleOut.Bought}
	a.signals.lowerHold(b.Strategy.ScaleOut.Asked)
	a.stopDueTicks = 0
	a.lowPrice = zero
}

// orderIDMark replaces the first digits of every client order ID.
const orderIDMark = "7a0dae"

// idIn returns the client order ID of the intent in a record of that logic version.
func (o *order) idIn(rec *ledger.Record, version int) string {
	id := hex.EncodeToString(rec.Leaf[:16])
	if version >= markedOrderIDsSince {
		id = orderIDMark + id[len(orderIDMark):]
	}
	return id[:max(len(id)-len(o.Tag), 0)] + o.Tag
}

// compareBooks returns an error unless the stated books are the audit's.
func (a *Auditor) compareBooks() error {
	own := &a.own
	stated := &a.stated
	if a.version < unrecordedLossesSince { // A rollback forgets them.
		own.Unrecorded.Counted = zero
	}
	for _, c := range []struct {
		name        string
		own, stated number
	}{
		{"capital", own.Capital, stated.Capital},
		{"cash", own.Cash, stated.Cash},
		{"position.qty", own.Position.Qty, stated.Position.Qty},
		{"position.cost", own.Position.Cost, stated.Position.Cost},
		{"position.entry", own.Position.Entry, stated.Position.Entry},
		{"position.reserve.amount", own.Position.Reserve.Amount, stated.Position.Reserve.Amount},
		{"remainder", own.Remainder, stated.Remainder},
		{"realized_pnl", own.RealizedPnL, stated.RealizedPnL},
		{"trade_pnl", own.TradePnL, stated.TradePnL},
		{"burned", own.Burned, stated.Burned},
		{"unrecorded_losses.counted", own.Unrecorded.Counted, stated.Unrecorded.Counted},
	} {
		if c.own.compare(c.stated) != 0 {
			return fmt.Errorf("books.%s: expected %s, found %s", c.name, c.own, c.stated)
		}
	}
	if err := stated.Position.Reserve.reliesOn(own.Position.Reserve); err != nil {
		return fmt.Errorf("books.position.%w", err)
	}
	return cmp.Or(a.day.compare(withoutZeros(stated.Losses)), a.compareStop(), a.compareLostBuys())
}
