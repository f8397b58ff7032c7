package lease

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"github.com/go-logr/logr"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// Options of Acquire. API, PodUID, BootID, Duration and ReportInterval are required.
type Options struct {
	API API
	// PodUID, from the downward API, and BootID, from NewBootID, make the holder's identity.
	PodUID, BootID string
	// Duration of the lease, from 1 s to MaxDuration.
	Duration time.Duration
	// ReportInterval between two reports that nobody waits for, at least 1 s.
	ReportInterval time.Duration

	// LedgerLocked: this process holds the ledger's lock, or had it and found the ledger damaged.
	LedgerLocked bool
	// LedgerEpoch is the highest epoch that the ledger knows.
	LedgerEpoch int64
	// OtherDuration is the lease duration in the ledger's last boot record. It is MaxDuration if
	// the configuration or the ledger can't be read.
	OtherDuration time.Duration
	// OnlyReports: this process will never act, and holds the Lease to report why. It gives way to
	// whoever else writes to the Lease.
	OnlyReports bool

	// Attest signs the ledger head of a report that is about to be sent. It proves that the head
	// continues the first from records; 0: no proof. Attest may run beside the loop, and has half a
	// second. If Attest is nil, reports are sent as they are.
	Attest func(r *v1alpha1.Report, from int64) error
	// Clock is one that goes on during a suspend: Boottime if nil.
	Clock func() time.Duration
	// Log of what happens to the Lease. The zero Logger discards.
	Log logr.Logger
	// Waiting, if set, is told why the Lease was not taken yet, whenever the reason changes.
	Waiting func(why string)
}

// NewBootID returns a random name for one start of the daemon: 16 hex digits.
func NewBootID() string {
	var b [8]byte
	rand.Read(b[:]) // never fails: crypto/rand ends the process instead
	return hex.EncodeToString(b[:])
}

const (
	// pollInterval is the time between two looks at a Lease that can't be taken yet.
	pollInterval = time.Second
	// yieldAfter is the time without a Lease in reach after which Acquire gives up.
	yieldAfter = 10 * time.Second
	// maxWatchPause is the longest time between two tries of a watch that fails. Without the watch,
	// commands arrive with the next renewal.
	maxWatchPause = 30 * time.Second
	// minGap is the shortest time between two writes to the Lease.
	minGap = time.Second
)

// requestTimeout leaves time for several tries between a renewal's due time, a third of the
// duration, and the deadline.
func requestTimeout(duration time.Duration) time.Duration {
	return min(max(duration/6, time.Second), 5*time.Second)
}

// ErrUnreachable is wrapped by the error of Acquire if there was no Lease in reach for 10 s.
var ErrUnreachable = errors.New("the Lease is out of reach")

// Acquire waits for the Lease and takes it. What it waits for is told to Options.Waiting.
//
// Acquire fails with ErrUnreachable if for 10 s the API did not answer, or had no Lease with an
// owner. The caller must then close its ledger: another daemon may wait for the ledger's lock and
// reach the Lease. A process that only reports has no use for the ledger, and goes on waiting.
//
// ctx bounds the taking alone. The tenure lasts until Release or its loss, so that a process that
// is told to end can still settle its orders.
func Acquire(ctx context.Context, o Options) (*Held, error) {
	if err := o.complete(); err != nil {
		return nil, err
	}
	a := &acquisition{Options: o, reached: o.Clock(), me: self{
		podUID: o.PodUID, bootID: o.BootID, duration: o.Duration,
		ledgerLocked: o.LedgerLocked, ledgerEpoch: o.LedgerEpoch, otherDuration: o.OtherDuration, onlyReports: o.OnlyReports,
	}}
	for {
		h, again := a.try(ctx)
		if h != nil {
			return h, nil
		}
		if !a.OnlyReports && a.Clock()-a.reached >= yieldAfter {
			return nil, fmt.Errorf("%w for %v: %s", ErrUnreachable, yieldAfter, a.said)
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("lease not acquired: %w (%s)", ctx.Err(), a.said)
		case <-time.After(again):
		}
	}
}

func (o *Options) complete() error {
	switch {
	case o.API == nil:
		return errors.New("lease: expected an API, found none")
	case o.PodUID == "" || o.BootID == "":
		return fmt.Errorf("lease: expected a pod UID and a boot id, found %q and %q", o.PodUID, o.BootID)
	case o.Duration < time.Second || o.Duration > MaxDuration:
		return fmt.Errorf("lease: expected a duration from 1s to %v, found %v", MaxDuration, o.Duration)
	case o.ReportInterval < minGap:
		return fmt.Errorf("lease: expected a report interval of at least %v, found %v", minGap, o.ReportInterval)
	}
	if o.Clock == nil {
		o.Clock = Boottime
	}
	if o.Log.GetSink() == nil {
		o.Log = logr.Discard()
	}
	return nil
}

// acquisition is what Acquire remembers between two looks at the Lease.
type acquisition struct {
	Options
	me      self
	reached time.Duration // when a Lease that could be taken was last in reach
	version string        // resourceVersion that was seen last
	seen    time.Duration // when that version was seen first
	said    string        // why the Lease was not taken yet
}

// say tells why the Lease was not taken yet, once for each reason.
func (a *acquisition) say(why string) {
	if why == a.said {
		return
	}
	a.said = why
	a.Log.Info("waiting for the Lease", "why", why)
	if a.Waiting != nil {
		a.Waiting(why)
	}
}

// try looks at the Lease once, and takes it if it may. Otherwise try returns when to look again.
func (a *acquisition) try(ctx context.Context) (_ *Held, again time.Duration) {
	requestCtx, cancel := context.WithTimeout(ctx, requestTimeout(a.Duration))
	defer cancel()
	l, err := a.API.Get(requestCtx)
	received := a.Clock()
	switch {
	case apierrors.IsNotFound(err):
		a.say("the Lease does not exist yet: the operator makes it")
		return nil, pollInterval
	case err != nil && ctx.Err() != nil: // the caller waits no longer
		return nil, 0
	case err != nil:
		a.say(fmt.Sprintf("the Lease can't be read: %v", err))
		return nil, pollInterval
	case l.ResourceVersion != a.version:
		a.version, a.seen = l.ResourceVersion, received
	}

	d := classify(l, &a.me, a.seen, received)
	if d.outcome != leaseOrphaned {
		a.reached = received
	}
	me := a.me
	switch d.outcome {
	case leaseOrphaned:
		a.say(d.why)
		return nil, pollInterval
	case leaseContested:
		a.say(d.why)
		return nil, min(d.after, pollInterval)
	case leaseMine:
		me.epoch = max(epochOf(l), a.me.ledgerEpoch+1)
	default:
		me.epoch = a.me.nextEpoch(l)
	}

	next, now := l.DeepCopy(), time.Now()
	me.claim(next, now)
	next.Spec.AcquireTime = new(metav1.NewMicroTime(now))
	sent := a.Clock()
	stored, err := a.API.Update(requestCtx, next)
	if apierrors.IsConflict(err) {
		return nil, pollInterval / 10
	}
	if err != nil {
		a.say(fmt.Sprintf("the Lease can't be taken: %v", err))
		return nil, pollInterval
	}
	a.Log.Info("Lease taken", "lease", l.Namespace+"/"+l.Name, "epoch", me.epoch, "from", deref(l.Spec.HolderIdentity), "duration",
		a.Duration.String())
	return newHeld(a.Options, me, stored, sent), 0 //nolint:contextcheck // the tenure outlives the taking: see Acquire
}
