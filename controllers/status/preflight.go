package status

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// preflightPassed returns the condition about a Live daemon's preflight.
func preflightPassed(v view) metav1.Condition {
	c := reported(v, v1alpha1.ConditionPreflightPassed, func(r *v1alpha1.Report) (bool, string, string) {
		if r.Preflight == "" { // the paper daemon is still running
			return false, string(v1alpha1.PreflightPending), "no Live daemon has reported yet"
		}
		return r.Preflight.Passed(), asReason(string(r.Preflight), plan.ReasonAsReported), r.PreflightFindings
	})
	if c.Reason == string(v1alpha1.PreflightPending) {
		c.Status = metav1.ConditionUnknown
	}
	return c
}
