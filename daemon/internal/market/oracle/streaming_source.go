package oracle

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/remote"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/stream"
)

// firstWait is how long the first poll waits for a streamed price before it falls back to an HTTP
// request.
const firstWait = time.Second

// streamed is an entry of oracle.exchanges: a Streamer with the exchange's ticker as its fallback.
//
// The stream is live while the exchange's time of its quote is within maxLag of our clock. That one
// rule covers silence, delay and a wrong clock. In the last case the ticker's Date header then shows
// the skew.
type streamed struct {
	client   *stream.Client
	stream   *remote.Stream
	fallback Source
	maxLag   time.Duration
	started  atomic.Bool

	mu       sync.Mutex // a poll that missed its deadline may overlap the next one
	onSwitch func(source, why string)
	streams  *bool // as last reported
}

func newStreamed(c config.Source, fallback Source) (Streamer, error) {
	client, err := stream.New(c.Name, c.Stream.Exchange, c.Stream.URL, c.Stream.Market)
	if err != nil {
		return nil, err
	}
	// Cap the lag at MaxAge, so that a streamed quote too old for the guards triggers the HTTP
	// fallback.
	maxLag := min(stream.MaxLag, c.MaxAge)
	return &streamed{
		client:   client,
		stream:   remote.NewStream(client, client.Backoff()),
		fallback: fallback,
		maxLag:   maxLag,
	}, nil
}

// Name implements Source.
func (s *streamed) Name() string { return s.client.Name() }

// Notify implements Streamer.
func (s *streamed) Notify(f func()) { s.client.OnBid = f }

// Close implements io.Closer.
func (s *streamed) Close() error { return s.stream.Close() }

// Latest implements Streamer.
func (s *streamed) Latest(nowMS int64) (Quote, bool) {
	q, why := s.live(nowMS)
	return q, why == ""
}

// live returns the streamed quote, or why there is none.
func (s *streamed) live(nowMS int64) (q Quote, why string) {
	q = s.stream.Last(nowMS)
	ahead := q.Published - q.Received
	q.Published = min(q.Published, q.Received)
	switch limit := s.maxLag.Milliseconds(); {
	case q.Err != "":
		return Quote{}, q.Err
	case nowMS-q.Received > limit:
		return Quote{}, fmt.Sprintf("%s: the stream is silent for more than %v", remote.Deadline, s.maxLag)
	case nowMS-q.Published > limit || ahead > limit:
		return Quote{}, fmt.Sprintf("%s: the stream's time differs from our clock by more than %v",
			remote.Time, s.maxLag)
	}
	return q, ""
}

// Poll implements Source.
func (s *streamed) Poll(ctx context.Context, tick uint64, nowMS int64) Quote {
	began := time.Now()
	if !s.started.Swap(true) { // a later poll has its own deadline, and must not wait for the first
		s.connect(ctx)
	}
	nowMS += time.Since(began).Milliseconds()
	q, why := s.live(nowMS)
	s.report(why)
	if why != "" {
		return s.fallback.Poll(ctx, tick, nowMS)
	}
	return q
}

// connect starts the stream, and waits for its first price. It leaves half the time for the fallback.
func (s *streamed) connect(ctx context.Context) {
	wait := firstWait
	if deadline, ok := ctx.Deadline(); ok {
		wait = min(wait, time.Until(deadline)/2)
	}
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	s.stream.Poll(ctx, 0, 0)
}

func (s *streamed) report(why string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	streams := why == ""
	if s.onSwitch != nil && (s.streams == nil || *s.streams != streams) {
		s.onSwitch(s.Name(), why)
	}
	s.streams = &streams
}

// OnSwitch registers a function that is called when a poll finds that a source has switched between
// its stream and its ticker. why is empty for the stream. Call it before the first poll.
func OnSwitch(sources []Source, f func(source, why string)) {
	for _, source := range sources {
		if s, ok := source.(*streamed); ok {
			s.onSwitch = f
		}
	}
}

// WithoutStreams replaces each streaming source by its HTTP fallback, for a single reading that is
// not worth a WebSocket.
func WithoutStreams(sources []Source) []Source {
	sources = slices.Clone(sources)
	for i, source := range sources {
		if s, ok := source.(*streamed); ok {
			sources[i] = s.fallback
		}
	}
	return sources
}
