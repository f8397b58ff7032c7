package rehearsal

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/preflight"
)

// This file moves the stop and sells as an agent does: see exit_stop_change.go in package core. The
// exchanges don't document all that a change relies on, so each result is printed for the user.

// salePause is the time between two queries of a sale that has not filled yet.
const salePause = time.Second

// changeStop asks the exchange to give the stop the terms next, until its response is clear. The
// stop is then changed, has filled, or was cancelled because the exchange did not accept the
// change.
func (r *run) changeStop(ctx context.Context, next core.Action) error {
	o := r.last()
	o.Successor = core.Action{}
	if next.Trigger > 0 {
		o.Successor = next
	}
	o.Next = next
	o.Next.Expires = r.executor.Expires(orderLife)
	if err := r.save(); err != nil {
		return fmt.Errorf("recording the change: %w", err)
	}
	r.row("", "changing", fmt.Sprintf("the %s to a limit of %s", o, r.price(next.Limit)))
	r.Books.Open.Stop.Next = o.Next
	return r.await(ctx, func(ctx context.Context) error {
		if !o.changing() {
			return r.executor.Poll(ctx)
		}
		if err := r.cancel(ctx); err != nil || !o.changing() {
			return err
		}
		return fmt.Errorf("the exchange has not confirmed the change of the stop (%s)", o.Detail)
	}, core.Pending, core.Cancelled, core.Partial, core.Filled)
}

// changing reports whether the order is open, and its last change is unconfirmed.
func (o *order) changing() bool { return o.Next.Side != "" && !o.Result.Final() }

func (r *run) moveStop(ctx context.Context) (string, error) {
	r.refreshBid(ctx)
	next := r.stopAt(r.farBps() * 2 / 3)
	if err := r.changeStop(ctx, next); err != nil || r.selling() {
		return "", cmp.Or[error](err, untestedError("the stop filled first"))
	}
	if !r.last().Result.Final() {
		r.row(preflight.Pass, "way to move", "on this account, an agent moves its stop order by changing it")
		return "the stop was changed to about " + r.price(next.Trigger), nil
	}
	r.row(preflight.Warn, "way to move", "the exchange did not accept the change, so on this account "+
		"an agent cancels its stop order and places a new one")
	if err := r.confirmEnded(ctx); err != nil {
		return "", err
	}
	return r.protect(ctx, next)
}

// sellByChange changes the stop into the sale, and cancels a sale that rests. The order has ended
// afterwards, and a plain sell can follow for any coins that are left.
func (r *run) sellByChange(ctx context.Context) error {
	o := r.last()
	if err := r.changeStop(ctx, r.sellAt(r.Bid)); err != nil {
		return err
	}
	for r.Books.SaleIsDue(time.Now().UnixMilli()) {
		if err := sleep(ctx, salePause); err != nil {
			return err
		}
		if err := r.await(ctx, r.executor.Poll, core.Pending, core.Cancelled, core.Partial, core.Filled); err != nil {
			return err
		}
	}
	rests := !o.Result.Final()
	if rests {
		r.refreshBid(ctx)
	}
	r.reportSale(rests)
	if r.held() == 0 && !rests {
		return nil
	}
	return r.cancelStop(ctx)
}

// reportSale prints which way an agent sells on this account. rests is true if the sale is still
// open.
func (r *run) reportSale(rests bool) {
	const (
		name  = "way to sell"
		swaps = ", so on this account an agent cancels its stop order and then sells"
	)
	switch o := r.last(); {
	case o.Selling && o.Result == core.Filled:
		r.row(preflight.Pass, name, "on this account, an agent sells by changing its stop order, without a cancel")
	case rests && (r.Bid < o.Limit || r.selling()):
		r.row(preflight.Unknown, name, "the exchange accepted the change, but the buyers at its limit were gone")
	case rests:
		r.row(preflight.Warn, name, "the exchange accepted the change, but had not sold after 3 seconds"+swaps)
	case r.selling():
		r.row(preflight.Unknown, name, "untested, because the stop filled first")
	default:
		r.row(preflight.Warn, name, "the exchange did not accept the change"+swaps)
	}
}
