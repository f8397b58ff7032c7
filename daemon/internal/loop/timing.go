package loop

import (
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file holds the loop's times on the way to a sale. execution/timing.go has those of the orders.

// The times between two ticks.
const (
	// firstPause is the initial delay before an order is polled or retried between ticks. It grows
	// by a factor of 1.5 up to maxPause, to respect the exchanges' rate limits.
	firstPause = time.Second
	maxPause   = 30 * time.Second
	// stopPause is the time between two queries of a working exchange stop. If exchange stops are
	// enabled, it also caps the retry backoff while a position is exiting or lacks its stop.
	stopPause = 10 * time.Second
	// blockPause is the longest time between two polls of a transaction. Nothing can be sold until it is
	// final, and a sale that has missed a block needs its next offer before the following one.
	blockPause = 3 * time.Second
	// movePause is the time between two attempts to move an exchange stop that could not be moved
	// earlier. Even with stopPause added, a retry follows within a minute.
	movePause = 45 * time.Second
	// confirmPause is the delay between a price reading that shows a breach and the reading that
	// confirms it.
	confirmPause = core.ConfirmMS * time.Millisecond
	// lateTime is how long a reading waits for a source that is usually quick. An exit can meet three
	// readings in a row, so a source that begins to hang delays it by no more than 3 s.
	lateTime = time.Second
	// failedSourceTime replaces it for a source that is not expected in time.
	failedSourceTime = 400 * time.Millisecond
	// readingTime is the timeout of a price reading between ticks. A reading that times out without a
	// quorum or the venue's bid is repeated with the longer InputTime.
	readingTime = 1800 * time.Millisecond
	// slowPricesTime is how long readings wait for slow prices before a short one is tried again. It covers
	// a sale, and limits the harm of one source that stays slow after the others have recovered.
	slowPricesTime = time.Minute
	// maxHeartbeat is the longest time between two heartbeats. Each one signals liveness and picks
	// up manual requests. venue.Warmer must be called at least this often.
	maxHeartbeat = 5 * time.Second
)

// gracePeriod returns how long a daemon may take to stop. That is the grace period of its pod, and no more
// than the 90 s that the files in config/host allow.
func gracePeriod(c *config.Config) time.Duration {
	return min(v1alpha1.GracePeriod(c.Report.LeaseDuration), 90*time.Second)
}

// InputTime returns how long after a tick's start the specs must have their inputs.
func (d *Deps) InputTime() time.Duration { return d.Config.Tick.Deadline - d.Config.SpecsTime() }

// gatherTime returns how long a tick waits for the sources and the venue. It leaves a seventh of the
// input time for the strategy.
func (d *Deps) gatherTime() time.Duration { return d.InputTime() * 6 / 7 }

// slowReadingTime returns how long a reading waits if a shorter one has brought no price at all. It leaves
// a third of the Lease's margin for the sale. response is the exchange's longest response time. The bid
// may need a new connection, whose handshake can take that long too.
func (d *Deps) slowReadingTime(response time.Duration) time.Duration {
	return min(max(venue.SlowTimeout, 2*response+readingTime), 2*venue.SlowTimeout, d.Leadership.Margin()/3*2)
}

// longestTieDelay returns how late a reading may be, and still count towards a tie of the prices. A failed
// sale of up to ten slow responses can lie between two readings, and must not be taken for sleep.
func (d *Deps) longestTieDelay(response time.Duration) time.Duration {
	return d.Config.ReportLife() + 10*response
}

// CommitTimeout returns how long a write to the ledger may take before the disk counts as failed. It
// leaves half of a default Lease for the fallback exit.
func CommitTimeout(c *config.Config) time.Duration { return c.ReportLife() / 2 }

// thinMargin returns the remaining lease time that is too short to cancel the exchange stop and
// then sell. It does not grow with the Lease, so a longer Lease lets the daemon sell for longer.
func thinMargin(c *config.Config) time.Duration {
	life := c.ReportLife()
	return min(max(life/3, 2*c.Tick.Deadline), life/2) // a renewal in flight must not trigger it
}

// buyMargin returns the remaining lease time below which nothing is bought. It grows with the
// Lease's duration, so that a longer Lease does not allow buys for longer after the last renewal.
func buyMargin(c *config.Config) time.Duration {
	return c.Report.LeaseDuration - c.ReportLife() + thinMargin(c)
}
