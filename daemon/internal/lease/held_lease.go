package lease

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cenkalti/backoff/v5"
	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// Held is Leadership backed by a Lease. One goroutine writes to the Lease and another watches it,
// until it is released or lost.
type Held struct {
	// Found is the Lease as it was just before this process acquired it.
	Found *coordinationv1.Lease

	o  Options
	me self

	deadline atomic.Int64 // on o.Clock, in ns
	ended    atomic.Pointer[error]
	commands atomic.Pointer[v1alpha1.Commands]
	uid      atomic.Pointer[string]
	changed  chan struct{}
	trades   *tradeEvents

	attesting atomic.Bool // a call of Attest has not returned

	kick   chan struct{} // wakes send: there may be something to write
	seen   chan *coordinationv1.Lease
	cancel context.CancelFunc
	done   sync.WaitGroup

	mu       sync.Mutex
	progress bool             // Progress or Publish was called since the last renewal
	pending  *v1alpha1.Report // to be sent
	sent     *v1alpha1.Report // sent last

	// The fields below belong to send. Release uses them after send has ended.
	latest      *coordinationv1.Lease
	badCommands string // the last error from decoding the commands, to log it once
	provenFrom  int64  // the size from which the report sent last was proven
	failing     bool   // the last write failed, and that was logged
	at          schedule
}

func newHeld(o Options, me self, l *coordinationv1.Lease, sent time.Duration) *Held {
	ctx, cancel := context.WithCancel(context.Background())
	h := &Held{
		o: o, me: me,
		changed: make(chan struct{}, 1),
		kick:    make(chan struct{}, 1),
		seen:    make(chan *coordinationv1.Lease),
		cancel:  cancel,
		trades:  newTradeEvents(me.epoch, l.Annotations),
		at:      schedule{tried: sent, renewed: sent, reported: sent},
	}
	h.commands.Store(&v1alpha1.Commands{})
	h.deadline.Store(int64(sent + o.Duration))
	h.take(l)
	h.done.Go(func() { h.send(ctx) })
	h.done.Go(func() { h.watch(ctx) })
	return h
}

// UID returns the Lease's UID, which changes if the operator recreates a deleted Lease.
func (h *Held) UID() string { return *h.uid.Load() }

// Epoch implements Fence.
func (h *Held) Epoch() int64 { return h.me.epoch }

// Margin implements Fence. Once the deadline has passed, leadership is lost, because another daemon
// may have taken over.
func (h *Held) Margin() time.Duration {
	if h.ended.Load() != nil {
		return 0
	}
	left := time.Duration(h.deadline.Load()) - h.o.Clock()
	if left <= 0 {
		h.end(fmt.Errorf("%w: it could not be renewed for %v", ErrLost, h.o.Duration))
	}
	return max(left, 0)
}

// Commands implements Fence.
func (h *Held) Commands() v1alpha1.Commands { return *h.commands.Load() }

// Changed implements Fence.
func (h *Held) Changed() <-chan struct{} { return h.changed }

// Err implements Fence.
func (h *Held) Err() error {
	if h.Margin() > 0 {
		return nil
	}
	return *h.ended.Load()
}

// Progress implements Leadership.
func (h *Held) Progress() {
	h.mu.Lock()
	first := !h.progress
	h.progress = true
	h.mu.Unlock()
	if first {
		wake(h.kick)
	}
}

// Publish implements Leadership.
func (h *Held) Publish(r v1alpha1.Report) {
	r = h.stamp(r)
	h.mu.Lock()
	h.pending = &r
	h.progress = true
	h.mu.Unlock()
	wake(h.kick)
}

// stamp returns a copy of the report with this process's identity filled in.
func (h *Held) stamp(r v1alpha1.Report) v1alpha1.Report {
	r.Version = 1
	r.DaemonVersion = daemonVersion
	r.PodUID = h.me.podUID
	r.BootID = h.me.bootID
	r.Epoch = h.me.epoch
	if r.Ledger != nil {
		r.Ledger = new(*r.Ledger)
	}
	return r
}

