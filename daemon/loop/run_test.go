package loop

import (
	"context"
	"encoding/json"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/lease"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/venue"
	"github.com/taudaemon/taudaemon/daemon/venue/paper"
)

// hourly runs f in virtual time, with a loop that ticks once an hour and holds a position.
func hourly(t *testing.T, leadership lease.Leadership, f func(r *rig)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		r.live, r.leadership = true, leadership
		r.config += "tick: {interval: 1h}\n"
		r.withMarket(paper.Config{})
		r.must(r.begin())
		r.must(r.ticks(3))
		if r.market.ours() == 0 {
			t.Fatal("expected a position to begin with")
		}
		f(r)
		r.crash()
	})
}

// run runs the loop until the returned function is called, which returns its error.
func (r *rig) run() (stop func() error) {
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- r.loop.Run(ctx) }()
	return func() error { cancel(); return <-ended }
}

// anomalies returns the codes of all anomalies from record from on.
func (r *rig) anomalies(from uint64) (codes []core.Code) {
	r.t.Helper()
	for _, rec := range r.records()[from:] {
		if rec.Kind != ledger.KindTick {
			continue
		}
		var tick core.Tick
		r.must(json.Unmarshal(rec.Body(), &tick))
		for _, a := range tick.Anomalies {
			codes = append(codes, a.Code)
		}
	}
	return codes
}

// TestAnExitThatIsDueAfterACrashDoesNotWaitForTheNextTick: the daemon crashed while it held a
// position, and prices are gone. The exit must wait for the venue's answer, but not for an hour.
func TestAnExitThatIsDueAfterACrashDoesNotWaitForTheNextTick(t *testing.T) {
	hourly(t, nil, func(r *rig) {
		r.crash()
		from := r.ledger.Head().Size
		r.price = func(uint64) string { return "" }
		r.must(r.begin())
		stop := r.run()
		time.Sleep(15 * time.Second)
		synctest.Wait()
		left := r.market.ours()
		r.must(stop())
		if left != 0 {
			t.Errorf("expected the position sold within 15s, found %s held: %s", left, r.record().Denied)
		}
		for _, code := range r.anomalies(from) {
			if code != core.OracleStale {
				t.Errorf("expected no anomaly but OracleStale, found %s", code)
			}
		}
		r.replayed()
	})
}

// ending is a tenure of a daemon that is told to end. Its Lease can't be renewed any more.
type ending struct {
	*lease.Unfenced
	flatten bool
	deleted time.Duration // after which the Lease is deleted
	until   time.Time     // the deadline; zero is none
}

func (e *ending) Commands() v1alpha1.Commands {
	return v1alpha1.Commands{FlattenIfDeleted: e.flatten}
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

func (e *ending) Deleted(ctx context.Context) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(e.deleted):
		return true
	}
}

// away is a venue that refuses every order until a time.
type away struct {
	venue.Venue
	until time.Time
}

func (a *away) Do(ctx context.Context, o venue.Order) venue.OrderStatus {
	if time.Now().Before(a.until) {
		return venue.OrderStatus{Result: core.Rejected, Reason: "connection refused"}
	}
	return a.Venue.Do(ctx, o)
}

func TestADaemonThatIsToldToEndSellsOnlyIfItsResourceIsDeleted(t *testing.T) {
	for _, c := range []struct {
		name    string
		flatten bool
		deleted time.Duration
		away    time.Duration
		sold    bool
		most    time.Duration
	}{
		{"the Lease is deleted soon after", true, 12 * time.Second, 0, true, 14 * time.Second},
		{"the exchange is away for 12 s", true, 0, 12 * time.Second, true, 15 * time.Second},
		{"the exchange is away for longer than the Lease lasts", true, 0, time.Hour, false, 32 * time.Second},
		{"the Lease stays", true, time.Hour, 0, false, 16 * time.Second},
		{"the Lease is deleted, and the position is to be kept", false, 0, 0, false, time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			e := &ending{Unfenced: lease.NewUnfenced(1), flatten: c.flatten, deleted: c.deleted}
			hourly(t, e, func(r *rig) {
				stop := r.run()
				time.Sleep(time.Second)
				synctest.Wait()
				begun := time.Now()
				e.until = begun.Add(30 * time.Second)
				r.loop.Executor.Venue = &away{r.loop.Executor.Venue, begun.Add(c.away)}
				r.must(stop())
				if sold := r.market.ours() == 0; sold != c.sold || time.Since(begun) > c.most {
					t.Errorf("expected sold %t within %v, found %t after %v", c.sold, c.most, sold, time.Since(begun))
				}
				r.replayed()
			})
		})
	}
}

