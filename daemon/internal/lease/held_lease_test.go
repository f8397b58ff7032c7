//nolint:contextcheck // helpers take the context of the test, whose bubble ends before it
package lease

import (
	"context"
	"errors"
	"math"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// beat makes progress four times a second until the test ends, as the tick loop does.
func beat(ctx context.Context, h *Held) {
	for ctx.Err() == nil {
		h.Progress()
		select {
		case <-ctx.Done():
		case <-time.After(250 * time.Millisecond):
		}
	}
}

// bubble runs f in virtual time, and gives it a context that ends before the bubble does.
func bubble(t *testing.T, f func(t *testing.T, ctx context.Context)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		f(t, ctx)
	})
}

func TestAcquire(t *testing.T) {
	for _, c := range []struct {
		name   string
		before func(*coordinationv1.Lease)
		change func(*Options)
		epoch  int64
		after  time.Duration
	}{
		{"the first lease of a paper resource at once", func(*coordinationv1.Lease) {}, nil, 1, 0},
		{"a released lease at once, above its epoch", releasedAt(6), nil, 7, 0},
		{"a released lease after the wait, if the ledger knows a later epoch", releasedAt(6),
			func(o *Options) { o.LedgerEpoch = 40 }, 41, 35 * time.Second},
		{"a lease without holder and mark after the wait", heldBy("", 6, 30), nil, 7, 35 * time.Second},
		{"a dead boot of the same pod at once", heldBy("pod/old", 6, 30), nil, 7, 0},
		{"a boot of the same pod after the wait, without the ledger's lock", heldBy("pod/old", 6, 30),
			func(o *Options) { o.LedgerLocked = false }, 7, 35 * time.Second},
		{"another's lease after the wait", heldBy("other/b", 6, 30), nil, 7, 35 * time.Second},
		{"another's longer lease after a longer wait", heldBy("other/b", 6, 60), nil, 7, 68 * time.Second},
		{"another's lease after 662 s, if configuration or ledger can't be read", heldBy("other/b", 6, 30),
			func(o *Options) { o.OtherDuration = MaxDuration }, 7, 662 * time.Second},
		{"a lease whose count of transitions can't grow", releasedAt(math.MaxInt32), nil, math.MaxInt32 + 1, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			bubble(t, func(t *testing.T, ctx context.Context) {
				cl := newCluster()
				cl.edit(c.before)
				o := options(&link{cluster: cl}, "pod")
				if c.change != nil {
					c.change(&o)
				}
				start := time.Now()
				h := acquire(t, o)
				defer crash(h)
				if took := time.Since(start); took != c.after {
					t.Errorf("took %v, want %v", took, c.after)
				}
				l := cl.current()
				if h.Epoch() != c.epoch || epochOf(l) != c.epoch ||
					int64(*l.Spec.LeaseTransitions) != min(c.epoch, math.MaxInt32) || released(l) ||
					*l.Spec.HolderIdentity != "pod/"+o.BootID || *l.Spec.LeaseDurationSeconds != 30 {
					t.Errorf("epoch %d, lease %+v; want epoch %d held by %q",
						h.Epoch(), l.Spec, c.epoch, "pod/"+o.BootID)
				}
				if h.Margin() != 30*time.Second || h.Err() != nil {
					t.Errorf("margin %v, err %v", h.Margin(), h.Err())
				}
			})
		})
	}
}

func TestAcquireWaitsAgainWhenTheHolderRenews(t *testing.T) {
	bubble(t, func(t *testing.T, ctx context.Context) {
		cl := newCluster()
		cl.edit(heldBy("other/b", 6, 30))
		time.AfterFunc(10*time.Second, func() { cl.edit(heldBy("other/b", 6, 30)) })
		start := time.Now()
		h := acquire(t, options(&link{cluster: cl}, "pod"))
		defer crash(h)
		// A poll saw the renewal at most a second after it.
		if took := time.Since(start); took < 45*time.Second || took > 46*time.Second {
			t.Errorf("expected 45s to 46s, took %v", took)
		}
	})
}

func TestAcquireCountsFromTheAnswerNotTheQuestion(t *testing.T) {
	bubble(t, func(t *testing.T, ctx context.Context) {
		cl := newCluster()
		first := true
		start := time.Now()
		h := acquire(t, options(&link{cluster: cl, fault: func(_ context.Context, verb string) (error, bool) {
			if first {
				// The holder renews while our question is on its way to the server.
				first = false
				time.Sleep(4 * time.Second)
				cl.edit(heldBy("other/b", 6, 30))
			}
			return nil, false
		}}, "pod"))
		defer crash(h)
		if took := time.Since(start); took != 39*time.Second {
			t.Errorf("expected 39s, took %v", took)
		}
	})
}

