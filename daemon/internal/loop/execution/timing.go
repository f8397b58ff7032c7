package execution

import (
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file holds the times of orders, and of the reads around them. A request's usual timeout is
// tick.deadline, and package venue has the longer times for a slow exchange.

const (
	// stepOrderLife is the longest time to live of an execution step's sell or stop at an exchange. If
	// the response is lost, the next order waits that long, plus the lag of the venue's order lists.
	stepOrderLife = 5 * time.Second
	// maxOrderLife is the longest that an exchange accepts an order after it was sent.
	maxOrderLife = time.Minute
	// bidTimeout is how long an exit waits for the venue's bid, if its price reading has none. The sell
	// can do without it.
	bidTimeout = time.Second
	// chainProbeTimeout bounds a probe of a chain's node. It may delay a stop check, but a node that is
	// slower still would delay the sale more.
	chainProbeTimeout = 10 * time.Second
	// salesTimeout bounds the venue requests of BookSales, because they may delay an exit. It does not apply if
	// the exchange is known to respond slowly: see Executor.SeriesIfSlow.
	salesTimeout = 3 * time.Second
	// listPatience is how long the list of an ordinary start may delay a sale. It is shorter than
	// the deadline of a Live tick.
	listPatience = 4 * time.Second
	// retryDelay is the time before each retry. It also delays the tick's exit, so it is short.
	retryDelay = 100 * time.Millisecond
	// oldestSellPrice is the age from which a sell at a slow exchange reads its price again. It exceeds the
	// time of one short reading.
	oldestSellPrice = 2 * time.Second
	// slowChecks is the time from which the checks before a cancel are long enough to show how fast the
	// price falls.
	slowChecks = 2 * time.Second
	// stopRecheck is the longest time for which ticks alone query the stop at a slow exchange. Each patient
	// query holds up the stop checks, so it is rare.
	stopRecheck = time.Minute
	// protectPause is the time between two polls of a daemon that waits for an order before it shuts down.
	// protectPolls of them outlast a slow order's life and the lag of the exchange's lists.
	protectPause = 2 * time.Second
	protectPolls = 20
	// protectTime is the part of the grace period that such a wait leaves for the stop and the last records.
	protectTime = 2 * venue.SlowTimeout
)

// orderTimeout returns the timeout for an order request that starts now.
func (e *Executor) orderTimeout() time.Duration { return min(e.Tick.Deadline, max(e.Margin(), 0)) }

// readTimeout returns the timeout for reads before an order. It leaves half of the Lease's margin for that
// order, in case they hang.
func (e *Executor) readTimeout() time.Duration { return min(e.orderTimeout(), e.Margin()/2) }

// fallbackLife returns the fallback exit's usual time to live. It is the tick's deadline or, if longer,
// the 5 s that the configuration reserves for an order at Kraken. It never exceeds OrderLife.
func (e *Executor) fallbackLife() time.Duration {
	return min(e.Tick.OrderLife(), max(e.Tick.Deadline, 5*time.Second))
}