// send writes to the Lease, and ends leadership at the deadline. It is the only goroutine that
// writes.
func (h *Held) send(ctx context.Context) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for h.Err() == nil {
		deadline := time.Duration(h.deadline.Load())
		due, waits := h.at.next(h.wants(), h.o.Duration, h.o.ReportInterval)
		if !waits || due > deadline {
			due = deadline
			waits = false
		}
		// The timer stops during a suspend and then fires late, but Progress also wakes send.
		timer.Reset(max(due-h.o.Clock(), 0))
		select {
		case <-ctx.Done():
			return
		case <-h.kick:
		case l := <-h.seen:
			h.look(l)
		case <-timer.C:
			if waits {
				h.put(ctx)
			}
		}
	}
}

// wants returns what is waiting to be written. A Lease without an owner is never written to.
func (h *Held) wants() (w wants) {
	if classify(h.latest, &h.me, 0, 0).outcome != leaseHeld {
		return w
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	w.renewal = h.progress
	w.report = h.pending != nil
	w.urgent = w.renewal && !h.me.claimed(h.latest) || w.report && (urgent(h.sent, *h.pending) || h.asked())
	return w
}

// put renews the Lease, with the pending report if there is one.
func (h *Held) put(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout(h.o.Duration, h.failing))
	defer cancel()

	h.mu.Lock()
	report := h.pending
	h.progress = false
	h.mu.Unlock()

	stored, from, sent, err := h.write(ctx, report)
	h.at.tried = sent
	if err != nil {
		h.mu.Lock()
		h.progress = true // so that the renewal is tried again
		h.mu.Unlock()
		if !h.failing && h.Err() == nil {
			h.failing = true
			h.o.Log.Error(err, "Lease renewal failed; retrying", "margin", h.Margin().String())
		}
		return
	}

	// Measure the deadline from when the request was sent, so that it passes before any other
	// daemon's wait ends.
	h.deadline.Store(int64(sent + h.o.Duration))
	h.at.renewed = sent
	if h.failing {
		h.failing = false
		h.o.Log.Info("Lease renewal recovered", "margin", h.Margin().String())
	}
	if report != nil {
		h.at.reported = sent
		h.provenFrom = from
		h.mu.Lock()
		h.sent = report
		if h.pending == report {
			h.pending = nil
		}
		h.mu.Unlock()
	}
	h.take(stored)
}

// maxConflicts is how many times a renewal is retried immediately after a write conflict.
const maxConflicts = 5

// write updates the Lease. It returns the stored Lease, the ledger size that the report's proof
// starts from, and when the request was sent. After a conflict it rereads the Lease and retries
// immediately, so that a frequent editor cannot starve the renewals.
func (h *Held) write(
	ctx context.Context, report *v1alpha1.Report,
) (stored *coordinationv1.Lease, from int64, sent time.Duration,
	err error) {
	for range maxConflicts {
		from = provenFrom(h.latest)
		next := h.renewal(report, from)
		sent = h.o.Clock()
		stored, err = h.o.API.Update(ctx, next)
		if !apierrors.IsConflict(err) {
			return stored, from, sent, err
		}
		l, readErr := h.o.API.Get(ctx)
		if readErr != nil {
			return nil, from, sent, readErr
		}
		h.take(l)
		if d := classify(l, &h.me, 0, 0); d.outcome != leaseHeld {
			return nil, from, sent, fmt.Errorf("not renewed: %s", d.why)
		}
		if h.Margin() <= 0 { // the Lease may belong to another daemon by now
			return nil, from, sent, h.Err()
		}
	}
	return nil, from, sent, err
}

