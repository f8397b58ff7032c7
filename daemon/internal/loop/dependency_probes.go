package loop

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/execution"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file keeps the status of the venue, the price sources and the disk current, although the
// next tick may be a day away. A probe only reads. It causes no sale and no quarantine, unless it finds
// that a chain has changed a booked transaction. It never runs while an exit or an order is under way.

// probeInterval is the time between two probes. With v1alpha1.ProblemGrace added, a fault shows in
// the resource within three minutes.
const probeInterval = 30 * time.Second

// firstProbe returns the time from the first tick to the first probe. It differs between agents, so
// that a fleet does not probe at once. It also keeps the probes apart from the test sells, which have
// the same interval, so that no stop check waits for both.
func firstProbe(t *config.Tick) time.Duration {
	return probeInterval + readingTime + t.Phase.Of(probeInterval/2)
}

// Dependencies holds what is known to be wrong with the things that the loop depends on.
type Dependencies struct {
	// Venue is zero unless the venue is a venue.Prober.
	Venue venue.Access
	// Chain is zero unless the venue is a venue.Chain.
	Chain venue.Obstacles
	// AnotherAccount is set if the API key belongs to another account than the position.
	AnotherAccount bool
	// Prices is the last reading of the price sources.
	Prices SourceReading
	// DiskFull is why the ledger's disk has too little room for a buy, or "".
	DiskFull string
	// Probed is set once the first probe has run. The first test sell of a holder comes before it.
	Probed bool
}

// SourceReading is what a tick, a stop check or a probe has learned of the price sources.
type SourceReading struct {
	// MS is the Unix time in milliseconds at which the quotes were requested. Do not modify the quotes.
	MS     int64
	Quotes []guard.Quote
	// NoQuorum is true if too few sources agree for a buy. Outage is the same, except that it is false while
	// enough of them agree to keep a position: see core.Params.IsOutage.
	NoQuorum, Outage bool
}

// Dependencies returns the result of the latest requests, ticks and probes. Call it on the loop's
// goroutine.
func (s RunStatus) Dependencies() (d Dependencies) {
	l := s.loop
	if l == nil || l.Executor == nil {
		return d
	}
	if prober, ok := l.Executor.Venue.(venue.Prober); ok {
		d.Venue = prober.Access()
	}
	d.Chain = l.Executor.Obstacles()
	d.AnotherAccount = l.Executor.AnotherAccount()
	d.Prices = l.prices.latest
	d.DiskFull = l.maintenance.DiskFull()
	d.Probed = l.due.probed
	return d
}

// probe reads what no tick and no stop check has read lately. flat is true without a position or an
// order that may be open.
func probe(ctx context.Context, p *prices, e *execution.Executor, flat bool) {
	if e.OnChain() && p.Leadership.Margin() > 0 {
		e.ProbeChain(ctx)
		p.Leadership.Progress()
	}
	if prober, ok := e.Venue.(venue.Prober); ok && p.Leadership.Margin() > 0 {
		limit := readingTime // A stop check may be waiting.
		if flat {
			limit = p.InputTime()
		}
		limited, cancel := p.Clock.WithTimeout(ctx, limit)
		prober.Probe(limited, flat)
		cancel()
		p.Leadership.Progress()
	}
	if flat {
		p.probe(ctx)
	}
}
