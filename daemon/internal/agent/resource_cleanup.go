package agent

import (
	"context"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// resource is something that a run opens and must close.
type resource int

// These are the resources of a run, in the order in which they are closed.
const (
	// The resources from here on are closed before a halt, which may last indefinitely. The first two stay
	// open for loop.Loop.WatchWithoutLedger.
	priceSources resource = iota
	priceRequests
	sourceProbe
	userStrategy
	testCall
	secretsWatch
	strategyProbe
	candleProbe
	listingWatch
	proposalInbox

	// The resources from here on are closed after the halt, or after the Lease is released. The
	// last report needs the ledger for its signature.
	ledgerArchive
	ledgerFiles
	specEngines
	notifications

	// These background jobs are stopped when the run returns.
	proofJob
	notices
	candleFeed
	chartJob
	policyPoller
	unreadResponses
	httpServer

	resourceCount
)

// closer closes one resource. what names it in the log.
type closer struct {
	what  string
	close func() error
}

// closers lists what a run has opened and not yet closed. The zero value is an empty list.
type closers [resourceCount]*closer

// add registers the function that closes r.
func (c *closers) add(r resource, what string, closeFunc func() error) {
	c[r] = &closer{what, closeFunc}
}

// addStop registers a function that closes r and cannot fail.
func (c *closers) addStop(r resource, stop func()) {
	c.add(r, "", func() error {
		stop()
		return nil
	})
}

// startJob runs a job in the background. Closing r cancels its context.
func (c *closers) startJob(ctx context.Context, r resource, job func(context.Context)) {
	ctx, cancel := context.WithCancel(ctx)
	c.addStop(r, cancel)
	task.Go(task.Supervisor(ctx), func() { job(ctx) })
}

// close closes the open resources from first to last inclusive. It logs a failure and continues.
func (c *closers) close(log logr.Logger, first, last resource) {
	for r := first; r <= last; r++ {
		open := c[r]
		if open == nil {
			continue
		}
		c[r] = nil
		if err := open.close(); err != nil {
			log.Error(err, "closing "+open.what+" failed")
		}
	}
}

// stopBackground stops the run's background jobs, and last the HTTP server.
func (d *daemon) stopBackground() { d.closers.close(d.log, proofJob, httpServer) }
