package kraken

import (
	"context"
	"fmt"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/spot"
)

// states holds the documented statuses of an order.
var states = map[string]spot.State{
	"pending": spot.Open, "open": spot.Open, "closed": spot.Closed, "canceled": spot.Closed, "expired": spot.Closed,
}

// report translates the order. side is the one that we sent, or else the order's own.
func (x *order) report(txid string, side core.Side) *spot.OrderReport {
	r := &spot.OrderReport{
		ID:       normal(x.ClientID),
		Ref:      txid,
		MS:       unixMilli(x.OpenTime),
		EndMS:    unixMilli(x.CloseTime),
		Side:     core.Side(x.Descr.Side),
		State:    states[x.Status],
		Reason:   strings.TrimSuffix(x.Status+": "+begins(x.Reason, reasons), ": "),
		Qty:      x.Volume,
		Executed: x.Executed,
		Limit:    x.Descr.Price,
		Cost:     x.cost(),
		Totals:   func(_ context.Context, qty fixed.Value) (core.Booked, error) { return x.totals(side, qty) },
	}
	switch x.Descr.Type {
	case "limit":
		r.Type = spot.Limit
	case "stop-loss-limit":
		r.Type = spot.StopLimit
		r.Trigger = x.Descr.Price
		r.Limit = x.Descr.Price2
		if r.State == spot.Open && strings.Contains(x.Misc, "stopped") { // Its trigger guards nothing any more.
			r.Type = spot.RestingLimit
		}
	}
	return r
}

// unixMilli converts Unix seconds to milliseconds. It returns 0 if they can't be read.
func unixMilli(seconds amount) int64 {
	v, _ := seconds.Down()
	return int64(v / (fixed.One / 1000))
}

// reasons are those that the exchange gives for closing an order unfilled. Any other reason is
// omitted.
var reasons = []string{"User requested", "IOC order canceled", "Out of funds", "Order replaced", "Deadline elapsed"}

// cost returns the order's cost. If that is unreadable, it is estimated from the average price.
func (x *order) cost() amount {
	if _, err := x.Cost.Down(); err == nil {
		return x.Cost
	}
	var m spot.Sums
	cost := m.Keep(m.Keep(x.Executed.Exact()).Mul(m.Keep(x.Average.Down()), fixed.Floor))
	if m.Err != nil || cost == 0 {
		return x.Cost
	}
	return amount(cost.String())
}

// totals returns the order's cost and fee. The exchange rounds them to their last printed digit.
func (x *order) totals(side core.Side, executed fixed.Value) (core.Booked, error) {
	read := amount.Up
	if side != core.Buy {
		read = amount.Down
	}
	var m spot.Sums
	total := core.Booked{Qty: executed, Notional: m.Keep(read(x.cost())), Fee: m.Keep(x.Fee.Up())}
	// We request fees in the quote currency (fciq), so assume that unless only the base flag (fcib)
	// is set. See also findFeeInCoins.
	if strings.Contains(x.Flags, "fcib") && !strings.Contains(x.Flags, "fciq") && total.Fee > 0 {
		// The fee was taken in coins, but is reported as a rounded quote value. Book its upper
		// bound, so that the position never exceeds the balance.
		total.BaseFee = m.Keep(fixed.MulDiv(m.Add(total.Fee, x.Fee.LastPlace()), executed, total.Notional, fixed.Ceil))
		total.Fee = 0
	}
	if m.Err != nil {
		return total, fmt.Errorf("expected a cost and a fee, found %s and %s", x.Cost.Words(), x.Fee.Words())
	}
	return total, nil
}

// step returns the smallest amount of that many decimals, and at least 1e-9.
func step(decimals int64) fixed.Value {
	s := fixed.One
	for range min(decimals, fixed.Digits) {
		s /= 10
	}
	return s
}
