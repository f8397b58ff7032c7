package execution

import (
	"context"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file holds the rule for a failed read of the venue: it is repeated within its deadline, up
// to readRetries times. If the previous read failed too, the fault is not transient, so the read is
// not retried. That spares the rate limit. Orders are never retried here.

const (
	readRetries = 2
)

// readAccount returns the balances for a tick.
func (e *Executor) readAccount(ctx context.Context) core.Account {
	a := e.Venue.Account(ctx)
	for try := 0; a.Err != "" && !e.balancesFailed && e.mayRetry(ctx, try); try++ {
		if again := e.Venue.Account(ctx); again.Err == "" { // the first error names the cause
			return again
		}
	}
	return a
}

// readOpen returns the status of the open intent. It retries if the status is unknown, except for
// an exchange stop. A stop's unknown status is not an anomaly, so it can wait for the next poll.
func (e *Executor) readOpen(ctx context.Context) venue.OrderStatus {
	open := e.State.Open
	status := e.queryOpen(ctx, false)
	for try := 0; status.Result == core.Ambiguous && !open.Ambiguous && open.Trigger == 0 &&
		e.mayRetry(ctx, try); try++ {
		if again := e.queryOpen(ctx, false); again.Result != core.Ambiguous {
			return e.checkEmpty(ctx, again)
		}
	}
	if status.Result == core.NotFound && open.Side == core.Buy && !e.mayStillArrive(open) {
		return e.checkAbsentBuy(ctx, status)
	}
	return e.checkEmpty(ctx, e.checkLateBuy(ctx, status))
}

// mayRetry waits for retryDelay, and reports whether another attempt is allowed. A simulated clock
// does not pause.
func (e *Executor) mayRetry(ctx context.Context, try int) bool {
	if try < readRetries {
		e.Clock.Pause(ctx, retryDelay)
	}
	return try < readRetries && ctx.Err() == nil
}
