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
}

// awaitsLostBuy reports whether a buy that the exchange does not know stays open nevertheless.
func (e *Executor) awaitsLostBuy(open *core.Intent) bool {
	return open.Side == core.Buy && e.isExchange() && -e.inFlightFor(open) < lostBuyPatience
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
	case v.HasCopies(e.openID()), len(e.lostBuys(time.Hour)) > 0, e.late.asks > 0:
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
		v.CancelCopies(ctx, e.openID())
	}
	lost := e.lostBuys(lostBuyAge)
	if len(lost) == 0 {
		e.late.asks = 0
		return false, nil
	}
	e.noteGrowth(e.Venue.Account(ctx), lost[0].Qty)
	if e.late.asks == 0 || e.Clock.Boot() < e.late.askAt {
		return false, nil
	}
	conclusive := true
	for _, buy := range slices.Backward(lost) {
		status := e.Venue.Query(ctx, venue.Order{ID: buy.ID, Action: buy.Action})
		if status.Result.Final() && len(status.Fills) > 0 {
			return true, e.bookLostBuy(buy, status) //nolint:contextcheck // an order has a deadline of its own
		}
		conclusive = conclusive && status.Result.Final()
	}
	if conclusive {
		e.late.asks--
		e.late.askAt = e.Clock.Boot() + askPause
	}
	return false, nil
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
