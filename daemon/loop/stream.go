package loop

import (
	"context"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
)

// This file holds the complete rule for stop checks on streamed prices. They add to the polled checks
// of between.go, and change no price rule:
//
//   - Each change of a streamed bid makes a reading due. That has only the streamed quotes, and makes
//     no request. Unless one of them breaches, it costs a comparison for each.
//   - It counts only while enough sources stream to show the market: a quorum, and more than half.
//     Otherwise the venue's bid would stand in for sources that were merely not asked.
//   - Its breach counts only if it would remain one with the other sources at the last tick's price.
//     Otherwise a minority of the sources could sell.
//   - A breach is sold when core finds it confirmed: see core/execute.go. The second reading must
//     have news of it, so that the last message of a stream that went silent does not confirm itself.
//   - A breach ends the wait for sources that are being polled.

const (
	// newsPause is the time between readings that wait for a heartbeat, which is no change.
	newsPause = 100 * time.Millisecond
	// streamRest is how long the streams are not read after a confirmed breach that began no exit,
	// because the venue's bid contradicted it. Each such try costs requests.
	streamRest = 10 * time.Second
)

// Streams delivers the prices of the sources that stream.
type Streams interface {
	// Latest returns a quote for every source, in the configured order. It has an error unless the
	// source's stream is live. ms is the Unix time in milliseconds. It must not wait.
	Latest(ms int64) []guard.Quote
	// Changed returns a channel that fires after a streamed bid has changed.
	Changed() <-chan struct{}
}

// StreamsNeeded returns how many sources must stream for a streamed reading to count.
func StreamsNeeded(l *guard.FreshnessLimits) int { return max(l.MinQuorum, len(l.MaxAgeMS)/2+1) }

// watch is the schedule of the streamed readings. Its zero value makes one due, as after a tick, which
// may have moved the stop.
type watch struct {
	at, restUntil time.Duration
	// breach is the first of the readings in a row that showed a breach.
	breach core.Reading
}

func (w *watch) dueAt() time.Duration { return max(w.at, w.restUntil) }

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

// checkStreams judges the streamed prices, and acts on a confirmed breach.
func (l *Loop) checkStreams(now time.Duration) error {
	w := &l.due.watch
	reading, found := l.readStreams()
	if !found.Breach {
		w.breach, w.at = core.Reading{}, Never
		return nil
	}
	if w.breach.IsZero() || reading.MS < w.breach.MS { // the wall clock may have stepped back
		w.breach = reading
	}
	left := confirmPause - time.Duration(reading.MS-w.breach.MS)*time.Millisecond
	lasted := left <= 0 && l.hasNews(w.breach, reading)
	if !found.Corroborated && !lasted {
		w.at = now + max(left, newsPause)
		return nil
	}
	first := w.breach
	*w = watch{restUntil: now + streamRest}
	l.simulate(reading)
	l.noteMark(reading, found.Mark)
	return l.stopOut(first, reading)
}

// readStreams returns a reading of the streamed quotes. The finding is zero unless it may be a breach.
func (l *Loop) readStreams() (core.Reading, core.Finding) {
	r := l.newReading()
	r.Quotes = l.Streams.Latest(r.MS)
	if !slices.ContainsFunc(r.Quotes, l.quoteBreaches) { // the mark lies between the quotes
		return r, core.Finding{}
	}
	r.Bid = l.quotedBid(r)
	limits, fresh := &l.boot.Params.Freshness, 0
	for i := range r.Quotes {
		if limits.WhyStale(i, &r.Quotes[i], r.MS) == "" {
			fresh++
		}
	}
	if fresh < StreamsNeeded(limits) || !l.breachesWithTheRest(r) {
		return r, core.Finding{}
	}
	return r, core.Check(&l.boot.Params, &l.state, r)
}

// breachesWithTheRest reports whether a streamed reading shows a breach if the sources without a live
// stream have not moved since the last tick.
func (l *Loop) breachesWithTheRest(r core.Reading) bool {
	r.Quotes = slices.Clone(r.Quotes)
	for i := range r.Quotes {
		if r.Quotes[i].Err != "" {
			r.Quotes[i] = guard.Quote{Price: l.state.LastPrice, Published: r.MS, Received: r.MS}
		}
	}
	return core.Check(&l.boot.Params, &l.state, r).Breach
}

func (l *Loop) quoteBreaches(q guard.Quote) bool { return q.Err == "" && l.Breaches(q.Price) }

// hasNews reports whether an exchange has sent or dated a breaching price since the first reading.
func (l *Loop) hasNews(first, latest core.Reading) bool {
	for i, q := range latest.Quotes {
		if old := &first.Quotes[i]; l.quoteBreaches(q) && (q.Price != old.Price || q.Server != old.Server) {
			return true
		}
	}
	return false
}

// pollSources returns the result of poll, which reads every source at the Unix time ms. If the streams
// show a breach meanwhile, the sources that have yet to respond count as failed.
func (l *Loop) pollSources(ctx context.Context, ms int64, poll func(context.Context) []guard.Quote) []guard.Quote {
	if !l.watchesStreams() || l.Clock.Boot() < l.due.watch.restUntil {
		return poll(ctx)
	}
	// The result keeps the streamed quotes of this moment. A tick acts on one reading, so it must not
	// get those of a moment that was picked for its breach.
	streamed := l.Streams.Latest(ms)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	result := make(chan []guard.Quote, 1)
	go func() { result <- poll(ctx) }()
	for {
		if _, found := l.readStreams(); found.Breach {
			break
		}
		select {
		case quotes := <-result:
			return quotes
		case <-l.Streams.Changed():
			l.due.watch.at = 0
		}
	}
	cancel()
	quotes := <-result
	for i, q := range streamed {
		if q.Err == "" {
			quotes[i] = q
		}
	}
	return quotes
}
