package status

import (
	"cmp"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// This file holds the rules for the pod of spec.strategy.program. They read the pod and not the
// report, so they don't wait for a tick. They affect neither the daemon nor its rollout.

// noSignals begins each message about the strategy's pod.
const noSignals = "the agent gets no trading signals, because its strategy's "

// strategyDown: the strategy's pod has failed, can't be created, or has not become ready in time.
func strategyDown(v view) (string, string, bool) {
	problem, failed := strategyProblem(v)
	return v1alpha1.ReasonStrategyDown, noSignals + problem, failed
}

// strategyStarting: the strategy's pod is not ready yet.
func strategyStarting(v view) (string, string, bool) {
	problem, failed := strategyProblem(v)
	return v1alpha1.ReasonWaitingForStrategy, noSignals + problem,
		problem != "" && !failed
}

// strategyProblem returns why the strategy's pod is not ready, and whether it has failed. It returns
// "" if the pod is ready, or if the running daemon needs none.
func strategyProblem(v view) (problem string, failed bool) {
	o := v.o
	pod := o.Strategy.Pod
	outage := &o.Memory.Strategy
	runsWanted := o.Wanted != nil && o.PodDigest() == o.Wanted.Template.Digest
	switch {
	case !runsWanted && o.Strategy.StatefulSet == nil, runsWanted && !desired.HasStrategyPod(o.TauDaemon):
		return "", false
	case v.done.StrategyRejected != "":
		return "pod is rejected by the API server (" + v.done.StrategyRejected + ")", true
	case outage.Stalled && outage.Loop() != "":
		return outage.Loop(), true
	case pod == nil:
		return "pod has not been created yet", outage.Stalled
	case !pod.DeletionTimestamp.IsZero():
		return "pod " + pod.Name + " is terminating", false
	case runsWanted && pod.Annotations[desired.AnnotationTemplateDigest] != o.PodDigest():
		return "pod " + pod.Name + " is being replaced", false // its crashes say nothing about the edit
	}
	return strategyPodProblem(pod, o.Now, outage.Stalled)
}

// strategyPodProblem is strategyProblem for a pod that is not being replaced. It omits the
// termination message, because the untrusted strategy writes that.
func strategyPodProblem(pod *corev1.Pod, now time.Time, overdue bool) (problem string, failed bool) {
	c := plan.Container(pod)
	serve := "It must keep serving HTTP on $HOST:$PORT. See kubectl logs " + pod.Name
	describe := "See kubectl describe pod " + pod.Name
	crash := cmp.Or(c.State.Terminated, c.LastTerminationState.Terminated)
	// A container that listens and then crashes would otherwise be ready between its crashes.
	recovered := c.Ready && c.State.Running != nil && now.Sub(c.State.Running.StartedAt.Time) >= plan.Recovery
	unscheduled := unmet(pod, corev1.PodScheduled)
	switch {
	case plan.InitFailure(pod) != "":
		return plan.InitFailure(pod), overdue
	case plan.MemoryFailure(pod) != "" && !recovered:
		return plan.MemoryFailure(pod), crash != nil || overdue
	case crash != nil && !recovered:
		return fmt.Sprintf("container exited with code %d (%s). %s", crash.ExitCode, crash.Reason, serve), true
	case plan.Stuck(c.State.Waiting):
		return fmt.Sprintf("container can't start (%s). %s", c.State.Waiting.Reason, describe), true
	case unscheduled != nil:
		return "pod is not scheduled (" + unscheduled.Message + ")", overdue
	case c.State.Running != nil && !c.Ready:
		return "container is not listening. " + serve, overdue
	case !c.Ready, unmet(pod, corev1.PodReady) != nil: // on a dead node, only the condition changes
		return "pod is not ready. " + describe, overdue
	}
	return "", false
}

// unmet returns the pod's condition of that type unless it is True or absent.
func unmet(pod *corev1.Pod, kind corev1.PodConditionType) *corev1.PodCondition {
	for _, c := range pod.Status.Conditions {
		if c.Type == kind && c.Status != corev1.ConditionTrue {
			return &c
		}
	}
	return nil
}
