package controllers

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/controllers/desired"
)

// FieldOwner is the field manager of everything that the operator writes.
const FieldOwner = "taudaemon-operator"

// AnchorOwner is the field manager of the ledger's anchor on a volume claim. The anchor is applied
// apart from the claim.
const AnchorOwner = "taudaemon-operator-witness"

// Reconciler brings the cluster to what a TauDaemon's spec says, and its status to what is there.
type Reconciler struct {
	// Client writes, and reads from the cache, which holds labelled objects only.
	Client client.Client
	// Live reads from the API server. It finds objects that are not in the cache.
	Live client.Reader
	// Recorder writes Events.
	Recorder events.EventRecorder
	// Clock is the operator's own clock, on which it measures the age of reports.
	Clock clock.PassiveClock
	// Settings apply to every agent. Settings.Image is the daemon's image, if the spec names none.
	// It does not follow the operator's own image, so a new operator restarts no daemon.
	Settings desired.Settings
	// AllowedImages are the other images that spec.pod.image may name.
	AllowedImages []string
	// Network is what the agents' network policies depend on.
	Network desired.Network
	// Specs are the Tau specs that the pod is given, by file name.
	Specs map[string]string

	memories memories
	accounts accounts
	updates  updates
	// passes holds the begin of each pass that runs, by the resource's name.
	passes sync.Map
}

// passLimit is how long a pass may take. Then its requests are given up, and it is tried again.
const passLimit = 5 * time.Minute

// hung returns an error if a pass goes on long after passLimit. Such a pass waits for something
// that no limit ends, and only a restart of the operator helps.
func (r *Reconciler) hung(*http.Request) (err error) {
	r.passes.Range(func(name, begin any) bool {
		if took := r.Clock.Since(begin.(time.Time)); took > 2*passLimit {
			err = fmt.Errorf("the pass over TauDaemon %s has taken %s: expected at most %s, so restart the operator", name, took, passLimit)
		}
		return err == nil
	})
	return err
}

// Reconcile does one pass over one TauDaemon.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	r.passes.Store(req.NamespacedName, r.Clock.Now())
	defer r.passes.Delete(req.NamespacedName)
	result, err := r.pass(ctx, req.NamespacedName)
	if outrun(err) {
		return ctrl.Result{RequeueAfter: outrunRetry}, nil
	}
	return result, err
}

func (r *Reconciler) pass(ctx context.Context, key types.NamespacedName) (ctrl.Result, error) {
	td, err := r.load(ctx, key)
	if td == nil || err != nil {
		return ctrl.Result{}, err
	}
	if err := r.finalize(ctx, td); err != nil {
		return ctrl.Result{}, err
	}
	seen, err := r.observe(ctx, td)
	if err != nil {
		return ctrl.Result{}, err
	}
	plan := decide(seen)
	done := r.apply(ctx, seen, plan)
	if done.Refused != nil {
		r.updates.leave(key) // a refusal may last, and other agents must not wait for it
	}
	// The status shows what went wrong, so it is written before the error leads to another pass.
	status := computeStatus(seen, plan, done)
	statusErr := r.writeStatus(ctx, td, status)
	if statusErr == nil {
		r.announce(td, transitions(&td.Status, status), done.Notes)
	}
	r.remember(seen, plan)
	return ctrl.Result{RequeueAfter: requeueAfter(seen, plan)}, errors.Join(done.Err, statusErr)
}

// outrunRetry is the pause after a pass that somebody else's write made void.
const outrunRetry = time.Second

// outrun reports whether err says only that somebody else wrote first. That is no error: the next
// pass sees what was written.
func outrun(err error) bool {
	var joined interface{ Unwrap() []error }
	if errors.As(err, &joined) {
		return !slices.ContainsFunc(joined.Unwrap(), func(err error) bool { return !outrun(err) })
	}
	return apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err)
}

// takenRetry is the pause before the operator looks again at a name, an account or a turn that
// others have. No event tells the operator when it is free.
const takenRetry = 30 * time.Second

// requeueAfter returns when the next pass is due although no event comes, or 0. A report may become
// stale then, or the time for a sale may be over. A taken name may be free, or the user may have
// edited the specs.
func requeueAfter(o *observed, p *plan) time.Duration {
	var next time.Duration
	sooner := func(d time.Duration) {
		if d > 0 && (next == 0 || d < next) {
			next = d
		}
	}
	if o.ReportState.Verdict == reportCurrent {
		sooner(o.ReportState.Expires)
	}
	if p.Flattening {
		since := o.memory.flattenSince
		if since.IsZero() {
			since = o.Now
		}
		sooner(max(flattenLimit(o.TauDaemon)-o.Now.Sub(since), time.Second))
	}
	if len(o.Taken) > 0 || o.AccountUser != "" || o.NotYet != nil {
		sooner(takenRetry)
	}
	if p.Held != nil && p.Held.Reason == ReasonHoldsPosition {
		sooner(o.waitsSince().Add(longestWait).Sub(o.Now))
	}
	if onTrial(o.upToDateBefore()) && o.ReportState.current() == nil {
		sooner(o.probationLeft())
	}
	if o.memory.imageVolume.err != nil {
		sooner(imageVolumeRetry)
	}
	if o.TauDaemon.Spec.Engine.Specs != nil {
		sooner(max(o.memory.specs.expires().Sub(o.Now), time.Second))
	}
	return next
}
