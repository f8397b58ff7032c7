package lease

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"github.com/go-logr/logr"
	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// Options configures Acquire. API, PodUID, BootID, Duration and ReportInterval are required.
type Options struct {
	API API
	// PodUID, from the downward API, and BootID, from NewBootID, form the holder identity.
	PodUID, BootID string
	// Duration of the lease, from 1 s to MaxDuration.
	Duration time.Duration
	// ReportInterval is the time between non-urgent reports, at least 1 s.
	ReportInterval time.Duration

	// LedgerLocked is true if this process holds the ledger's lock, or held it and found the ledger
	// corrupt.
	LedgerLocked bool
	// LedgerEpoch is the highest epoch in the ledger.
	LedgerEpoch int64
	// OtherDuration is the lease duration in the ledger's last boot record. It is MaxDuration if
	// the configuration or the ledger can't be read.
	OtherDuration time.Duration
	// OnlyReports is true if this process will never trade, and holds the Lease only to report why.
	// It yields to any other writer of the Lease.
	OnlyReports bool
	// MayHold is true if the ledger has a position or an open buy: see Retry.MayHold.
	MayHold bool

	// Attest signs the ledger head of an outgoing report, and adds a consistency proof from ledger
	// size from; 0 means no proof. It may run concurrently with the loop, and times out after half
	// a second. If it is nil, reports are sent unsigned.
	Attest func(r *v1alpha1.Report, from int64) error
	// KeyDigest, if set, returns the value of v1alpha1.AnnotationKeyDigest for each renewal, so that it
	// follows a rotated key. "" leaves the annotation as it is.
	KeyDigest func() string
	// Clock must keep running during a suspend. Nil means Boottime.
	Clock func() time.Duration
	// Log receives Lease events. The zero Logger discards them.
	Log logr.Logger
	// Waiting, if set, is called with the reason why the Lease has not been acquired, whenever that
	// reason changes.
	Waiting func(why string)
}

// NewBootID returns a random ID for one start of the daemon: 16 hex digits.
func NewBootID() string {
	var b [8]byte
	rand.Read(b[:]) // never fails: crypto/rand ends the process instead
	return hex.EncodeToString(b[:])
}

const (
	// pollInterval is how often a Lease is reread while its holder may release it at any moment.
	pollInterval = time.Second
	// idleInterval replaces pollInterval while no release is expected, or none is urgent: see
	// acquisition.interval. The Lease is also read at the moment when the wait for it ends.
	idleInterval = 5 * time.Second
	// missedRenewal is how long a Lease must stay unchanged to show that a renewal was missed.
	missedRenewal = v1alpha1.LongestRenewal * 3 / 2
	// yieldAfter is how long the Lease may be unreachable before Acquire gives up.
	yieldAfter = 10 * time.Second
	// minGap is the shortest time between two writes to the Lease.
	minGap = time.Second
)

// ErrUnreachable is wrapped by Acquire's error if the Lease was unreachable for 10 s.
var ErrUnreachable = errors.New("the Lease is unreachable")

