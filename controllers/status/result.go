package status

import (
	"errors"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/taudaemon/taudaemon/controllers/plan"
)

// Result is the outcome of applying a plan.
type Result struct {
	// Wrote: at least one write request was sent.
	Wrote bool
	// Rejected is a permanent rejection by the API server, or nil.
	Rejected *plan.Problem
	// PodRejected is why the API server rejected the next pod in a dry run, or "".
	PodRejected string
	// StrategyRejected is why it rejects the strategy's missing pod, or "".
	StrategyRejected string
	// SpareRejected is the API server's reason for rejecting a spare's StatefulSet or claim, or "".
	SpareRejected string
	// NextPodWarning is set if it would reject the successor of a pod that keeps running.
	NextPodWarning string
	// OptionalRejected is why it rejected a child that the pod can do without, or "". None of these is
	// part of Err.
	OptionalRejected string
	// ResizeError is the reason why the volume was not expanded to the requested size, or "".
	ResizeError string
	// Events describe the actions taken. Other Events come from Transitions.
	Events []Event
	// Err joins all errors.
	Err error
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