// renewal returns the desired Lease. It is based on the latest known Lease, to preserve the
// operator's annotations. If that one is stale, the write fails with a conflict.
func (h *Held) renewal(report *v1alpha1.Report, from int64) *coordinationv1.Lease {
	l := h.latest.DeepCopy()
	h.me.claim(l, time.Now())
	h.trades.annotate(l.Annotations, h.ended.Load() != nil)
	if h.o.KeyDigest != nil {
		if digest := h.o.KeyDigest(); digest != "" {
			l.Annotations[v1alpha1.AnnotationKeyDigest] = digest
		}
	}
	if report == nil {
		return l
	}
	s, err := encode(h.attested(*report, from))
	if err != nil {
		// Renew anyway, because the daemon cannot act without the Lease.
		h.o.Log.Error(err, "report not sent")
		return l
	}
	l.Annotations[v1alpha1.AnnotationReport] = s
	return l
}

// look accepts a Lease from the watch, unless a newer one has been read or written since.
func (h *Held) look(l *coordinationv1.Lease) {
	c, err := resourceversion.CompareResourceVersion(l.ResourceVersion, h.latest.ResourceVersion)
	if err == nil && c > 0 {
		h.take(l)
	}
}

// take stores l as the latest known Lease and applies its commands.
func (h *Held) take(l *coordinationv1.Lease) {
	h.latest = l
	h.uid.Store(new(string(l.UID)))
	d := classify(l, &h.me, 0, 0)
	if d.outcome == leasePreempted {
		h.end(fmt.Errorf("%w: %s", ErrLost, d.why))
		return
	}
	c, err := commandsOf(l.Annotations)
	if err != nil {
		// Keep the last valid commands, because the operator has not withdrawn them.
		if s := err.Error(); s != h.badCommands {
			h.badCommands = s
			h.o.Log.Error(err, "invalid commands on the Lease")
		}
		return
	}
	h.badCommands = ""
	if c != *h.commands.Load() {
		h.commands.Store(&c)
		wake(h.changed)
	}
}

// end ends leadership permanently.
func (h *Held) end(err error) {
	if h.ended.CompareAndSwap(nil, &err) {
		h.o.Log.Info("leadership has ended", "epoch", h.me.epoch, "why", err.Error())
		h.cancel()
		wake(h.changed)
	}
}

// watch forwards every version of the Lease to send, so that commands arrive between renewals. After
// failures it pauses for up to 1 s at first, and for up to 30 s later. Meanwhile commands arrive with
// the next renewal.
func (h *Held) watch(ctx context.Context) {
	pauses := backoff.ExponentialBackOff{
		InitialInterval: 800 * time.Millisecond, MaxInterval: 24 * time.Second,
		Multiplier: 2, RandomizationFactor: 0.25,
	}
	for ctx.Err() == nil {
		pause := minGap
		if err := h.watchOnce(ctx); err == nil {
			pauses.Reset()
		} else if ctx.Err() == nil {
			pause = pauses.NextBackOff()
			h.o.Log.Info("the Lease watch failed: commands arrive with the next renewal", "why", err.Error(),
				"again", pause.Round(time.Millisecond).String())
		}
		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
	}
}

func (h *Held) watchOnce(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, watchTimeout+10*time.Second)
	defer cancel()
	w, err := h.o.API.Watch(ctx)
	if err != nil {
		return err
	}
	defer w.Stop()
	// A watch begins with the current Lease. client-go reports a dropped connection as an empty watch.
	ended := errors.New("it ended before its first event")
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case e, open := <-w.ResultChan():
			if !open {
				return ended
			}
			ended = nil
			l, ok := e.Object.(*coordinationv1.Lease)
			if !ok {
				return apierrors.FromObject(e.Object)
			}
			if e.Type == watch.Deleted {
				// The deadline is unchanged. The operator recreates the Lease, and send writes to
				// the new one.
				h.o.Log.Info("the Lease was deleted", "margin", h.Margin().String())
				continue
			}
			select {
			case h.seen <- l:
			case <-ctx.Done():
				return ctx.Err()
			}
		}
	}
}

// wake signals c without blocking.
func wake(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
