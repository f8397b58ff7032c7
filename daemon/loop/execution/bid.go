package execution

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

// bidTime is the longest that an exit waits for the venue's bid.
const bidTime = time.Second

// Bid returns the venue's own bid, or 0 if it is unknown. The venue is asked only if the position
// could be sold now.
func (e *Executor) Bid() fixed.Value {
	v, ok := e.Venue.(venue.Bidder)
	if !ok || e.State.Position.Qty == 0 || e.State.Open != nil {
		return 0
	}
	ctx, cancel := e.Clock.WithTimeout(context.Background(), min(bidTime, e.orderTime()/4))
	defer cancel()
	bid, err := v.Bid(ctx, e.State.Position.Qty)
	if err != nil {
		e.Log.Info("the venue's bid is unknown, so the exit's limit falls step by step", "error", err.Error())
		return 0
	}
	return max(bid, 0)
}
