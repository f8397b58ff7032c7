package execution

import (
	"context"
	"errors"
	"maps"
	"time"

	"github.com/taudaemon/taudaemon/daemon/venue"
)

// This file holds the rule for the open orders before a buy. A ledger can be out of date without any
// restart, as after a virtual machine's snapshot, and a second daemon may have started since ours.
//
//   - Each buy first reads the market's open orders. If one has an agent's mark, the buy is not
//     submitted, and the agent pauses. Merely waiting would not do: once that order has filled, its
//     loss would count in no limit.
//   - If the list can't be read, the buy is not submitted either. Its signal then waits as during
//     startup reconciliation, until a poll has read the list.
//   - An order of ours whose end the venue has just confirmed may still be listed, and is ignored for
//     endedGrace.

const endedGrace = time.Minute

var errStray = errors.New("an agent's order is open in this market, and the ledger lacks it")

// strayCheck is the state of that rule.
type strayCheck struct {
	// err is why the next buy must not be submitted, or nil.
	err error
	// ended holds when our recent orders ended, on Clock.Boot, by client order ID.
	ended map[string]time.Duration
}

// unread reports whether the last list of the open orders has failed.
func (c *strayCheck) unread() bool { return c.err != nil && !errors.Is(c.err, errStray) }

// noteEnded remembers that our order with that ID has ended at now.
func (c *strayCheck) noteEnded(id string, now time.Duration) {
	maps.DeleteFunc(c.ended, func(_ string, at time.Duration) bool { return now-at > endedGrace })
	c.ended[id] = now
}

// listsOpenOrders returns the venue if others can have orders there too.
func (e *Executor) listsOpenOrders() (venue.StopOrders, bool) {
	_, simulated := e.Venue.(venue.Simulator)
	v, lists := e.Venue.(venue.StopOrders)
	return v, lists && !simulated
}

// CheckOpenOrders reads the open orders for the buy that follows. Call it only while the agent has
// neither a position nor an order, and before the buy's time to live begins.
func (e *Executor) CheckOpenOrders(ctx context.Context) {
	if v, lists := e.listsOpenOrders(); lists {
		e.noteOpenOrders(v.OpenOrders(ctx))
	}
}

// noteOpenOrders takes the result of listing the open orders.
func (e *Executor) noteOpenOrders(open []venue.OpenOrder, err error) {
	e.strays.err = err
	for _, o := range open {
		at, ours := e.strays.ended[o.ID]
		if o.Marked() && (!ours || e.Clock.Boot()-at > endedGrace) {
			e.strays.err = errStray
			e.startup.unrecorded = Unrecorded{ID: o.ID}
		}
	}
}
