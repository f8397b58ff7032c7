package trades

import (
	"strings"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// RowStatus is the kind of a row.
type RowStatus string

// The kinds of rows. The first four are positions.
const (
	// Closed is a position that was sold.
	Closed RowStatus = "closed"
	// WrittenOff is a position that has ended, and of which the owner wrote off all or a part. Its Net
	// includes an estimate for those coins, and its Proceeds do not.
	WrittenOff RowStatus = "written-off"
	// Open is the position that is still held. Its Net is what its sells have realized so far.
	Open RowStatus = "open"
	// Incomplete is a position whose exit is in missing records.
	Incomplete RowStatus = "incomplete"
	// PartialExit is the sale of a part of a position. It is no trade of its own: see Trade.PartialExits.
	PartialExit RowStatus = "part"
	// Adjustment is a gain or cost outside any position, such as the gas of a burn, or a lost
	// remainder.
	Adjustment RowStatus = "adjustment"
	// Missing stands for records that could not be read, and has their PnL and burns.
	Missing RowStatus = "missing"
)

// Trade is a position from the first buy to the last sell, or another row that Status names.
// Amounts are in quote units, and times in Unix milliseconds. An unknown time is 0.
type Trade struct {
	// Agent is the name of its agent. Only the report of several markets sets it.
	Agent  string    `json:"agent,omitempty"`
	Status RowStatus `json:"status"`
	// EntryTick and ExitTick are the last ticks that were recorded before the fills.
	EntryTick uint64 `json:"entry_tick"`
	EntryMS   int64  `json:"entry_ms"`
	ExitTick  uint64 `json:"exit_tick"`
	ExitMS    int64  `json:"exit_ms"`
	// Qty and Sold are the quantities of the buys' and the sells' fills, in base units. Entry and Exit
	// are their average prices.
	Qty   fixed.Value `json:"qty"`
	Sold  fixed.Value `json:"sold"`
	Entry fixed.Value `json:"entry"`
	Exit  fixed.Value `json:"exit"`
	// Cost and Proceeds are the booked values of the buys and the sells, without fees and gas.
	Cost     fixed.Value `json:"cost"`
	Proceeds fixed.Value `json:"proceeds"`
	// Gross is Proceeds - Cost at the prices at which the orders were decided.
	Gross fixed.Value `json:"gross"`
	Costs
	// BaseFees are the fees that the venue took in coins, in base units. They are not part of Fees:
	// they lower Proceeds, because those coins are never sold.
	BaseFees fixed.Value `json:"base_fees,omitzero"`
	// BaseFeesValue is BaseFees in quote units, at the prices of their fills.
	BaseFeesValue fixed.Value `json:"base_fees_value,omitzero"`
	// Joined is dust taken over from earlier positions. Left is what remains as dust or is still
	// held. WrittenOff was removed without a sale, and is negative if a fee in coins exceeded the
	// position. All are in base units: Qty + Joined = Sold + BaseFees + Left + WrittenOff.
	Joined     fixed.Value `json:"joined,omitzero"`
	Left       fixed.Value `json:"left,omitzero"`
	WrittenOff fixed.Value `json:"written_off,omitzero"`
	// Net is the realized PnL. For a closed trade with all its records, it is Proceeds - Cost - Fees -
	// Gas.
	Net fixed.Value `json:"net"`
	// Return is Net / (Qty * Entry). Only the statistics of a report set it.
	Return *float64 `json:"return"`
	// Burned is the burned part of the trade's profit.
	Burned fixed.Value `json:"burned"`
	// Reason is why the agent sold, such as strategy or stop-loss. Forced reports whether the exit
	// used the emergency slippage.
	Reason string `json:"reason"`
	Forced bool   `json:"forced,omitempty"`
	// EntryWhy and ExitWhy are the strategy's own reasons: see entry_exit_reasons.go. They are untrusted text.
	EntryWhy string `json:"entry_why,omitempty"`
	ExitWhy  string `json:"exit_why,omitempty"`
	// BuyOrders and SellOrders are the client order IDs of the orders with fills, separated by spaces.
	BuyOrders  string `json:"buy_orders,omitempty"`
	SellOrders string `json:"sell_orders,omitempty"`
	// PartialExits are the sales with which the strategy scaled out, oldest first. Each has its share of the
	// buy's quantity, cost and fee. The other fields of the trade include them.
	PartialExits []Trade `json:"parts,omitempty"`
	// Unwatched is true for a trade on paper that may have ended otherwise with real money. Note says why.
	Unwatched bool `json:"unwatched,omitempty"`
	// Note says what is unusual about the row. It never quotes a venue or a strategy.
	Note string `json:"note,omitempty"`
	// Warning has the codes of a backtest's warnings that touch the trade, separated by commas.
	Warning string `json:"warning,omitempty"`
	// unrealized is what a table shows as the PnL of an open trade: see List.ShowOpenResult.
	unrealized string
}

// Costs are the trading costs. A positive value is a loss.
type Costs struct {
	// Fees include those in a third asset, at their value in quote units.
	Fees fixed.Value `json:"fees"`
	// Slippage is the difference between the fills and the prices of their decisions, so it includes
	// the market's move in between.
	Slippage fixed.Value `json:"slippage"`
	Gas      fixed.Value `json:"gas"`
}

// AllFees returns the fees to show to the user, in quote units. They include those taken in coins.
func (t *Trade) AllFees() fixed.Value { return t.Fees + t.BaseFeesValue }

func (t *Trade) note(text string) { t.Note = with(t.Note, "; ", text) }

// with returns a list with item at its end, unless it has that item.
func with(list, separator, item string) string {
	switch {
	case strings.Contains(list, item):
		return list
	case list == "":
		return item
	}
	return list + separator + item
}

// checked adds and multiplies, and keeps the first error.
type checked struct{ err error }

func (m *checked) keep(v fixed.Value, err error) fixed.Value {
	if err != nil && m.err == nil {
		m.err = err
	}
	return v
}

func (m *checked) add(v, w fixed.Value) fixed.Value { return m.keep(v.Add(w)) }
func (m *checked) sub(v, w fixed.Value) fixed.Value { return m.keep(v.Sub(w)) }
