package binance

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	sdk "github.com/adshao/go-binance/v2"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/spot"
)

// closedAs gives the reason for each final status. An immediate-or-cancel order that did not fill
// completely is EXPIRED.
var closedAs = map[sdk.OrderStatusType]string{
	"FILLED":           "filled",
	"CANCELED":         "cancelled",
	"EXPIRED":          "expired",
	"REJECTED":         "rejected",
	"EXPIRED_IN_MATCH": "expired, because it would have traded with another order of this account",
}

var openStatuses = []sdk.OrderStatusType{"NEW", "PENDING_NEW", "PARTIALLY_FILLED", "PENDING_CANCEL"}

// report translates an order. The exchange gives every order a client order ID, so ID is set only
// if it has an agent's format.
func (d *driver) report(x *sdk.Order) spot.OrderReport {
	r := spot.OrderReport{
		MS:       x.Time,
		EndMS:    x.UpdateTime,
		Side:     core.Side(strings.ToLower(string(x.Side))),
		Reason:   closedAs[x.Status],
		Qty:      spot.Amount(x.OrigQuantity),
		Executed: spot.Amount(x.ExecutedQuantity),
		Limit:    spot.Amount(x.Price),
		Trigger:  spot.Amount(x.StopPrice),
		Cost:     spot.Amount(x.CummulativeQuoteQuantity),
	}
	r.Totals = func(ctx context.Context, executed fixed.Value) (core.Booked, error) {
		return d.totals(ctx, x, executed, nil)
	}
	if x.OrderID != 0 {
		r.Ref = strconv.FormatInt(x.OrderID, 10)
	}
	if _, err := r.Executed.Exact(); err != nil && x.Status == sdk.OrderStatusTypeFilled {
		r.Executed = r.Qty
	}
	if spot.IsAgentID(idOf(x)) {
		r.ID = idOf(x)
	}
	switch {
	case slices.Contains(openStatuses, x.Status):
		r.State = spot.Open
	case r.Reason != "":
		r.State = spot.Closed
	}
	switch {
	case x.Type == sdk.OrderTypeLimit && x.TimeInForce == sdk.TimeInForceTypeIOC:
		r.Type = spot.Limit
	case x.Type == sdk.OrderTypeLimit && x.Side == sdk.SideTypeSell:
		r.Type = spot.RestingLimit
	case x.Type == sdk.OrderTypeStopLossLimit:
		r.Type = spot.StopLimit
	}
	return r
}

// pricedOrder caches the totals of the last open order whose trades were read. That saves a request
// between cancelling a partly filled stop and submitting the next order, unless the stop has filled
// further.
type pricedOrder struct {
	number int64
	total  core.Booked
}

// ours returns the report of our order in the last response. trades are those of that response, if any.
func (d *driver) ours(x *sdk.Order, trades []*sdk.Fill) *spot.OrderReport {
	r := d.report(x)
	if why := d.expiryReason(); x.Status == sdk.OrderStatusTypeExpired && why != "" {
		r.Reason += ": " + why
	}
	if r.State != spot.Open {
		d.accountAt = time.Time{}
	}
	r.Totals = func(ctx context.Context, executed fixed.Value) (core.Booked, error) {
		d.accountAt = time.Time{}
		if d.priced.number == x.OrderID && d.priced.total.Qty == executed {
			return d.priced.total, nil
		}
		total, err := d.totals(ctx, x, executed, trades)
		if err == nil && r.State == spot.Open {
			d.priced = pricedOrder{x.OrderID, total}
		}
		return total, err
	}
	return &r
}

// expiryReason returns why the order in the last response has expired, or "". It tells the price
// range rule from an empty book. The library lacks the field.
func (d *driver) expiryReason() string {
	var order struct {
		Reason string `json:"expiryReason"`
	}
	if json.Unmarshal(d.body, &order) != nil || !venue.Quotable(order.Reason) {
		return ""
	}
	return order.Reason
}

// standardRate is Binance's standard taker fee, 10 bps.
const standardRate = fixed.One / 1000

// discountAsset pays the fees of an account that has chosen so.
const discountAsset = "BNB"

// totals returns what an order has executed, with the fees of its trades. One order may pay in
// several assets, such as when the account's BNB runs out.
func (d *driver) totals(
	ctx context.Context, x *sdk.Order, executed fixed.Value, trades []*sdk.Fill,
) (t core.Booked, err error) {
	if len(trades) == 0 {
		if trades, err = d.trades(ctx, x.OrderID); err != nil {
			return t, err
		}
	}
	var m amounts
	others := map[string]struct{ fee, notional fixed.Value }{}
	for _, trade := range trades {
		qty := m.parse(trade.Quantity)
		fee := m.parse(trade.Commission)
		notional := m.Keep(qty.Mul(m.parse(trade.Price), fixed.Floor))
		t.Qty = m.Keep(t.Qty.Add(qty))
		t.Notional = m.Keep(t.Notional.Add(notional))
		switch asset := trade.CommissionAsset; {
		case asset == d.quote:
			t.Fee = m.Keep(t.Fee.Add(fee))
		case asset == d.base:
			t.BaseFee = m.Keep(t.BaseFee.Add(fee))
		case fee > 0:
			sum := others[asset]
			sum.fee = m.Keep(sum.fee.Add(fee))
			sum.notional = m.Keep(sum.notional.Add(notional))
			others[asset] = sum
		}
	}
	if m.Err == nil && t.Qty != executed {
		return t, fmt.Errorf("the exchange lists trades of %s for an executed %s", t.Qty, executed)
	}
	// Prefer the order's reported total, which has the exchange's rounding, unless it is missing or
	// 1 % off.
	if total := new(amounts).parse(x.CummulativeQuoteQuantity); max(total-t.Notional, t.Notional-total) < total/100 {
		t.Notional = total
	}
	for asset, sum := range others {
		// Value the fee at its asset's bid. If BNB's bid is unavailable, use the undiscounted taker
		// rate rather than delay the fill.
		amount := sum.notional
		price := d.takerRate
		if bid, err := d.bid(ctx, asset+d.quote); err == nil {
			amount = sum.fee
			price = bid
		} else if asset != discountAsset { // it may be another name of the coins
			return t, errors.New("a trade's fee is in an unknown asset")
		}
		t.OtherFee = m.Keep(t.OtherFee.Add(m.Keep(amount.Mul(price, fixed.Ceil))))
	}
	return t, m.Err
}

// trades returns the trades of the order with that number.
func (d *driver) trades(ctx context.Context, number int64) (all []*sdk.Fill, err error) {
	var from int64
	for range maxPages {
		page, err := call(ctx, d.client,
			d.api.NewListTradesService().Symbol(d.config.Pair).OrderId(number).FromID(from).Limit(pageSize).Do)
		if err != nil {
			return nil, err
		}
		for _, t := range page {
			if cmp.Or(t.OrderID, number) == number {
				all = append(all, &sdk.Fill{
					Price:           t.Price,
					Quantity:        t.Quantity,
					Commission:      t.Commission,
					CommissionAsset: t.CommissionAsset,
				})
				from = t.ID + 1
			}
		}
		if len(page) < pageSize {
			return all, nil
		}
	}
	return nil, errors.New("the order has too many trades")
}
