package audit

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// This file checks the changes of an exchange stop. A tick or a step records the order's next
// terms, and an outcome repeats them once the exchange has confirmed them. Terms with a trigger
// move the stop. Terms without one turn it into the sale.

// recovered is the reason of terms that the exchange has shown, and whose record was lost.
const recovered = "Recovered"

// stopRequest is what a tick or a step asks of the open order.
type stopRequest struct {
	Exit, Cancel string
	Change       *order
}

// requestChange notes a record's cancel. It checks a change as strictly as the order that would
// otherwise follow that cancel. price is the market price that the record has used.
func (a *Auditor) requestChange(rec *ledger.Record, r stopRequest, price number, prices reading) error {
	a.noteCancel(r.Cancel)
	next := r.Change
	stop := a.own.Open
	switch held := a.own.Position.Qty; {
	case next == nil:
		return nil
	case !stop.isStop() || stop.ID != r.Cancel:
		return fmt.Errorf("change: expected the exchange stop's ID in cancel, found %.40q", r.Cancel)
	case next.Side != sell || next.Qty.compare(held) != 0 || stop.Qty.compare(held) != 0:
		return fmt.Errorf("change: expected a sell of the position of %s, found a %.20s of %s for a stop of %s",
			held, next.Side, next.Qty, stop.Qty)
	case !next.isStop() && r.Exit == "":
		return errors.New("change: expected no sale without an exit, found one")
	}
	var wrongTrigger error
	if next.isStop() {
		wrongTrigger = a.checkNewStop(next, price)
	}
	if err := cmp.Or(wrongTrigger, a.checkSell(next, prices)); err != nil {
		return fmt.Errorf("change, as an order: %w", err)
	}
	next.recorded = new(a.price)
	next.submittedMS = rec.UnixMilli
	stop.Stop.Next = next
	return nil
}

// applyChange gives the order o the terms that an outcome states as changed, if it states any.
func (a *Auditor) applyChange(rec *ledger.Record, o *order, out *outcomeRecord) error {
	terms := out.Changed
	switch {
	case terms == nil:
		return nil
	case !o.isStop():
		return errors.New("changed: expected it only for an exchange stop, found another order")
	case terms.hasTermsOf(o.Stop.Next):
		terms = o.Stop.Next
	case terms.Why != recovered:
		return fmt.Errorf("changed: expected the terms last recorded, which are %s, found %s",
			o.Stop.Next.describe(), terms.describe())
	case !o.inherited:
		return errors.New("changed: expected recovered terms only during the reconciliation after a boot, " +
			"found them later")
	case terms.Best.compare(o.Best) != 0: // The limit can't be checked, because its prices were lost too.
		return fmt.Errorf("changed.best: expected the stop's price band of %s, found %s", o.Best, terms.Best)
	}
	o.Limit = terms.Limit
	o.Ref = terms.Ref
	o.Best = terms.Best
	o.Why = terms.Why
	o.Forced = terms.Forced
	o.recorded = terms.recorded
	o.Stop.Next = nil
	if terms.isStop() {
		o.Trigger = terms.Trigger
		return nil
	}
	o.Stop.SellingMS = rec.UnixMilli
	a.trade.sellTried = true
	a.noteSale(o, terms, out)
	return nil
}

// hasTermsOf reports whether o has the terms of other, which may be nil.
func (o *order) hasTermsOf(other *order) bool {
	return other != nil && o.describe() == other.describe()
}

// describe returns all terms of an order that the audit relies on. o may be nil.
func (o *order) describe() string {
	if o == nil {
		return "none"
	}
	return fmt.Sprintf("{side %.20q, qty %s, limit %s, ref %s, trigger %s, best %s, joins_up_to %s, reserve %v, "+
		"forced %t, why %.40q}", o.Side, o.Qty, o.Limit, o.Ref, o.Trigger, o.Best, o.JoinsUpTo, o.Reserve,
		o.Forced, o.Why)
}

// inheritStop notes that a boot has found the open order. A logic version that knows no changes
// drops them from the books.
func (a *Auditor) inheritStop() {
	o := a.own.Open
	if o == nil {
		return
	}
	o.inherited = true
	if a.version < stopChangesSince {
		o.Stop.Next = nil
		o.Stop.SellingMS = 0
	}
}

// compareStop returns an error if the stated books give an exchange stop other terms than its
// records have.
func (a *Auditor) compareStop() error {
	stated := a.stated.Open
	if a.version < stopChangesSince || !stated.isStop() {
		return nil
	}
	own := cmp.Or(a.own.Open, &order{})
	diff := cmp.Or(stated.Trigger.compare(own.Trigger), stated.Limit.compare(own.Limit), stated.Best.compare(own.Best))
	switch {
	case diff != 0:
		return fmt.Errorf("books.open: expected the prices of %s, found %s", own.describe(), stated.describe())
	case stated.Stop.Next.describe() != own.Stop.Next.describe():
		return fmt.Errorf("books.open.stop.next: expected %s, found %s",
			own.Stop.Next.describe(), stated.Stop.Next.describe())
	case stated.Stop.SellingMS != own.Stop.SellingMS:
		return fmt.Errorf("books.open.stop.selling_ms: expected %d, found %d",
			own.Stop.SellingMS, stated.Stop.SellingMS)
	}
	return nil
}
