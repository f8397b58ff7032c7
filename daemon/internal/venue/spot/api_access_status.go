package spot

import (
	"context"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file holds the complete rule for venue.Access. It follows from the requests that are made
// anyway, so it is also current during a start or an exit, when no test sell may run.
//
//   - A refusal or an outage ends when a kind of request that it has met is served. A key may lack one
//     permission, and an exchange may fail only its orders. So another kind of request ends only a
//     fault that has not been repeated lately.
//   - If one kind of request keeps failing while others are served, those others don't end the fault,
//     even after they have failed for a while too.
//   - An outage never ends a refusal, because an exchange may lock out a key that keeps failing. The
//     time of an outage does not count towards a refusal's age, because the refusal can't be repeated.
//   - A failure that names no cause does not replace an unlisted market or a restricted location.
//   - The rejection of a buy or a stop order is a refusal only if it is about the key, because the
//     agent may otherwise still be able to sell.

const (
	// refusalAge exceeds the time between two tries of anything that the loop retries.
	refusalAge = time.Minute
	// outageAge exceeds the time between two test sells. It is shorter than the time after which an
	// outage is reported, so that a single failed request is not.
	outageAge = 36 * time.Second
	// tooManyOpenAge exceeds the time between two tries of a flat agent that waits for the open orders.
	tooManyOpenAge = 2 * time.Minute
	// ProbeAge is how long a response makes the same request of a probe unnecessary.
	ProbeAge = 20 * time.Second
)

// BuyOrStop is the kind of request that places or validates a buy or a stop order.
const BuyOrStop = "buy or stop"

// requestFault is a refusal or an outage. It is zero if there is none.
type requestFault struct {
	cause Error
	// requests has the kinds of requests that it has met, the last one at the time at.
	requests []string
	at       time.Time
	// partial is true if another kind of request was served since then. isolated is true once one
	// of the requests has failed again after that, and then no further kind is added.
	partial, isolated bool
}

// note takes a failed request. age is as for current.
func (f *requestFault) note(now time.Time, age time.Duration, request string, cause *Error) {
	if !f.lasts(now, age) {
		*f = requestFault{}
	}
	if slices.Contains(f.requests, request) {
		f.isolated = f.isolated || f.partial
	} else if !f.isolated {
		f.requests = append(f.requests, request)
	}
	f.setCause(cause)
	f.renew(now)
}

func (f *requestFault) setCause(cause *Error) {
	if cause.namesCause() || !f.cause.namesCause() {
		f.cause = *cause
	}
}

func (f *requestFault) renew(now time.Time) {
	f.at = now
	f.partial = false
}

func (f *requestFault) lasts(now time.Time, age time.Duration) bool {
	return f.current(now, age).Text != ""
}

func (f *requestFault) noteServed(request string) {
	f.partial = true
	if slices.Contains(f.requests, request) {
		*f = requestFault{}
	}
}

// current returns the fault's cause, which is zero if it has ended.
func (f *requestFault) current(now time.Time, age time.Duration) Error {
	if f.partial && !venue.Within(now, f.at, age) {
		return Error{}
	}
	return f.cause
}

// AccessLog collects the results of the requests that trading depends on. A Driver leaves out the
// optional requests, and those that its own rate limiter holds back. The zero value is ready for use.
type AccessLog struct {
	refusal, outage requestFault
	// privateAt is when the last private request ended.
	privateAt time.Time
	// tooManyOpenAt is when the account's open orders were too many to read. It is zero once they were read.
	tooManyOpenAt time.Time
}

// NoteOpenOrders takes whether a response with all open orders of the account was too large.
func (l *AccessLog) NoteOpenOrders(now time.Time, tooMany bool) {
	l.tooManyOpenAt = time.Time{}
	if tooMany {
		l.tooManyOpenAt = now
	}
}

// TooManyOpenOrders reports whether that list has lately been too large.
func (l *AccessLog) TooManyOpenOrders(now time.Time) bool {
	return venue.Within(now, l.tooManyOpenAt, tooManyOpenAge)
}

// NotePrivate takes the result of a signed request. request names its kind, and err is nil for a
// success.
func (l *AccessLog) NotePrivate(now time.Time, request string, err *Error) {
	l.privateAt = now
	unserved := err.isOutage() || err != nil && err.Unlisted // An unknown market is no fault of the key.
	if (unserved || l.outage.lasts(now, outageAge)) && l.refusal.lasts(now, refusalAge) {
		l.refusal.renew(now)
	}
	if unserved {
		l.outage.note(now, outageAge, request, err)
		return
	}
	l.outage.noteServed(request)
	switch {
	case err == nil || err.Kind != Rejected:
		l.refusal.noteServed(request)
	case request != BuyOrStop || err.KeyRefused:
		l.refusal.note(now, refusalAge, request, err)
	}
}

// NoteShared takes a successful response that another market on the same key requested at the time
// asked. A market may get all its responses that way, so they must end its earlier faults.
func (l *AccessLog) NoteShared(asked time.Time, request string) {
	for _, fault := range []*requestFault{&l.refusal, &l.outage} {
		if asked.After(fault.at) {
			fault.noteServed(request)
		}
	}
}

// NoteNoMarket takes why the market's rules can't be read for the first time. No private request is
// made without them, so any that is served ends this outage.
func (l *AccessLog) NoteNoMarket(err *Error) {
	l.outage = requestFault{cause: l.outage.cause}
	l.outage.setCause(err)
}

func (l *AccessLog) accessAt(now time.Time) venue.Access {
	refusal := l.refusal.current(now, refusalAge)
	outage := l.outage.current(now, outageAge)
	return venue.Access{
		Refusal:    refusal.Text,
		Outage:     outage.Text,
		Unlisted:   outage.Unlisted,
		Restricted: refusal.Restricted || outage.Restricted,

		TooManyOpenOrders: l.TooManyOpenOrders(now),
	}
}

// isOutage reports whether the exchange has not judged the request. e may be nil.
func (e *Error) isOutage() bool { return e != nil && !e.Kind.Lasting() && e.Kind != Gone && !e.Replay }

// namesCause reports whether the failure only looks like an outage, and waiting does not end it.
func (e *Error) namesCause() bool { return e.Unlisted || e.Restricted }

// Access implements venue.Prober.
func (v *Venue) Access() venue.Access {
	log := v.driver.AccessLog()
	access := log.accessAt(v.now())
	latency := v.Latency()
	if !latency.Rare {
		access.ResponseTime = latency.Response
	}
	if latency.Response > 0 && log.outage.cause.TimedOut {
		access.Outage = ""
	}
	market := v.driver.Market()
	access.Maintenance = market.Maintenance
	if status := market.Status; status != "" {
		access.Outage = "the market's status is " + status
		access.Unlisted = status == core.Delisted
	}
	return access
}

// Probe implements venue.Prober.
func (v *Venue) Probe(ctx context.Context, flat bool) {
	if flat && !venue.Within(v.now(), v.driver.AccessLog().privateAt, ProbeAge) {
		v.Account(ctx)
	}
	_ = v.driver.Refresh(ctx, ForProbe) // After an error, the last status stands.
}
