package execution

import (
	"context"
	"errors"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

// This file holds the rule for an order's status and balances that contradict each other. One of the
// two responses is wrong, so neither is acted on:
//
//   - Balances that lack the coins of a stop which is still open count as unknown. That blocks buys,
//     and the position is guarded as usual. Believing them would cancel the stop, and sell.
//   - A buy that seems to have bought nothing stays open while its coins have arrived. Believing the
//     status would leave those coins unguarded, and buy a second position.

// buyPatience is how long after its expiry a buy's status may contradict the balances. The owner may
// have bought or deposited those coins, so the status counts in the end.
const buyPatience = time.Minute

var errCoinsNotShown = errors.New("the exchange shows the stop order as open, but not the coins that it locks")

// contradictsStop reports whether the balances lack the position, although a later query has shown
// the exchange stop as open and unchanged.
func (e *Executor) contradictsStop(a *core.Account, stop *venue.OrderStatus) bool {
	return stop.Result == core.Pending && len(stop.Fills) == 0 && stop.Edited == 0 && e.State.Lacks(a)
}

// checkEmptyBuy returns the status of the open order. That is Pending in place of the venue's, if the
// order is a buy that has ended without a fill while the account has gained coins.
func (e *Executor) checkEmptyBuy(ctx context.Context, status venue.OrderStatus) venue.OrderStatus {
	buy := e.State.Open
	_, isExchange := e.Venue.(venue.OrderFinder)
	ended := buy.Side == core.Buy && status.Result == core.Cancelled && !status.NotSent
	empty := buy.Booked.Qty == 0 && len(status.Fills) == 0
	if !isExchange || !ended || !empty || -e.inFlightFor(buy) > buyPatience {
		return status
	}
	if a := e.Venue.Account(ctx); a.Err == "" && a.Total()-e.State.Covered.Spare > buy.Qty/50 {
		return venue.OrderStatus{Result: core.Pending, Reason: "the balances show coins that its status lacks"}
	}
	return status
}

// checkAbsentBuy compares the balance with a buy that the venue can't find, and returns its status.
// The venue's lists may lag for longer than usual, and a second buy would then double the position.
func (e *Executor) checkAbsentBuy(ctx context.Context, notFound venue.OrderStatus) venue.OrderStatus {
	if _, simulated := e.Venue.(venue.Simulator); simulated {
		return notFound
	}
	a := e.Venue.Account(ctx)
	unbooked := a.Total() - e.State.Covered.Spare - e.State.Position.Qty
	qty := e.State.Open.Qty
	switch {
	case a.Err != "":
		return venue.OrderStatus{Result: core.Ambiguous, Reason: notFound.Reason + ", and the balances are unknown"}
	case max(unbooked-qty, qty-unbooked) <= qty/50: // a fee may be taken in coins
		return venue.OrderStatus{Result: core.Ambiguous, Reason: notFound.Reason + ", but its coins have arrived"}
	}
	return notFound
}
