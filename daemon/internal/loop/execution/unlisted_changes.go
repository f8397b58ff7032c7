package execution

import (
	"cmp"
	"context"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// This file books a conversion and a split: see reconcile_unlisted_change.go in core.

// conversion returns the Adoption for a conversion that the balances a show, or nil.
func (e *Executor) conversion(ctx context.Context, a *core.Account) *core.Adoption {
	// Balances from before our own fill would look like a trade of the owner's.
	if e.State.Position.Cancel.MS == 0 || e.Clock.Boot() < e.fillsSettleAt {
		return nil
	}
	ctx, cancel := e.Clock.WithTimeout(ctx, lookTimeout)
	defer cancel()
	return e.Params.Conversion(e.State, a, e.Bid(ctx), cmp.Or(a.Server, e.Clock.Wall().UnixMilli()))
}

// bookSplit ends the position if the balances a, which may be nil, show a split. It reports whether it has.
func (e *Executor) bookSplit(a *core.Account) (booked bool, _ error) {
	c := e.State.Split(a, e.quickBid)
	if c == nil || e.ordersHeld || e.AnotherAccount() {
		return false, nil
	}
	ended, _, err := e.EndOrder()
	if err != nil || !ended || e.State.Position.Qty != c.WriteOff.Qty {
		return false, err
	}
	return true, e.Command(c)
}
