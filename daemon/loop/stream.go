package loop

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/watch"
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

// watchesStreams reports whether a streamed price can begin an exit now.
func (l *Loop) watchesStreams() bool {
	return l.Streams != nil && l.checksStops() && guards(&l.state)
}

// streamChanged returns a channel that fires when a streamed reading becomes due, or nil.
func (l *Loop) streamChanged() <-chan struct{} {
	if !l.watchesStreams() {
		return nil
	}
	return l.Streams.Changed()
}

// checkStreams reads the streamed prices, and acts on a confirmed breach.
func (l *Loop) checkStreams(now time.Duration) error {
	reading, found := l.readStreams()
	breach, sell := l.watch.Streamed(watch.Time(now), reading, found)
	if !sell {
		return nil
	}
	l.simulate(reading)
	return l.stopOut(breach)
}

func (l *Loop) readStreams() (core.Reading, core.Finding) {
	r := l.newReading()
	r.Streamed = true
	r.Quotes = l.Streams.Latest(r.MS)
	r.Bid = l.quotedBid(r)
	return r, l.watch.CheckStreamed(r)
}

// pollSources returns the result of poll, which reads every source at the Unix time ms. If the streams
// show a breach meanwhile, the sources that have yet to respond count as failed.
func (l *Loop) pollSources(ctx context.Context, ms int64, poll func(context.Context) []guard.Quote) []guard.Quote {
	if !l.watchesStreams() || l.watch.IgnoresStreams(watch.Time(l.Clock.Boot())) {
		return poll(ctx)
	}
	// Keep the streamed quotes from before the poll. A tick sells on a single reading, so it must not
	// get the quotes of the later moment at which a breach, perhaps only a wick, cut the poll short.
	streamed := l.Streams.Latest(ms)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	result := task.Async(func() []guard.Quote { return poll(ctx) })
	for {
		if _, found := l.readStreams(); found.Breach {
			break
		}
		select {
		case <-result.Done():
			return result.Wait()
		case <-l.Streams.Changed():
			l.watch.StreamChanged()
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
