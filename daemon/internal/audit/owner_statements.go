package audit

import (
	"cmp"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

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
	// UnusualFill is a fill that the venue is said to have reported, but that is more than 2 % better than
	// every recorded price. It would hide a loss as well as a write-off does.
	UnusualFill StatementKind = "unusual-fill"
	// OpeningBalances replace all the books, as after a lost ledger.
	OpeningBalances StatementKind = "opening-balances"
)

// Statement is a change of the books that rests on the owner's word.
type Statement struct {
	Moment
	Kind StatementKind `json:"kind"`
	// Side is that of a manually resolved order, or of an unusual fill.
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
	s := Statement{Moment: momentOf(rec), Kind: kind, Side: side, Before: a.lastPrice()}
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

// unusualFillBps is how much better than the recorded prices a fill may be without being listed.
const unusualFillBps = 200

// noteUnusualFills lists the fills of the order o if one is far better than the prices at its submission.
func (a *Auditor) noteUnusualFills(rec *ledger.Record, o *order, fills []fill) {
	prices := cmp.Or(o.recorded, &a.price).all()
	if o.isStop() && o.Stop.SellingMS == 0 { // A stop fills long after it was placed.
		prices = []number{o.Trigger}
	}
	if len(prices) == 0 || o.ManualSale.Qty.positive() {
		return
	}
	isUnusual := func(f fill) bool {
		if o.Side == buy {
			return f.Px.below(prices[0].lessBps(unusualFillBps))
		}
		return f.Px.above(prices[len(prices)-1].plusBps(unusualFillBps))
	}
	if slices.ContainsFunc(fills, isUnusual) {
		a.noteStatement(rec, UnusualFill, o.Side, fills...)
	}
}

// notePrice remembers the prices of a record, if it has any.
func (a *Auditor) notePrice(rec *ledger.Record, used number, quotes reading) {
	if !used.positive() && !slices.ContainsFunc(quotes.Quotes, quote.hasPrice) {
		return
	}
	a.price = recordedPrice{used, quotes, rec.UnixMilli}
	for ; a.awaitsPrice(); a.priced++ {
		a.report.Statements[a.priced].After = a.lastPrice()
	}
}

// awaitsPrice reports whether a statement lacks the price after it.
func (a *Auditor) awaitsPrice() bool { return a.priced < len(a.report.Statements) }

func (q quote) hasPrice() bool { return q.Err == "" && q.Px.positive() }

// quoted returns the sources' prices in ascending order, whatever their age.
func (p *recordedPrice) quoted() (prices []number) {
	for _, q := range p.quotes.Quotes {
		if q.hasPrice() {
			prices = append(prices, q.Px)
		}
	}
	slices.SortFunc(prices, number.compare)
	return prices
}

// all returns the sources' prices and the venue's bid in ascending order, or else the price that was used.
func (p *recordedPrice) all() []number {
	prices := p.quoted()
	if bid := p.quotes.Bid; bid.positive() {
		prices = append(prices, bid)
	}
	if len(prices) == 0 && p.used.positive() {
		return []number{p.used}
	}
	slices.SortFunc(prices, number.compare)
	return prices
}

// lastPrice returns the last recorded price, or nil. It is never above the median of that record's own
// quotes, which a record that is not replayed could otherwise contradict.
func (a *Auditor) lastPrice() *Price {
	price := a.price.used
	if quoted := a.price.quoted(); len(quoted) > 0 {
		if median := quoted[len(quoted)/2]; !price.positive() || median.below(price) {
			price = median
		}
	}
	if !price.positive() {
		return nil
	}
	return &Price{Price: price.String(), MS: a.price.ms}
}
