package spot

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// openStop is our stop order while it is not known to be final. The zero value means none.
type openStop struct {
	id string
	// locked is the quantity that it has yet to sell.
	locked fixed.Value
	// restingAt is when the exchange last showed the order as open, with nothing left to book.
	restingAt time.Time
	// watchedAt is when the balances were last watched, and watched what they showed: see watch_balances.go.
	watchedAt time.Time
	watched   core.Account
	// uncoveredAt is when the balance first lacked the stop's coins. suspect is set from then until
	// the stop's status is read.
	uncoveredAt time.Time
	suspect     bool
	// cancelledAt is when the exchange accepted its cancel, or had nothing to cancel. It is reset
	// if the stop is still open venue.ListsLag later.
	cancelledAt time.Time
	// cancelSent is set while a cancel of ours may take effect.
	cancelSent bool
	// queriesInExit and blindQueries count queries that have repeated the stop: see repeat_requests.go.
	queriesInExit, blindQueries int
	// removal is set once the exchange has confirmed that cancel: see late_stop_status.go.
	removal *removal
}

// Account implements venue.Venue. The coins that our stop locks count as available. If they vanish
// from the balance, they still count for venue.ListsLag, because the stop's status may not show its
// fill yet. Coins that our cancel has not freed yet count too, or the position would be
// sold as missing.
func (v *Venue) Account(ctx context.Context) (a core.Account) {
	defer v.tap.Account(&a)()
	if err := v.checkKey(ctx); err != nil {
		return core.Account{Err: err.Error()}
	}
	stop := &v.stop
	a = v.driver.Balances(ctx, stop.id != "")
	m := v.driver.Market()
	a.SellsRejected = m.NoSells != ""
	if a.Err != "" {
		return a
	}
	v.balances = a
	ours := min(a.Held, stop.locked)
	a.Base = venue.AddBalances(a.Base, ours)
	a.Held -= ours
	if late := min(a.Held, v.released-a.Base); late > 0 && v.freeing() {
		a.Base += late
		a.Held -= late
		a.Assumed = true
	}
	switch {
	case a.Base >= m.Lot.RoundDown(stop.locked):
		stop.uncoveredAt = time.Time{}
	case stop.uncoveredAt.IsZero():
		stop.uncoveredAt = v.now()
		stop.suspect = true
	}
	if v.lags(stop.uncoveredAt) {
		a.Base = stop.locked
		a.Assumed = true
	}
	return a
}

// freeing reports whether the exchange may still hold the coins of a stop that we have cancelled.
func (v *Venue) freeing() bool {
	return v.released > 0 && venue.Within(v.now(), v.stopEndedAt, venue.FreeLag)
}

// ExpectRelease implements venue.Releaser.
func (v *Venue) ExpectRelease(qty fixed.Value) {
	v.released = qty
	v.stopEndedAt = v.now()
}

// noteReleased updates the quantity that our cancel has released, given the status of a sell.
func (v *Venue) noteReleased(o venue.Order, status *venue.OrderStatus) {
	cancelled := status.Result == core.Cancelled || status.Result == core.Partial
	switch {
	case cancelled && v.stop.id == o.ID && v.stop.cancelSent:
		v.released = o.Qty - o.Booked.Qty
	case o.Trigger > 0 && status.Result == core.Pending:
		v.released = 0
	}
	for _, f := range status.Fills {
		v.released = max(v.released-f.Qty, 0)
	}
}

// cancelAccepted reports whether o is our stop, and the exchange has accepted its cancel.
func (v *Venue) cancelAccepted(o venue.Order) bool {
	return v.stop.id == o.ID && !v.stop.cancelledAt.IsZero()
}

// track notes the status of o, and returns it.
func (v *Venue) track(o venue.Order, status venue.OrderStatus) venue.OrderStatus {
	if o.Trigger > 0 {
		v.dateStop(o, &status)
	}
	if o.Side == core.Sell {
		v.noteReleased(o, &status)
	}
	final := status.Result.Final()
	if final && status.Result != core.NotFound && v.live.id == o.ID { // the lists may lag
		v.live = liveOrder{}
	}
	superseded := final && v.stop.id != o.ID && v.stop.id != ""
	if o.Trigger == 0 || superseded {
		return status
	}
	return v.trackStop(o, status)
}

// dateStop sets External and MS in the status of a stop.
func (v *Venue) dateStop(o venue.Order, status *venue.OrderStatus) {
	if v.live.id != o.ID {
		return
	}
	switch status.Result {
	case core.Cancelled, core.Partial:
		status.External = v.stop.id != o.ID || !v.stop.cancelSent
		status.MS = v.live.endMS
	case core.Filled:
		status.MS = v.live.endMS
	}
}

func (v *Venue) trackStop(o venue.Order, status venue.OrderStatus) venue.OrderStatus {
	if v.stop.id != o.ID {
		v.stop = openStop{id: o.ID}
	}
	switch {
	case status.Result == core.NotFound: // it may have just closed
		v.stop = openStop{
			id: o.ID, cancelledAt: v.stop.cancelledAt, cancelSent: v.stop.cancelSent,
			queriesInExit: v.stop.queriesInExit, blindQueries: v.stop.blindQueries,
		}
		if _, waiting := v.conclusiveAt[o.ID]; !waiting { // the loop needs this result twice
			v.conclusiveAt[o.ID] = v.now().Add(venue.ListsLag)
		}
		return status
	case status.Result.Final():
		if status.Result != core.Rejected {
			v.stopEndedAt = v.now()
		}
		if r := v.stop.removal; r != nil && !v.lags(r.at) {
			status.Late = true
		}
		v.stop = openStop{}
		return status
	case status.Result == core.Pending && v.lags(v.stop.cancelledAt):
		status.Result = core.Ambiguous
		status.Reason = "cancelled, but still listed as open"
	case status.Result == core.Pending: // no list lags that long, so another cancel must be possible
		v.stop.cancelledAt = time.Time{}
		v.stop.cancelSent = false
	}
	v.stop.locked = o.Qty - o.Booked.Qty
	for _, f := range status.Fills {
		v.stop.locked -= f.Qty
	}
	v.stop.restingAt = time.Time{}
	if status.Result == core.Pending && len(status.Fills) == 0 {
		v.stop.restingAt = v.now()
	}
	return status
}

// BalancesHeld implements venue.BalanceThrottler.
func (v *Venue) BalancesHeld() bool {
	throttler, ok := v.driver.(venue.BalanceThrottler)
	return ok && throttler.BalancesHeld()
}
