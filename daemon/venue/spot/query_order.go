package spot

import (
	"context"
	"fmt"
	"maps"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

// Query implements venue.Venue. Unless o is urgent, the status of a resting stop is read at most
// once in Timing.StopAge.
func (e *Engine) Query(ctx context.Context, o venue.Order) (result venue.OrderStatus) {
	defer e.tap.Order("Query", o, &result)()
	if err := e.checkKey(ctx); err != nil {
		return venue.OrderStatus{Result: core.Ambiguous, Reason: err.Error()}
	}
	isStop := e.stop.id == o.ID
	o.Urgent = o.Urgent || isStop && e.stop.suspect
	switch {
	case e.cancelAccepted(o), isExit(o) && e.live.id == o.ID:
		return e.status(ctx, o, Unguarded)
	case isStop && !o.Urgent && venue.Within(e.now(), e.stop.restingAt, e.timing.StopAge):
		return venue.OrderStatus{Result: core.Pending, Reason: stillOpen}
	}
	return e.status(ctx, o, Ordinary)
}

func (e *Engine) lookup(o venue.Order, need Need) Lookup {
	maps.DeleteFunc(e.conclusiveAt, func(_ string, at time.Time) bool { return !e.now().Before(at) })
	_, sent := e.termsOf(o.ID)
	l := Lookup{Order: o, Need: need, Cancelled: e.cancelAccepted(o)}
	_, l.Missing = e.conclusiveAt[o.ID]
	l.Inherited = !sent && e.lifeLeft(o)+venue.ListsLag > 0
	if e.live.id == o.ID {
		l.Ref = e.live.ref
		l.MS = e.live.ms
		l.Urgent = o.Urgent || !e.live.unlistedSince.IsZero() // no cached quantity may end the order
	}
	return l
}

// status asks the exchange for the status of an order.
func (e *Engine) status(ctx context.Context, o venue.Order, need Need) venue.OrderStatus {
	const failed = "the order status query failed: "
	asked := e.now()
	switch r, err := e.driver.Find(ctx, e.lookup(o, need)); {
	case err != nil && err.Limited:
		return e.track(o, inconclusive(o, failed+err.Text))
	case err != nil:
		return e.track(o, venue.OrderStatus{Result: core.Ambiguous, Reason: failed + err.Text, Replay: err.Replay})
	case r == nil:
		return e.track(o, e.absent(ctx, o))
	default:
		return e.track(o, e.settle(ctx, o, r, asked))
	}
}

// inconclusive returns the status of an order that a later query will settle. That is Pending for
// an immediate-or-cancel order, but Ambiguous for a stop, where Pending would confirm that it
// rests.
func inconclusive(o venue.Order, why string) venue.OrderStatus {
	if o.Trigger > 0 {
		return venue.OrderStatus{Result: core.Ambiguous, Reason: why}
	}
	return venue.OrderStatus{Result: core.Pending, Reason: why}
}

// absent returns the status of an order that the exchange does not list. It may be in flight until
// its deadline, and then the exchange's lists may lag.
func (e *Engine) absent(ctx context.Context, o venue.Order) venue.OrderStatus {
	const unlisted = "the exchange does not list the order"
	if o.Expires != 0 {
		if err := e.driver.Refresh(ctx, BeforeNotFound); err != nil {
			why := unlisted + ", and its server time is unknown: " + err.Error()
			return venue.OrderStatus{Result: core.Ambiguous, Reason: why}
		}
	}
	if left := e.lifeLeft(o) + venue.ListsLag; left > 0 {
		e.conclusiveAt[o.ID] = e.now().Add(left)
		return inconclusive(o,
			fmt.Sprintf("%s, which is inconclusive for another %v", unlisted, left.Round(time.Second)))
	}
	return venue.OrderStatus{Result: core.NotFound, Reason: "the exchange has no such order"}
}

// lifeLeft returns how long the exchange may still accept an order; it is negative afterwards.
//
// For an order of this process, the deadline is known. An earlier process had a clock of its own.
// Its order has expired once both our clock and the exchange's are past its expiry, and at the latest
// MaxLife after this process began. With an unknown expiry (0), the time counts from that beginning.
func (e *Engine) lifeLeft(o venue.Order) time.Duration {
	server := e.driver.ServerTime()
	if t, ok := e.termsOf(o.ID); ok {
		return t.Deadline.Sub(server)
	}
	age := e.now().Sub(e.begun)
	if o.Expires == 0 {
		return -age
	}
	return min(max(e.clock.Until(o.Expires), time.UnixMilli(o.Expires).Sub(server)), e.timing.MaxLife-age)
}
