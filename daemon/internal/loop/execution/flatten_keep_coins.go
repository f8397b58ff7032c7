package execution

import (
	"context"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file holds what flatten --keep-coins does to orders. See core.State.KeepCoins for its rule.
//
//   - The command waits for startup reconciliation, which may find that the position is sold, or has
//     a stop that the ledger lacks. It also waits until the open order has a final status.
//   - While it waits, no order is submitted, because the account's coins may be the owner's by now.
//   - With a key of another account, nothing can be compared or cancelled. The order is left behind.

// HoldOrders sets whether a flatten --keep-coins waits. Until it is reset, Reconciling is not empty.
func (e *Executor) HoldOrders(hold bool) { e.ordersHeld = hold }

// OrdersHeld returns what HoldOrders has set.
func (e *Executor) OrdersHeld() bool { return e.ordersHeld }

// MayEndOrder reports whether EndOrder has anything to do now other than wait for a poll.
func (e *Executor) MayEndOrder() bool {
	switch open := e.State.Open; {
	case e.Margin() <= 0:
		return false
	case e.AnotherAccount():
		return true
	case e.reconciling() != "":
		return false
	default:
		return open == nil || e.State.Protected()
	}
}

// EndOrder cancels the exchange stop, without an order to follow it. It reports whether no order is left
// to track. left is the ID of an order that stays on another account, or "". An error means that a
// record could not be written.
func (e *Executor) EndOrder() (ended bool, left string, err error) {
	open := e.State.Open
	switch {
	case !e.MayEndOrder():
		return false, "", nil
	case open == nil:
		return true, "", nil
	case e.AnotherAccount():
		status := venue.OrderStatus{Result: core.NotFound, Reason: "left to the owner, on another account"}
		err := e.record(&core.Outcome{Intent: open.Seq, ID: open.ID, Side: open.Side}, venue.OrderOf(open), status)
		if err != nil {
			return false, "", err
		}
		delete(e.outcomes, open.ID)
		e.leave(open, OnAnotherAccount)
		return true, open.ID, nil
	}
	if err := e.Command(&core.Command{Cancel: open.ID}); err != nil {
		return false, "", err
	}
	ctx, cancel := e.SeriesIfSlow(context.Background(), e.orderTimeout()/2)
	defer cancel()
	stop := venue.OrderOf(e.State.Open)
	stop.Abandon = true
	err = e.recordStatus(e.State.Open, e.Venue.Cancel(ctx, stop), queried)
	return e.State.Open == nil, "", err
}
