package loop_test

import (
	"context"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// setClock sets the agent's wall clock so far ahead of the true time.
func setClock(a *agenttest.Agent, ahead time.Duration) {
	a.Time.Wall = func() time.Time { return a.Clock.Now().Add(ahead) }
	if a.Loop != nil {
		a.Loop.Clock.Wall = a.Time.Wall
	}
}

func TestClockThatIsSetBackDoesNotProlongStartupReconciliation(t *testing.T) {
	t.Parallel()
	a := agenttest.New(t)
	m := a.UseMarket(paper.Config{})
	a.Start()
	a.Until("a position", 10, a.Holding)
	setClock(a, time.Hour)
	a.Restart()
	setClock(a, 0)
	a.Until("the exit", 10, a.Flat)
	m.CheckBooks()
}

func TestExpiryOfAClockThatWasAheadIsCappedAtAMinute(t *testing.T) {
	t.Parallel()
	a := agenttest.New(t)
	m := a.UseMarket(paper.Config{})
	setClock(a, time.Hour)
	a.Start()
	a.CrashAtOrder(core.Sell, agenttest.BeforeSend)
	setClock(a, 0)
	a.Start()
	a.Until("the exit", 70, a.Flat)
	m.CheckBooks()
}

// lossy is a venue at which orders are still in flight.
type lossy struct{ *agenttest.Market }

func (lossy) Do(context.Context, venue.Order) venue.OrderStatus {
	return venue.OrderStatus{Result: core.Ambiguous, Reason: "timeout"}
}

func TestStepOfTheClockNeitherEndsNorProlongsAnOrdersFlight(t *testing.T) {
	t.Parallel()
	for _, step := range []time.Duration{time.Hour, -time.Hour} {
		a := agenttest.New(t)
		a.UseVenue(lossy{a.UseMarket(paper.Config{})})
		a.Start()
		a.Until("an open buy", 10, func() bool { return a.State().Open != nil })
		setClock(a, step)
		a.Tick(1)
		if a.State().Open == nil {
			t.Errorf("step of %v: want the buy to stay open while it may arrive", step)
		}
		a.Until("the end of the buy", 6, a.Flat)
	}
}

// listing is a venue that lists every order that it has received, however recent the time.
type listing struct{ *agenttest.Market }

func (l listing) OrdersSince(context.Context, int64) (ids []venue.Listed, _ error) {
	for _, o := range l.Sent {
		ids = append(ids, venue.Listed{ID: o.ID})
	}
	return ids, nil
}

// After a clock step, the venue's list may begin before the last snapshot.
func TestOrderFromBeforeTheSnapshotIsNotTakenForAnUnrecordedOne(t *testing.T) {
	t.Parallel()
	a := agenttest.New(t)
	a.UseVenue(listing{a.UseMarket(paper.Config{})})
	a.Start()
	a.Until("a position", 10, a.Holding)
	a.Stop()
	a.Start()
	a.Tick(1)
	a.Crash()
	a.TearTail()
	a.Start()
	a.Until("the end of startup reconciliation", 10, a.Resolved)
	a.Tick(1)
	if id := a.State().Latch.Unrecorded; id != "" {
		t.Errorf("want the agent to know its own buy, got a pause for %s", id)
	}
}
