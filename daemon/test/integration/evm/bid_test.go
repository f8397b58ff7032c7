package evm

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
)

func TestSellFillsAtThePoolsBid(t *testing.T) {
	c := startUniswap(t).trading(nil)
	c.fills(c.order(core.Buy, "50", "110"))
	bid, err := c.v.Bid(c.ctx, val("50"))
	c.must(err)
	const rounding = 1000 // the quote token has 6 decimals
	if fill := c.fills(c.order(core.Sell, "50", (bid - rounding).String())); fill.Price > bid+rounding {
		t.Fatalf("expected a fill at the bid of %s, found %+v", bid, fill)
	}
}
