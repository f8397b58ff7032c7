package agent

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
)

// halt runs stayHalted until the returned function is called, which waits for its end.
func halt(h halted) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		stayHalted(ctx, h)
	}()
	return func() {
		cancel()
		<-done
	}
}

func damaged() v1alpha1.Report {
	return v1alpha1.Report{Reason: "LedgerDamaged", Message: "segment 0, offset 9", Tick: 41, Healthy: true}
}

func newFence() *fence {
	return &fence{
		margin:    time.Second,
		published: make(chan v1alpha1.Report, 100),
		released:  make(chan v1alpha1.Report, 1),
	}
}

func TestHaltReportsAndServesUntilItsEnd(t *testing.T) {
	for _, c := range []struct {
		name string
		give func(*halted, *fence)
	}{
		{"with the Leadership of the loop that failed", func(h *halted, f *fence) { h.Leadership = f }},
		{"with one that it gets itself", func(h *halted, f *fence) {
			h.Acquire = func(context.Context) (lease.Leadership, error) { return f, nil }
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := start(t)
			f := newFence()
			h := halted{Report: damaged(), Server: s}
			c.give(&h, f)
			stop := halt(h)
			for range 2 { // again and again, or the report would go stale
				r := <-f.published
				if r.Phase != v1alpha1.PhaseHalted || r.Reason != "LedgerDamaged" || r.Healthy || r.Tick != 41 ||
					r.UnixMilli == 0 {
					t.Errorf("published %+v", r)
				}
			}
			if code, body := get(t, s, "/livez"); code != 200 {
				t.Errorf("livez: %d %s", code, body)
			}
			code, body := get(t, s, "/readyz")
			if code != 503 || body != "halted: LedgerDamaged: segment 0, offset 9\n" {
				t.Errorf("readyz: %d %q", code, body)
			}
			if _, body := get(t, s, "/statusz"); !strings.Contains(body, `"reason": "LedgerDamaged"`) {
				t.Errorf("statusz: %s", body)
			}
			stop()
			if r := <-f.released; r.Phase != v1alpha1.PhaseHalted {
				t.Errorf("released with %+v", r)
			}
		})
	}
}

func TestHaltServesWithoutALease(t *testing.T) {
	for name, acquire := range map[string]func(context.Context) (lease.Leadership, error){
		"outside Kubernetes": nil,
		"when there is none": func(context.Context) (lease.Leadership, error) {
			return nil, errors.New("no Lease to be had")
		},
		"while it waits for one": func(ctx context.Context) (lease.Leadership, error) {
			<-ctx.Done()
			return nil, ctx.Err()
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := start(t)
			waiting := make(chan struct{})
			h := halted{Report: damaged(), Server: s}
			if acquire == nil {
				close(waiting)
			} else {
				h.Acquire = func(ctx context.Context) (lease.Leadership, error) {
					close(waiting)
					return acquire(ctx)
				}
			}
			s.Set(report.Snapshot{
				Report: v1alpha1.Report{
					Phase:   v1alpha1.PhaseHalted,
					Reason:  "LedgerDamaged",
					Message: "segment 0, offset 9",
				},
			})
			stop := halt(h)
			<-waiting
			if code, body := get(t, s, "/readyz"); code != 503 || !strings.HasPrefix(body, "halted: LedgerDamaged") {
				t.Errorf("readyz: %d %q", code, body)
			}
			stop()
		})
	}
}

// ordered is a fence whose commands the test sets.
type ordered struct {
	*fence
	commands atomic.Pointer[v1alpha1.Commands]
}

func (f *ordered) Commands() v1alpha1.Commands { return *f.commands.Load() }

