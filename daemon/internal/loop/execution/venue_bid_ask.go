package execution

import (
	"context"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// Bid returns the venue's own bid, or 0 if it is unknown. A liquidity pool's bid depends on the
// quantity sold, so it has none without a position.
func (e *Executor) Bid(ctx context.Context) fixed.Value {
	v, ok := e.Venue.(venue.Bidder)
	if !ok || e.skipsBid || e.Params.Pool && e.State.Position.Qty == 0 {
		return 0
	}
	bid, err := v.Bid(ctx, e.State.Position.Qty)
	if err != nil {
		e.Log.V(1).Info("the exchange's bid is unknown", "error", err.Error())
		return 0
	}
	return max(bid, 0)
}

// exitPrice returns the price by which the venue judges the size of an exit. The last price may be old
// or false, so the venue's bid is read before that price can make the position too small.
func (e *Executor) exitPrice(ctx context.Context) fixed.Value {
	s := e.State
	if s.Stop() == nil || !s.TooLittle(s.Position.Qty, s.LastPrice) {
		return s.LastPrice
	}
	ctx, cancel := e.Clock.WithTimeout(ctx, bidTimeout)
	defer cancel()
	return max(s.LastPrice, e.Bid(ctx))
}

// HasBid reports whether the venue has a bid of its own.
func (e *Executor) HasBid() bool {
	_, ok := e.Venue.(venue.Bidder)
	return ok
}

// Ask returns the venue's own ask, or 0 if it is not known within bidTimeout.
func (e *Executor) Ask(ctx context.Context) fixed.Value {
	v, ok := e.Venue.(venue.Asker)
	if !ok {
		return 0
	}
	ctx, cancel := e.Clock.WithTimeout(ctx, bidTimeout)
	defer cancel()
	ask, err := v.Ask(ctx)
	if err != nil {
		e.Log.V(1).Info("the venue's ask is unknown", "error", err.Error())
		return 0
	}
	return ask
}
