package plan

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// This file holds all the rules for a planned eviction. Kubernetes notifies nobody of a refused
// eviction, so the operator infers it from the node: an eviction is pending while the pod's node is
// cordoned, or has the taint of an autoscaler that is removing it.
//
//	onEviction.action   PodDisruptionBudget               while an eviction is pending
//	Keep                never                             nothing changes
//	Flatten             while a position is held          no buy, and the position is sold
//	WaitUntilFlat       while a position is held          no buy
//	absent, on paper    as Keep
//	absent, Live        as Flatten, unless an exchange    no buy, and the position is sold unless
//	                    stop is working                   an exchange stop is working
//
// The budget ends after onEviction.timeout. An operator that can't read nodes could never end it,
// so it creates none.

// DefaultEvictionTimeout applies without spec.onEviction.timeout.
const DefaultEvictionTimeout = 10 * time.Minute

// Reasons of the EvictionPending condition, in addition to ReasonFlattening and v1alpha1.ReasonFlat.
const (
	// ReasonBudgetInPlace: no eviction is pending, and one would be blocked.
	ReasonBudgetInPlace = "BudgetInPlace"
	// ReasonBudgetFailed: the PodDisruptionBudget could not be created or deleted.
	ReasonBudgetFailed = "BudgetFailed"
	// ReasonNodesNotVisible: the operator can't read nodes, so it blocks no eviction.
	ReasonNodesNotVisible = "NodesNotVisible"
	// ReasonWaitingUntilFlat: the eviction waits until the position is sold.
	ReasonWaitingUntilFlat = "WaitingUntilFlat"
	// ReasonExchangeStopWorking: the eviction may proceed, because the exchange guards the position.
	ReasonExchangeStopWorking = "ExchangeStopWorking"
	// ReasonPositionKept: the eviction may proceed, although the agent is not known to be flat.
	ReasonPositionKept = "PositionKept"
)

// Node is what the operator knows about the node of the agent's pod.
type Node struct {
	// Hidden: the operator can't read nodes.
	Hidden bool
	// Draining is the result of Draining.
	Draining string
}

// Eviction is the part of a Plan about evictions.
type Eviction struct {
	// Budget: a PodDisruptionBudget must exist.
	Budget bool
	// Left is the time until the budget ends, or 0 if no timeout runs.
	Left time.Duration
	// Status, Reason and Message are those of the EvictionPending condition. Status is "" if the
	// condition is absent.
	Status          metav1.ConditionStatus
	Reason, Message string
}

// Draining returns why pods are about to be evicted from the node, such as "is cordoned", or "".
func Draining(node *corev1.Node) string {
	for _, taint := range node.Spec.Taints {
		if taint.Key == "ToBeDeletedByClusterAutoscaler" || taint.Key == "karpenter.sh/disrupted" {
			return "has the taint " + taint.Key
		}
	}
	if node.Spec.Unschedulable {
		return "is cordoned"
	}
	return ""
}

// MindsEviction reports whether the agent has a pod whose eviction may be blocked or prepared.
func (o *Observed) MindsEviction() bool {
	action := o.TauDaemon.Spec.OnEviction.Action
	return o.Pod != nil && o.Pod.Spec.NodeName != "" && action != v1alpha1.EvictionKeep && (action != "" || o.mode() == v1alpha1.ModeLive)
}

// decideEviction sets p.Eviction, and adds the commands that prepare a pending eviction.
func decideEviction(o *Observed, p *Plan) {
	if !o.MindsEviction() {
		return
	}
	spec, r, e := o.TauDaemon.Spec.OnEviction, o.ReportState.Current(), &p.Eviction
	// A sale that has begun is not called off by a stop order that is placed between its attempts.
	protected := spec.Action == "" && r != nil && r.ExchangeStop.Working() && !r.Draining
	// Blocking the eviction of a daemon that does not tick would protect nothing.
	guards := o.Pod.DeletionTimestamp.IsZero() && (r == nil || r.Phase == v1alpha1.PhaseRunning) && p.Commands.Halt == ""
	mayHold := o.MayHold()
	if o.Node.Draining == "" {
		switch holds := mayHold != "" && (r == nil || !holdsNothing(r)); {
		case !holds || protected || !guards:
		case o.Node.Hidden:
			e.Status, e.Reason = metav1.ConditionUnknown, ReasonNodesNotVisible
			e.Message = "a namespace-scoped operator can't see a drain, so an eviction keeps the position: flatten the agent before a drain"
		default:
			e.Budget, e.Status, e.Reason = true, metav1.ConditionFalse, ReasonBudgetInPlace
			e.Message = "a PodDisruptionBudget blocks evictions while a position is held"
		}
		return
	}

	p.Commands.ReduceOnly = true
	// By default, a daemon that is between two reports is not ordered to sell: its stop may be working.
	sells := spec.Action == v1alpha1.EvictionFlatten || spec.Action == "" && !protected && r != nil && (r.Draining || !holdsNothing(r))
	p.Commands.Flatten = p.Commands.Flatten || sells
	timeout := DefaultEvictionTimeout
	if spec.Timeout != "" {
		timeout = spec.Timeout.Value()
	}
	end := o.pendingSince().Add(timeout)
	var outcome string
	switch {
	case mayHold == "":
		e.Reason, outcome = v1alpha1.ReasonFlat, "may proceed, because the agent is flat"
	case protected:
		e.Reason, outcome = ReasonExchangeStopWorking, "may proceed, because "+r.ExchangeStop.String()
	case !guards:
		e.Reason, outcome = ReasonPositionKept, "is not blocked, because the daemon is halted or stopping: "+mayHold
	case !o.Now.Before(end):
		e.Reason, outcome = ReasonPositionKept, fmt.Sprintf("is no longer blocked after %s: %s", timeout, mayHold)
	default:
		e.Budget, e.Left, e.Reason = true, end.Sub(o.Now), ReasonWaitingUntilFlat
		if sells {
			e.Reason = ReasonFlattening
		}
		outcome = fmt.Sprintf("is blocked until the agent is flat, or until %s: %s", end.UTC().Format(time.RFC3339), mayHold)
	}
	e.Status = metav1.ConditionTrue
	e.Message = fmt.Sprintf("node %s %s, so nothing is bought. The eviction %s", o.Pod.Spec.NodeName, o.Node.Draining, outcome)
}

// pendingSince returns when the eviction became pending. It is stored in status, so a restart of
// the operator does not extend the timeout.
func (o *Observed) pendingSince() time.Time {
	if c := meta.FindStatusCondition(o.TauDaemon.Status.Conditions, v1alpha1.ConditionEvictionPending); c != nil && c.Status == metav1.ConditionTrue {
		return c.LastTransitionTime.Time
	}
	return o.Now.Truncate(time.Second)
}
