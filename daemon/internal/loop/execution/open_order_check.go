package execution

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file holds the rule for the open orders before a buy. A ledger can be out of date without any
// restart, as after a virtual machine's snapshot, and a second daemon may have started since ours.
//
//   - Each buy first reads the market's open orders. If one has an agent's mark and is not in our
//     ledger, the buy is not submitted, and the agent pauses. Merely waiting would not do: once that
//     order has filled, its loss would count in no limit.
//   - If the list can't be read, the buy is not submitted either. Its signal then waits as during
//     startup reconciliation, until a poll has read the list.
//   - The list has a tick.deadline of its own. With one deadline for the balances and the list, nothing could
//     be bought at a slow exchange, and a longer tick.deadline would delay exits. The buy gets that extra time
//     only while its prices are within their maximum age, and never during a shutdown.
//   - An order of our own ledger is never a stray, because a busy exchange may list it for minutes after
//     its end. It is ignored for endedGrace after the venue has confirmed that end. Later its own status
//     decides: buys wait until it has ended, and the owner is told once if it is really open.

const (
	endedGrace = time.Minute
	// rememberedOrders bounds the memory of our ended orders.
	rememberedOrders = 1024
)

var (
	errStray    = errors.New("an agent's order is open in this market, and the ledger lacks it")
	errStopping = errors.New("the daemon is stopping, and has not checked the open orders")
)

// strayCheck is the state of that rule.
type strayCheck struct {
	// err is why the next buy must not be submitted, or nil.
	err error
	// ended holds our latest orders that the ledger has as ended, oldest first.
	ended []endedOrder
	// announced is the ID of the last such order of which the owner was told that it is open.
	announced string
}

type endedOrder struct {
	id string
	// ignoredUntil is the time, by Clock.Boot, until which the order may still be listed as open.
	ignoredUntil time.Duration
}

// openOrders is what one reading of the open orders has shown.
type openOrders struct {
	// stray is the ID of a marked order that the ledger lacks, and stillOpen that of an order which the
	// ledger has as ended. Each may be "".
	stray, stillOpen string
	// err is why the list, or the status of one of our orders in it, is unknown.
	err error
}

// waits reports whether buys wait for another list of the open orders.
func (c *strayCheck) waits() bool {
	return c.err != nil && !errors.Is(c.err, errStray) && !errors.Is(c.err, errStopping)
}

// index returns the position of an order in ended, or -1.
func (c *strayCheck) index(id string) int {
	return slices.IndexFunc(c.ended, func(o endedOrder) bool { return o.id == id })
}

// OrderEnded reports whether the ledger has a recent order with that client order ID as ended.
func (e *Executor) OrderEnded(id string) bool { return e.strays.index(id) >= 0 }

// noteEnded remembers that our order with that ID has ended at a time of Clock.Boot.
func (c *strayCheck) noteEnded(id string, at time.Duration) {
	c.ended = slices.DeleteFunc(c.ended, func(o endedOrder) bool { return o.id == id })
	c.ended = append(c.ended[max(len(c.ended)+1-rememberedOrders, 0):], endedOrder{id, at + endedGrace})
}

// noteOutcome takes a final outcome. An end that the venue has not confirmed gets no grace.
func (c *strayCheck) noteOutcome(out *core.Outcome, now time.Duration) {
	if out.Result == core.NotFound || out.Resolution != nil {
		now -= endedGrace
	}
	c.noteEnded(out.ID, now)
}

// listsOpenOrders returns the venue if others can have orders there too.
func (e *Executor) listsOpenOrders() (venue.StopOrders, bool) {
	_, simulated := e.Venue.(venue.Simulator)
	v, lists := e.Venue.(venue.StopOrders)
	return v, lists && !simulated
}

// PrepareBuy calls CheckOpenOrders with a deadline of its own, and returns the time that does not count
// towards the tick's deadline. The context tick ends at that deadline, and running ends when a shutdown begins.
// quotes are the prices behind the buy.
func (e *Executor) PrepareBuy(tick, running context.Context, quotes []guard.Quote) time.Duration {
	if _, lists := e.listsOpenOrders(); !lists {
		return 0
	}
	asked := e.Clock.Boot()
	ctx, cancel := e.Clock.WithTimeout(context.WithoutCancel(tick), e.readTimeout())
	defer cancel()
	// A shutdown waits for the list only until the tick's deadline.
	defer context.AfterFunc(running, func() { context.AfterFunc(tick, cancel) })()
	e.CheckOpenOrders(ctx)
	if running.Err() != nil {
		if e.strays.waits() { // The shutdown would otherwise read the list again.
			e.strays.err = errStopping
		}
		return 0
	}
	if e.VenueLatency().Slow {
		e.Renew()
	}
	// The quotes have aged during the request, so the tick's consensus no longer applies.
	if !guard.NewConsensus(&e.Params.Freshness, quotes, e.Clock.Wall().UnixMilli()).HasBuyQuorum() {
		return 0
	}
	return min(e.Clock.Boot()-asked, e.Tick.Deadline) // The machine may have slept during the request.
}

// CheckOpenOrders reads the open orders for the buy that follows. Call it only while the agent has
// neither a position nor an order, and before the buy's time to live begins.
func (e *Executor) CheckOpenOrders(ctx context.Context) {
	if v, lists := e.listsOpenOrders(); lists {
		e.noteOpenOrders(e.readOpenOrders(ctx, v))
	}
}

// readOpenOrders lists the open orders, and asks for the status of ours among them. It changes nothing.
func (e *Executor) readOpenOrders(ctx context.Context, v venue.StopOrders) *openOrders {
	listed, err := v.OpenOrders(ctx)
	found := &openOrders{err: err}
	for _, o := range listed {
		ours := e.strays.index(o.ID)
		switch {
		case !o.Marked():
		case ours < 0:
			found.stray = o.ID
		case e.Clock.Boot() >= e.strays.ended[ours].ignoredUntil:
			if open, err := e.isOpen(ctx, o.ID); err != nil {
				found.err = fmt.Errorf("order %s is still listed as open, and its status is unknown: %w", o.ID, err)
			} else if open {
				found.stillOpen = o.ID
			}
		}
	}
	return found
}

// isOpen reports whether an order that is listed as open really is.
func (e *Executor) isOpen(ctx context.Context, id string) (bool, error) {
	if v, ok := e.Venue.(venue.OpenChecker); ok {
		return v.IsOpen(ctx, id)
	}
	return true, nil
}

// noteOpenOrders takes the result of readOpenOrders.
func (e *Executor) noteOpenOrders(found *openOrders) {
	e.strays.err = found.err
	switch id := found.stillOpen; {
	case found.stray != "":
		e.strays.err = errStray
		e.startup.unrecorded = Unrecorded{ID: found.stray}
	case id != "":
		e.strays.err = fmt.Errorf("the agent's earlier order %s is still open, so cancel it at the exchange", id)
		if e.strays.announced != id {
			e.strays.announced = id
			e.leave(&core.Intent{ID: id}, OpenAfterItsEnd)
		}
	}
}
