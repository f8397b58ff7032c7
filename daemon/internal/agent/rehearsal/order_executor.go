package rehearsal

import (
	"cmp"
	"context"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/execution"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// newExecutor returns the daemon's Executor, using the rehearsal's books. A rehearsal has no Lease
// and decides its own orders, so the dependencies for execution steps and startup reconciliation
// stay unset.
func (r *run) newExecutor() *execution.Executor {
	begun := time.Now()
	ample := func() time.Duration { return time.Hour }
	return execution.New(execution.Deps{
		State:     &r.Books,
		Commit:    r.noteOutcome,
		Margin:    ample,
		BuyTime:   ample,
		OnOutcome: func(venue.Order, *core.Outcome) {},
		Venue:     observed{Venue: r.Exchange, run: r},
		Params:    r.Params,
		Tick:      &config.Tick{Deadline: callTimeout},
		Clock:     &execution.Clock{Wall: time.Now, Boot: func() time.Duration { return time.Since(begun) }},
		Log:       logr.Discard(),
	})
}

// request is one call of the Executor about the last order.
type request func(context.Context) error

func (r *run) cancel(context.Context) error {
	return r.executor.Cancel() //nolint:contextcheck // an order has a deadline of its own
}

// open makes the last order the open intent, with an unknown status.
func (j *journal) open() {
	o := j.last()
	o.Result = core.Ambiguous
	j.Books.Open = &core.Intent{Action: o.Action, ID: o.ID, Booked: o.Booked}
	j.Books.Open.Qty -= o.Booked.Qty
	j.Books.Open.Stop.Next = o.Next
	if o.Selling {
		j.Books.Open.Stop.SellingMS = o.Expires
	}
	// The venue repeats a stop more carefully if a copy could sell the owner's coins.
	j.Books.Covered.Surplus = venue.AddBalances(j.Before.Base, j.Before.Held)
}

// noteOutcome copies what the Executor has booked to the last order. It need not be durable, because
// the next run reads that order's status again.
func (r *run) noteOutcome(out *core.Outcome) (uint64, error) {
	unfinished := *out
	unfinished.Result = core.Pending // core keeps the totals only of an open order
	s, err := core.ApplyOutcome(r.unbooked, &unfinished)
	if err != nil {
		return 0, err
	}
	o := r.last()
	o.Booked = s.Open.Booked
	o.Result = out.Result
	o.Action = o.WithTerms(out.Changed)
	o.Next = s.Open.Stop.Next
	o.Selling = s.Open.Stop.SellingMS != 0
	return uint64(len(r.Orders)), nil
}

// observed wraps a venue to record every status of the last order, even one that the Executor
// ignores. No query is served from a cache.
type observed struct {
	venue.Venue
	run *run
}

// Do implements venue.Venue.
func (v observed) Do(ctx context.Context, o venue.Order) venue.OrderStatus {
	return v.note(v.Venue.Do(ctx, o))
}

// Query implements venue.Venue.
func (v observed) Query(ctx context.Context, o venue.Order) venue.OrderStatus {
	o.Urgent = true
	o.Inherited = v.run.resumed && o.Trigger > 0
	return v.note(v.Venue.Query(ctx, o))
}

// Cancel implements venue.Venue. It takes the order that follows the cancel from the rehearsal,
// instead of from package core.
func (v observed) Cancel(ctx context.Context, o venue.Order) venue.OrderStatus {
	r := v.run
	o.Inherited = r.resumed && o.Trigger > 0
	o.Abandon = r.last().Abandon
	o.Successor = r.last().Successor
	o.Urgent = o.Successor.Trigger == 0
	r.unguardedAt = cmp.Or(r.unguardedAt, time.Now())
	status := v.Venue.Cancel(ctx, o)
	if status.Result == core.Pending { // the stop was changed or kept
		r.unguardedAt = time.Time{}
	}
	return v.note(status)
}

func (r *run) warnIfInferred(s *venue.OrderStatus) {
	if s.Inferred {
		r.warnOnce("inferred", "a response was only partly understood, which can delay an agent's stop or exit ("+
			s.Reason+")")
	}
}

func (v observed) note(s venue.OrderStatus) venue.OrderStatus {
	if s.Transient && s.Result == core.Cancelled { // an agent counts it as a miss, but it was not accepted
		s.Result = core.Rejected
	}
	v.run.status = s
	v.run.warnIfInferred(&s)
	o := v.run.last()
	o.Inferred = o.Inferred || s.Inferred
	o.Detail = s.Reason
	o.Result = core.Ambiguous // only the Executor ends an order
	if s.Result == core.Pending {
		o.Result = core.Pending
	}
	if s.Result == core.Dust { // a write-off would hide coins that are still in the account
		s.Result = core.Rejected
	}
	return s
}
