package kraken

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

func val(s string) fixed.Value { return fixed.MustParse(s) }

// bought is a buy of 0.02 at a limit of 2000.5 that the exchange has filled.
func bought() (venue.Order, order) {
	o := venue.Order{
		ID: strings.Repeat("ab", 16),
		Action: core.Action{Side: core.Buy, Qty: val("0.02"), Limit: val("2000.5"),
			Reference: val("2000")},
	}
	x := order{
		ClientID: amount(o.ID),
		Status:   "closed",
		Volume:   "0.02000000",
		Executed: "0.02000000",
		Cost:     "40.00400",
		Fee:      "0.10401",
		Flags:    "fciq",
	}
	x.Descr.Side = "buy"
	x.Descr.Type = "limit"
	return o, x
}

func TestOrderStatusOfEachResponse(t *testing.T) {
	one := func(qty, price, fee string) []core.Fill {
		return []core.Fill{{Qty: val(qty), Price: val(price), Fee: val(fee)}}
	}
	for name, test := range map[string]struct {
		change func(*venue.Order, *order)
		want   venue.OrderStatus
	}{
		"closed, filled": {func(*venue.Order, *order) {},
			venue.OrderStatus{Result: core.Filled, Fills: one("0.02", "2000.2", "0.10401")}},
		"live": {func(_ *venue.Order, x *order) { x.Status = "open" }, venue.OrderStatus{Result: core.Pending,
			Reason: "open at the exchange"}},
		"not in the book yet": {func(_ *venue.Order, x *order) { x.Status = "pending" },
			venue.OrderStatus{Result: core.Pending, Reason: "open at the exchange"}},
		"live, filled in part": {func(_ *venue.Order, x *order) {
			x.Status = "open"
			x.Executed = "0.01"
		}, venue.OrderStatus{Result: core.Pending,
			Reason: "open at the exchange"}},
		"nothing filled": {func(_ *venue.Order, x *order) {
			x.Status = "canceled"
			x.Reason = "IOC order canceled"
			x.Executed = "0.00000000"
			x.Cost = "0.00000"
			x.Fee = "0.00000"
		}, venue.OrderStatus{Result: core.Cancelled, Reason: "canceled: IOC order canceled"}},
		"filled in part": {func(_ *venue.Order, x *order) {
			x.Status = "expired"
			x.Executed = "0.00500000"
			x.Cost = "10.00100"
			x.Fee = "0.02600"
		}, venue.OrderStatus{Result: core.Partial, Fills: one("0.005", "2000.2", "0.026"), Reason: "expired"}},
		"filled in part, all told": {func(o *venue.Order, x *order) {
			x.Status = "canceled"
			x.Executed = "0.00500000"
			x.Cost = "10.00100"
			x.Fee = "0.02600"
			o.Booked = core.Booked{Qty: val("0.005"), Notional: val("10.001"), Fee: val("0.026")}
		}, venue.OrderStatus{Result: core.Partial, Reason: "canceled"}},
		"the rest of what was told": {func(o *venue.Order, _ *order) {
			o.Booked = core.Booked{Qty: val("0.01"), Notional: val("20.002"), Fee: val("0.052")}
		}, venue.OrderStatus{Result: core.Filled, Fills: one("0.01", "2000.2", "0.05201")}},
		"a price with more digits than there are: the rest is in the fee": {func(_ *venue.Order, x *order) {
			x.Cost = "40.0040000001"
		},
			// 40.004000001 in all, rounded up.
			venue.OrderStatus{Result: core.Filled, Fills: one("0.02", "2000.20000005", "0.10401")}},
		"a cost that the exchange rounded beyond the limit": {func(o *venue.Order, x *order) {
			// 0.060015 at the limit.
			o.Qty = val("0.00003")
			x.Volume = "0.00003000"
			x.Executed = "0.00003000"
			x.Cost = "0.06002"
		}, venue.OrderStatus{Result: core.Filled, Fills: one("0.00003", "2000.5", "0.104015")}},
		"a price that is beyond the limit is told as it is": {func(_ *venue.Order, x *order) { x.Cost = "40.02000" },
			venue.OrderStatus{Result: core.Filled, Fills: one("0.02", "2001", "0.10401")}},
		"a quantity that was rounded to the pair's decimals": {func(o *venue.Order, _ *order) {
			o.Qty = val("0.020000004")
		},
			venue.OrderStatus{Result: core.Filled, Fills: one("0.02", "2000.2", "0.10401")}},
		"a sell": {func(o *venue.Order, x *order) {
			o.Side = core.Sell
			x.Descr.Side = "sell"
			o.Limit = val("1990")
			x.Cost = "39.99990"
		}, venue.OrderStatus{Result: core.Filled, Fills: one("0.02", "1999.995", "0.10401")}},
		"a fallback exit that sold the account's lower balance": {func(o *venue.Order, x *order) {
			o.Side = core.Sell
			x.Descr.Side = "sell"
			o.Limit = val("1990")
			x.Volume = "0.015"
			x.Executed = "0.015"
			x.Cost = "30.00000"
		}, venue.OrderStatus{Result: core.Filled, Fills: one("0.015", "2000", "0.10401")}},
		"a sell that the exchange rounded below the limit": {func(o *venue.Order, x *order) {
			o.Side = core.Sell
			x.Descr.Side = "sell"
			o.Limit = val("2000.5")
			// 0.060015 at the limit.
			o.Qty = val("0.00003")
			x.Volume = "0.00003000"
			x.Executed = "0.00003000"
			x.Cost = "0.06001"
		}, venue.OrderStatus{Result: core.Filled, Fills: one("0.00003", "2000.5", "0.104015")}},
	} {
		t.Run(name, func(t *testing.T) {
			o, x := bought()
			test.change(&o, &x)
			if got := settle(o, &x); !reflect.DeepEqual(got, test.want) {
				t.Errorf("expected %+v\nfound    %+v", test.want, got)
			}
		})
	}
}

