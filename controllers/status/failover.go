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
		return plan.ReasonFailoverLimit, fmt.Sprintf("%s. It gets no standby, because failovers have left %d volumes "+
			"within a day. Find the cause, and then run: %s", silentDaemon(v.o), plan.KeptPerDay, deleteKept(v)), true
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
	text := "the daemon on node " + o.Node() + " is silent"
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
	case plan.PodFailure(standby.Pod) != "":
		return "does not run yet: " + plan.PodFailure(standby.Pod)
	case r != nil && r.Phase == v1alpha1.PhaseHalted:
		return "is halted" + haltCause(r)
	}
	return "has started, and reports once it has restored the ledger and the old daemon can no longer trade"
}

// nodeUnreachable: the pod's node is dead or cut off, and no standby will come.
func nodeUnreachable(v view) (string, string, bool) {
	o := v.o
	if !o.Stranded(o.Pod) || o.ReportState.Current() != nil || o.MayFailOver() && v.p.Replicas > 0 {
		return "", "", false
	}
	return v1alpha1.ReasonStaleReport, fmt.Sprintf("node %[1]s does not respond. If it is off for good, run kubectl "+
		"delete node %[1]s. If the volume can't follow the pod, then run kubectl tau recover %[2]s",
		o.Node(), o.TauDaemon.Name), true
}

// volumeKept returns the condition that names the claims which failovers have left.
func volumeKept(v view) metav1.Condition {
	return metav1.Condition{
		Type:   v1alpha1.ConditionVolumeKept,
		Status: metav1.ConditionTrue,
		Reason: plan.ReasonFailedOver,
		Message: "a failover has left a volume, which may have records that the archive lacks. " +
			"When you no longer need them, run: " + deleteKept(v),
	}
}

func deleteKept(v view) string {
	words := []string{"kubectl delete pvc --wait=false -n", v.o.TauDaemon.Namespace}
	for _, n := range v.p.Failover.Kept {
		words = append(words, v.o.Others[n].Claim.Name)
	}
	return strings.Join(words, " ")
}
