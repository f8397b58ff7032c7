package status

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// This file holds the rules for why the daemon's pod does not run.

func podMissing(v view) (string, string, bool) {
	if v.p.Replicas == 0 && v.o.Pod == nil {
		return "", "", false
	}
	if failure := plan.PodFailure(v.o.Pod); failure != "" {
		return v1alpha1.ReasonWaitingForPod, failure + unboundClaim(v.o), true
	}
	return "", "", false
}

// notWorking: the daemon has not worked for too long. plan/stall_detection.go has the rules. A new template, or one
// on its first trial, may be the correction, so the agent is Pending while that lasts.
func notWorking(v view) (string, string, bool) {
	outage := &v.o.Memory.Daemon
	_, _, corrected := onTrial(v)
	corrected = corrected || v.p.Template != nil && v.p.Template.Digest != outage.Template
	if !outage.Stalled || corrected || v.p.Replicas == 0 {
		return "", "", false
	}
	advice := ". Correct the cause, or revert the last edit"
	if v.o.MayHold() != "" {
		advice = ". The daemon is not working, so only a stop order at the exchange, if there is one, " +
			"can sell an open position" + advice
	}
	if loop := outage.Loop(); loop != "" {
		return v1alpha1.ReasonPodFailed, "the daemon's " + loop + advice, true
	}
	if reason, message, is := noQuorum(v); is {
		return reason, message + ". Check spec.oracle, and that the pod can reach its sources", true
	}
	_, message, is := podMissing(v)
	if !is {
		message = fmt.Sprintf("the daemon has started, but does not report; see kubectl logs %s", v.o.Pod.Name)
	}
	return v1alpha1.ReasonPodFailed, message + strandedClaim(v.o) + advice, true
}

// podRejected: the StatefulSet can't create its pod.
func podRejected(v view) (string, string, bool) {
	return v1alpha1.ReasonPodRejected, "the agent is not running, because the Kubernetes API server rejects its pod (" +
		v.done.PodRejected + ")", v.done.PodRejected != ""
}

func podStopping(v view) (string, string, bool) {
	if v.o.Pod == nil || v.o.Pod.DeletionTimestamp.IsZero() && v.p.Replicas > 0 {
		return "", "", false
	}
	return plan.ReasonStopping, fmt.Sprintf("pod %s is terminating", v.o.Pod.Name), true
}

// unboundClaim returns advice on the storage class and the access mode if the pod may be waiting for
// a volume, and "" otherwise. The operator has no permission to check what the classes offer.
func unboundClaim(o *plan.Observed) (advice string) {
	if o.Pod == nil || o.Pod.Spec.NodeName != "" || o.Claim == nil || o.Claim.Status.Phase != corev1.ClaimPending {
		return ""
	}
	if !mayWaitForClaim(o.Pod, o.Claim.Name) {
		return ""
	}
	volume := &o.TauDaemon.Spec.Ledger.Volume
	switch {
	case volume.StorageClassName != nil:
		advice = fmt.Sprintf(" (PersistentVolumeClaim %s has no volume of the class %q yet. If the class is wrong, "+
			"delete this resource and that claim, and apply the resource with the right class)",
			o.Claim.Name, *volume.StorageClassName)
	case o.Claim.Spec.StorageClassName == nil: // Kubernetes fills in a default, even a later one
		advice = " (the cluster has no default storage class. The pod starts after kubectl annotate " +
			"storageclass CLASS storageclass.kubernetes.io/is-default-class=true)"
	}
	// An agent that has had a ledger has had a volume of this mode, and must not lose its status.
	if volume.AccessMode == corev1.ReadWriteOncePod && o.TauDaemon.Status.Ledger == nil {
		advice += fmt.Sprintf(". If your storage does not offer ReadWriteOncePod, delete this resource and its empty "+
			"PersistentVolumeClaim %s, and apply the resource with spec.ledger.volume.accessMode: ReadWriteOnce",
			o.Claim.Name)
	}
	return advice
}

// mayWaitForClaim reports whether the scheduler may be waiting for that claim. With a class that waits for
// its first consumer, a claim is Pending for as long as anything else keeps the pod from a node. If the
// scheduler has given no reason, it may be waiting for the provisioner.
func mayWaitForClaim(pod *corev1.Pod, claim string) bool {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse {
			return strings.Contains(c.Message, strconv.Quote(claim)) || unprovisioned.MatchString(c.Message)
		}
	}
	return true
}

// unprovisioned matches the messages of the scheduler's plugin VolumeBinding about a claim without a volume.
// They do not name the claim.
var unprovisioned = regexp.MustCompile(
	`unbound immediate PersistentVolumeClaims|didn't find available persistent volumes|binding volumes`)

// strandedClaim returns advice for a pod that may be waiting for its volume's node, and "" otherwise.
// That node still exists, or the operator may not look it up.
func strandedClaim(o *plan.Observed) string {
	if !o.Unscheduled() || o.TauDaemon.Status.Ledger == nil {
		return ""
	}
	return ". If the node with the ledger's volume is gone for good, delete that node. If the pod still does not " +
		"start, run kubectl tau recover " + o.TauDaemon.Name
}
