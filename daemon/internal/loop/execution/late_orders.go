package execution

import (
	"context"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file holds the rule for orders that an overloaded exchange executes after their deadline.
//
//   - A buy without a trace stays open for lostBuyPatience after its expiry, because waiting costs only
//     an entry.
//   - After that, the balances are watched. Whenever the coins grow, the exchange is asked for the
//     buy again. If it has filled, it is booked and sold: see core.LostBuy.
//   - The ID of a stop that was repeated is cancelled for some minutes: see venue.CopyCanceller.

const (
	// lostBuyPatience is for how long after its expiry a buy without a trace stays open.
	lostBuyPatience = 90 * time.Second
	// sweepPause is the time between two sweeps. Once the lost buys are an hour old, it is rareSweepPause.
	sweepPause     = 10 * time.Second
	rareSweepPause = 5 * time.Minute
	// lostBuyAge is the age from which a lost buy is no longer looked for.
	lostBuyAge = 7 * 24 * time.Hour
	// asksPerGrowth is how often the exchange is asked after the coins have grown, because its lists may lag.
	// askPause leaves most of Kraken's rate limit to other calls.
	asksPerGrowth = 8
	askPause      = 25 * time.Second
)

// lateOrders is the state of that rule. Times are those of Clock.Boot.
type lateOrders struct {
	sweptAt, askAt time.Duration
	// surplus is what the account last held beyond the position, if hasSurplus is set.
	surplus    fixed.Value
	hasSurplus bool
	// asks is how often the exchange is still asked for the lost buys.
	asks int
	// found is set while a lost buy is known to have filled, and is not booked yet.
	found bool
	// listUntil is until when the open orders are searched for copies that an earlier process has sent.
	listUntil time.Duration
}

// awaitsLostBuy reports whether a buy that the exchange does not know stays open nevertheless.
func (e *Executor) awaitsLostBuy(open *core.Intent) bool {
	return open.Side == core.Buy && e.isExchange() && !e.late.found && -e.inFlightFor(open) < lostBuyPatience
}

// explainsWithLostBuy reports whether an earlier lost buy has filled, while the open buy has no trace. The open
// buy is then given up at once, because only one order can be open, and those coins have no stop.
func (e *Executor) explainsWithLostBuy(ctx context.Context, a core.Account) bool {
	if !e.late.hasSurplus && a.Err == "" {
		e.late.surplus = e.State.Covered.Surplus
		e.late.hasSurplus = true
	}
	e.noteGrowth(a, e.State.Open.Qty)
	e.findLostBuy(ctx)
	return e.late.found
}

// expectCopies takes the time of the ledger's last outcome at a start. If that is recent, a copy of a stop that has
// ended may still arrive.
func (e *Executor) expectCopies(settledMS int64) {
	if age := -e.Clock.Machine().Until(settledMS); e.State.Covered.Surplus > 0 && 0 <= age && age < venue.SweepTime {
		e.late.listUntil = e.Clock.Boot() + venue.SweepTime - age
	}
}

// listsCopies reports whether a sweep must look for such a copy. A holder leaves the rate limit to its exit.
func (e *Executor) listsCopies() bool {
	return e.Params.ChangesStop && !e.Exposed() && e.late.sweptAt < e.late.listUntil
}

// cancelCopies cancels what may be left of the stops that have ended.
func (e *Executor) cancelCopies(ctx context.Context, v venue.CopyCanceller) {
	if lister, lists := e.listsOpenOrders(); lists && e.listsCopies() {
		open, _ := lister.OpenOrders(ctx) // After a failure, the next sweep lists again.
		for _, o := range open {
			if o.Stop && e.OrderEnded(o.ID) {
				v.ExpectCopy(o.ID)
			}
		}
	}
	v.CancelCopies(ctx, e.openID())
}

// lostBuys returns the lost buys that have expired within that age.
func (e *Executor) lostBuys(age time.Duration) []core.LostBuy {
	return slices.DeleteFunc(slices.Clone(e.State.LostBuys), func(b core.LostBuy) bool {
		return -e.Clock.Machine().Until(b.Expires) > age
	})
}

// openID returns the client order ID of the open intent, or "".
func (e *Executor) openID() string {
	if e.State.Open == nil {
		return ""
	}
	return e.State.Open.ID
}

// SweepAt returns when Sweep is due, by Clock.Boot, or false if it has nothing to do.
func (e *Executor) SweepAt() (time.Duration, bool) {
	v, repeats := e.Venue.(venue.CopyCanceller)
	switch {
	case !repeats:
		return 0, false
	case v.HasCopies(e.openID()), e.listsCopies(), len(e.lostBuys(time.Hour)) > 0, e.late.asks > 0:
		return e.late.sweptAt + sweepPause, true
	}
	return e.late.sweptAt + rareSweepPause, len(e.lostBuys(lostBuyAge)) > 0
}

// Sweep cancels late copies of stops that have ended, and looks for lost buys. It reports whether it has
// recorded anything. An error means that a record could not be written, or contradicts the ledger.
func (e *Executor) Sweep(ctx context.Context) (recorded bool, err error) {
	defer func() { e.late.sweptAt = e.Clock.Boot() }()
	if e.Margin() <= 0 || !e.Resolved() {
		return false, nil
	}
	ctx, cancel := e.SeriesIfSlow(ctx, min(salesTimeout, e.readTimeout()))
	defer cancel()
	if v, repeats := e.Venue.(venue.CopyCanceller); repeats {
		e.cancelCopies(ctx, v)
	}
	lost := e.lostBuys(lostBuyAge)
	if len(lost) == 0 {
		e.late.asks = 0
		e.late.hasSurplus = false
		return false, nil
	}
	e.noteGrowth(e.Venue.Account(ctx), lost[0].Qty)
	buy, status := e.findLostBuy(ctx)
	if buy == nil {
		return false, nil
	}
	e.late.found = false
	return true, e.bookLostBuy(*buy, status) //nolint:contextcheck // an order has a deadline of its own
}

// findLostBuy asks the exchange for the lost buys, if that is due. It returns one that has filled, or nil.
func (e *Executor) findLostBuy(ctx context.Context) (*core.LostBuy, venue.OrderStatus) {
	late := &e.late
	if late.asks == 0 || e.Clock.Boot() < late.askAt {
		return nil, venue.OrderStatus{}
	}
	late.found = false
	conclusive := true
	for _, buy := range slices.Backward(e.lostBuys(lostBuyAge)) {
		status := e.Venue.Query(ctx, venue.Order{ID: buy.ID, Action: buy.Action})
		if status.Result.Final() && len(status.Fills) > 0 {
			late.found = true
			late.sweptAt = 0
			return &buy, status
		}
		conclusive = conclusive && status.Result.Final()
	}
	if conclusive {
		late.asks--
		late.askAt = e.Clock.Boot() + askPause
	}
	return nil, venue.OrderStatus{}
}

// noteGrowth has the exchange asked for the lost buys if the account has gained a part of qty. A new process
// can't know that, so it asks once.
func (e *Executor) noteGrowth(a core.Account, qty fixed.Value) {
	if a.Err != "" {
		return
	}
	surplus := a.Total() - e.State.Position.Qty
	switch late := &e.late; {
	case !late.hasSurplus:
		late.asks = max(late.asks, 1)
	case surplus-late.surplus > qty/50:
		late.asks = asksPerGrowth
		late.askAt = 0
	}
	e.late.surplus = surplus
	e.late.hasSurplus = true
}

// bookLostBuy books a lost buy that has filled. Only one order can be open, so the stop of a newer position is
// cancelled first. If the exchange keeps that stop, the next sweep tries again.
func (e *Executor) bookLostBuy(buy core.LostBuy, status venue.OrderStatus) error {
	if stop := e.State.Stop(); stop != nil {
		if err := e.Command(&core.Command{Cancel: stop.ID}); err != nil {
			return err
		}
		if err := e.Cancel(); err != nil || e.State.Open != nil {
			return err
		}
	}
	if err := e.Command(&core.Command{Adopt: &core.Adoption{ID: buy.ID, Action: buy.Action}}); err != nil {
		return err
	}
	e.noteExpiry(e.State.Open)
	return e.recordStatus(e.State.Open, status, queried)
}
