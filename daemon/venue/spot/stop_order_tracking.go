package spot

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

// openStop is our stop order while it is not known to be final. The zero value means none.
type openStop struct {
	id string
	// locked is the quantity that it has yet to sell.
	locked fixed.Value
	// restingAt is when the exchange last showed the order as open, with nothing left to book.
	restingAt time.Time
	// uncoveredAt is when the balance first lacked the stop's coins. suspect is set from then until
	// the stop's status is read.
	uncoveredAt time.Time
	suspect     bool
	// cancelledAt is when the exchange accepted its cancel, or had nothing to cancel. It is reset
	// if the stop is still open venue.ListsLag later.
	cancelledAt time.Time
	// cancelSent is set while a cancel of ours may take effect.
	cancelSent bool
}

// Account implements venue.Venue. The coins that our stop locks count as available. If they vanish
// from the balance, they still count for venue.ListsLag, because the stop's status may not show its
// fill yet. Coins that our cancel has not freed yet count too, or the position would be
// sold as missing.
func (e *Engine) Account(ctx context.Context) (a core.Account) {
	defer e.tap.Account(&a)()
	if err := e.checkKey(ctx); err != nil {
		return core.Account{Err: err.Error()}
	}
	stop := &e.stop
	a = e.driver.Balances(ctx, stop.id != "")
	m := e.driver.Market()
	a.SellsRejected = m.NoSells != ""
	if a.Err != "" {
		return a
	}
	ours := min(a.Held, stop.locked)
	a.Base = venue.AddBalances(a.Base, ours)
	a.Held -= ours
	if late := min(a.Held, e.released-a.Base); late > 0 && e.freeing() {
		a.Base += late
		a.Held -= late
		a.Assumed = true
	}
	switch {
	case a.Base >= m.Lot.RoundDown(stop.locked):
		stop.uncoveredAt = time.Time{}
	case stop.uncoveredAt.IsZero():
		stop.uncoveredAt = e.now()
		stop.suspect = true
	}
	if e.lags(stop.uncoveredAt) {
		a.Base = stop.locked
		a.Assumed = true
	}
	return a
}

// freeing reports whether the exchange may still hold the coins of a stop that we have cancelled.
func (e *Engine) freeing() bool {
	return e.released > 0 && venue.Within(e.now(), e.stopEndedAt, venue.FreeLag)
}

// ExpectRelease implements venue.Releaser.
func (e *Engine) ExpectRelease(qty fixed.Value) {
	e.released = qty
	e.stopEndedAt = e.now()
}

// noteReleased updates the quantity that our cancel has released, given the status of a sell.
func (e *Engine) noteReleased(o venue.Order, status *venue.OrderStatus) {
	cancelled := status.Result == core.Cancelled || status.Result == core.Partial
	switch {
	case cancelled && e.stop.id == o.ID && e.stop.cancelSent:
		e.released = o.Qty - o.Booked.Qty
	case o.Trigger > 0 && status.Result == core.Pending:
		e.released = 0
	}
	for _, f := range status.Fills {
		e.released = max(e.released-f.Qty, 0)
	}
}

// cancelAccepted reports whether o is our stop, and the exchange has accepted its cancel.
func (e *Engine) cancelAccepted(o venue.Order) bool {
	return e.stop.id == o.ID && !e.stop.cancelledAt.IsZero()
}

// track notes the status of o, and returns it.
func (e *Engine) track(o venue.Order, status venue.OrderStatus) venue.OrderStatus {
	if o.Trigger > 0 {
		e.dateStop(o, &status)
	}
	if o.Side == core.Sell {
		e.noteReleased(o, &status)
	}
	final := status.Result.Final()
	if final && status.Result != core.NotFound && e.live.id == o.ID { // the lists may lag
		e.live = liveOrder{}
	}
	superseded := final && e.stop.id != o.ID && e.stop.id != ""
	if o.Trigger == 0 || superseded {
		return status
	}
	return e.trackStop(o, status)
}

// dateStop sets External and MS in the status of a stop.
func (e *Engine) dateStop(o venue.Order, status *venue.OrderStatus) {
	if e.live.id != o.ID || status.Result != core.Cancelled && status.Result != core.Partial {
		return
	}
	status.External = e.stop.id != o.ID || !e.stop.cancelSent
	status.MS = e.live.endMS
}

func (e *Engine) trackStop(o venue.Order, status venue.OrderStatus) venue.OrderStatus {
	if e.stop.id != o.ID {
		e.stop = openStop{id: o.ID}
	}
	switch {
	case status.Result == core.NotFound: // it may have just closed
		e.stop = openStop{id: o.ID, cancelledAt: e.stop.cancelledAt, cancelSent: e.stop.cancelSent}
		if _, waiting := e.conclusiveAt[o.ID]; !waiting { // the loop needs this result twice
			e.conclusiveAt[o.ID] = e.now().Add(venue.ListsLag)
		}
		return status
	case status.Result.Final():
		if status.Result != core.Rejected {
			e.stopEndedAt = e.now()
		}
		e.stop = openStop{}
		return status
	case status.Result == core.Pending && e.lags(e.stop.cancelledAt):
		status.Result = core.Ambiguous
		status.Reason = "cancelled, but still listed as open"
	case status.Result == core.Pending: // no list lags that long, so another cancel must be possible
		e.stop.cancelledAt = time.Time{}
		e.stop.cancelSent = false
	}
	e.stop.locked = o.Qty - o.Booked.Qty
	for _, f := range status.Fills {
		e.stop.locked -= f.Qty
	}
	e.stop.restingAt = time.Time{}
	if status.Result == core.Pending && len(status.Fills) == 0 {
		e.stop.restingAt = e.now()
	}
	return status
}
