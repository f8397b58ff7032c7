package trades

import (
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Correct takes the correction of an estimated cost, and the books after it. The trade of that order gets the
// true figures. If its row is missing, the correction gets a row of its own.
func (j *Journal) Correct(ms int64, c *core.Correction, after *Books) {
	reported, err := c.Totals()
	t := j.tradeOf(c.ID)
	if err != nil || t == nil || j.gap != "" {
		j.Change(ms, after)
		return
	}
	value := j.sub(reported.Notional, c.Estimate.Notional)
	fees := j.sub(j.add(reported.Fee, reported.OtherFee), j.add(c.Estimate.Fee, c.Estimate.OtherFee))
	slippage := value
	if c.Side == core.Sell {
		slippage = -value
	}
	correct := func(t *Trade) {
		t.Net = j.add(t.Net, j.sub(after.realized, j.books.realized))
		t.Fees = j.add(t.Fees, fees)
		t.Slippage = j.add(t.Slippage, slippage)
		if c.Side == core.Buy {
			t.Cost = j.add(t.Cost, value)
			t.Entry = c.Reported.Price
			return
		}
		t.Proceeds = j.add(t.Proceeds, value)
		t.Exit = j.keep(t.Proceeds.Div(t.Sold, fixed.Floor))
	}
	correct(t)
	if i := slices.IndexFunc(t.PartialExits, func(part Trade) bool { return part.SellOrders == c.ID }); i >= 0 {
		t.PartialExits = slices.Clone(t.PartialExits) // Earlier lists share the slice.
		correct(&t.PartialExits[i])
	}
	switch open := j.open; {
	case open == nil || t != &open.Trade:
	case c.Side == core.Buy:
		open.paid = j.add(open.paid, value)
		open.buyFees = j.add(open.buyFees, fees)
	default:
		open.got = j.add(open.got, value)
	}
	j.totals.Fees = j.add(j.totals.Fees, fees)
	j.totals.Slippage = j.add(j.totals.Slippage, slippage)
	j.books = *after
}

// tradeOf returns the trade that has the order with that client order ID, or nil.
func (j *Journal) tradeOf(id string) *Trade {
	has := func(t *Trade) bool { return slices.Contains(strings.Fields(t.BuyOrders+" "+t.SellOrders), id) }
	if j.open != nil && has(&j.open.Trade) {
		return &j.open.Trade
	}
	for i := range slices.Backward(j.rows) {
		if has(&j.rows[i]) {
			return &j.rows[i]
		}
	}
	return nil
}
