package spot

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// Query implements venue.Venue. Unless o is urgent, the status of a resting stop is read at most
// once in Timing.StopAge.
func (v *Venue) Query(ctx context.Context, o venue.Order) (result venue.OrderStatus) {
	defer v.tap.Order("Query", o, &result)()
	if err := v.checkKey(ctx); err != nil {
		return venue.OrderStatus{Result: core.Ambiguous, Reason: err.Error()}
	}
	isStop := v.stop.id == o.ID
	o.Urgent = o.Urgent || isStop && v.stop.suspect
	switch {
	case v.cancelAccepted(o):
		return v.statusAfterCancel(ctx, o, Unguarded)
	case o.Unconfirmed && o.Resend:
		return v.confirmStop(ctx, o)
	case isExit(o) && v.live.id == o.ID:
		return v.status(ctx, o, Unguarded)
	case isStop && !o.Urgent && venue.Within(v.now(), v.stop.restingAt, v.stopStatusAge()):
		return venue.OrderStatus{Result: core.Pending, Reason: stillOpen}
	}
	return v.status(ctx, o, Ordinary)
}

// IsOpen implements venue.OpenChecker.
func (v *Venue) IsOpen(ctx context.Context, id string) (bool, error) {
	switch r, err := v.driver.Find(ctx, Lookup{Order: venue.Order{ID: id}}); {
	case err != nil:
		return false, err
	case r == nil:
		return false, errors.New("the exchange has no such order")
	default:
		return r.State != Closed, nil
	}
}

func (v *Venue) lookup(o venue.Order, need Need) Lookup {
	maps.DeleteFunc(v.conclusiveAt, func(_ string, at time.Time) bool { return !v.now().Before(at) })
	_, sent := v.termsOf(o.ID)
	l := Lookup{Order: o, Need: need, Cancelled: v.cancelAccepted(o)}
	_, l.Missing = v.conclusiveAt[o.ID]
	l.Inherited = !sent && v.lifeLeft(o)+venue.ListsLag > 0
	if v.live.id == o.ID {
		l.Ref = v.live.ref
		l.MS = v.live.ms
		l.Urgent = o.Urgent || !v.live.unlistedSince.IsZero() // no cached quantity may end the order
	}
	return l
}

// status asks the exchange for the status of an order.
func (v *Venue) status(ctx context.Context, o venue.Order, need Need) venue.OrderStatus {
	const failed = "the order status query failed: "
	asked := v.now()
	switch r, err := v.driver.Find(ctx, v.lookup(o, need)); {
	case err != nil && err.Limited:
		return v.track(o, inconclusive(o, failed+err.Text))
	case err != nil:
		return v.track(o, venue.OrderStatus{Result: core.Ambiguous, Reason: failed + err.Text, Replay: err.Replay})
	case r == nil:
		return v.track(o, v.absent(ctx, o, asked))
	default:
		return v.track(o, v.settle(ctx, o, r, asked))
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
// its deadline, and then the exchange's lists may lag. A slow response may show the lists as they were
// when they were asked for, so both must have been over by then.
func (v *Venue) absent(ctx context.Context, o venue.Order, asked time.Time) venue.OrderStatus {
	const unlisted = "the exchange does not list the order"
	if o.Expires != 0 {
		if err := v.driver.Refresh(ctx, BeforeNotFound); err != nil {
			why := unlisted + ", and its server time is unknown: " + err.Error()
			return venue.OrderStatus{Result: core.Ambiguous, Reason: why}
		}
	}
	if left := v.lifeLeft(o) + venue.ListsLag; left+v.now().Sub(asked) > 0 {
		left = max(left, 0)
		v.conclusiveAt[o.ID] = v.now().Add(left)
		return inconclusive(o,
			fmt.Sprintf("%s, but it may still appear within %v", unlisted, max(left.Round(time.Second), time.Second)))
	}
	return venue.OrderStatus{Result: core.NotFound, Reason: "the exchange has no such order"}
}

// lifeLeft returns how long the exchange may still accept an order; it is negative afterwards.
//
// For an order of this process, the deadline is known. An earlier process had a clock of its own.
// Its order has expired once both our clock and the exchange's are past its expiry, and at the latest
// MaxLife after this process began. With an unknown expiry (0), the time counts from that beginning.
func (v *Venue) lifeLeft(o venue.Order) time.Duration {
	server := v.driver.ServerTime()
	if v.changes.id == o.ID && !v.changes.deadline.IsZero() {
		return v.changes.deadline.Sub(server)
	}
	if deadline := v.deadlineOf(o.ID); !deadline.IsZero() {
		return deadline.Sub(server)
	}
	o.Expires = max(o.Expires, o.Next.Expires)
	age := v.now().Sub(v.begun)
	if o.Expires == 0 {
		return -age
	}
	return min(max(v.clock.Until(o.Expires), time.UnixMilli(o.Expires).Sub(server)), v.timing.MaxLife-age)
}
