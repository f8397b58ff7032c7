package audit

import "github.com/taudaemon/taudaemon/daemon/ledger"

// This file lists the amounts that come from the owner, beside the prices that the ledger records. They
// don't fail the audit, because coins that went missing are honestly written off at an earlier price.

// StatementKind is the way in which the owner has changed the books.
type StatementKind string

// The kinds of statements.
const (
	// WriteOff takes coins out of the position without a sale.
	WriteOff StatementKind = "write-off"
	// ManualResolution gives the result of an order that the venue could not report.
	ManualResolution StatementKind = "manual-resolution"
	// ManualSale books a sale that the owner made at the venue. No price band limits it.
	ManualSale StatementKind = "manual-sale"
	// OpeningBalances replace all the books, as after a lost ledger.
	OpeningBalances StatementKind = "opening-balances"
)

// Statement is a change of the books that no decision of the agent has led to.
type Statement struct {
	// Seq is the record's sequence number, and MS its Unix time.
	Seq  uint64        `json:"seq"`
	MS   int64         `json:"ms"`
	Kind StatementKind `json:"kind"`
	// Side is that of a manually resolved order.
	Side string `json:"side,omitempty"`
	// Qty and Price are the coins that the record books, and their average price. They are empty if it books none.
	Qty   string `json:"qty,omitempty"`
	Price string `json:"price,omitempty"`
	// Before and After are the nearest recorded prices. Each is nil if the ledger has none.
	Before *Price `json:"price_before,omitempty"`
	After  *Price `json:"price_after,omitempty"`
}

// Price is a market price in quote units, which was recorded at the Unix time MS.
type Price struct {
	Price string `json:"price"`
	MS    int64  `json:"ms"`
}

// recordedPrice is the price that a tick or a step has used, with the quotes behind it.
type recordedPrice struct {
	used   number
	quotes reading
	ms     int64
}

// noteStatement adds a statement that books these fills.
func (a *Auditor) noteStatement(rec *ledger.Record, kind StatementKind, side string, fills ...fill) {
	s := Statement{Seq: rec.Seq, MS: rec.UnixMilli, Kind: kind, Side: side, Before: a.lastPrice()}
	var qty, value number
	for _, f := range fills {
		qty = qty.add(f.Qty)
		value = value.add(f.Qty.mul(f.Px))
	}
	if qty.positive() {
		s.Qty = qty.String()
		s.Price = value.div(qty).String()
	}
	a.report.Statements = append(a.report.Statements, s)
}

// notePrice remembers the price of a record, unless it is 0.
func (a *Auditor) notePrice(rec *ledger.Record, used number, quotes reading) {
	if !used.positive() {
		return
	}
	a.price = recordedPrice{used, quotes, rec.UnixMilli}
	for ; a.awaitsPrice(); a.priced++ {
		a.report.Statements[a.priced].After = a.lastPrice()
	}
}

// awaitsPrice reports whether a statement lacks the price after it.
func (a *Auditor) awaitsPrice() bool { return a.priced < len(a.report.Statements) }

// lastPrice returns the last recorded price, or nil. It is never above that record's own quotes, which
// a record that is not replayed could otherwise contradict.
func (a *Auditor) lastPrice() *Price {
	price := a.price.used
	if !price.positive() {
		return nil
	}
	if market := a.settings.market(a.price.quotes); market.positive() {
		price = lower(price, market)
	}
	return &Price{Price: price.String(), MS: a.price.ms}
}
