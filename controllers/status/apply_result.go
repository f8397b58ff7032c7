package status

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// Result is the outcome of applying a plan, or of one step of that.
type Result struct {
	// Wrote: at least one write request was sent.
	Wrote bool
	// Failures says which part of the plan could not be carried out.
	Failures plan.ApplyFailures
	// Rejected is a permanent rejection by the API server, or nil.
	Rejected *plan.Cause
	// PodRejected is why the API server rejects the daemon's missing pod, or "".
	PodRejected string
	// StrategyRejected is why the API server rejects the strategy's pod, or "".
	StrategyRejected string
	// StandbyRejected is the API server's reason for rejecting a standby's StatefulSet or claim, or "".
	StandbyRejected string
	// OptionalRejected is why the API server rejected a child that the pod does not need, or "".
	// Such a rejection is not part of Err.
	OptionalRejected string
	// ResizeError is the reason why the volume was not expanded to the requested size, or "".
	ResizeError string
	// Proof replaces the observed status of the proof after its Job was started. It is nil otherwise.
	Proof *v1alpha1.ProofStatus
	// Learned is what the next reconcile should know.
	Learned plan.Learned
	// Events describe the actions taken. Other Events come from Transitions.
	Events []Event
	// Err joins all errors.
	Err error
}

// Join merges the results of several steps. For fields that hold a single reason, the first
// non-empty value wins.
func Join(results ...Result) (all Result) {
	for i := range results {
		r := &results[i]
		all.Wrote = all.Wrote || r.Wrote
		all.Failures = all.Failures.Or(r.Failures)
		all.Rejected = cmp.Or(all.Rejected, r.Rejected)
		all.PodRejected = cmp.Or(all.PodRejected, r.PodRejected)
		all.StrategyRejected = cmp.Or(all.StrategyRejected, r.StrategyRejected)
		all.StandbyRejected = cmp.Or(all.StandbyRejected, r.StandbyRejected)
		all.ResizeError = cmp.Or(all.ResizeError, r.ResizeError)
		all.Proof = cmp.Or(all.Proof, r.Proof)
		all.Learned = all.Learned.Join(r.Learned)
		all.Events = append(all.Events, r.Events...)
		if r.OptionalRejected != "" {
			all.OptionalRejected = strings.TrimPrefix(all.OptionalRejected+"; "+r.OptionalRejected, "; ")
		}
		if r.Err != nil {
			all.Err = errors.Join(all.Err, r.Err)
		}
	}
	return all
}

// IsConflict reports whether err consists only of write conflicts (Conflict or AlreadyExists).
// Those are not failures: the next reconcile sees the other writer's change.
func IsConflict(err error) bool {
	var joined interface{ Unwrap() []error }
	if errors.As(err, &joined) {
		return !slices.ContainsFunc(joined.Unwrap(), func(err error) bool { return !IsConflict(err) })
	}
	return apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err)
}
