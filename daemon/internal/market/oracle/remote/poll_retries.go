package remote

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/cenkalti/backoff/v5"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
)

// The settings of the retries within a tick.
const (
	// MaxTries is the maximum number of attempts in one poll.
	MaxTries = 3

	firstPause = 50 * time.Millisecond
	growth     = 3
	jitter     = 0.5 // the random part of a backoff delay
)

// Fetcher makes a single request to a source.
type Fetcher interface {
	// Name returns the configured name.
	Name() string
	// Fetch makes one request and returns by the deadline of ctx. nowMS is the current time in Unix
	// milliseconds. After a failure, the quote still holds what is known: the request time, the
	// response time, and the server's clock.
	Fetch(ctx context.Context, nowMS int64) (guard.Quote, *Failure)
}

// Source adds retries and Retry-After handling to a Fetcher. It is safe for concurrent use.
type Source struct {
	fetcher Fetcher
	jitter  float64

	mu        sync.Mutex
	notBefore time.Time // by Go's monotonic clock
	last      string    // the reason of the last failure
}

// New returns a source that uses a.
func New(a Fetcher) *Source { return &Source{fetcher: a, jitter: jitter} }

// Name returns the name of the Fetcher.
func (s *Source) Name() string { return s.fetcher.Name() }

// Poll fetches a quote, or returns immediately with the reason if requests are suspended.
func (s *Source) Poll(ctx context.Context, _ uint64, nowMS int64) guard.Quote {
	began := time.Now()
	if wait, why := s.waiting(began); wait > 0 {
		detail := fmt.Sprintf("backing off for another %v, as the source requested (%s)",
			wait.Round(time.Millisecond), why)
		return guard.Quote{Source: s.Name(), Received: nowMS, Err: (&Failure{Code: RateLimit, Detail: detail}).Error()}
	}
	q, err := s.try(ctx, began, nowMS)
	q.Source = s.Name()
	if err != nil {
		s.failed(err)
		q.Err = err.Error()
	}
	return q
}

// try makes a request, and retries transient failures while time remains. It keeps the server clock
// reading from a failed attempt.
func (s *Source) try(ctx context.Context, began time.Time, nowMS int64) (guard.Quote, error) {
	pauses := &backoff.ExponentialBackOff{
		InitialInterval:     firstPause,
		RandomizationFactor: s.jitter,
		Multiplier:          growth,
		MaxInterval:         time.Second,
	}
	var q guard.Quote
	var failure *Failure
	ask := func() (struct{}, error) {
		q, failure = s.fetcher.Fetch(ctx, nowMS+time.Since(began).Milliseconds())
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

// failed records the reason, and how long to wait before the next request.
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
