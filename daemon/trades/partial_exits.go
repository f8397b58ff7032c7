package trades

import (
	"iter"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file splits a trade that was sold in parts, so that each sale has its own date and result.

// addPartialExit lists the sale that has turned the open trade from before into its present state.
func (j *Journal) addPartialExit(ms int64, why reason.Code, before *Trade, out *core.Outcome, after *Books) {
	t := j.open
	sale := t.less(before)
	sale.Status = PartialExit
	sale.ExitTick = after.tick
	sale.ExitMS = ms
	sale.Reason = explain.Reason(why)
	sale.ExitWhy = ""
	if why == reason.ScaleOut {
		sale.ExitWhy = j.whys.partialExit
	}
	sale.SellOrders = out.ID
	sale.Qty = sale.Sold + sale.BaseFees
	sale.Left = 0
	sale.Joined = 0
	sale.WrittenOff = 0
	sale.Note = ""

	// The cost basis that core has booked for these coins includes their share of the buy's fee.
	basis := j.books.position.Cost - after.position.Cost
	sale.Cost = j.keep(fixed.MulDiv(basis, t.Cost, max(t.Cost+t.buyFees, 1), fixed.Floor))
	sale.Fees += basis - sale.Cost
	sale.Gross = sale.Proceeds - sale.Cost + sale.Slippage

	t.PartialExits = append(slices.Clip(t.PartialExits), sale) // a copy, because earlier lists share the slice
	t.note("sold in parts")
}

// less returns t without the quantities and amounts of other, which it includes.
func (t *Trade) less(other *Trade) Trade {
	rest := *t
	rest.PartialExits = nil
	rest.Qty -= other.Qty
	rest.Sold -= other.Sold
	rest.Cost -= other.Cost
	rest.Proceeds -= other.Proceeds
	rest.Gross -= other.Gross
	rest.Fees -= other.Fees
	rest.Slippage -= other.Slippage
	rest.Gas -= other.Gas
	rest.BaseFees -= other.BaseFees
	rest.BaseFeesValue -= other.BaseFeesValue
	rest.Net -= other.Net
	rest.Exit, _ = rest.Proceeds.Div(rest.Sold, fixed.Floor) // 0 if nothing is sold
	rest.SellOrders = strings.Join(strings.Fields(strings.Replace(t.SellOrders, other.SellOrders, "", 1)), " ")
	return rest
}

// Sales returns the trade's partial exits, and then the trade without them. Their amounts add up to the trade's.
func (t *Trade) Sales() iter.Seq[Trade] {
	return func(yield func(Trade) bool) {
		for i := range t.PartialExits {
			if !yield(t.PartialExits[i]) {
				return
			}
		}
		yield(t.Rest())
	}
}

// Rest returns the trade without its partial exits.
func (t *Trade) Rest() Trade {
	rest := *t
	for i := range t.PartialExits {
		rest = rest.less(&t.PartialExits[i])
	}
	return rest
}