// TestALostLeaseEndsTheTickingWithAShutdownRecord: the next run knows that no exit left without a
// record.
func TestALostLeaseEndsTheTickingWithAShutdownRecord(t *testing.T) {
	e := &ending{Unfenced: lease.NewUnfenced(1)}
	hourly(t, e, func(r *rig) {
		sent := len(r.market.sent)
		e.until = time.Now()
		if err := r.loop.Run(context.Background()); !errors.Is(err, lease.ErrLost) {
			t.Fatalf("expected the loss, found %v", err)
		}
		recs := r.records()
		if last := recs[len(recs)-1]; last.Kind != ledger.KindShutdown || len(r.market.sent) != sent {
			t.Errorf("expected a shutdown record and no order, found %s and %+v", last.Kind, r.market.sent[sent:])
		}
		r.crash()
		r.leadership = nil
		r.must(r.begin())
		if open := r.loop.Executor.Reconciling(); open != "" {
			t.Errorf("expected nothing to ask, found %s", open)
		}
	})
}

// TestAPositionIsSoldBeforeTheLeaseEndsAlsoBetweenTicks: the API server goes away, and the next
// tick is an hour off.
func TestAPositionIsSoldBeforeTheLeaseEndsAlsoBetweenTicks(t *testing.T) {
	for _, c := range []struct {
		name       string
		exit, sold bool
		away       time.Duration
	}{
		{"the exchange answers", true, true, 0},
		{"the exchange refuses the first tries", true, true, 25 * time.Second},
		{"the position is to be kept", false, false, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			e := &ending{Unfenced: lease.NewUnfenced(1)}
			hourly(t, e, func(r *rig) {
				r.loop.boot.Params.ExitOnLeaseRisk = c.exit
				e.until = time.Now().Add(30 * time.Second)
				r.loop.Executor.Venue = &away{r.loop.Executor.Venue, time.Now().Add(c.away)}
				stop := r.run()
				time.Sleep(29 * time.Second)
				r.must(stop())
				if left := e.until.Sub(time.UnixMilli(r.record().Obs.MS)); c.sold && left > r.loop.thinMargin() {
					t.Errorf("expected no sale before the margin is thin, found one with %v left", left)
				}
				if sold := r.market.ours() == 0; sold != c.sold {
					t.Errorf("a second before the Lease ends: expected sold %t, found %t", c.sold, sold)
				}
				r.replayed()
			})
		})
	}
}

// progressing counts the calls that allow a Lease to be renewed.
type progressing struct {
	*lease.Unfenced
	calls int
}

func (p *progressing) Progress() { p.calls++ }

func TestOnlyACompletedTickIsProgress(t *testing.T) {
	r, leadership := newRig(t), &progressing{Unfenced: lease.NewUnfenced(1)}
	r.leadership = leadership
	r.must(r.begin())
	defer r.crash()
	r.loop.OnTick = nil // renewal must not depend on a subscriber
	r.must(r.ticks(3))
	r.loop.Ledger = &breaks{Ledger: r.ledger}
	if err := r.ticks(1); !ledgerFailed(err) || leadership.calls != 3 {
		t.Errorf("want progress for 3 ticks and none for a failed one, got %d calls and %v", leadership.calls, err)
	}
}
