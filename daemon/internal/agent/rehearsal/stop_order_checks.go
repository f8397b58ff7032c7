package rehearsal

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/preflight"
)

const (
	// stopBps is how far below the bid a new stop is.
	stopBps = 300
	// longGap is the time without a stop that gets a warning.
	longGap = 5 * time.Second
)

// tryStops runs the steps that test the exchange stop. Once an order has sold any coins, it skips
// the steps that place or check a stop.
func (r *run) tryStops(ctx context.Context) error {
	for _, s := range []step{
		{"place stop", r.placeStop},
		{"find stop", r.findStop},
		{"move stop", r.moveStop},
		{"find new stop", r.findStop},
		{"exit", r.tryExit},
		{"last stop", r.placeLastStop},
	} {
		if r.selling() {
			r.row(preflight.Unknown, s.name, "untested, because an earlier order has filled")
		} else if err := r.take(ctx, s); err != nil {
			return err
		}
	}
	if r.sharesCoins() {
		r.row(preflight.Unknown, "swap", "untested at the daemon's pace, because the account has other coins "+
			"that an order could take; each order waited for checks that the daemon does not make")
	}
	if o := r.last(); o.Trigger == 0 || o.Booked.Qty == 0 {
		return nil
	}
	return r.take(ctx, step{"stop's fill", r.checkFill})
}

// selling reports whether any of the coins have been sold.
func (r *run) selling() bool {
	return slices.ContainsFunc(r.Orders, func(o order) bool { return o.Side == core.Sell && o.Booked.Qty > 0 })
}

// sharesCoins reports whether the account already had enough of the owner's coins for an order. If
// so, a duplicate sell after a misread status could sell them instead of being rejected.
func (r *run) sharesCoins() bool {
	others := r.Before.Lot.RoundDown(venue.AddBalances(r.Before.Base, r.Before.Held))
	return others > 0 && r.Before.Lot.MeetsMinimum(others, r.entry.Limit)
}

// farBps returns a distance from the bid that the price is unlikely to move, but that is within the
// exchange's price band.
func (r *run) farBps() int64 { return min(stopBps, cmp.Or(r.Before.StopBandBps/2, stopBps)) }

func (r *run) stopAt(bps int64) core.Action {
	stop := r.sellAt(below(r.Bid, bps))
	stop.Trigger = stop.Reference
	return stop
}

func (r *run) sellAt(price fixed.Value) core.Action {
	return core.Action{Side: core.Sell, Qty: r.held(), Reference: price, Limit: below(price, limitBps)}
}

func (r *run) placeStop(ctx context.Context) (string, error) {
	return r.protect(ctx, r.stopAt(r.farBps()))
}

func (r *run) protect(ctx context.Context, stop core.Action) (string, error) {
	if err := r.submit(ctx, stop, core.Pending, core.Partial, core.Filled); err != nil {
		return "", err
	}
	r.reportGap()
	return "a stop was accepted at about " + r.price(stop.Trigger), nil
}

// reportGap prints the time without a stop that has just ended, if there was one.
func (r *run) reportGap() {
	if r.unguardedAt.IsZero() || r.Params.StopStepBps == 0 {
		return
	}
	gap := time.Since(r.unguardedAt).Round(time.Millisecond)
	r.unguardedAt = time.Time{}
	verdict := preflight.Pass
	if gap >= longGap {
		verdict = preflight.Warn
	}
	r.row(verdict, "without a stop", fmt.Sprintf("for at most %v", gap))
}

// findStop checks the stop's status, the open orders and the balances. These reads come after the
// stop is placed, so that they don't delay it.
func (r *run) findStop(ctx context.Context) (string, error) {
	const reached = "the price has reached the stop"
	if err := r.pollStop(ctx); err != nil || r.selling() {
		return reached, err
	}
	err := r.confirm(ctx, venue.OpenOrder{ID: r.last().ID, Stop: true})
	if err != nil && r.pollStop(ctx) == nil && r.selling() {
		return reached, nil
	}
	return "its status and the open orders show it, and the balances match the fills", err
}

func (r *run) pollStop(ctx context.Context) error {
	return r.await(ctx, r.executor.Poll, core.Pending, core.Partial, core.Filled)
}

// confirm waits until exactly these orders are open, and the balances match the fills.
func (r *run) confirm(ctx context.Context, open ...venue.OpenOrder) error {
	if err := r.expectOpen(ctx, open...); err != nil {
		return err
	}
	_, err := r.balances(ctx)
	return err
}

// cancelStop cancels the stop, so that a plain sell can follow.
func (r *run) cancelStop(ctx context.Context) error {
	r.last().Successor = core.Action{}
	if err := r.await(ctx, r.cancel, core.Cancelled, core.Partial, core.Filled); err != nil {
		return err
	}
	return r.confirmEnded(ctx)
}

// confirmEnded waits until no order is open, if the next one could otherwise sell the owner's
// coins.
func (r *run) confirmEnded(ctx context.Context) error {
	if !r.sharesCoins() {
		return nil
	}
	defer r.refreshBid(ctx) // the checks may wait for the rate limit
	return r.confirm(ctx)
}

// tryExit swaps the stop for a sell, as an agent does for a partial exit, or if a change fails. The
// sell's limit is above the market, so the coins remain for the last stop.
func (r *run) tryExit(ctx context.Context) (string, error) {
	r.refreshBid(ctx)
	if err := r.cancelStop(ctx); err != nil || r.selling() {
		return "", cmp.Or[error](err, untestedError("the stop filled first"))
	}
	sell := r.sellAt(r.Bid)
	sell.Limit = r.Bid + (r.Bid - below(r.Bid, r.farBps()))
	err := r.submit(ctx, sell, core.Cancelled, core.Partial, core.Filled)
	return "a sell was accepted after the cancel; its limit was above the market, to keep the coins for a stop", err
}

// placeLastStop places the stop that becomes the sale. It runs right after tryExit, as the daemon
// replaces its stop after an unfilled sell.
func (r *run) placeLastStop(ctx context.Context) (string, error) {
	if r.sharesCoins() {
		if _, err := r.balances(ctx); err != nil {
			return "", err
		}
		r.refreshBid(ctx)
	}
	return r.placeStop(ctx)
}

// checkFill returns an error if the stop has filled although the price was far from its trigger. An
// agent's stop would then sell every position at once.
func (r *run) checkFill(context.Context) (string, error) {
	o := r.last()
	atTrigger, _ := o.Booked.Qty.Mul(o.Trigger, fixed.Ceil) // it is about what the buy has cost
	if below(o.Booked.Notional, limitBps) > atTrigger {
		return "", fmt.Errorf("the stop sold %s, far above its trigger of %s", r.fill(), r.price(o.Trigger))
	}
	return r.fill(), nil
}
