package loop

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/watch"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// Streams delivers the prices of the sources that stream.
type Streams interface {
	// Latest returns a quote for every source, in the configured order. It has an error unless the
	// source's stream is live. ms is the Unix time in milliseconds. It must not wait.
	Latest(ms int64) []guard.Quote
	// Changed returns a channel that fires after a streamed bid has changed.
	Changed() <-chan struct{}
}

// checkStreams reads the streamed prices, and acts on a confirmed breach.
func (l *Loop) checkStreams(now time.Duration) error {
	reading, found := l.prices.readStreams()
	l.prices.simulateOwnBid(reading)
	breach, sell := l.prices.watch.Streamed(watch.Time(now), reading, found)
	if !sell || l.prices.dropClosedBid(context.Background(), &reading) {
		return nil
	}
	l.prices.simulate(reading, reading.Consensus(&l.boot.Params))
	return l.stopOut(breach)
}

// watchesStreams reports whether a streamed price can begin an exit now.
func (p *prices) watchesStreams() bool {
	return p.Streams != nil && p.checksStops() && holdsPosition(p.state)
}

// streamChanged returns a channel that fires when a streamed reading becomes due, or nil.
func (p *prices) streamChanged() <-chan struct{} {
	if !p.watchesStreams() {
		return nil
	}
	return p.Streams.Changed()
}

func (p *prices) readStreams() (core.Reading, core.Finding) {
	r := p.newReading()
	r.Streamed = true
	r.Quotes = p.Streams.Latest(r.MS)
	p.vet(r)
	r.Bid = p.quotedBid(r, r.Consensus(p.params))
	return r, p.watch.CheckStreamed(r)
}

// pollSources returns the result of poll, which reads every source at the Unix time ms. If the streams
// show a breach meanwhile, the sources that have yet to respond count as failed.
func (p *prices) pollSources(ctx context.Context, ms int64, poll func(context.Context) []guard.Quote) []guard.Quote {
	if !p.watchesStreams() || p.watch.IgnoresStreams(watch.Time(p.Clock.Boot())) {
		return poll(ctx)
	}
	// Keep the streamed quotes from before the poll. A tick sells on a single reading, so it must not
	// get the quotes of the later moment at which a breach, perhaps only a wick, cut the poll short.
	streamed := p.Streams.Latest(ms)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	result := task.Async(func() []guard.Quote { return poll(ctx) })
	for {
		if _, found := p.readStreams(); found.Breach {
			break
		}
		select {
		case <-result.Done():
			return result.Wait()
		case <-p.Streams.Changed():
			p.watch.StreamChanged()
		}
	}
	cancel()
	quotes := result.Wait()
	for i, q := range streamed {
		if q.Err == "" {
			quotes[i] = q
		}
	}
	return quotes
}
