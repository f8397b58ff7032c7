package execution

import (
	"context"
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file holds the rule for a buy whose status is late, and for the correction of any estimated cost.
//
//   - The buy counts as filled once the account's coins have grown by exactly its quantity, or by that
//     less the account's fee, which an exchange may take in coins. No further fill is then possible, so its stop
//     can follow. A partial fill waits for the status.
//   - That holds until venue.ListsLag after the buy's expiry. Later coins may be the owner's.
//   - The cash that has left gives the cost. Other markets spend that cash too, so a cost that the order can't
//     have had is replaced by the highest that its limit allows.
//   - The venue is then asked until it reports the cost: see core.Correction.

const (
	// costPause is the time between two requests for a cost. After quickCostTries of them it is slowCostPause,
	// because no status is that late.
	costPause      = 10 * time.Second
	quickCostTries = 18
	slowCostPause  = 10 * time.Minute
	// costTimeout bounds such a request, because it may delay a stop check.
	costTimeout = time.Second
)

// costEstimates is what the Executor keeps to estimate costs and to correct them.
type costEstimates struct {
	// cashBeforeBuy is the quote balance at the last tick without an open buy, or 0 if there was none.
	cashBeforeBuy fixed.Value
	// askAt is the time of the next request, by Clock.Boot. tries counts those since the last estimate.
	askAt time.Duration
	tries int
}

// noteCash notes a tick's balances.
func (e *Executor) noteCash(a *core.Account) {
	if open := e.State.Open; a.Err == "" && (open == nil || open.Side != core.Buy) {
		e.costs.cashBeforeBuy = a.Quote
	}
}

// checkLateBuy returns the status of the open order, given the venue's.
func (e *Executor) checkLateBuy(ctx context.Context, status venue.OrderStatus) venue.OrderStatus {
	buy := e.State.Open
	v, corrects := e.Venue.(venue.FillReporter)
	late := buy.Side == core.Buy && status.Result == core.Pending && len(status.Fills) == 0 && buy.Booked.Qty == 0
	if !corrects || !late || -e.inFlightFor(buy) > venue.ListsLag || e.State.Covered.MS == 0 {
		return status
	}
	a := e.Venue.Account(ctx)
	fill, whole := wholeFill(buy.Qty, a.Total()-e.State.Covered.Surplus, a.BaseUnit, v.TakerRate())
	if a.Err != "" || !whole {
		return status
	}
	return venue.OrderStatus{
		Result: core.Filled, Fills: []core.Fill{e.estimateBuy(fill, &a)},
		Inferred: true, Estimated: true,
		Reason: "its status is late, and the balances show its coins; its cost is estimated",
	}
}

// wholeFill returns the fill, without its cost, of a buy of qty after which the balance has grown by grown. It
// reports whether the whole buy explains that. The balance is rounded to unit, and feeRate is a fraction.
func wholeFill(qty, grown, unit, feeRate fixed.Value) (_ core.Fill, whole bool) {
	unit = max(unit, 1)
	lack := qty - grown
	if max(lack, -lack) < unit {
		return core.Fill{Qty: qty}, true
	}
	fee, err := qty.Mul(feeRate, fixed.Ceil)
	rounding := unit + fee/100 // The exchange rounds the fee of each trade.
	whole = err == nil && 0 < lack && lack < qty && max(lack-fee, fee-lack) <= rounding
	return core.Fill{Qty: qty, BaseFee: lack}, whole
}

// checkEstimatedBuy returns the status of the open order. If the venue has had to guess the cost of a buy, the
// cash gives a better estimate.
func (e *Executor) checkEstimatedBuy(ctx context.Context, status venue.OrderStatus) venue.OrderStatus {
	if buy := e.State.Open; buy.Side == core.Buy && status.Estimated && len(status.Fills) == 1 {
		if a := e.Venue.Account(ctx); a.Err == "" {
			status.Fills = []core.Fill{e.estimateBuy(status.Fills[0], &a)}
		}
	}
	return status
}

// estimateBuy returns the open buy's fill f with a price and a fee that add up to the cash that has left.
func (e *Executor) estimateBuy(f core.Fill, a *core.Account) core.Fill {
	buy := e.State.Open
	withFee := fixed.BpsScale + e.Params.Costs.FeeBpsBuy
	rate := e.Venue.(venue.FillReporter).TakerRate() //nolint:forcetypeassert // no other venue has estimates
	if f.BaseFee > 0 || f.OtherFee > 0 {
		withFee = fixed.BpsScale
		rate = 0
	}
	// Core has sized the buy with these products, so they can't overflow.
	lowestPrice := max(2*buy.Reference-buy.Limit, buy.Best, 1)
	least, _ := f.Qty.Mul(lowestPrice, fixed.Ceil)
	most, _ := f.Qty.Mul(buy.Limit, fixed.Ceil)
	most, _ = most.MulBps(withFee, fixed.Ceil)
	paid := e.costs.cashBeforeBuy - a.Quote
	if paid < least || paid > most {
		paid = most
	}
	// The price leaves the account's fee, and at most the configured one. It errs a little low, because a
	// correction that lowers the entry price by any amount replaces the exchange stop.
	perCoin, _ := paid.Div(f.Qty, fixed.Floor)
	price, _ := perCoin.Div(fixed.One+max(rate, 0), fixed.Floor)
	lowest, _ := fixed.MulDiv(perCoin, fixed.BpsScale, fixed.Value(withFee), fixed.Floor)
	price = min(max(price, lowest), buy.Limit)
	f.Price = max(price-price/100_000, min(buy.Best, perCoin))
	worth, _ := f.Qty.Mul(f.Price, fixed.Ceil)
	f.Fee = max(paid-worth, 0)
	return f
}

// noteEstimate schedules the correction of an outcome's estimated cost.
func (e *Executor) noteEstimate(out *core.Outcome) {
	if out.Estimated {
		e.costs.askAt = e.Clock.Boot() + costPause
		e.costs.tries = 0
	}
}

// CorrectionAt returns when CorrectCost is due, by Clock.Boot, and whether it is wanted. An exit and an order
// without a status need the rate limit more.
func (e *Executor) CorrectionAt() (at time.Duration, wanted bool) {
	_, reports := e.Venue.(venue.FillReporter)
	return e.costs.askAt, reports && len(e.State.Estimates()) > 0 && e.State.Exit == "" && e.Resolved()
}

// CorrectCost asks the venue for one order whose cost is estimated, taking such orders in turn. It reports
// whether it has recorded a correction. An error means that the record could not be written.
func (e *Executor) CorrectCost(ctx context.Context) (corrected bool, _ error) {
	v, reports := e.Venue.(venue.FillReporter)
	orders := e.State.Estimates()
	if !reports || len(orders) == 0 {
		return false, nil
	}
	c := &e.costs
	order := orders[c.tries%len(orders)]
	ctx, cancel := e.SeriesIfSlow(ctx, costTimeout)
	defer cancel()
	var fill core.Fill
	var known bool
	if sale := order.Action.ManualSale; sale.Estimated {
		fill, known = e.reportedSale(ctx, sale)
	} else {
		fill, known = v.ReportedFill(ctx, venue.Order{ID: order.ID, Action: order.Action, Booked: order.Booked})
	}
	c.tries++
	c.askAt = e.Clock.Boot() + costPause
	// The balances have contradicted any other quantity, and a mismatch sells the position. So such a status
	// counts only once it has outlasted the quick tries.
	if !known || fill.Qty != order.Booked.Qty && c.tries < quickCostTries {
		if c.tries >= quickCostTries {
			c.askAt = e.Clock.Boot() + slowCostPause
		}
		return false, nil
	}
	if fill.Qty != order.Booked.Qty {
		const why = "the exchange reports that %s %s executed %s, but the ledger has %s"
		e.Raise(core.SettlementMismatch, fmt.Sprintf(why, order.Action.Side, order.ID, fill.Qty, order.Booked.Qty))
	}
	e.Log.Info("the exchange has reported an order whose cost was estimated",
		"id", order.ID, "price", fill.Price.String(), "fee", fill.Fee.String())
	return true, e.Command(&core.Command{Correction: order.Correction(fill)})
}

// reportedSale returns the true fill of a manual sale that was booked at an estimate. The owner's orders have
// no client order ID of ours, so only the venue's list shows them.
func (e *Executor) reportedSale(ctx context.Context, sale core.Sale) (_ core.Fill, known bool) {
	v, lists := e.Venue.(venue.SaleLister)
	if !lists {
		return core.Fill{}, false
	}
	trades, _ := v.TradesSince(ctx, core.Covered{MS: sale.MS, UnlockedMS: sale.MS}) // An error lists none.
	var fills []core.Fill
	for _, t := range trades {
		if t.Side != core.Sell || t.EndMS < sale.MS || t.EndMS > sale.EndMS {
			continue
		}
		listed, err := t.Sale(ctx)
		if err != nil {
			return core.Fill{}, false
		}
		fills = append(fills, listed.Fill)
	}
	return sale.Reported(fills)
}
