package venue

import (
	"context"
	"net/http/httptrace"
	"time"

	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

// LatencyReporter is an exchange, which measures how long its requests take.
type LatencyReporter interface {
	// Latency makes no request. Any goroutine may call it.
	Latency() httpx.Latency
}

// Series is several requests in a row on which a sale depends. With one deadline for all of them, a
// slow exchange would never get the last one. So each request has its own timeout, and the first
// request that times out ends the series. The whole rule stands above
// execution.Executor.VenueLatency.
type Series struct {
	Exchange LatencyReporter
	// Timeout is that of each request. It is at least SlowTimeout while the exchange is slow.
	Timeout time.Duration
	// Margin returns the time until the Lease expires. No request outlasts that.
	Margin func() time.Duration
	// Renew has the Lease renewed. It must be safe for concurrent use.
	Renew func()
	// Within adds a timeout to a context, as [context.WithTimeout] does.
	Within func(context.Context, time.Duration) (context.Context, context.CancelFunc)
	// AfterSlowRequest, if set, is called on the goroutine that has made the request.
	AfterSlowRequest func()
	// BeforeCancel, if set, is called just before a stop is cancelled for another order. If it returns an
	// error, the stop is kept.
	BeforeCancel func() error

	// optionalTimedOut is set once an optional request has timed out.
	optionalTimedOut bool
}

type seriesKey struct{}

// SeriesOf returns the Series that ctx belongs to, or nil.
func SeriesOf(ctx context.Context) *Series {
	s, _ := ctx.Value(seriesKey{}).(*Series)
	return s
}

// Begin returns the context for the requests of the series.
func (s *Series) Begin(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, end := s.Within(context.WithValue(ctx, seriesKey{}, s), max(longestSeries, s.Timeout))
	return httpx.WithHook(ctx, func(caller context.Context) (context.Context, func(bool)) {
		request, cancel := s.request(caller)
		return request, func(responded bool) {
			switch {
			case responded || request.Err() == nil:
			case caller.Err() != nil: // An optional request has a shorter timeout from its caller.
				s.optionalTimedOut = true
			default:
				end()
			}
			cancel()
			s.noteProgress()
		}
	}), end
}

// request returns the context of one request. At a slow exchange, a new connection may take as long as a
// response, so the timeout starts again once there is a connection.
func (s *Series) request(ctx context.Context) (context.Context, context.CancelFunc) {
	if !s.Exchange.Latency().Slow {
		return s.Within(ctx, min(s.Timeout, s.Margin()))
	}
	s.Renew()
	timeout := max(s.Timeout, SlowTimeout)
	ctx, cancel := s.Within(ctx, min(2*timeout, s.Margin()))
	timer := time.AfterFunc(timeout, cancel)
	context.AfterFunc(ctx, func() { timer.Stop() })
	return httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) {
		timer.Reset(timeout)
		s.Renew()
	}}), cancel
}

// optionalTimeout returns the timeout of an optional request. Once one has timed out at an exchange that
// responds slowly, the others would only make the order's price older.
func (s *Series) optionalTimeout() time.Duration {
	if s.optionalTimedOut && s.Exchange.Latency().Response > 0 {
		return 0
	}
	return optionalInSeries
}

func (s *Series) noteProgress() {
	if !s.Exchange.Latency().Slow {
		return
	}
	s.Renew()
	if s.AfterSlowRequest != nil {
		s.AfterSlowRequest()
	}
}
