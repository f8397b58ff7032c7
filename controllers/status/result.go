package status

import (
	"errors"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/taudaemon/taudaemon/controllers/plan"
)

// Result is what apply did.
type Result struct {
	// Wrote: at least one write request was sent.
	Wrote bool
	// Refused is what the API server refuses, and would refuse again, or nil.
	Refused *plan.Problem
	// Ungrown says why the volume did not get the size that the spec asks for, or "".
	Ungrown string
	// Events are Events about what was done. Other Events follow from the change of status.
	Events []Event
	// Err is everything that went wrong.
	Err error
}

// IsConflict reports whether err says only that somebody else wrote first. That is no error: the next
// pass sees what was written.
func IsConflict(err error) bool {
	var joined interface{ Unwrap() []error }
	if errors.As(err, &joined) {
		return !slices.ContainsFunc(joined.Unwrap(), func(err error) bool { return !IsConflict(err) })
	}
	return apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err)
}
