package loop_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// markedID is the client order ID of another ledger's order.
var markedID = core.OrderIDMark + strings.Repeat("0", 26)

// listed is a market that lists the orders which it has seen, and some more.
type listed struct {
	*agenttest.Market
	since int64
	more  []venue.Listed
	err   error
}

func (l *listed) OrdersSince(_ context.Context, ms int64) ([]venue.Listed, error) {
	l.since = ms
	ids := l.more
	for _, o := range l.Sent {
		ids = append(ids, venue.Listed{ID: o.ID})
	}
	return ids, l.err
}

func newListed(t *testing.T) (*agenttest.Agent, *listed) {
	a := agenttest.New(t)
	v := &listed{Market: a.UseMarket(paper.Config{})}
	a.UseVenue(v)
	return a, v
}

func TestEveryStartPausesOnlyForAMarkedOrderThatTheLedgerLacks(t *testing.T) {
	for end, stop := range map[string]func(*agenttest.Agent){
		"a shutdown":  func(a *agenttest.Agent) { a.Stop() },
		"a crash":     func(a *agenttest.Agent) { a.Crash() },
		"a torn tail": func(a *agenttest.Agent) { a.Crash(); a.TearTail() },
	} {
		for id, want := range map[string]string{
			markedID:                 markedID,
			strings.Repeat("ab", 16): "",
			venue.RehearsalPrefix + strings.Repeat("0", 20): "",
			core.OrderIDMark + "-a-key-of-the-owner":        `"7a0dae-a"`,
		} {
			a, v := newListed(t)
			a.Start()
			a.Until("a position", 10, a.Holding)
			stop(a)
			v.more = []venue.Listed{{ID: id}}
			a.Start()
			a.Clock.Advance(10 * time.Second)
			a.Tick(1)
			if got := a.State().Latch; got.Unrecorded != want || got.Paused != (want != "") || !a.Holding() {
				t.Errorf("%s, then %s: want the position and a pause for %q, got %+v", end, id, want, got)
			}
			a.CheckReplay()
		}
	}
}

func TestNewLedgerLooksBackOneDayUntilItHasSeenTheList(t *testing.T) {
	a, v := newListed(t)
	want := a.Clock.Now().Add(-24*time.Hour).UnixMilli() + 1
	v.err = errors.New("busy")
	for range 2 {
		a.Start()
		a.Tick(5)
		if why := a.LastTick().Obs.Reconciling; v.since != want || !strings.Contains(why, "busy") || len(v.Sent) > 0 {
			t.Fatalf("want no order, and a list since %d, got %+v, a list since %d and %q", want, v.Sent, v.since, why)
		}
		a.Stop()
	}
	v.err = nil
	a.Start()
	a.Until("a position", 10, a.Holding)
}

func TestFailedListBlocksASaleOnlyIfTheLedgerIsKnownToBeIncomplete(t *testing.T) {
	for _, torn := range []bool{false, true} {
		a, v := newListed(t)
		a.Start()
		a.Until("a position", 10, a.Holding)
		a.Stop()
		if torn {
			a.TearTail()
		}
		v.err = errors.New("busy")
		a.Start()
		a.Clock.Advance(10 * time.Second)
		a.Lease.Command.Flatten = true
		a.Tick(1)
		if a.Holding() != torn {
			t.Errorf("a torn tail: %t; want the position to be held: %t, got %+v", torn, torn, a.State().Position)
		}
	}
}
