package status

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// This file holds the states, the messages and the Event of an agent that is suspended or deleted. The
// rules are in plan/suspend_delete.go.

func deleting(v view) (string, string, bool) {
	return v1alpha1.ReasonDeleting,
		"the agent is being deleted. The volume with its ledger is kept, unless this is a Paper agent whose " +
			"spec.ledger.volume.onDelete is Delete", v.p.ReleaseFinalizer && v.done.Rejected == nil
}

func suspended(v view) (string, string, bool) {
	message := "the agent is stopped " + v.o.Stop.Why
	if !desired.LostLedger(v.o.TauDaemon, v.o.Claim) {
		message += ". The volume with its ledger is kept"
	}
	return v1alpha1.ReasonSuspended, message, v.o.Stop.Why != "" && v.p.Replicas == 0
}

// stopWaits: the agent is suspended or deleted, and may still hold a position. The message names that
// position, and the way out.
func stopWaits(v view) (reason, message string, is bool) {
	if v.p.Holds == "" || v.p.ReleaseFinalizer {
		return "", "", false
	}
	name := v.o.TauDaemon.Name
	waits := "the suspension waits, because " + v.p.Holds
	if v.deleted() {
		waits = "the deletion waits, because " + v.p.Holds
	}
	sell := "To sell now, run kubectl tau flatten " + name
	keep := fmt.Sprintf("To keep the coins without a stop-loss, run kubectl tau flatten %s --keep-coins", name)
	switch r := v.o.ReportState.Current(); {
	case v.p.Replicas == 0:
		return v1alpha1.ReasonPositionUnguarded, stoppedMessage(v, sell+". "+keep), true
	case r == nil || r.Phase != v1alpha1.PhaseRunning:
		return plan.ReasonWaitingForDaemon, fmt.Sprintf("%s. No daemon is known to guard the position now, and "+
			"kubectl tau status %s shows why. These commands need a daemon. %s. %s. %s",
			waits, name, sell, keep, withoutDaemon(v)), true
	case v.p.Holds == plan.Unconfirmed:
		return plan.ReasonConfirmingFlat, waits, true
	case v.o.Stop.Flatten:
		return plan.ReasonFlattening, waits + ". The agent is selling, because spec.onStop is Flatten. " + keep, true
	}
	return plan.ReasonHoldsPosition, fmt.Sprintf("%s. The agent buys nothing, and guards the position until it is "+
		"sold. %s. %s", waits, sell, keep), true
}

// stoppedMessage describes an agent that may hold a position, and has no pod.
func stoppedMessage(v view, commands string) string {
	start := "Set spec.suspend to false, so that the daemon starts again"
	if !v.o.TauDaemon.Spec.Suspend {
		start = "Correct the cause that the condition Stalled names, so that the daemon starts again"
	}
	if !v.deleted() {
		return fmt.Sprintf("the agent is stopped, and no daemon guards its position. For now, %s. %s. %s",
			v.p.Holds, start, commands)
	}
	return fmt.Sprintf("the deletion waits, because %s. The agent is stopped, and no daemon guards the position. "+
		"%s. %s. %s", v.p.Holds, start, commands, withoutDaemon(v))
}

// withoutDaemon returns the way out that needs no daemon.
func withoutDaemon(v view) string {
	td := v.o.TauDaemon
	if !v.deleted() {
		return "To stop the pod for a repair, run kubectl tau halt " + td.Name
	}
	return fmt.Sprintf("If the daemon can never run again, sell any coins and cancel any stop order yourself, and "+
		`then run kubectl patch taudaemon %s -n %s --type=merge -p '{"metadata":{"finalizers":null}}'`,
		td.Name, td.Namespace)
}

func (v view) deleted() bool { return !v.o.TauDaemon.DeletionTimestamp.IsZero() }

// stoppedHolder: a Live agent is stopped, and no daemon has confirmed that it is flat.
func stoppedHolder(v view) (string, string, bool) {
	reason, message, _ := stopWaits(v)
	return reason, message, reason == v1alpha1.ReasonPositionUnguarded
}

func deletedHolder(v view) (string, string, bool) {
	reason, message, is := stopWaits(v)
	return reason, message, is && v.deleted()
}

// stopsSoon: a suspension waits for nothing but a sale or a report that is already under way.
func stopsSoon(v view) (string, string, bool) {
	reason, message, is := stopWaits(v)
	return reason, message, is && reason != plan.ReasonHoldsPosition
}

// stopDelayed returns the condition StopDelayed, or nil. Ready may have a more urgent reason, such as a
// failover, so the wait has a condition of its own.
func stopDelayed(v view) []metav1.Condition {
	reason, message, is := stopWaits(v)
	if rejected := v.done.Rejected; rejected != nil && v.p.ReleaseFinalizer {
		reason = rejected.Reason
		message = fmt.Sprintf("the deletion waits, because the Kubernetes API server rejects one of the operator's "+
			"last writes (%s). The agent has no position to guard, and goes once you allow that write",
			rejected.Message)
		is = true
	}
	if !is {
		return nil
	}
	return []metav1.Condition{{
		Type: v1alpha1.ConditionStopDelayed, Status: metav1.ConditionTrue, Reason: reason, Message: message,
	}}
}

// stopDelayedEvent returns the Event for a wait that has begun, has another reason, or has seen an edit or
// a deletion. The second that a flat agent takes to confirm is worth none.
func stopDelayedEvent(before, after *v1alpha1.TauDaemonStatus) (Event, bool) {
	was := meta.FindStatusCondition(before.Conditions, v1alpha1.ConditionStopDelayed)
	is := meta.FindStatusCondition(after.Conditions, v1alpha1.ConditionStopDelayed)
	switch {
	case is == nil || is.Reason == plan.ReasonConfirmingFlat:
		return Event{}, false
	case was != nil && was.Reason == is.Reason && was.ObservedGeneration == is.ObservedGeneration:
		return Event{}, false
	}
	return Event{warning, EventStopDelayed, "Stop", capitalized(is.Message)}, true
}
