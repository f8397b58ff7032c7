package agent

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/market/listing"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
)

// This file looks for an unlisted market while prices or candles fail. Only the status and the log
// read the result. An agent whose sources work makes no request for it.

const (
	// listingPoll is how often the reporter is asked for failures.
	listingPoll = time.Second
	// The pause between two diagnoses doubles while the failures last.
	firstListingPause = 30 * time.Second
	maxListingPause   = 10 * time.Minute
)

func (d *daemon) watchListing(ctx context.Context) {
	c := d.Config
	if len(c.Exchanges) == 0 {
		return
	}
	reporter := d.reporter
	log := d.log
	onHost := !state.InPod()
	var pause time.Duration
	var logged string
	d.closers.startJob(ctx, listingWatch, repeatProbe(listingPoll, func(ctx context.Context) time.Duration {
		if !reporter.SuspectsListing() {
			reporter.NoteListing(nil)
			pause = 0
			return listingPoll
		}
		found := listing.Diagnose(ctx, listing.Public{}, c)
		if found.Blocks() && onHost {
			found.Advice += " After an edit, restart taud run."
		}
		if found.Cause != "" && found.Cause != logged && !found.Blocks() { // Otherwise it is logged as a problem.
			logging.Warn(log, found.Text())
			logged = found.Cause
		}
		reporter.NoteListing(&found)
		pause = min(max(2*pause, firstListingPause), maxListingPause)
		return pause
	}))
}
