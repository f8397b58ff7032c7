package spot

import (
	"context"
	"iter"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

// This file holds the rule for repeating a new stop. The exchange refuses its client order ID while the order is
// open, so "duplicate" proves that the stop rests. A copy can only harm once the stop has sold.
//
//  1. A stop is repeated at once if its response is unclear, or takes long at a quick exchange. While it stays
//     unconfirmed, each query repeats it too, also after a restart.
//  2. If the account has other coins, fresh balances must show before each copy that no other one has sold.
//     The stop is not turned into a sale while a copy may still arrive. Once it has ended, its ID is
//     cancelled for some minutes, in case the exchange executes a copy after its deadline.
//  3. An exit must not wait for a stop that the exchange keeps failing, so it allows only a few copies.
//  4. A copy, or a stop during an exit, that would trigger at once is sent as the limit order that it would
//     become. The order then rests at the floor until the bid returns.
//
// A plain sell is never repeated, because a copy would take the owner's coins.

const (
	// quickTimeout is how long a request that can be repeated waits for a quick exchange.
	quickTimeout = 1200 * time.Millisecond
	// A request is sent at most mostTries times in a row, tryPause apart, and not later than tryTime after the first.
	mostTries = 10
	tryPause  = 100 * time.Millisecond
	tryTime   = 4 * time.Second
	// triesPerQuery is how many copies follow one query. An exit allows queriesInExit such queries.
	triesPerQuery = 3
	queriesInExit = 4
	// blindQueries is how many failed queries are followed by copies that need the balances. More of those
	// readings would leave no room in Kraken's rate limit for the query.
	blindQueries = 2
	// copyLife is the time to live of a copy or a move at a quick exchange.
	copyLife = 5 * time.Second
)

// copyLog is what the Venue remembers of a stop that was repeated on an account with other coins.
type copyLog struct {
	// until is the latest deadline of a request without a clear response, on the exchange's clock.
	until time.Time
	// endedAt is when the stop was first known to have ended, or zero.
	endedAt time.Time
}

// mayHaveRun reports whether the exchange may have executed the request.
func (e *Error) mayHaveRun() bool { return e.Kind == Unknown || e.Kind == Undocumented }

// worthRepeating reports whether the same request may succeed at once. e may be nil.
func (e *Error) worthRepeating() bool {
	return e != nil && e.Kind == Unknown && !e.Limited && !e.Replay
}

// hasty returns a context whose requests are given up after quickTimeout, unless the exchange is slow.
func (v *Venue) hasty(ctx context.Context) context.Context {
	if v.driver.Latency().Slow {
		return ctx
	}
	return httpx.WithRequestTimeout(ctx, quickTimeout)
}

// tries yields the numbers from 0 up to at most n, and pauses between them.
func (v *Venue) tries(ctx context.Context, n int) iter.Seq[int] {
	return func(yield func(int) bool) {
		begun := v.now()
		for try := 0; yield(try) && try+1 < n; try++ {
			select {
			case <-ctx.Done():
				return
			case <-time.After(tryPause):
			}
			if v.now().Sub(begun) >= tryTime {
				return
			}
		}
	}
}

// deadline returns the deadline of a request that is sent now, or false if the Lease ends too soon for one. A
// late sale does no harm, so it always lives long enough for an exchange that has just become slow.
func (v *Venue) deadline(ctx context.Context, t Terms) (time.Time, bool) {
	life := copyLife
	if t.Trigger == 0 || v.driver.Latency().Slow {
		life = venue.SlowLife
	}
	server := v.driver.ServerTime() // first, so that a pause of this process makes the deadline earlier
	if s := venue.SeriesOf(ctx); s != nil {
		life = min(life, s.Margin())
	}
	return server.Add(life), life >= v.timing.MinLife
}

// place submits the order o with the terms t, and repeats it if it is a stop.
func (v *Venue) place(ctx context.Context, o venue.Order, t Terms) (*OrderReport, *Error) {
	if isExit(o) { // It can't be repeated, so its response is worth the wait.
		return v.driver.Place(ctx, t)
	}
	r, err := v.driver.Place(v.hasty(ctx), t)
	if err != nil && err.Kind == WouldTrigger && o.Urgent {
		t.Triggered = true
		r, err = v.driver.Place(v.hasty(ctx), t)
	}
	if t.Trigger == 0 || err == nil || !err.mayHaveRun() || err.Replay {
		return r, err
	}
	v.noteCopy(o, t.Deadline)
	if err.worthRepeating() {
		if r = v.repeatStop(ctx, o, t, mostTries); r != nil {
			return r, nil
		}
	}
	return nil, err // The rejection of a copy says nothing about the first request.
}

// repeatStop sends copies of a stop whose first try has failed, for at most that many tries in all. It returns
// nil unless the exchange confirms the stop.
func (v *Venue) repeatStop(ctx context.Context, o venue.Order, t Terms, tries int) *OrderReport {
	for try := range v.tries(ctx, tries) {
		if try == 0 {
			continue
		}
		sold, known := v.copyMayHaveSold(ctx, o)
		if !known {
			continue
		}
		var inTime bool
		if t.Deadline, inTime = v.deadline(ctx, t); sold || !inTime {
			return nil
		}
		switch r, err := v.driver.Place(v.hasty(ctx), t); {
		case err == nil:
			v.noteSent(t)
			return r
		case err.Replay: // An earlier copy rests.
			v.noteSent(t)
			return &OrderReport{State: Accepted}
		case err.Kind == WouldTrigger:
			t.Triggered = true
		case err.mayHaveRun():
			v.noteSent(t)
			v.noteCopy(o, t.Deadline)
			if !err.worthRepeating() {
				return nil
			}
		default:
			return nil
		}
	}
	return nil
}

// confirmStop returns the status of a stop that the exchange has never confirmed, and repeats the stop if no
// order is found.
func (v *Venue) confirmStop(ctx context.Context, o venue.Order) venue.OrderStatus {
	if _, sent := v.termsOf(o.ID); !sent { // An earlier process may just have sent a copy.
		v.noteCopy(o, v.driver.ServerTime().Add(v.begun.Add(copyLife).Sub(v.now())))
	}
	status := v.status(v.hasty(ctx), o, Ordinary)
	unknown := status.Result == core.Ambiguous || status.Result == core.NotFound
	if !unknown || status.Replay || v.live.id == o.ID || v.stop.queriesInExit == queriesInExit {
		return status
	}
	switch _, unlisted := v.conclusiveAt[o.ID]; {
	case unlisted && o.Urgent: // An outage does not use up these tries.
		v.stop.queriesInExit++
	case unlisted || !o.SharesAccount():
	case v.stop.blindQueries == blindQueries:
		return status
	default:
		v.stop.blindQueries++
	}
	if v.driver.Refresh(ctx, BeforeSell) != nil {
		return status
	}
	m := v.driver.Market()
	t, unfit := m.fit(o)
	if unfit != nil {
		return status
	}
	if r := v.repeatStop(ctx, o, t, 1+triesPerQuery); r != nil {
		return v.track(o, v.settle(ctx, o, r, v.now()))
	}
	return status
}

// copyMayHaveSold reports whether another copy of a stop could sell the owner's coins, and whether that is known.
func (v *Venue) copyMayHaveSold(ctx context.Context, o venue.Order) (sold, known bool) {
	if !o.SharesAccount() {
		return false, true
	}
	a, err := v.driver.FreshBalances(v.hasty(ctx))
	return err == nil && a.Total() < o.OtherCoins+o.Qty-o.Qty/50, err == nil
}

// noteCopy notes that a request for the stop o may arrive until that deadline.
func (v *Venue) noteCopy(o venue.Order, deadline time.Time) {
	if o.SharesAccount() && deadline.After(v.copies[o.ID].until) {
		v.copies[o.ID] = copyLog{until: deadline}
	}
}

// copyMayArrive reports whether the exchange would still accept a copy of the stop with that ID.
func (v *Venue) copyMayArrive(id string) bool {
	return v.driver.ServerTime().Before(v.copies[id].until)
}

// ExpectCopy implements venue.CopyCanceller.
func (v *Venue) ExpectCopy(id string) { v.copies[id] = copyLog{} }

// HasCopies implements venue.CopyCanceller.
func (v *Venue) HasCopies(open string) bool {
	_, ofOpenStop := v.copies[open]
	return len(v.copies) > 1 || len(v.copies) == 1 && !ofOpenStop
}

// CancelCopies implements venue.CopyCanceller.
func (v *Venue) CancelCopies(ctx context.Context, open string) {
	for id, c := range v.copies {
		switch {
		case id == open:
			continue
		case c.endedAt.IsZero():
			v.copies[id] = copyLog{endedAt: v.now()}
		case !venue.Within(v.now(), c.endedAt, venue.SweepTime):
			delete(v.copies, id)
		}
		if v.checkKey(ctx) == nil {
			_, _ = v.driver.CancelOrder(ctx, id) // Nearly always there is no such order.
		}
	}
}
