//nolint:contextcheck // helpers take the context of the test, whose bubble ends before it
package lease

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/watch"
)

// counted returns a link that counts its reads, and fails the requests for which fail returns an error.
func counted(cl *cluster, fail func(ctx context.Context, verb string) error) (*link, *atomic.Int64) {
	var reads atomic.Int64
	return &link{cluster: cl, fault: func(ctx context.Context, verb string) (error, bool) {
		if verb == "get" {
			reads.Add(1)
		}
		if fail == nil {
			return nil, false
		}
		return fail(ctx, verb), false
	}}, &reads
}

func TestAcquireReadsLittleWhileNoReleaseCanCome(t *testing.T) {
	for _, c := range []struct {
		name      string
		lease     func(*coordinationv1.Lease)
		wantTime  time.Duration
		wantReads int64
	}{
		{"a new Lease", heldBy("", 0, 30), 35 * time.Second, 8},
		{"a new Lease of five minutes", heldBy("", 0, 300), 332 * time.Second, 68},
		{"a dead holder", heldBy("dead/b", 6, 30), 35 * time.Second, 20},
	} {
		t.Run(c.name, func(t *testing.T) {
			bubble(t, func(t *testing.T, _ context.Context) {
				cl := newCluster()
				cl.edit(c.lease)
				api, reads := counted(cl, nil)
				start := time.Now()
				defer crash(acquire(t, options(api, "pod")))
				if took := time.Since(start); took != c.wantTime || reads.Load() != c.wantReads {
					t.Errorf("expected %v and %d reads, found %v and %d", c.wantTime, c.wantReads, took, reads.Load())
				}
			})
		})
	}
}

func TestDaemonThatOnlyReportsReadsLittle(t *testing.T) {
	bubble(t, func(t *testing.T, ctx context.Context) {
		cl := newCluster()
		holder := acquire(t, options(&link{cluster: cl}, "other"))
		defer crash(holder)
		go beat(ctx, holder)
		api, reads := counted(cl, nil)
		o := options(api, "pod")
		o.OnlyReports = true
		o.MayHold = true
		ctx, cancel := context.WithTimeout(ctx, 99*time.Second)
		defer cancel()
		if _, err := Acquire(ctx, o); !errors.Is(err, context.DeadlineExceeded) || reads.Load() != 20 {
			t.Errorf("expected to wait with 20 reads in 99s, found %v and %d", err, reads.Load())
		}
	})
}

// droppedWatches responds to each watch as client-go does if the connection is closed.
type droppedWatches struct {
	API
	count *atomic.Int64
}

func (d droppedWatches) Watch(context.Context) (watch.Interface, error) {
	d.count.Add(1)
	return watch.NewEmptyWatch(), nil
}

func TestWatchBacksOffIfItsConnectionsAreDropped(t *testing.T) {
	bubble(t, func(t *testing.T, ctx context.Context) {
		api := droppedWatches{&link{cluster: newCluster()}, new(atomic.Int64)}
		h := acquire(t, options(api, "pod"))
		defer crash(h)
		go beat(ctx, h)
		time.Sleep(100 * time.Second)
		if n := api.count.Load(); n < 8 || n > 10 {
			t.Errorf("expected 8 to 10 watches in 100s, found %d", n)
		}
	})
}

// shortWatches ends each watch after its first event, as a proxy with a short timeout does.
type shortWatches droppedWatches

func (s shortWatches) Watch(ctx context.Context) (watch.Interface, error) {
	s.count.Add(1)
	l, err := s.Get(ctx)
	w := watch.NewFakeWithChanSize(1, false)
	w.Add(l)
	w.Stop()
	return w, err
}

func TestWatchThatHasWorkedIsRenewedAfterASecond(t *testing.T) {
	bubble(t, func(t *testing.T, ctx context.Context) {
		api := shortWatches{&link{cluster: newCluster()}, new(atomic.Int64)}
		h := acquire(t, options(api, "pod"))
		defer crash(h)
		go beat(ctx, h)
		time.Sleep(20500 * time.Millisecond)
		if n := api.count.Load(); n != 21 {
			t.Errorf("expected 21 watches in 20.5s, found %d", n)
		}
	})
}

func TestHandoverTakesASecondHoweverLongTheHolderStays(t *testing.T) {
	for _, whole := range []time.Duration{3 * time.Second, 16 * time.Second, 611 * time.Second} {
		stays := whole + 500*time.Millisecond
		bubble(t, func(t *testing.T, ctx context.Context) {
			cl := newCluster()
			holder := acquire(t, options(&link{cluster: cl}, "old"))
			go beat(ctx, holder)
			time.AfterFunc(stays, func() { _ = holder.Yield(ctx) })
			start := time.Now()
			defer crash(acquire(t, options(&link{cluster: cl}, "new")))
			if late := time.Since(start) - stays; late < 0 || late > time.Second {
				t.Errorf("expected the Lease within 1s of its release after %v, found %v", stays, late)
			}
		})
	}
}

