package history

import (
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file follows a pushed flat or share to the end of its sale. The sell may be ordered after
// the proposal's tick, if the exchange stop must be cancelled first, and a sale may take several
// orders.

// sale is the sale that pushed proposals have asked for. It is zero if none is under way.
type sale struct {
	// ids are those of the proposals. hold is the share to hold, or 0 for a flat.
	ids  []string
	hold fixed.Value
	// total sums up the sale's orders, and is nil before the first. seq is the record of the latest one.
	total *Order
	seq   uint64
	// stopID is set if the latest order is the exchange stop, changed into the sale.
	stopID string
}

// followSale begins, continues or ends the sale at t, the newest tick, whose record has the number seq.
func (l *Log) followSale(seq uint64, t *core.Tick) {
	for _, p := range l.ticks[len(l.ticks)-1].Proposals {
		if p.Outcome != ExitPending {
			continue
		}
		if l.sale.total != nil && l.sale.hold != p.Hold { // The earlier share has had its orders.
			l.endSale(Decision{})
		}
		l.sale.ids = append(l.sale.ids, p.ID)
		l.sale.hold = p.Hold
	}
	switch part := t.Facts.PartialExit; {
	case l.sale.ids == nil:
	case t.Act != nil && t.Act.Side == core.Sell:
		l.orderSale(seq, "", t.Act)
	case t.Change != nil:
		l.orderSale(seq, t.Cancel, t.Change)
	case t.Position == 0 && t.Obs.Unresolved == nil:
		l.endSale(Decision{Outcome: NoChange, Message: "no position was left to sell"})
	case t.Exit == "" && part.Denied != "" && part.KeepShare == l.sale.hold:
		l.endSale(denial(part.Denied))
	}
}

// orderSale adds a sell, whose record has the number seq, if it serves the sale. stopID is that
// of the exchange stop that gets the sell's terms, or "" for a new order.
func (l *Log) orderSale(seq uint64, stopID string, sell *core.Action) {
	s := &l.sale
	if s.ids == nil || sell.Trigger > 0 || s.hold > 0 && !sell.IsPartialExit() {
		return
	}
	next := orderOf(sell)
	if s.total != nil {
		next.Quantity = s.total.Quantity
		next.Fills = s.total.Fills
		next.Fee = s.total.Fee
	}
	s.seq = seq
	s.stopID = stopID
	l.showSale(next, true)
}

// followSaleOutcome adds an outcome to the sale, and ends the sale if nothing is left to sell.
func (l *Log) followSaleOutcome(o *core.Outcome, books *core.Books) {
	s := &l.sale
	changed := s.stopID != "" && s.stopID == o.ID && !o.Stop // A stop whose change has failed is not the sale.
	own := s.total != nil && (s.seq == o.Intent || changed) && o.Side == core.Sell
	if own {
		l.showSale(s.total.with(o, books), true)
	}
	flat := books != nil && books.Position.Qty == 0 && books.Open == nil
	switch {
	case flat && o.Side == core.Buy:
		l.endSale(Decision{Outcome: NoChange, Message: "the open buy ended without a fill"})
	case flat, own && s.hold > 0 && o.Result == core.Filled:
		l.endSale(Decision{Outcome: NoChange, Message: "another order sold the position first"})
	}
}

// showSale gives the proposals of the sale its total. continues is true if further orders may follow.
func (l *Log) showSale(total *Order, continues bool) {
	l.sale.total = total
	for _, id := range l.sale.ids {
		l.decide(id, Decision{Outcome: Ordered, Sale: total, Continues: continues})
	}
}

// endSale ends the sale. If it has had no order, its proposals get the decision withoutOrder.
func (l *Log) endSale(withoutOrder Decision) {
	if l.sale.total != nil {
		l.showSale(l.sale.total, false)
	} else {
		for _, id := range l.sale.ids {
			l.decide(id, withoutOrder)
		}
	}
	l.sale = sale{}
}