// TestBookedCashEqualsTheExchanges draws orders of any size, whose outcome comes in two parts.
// The booked cash is the exchange's. The prices keep to the limit, and no fee is below zero.
func TestBookedCashEqualsTheExchanges(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		side := rapid.SampledFrom([]core.Side{core.Buy, core.Sell}).Draw(t, "side")
		lot := rapid.Int64Range(0, 8).Draw(t, "lot decimals")
		places := rapid.IntRange(2, 9).Draw(t, "cost decimals")
		limit := fixed.Value(rapid.Int64Range(1, 1e9).Draw(t, "limit")) * step(5)
		trade := func(name string) (qty, cost, fee fixed.Value) {
			qty = fixed.Value(rapid.Int64Range(1, 1000).Draw(t, name+" qty")) * step(lot)
			price := fixed.Value(rapid.Int64Range(0, int64(limit/step(5))).Draw(t, name+" away")) * step(5)
			if side == core.Sell {
				price += limit
			}
			cost, err := qty.Mul(price, fixed.Floor)
			if err != nil {
				t.Skip("beyond what a Value holds")
			}
			unit := step(int64(places))
			cost = (cost + unit/2) / unit * unit // as the exchange rounds
			return qty, cost, cost / 1000 * fixed.Value(rapid.Int64Range(0, 5).Draw(t, name+" fee"))
		}
		q1, c1, f1 := trade("first")
		q2, c2, f2 := trade("second")
		o := venue.Order{Action: core.Action{Side: side, Qty: q1 + q2, Limit: limit}}
		x := order{Status: "closed", Flags: "fciq", Volume: amount((q1 + q2).String())}
		x.Descr.Side = string(side)
		x.Descr.Type = "limit"
		var told core.Booked
		var cash fixed.Value
		tell := func(qty, cost, fee fixed.Value) {
			x.Executed = amount(qty.String())
			x.Cost = amount(pad(cost, places))
			x.Fee = amount(fee.String())
			o.Booked = told
			a := settle(o, &x)
			if len(a.Fills) != 1 {
				t.Fatalf("expected one fill, found %+v", a)
			}
			f := a.Fills[0]
			if side == core.Buy && f.Price > limit || side == core.Sell && f.Price < limit {
				t.Fatalf("a %s at %s, limit %s", side, f.Price, limit)
			}
			if f.Fee < 0 || f.Qty <= 0 {
				t.Fatalf("found %+v", f)
			}
			// As core books it.
			rounding := fixed.Ceil
			sign := fixed.Value(1)
			if side == core.Sell {
				rounding = fixed.Floor
				sign = -1
			}
			notional, err := f.Qty.Mul(f.Price, rounding)
			if err != nil {
				t.Fatal(err)
			}
			cash += notional + sign*f.Fee
			told.Qty += f.Qty
			told.Notional += notional
			told.Fee += f.Fee
			if want := cost + sign*fee; cash != want || told.Qty != qty {
				t.Fatalf("after %s of %s: expected cash of %s, found %s", told.Qty, qty, want, cash)
			}
		}
		x.Status = "canceled"
		tell(q1, c1, f1)
		x.Status = "closed"
		tell(q1+q2, c1+c2, f1+f2)
	})
}

// pad writes v with so many decimals.
func pad(v fixed.Value, places int) string {
	unit := step(int64(places))
	return fmt.Sprintf("%d.%0*d", v/fixed.One, places, v%fixed.One/unit)
}
