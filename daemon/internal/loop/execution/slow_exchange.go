package execution

import (
	"context"
	"errors"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

// This file holds the rule for a slow exchange.
//
//  1. Each request for a sell, a stop, its cancel or an unresolved order has its own timeout. The first
//     timeout ends the series: see venue.Series.
//  2. The exchange is slow for a minute after any request took a second. That timeout is then
//     venue.SlowTimeout, and a sell or a stop lives for venue.SlowLife. Otherwise both are short, so that
//     a single lost request costs little. A buy never gets more time.
//  3. Each slow request renews the Lease. No timeout and no order outlasts the Lease.
//  4. Just before a stop is cancelled, the swap is checked again. The stop is kept if the Lease or a
//     shutdown leaves too little time, or if the price falls so fast that the stop will sell first.
//  5. If an exit's first sell misses its ordinary limit, the forced sell follows at once. A new stop in
//     between would take as long as that sell, and then need another slow swap.

const (
	// requestsToSell counts a cancel, its status and the next order.
	requestsToSell = 3
	// requestsToProtect adds that order's status, the balances, and a new stop if the sell has missed.
	requestsToProtect = 6
	// checksToSecondSell is how many times as long as the checks before its cancel a sale then takes, if its
	// first sell misses.
	checksToSecondSell = 2
)

// The reasons of rule 4.
var (
	errLeaseTooShort = errors.New("the Lease may expire before the next order")
	errShuttingDown  = errors.New("the daemon may have to stop before the next order")
	errStopIsSooner  = errors.New("the price falls so fast that the stop will sell before a slow order can")
)

// VenueLatency returns how long the exchange has lately taken. It is zero for any other venue.
func (e *Executor) VenueLatency() httpx.Latency {
	if v, ok := e.Venue.(venue.LatencyReporter); ok {
		return v.Latency()
	}
	return httpx.Latency{}
}

// isExchange reports whether the venue is one that this file's rule applies to.
func (e *Executor) isExchange() bool {
	_, ok := e.Venue.(venue.LatencyReporter)
	return ok
}

// SellLife returns the time to live of a sell or a stop, given the one at a quick exchange.
func (e *Executor) SellLife(usual time.Duration) time.Duration {
	if e.VenueLatency().Slow {
		return e.longestLife(usual)
	}
	return usual
}

// longestLife is SellLife for an order of an earlier process, which may have found the exchange slow.
func (e *Executor) longestLife(usual time.Duration) time.Duration {
	if e.isExchange() {
		return max(usual, venue.SlowLife)
	}
	return usual
}

// Series returns the context for several requests about a position or an order at an exchange. In any
// other case, the requests have the timeout shared together.
func (e *Executor) Series(ctx context.Context, shared time.Duration) (context.Context, context.CancelFunc) {
	return e.beginSeries(ctx, shared, venue.Series{AfterSlowRequest: e.Heartbeat})
}

// SeriesIfSlow is Series for requests that deserve only a short timeout, unless the exchange is known to
// respond slowly. So an exchange that does not respond at all holds nothing up.
func (e *Executor) SeriesIfSlow(ctx context.Context, short time.Duration) (context.Context, context.CancelFunc) {
	if e.VenueLatency().Response == 0 {
		return e.Clock.WithTimeout(ctx, short)
	}
	return e.Series(ctx, short)
}

// worthWaiting reports whether slow responses matter now. A flat agent needs them only for the list of orders
// at its start, because its position counts as unknown until then.
func (e *Executor) worthWaiting() bool {
	return e.Exposed() || e.startup.since != 0 && e.VenueLatency().Response > 0
}

// beginSeries is Series with the optional functions of s.
func (e *Executor) beginSeries(
	ctx context.Context, shared time.Duration, s venue.Series,
) (context.Context, context.CancelFunc) {
	exchange, isExchange := e.Venue.(venue.LatencyReporter)
	if !isExchange || !e.worthWaiting() {
		return e.Clock.WithTimeout(ctx, shared)
	}
	s.Exchange = exchange
	s.Timeout = e.Tick.Deadline
	s.Margin = e.Margin
	s.Renew = e.Renew
	s.Within = e.Clock.WithTimeout
	return s.Begin(ctx)
}

// orderContext returns the context for submitting or cancelling the open intent.
func (e *Executor) orderContext() (context.Context, context.CancelFunc) {
	if !e.isExchange() || e.State.Open.Side != core.Sell {
		return e.Clock.WithTimeout(context.Background(), e.orderTimeout())
	}
	begun := e.Clock.Boot()
	return e.beginSeries(context.Background(), e.orderTimeout(), venue.Series{
		AfterSlowRequest: e.Heartbeat,
		BeforeCancel:     func() error { return e.checkSwap(e.Clock.Boot() - begun) },
	})
}

// checkSwap returns why rule 4 keeps the stop, or nil. checks is how long the venue has taken to prepare
// the swap.
func (e *Executor) checkSwap(checks time.Duration) error {
	keptAt := e.stopKeptAt
	e.stopKeptAt = 0
	if checks+e.CommitTook() >= slowChecks || e.VenueLatency().Slow {
		if r, mark := e.ReadPrices(true); mark > 0 {
			e.swapReading = r
			if stopIsSooner(max(r.LastMark, keptAt), mark, e.State.Open.Trigger) {
				e.stopKeptAt = mark
				return errStopIsSooner
			}
		}
	}
	response := min(e.VenueLatency().Response, checks)
	switch {
	case response == 0: // core has judged the Lease a moment ago
	case e.Margin() < min(requestsToSell*response, venue.SlowTimeout)+venue.OrderLead:
		// A renewal comes at least every SlowTimeout, so a Lease that is being renewed has more left.
		return errLeaseTooShort
	case e.GraceLeft() < requestsToProtect*response:
		return errShuttingDown
	}
	return nil
}

// stopIsSooner reports whether a price that has gone from before to mark during the checks of a swap would,
// at that speed, fall to the trigger before the sale is complete. A fall of up to 0.1 % is noise.
func stopIsSooner(before, mark, trigger fixed.Value) bool {
	return mark > trigger && before-mark > max((mark-trigger)/checksToSecondSell, mark/1000)
}

// mayForceAtOnce reports whether rule 5 allows another sell right after this one.
func (e *Executor) mayForceAtOnce(sell *core.Action) bool {
	response := e.VenueLatency().Response
	if response == 0 || sell.Forced || sell.IsPartialExit() {
		return false
	}
	return e.GraceLeft() >= requestsToProtect*response // A shutdown must still be able to place a stop.
}

// repriced returns the observation of a sell with newer prices, because the sell would miss at those from
// before slow requests. A breach that is confirmed still sells, even if the newer prices don't show it.
func (e *Executor) repriced(o core.StepObservation) core.StepObservation {
	fresh := o
	fresh.Reading = e.freshReading(o.Reading)
	if _, step := core.Execute(e.Params, *e.State, &fresh); !o.First.IsZero() && !step.Began {
		return o
	}
	return fresh
}

// freshReading returns newer prices than r if r is old. Right after a cancel it waits for no slow price,
// because one was read before the cancel. If the exchange's bid was too slow for that reading, it is not
// asked for again: the request would take the open connection, and the sell would need a slow handshake.
func (e *Executor) freshReading(r core.Reading) core.Reading {
	if -e.Clock.Machine().Until(r.MS) <= oldestSellPrice {
		return r
	}
	e.skipsBid = !e.swapReading.IsZero() && e.swapReading.Bid == 0
	defer func() { e.skipsBid = false }()
	if fresh, mark := e.ReadPrices(e.swapReading.IsZero()); mark > 0 {
		return fresh
	}
	if !e.swapReading.IsZero() {
		return e.swapReading
	}
	return r
}

// NeedsPatientPoll reports whether an order's status is due that a tick's short query is unlikely to get.
func (e *Executor) NeedsPatientPoll() bool {
	latency := e.VenueLatency()
	if !latency.Slow || !e.worthWaiting() {
		return false
	}
	stopUnconfirmed := e.Unresolved() != nil && e.Clock.Wall().Sub(e.stopConfirmed).Abs() >= stopRecheck
	return !e.Resolved() || latency.Response > 0 && stopUnconfirmed && e.State.Exit == ""
}
