//nolint:contextcheck // a killed process has no context to end with
package lease

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// TestNeverTwoMayAct checks that two daemons that share a Lease never act at once. It runs three
// pods that boot, are cut off, hang, are killed and give the Lease back. Requests come late, and
// requests or answers are lost. Each pod's clock is up to 4 % wrong. The user edits the Lease and
// deletes it, and the operator recreates it.
//
// At no time may two daemons act. With a ledger on a common volume, whose lock all pods share,
// epochs only grow too.
func TestNeverTwoMayAct(t *testing.T) {
	rounds := 0
	tenures := 0
	for seed := range uint64(20) {
		if !tier.Runs(t, seed < 4) {
			continue
		}
		rounds++
		t.Run(fmt.Sprintf("seed %d", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := &world{
					t:        t,
					cluster:  newCluster(),
					common:   seed%2 == 0,
					lock:     make(chan struct{}, 1),
					duration: 30 * time.Second,
				}
				w.run(rand.New(rand.NewPCG(seed, 1)))
				tenures += w.tenures
			})
		})
	}
	if tenures < 2*rounds {
		t.Errorf("only %d tenures in %d rounds: the test shows nothing", tenures, rounds)
	}
	t.Logf("%d tenures in %d rounds", tenures, rounds)
}

func TestNeverTwoMayActLong(t *testing.T) {
	tier.Long(t)
	TestNeverTwoMayAct(t)
}

// world is a cluster with three pods of one resource.
type world struct {
	*cluster
	t *testing.T
	// common: one ledger is on a volume that all pods reach, and lock is its lock. Otherwise each
	// pod has read the ledger before another one wrote to it, so all have the same duration.
	common   bool
	lock     chan struct{}
	duration time.Duration

	mu      sync.Mutex // guards what follows
	holding [3]*Held
	tenures int
	// epoch and lasts are what the ledger's last boot record says.
	epoch int64
	lasts time.Duration
}

func (w *world) run(r *rand.Rand) {
	ctx, cancel := context.WithTimeout(w.t.Context(), 20*time.Minute)
	defer cancel()
	var running sync.WaitGroup
	for p := range w.holding {
		// Each pod draws from a source of its own: the order of goroutines must not matter.
		r := rand.New(rand.NewPCG(r.Uint64(), uint64(p)))
		running.Go(func() {
			for ctx.Err() == nil {
				w.process(ctx, r, p)
				time.Sleep(time.Duration(r.IntN(3000)) * time.Millisecond)
			}
		})
	}
	meddler := rand.New(rand.NewPCG(r.Uint64(), 9))
	running.Go(func() { w.meddle(ctx, meddler) })
	ended := make(chan struct{})
	go func() { running.Wait(); close(ended) }()
	for {
		select {
		case <-ended:
			return
		case <-time.After(50 * time.Millisecond):
		}
		acting := 0
		w.mu.Lock()
		for _, h := range w.holding {
			if h != nil && h.Margin() > 0 {
				acting++
			}
		}
		w.mu.Unlock()
		if acting > 1 {
			w.t.Errorf("%d pods may act at once; the Lease is %+v", acting, w.current())
			cancel()
		}
	}
}