func TestAcquireTakesALeaseSoonAfterItsRelease(t *testing.T) {
	bubble(t, func(t *testing.T, ctx context.Context) {
		cl := newCluster()
		cl.edit(heldBy("other/b", 6, 600))
		time.AfterFunc(20500*time.Millisecond, func() { cl.edit(releasedAt(6)) })
		start := time.Now()
		o := options(&link{cluster: cl}, "pod")
		o.MayHold = true // The holder has stopped renewing, so a flat daemon would read only every 5 s.
		defer crash(acquire(t, o))
		if took := time.Since(start); took < 20*time.Second || took > 21*time.Second {
			t.Errorf("took %v, want 20s to 21s", took)
		}
	})
}

func TestAcquireWaitsForTheLeaseAndSaysWhy(t *testing.T) {
	bubble(t, func(t *testing.T, ctx context.Context) {
		cl := newCluster()
		cl.delete()
		var away atomic.Bool
		away.Store(true)
		api := &link{cluster: cl, fault: func(context.Context, string) (error, bool) {
			if away.Load() {
				return errAway, false
			}
			return nil, false
		}}
		time.AfterFunc(4*time.Second, func() { away.Store(false) })
		time.AfterFunc(9*time.Second, func() { cl.create(0); cl.edit(release) })
		var why []string
		o := options(api, "pod")
		o.Waiting = func(s string) { why = append(why, s) }
		defer crash(acquire(t, o))
		if len(why) != 2 || !strings.Contains(why[0], "connection refused") ||
			!strings.Contains(why[1], "does not exist") {
			t.Errorf("said %q", why)
		}
	})
}

func TestAcquireEndsWithItsContext(t *testing.T) {
	bubble(t, func(t *testing.T, _ context.Context) {
		cl := newCluster()
		cl.edit(heldBy("other/b", 6, 600))
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		_, err := Acquire(ctx, options(&link{cluster: cl}, "pod"))
		if !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), `held by "other/b" at epoch 6`) {
			t.Errorf("got %v", err)
		}
		if cl.putCount() != 0 {
			t.Error("wrote to another's Lease")
		}
	})
}

// TestAcquireGivesUpWithoutALeaseInReach: another daemon may wait for the ledger that this one
// holds.
func TestAcquireGivesUpWithoutALeaseInReach(t *testing.T) {
	for _, c := range []struct {
		name string
		cut  func(*link)
	}{
		{"the API does not answer",
			func(l *link) { l.set(func(context.Context, string) (error, bool) { return errAway, false }) }},
		{"there is no Lease", func(l *link) { l.delete() }},
		{"the Lease has no owner", func(l *link) { l.edit(func(l *coordinationv1.Lease) { l.OwnerReferences = nil }) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			bubble(t, func(t *testing.T, ctx context.Context) {
				api := &link{cluster: newCluster()}
				c.cut(api)
				start := time.Now()
				_, err := Acquire(ctx, options(api, "pod"))
				if took := time.Since(start); !errors.Is(err, ErrUnreachable) || took > 11*time.Second {
					t.Errorf("expected to give up after 10s, found %v after %v", err, took)
				}
				o := options(api, "pod")
				o.OnlyReports = true
				ctx, cancel := context.WithTimeout(ctx, time.Hour)
				defer cancel()
				if _, err := Acquire(ctx, o); !errors.Is(err, context.DeadlineExceeded) {
					t.Errorf("expected a daemon that only reports to wait for ever, found %v", err)
				}
			})
		})
	}
}