func TestHaltThatWasOrderedEndsWhenTheOrderIsTakenBack(t *testing.T) {
	for name, test := range map[string]struct {
		ordered bool
		ends    bool
	}{"ordered": {true, true}, "for a reason of its own": {false, false}} {
		t.Run(name, func(t *testing.T) {
			s := start(t)
			f := &ordered{fence: newFence()}
			f.commands.Store(&v1alpha1.Commands{Halt: "LedgerRollback"})
			again := make(chan bool)
			ctx, cancel := context.WithCancel(context.Background())
			defer cancel()
			go func() {
				again <- stayHalted(ctx, halted{Report: damaged(), Server: s, Leadership: f, Ordered: test.ordered})
			}()
			<-f.published
			<-f.published // it stays as long as the order does
			f.commands.Store(&v1alpha1.Commands{})
			if !test.ends {
				<-f.published
				<-f.published
				cancel()
			}
			if boots := <-again; boots != test.ends {
				t.Errorf("expected the daemon to start over: %t, found %t", test.ends, boots)
			}
			if r := <-f.released; r.Phase != v1alpha1.PhaseHalted {
				t.Errorf("released with %+v", r)
			}
		})
	}
}

func TestControlCommandOnTheLeaseEndsAManualHalt(t *testing.T) {
	f := &ordered{fence: newFence()}
	h := halted{Leadership: f, Delivers: func(c v1alpha1.Commands) bool { return c.Verb != "" }}
	for annotation, want := range map[string]bool{"": false, "7 flatten": true} {
		f.commands.Store(&v1alpha1.Commands{Verb: annotation})
		if got := h.over(); got != want {
			t.Errorf("command %q: expected the daemon to start over: %t, found %t", annotation, want, got)
		}
	}
}

// TestHaltGetsItsLeaseBack: the API was away for longer than the Lease lasts.
func TestHaltGetsItsLeaseBack(t *testing.T) {
	s := start(t)
	lost := newFence()
	next := newFence()
	lost.err = lease.ErrLost
	stop := halt(halted{Report: damaged(), Server: s, Leadership: lost,
		Acquire: func(context.Context) (lease.Leadership, error) { return next, nil }})
	if r := <-next.published; r.Reason != "LedgerDamaged" || r.Epoch != 7 {
		t.Errorf("expected the reason under the new epoch, found %+v", r)
	}
	stop()
	<-next.released
}

// TestHaltCanBeReleasedWhileItWaitsForItsLease: the wait may take eleven minutes.
func TestHaltCanBeReleasedWhileItWaitsForItsLease(t *testing.T) {
	again := stayHalted(t.Context(), halted{
		Report: damaged(), Server: start(t), Released: func() bool { return true },
		Acquire: func(ctx context.Context) (lease.Leadership, error) { <-ctx.Done(); return nil, ctx.Err() },
	})
	if !again {
		t.Error("expected the daemon to start over")
	}
}

func TestManualHaltEndsWhenItIsReleased(t *testing.T) {
	s := start(t)
	f := newFence()
	var released atomic.Bool
	again := make(chan bool)
	go func() {
		again <- stayHalted(t.Context(), halted{Report: damaged(), Server: s, Leadership: f, Released: released.Load})
	}()
	<-f.published
	<-f.published // it stays until then
	released.Store(true)
	if !<-again {
		t.Error("expected the daemon to start over")
	}
	if r := <-f.released; r.Phase != v1alpha1.PhaseHalted {
		t.Errorf("released with %+v", r)
	}
}

// fence is a lease.Leadership with a fixed margin and error that keeps its reports.
type fence struct {
	lease.Leadership
	margin    time.Duration
	err       error
	published chan v1alpha1.Report
	released  chan v1alpha1.Report
}

func (f *fence) Epoch() int64                { return 7 }
func (f *fence) Margin() time.Duration       { return f.margin }
func (f *fence) Err() error                  { return f.err }
func (f *fence) Publish(r v1alpha1.Report)   { f.published <- r }
func (f *fence) Commands() v1alpha1.Commands { return v1alpha1.Commands{} }
func (f *fence) Changed() <-chan struct{}    { return nil }
func (f *fence) Release(_ context.Context, r v1alpha1.Report) error {
	f.released <- r
	return nil
}

// start gives a server on a free port that stops with the test.
func start(t *testing.T) *report.Server {
	t.Helper()
	s, err := report.Listen(report.Options{Listen: "127.0.0.1:0", Interval: time.Second, Version: "v0"})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- s.Serve(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	return s
}

func get(t *testing.T, s *report.Server, path string) (int, string) {
	t.Helper()
	resp, err := http.Get("http://" + s.Addr().String() + path)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, string(b)
}