// Acquire blocks until it holds the Lease, reporting what it waits for to Options.Waiting.
//
// It fails with ErrUnreachable if for 10 s the API server did not respond, or had no Lease with an
// owner. The caller must then close its ledger, because another daemon that can reach the Lease may
// be waiting for the ledger's lock. A report-only process does not use the ledger, and keeps
// waiting.
//
// ctx bounds only the acquisition. Leadership lasts until Release or until the Lease is lost, so
// that a process that is shutting down can still settle its orders.
func Acquire(ctx context.Context, o Options) (*Held, error) {
	if err := o.complete(); err != nil {
		return nil, err
	}
	a := &acquisition{Options: o, due: o.Clock(), retry: Retry{MayHold: o.MayHold && !o.OnlyReports}, me: self{
		podUID:        o.PodUID,
		bootID:        o.BootID,
		duration:      o.Duration,
		ledgerLocked:  o.LedgerLocked,
		ledgerEpoch:   o.LedgerEpoch,
		otherDuration: o.OtherDuration,
		onlyReports:   o.OnlyReports,
	}}
	for {
		h, again := a.try(ctx)
		if h != nil {
			return h, nil
		}
		if !a.OnlyReports {
			left := a.due + yieldAfter - a.Clock()
			if left <= 0 {
				return nil, fmt.Errorf("%w for %v: %s", ErrUnreachable, yieldAfter, a.lastReason)
			}
			again = min(again, left)
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("lease not acquired: %w (%s)", ctx.Err(), a.lastReason)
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

// acquisition is Acquire's state between polls.
type acquisition struct {
	Options
	me         self
	retry      Retry
	due        time.Duration         // from when failures to read a Lease with an owner count
	last       *coordinationv1.Lease // the version that was seen last, or nil
	seen       time.Duration         // when the last change other than a notice or a command was seen
	failing    bool                  // the last write failed
	lastReason string                // the last reported reason for waiting
}

// reportWaiting reports why the Lease has not been acquired, if the reason has changed.
func (a *acquisition) reportWaiting(why string) {
	if why == a.lastReason {
		return
	}
	a.lastReason = why
	a.Log.Info("waiting for the Lease", "why", why)
	if a.Waiting != nil {
		a.Waiting(why)
	}
}

// try reads the Lease once and acquires it if allowed. Otherwise it returns when to retry.
func (a *acquisition) try(ctx context.Context) (_ *Held, again time.Duration) {
	requestCtx, cancel := context.WithTimeout(ctx, requestTimeout(a.Duration))
	defer cancel()
	l, err := a.API.Get(requestCtx)
	received := a.Clock()
	switch {
	case apierrors.IsNotFound(err):
		a.reportWaiting("the Lease does not exist yet: the operator creates it")
		return nil, a.retry.next()
	case err != nil && ctx.Err() != nil: // cancelled by the caller
		return nil, 0
	case err != nil:
		a.reportWaiting(fmt.Sprintf("the Lease can't be read: %v", err))
		return nil, a.retry.next()
	case a.last == nil || l.ResourceVersion != a.last.ResourceVersion && !onlyNewMessage(a.last, l):
		a.seen = received
	}
	a.last = l

	d := classify(l, &a.me, a.seen, received)
	if d.outcome != leaseOrphaned {
		a.due = received
	}
	me := a.me
	switch d.outcome {
	case leaseOrphaned:
		a.reportWaiting(d.why)
		return nil, a.retry.next()
	case leaseContested:
		a.reportWaiting(d.why)
		a.retry.reset()
		again = min(d.after, a.interval(l, received))
		a.due += again
		return nil, again
	case leaseMine:
		me.epoch = max(epochOf(l), a.me.ledgerEpoch+1)
	default:
		me.epoch = a.me.nextEpoch(l)
	}

	next := l.DeepCopy()
	now := time.Now()
	me.claim(next, now)
	next.Spec.AcquireTime = new(metav1.NewMicroTime(now))
	sent := a.Clock()
	stored, err := a.write(ctx, next)
	if apierrors.IsConflict(err) {
		return nil, pollInterval / 10
	}
	if err != nil {
		a.reportWaiting(fmt.Sprintf("the Lease can't be acquired: %v", err))
		return nil, a.retry.next()
	}
	a.Log.Info("Lease acquired", "lease", l.Namespace+"/"+l.Name, "epoch", me.epoch,
		"from", ptr.Deref(l.Spec.HolderIdentity, ""), "duration", a.Duration.String())
	h := newHeld(a.Options, me, stored, sent) //nolint:contextcheck // leadership outlives ctx: see Acquire
	h.Found = l
	return h, 0
}

// interval returns the time between two reads of a Lease that must still be waited for. A holder that
// has missed a renewal is probably dead, so only a daemon with a position keeps looking for its release.
func (a *acquisition) interval(l *coordinationv1.Lease, now time.Duration) time.Duration {
	held := ptr.Deref(l.Spec.HolderIdentity, "") != ""
	renewed := now-a.seen < missedRenewal
	if held && !a.OnlyReports && (renewed || a.MayHold) {
		return pollInterval
	}
	return idleInterval
}

// write updates the Lease. After a failure, the next write gets more time.
func (a *acquisition) write(ctx context.Context, l *coordinationv1.Lease) (*coordinationv1.Lease, error) {
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout(a.Duration, a.failing))
	defer cancel()
	stored, err := a.API.Update(ctx, l)
	a.failing = err != nil
	return stored, err
}