func TestAcquireRefusesBadOptions(t *testing.T) {
	for name, change := range map[string]func(*Options){
		"an API":                     func(o *Options) { o.API = nil },
		"a pod UID":                  func(o *Options) { o.PodUID = "" },
		"a duration from 1s to 10m0": func(o *Options) { o.Duration = time.Millisecond },
		"a report interval of at le": func(o *Options) { o.ReportInterval = 0 },
	} {
		o := options(&link{cluster: newCluster()}, "pod")
		change(&o)
		if _, err := Acquire(t.Context(), o); err == nil || !strings.Contains(err.Error(), "expected "+name) {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestAcquireKeepsTheEpochWhoseAnswerWasLost(t *testing.T) {
	bubble(t, func(t *testing.T, ctx context.Context) {
		cl := newCluster()
		lost := false
		h := acquire(t, options(&link{cluster: cl, fault: func(_ context.Context, verb string) (error, bool) {
			if verb == "put" && !lost {
				lost = true
				return errAway, true
			}
			return nil, false
		}}, "pod"))
		defer crash(h)
		if h.Epoch() != 1 || cl.putCount() != 2 {
			t.Errorf("epoch %d after %d writes, want 1 after 2", h.Epoch(), cl.putCount())
		}
	})
}

func TestRenewalKeepsTheMarginAboveTwoThirds(t *testing.T) {
	bubble(t, func(t *testing.T, ctx context.Context) {
		cl := newCluster()
		h := acquire(t, options(&link{cluster: cl}, "pod"))
		defer crash(h)
		go beat(ctx, h)
		for range 200 {
			time.Sleep(time.Second)
			if m := h.Margin(); m < 20*time.Second-time.Millisecond {
				t.Fatalf("margin %v", m)
			}
		}
		// The taking, and one renewal every ten seconds.
		if n := cl.putCount(); n < 20 || n > 21 {
			t.Errorf("%d writes in 200 s, want 20 or 21", n)
		}
	})
}

func TestDeadlineCountsFromTheSendTime(t *testing.T) {
	bubble(t, func(t *testing.T, ctx context.Context) {
		cl := newCluster()
		var slow atomic.Int64
		h := acquire(t, options(&link{cluster: cl, fault: func(_ context.Context, verb string) (error, bool) {
			if verb == "put" {
				time.Sleep(time.Duration(slow.Load()))
			}
			return nil, false
		}}, "pod"))
		defer crash(h)
		slow.Store(int64(4 * time.Second))
		time.Sleep(10*time.Second - time.Millisecond)
		h.Progress() // sent at 10 s, answered at 14 s
		time.Sleep(5 * time.Second)
		got := h.Margin()
		want := 25*time.Second + time.Millisecond
		if got != want {
			t.Errorf("margin %v, want %v", got, want)
		}
	})
}

func TestWithoutProgressTheLeaseIsLost(t *testing.T) {
	bubble(t, func(t *testing.T, ctx context.Context) {
		cl := newCluster()
		h := acquire(t, options(&link{cluster: cl}, "pod"))
		defer crash(h)
		time.Sleep(30*time.Second - 1)
		if h.Margin() != 1 || h.Err() != nil {
			t.Fatalf("expected the last moment, found a margin of %v and %v", h.Margin(), h.Err())
		}
		select {
		case <-h.Changed():
		case <-time.After(time.Second):
			t.Fatal("the loop was not woken at the deadline")
		}
		h.Progress()
		time.Sleep(time.Minute)
		if h.Margin() != 0 || !errors.Is(h.Err(), ErrLost) || cl.putCount() != 1 {
			t.Errorf("expected leadership lost for good, found a margin of %v, %v, %d writes",
				h.Margin(), h.Err(), cl.putCount())
		}
	})
}

func TestOneSignOfLifeIsGoodForTriesUntilOneSucceeds(t *testing.T) {
	bubble(t, func(t *testing.T, ctx context.Context) {
		cl := newCluster()
		h := acquire(t, options(&link{cluster: cl}, "pod"))
		defer crash(h)
		h.o.API.(*link).set(func(_ context.Context, verb string) (error, bool) { return errAway, false })
		h.Progress()
		time.Sleep(15 * time.Second)
		h.o.API.(*link).set(nil)
		time.Sleep(time.Second)
		synctest.Wait()
		if m := h.Margin(); m < 29*time.Second {
			t.Errorf("margin %v", m)
		}
	})
}

func TestWatchThatLagsChangesNothing(t *testing.T) {
	bubble(t, func(t *testing.T, ctx context.Context) {
		cl := newCluster()
		h := acquire(t, options(&link{cluster: cl}, "pod"))
		defer crash(h)
		old := cl.current()
		cl.edit(func(l *coordinationv1.Lease) {
			l.Annotations = map[string]string{v1alpha1.AnnotationCommands: `{"flatten":true}`}
		})
		synctest.Wait()
		old.Spec.HolderIdentity = new("before/us")
		h.seen <- old
		synctest.Wait()
		if !h.Commands().Flatten || h.Err() != nil {
			t.Errorf("commands %+v, err %v", h.Commands(), h.Err())
		}
	})
}

func TestOutageOfTheAPI(t *testing.T) {
	bubble(t, func(t *testing.T, ctx context.Context) {
		cl := newCluster()
		var away atomic.Bool
		h := acquire(t, options(&link{cluster: cl, fault: func(ctx context.Context, _ string) (error, bool) {
			if !away.Load() {
				return nil, false
			}
			<-ctx.Done() // packets vanish
			return ctx.Err(), false
		}}, "pod"))
		defer crash(h)
		go beat(ctx, h)
		away.Store(true)
		time.Sleep(29 * time.Second)
		if h.Margin() <= 0 {
			t.Errorf("margin %v within the duration", h.Margin())
		}
		time.Sleep(time.Second)
		away.Store(false)
		time.Sleep(7 * time.Second)
		if h.Margin() != 0 || !errors.Is(h.Err(), ErrLost) {
			t.Errorf("expected leadership lost for good, found a margin of %v and %v", h.Margin(), h.Err())
		}
	})
}

// edits are what another client may do to a Lease while a daemon holds it.
var edits = map[string]func(*cluster){
	"another holder is named":  func(cl *cluster) { cl.edit(heldBy("other/b", 2, 30)) },
	"the holder is emptied":    func(cl *cluster) { cl.edit(heldBy("", 1, 30)) },
	"the epoch is set back":    func(cl *cluster) { cl.edit(heldBy("other/b", 0, 30)) },
	"the epoch is the highest": func(cl *cluster) { cl.edit(heldBy("other/b", math.MaxInt32, 30)) },
	"the duration is a second": func(cl *cluster) {
		cl.edit(func(l *coordinationv1.Lease) { l.Spec.LeaseDurationSeconds = new(int32(1)) })
	},
	"an old copy is written over": func(cl *cluster) { cl.edit(oldCopy) },
	"it is deleted and recreated": func(cl *cluster) { cl.delete(); cl.create(1) },
}

// TestHolderKeepsItsLeaseWhateverIsDoneToIt edits the Lease every 3 s for ten minutes. The
// holder may act all the time, and a daemon that waits never takes the Lease.
func TestHolderKeepsItsLeaseWhateverIsDoneToIt(t *testing.T) {
	for name, edit := range edits {
		for _, watching := range []bool{true, false} {
			t.Run(name+map[bool]string{true: "", false: ", without a watch"}[watching], func(t *testing.T) {
				bubble(t, func(t *testing.T, ctx context.Context) {
					cl := newCluster()
					h := acquire(t,
						options(&link{cluster: cl, fault: func(_ context.Context, verb string) (error, bool) {
							if verb == "watch" && !watching {
								return errAway, false
							}
							return nil, false
						}}, "pod"))
					defer crash(h)
					go beat(ctx, h)
					waiting, stop := context.WithCancel(ctx)
					ended := make(chan struct{})
					go func() {
						defer close(ended)
						o := options(&link{cluster: cl}, "next")
						o.LedgerEpoch = 1 // the ledger is on a volume that both pods read
						if other, err := Acquire(waiting, o); err == nil {
							t.Errorf("a second daemon took epoch %d", other.Epoch())
							crash(other)
						}
					}()
					for range 200 {
						edit(cl)
						time.Sleep(3 * time.Second)
						if h.Margin() < 15*time.Second {
							t.Fatalf("expected a margin of at least 15s, found %v: %v", h.Margin(), h.Err())
						}
					}
					time.Sleep(11 * time.Second)
					if l := cl.current(); !h.me.claimed(l) || released(l) {
						t.Errorf("expected the Lease as its holder writes it, found %+v", l)
					}
					stop()
					<-ended
				})
			})
		}
	}
}

// TestRecreatedLeaseIsNotTakenWhileADaemonActs: a daemon is cut off from the API and still may
// act. The user deletes its Lease, and the operator makes a new one.
func TestRecreatedLeaseIsNotTakenWhileADaemonActs(t *testing.T) {
	bubble(t, func(t *testing.T, ctx context.Context) {
		cl := newCluster()
		away := &link{cluster: cl}
		first := acquire(t, options(away, "old"))
		defer crash(first)
		away.set(func(context.Context, string) (error, bool) { return errAway, false })
		cl.delete()
		cl.create(1)
		next := acquire(t, options(&link{cluster: cl}, "new"))
		defer crash(next)
		if first.Margin() > 0 || next.Epoch() != 2 {
			t.Errorf("epoch %d began while epoch %d could act for %v more", next.Epoch(), first.Epoch(), first.Margin())
		}
	})
}

// TestLeaseWithoutAnOwnerRunsOut: the resource is deleted, and its children are kept.
func TestLeaseWithoutAnOwnerRunsOut(t *testing.T) {
	bubble(t, func(t *testing.T, ctx context.Context) {
		cl := newCluster()
		cl.edit(func(l *coordinationv1.Lease) {
			l.Annotations[v1alpha1.AnnotationCommands] = `{"flattenIfDeleted":true}`
		})
		h := acquire(t, options(&link{cluster: cl}, "pod"))
		defer crash(h)
		go beat(ctx, h)
		time.Sleep(time.Minute)
		cl.edit(func(l *coordinationv1.Lease) { l.OwnerReferences = nil })
		synctest.Wait()
		if h.Commands().Flatten {
			t.Errorf("expected no order to sell, found %+v", h.Commands())
		}
		n := cl.putCount()
		time.Sleep(30 * time.Second)
		if !errors.Is(h.Err(), ErrLost) || cl.putCount() != n {
			t.Errorf("expected no renewal, found %d, and %v", cl.putCount()-n, h.Err())
		}
	})
}

// TestDaemonThatOnlyReportsGivesWay: it took a Lease that the user had marked as released by
// mistake.
func TestDaemonThatOnlyReportsGivesWay(t *testing.T) {
	bubble(t, func(t *testing.T, ctx context.Context) {
		cl := newCluster()
		acts := acquire(t, options(&link{cluster: cl}, "pod"))
		defer crash(acts)
		go beat(ctx, acts)
		acts.o.API.(*link).set(func(context.Context, string) (error, bool) { return errAway, false })
		cl.edit(release)
		o := options(&link{cluster: cl}, "other")
		o.OnlyReports = true
		reports := acquire(t, o)
		defer crash(reports)
		go beat(ctx, reports)
		acts.o.API.(*link).set(nil)
		time.Sleep(10 * time.Second)
		if acts.Margin() < 15*time.Second || !errors.Is(reports.Err(), ErrLost) {
			t.Errorf("expected the daemon that acts to hold the Lease, found a margin of %v, and %v",
				acts.Margin(), reports.Err())
		}
	})
}

func TestAnnouncerDisturbsNeitherACandidateNorAHolder(t *testing.T) {
	bubble(t, func(t *testing.T, ctx context.Context) {
		cl := newCluster()
		cl.edit(heldBy("dead/b", 6, 60))
		start := time.Now()
		written := make(chan int, 100)
		a := Announcer{API: &link{cluster: cl}, PodUID: "standby", Quiet: 30 * time.Second}
		a.Notice = func(*coordinationv1.Lease) *v1alpha1.Report {
			written <- int(time.Since(start).Seconds())
			return &v1alpha1.Report{PodUID: "standby", Phase: v1alpha1.PhaseHalted, UnixMilli: time.Now().UnixMilli()}
		}
		go func() {
			defer close(written)
			for range 200 {
				if err := a.Poll(ctx); err != nil {
					t.Error(err)
				}
				time.Sleep(time.Second)
			}
		}()
		h := acquire(t, options(&link{cluster: cl}, "pod"))
		defer crash(h)
		if took := time.Since(start); took != 68*time.Second {
			t.Errorf("expected the usual wait of 68s, took %v", took)
		}
		go beat(ctx, h)
		var got []int
		for second := range written {
			got = append(got, second)
		}
		if diff := cmp.Diff([]int{30, 40, 50, 60}, got); diff != "" {
			t.Errorf("the seconds with a notice (-want +got):\n%s", diff)
		}
	})
}

func TestCommandDelaysNoTakeover(t *testing.T) {
	for annotation, want := range map[string]time.Duration{
		v1alpha1.AnnotationCommands: 68 * time.Second,
		"another":                   98 * time.Second,
	} {
		bubble(t, func(t *testing.T, _ context.Context) {
			cl := newCluster()
			cl.edit(heldBy("dead/b", 6, 60))
			start := time.Now()
			time.AfterFunc(30*time.Second-time.Millisecond, func() {
				cl.edit(func(l *coordinationv1.Lease) { l.Annotations[annotation] = `{"flatten":true}` })
			})
			crash(acquire(t, options(&link{cluster: cl}, "pod")))
			if took := time.Since(start); took != want {
				t.Errorf("after a change of %s: expected a wait of %v, found %v", annotation, want, took)
			}
		})
	}
}

func TestCommandHidesNoRenewal(t *testing.T) {
	bubble(t, func(t *testing.T, _ context.Context) {
		cl := newCluster()
		cl.edit(heldBy("alive/b", 6, 60))
		start := time.Now()
		time.AfterFunc(30*time.Second-time.Millisecond, func() {
			cl.edit(func(l *coordinationv1.Lease) {
				l.Annotations[v1alpha1.AnnotationCommands] = `{"flatten":true}`
				l.Spec.RenewTime = new(metav1.NowMicro())
			})
		})
		crash(acquire(t, options(&link{cluster: cl}, "pod")))
		if took := time.Since(start); took != 98*time.Second {
			t.Errorf("expected a wait of 98s, found %v", took)
		}
	})
}

func TestReportOnceChangesNothingButTheReport(t *testing.T) {
	bubble(t, func(t *testing.T, ctx context.Context) {
		cl := newCluster()
		cl.edit(heldBy("other/b", 6, 30))
		before := cl.current()
		if err := ReportOnce(ctx, &link{cluster: cl},
			v1alpha1.Report{
				PodUID: "pod",
				BootID: "b",
				Phase:  v1alpha1.PhaseHalted,
				Reason: "LedgerLocked",
			}); err != nil {
			t.Fatal(err)
		}
		after := cl.current()
		r := reportOf(t, after)
		if r == nil || r.Reason != "LedgerLocked" || r.PodUID != "pod" || r.Epoch != 6 || r.Version != 1 {
			t.Errorf("found %+v", r)
		}
		delete(after.Annotations, v1alpha1.AnnotationReport)
		after.ResourceVersion = before.ResourceVersion
		if !reflect.DeepEqual(before, after) {
			t.Errorf("expected %+v, found %+v", before, after)
		}
	})
}

func TestCommands(t *testing.T) {
	for _, watching := range []bool{true, false} {
		t.Run(map[bool]string{
			true:  "arrive at once by the watch",
			false: "arrive with the next renewal without it",
		}[watching],
			func(t *testing.T) {
				bubble(t, func(t *testing.T, ctx context.Context) {
					cl := newCluster()
					h := acquire(t,
						options(&link{cluster: cl, fault: func(_ context.Context, verb string) (error, bool) {
							if verb == "watch" && !watching {
								return errAway, false
							}
							return nil, false
						}}, "pod"))
					defer crash(h)
					go beat(ctx, h)
					synctest.Wait()
					const lastReason = `{"verb":"i-7","flatten":true}`
					cl.edit(func(l *coordinationv1.Lease) {
						l.Annotations = map[string]string{v1alpha1.AnnotationCommands: lastReason}
					})
					want := v1alpha1.Commands{Verb: "i-7", Flatten: true}
					if watching {
						synctest.Wait()
					} else {
						time.Sleep(11 * time.Second)
					}
					if got := h.Commands(); got != want {
						t.Fatalf("got %+v, want %+v", got, want)
					}
					select {
					case <-h.Changed():
					default:
						t.Error("no wake-up")
					}
					h.Publish(v1alpha1.Report{Phase: v1alpha1.PhaseRunning})
					time.Sleep(12 * time.Second)
					l := cl.current()
					if l.Annotations[v1alpha1.AnnotationCommands] != lastReason ||
						l.Annotations[v1alpha1.AnnotationReport] == "" {
						t.Errorf("annotations %q", l.Annotations)
					}

					cl.edit(func(l *coordinationv1.Lease) { l.Annotations[v1alpha1.AnnotationCommands] = "{" })
					time.Sleep(12 * time.Second)
					if got := h.Commands(); got != want || h.Err() != nil {
						t.Errorf("commands that cannot be read changed %+v to %+v, err %v", want, got, h.Err())
					}
					cl.edit(func(l *coordinationv1.Lease) { delete(l.Annotations, v1alpha1.AnnotationCommands) })
					time.Sleep(12 * time.Second)
					if got := h.Commands(); got != (v1alpha1.Commands{}) {
						t.Errorf("taken back, and still %+v", got)
					}
				})
			})
	}
}

func TestCommandsGivenBeforeTheStart(t *testing.T) {
	bubble(t, func(t *testing.T, ctx context.Context) {
		cl := newCluster()
		cl.edit(func(l *coordinationv1.Lease) {
			l.Annotations = map[string]string{v1alpha1.AnnotationCommands: `{"verb":"i-7"}`}
		})
		h := acquire(t, options(&link{cluster: cl}, "pod"))
		defer crash(h)
		if got := h.Commands().Verb; got != "i-7" {
			t.Errorf("got %q", got)
		}
	})
}

func TestReports(t *testing.T) {
	healthy := func(tick int64) v1alpha1.Report {
		return v1alpha1.Report{
			Phase:    v1alpha1.PhaseRunning,
			Tick:     tick,
			Healthy:  true,
			Position: v1alpha1.PositionReport{Quantity: "0"},
		}
	}
	start := func(t *testing.T, ctx context.Context, interval time.Duration) (*cluster, *Held) {
		cl := newCluster()
		o := options(&link{cluster: cl}, "pod")
		o.ReportInterval = interval
		h := acquire(t, o)
		t.Cleanup(func() { crash(h) })
		return cl, h
	}

	t.Run("the first goes out within a second and says who speaks", func(t *testing.T) {
		bubble(t, func(t *testing.T, ctx context.Context) {
			cl, h := start(t, ctx, 10*time.Second)
			h.Publish(healthy(1))
			time.Sleep(time.Second)
			synctest.Wait()
			r := cl.report(t)
			if r == nil || r.Version != 1 || r.PodUID != "pod" || r.BootID != h.me.bootID ||
				r.Epoch != 1 || r.Tick != 1 {
				t.Errorf("got %+v", r)
			}
		})
	})
	t.Run("the last state wins, every interval", func(t *testing.T) {
		bubble(t, func(t *testing.T, ctx context.Context) {
			cl, h := start(t, ctx, 3*time.Second)
			for tick := int64(1); tick <= 240; tick++ { // one minute
				h.Publish(healthy(tick))
				time.Sleep(250 * time.Millisecond)
			}
			if n := cl.putCount(); n < 20 || n > 22 {
				t.Errorf("%d writes in 60 s, want 20 to 22", n)
			}
			if r := cl.report(t); r.Tick < 240-12 {
				t.Errorf("the last report is of tick %d of 240", r.Tick)
			}
		})
	})
	t.Run("health goes out within a second, and never more than one a second", func(t *testing.T) {
		bubble(t, func(t *testing.T, ctx context.Context) {
			cl, h := start(t, ctx, 5*time.Second)
			for tick := int64(1); tick <= 400; tick++ {
				r := healthy(tick)
				r.Healthy = tick%3 == 0
				h.Publish(r)
				time.Sleep(250 * time.Millisecond)
			}
			time.Sleep(time.Second)
			if r := cl.report(t); r.Healthy != (400%3 == 0) {
				t.Errorf("last report %+v", r)
			}
			for i := 1; i < len(cl.puts); i++ {
				if gap := cl.puts[i].at.Sub(cl.puts[i-1].at); gap < time.Second {
					t.Fatalf("writes %d and %d are %v apart", i-1, i, gap)
				}
			}
			if len(cl.puts) < 90 {
				t.Errorf("%d writes in 100 s of changing health", len(cl.puts))
			}
		})
	})
	t.Run("a quarantine after a quiet time goes out at once", func(t *testing.T) {
		bubble(t, func(t *testing.T, ctx context.Context) {
			cl, h := start(t, ctx, 10*time.Second)
			h.Publish(healthy(1))
			time.Sleep(5 * time.Second)
			r := healthy(2)
			r.Quarantine = v1alpha1.QuarantineReport{Active: true, Incident: "i1", Reason: "OracleStale"}
			h.Publish(r)
			synctest.Wait()
			if got := cl.report(t); !got.Quarantine.Active {
				t.Errorf("got %+v", got)
			}
		})
	})
	t.Run("a report that failed is tried again", func(t *testing.T) {
		bubble(t, func(t *testing.T, ctx context.Context) {
			cl, h := start(t, ctx, 10*time.Second)
			broken := 3
			h.o.API.(*link).set(func(_ context.Context, verb string) (error, bool) {
				if verb == "put" && broken > 0 {
					broken--
					return errAway, false
				}
				return nil, false
			})
			h.Publish(healthy(1))
			time.Sleep(4 * time.Second)
			synctest.Wait()
			if r := cl.report(t); r == nil || broken != 0 {
				t.Errorf("got %+v, %d faults left", r, broken)
			}
		})
	})
	t.Run("a caller may go on using what it published", func(t *testing.T) {
		bubble(t, func(t *testing.T, ctx context.Context) {
			cl, h := start(t, ctx, 10*time.Second)
			r := healthy(1)
			r.Ledger = &v1alpha1.LedgerReport{Size: 1}
			h.Publish(r)
			r.Ledger.Size = 99
			time.Sleep(time.Second)
			synctest.Wait()
			if got := cl.report(t).Ledger.Size; got != 1 {
				t.Errorf("size %d", got)
			}
		})
	})
	t.Run("a report that is too long does not cost the Lease", func(t *testing.T) {
		bubble(t, func(t *testing.T, ctx context.Context) {
			cl, h := start(t, ctx, 10*time.Second)
			r := healthy(1)
			r.Reason = strings.Repeat("x", v1alpha1.MaxReportBytes)
			h.Publish(r)
			time.Sleep(time.Second)
			synctest.Wait()
			if h.Margin() != 30*time.Second || cl.report(t) != nil {
				t.Errorf("margin %v, report %+v", h.Margin(), cl.report(t))
			}
		})
	})
}

func TestReleaseWhoseResponseIsLostLeavesTheSuccessorsClaim(t *testing.T) {
	bubble(t, func(t *testing.T, ctx context.Context) {
		cl := newCluster()
		h := acquire(t, options(&link{cluster: cl}, "pod"))
		var next *Held
		h.o.API.(*link).set(func(_ context.Context, verb string) (error, bool) {
			if verb == "get" && next == nil && released(cl.current()) {
				next = acquire(t, options(&link{cluster: cl}, "pod2"))
			}
			if verb == "put" && next == nil {
				return errAway, true
			}
			return nil, false
		})
		err := h.Release(ctx, v1alpha1.Report{})
		defer crash(next)
		if l := cl.current(); err != nil || released(l) || epochOf(l) != next.Epoch() {
			t.Errorf("want the claim of the successor and no error, got %+v and %v", l.Spec, err)
		}
	})
}

func TestRelease(t *testing.T) {
	t.Run("empties the holder, keeps the epoch, leaves a last report, and the successor starts at once",
		func(t *testing.T) {
			bubble(t, func(t *testing.T, ctx context.Context) {
				cl := newCluster()
				h := acquire(t, options(&link{cluster: cl}, "pod"))
				go beat(ctx, h)
				time.Sleep(25 * time.Second)
				if err := h.Release(ctx, v1alpha1.Report{Phase: v1alpha1.PhaseStopped, Tick: 9}); err != nil {
					t.Fatal(err)
				}
				l := cl.current()
				if *l.Spec.HolderIdentity != "" || *l.Spec.LeaseTransitions != 1 || !released(l) {
					t.Errorf("lease %+v", l.Spec)
				}
				if r := cl.report(t); r.Phase != v1alpha1.PhaseStopped || r.Tick != 9 {
					t.Errorf("report %+v", r)
				}
				if h.Margin() > 0 || !errors.Is(h.Err(), ErrReleased) {
					t.Errorf("margin %v, err %v", h.Margin(), h.Err())
				}
				start := time.Now()
				next := acquire(t, options(&link{cluster: cl}, "pod2"))
				defer crash(next)
				if time.Since(start) != 0 || next.Epoch() != 2 {
					t.Errorf("successor after %v at epoch %d", time.Since(start), next.Epoch())
				}
			})
		})
	t.Run("nothing may leave from its start on", func(t *testing.T) {
		bubble(t, func(t *testing.T, ctx context.Context) {
			cl := newCluster()
			h := acquire(t, options(&link{cluster: cl}, "pod"))
			h.o.API.(*link).set(func(_ context.Context, verb string) (error, bool) {
				if m := h.Margin(); m > 0 {
					t.Errorf("margin %v during %s", m, verb)
				}
				return nil, false
			})
			if err := h.Release(ctx, v1alpha1.Report{}); err != nil {
				t.Fatal(err)
			}
		})
	})
	t.Run("is tried until its context ends, through conflicts and lost answers", func(t *testing.T) {
		bubble(t, func(t *testing.T, ctx context.Context) {
			cl := newCluster()
			h := acquire(t, options(&link{cluster: cl}, "pod"))
			n := 0
			h.o.API.(*link).set(func(_ context.Context, verb string) (error, bool) {
				if verb != "put" {
					return nil, false
				}
				n++
				switch n {
				case 1:
					return errAway, false
				case 2:
					cl.edit(func(l *coordinationv1.Lease) { l.Labels = map[string]string{"a": "b"} })
				case 3:
					return errAway, true
				}
				return nil, false
			})
			err := h.Release(ctx, v1alpha1.Report{})
			if err != nil || *cl.current().Spec.HolderIdentity != "" || n != 3 {
				t.Errorf("err %v after %d tries, lease %+v", err, n, cl.current().Spec)
			}
		})
	})
	t.Run("says so when it failed", func(t *testing.T) {
		bubble(t, func(t *testing.T, ctx context.Context) {
			cl := newCluster()
			h := acquire(t, options(&link{cluster: cl}, "pod"))
			h.o.API.(*link).set(func(context.Context, string) (error, bool) { return errAway, false })
			ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
			defer cancel()
			err := h.Release(ctx, v1alpha1.Report{})
			if !errors.Is(err, errAway) || !strings.Contains(err.Error(), "next daemon waits for 35s") {
				t.Errorf("got %v", err)
			}
		})
	})
}

func TestUnfenced(t *testing.T) {
	var u Leadership = NewUnfenced(4)
	u.Progress()
	u.Publish(v1alpha1.Report{})
	if u.Epoch() != 4 || u.Margin() < 1000*time.Hour || u.Err() != nil || u.Commands() != (v1alpha1.Commands{}) ||
		u.Release(t.Context(), v1alpha1.Report{}) != nil {
		t.Errorf("got %+v", u)
	}
}

func TestBoottimeGoesOn(t *testing.T) {
	a := Boottime()
	if b := Boottime(); a <= 0 || b < a {
		t.Errorf("%v, then %v", a, b)
	}
}