// TestAcquireSurvivesOneTimeout: starting over would also begin the wait for the Lease again.
func TestAcquireSurvivesOneTimeout(t *testing.T) {
	bubble(t, func(t *testing.T, _ context.Context) {
		cl := newCluster()
		cl.edit(heldBy("", 0, 30))
		start := time.Now()
		api, _ := counted(cl, func(ctx context.Context, verb string) error {
			if verb == "get" && time.Since(start) == 10*time.Second {
				<-ctx.Done()
			}
			return ctx.Err()
		})
		defer crash(acquire(t, options(api, "pod")))
		if took := time.Since(start); took != 35*time.Second {
			t.Errorf("expected the usual wait of 35s, took %v", took)
		}
	})
}

func TestAcquireBacksOffWhileItsWritesFail(t *testing.T) {
	for mayHold, want := range map[bool][2]int64{false: {20, 36}, true: {101, 101}} {
		bubble(t, func(t *testing.T, ctx context.Context) {
			api, reads := counted(newCluster(), func(_ context.Context, verb string) error {
				if verb == "put" {
					return errAway
				}
				return nil
			})
			o := options(api, "pod")
			o.MayHold = mayHold
			ctx, cancel := context.WithTimeout(ctx, 100500*time.Millisecond)
			defer cancel()
			if _, err := Acquire(ctx, o); !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("expected to try until the deadline, found %v", err)
			}
			if n := reads.Load(); n < want[0] || n > want[1] {
				t.Errorf("MayHold %v: expected %d to %d attempts in 100s, found %d", mayHold, want[0], want[1], n)
			}
		})
	}
}

func TestAwaitAfterAnOutage(t *testing.T) {
	const outage = 100 * time.Second
	refuse := func(context.Context) {}
	hang := func(ctx context.Context) { <-ctx.Done() }
	for _, c := range []struct {
		name      string
		fail      func(context.Context)
		mayHold   bool
		mostReads int64
		mostDelay time.Duration
	}{
		{"a flat daemon is refused", refuse, false, 37, 5 * time.Second},
		{"a holder is refused", refuse, true, 101, time.Second},
		{"a flat daemon gets no response", hang, false, 9, 17 * time.Second},
		{"a holder gets no response", hang, true, 18, 6 * time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			bubble(t, func(t *testing.T, ctx context.Context) {
				back := time.Now().Add(outage)
				api, reads := counted(newCluster(), func(ctx context.Context, _ string) error {
					if !time.Now().Before(back) {
						return nil
					}
					c.fail(ctx)
					return errAway
				})
				var failures int64
				retry := Retry{MayHold: c.mayHold}
				if _, err := retry.Await(ctx, api, func(error) { failures++ }); err != nil {
					t.Fatal(err)
				}
				if delay := time.Since(back); delay > c.mostDelay {
					t.Errorf("expected the Lease within %v of the server's return, took %v", c.mostDelay, delay)
				}
				if n := reads.Load(); n > c.mostReads || failures != n-1 {
					t.Errorf("expected at most %d reads, and all but one reported, found %d and %d",
						c.mostReads, n, failures)
				}
			})
		})
	}
}

func TestAwaitNeedsALeaseWithAnOwner(t *testing.T) {
	bubble(t, func(t *testing.T, ctx context.Context) {
		cl := newCluster()
		cl.edit(func(l *coordinationv1.Lease) { l.OwnerReferences = nil })
		ctx, cancel := context.WithTimeout(ctx, time.Minute)
		defer cancel()
		var cause error
		_, err := new(Retry).Await(ctx, &link{cluster: cl}, func(err error) { cause = err })
		if !errors.Is(err, context.DeadlineExceeded) || !errors.Is(cause, errNoOwner) {
			t.Errorf("expected to wait for an owner until the deadline, found %v and the cause %v", err, cause)
		}
	})
}

func TestRetriesOfAFleetDriftApart(t *testing.T) {
	pauses := map[time.Duration]bool{}
	for range 100 {
		pauses[new(Retry).next()] = true
	}
	if len(pauses) < 90 {
		t.Errorf("expected different pauses for 100 daemons, found %d", len(pauses))
	}
}

func TestAnnouncerReadsLittleWhileAnotherDaemonReports(t *testing.T) {
	bubble(t, func(t *testing.T, ctx context.Context) {
		cl := newCluster()
		holder := acquire(t, options(&link{cluster: cl}, "pod"))
		defer crash(holder)
		go beat(ctx, holder)
		api, reads := counted(cl, nil)
		a := Announcer{API: api, PodUID: "standby", Quiet: 30 * time.Second}
		for range 100 {
			if err := a.Poll(ctx); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Second)
		}
		if reads.Load() != 20 {
			t.Errorf("expected 20 reads in 100s, found %d", reads.Load())
		}
	})
}
