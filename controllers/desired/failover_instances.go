package desired

import (
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	applycore "k8s.io/client-go/applyconfigurations/core/v1"
	applymeta "k8s.io/client-go/applyconfigurations/meta/v1"
)

// An instance is a StatefulSet and a volume claim of the same name. An agent begins as instance 0, and
// each failover moves it to a higher one.

// AnnotationSpareAt holds, on a standby's claim, the Lease's UID/EPOCH when the claim was created. It
// shows later whether the standby can have acquired the Lease.
const AnnotationSpareAt = "taudaemon.io/spare-at"

// AnnotationSuccessor names, on a claim left by a failover, the instance that took over. The old
// ledger may show a position that was sold since, so it must not be reused even if the successor is
// deleted.
const AnnotationSuccessor = "taudaemon.io/successor"

// unreachableSeconds is how long a standby's pod stays on a node that does not respond. Kubernetes'
// default is 300.
const unreachableSeconds = 10

// InstanceName returns the name of an agent's instance: NAME-taud for 0, and otherwise NAME-taud-N.
func InstanceName(name string, n int) string {
	if n == 0 {
		return ChildName(name)
	}
	return ChildName(name) + "-" + strconv.Itoa(n)
}

// InstanceOf is the inverse of InstanceName. It returns 0 and false for any other name.
func InstanceOf(name, child string) (n int, is bool) {
	n, _ = strconv.Atoi(strings.TrimPrefix(child, ChildName(name)+"-")) // the comparison finds any error
	if n < 0 || child != InstanceName(name, n) {
		return 0, false
	}
	return n, true
}

// PlaceStandby keeps a standby's pod away from the unresponsive daemon's pod, whose node the scheduler may
// still consider healthy. It also shortens the pod's toleration of an unreachable node, because only
// eviction shows the operator that the standby's node died. These settings remain until the pod is
// replaced. silentNode may be "".
//
// The node itself is only avoided by preference, for the case that the silent pod is gone. Karpenter adds no
// node for a pod that requires anything of a node's name, whether by matchFields or by the hostname label.
func PlaceStandby(pod *applycore.PodSpecApplyConfiguration, silentPod, silentNode string) {
	pod.WithTolerations(applycore.Toleration().
		WithKey(corev1.TaintNodeUnreachable).
		WithOperator(corev1.TolerationOpExists).
		WithEffect(corev1.TaintEffectNoExecute).
		WithTolerationSeconds(unreachableSeconds))
	affinity := ensure(&pod.Affinity)
	silent := applymeta.LabelSelector().WithMatchLabels(map[string]string{appsv1.StatefulSetPodNameLabel: silentPod})
	ensure(&affinity.PodAntiAffinity).WithRequiredDuringSchedulingIgnoredDuringExecution(
		applycore.PodAffinityTerm().WithTopologyKey(corev1.LabelHostname).WithLabelSelector(silent))
	if silentNode == "" {
		return
	}
	otherNodes := applycore.NodeSelectorTerm().WithMatchFields(applycore.NodeSelectorRequirement().
		WithKey(metav1.ObjectNameField).
		WithOperator(corev1.NodeSelectorOpNotIn).
		WithValues(silentNode))
	ensure(&affinity.NodeAffinity).WithPreferredDuringSchedulingIgnoredDuringExecution(
		applycore.PreferredSchedulingTerm().WithWeight(100).WithPreference(otherNodes))
}

// ensure returns *p, which it first allocates if it is nil.
func ensure[T any](p **T) *T {
	if *p == nil {
		*p = new(T)
	}
	return *p
}
