package remote

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/cenkalti/backoff/v5"
	"github.com/sony/gobreaker/v2"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
)

// The settings of the breaker and of the retries within a tick.
const (
	// TripAfter is how many failed polls in a row open the breaker.
	TripAfter = 3
	// OpenFor is how long the breaker stays open.
	OpenFor = 5 * time.Second
	// MaxTries is how often one poll asks at most.
	MaxTries = 3

	firstPause = 50 * time.Millisecond
	growth     = 3
	jitter     = 0.5 // the random part of a pause
)

// Asker asks a source once.
type Asker interface {
	// Name returns the configured name.
	Name() string
	// Ask asks once and returns by the deadline of ctx. nowMS is the current time in Unix
	// milliseconds. After a failure, the quote still holds what is known: when we asked, when the
	// answer came, and the server's clock.
	Ask(ctx context.Context, nowMS int64) (guard.Quote, *Failure)
}

// Source adds retries, a breaker and the server's own pauses to an Asker. It is safe for concurrent
// use.
type Source struct {
	asker   Asker
	breaker *gobreaker.CircuitBreaker[guard.Quote]
	jitter  float64

	mu        sync.Mutex
	notBefore time.Time // by Go's monotonic clock
	last      string    // the reason of the last failure
}

// New returns a source that uses a.
func New(a Asker) *Source {
	return &Source{asker: a, jitter: jitter, breaker: gobreaker.NewCircuitBreaker[guard.Quote](gobreaker.Settings{
		Name:        a.Name(),
		MaxRequests: 1,
		Timeout:     OpenFor,
		ReadyToTrip: func(c gobreaker.Counts) bool { return c.ConsecutiveFailures >= TripAfter },
		IsSuccessful: func(err error) bool {
			var f *Failure
			return err == nil || errors.As(err, &f) && f.Answered
		},
	})}
}

// Name returns the name of the asker.
func (s *Source) Name() string { return s.asker.Name() }

// Poll asks, or returns at once with the reason why it does not.
func (s *Source) Poll(ctx context.Context, _ uint64, nowMS int64) guard.Quote {
	began := time.Now()
	not := func(code Code, detail string) guard.Quote {
		return guard.Quote{Source: s.Name(), Received: nowMS, Err: (&Failure{Code: code, Detail: detail}).Error()}
	}
	if wait, why := s.waiting(began); wait > 0 {
		return not(RateLimit, fmt.Sprintf("not asked for %v more, as the source wished (%s)", wait.Round(time.Millisecond), why))
	}
	q, err := s.breaker.Execute(func() (guard.Quote, error) { return s.try(ctx, began, nowMS) })
	q.Source = s.Name()
	switch {
	case err == nil:
		return q
	case errors.Is(err, gobreaker.ErrOpenState):
		return not(Breaker,
			fmt.Sprintf("open after %d failures in a row, not asked for %v at most; the last: %s", TripAfter, OpenFor, s.reason()))
	case errors.Is(err, gobreaker.ErrTooManyRequests):
		return not(Breaker, "a trial is under way; the last failure: "+s.reason())
	}
	s.failed(err)
	q.Err = err.Error()
	return q
}

// try asks, and asks again if that may help and there is time. It keeps what a failed try found out
// about the server's clock.
func (s *Source) try(ctx context.Context, began time.Time, nowMS int64) (guard.Quote, error) {
	pauses := &backoff.ExponentialBackOff{InitialInterval: firstPause, RandomizationFactor: s.jitter, Multiplier: growth,
		MaxInterval: time.Second}
	var q guard.Quote
	var failure *Failure
	ask := func() (struct{}, error) {
		q, failure = s.asker.Ask(ctx, nowMS+time.Since(began).Milliseconds())
		switch {
		case failure == nil:
			return struct{}{}, nil
		case failure.Passing:
			return struct{}{}, failure
		}
		return struct{}{}, backoff.Permanent(failure)
	}
	options := []backoff.RetryOption{backoff.WithBackOff(pauses), backoff.WithMaxTries(MaxTries)}
	if until, ok := ctx.Deadline(); ok {
		options = append(options, backoff.WithMaxElapsedTime(max(time.Until(until), 1))) // 0 would mean no limit
	}
	_, _ = backoff.Retry(ctx, ask, options...) // failure has the same error, unless ctx ended meanwhile
	if failure != nil {
		return q, failure
	}
	return q, nil
}

// failed notes the reason, and how long the source wants to be left alone.
func (s *Source) failed(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.last = err.Error()
	var f *Failure
	if errors.As(err, &f) && f.After > 0 {
		s.notBefore = time.Now().Add(f.After)
	}
}

func (s *Source) waiting(now time.Time) (left time.Duration, why string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.notBefore.Sub(now), s.last
}

func (s *Source) reason() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.last
}
