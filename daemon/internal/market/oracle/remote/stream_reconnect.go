package remote

import (
	"context"
	"sync"
	"time"

	"github.com/cenkalti/backoff/v5"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// Backoff sets the pauses between the connections of a stream.
type Backoff struct {
	// First is the mean of the first pause. Each further one is Growth times as long, up to Longest.
	First, Longest time.Duration
	Growth         float64
	// Jitter is the share of its mean by which a pause may be shorter or longer, 0 to 1.
	Jitter float64
	// Stable is how long a connection must deliver data for the pauses to start over.
	Stable time.Duration
}

// Listener is a source that pushes prices.
type Listener interface {
	// Name returns the configured name.
	Name() string
	// Listen connects, and calls onQuote for each quote or failure that arrives. It returns why the
	// connection ended. The caller sets the times of receipt.
	Listen(ctx context.Context, onQuote func(guard.Quote, *Failure)) *Failure
}

// Stream is a source that returns the last quote of a Listener. It is safe for concurrent use.
//
// The stream connects at the first poll. If the connection ends, it reconnects with backoff, or
// after the delay that the server requests. Only the very first poll waits for a quote.
//
// During a reconnect the last price is kept and ages. It is dropped if the connection fails, or if
// anything other than a price arrives.
type Stream struct {
	listener Listener
	backoff  Backoff
	start    sync.Once
	stop     context.CancelFunc
	ended    chan struct{}

	mu        sync.Mutex
	responded chan struct{} // closed at the first quote or failure
	quote     guard.Quote
	failure   *Failure
	arrived   time.Time // by Go's monotonic clock
	received  bool      // something arrived on this connection
}

// NewStream returns a source that uses l.
func NewStream(l Listener, b Backoff) *Stream {
	return &Stream{listener: l, backoff: b, responded: make(chan struct{}), ended: make(chan struct{})}
}

// Name returns the name of the listener.
func (s *Stream) Name() string { return s.listener.Name() }

// Poll returns the latest quote.
func (s *Stream) Poll(ctx context.Context, _ uint64, nowMS int64) guard.Quote {
	s.start.Do(s.run)
	select {
	case <-s.responded:
	case <-ctx.Done():
		return guard.Quote{Source: s.Name(), Received: nowMS, Err: string(Deadline)}
	}
	return s.Last(nowMS)
}

// Last is Poll without connecting or waiting.
func (s *Stream) Last(nowMS int64) guard.Quote {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.arrived.IsZero() {
		return guard.Quote{
			Source:   s.Name(),
			Received: nowMS,
			Err:      (&Failure{Code: Deadline, Detail: "no price has arrived yet"}).Error(),
		}
	}
	q := s.quote
	q.Source = s.Name()
	q.Received = nowMS - time.Since(s.arrived).Milliseconds()
	if s.failure != nil {
		q = guard.Quote{Source: q.Source, Received: q.Received, Err: s.failure.Error()}
	}
	return q
}

// Close closes the connection and waits for the listener to return. The stream must not be polled
// afterwards.
func (s *Stream) Close() error {
	s.start.Do(func() { close(s.ended) })
	if s.stop != nil {
		s.stop()
	}
	<-s.ended
	return nil
}

func (s *Stream) run() {
	ctx, stop := context.WithCancel(context.Background())
	s.stop = stop
	task.Go(func(*task.PanicError) { s.lost(s.panicked()) }, func() {
		defer close(s.ended)
		s.listen(ctx)
	})
}

func (s *Stream) listen(ctx context.Context) {
	b := s.backoff
	pauses := &backoff.ExponentialBackOff{
		InitialInterval:     b.First,
		RandomizationFactor: b.Jitter,
		Multiplier:          b.Growth,
		MaxInterval:         b.Longest,
	}
	for ctx.Err() == nil {
		began := time.Now()
		f := s.once(ctx, func(q guard.Quote, f *Failure) {
			if time.Since(began) >= b.Stable {
				pauses.Reset()
			}
			s.setQuote(q, f, true)
		})
		s.lost(f)
		pause := pauses.NextBackOff()
		if f != nil {
			pause = max(pause, f.After)
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
		}
	}
}

// once listens on one connection. It recovers from a panic, because a bug in a listener must not
// crash a daemon that holds a position.
func (s *Stream) once(ctx context.Context, onQuote func(guard.Quote, *Failure)) (f *Failure) {
	defer func() {
		if p := recover(); p != nil {
			f = s.panicked()
		}
	}()
	return s.listener.Listen(ctx, onQuote)
}

// panicked withdraws the last quote after a panic, and returns the failure that replaces it.
func (s *Stream) panicked() *Failure {
	f := &Failure{Code: Internal, Detail: "the source panicked"}
	s.setQuote(guard.Quote{}, f, false)
	return f
}

// setQuote sets the quote that Poll returns.
func (s *Stream) setQuote(q guard.Quote, f *Failure, received bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.quote = q
	s.failure = f
	s.arrived = time.Now()
	s.received = received
	select {
	case <-s.responded:
	default:
		close(s.responded)
	}
}

// lost handles the end of a connection. It keeps the last quote if this connection delivered
// anything, and otherwise replaces it with the failure.
func (s *Stream) lost(f *Failure) {
	s.mu.Lock()
	received := s.received
	s.received = false
	s.mu.Unlock()
	if received {
		return
	}
	if f == nil {
		f = &Failure{Code: Connect, Detail: "the server closed the stream before sending any data"}
	}
	s.setQuote(guard.Quote{}, f, false)
}