// process is one life of the daemon in pod p: it opens the ledger, takes the Lease, and lives.
func (w *world) process(ctx context.Context, r *rand.Rand, p int) {
	o := options(&link{cluster: w.cluster, fault: network(rand.New(rand.NewPCG(r.Uint64(), uint64(p))))},
		fmt.Sprint("pod", p))
	o.Duration = w.duration
	if w.common {
		select {
		case w.lock <- struct{}{}:
			defer func() { <-w.lock }()
		case <-ctx.Done():
			return
		}
		o.Duration = time.Duration(5+r.IntN(26)) * time.Second
	}
	rate := 0.96 + 0.08*r.Float64()
	from := time.Now()
	o.Clock = func() time.Duration { return time.Duration(rate * float64(time.Since(from))) }
	w.mu.Lock()
	o.LedgerEpoch = w.epoch
	o.OtherDuration = w.lasts
	w.mu.Unlock()
	h, err := Acquire(ctx, o)
	if err != nil {
		return
	}

	w.mu.Lock()
	if w.common && h.Epoch() <= w.epoch {
		w.t.Errorf("pod %d took epoch %d after %d", p, h.Epoch(), w.epoch)
	}
	w.epoch = max(w.epoch, h.Epoch())
	w.lasts = o.Duration
	w.tenures++
	w.holding[p] = h
	w.mu.Unlock()
	live(ctx, r, h)
	// The process is killed, or ends in order. It can't act any more, so its margin counts no
	// longer.
	w.mu.Lock()
	w.holding[p] = nil
	w.mu.Unlock()
	if r.IntN(2) == 0 {
		crash(h)
		return
	}
	giveUp, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	_ = h.Release(giveUp, v1alpha1.Report{Phase: v1alpha1.PhaseStopped})
}

// meddle does to the Lease what the user may do, and recreates a deleted Lease as the operator
// does.
func (w *world) meddle(ctx context.Context, r *rand.Rand) {
	for ctx.Err() == nil {
		time.Sleep(time.Duration(r.IntN(90_000)) * time.Millisecond)
		spec := func(change func(*coordinationv1.LeaseSpec)) {
			w.edit(func(l *coordinationv1.Lease) { change(&l.Spec) })
		}
		switch r.IntN(8) {
		case 0:
			spec(func(s *coordinationv1.LeaseSpec) { s.HolderIdentity = new("") })
		case 1:
			spec(func(s *coordinationv1.LeaseSpec) { s.HolderIdentity = new("another/b") })
		case 2:
			spec(func(s *coordinationv1.LeaseSpec) { s.LeaseDurationSeconds = new(int32(1)) })
		case 3:
			spec(func(s *coordinationv1.LeaseSpec) { s.LeaseTransitions = new(int32(0)) })
		case 4:
			spec(func(s *coordinationv1.LeaseSpec) { s.LeaseTransitions = new(int32(math.MaxInt32)) })
		case 5:
			if w.common {
				w.edit(oldCopy)
			}
		default:
			w.delete()
			time.Sleep(time.Duration(r.IntN(3000)) * time.Millisecond)
			w.create(0)
			spec(func(s *coordinationv1.LeaseSpec) { s.LeaseDurationSeconds = new(wholeSeconds(w.duration)) })
		}
	}
}

// live is a leader that makes progress. Sometimes it hangs for longer than the lease lasts.
func live(ctx context.Context, r *rand.Rand, h *Held) {
	for n := r.IntN(600); n > 0 && ctx.Err() == nil && h.Err() == nil; n-- {
		h.Progress()
		time.Sleep(250 * time.Millisecond)
		if r.IntN(150) == 0 {
			time.Sleep(time.Duration(r.IntN(60)) * time.Second)
		}
	}
}

// network loses and delays requests, and is cut now and then.
func network(r *rand.Rand) func(context.Context, string) (error, bool) {
	var mu sync.Mutex // the sender and the watcher ask at once
	var cut time.Time
	return func(ctx context.Context, _ string) (error, bool) {
		mu.Lock()
		what := r.IntN(40)
		short := time.Duration(r.IntN(50)) * time.Millisecond
		long := time.Duration(r.IntN(90_000)) * time.Millisecond
		if time.Now().Before(cut) {
			what = 3
		} else if what == 0 {
			cut = time.Now().Add(long)
		}
		mu.Unlock()
		switch what {
		case 0:
			return errAway, false
		case 1, 2:
			time.Sleep(long / 10) // a request or its answer arrives late, also after its sender gave up
			if ctx.Err() != nil {
				return ctx.Err(), true
			}
		case 3:
			return errAway, short > 35*time.Millisecond
		default:
			time.Sleep(short)
		}
		return nil, false
	}
}
