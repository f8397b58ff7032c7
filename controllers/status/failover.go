package status

import (
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// This file describes a failover, and a dead node without one. plan/failover.go has the rules.

// failingOver: a standby competes for the Lease.
func failingOver(v view) (string, string, bool) {
	if v.p.Failover.Standby == 0 {
		return "", "", false
	}
	return plan.ReasonFailingOver, fmt.Sprintf("%s. The standby pod %s-0 %s", silentDaemon(v.o),
		desired.InstanceName(v.o.TauDaemon.Name, v.p.Failover.Standby), standbyProgress(v)), true
}

// failoverStuck: the agent gets no further standby, or its standby is rejected, refuses to take over or is late.
func failoverStuck(v view) (string, string, bool) {
	if v.p.Failover.Limited {
		return plan.ReasonFailoverLimit, fmt.Sprintf("%s. The operator starts no standby pod, because the agent "+
			"has already failed over %d times within a day. Find the cause. To allow failovers again, delete the "+
			"old volumes with %s", silentDaemon(v.o), plan.KeptPerDay, deleteKept(v)), true
	}
	reason, message, is := failingOver(v)
	r := v.o.ReportOf(v.o.Others[v.p.Failover.Standby].Pod)
	refuses := r != nil && r.Phase == v1alpha1.PhaseHalted && !r.Retrying
	patience := plan.LongestStart
	if plan.PodFailure(v.o.Others[v.p.Failover.Standby].Pod) != "" && v.o.Memory.Daemon.Stalled {
		patience = 0 // neither the agent's pod nor its standby can start
	}
	stuck := refuses || v.done.StandbyRejected != "" || v.o.Silence() >= patience
	return reason, message, is && !v.p.Failover.Won && stuck
}

func silentDaemon(o *plan.Observed) string {
	text := "the daemon on node " + o.Node() + " has stopped reporting"
	if failure := plan.PodFailure(o.Pod); failure != "" {
		text += ", and " + failure
	}
	return text
}

func standbyProgress(v view) string {
	standby := v.o.Others[v.p.Failover.Standby]
	switch r := v.o.ReportOf(standby.Pod); {
	case v.p.Failover.Won:
		return "is taking over"
	case v.done.StandbyRejected != "":
		return "is rejected by the API server (" + v.done.StandbyRejected + ")"
	case v.done.Err != nil && (standby.Set == nil || standby.Claim == nil):
		return "can't be created (" + v.done.Err.Error() + ")"
	case standby.Set == nil:
		return "is about to be created"
	case standby.WaitsForNode():
		return "waits for a node, because " + plan.PodFailure(standby.Pod) + ". Unless an autoscaler is adding one, " +
			"add a node or make room on one"
	case plan.PodFailure(standby.Pod) != "":
		return "does not run yet, because " + plan.PodFailure(standby.Pod)
	case r != nil && r.Phase == v1alpha1.PhaseHalted:
		return "is halted" + haltCause(r)
	}
	return "has started, and takes over once it has restored the ledger and the old daemon can no longer trade"
}

// nodeUnreachable: the pod's node is dead or cut off, and no standby will come.
func nodeUnreachable(v view) (string, string, bool) {
	o := v.o
	if !o.Stranded(o.Pod) || o.ReportState.Current() != nil || o.MayFailOver() && v.p.Replicas > 0 {
		return "", "", false
	}
	return v1alpha1.ReasonStaleReport, fmt.Sprintf("the agent's state is unknown, because its node %[1]s does not "+
		"respond. If the node is off for good, run kubectl delete node %[1]s so that the pod can start elsewhere. "+
		"If the ledger was on that node's own disk, also run kubectl tau recover %[2]s to continue on a new volume",
		o.Node(), o.TauDaemon.Name), true
}

// volumeKept returns the condition that names the claims which failovers have left.
func volumeKept(v view) metav1.Condition {
	return metav1.Condition{
		Type:   v1alpha1.ConditionVolumeKept,
		Status: metav1.ConditionTrue,
		Reason: plan.ReasonFailedOver,
		Message: "the agent has moved to a new pod and volume. Its old volume is kept, because it may hold ledger " +
			"records that were not backed up to the archive. When you no longer need those records, run " +
			deleteKept(v),
	}
}

func deleteKept(v view) string {
	words := []string{"kubectl delete pvc --wait=false -n", v.o.TauDaemon.Namespace}
	for _, n := range v.p.Failover.Kept {
		words = append(words, v.o.Others[n].Claim.Name)
	}
	return strings.Join(words, " ")
}
