package desired

import (
	"fmt"

	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	applymeta "k8s.io/client-go/applyconfigurations/meta/v1"
	applypolicy "k8s.io/client-go/applyconfigurations/policy/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// BuildDisruptionBudget returns the PodDisruptionBudget that blocks the eviction of the daemon's
// pod. plan/drain_protection.go decides when it exists.
//
// Kubernetes counts a pod as unhealthy if any container is not ready, even an injected sidecar. So an
// unhealthy pod may be evicted only if daemonReady is false.
func BuildDisruptionBudget(
	td *v1alpha1.TauDaemon, daemonReady bool,
) *applypolicy.PodDisruptionBudgetApplyConfiguration {
	whenUnhealthy := policyv1.AlwaysAllow
	if daemonReady {
		whenUnhealthy = policyv1.IfHealthyBudget // A budget whose only pod is unhealthy allows no eviction.
	}
	return applypolicy.PodDisruptionBudget(ChildName(td.Name), td.Namespace).
		WithLabels(Labels(td.Name)).
		WithAnnotations(map[string]string{
			"kubernetes.io/description": fmt.Sprintf("The daemon of TauDaemon %[1]s is the sole guard of a "+
				"position. To drain its node, run kubectl tau flatten %[1]s -n %[2]s, "+
				"or keep the position with kubectl drain --disable-eviction.", td.Name, td.Namespace),
		}).
		WithOwnerReferences(owner(td)).
		WithSpec(applypolicy.PodDisruptionBudgetSpec().
			WithMinAvailable(intstr.FromInt32(1)).
			WithUnhealthyPodEvictionPolicy(whenUnhealthy).
			WithSelector(applymeta.LabelSelector().WithMatchLabels(map[string]string{LabelName: td.Name})))
}
