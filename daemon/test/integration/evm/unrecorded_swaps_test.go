package evm

import (
	"context"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

func TestOnlySwapsThatTheLedgerLacksAreUnrecorded(t *testing.T) {
	c := startUniswap(t).trading(nil)
	// A request with this context fails, so a result without a block shows that no search was needed.
	noNode, cancel := context.WithCancel(c.ctx)
	cancel()
	expect := func(ctx context.Context, name string, seen venue.Seen, want bool) {
		t.Helper()
		c.v.Account(c.ctx)
		if found, ok := c.v.UnrecordedSince(ctx, seen); !ok || (found.Block > 0) != want {
			t.Errorf("%s: want an unrecorded swap: %t, got %+v and %t", name, want, found, ok)
		}
	}
	mine := func(o venue.Order) core.ChainState {
		c.does(o)
		c.blocks(3)
		return c.want(c.v.Query(c.ctx, o), core.Filled, "").Chain
	}
	if _, ok := c.v.UnrecordedSince(c.ctx, venue.Seen{}); ok {
		t.Error("want no result before the wallet is read")
	}

	buy := c.order(core.Buy, "7", "102")
	seen := venue.Seen{Ticket: buy.ResendToken}
	expect(noNode, "no transaction", seen, false)
	expect(c.ctx, "a new ledger and only approvals", venue.Seen{}, false)
	bought := mine(buy)
	expect(c.ctx, "a new ledger and a buy", venue.Seen{}, true)
	expect(noNode, "a new ledger and a search that fails", venue.Seen{}, true)
	expect(c.ctx, "a buy", seen, true)
	expect(c.ctx, "another wallet", venue.Seen{Ticket: strings.Replace(seen.Ticket, "venue=", "venue=0", 1)}, false)
	openBuy := venue.Seen{Ticket: seen.Ticket, Open: &core.Intent{Action: buy.Action}}
	expect(noNode, "the open buy", openBuy, false)

	exit := c.order(core.Sell, "1", "98")
	exit.ResendToken = c.v.Next(buy, venue.OrderStatus{})
	mine(exit)
	expect(c.ctx, "the exit of the open buy", openBuy, false)
	c.booked = bought
	expect(c.ctx, "a sale after the booked buy", seen, true)
	seen.Exit = &core.FallbackExit{ResendToken: exit.ResendToken}
	expect(c.ctx, "the fallback exit", seen, false)

	transfer := c.order(core.Burn, "3", "0")
	mine(transfer)
	seen = venue.Seen{Ticket: transfer.ResendToken}
	expect(c.ctx, "a transfer", seen, false)
	expect(noNode, "a search that fails", seen, true)
}
