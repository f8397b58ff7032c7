package execution

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file holds the rules for an exchange stop whose requests may be lost or late. See
// core.StopState for when one is placed and cancelled.
//
//   - A working stop is queried at every tick, every 10 s, and each second while an exit waits for
//     it. A stop in any other state is polled like any open order.
//   - The venue repeats a new stop until it is confirmed, and a change until its response is clear.
//     A cancel is sent once. If the stop is then found as it was, core decides again.
//   - "Not found" is final only after the request's deadline, and only if the venue returns it
//     twice, at least venue.ListsLag apart.
//   - After a failed ledger write, a working stop is kept, and no fallback exit is submitted.
//   - A stop whose record was lost is adopted: see unrecorded_orders.go.

// unlisted is an exchange stop that the venue could not find after its request's deadline.
type unlisted struct {
	id    string
	since time.Duration // when the venue first reported it as not found, by Clock.Boot
}

// stopUnlisted reports whether the venue could not find the exchange stop when it last responded.
func (e *Executor) stopUnlisted() bool {
	return e.State.Open != nil && e.State.Open.ID == e.unlisted.id
}

// stopGone notes a response about the exchange stop, and reports whether "not found" is final.
func (e *Executor) stopGone(stop *core.Intent, result core.Result) bool {
	switch {
	case result == core.Pending:
		e.unlisted = unlisted{}
	case result != core.NotFound || e.mayStillArrive(stop):
	case e.unlisted.id != stop.ID:
		e.unlisted = unlisted{stop.ID, e.Clock.Boot()}
	default:
		return e.Clock.Boot()-e.unlisted.since >= venue.ListsLag
	}
	return false
}

// queryOpen returns the status of the open intent. With urgent, it is not served from a cache.
func (e *Executor) queryOpen(ctx context.Context, urgent bool) venue.OrderStatus {
	order := e.openOrder()
	if order.ManualSale.Qty > 0 { // an earlier process adopted it
		return statusOfSale(order.ManualSale)
	}
	order.Resend = e.Margin() > 0
	order.Unconfirmed = e.repeatsStop()
	ms := e.Clock.Wall().UnixMilli()
	waits := e.State.SaleIsDue(ms) || e.State.WaitsForStop(e.Params, ms)
	order.Urgent = urgent || waits || order.Unconfirmed && e.State.Exit != ""
	return e.Venue.Query(ctx, order)
}

// repeatsStop reports whether the open intent is a stop that the venue may submit again. A ledger that may be
// incomplete can't know that the position is still there.
func (e *Executor) repeatsStop() bool {
	s := &e.startup
	trusted := s.since == 0 || s.ordinary && s.lacked == ""
	unconfirmed := e.State.Open.Stop.State == core.StopPendingNew && e.State.Open.Reason != reason.Recovered
	return e.Params.ChangesStop && unconfirmed && trusted && !e.ordersHeld && e.disputed.id != e.State.Open.ID
}

// StopConfirmed returns when the venue last showed this process an exchange stop as open, or the
// zero time.
func (e *Executor) StopConfirmed() time.Time { return e.stopConfirmed }

// Protect places a missing exchange stop before the daemon shuts down. It cancels none. If an order is still
// on its way, Protect first waits for its status, because a sell that never arrives leaves the coins bare.
func (e *Executor) Protect(ctx context.Context) error {
	if e.Params.StopStepBps == 0 || e.State.Protected() {
		return nil
	}
	err := e.pollPatiently(ctx)
	for try := 0; err == nil && try < protectPolls && e.statusIsWorthAWait(); try++ {
		e.Renew()
		e.Clock.Pause(ctx, protectPause)
		err = e.pollPatiently(ctx)
	}
	if err != nil || e.State.Open != nil {
		return err
	}
	_, err = e.Execute(core.StepObservation{NoSell: true}) //nolint:contextcheck // an order has a deadline of its own
	return err
}

// pollPatiently is Poll with a timeout for each request.
func (e *Executor) pollPatiently(ctx context.Context) error {
	ctx, cancel := e.Series(ctx, e.Tick.Deadline)
	defer cancel()
	return e.Poll(ctx)
}

// statusIsWorthAWait reports whether a stopping daemon should ask again for the open order. That order's
// status must be due soon, and a stop must still be able to follow it.
func (e *Executor) statusIsWorthAWait() bool {
	if !e.isExchange() || e.State.Open == nil || e.State.Protected() {
		return false
	}
	dueSoon := e.Clock.Boot() < e.openUntil+venue.ListsLag+venue.SlowTimeout
	return dueSoon && e.Margin() > venue.OrderLead && e.GraceLeft() > protectTime
}
