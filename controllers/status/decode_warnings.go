package status

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// Undecoded returns the warning about a status that could not be decoded completely, or nil.
func Undecoded(u v1alpha1.Undecoded) []Event {
	if u.Status == "" {
		return nil
	}
	return []Event{{warning, EventUndecodableStatus, "Observe",
		u.Status + ". The operator keeps the rest of the status, and replaces that part"}}
}

// PolicyEvents returns the Events for the change of a policy's status to next.
func PolicyEvents(policy *v1alpha1.RiskPolicy, next *v1alpha1.RiskPolicyStatus) []Event {
	all := Undecoded(policy.Undecoded)
	if e := SwitchEvent(&policy.Status, next); e != nil {
		all = append(all, *e)
	}
	was := meta.FindStatusCondition(policy.Status.Conditions, v1alpha1.ConditionEnforced)
	is := meta.FindStatusCondition(next.Conditions, v1alpha1.ConditionEnforced)
	if is.Reason == v1alpha1.ReasonInvalidConfig && (was == nil || was.Reason != is.Reason) {
		all = append(all, Event{warning, is.Reason, "Observe", is.Message})
	}
	return all
}

// undecodedPolicy returns the Enforced condition of a policy whose spec is incomplete.
func undecodedPolicy(policy *v1alpha1.RiskPolicy) metav1.Condition {
	return metav1.Condition{
		Type:   v1alpha1.ConditionEnforced,
		Status: metav1.ConditionFalse,
		Reason: v1alpha1.ReasonInvalidConfig,
		Message: policy.Undecoded.Spec +
			". Until you correct the policy, its agents buy nothing, and do not see a change of its kill switch",
	}
}
