package loop_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// hourly runs f in virtual time, with a loop that ticks once an hour and holds a position.
func hourly(t *testing.T, leadership lease.Leadership, f func(r *agenttest.Agent)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		r := agenttest.New(t)
		r.Time = loop.Clock{Wall: time.Now, Boot: func() time.Duration { return time.Since(time.UnixMilli(0)) }}
		r.Wait = func() { time.Sleep(time.Second) }
		r.Leadership = leadership
		r.Spec += "tick: {interval: 1h}\n"
		r.UseMarket(paper.Config{})
		r.Start()
		r.Tick(3)
		if r.Market.Held() == 0 {
			t.Fatal("expected a position to begin with")
		}
		f(r)
		r.Crash()
	})
}

// runInBackground runs the loop until the returned function is called, which returns its error.
func runInBackground(r *agenttest.Agent) (stop func() error) {
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- r.Loop.Run(ctx) }()
	return func() error { cancel(); return <-ended }
}

// TestExitThatIsDueAfterACrashDoesNotWaitForTheNextTick: the daemon crashed while it held a
// position, and prices are gone. The exit must wait for the venue's answer, but not for an hour.
func TestExitThatIsDueAfterACrashDoesNotWaitForTheNextTick(t *testing.T) {
	hourly(t, nil, func(r *agenttest.Agent) {
		r.Crash()
		from := r.State().Tick
		r.Price = func(uint64) string { return "" }
		r.Start()
		stop := runInBackground(r)
		time.Sleep(15 * time.Second)
		synctest.Wait()
		left := r.Market.Held()
		r.Must(stop())
		if left != 0 {
			t.Errorf("expected the position sold within 15s, found %s held: %s", left, r.LastTick().Denied)
		}
		for _, code := range r.Anomalies(from) {
			if code != core.OracleStale {
				t.Errorf("expected no anomaly but OracleStale, found %s", code)
			}
		}
		r.CheckReplay()
	})
}

func TestReportDropsAReconciliationThatEndsBetweenTicks(t *testing.T) {
	hourly(t, nil, func(r *agenttest.Agent) {
		r.Crash()
		r.Start()
		stop := runInBackground(r)
		time.Sleep(time.Second)
		synctest.Wait()
		before := r.Server.Status().Report.HasBlock("Reconciling")
		time.Sleep(time.Minute)
		synctest.Wait()
		after := r.Server.Status().Report.HasBlock("Reconciling")
		r.Must(stop())
		if !before || after {
			t.Errorf("expected the block only at the start, found it then: %t, and a minute later: %t", before, after)
		}
	})
}

// ending is a Leadership whose Lease can't be renewed any more.
type ending struct {
	*lease.Unfenced
	until time.Time // the deadline; zero is none
}

func (e *ending) Margin() time.Duration {
	if e.until.IsZero() {
		return time.Hour
	}
	return max(time.Until(e.until), 0)
}

func (e *ending) Err() error {
	if e.Margin() > 0 {
		return nil
	}
	return lease.ErrLost
}

// TestLostLeaseEndsTheTickingWithAShutdownRecord: the next run knows that no exit left without a
// record.
func TestLostLeaseEndsTheTickingWithAShutdownRecord(t *testing.T) {
	e := &ending{Unfenced: lease.NewUnfenced(1)}
	hourly(t, e, func(r *agenttest.Agent) {
		sent := len(r.Market.Sent)
		e.until = time.Now()
		if err := r.Loop.Run(context.Background()); !errors.Is(err, lease.ErrLost) {
			t.Fatalf("expected the loss, found %v", err)
		}
		recs := r.Records()
		if last := recs[len(recs)-1]; last.Kind != ledger.KindShutdown || len(r.Market.Sent) != sent {
			t.Errorf("expected a shutdown record and no order, found %s and %+v", last.Kind, r.Market.Sent[sent:])
		}
		r.Crash()
		r.Leadership = nil
		r.Start()
		if open := r.Loop.Executor.Reconciling(); open != "" {
			t.Errorf("expected nothing to ask, found %s", open)
		}
	})
}

func TestLeaseThatEndsSellsNothing(t *testing.T) {
	e := &ending{Unfenced: lease.NewUnfenced(1)}
	hourly(t, e, func(r *agenttest.Agent) {
		e.until = time.Now().Add(5 * time.Second)
		stop := runInBackground(r)
		time.Sleep(4 * time.Second)
		r.Must(stop())
		if r.Market.Held() == 0 {
			t.Error("a second before the Lease ends: expected the position, found it sold")
		}
		r.CheckReplay()
	})
}

func TestLongLeaseStopsBuysAsSoonAsAShortOne(t *testing.T) {
	r := agenttest.New(t)
	r.Start()
	defer r.Crash()
	r.Loop.Config.Tick.Deadline = 5 * time.Second
	for _, duration := range []time.Duration{30 * time.Second, 5 * time.Minute} {
		r.Loop.Config.Report.LeaseDuration = duration
		if got := duration - r.Loop.BuyMargin(); got != 20*time.Second {
			t.Errorf("a Lease of %v: expected buys to stop 20s after its renewal, found %v", duration, got)
		}
	}
}

// progressing counts the calls that allow a Lease to be renewed.
type progressing struct {
	*lease.Unfenced
	calls int
}

func (p *progressing) Progress() { p.calls++ }

func TestOnlyACompletedTickIsProgress(t *testing.T) {
	r := agenttest.New(t)
	leadership := &progressing{Unfenced: lease.NewUnfenced(1)}
	r.Leadership = leadership
	r.Start()
	defer r.Crash()
	r.Loop.Observers = nil // renewal must not depend on a subscriber
	r.Tick(3)
	r.Disk = agenttest.Disk{FailAt: 1}
	if err := r.TryTick(1); !ledgerFailed(err) || leadership.calls != 3 {
		t.Errorf("want progress for 3 ticks and none for a failed one, got %d calls and %v", leadership.calls, err)
	}
}

func TestFrozenLoopTicksOnlyUntilItsPositionIsSold(t *testing.T) {
	hourly(t, lease.NewUnfenced(1), func(r *agenttest.Agent) {
		r.Loop.Frozen = func() bool { return true }
		stop := runInBackground(r)
		time.Sleep(100 * time.Hour)
		if err := stop(); err != nil {
			t.Fatal(err)
		}
		if s := r.Loop.State(); s.Holds() || s.Tick > 10 {
			t.Errorf("expected a sale and at most 10 ticks, found a position of %v at tick %d", s.Position.Qty, s.Tick)
		}
	})
}
