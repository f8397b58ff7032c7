package spot

import (
	"context"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/venue"
)

// This file holds the complete rule for venue.Access. It follows from the requests that are made
// anyway, so it is also current during a start or an exit, when no test sell may run.
//
//   - A refusal ends when a refused kind of request is served. A key may lack only one permission,
//     so another kind of request ends only a refusal that has not been repeated for refusalAge.
//   - An outage never ends a refusal, because an exchange may lock out a key that keeps failing.
//   - An outage ends when the exchange serves or refuses any private request.

const (
	// refusalAge exceeds the time between two tries of anything that the loop retries.
	refusalAge = time.Minute
	// ProbeAge is how long a response makes the same request of a probe unnecessary.
	ProbeAge = 20 * time.Second
)

// AccessLog collects the results of the requests that trading depends on. A Driver leaves out the
// optional requests, and those that its own rate limiter holds back. The zero value is ready for use.
type AccessLog struct {
	access venue.Access
	// refused has the kinds of requests that were refused, the last one at refusedAt.
	refused   []string
	refusedAt time.Time
	// privateAt is when the last private request ended.
	privateAt time.Time
}

// NotePrivate takes the result of a signed request. request names its kind, and err is nil for a
// success.
func (l *AccessLog) NotePrivate(now time.Time, request string, err *Error) {
	l.privateAt = now
	switch {
	case err.isOutage():
		l.access.Outage = err.Text
	case err != nil && err.Kind == Rejected:
		l.access = venue.Access{Refusal: err.Text}
		l.refusedAt = now
		if !slices.Contains(l.refused, request) {
			l.refused = append(l.refused, request)
		}
	case slices.Contains(l.refused, request), !venue.Within(now, l.refusedAt, refusalAge):
		l.access = venue.Access{}
		l.refused = nil
	default:
		l.access.Outage = ""
	}
}

// NoteNoMarket takes why the market's rules can't be read for the first time. No private request is
// made without them.
func (l *AccessLog) NoteNoMarket(err error) { l.access.Outage = err.Error() }

// isOutage reports whether the exchange has not judged the request. e may be nil.
func (e *Error) isOutage() bool { return e != nil && !e.Kind.Lasting() && e.Kind != Gone && !e.Replay }

// Access implements venue.Prober.
func (e *Engine) Access() venue.Access {
	access := e.driver.AccessLog().access
	if status := e.driver.Market().Status; status != "" {
		access.Outage = "the market's status is " + status
	}
	return access
}

// Probe implements venue.Prober.
func (e *Engine) Probe(ctx context.Context, flat bool) {
	if flat && !venue.Within(e.now(), e.driver.AccessLog().privateAt, ProbeAge) {
		e.Account(ctx)
	}
	_ = e.driver.Refresh(ctx, ForProbe) // After an error, the last status stands.
}
