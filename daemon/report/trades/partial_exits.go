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

// addPart lists the sale that has turned the open trade from before into its present state.
func (j *Journal) addPart(ms int64, why reason.Code, before *Trade, out *core.Outcome, after *Books) {
	t := j.open
	part := t.less(before)
	part.Status = Part
	part.ExitTick = after.tick
	part.ExitMS = ms
	part.Reason = explain.Reason(why)
	part.ExitWhy = ""
	if why == reason.ScaleOut {
		part.ExitWhy = j.whys.part
	}
	part.SellOrders = out.ID
	part.Qty = part.Sold + part.BaseFees
	part.Left = 0
	part.Joined = 0
	part.WrittenOff = 0
	part.Note = ""

	// The cost basis that core has booked for these coins includes their share of the buy's fee.
	basis := j.books.position.Cost - after.position.Cost
	part.Cost = j.keep(fixed.MulDiv(basis, t.Cost, max(t.Cost+t.buyFees, 1), fixed.Floor))
	part.Fees += basis - part.Cost
	part.Gross = part.Proceeds - part.Cost + part.Slippage

	t.Parts = append(slices.Clip(t.Parts), part) // a copy, because earlier lists share the slice
	t.note("sold in parts")
}

// less returns t without the quantities and amounts of other, which it includes.
func (t *Trade) less(other *Trade) Trade {
	rest := *t
	rest.Parts = nil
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

// Sales returns the trade's parts, and then the trade without them. Their amounts add up to the trade's.
func (t *Trade) Sales() iter.Seq[Trade] {
	return func(yield func(Trade) bool) {
		for i := range t.Parts {
			if !yield(t.Parts[i]) {
				return
			}
		}
		yield(t.Rest())
	}
}

// Rest returns the trade without its parts.
func (t *Trade) Rest() Trade {
	rest := *t
	for i := range t.Parts {
		rest = rest.less(&t.Parts[i])
	}
	return rest
}
