package lease

import (
	"context"
	"errors"
	"time"

	"github.com/cenkalti/backoff/v5"
	coordinationv1 "k8s.io/api/coordination/v1"
)

// Retry paces the attempts of a daemon that can't use its Lease yet. A fleet fails together, and
// would keep an overloaded API server from recovering if each daemon asked once a second. The zero
// value is ready for use. A Retry is not safe for concurrent use.
type Retry struct {
	// MayHold is true if the daemon may have a position. It can't sell without its Lease, so it
	// does not back off.
	MayHold bool

	pauses *backoff.ExponentialBackOff
}

// next returns the pause before the next attempt. It begins at about a second and doubles until it is
// between 3 and 5 s, with jitter. With MayHold it is always a second.
func (r *Retry) next() time.Duration {
	if r.MayHold {
		return pollInterval
	}
	if r.pauses == nil {
		r.pauses = &backoff.ExponentialBackOff{
			InitialInterval: pollInterval, Multiplier: 2, MaxInterval: 4 * time.Second, RandomizationFactor: 0.25,
		}
	}
	return r.pauses.NextBackOff()
}

// reset makes the next pause the shortest again.
func (r *Retry) reset() { r.pauses = nil }

// Wait blocks until the next attempt is due. It returns false if ctx ends first.
func (r *Retry) Wait(ctx context.Context) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(r.next()):
		return true
	}
}

var errNoOwner = errors.New("it has no owner, so no resource needs this daemon")

// Await reads the Lease until the API server responds with one that has an owner. It calls failed
// with the cause of each other attempt, and failed may set MayHold. Its only error is that of ctx.
//
// A read that times out closes its connection, and the next TLS handshake costs the server more
// than a read. So later reads get more time, unless the daemon may have a position.
func (r *Retry) Await(ctx context.Context, api API, failed func(error)) (*coordinationv1.Lease, error) {
	for repeated := false; ; repeated = true {
		requestCtx, cancel := context.WithTimeout(ctx, attemptTimeout(MaxDuration, repeated && !r.MayHold))
		l, err := api.Get(requestCtx)
		cancel()
		if err == nil && len(l.OwnerReferences) > 0 {
			return l, nil
		}
		if err == nil {
			err = errNoOwner
		}
		failed(err)
		if !r.Wait(ctx) {
			return nil, ctx.Err()
		}
	}
}
