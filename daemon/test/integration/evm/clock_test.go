package evm

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/uniswapv2"
)

// lagging returns a venue whose wall clock is *lag behind the newest block.
func (c *chain) lagging(lag *time.Duration) *trades {
	return c.trading(func(s *uniswapv2.Config) {
		now := s.Now
		s.Now = func() time.Time { return now().Add(-*lag) }
	})
}

func TestDeadlineIsCountedOnTheChainsClock(t *testing.T) {
	lag := 5 * time.Minute
	c := startUniswap(t).lagging(&lag)
	order := func(side core.Side, limit string) venue.Order { // it lives a minute by the lagging clock
		o := c.order(side, "2", limit)
		o.Expires -= lag.Milliseconds()
		return o
	}
	c.fills(order(core.Buy, "101"))

	// The order outlives its minute neither on the chain, nor for a process with a right clock.
	unsent := order(core.Sell, "95")
	successor := c.trading(nil)
	c.want(successor.v.Query(c.ctx, unsent), core.Pending, "")
	c.expire()
	c.want(successor.v.Query(c.ctx, unsent), core.Cancelled, "its deadline")

	// Once the clock is set right, the correction would prolong an order.
	stale := c.order(core.Sell, "2", "95")
	c.want(successor.v.Do(c.ctx, stale), core.Rejected, "the clock was set")

	sell := order(core.Sell, "95")
	c.does(sell)
	c.blocks(2)
	c.filled(successor.v.Query(c.ctx, sell))

	lag = time.Hour // or a node that lies
	if a := c.v.Account(c.ctx); a.Err == "" {
		t.Fatalf("expected a block that far in the future to be refused, found %+v", a)
	}
}
