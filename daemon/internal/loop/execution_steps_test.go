package loop_test

import (
	"context"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

func TestExitBetweenTicksCancelsAPartlyFilledBuy(t *testing.T) {
	g := newGuarded(t)
	half := g.exchange.Market.Do(context.Background(), venue.Order{
		ID: "half", Action: core.Action{Side: core.Buy, Qty: fixed.One / 2, Limit: g.price, Reference: g.price},
	})
	g.respondWith(venue.OrderStatus{Result: core.Pending, Fills: half.Fills}, "buy")
	g.Start()
	g.tick()
	g.expect(g.Holding() && !g.Resolved(), "a position and an open buy")

	g.fault = func(request string, _ venue.Order, pass func() venue.OrderStatus) venue.OrderStatus {
		switch request {
		case "query":
			return venue.OrderStatus{Result: core.Pending}
		case "cancel":
			return venue.OrderStatus{Result: core.Partial}
		}
		return pass()
	}
	g.move("96.5")
	g.Idle(time.Minute)
	g.expectSold()
}

func TestNoCancelIsSentWithoutTheLease(t *testing.T) {
	t.Run("it expires while the cancel is recorded", func(t *testing.T) {
		g := startProtected(t)
		g.Lease.Command.Flatten = true
		g.Disk.AfterCommit = func() { g.Lease.TimeLeft = 0 }
		g.expectRequests("query, balance", g.tick)
		g.expect(g.stopState() == v1alpha1.ExchangeStopPendingCancel, "a recorded cancel")
	})
	t.Run("it expires before the next cancel", func(t *testing.T) {
		g := startProtected(t)
		g.Lease.Command.Flatten = true
		g.respondWith(noResponse, "cancel")
		g.expectRequests("query, balance, cancel", g.tick)
		g.Lease.TimeLeft = 0
		g.expectRequests("query, balance", g.tick)
		g.Lease.TimeLeft = time.Hour
		g.expectRequests("query, balance, cancel", g.tick)
	})
}

// TestEachStepIsProgress: steps follow each other without a tick, and together they may take longer
// than the Lease lasts.
func TestEachStepIsProgress(t *testing.T) {
	g := newGuarded(t, withStop)
	leadership := &progressing{Unfenced: lease.NewUnfenced(1)}
	g.Leadership = leadership
	g.Start()
	g.tick()

	g.fault = func(request string, _ venue.Order, pass func() venue.OrderStatus) venue.OrderStatus {
		g.expect(leadership.calls > 0, "progress before the "+request)
		leadership.calls = 0
		return pass()
	}
	g.breach()
	g.expectRequests("balance, cancel, sell", g.idle(11*time.Second))
}

func TestStepsOrderOutlivesASlowCommit(t *testing.T) {
	g := startGuarded(t)
	g.Disk.BeforeCommit = func() { g.Clock.Advance(3 * time.Second) }
	g.tick()
	g.move("96")
	g.Idle(time.Minute)
	g.expect(g.Flat() && len(g.Steps()) == 1, "a sale at the first try")
}

func TestStepAsksForABidThatItsReadingLacks(t *testing.T) {
	g := startGuarded(t)
	g.move("96")
	g.onAccount = func() { g.showsBid = true }
	g.trade("90")
	g.Idle(11 * time.Second)
	g.expect(g.Flat() && g.Sent[1].Limit == fixed.MustParse("88.2"),
		"a sale at the first try, 2 % below the venue's bid")
}

// Without the flatten, the floor would be 95.06.
func TestFlattenAlsoLowersTheFloorBetweenTicks(t *testing.T) {
	g := startGuarded(t)
	g.showsBid = true
	g.trade("50")
	g.Lease.Command.Flatten = true
	g.tick()
	g.trade("90")
	g.Idle(time.Second)
	g.expectSold()
}
