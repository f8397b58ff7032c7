// Package maxloss computes the most that one UTC day can cost an agent: its loss limit, plus one
// last round trip with all of its equity. It is a package of its own because the operator shows
// that number too, and links no trading code.
//
// The number assumes a running daemon, true fees, and an exit within the emergency slippage of the
// price at which the loss limit is reached. A price gap can add up to the value of the position.
// The spread adds nothing: equity is valued at the bid, and core denies a buy whose spread would
// breach the limit.
package maxloss

import (
	"cmp"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Terms are the settings that bound a day's loss. All but Gas are in basis points.
type Terms struct {
	// DailyLossBps is 0 without a daily limit. DrawdownBps then bounds the day's loss, unless the
	// user releases the quarantine that its breach starts.
	DailyLossBps, DrawdownBps         int64
	SlippageBps, EmergencySlippageBps int64
	FeeBpsBuy, FeeBpsSell             int64
	// Gas is the cost of one order, in quote units.
	Gas fixed.Value
}

// PerDay returns the most that a day can cost if it starts with this equity, in quote units.
func (t Terms) PerDay(equity fixed.Value) fixed.Value {
	return t.cost(equity, cmp.Or(t.DailyLossBps, t.DrawdownBps)+t.SlippageBps+t.FeeBpsBuy+t.exitBps())
}

// Exit returns the most that closing a position of this value can cost, in quote units.
func (t Terms) Exit(value fixed.Value) fixed.Value { return t.cost(value, t.exitBps()) }

func (t Terms) exitBps() int64 { return max(t.SlippageBps, t.EmergencySlippageBps) + t.FeeBpsSell }

// cost returns a share of an amount, but no more than all of it, plus the gas of two orders: a buy
// and a sell, or a sell and a burn. It saturates at fixed.Max.
func (t Terms) cost(amount fixed.Value, bps int64) fixed.Value {
	share, _ := max(amount, 0).MulBps(min(bps, fixed.BpsScale), fixed.Ceil) // a fraction cannot overflow
	return share + min(2*t.Gas, fixed.Max-share)
}
