package status

import (
	"fmt"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
	"github.com/taudaemon/taudaemon/hack/test/harness/plain"
)

func strategyRuns(since time.Duration, ready bool) func(*scene) {
	return func(s *scene) {
		running := &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(s.Now.Add(-since))}
		strategyIs(corev1.ContainerStatus{State: corev1.ContainerState{Running: running}, Ready: ready})(s)
	}
}

func TestReadyCoversTheStrategysPod(t *testing.T) {
	type changes = []func(*scene)
	const (
		up       = "Running True True Allowed"
		starting = "Pending False True WaitingForStrategy"
		down     = "Stalled False False StrategyDown"
	)
	backOff := strategyWaits("CrashLoopBackOff")
	creating := strategyWaits("ContainerCreating")
	exit := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "OOMKilled"}}
	crashed := func(s *scene) { s.Strategy.Pod.Status.ContainerStatuses[0].LastTerminationState = exit }
	old := func(s *scene) {
		s.Strategy.StatefulSet = &appsv1.StatefulSet{}
		s.Reporting = true
		s.Now = s.Now.Add(plan.LongestFailure)
	}
	lacks := func(kind corev1.PodConditionType) func(*scene) {
		return func(s *scene) {
			status := &s.Strategy.Pod.Status
			status.Conditions = []corev1.PodCondition{{Type: kind, Status: corev1.ConditionFalse, Message: "no node"}}
			*status = plan.SlimPod(s.Strategy.Pod).Status
		}
	}
	for _, c := range []struct {
		name  string
		given changes
		// want has the state, Ready, Healthy and the column BUYS.
		want, words string
	}{
		{"serving", changes{strategyRuns(0, true)}, up, "agent is running"},
		{"no pod", changes{creating, func(s *scene) { s.Strategy.Pod = nil }}, starting, "not been created"},
		{"no node", changes{creating, lacks(corev1.PodScheduled)}, starting, "not scheduled (no node)"},
		{"loading", changes{strategyRuns(time.Minute, false)}, starting, "not listening"},
		{"never listens", changes{strategyRuns(time.Minute, false), old}, down, "not listening"},
		{"no ConfigMap", changes{creating, old}, down, "kubectl describe pod"},
		{"no image", changes{strategyWaits("ErrImagePull")}, down, "ErrImagePull"},
		{"first crash", changes{strategyIs(corev1.ContainerStatus{State: exit})}, down, "code 137 (OOMKilled)"},
		{"backing off", changes{backOff, crashed}, down, "code 137"},
		{"restarted", changes{strategyRuns(0, false), crashed}, down, "code 137"},
		{"listening between crashes", changes{strategyRuns(59*time.Second, true), crashed}, down, "code 137"},
		{"silent after a crash", changes{strategyRuns(time.Minute, false), crashed}, down, "code 137"},
		{"recovered", changes{strategyRuns(time.Minute, true), crashed, old}, up, "agent is running"},
		{"dead node", changes{strategyRuns(0, true), old, lacks(corev1.PodReady)}, down, "not ready"},
		{"quarantined too", changes{backOff, unhealthy, func(s *scene) { s.Report.Blocks = inQuarantine }}, down, ""},
		{"no prices either", changes{backOff, func(s *scene) { s.Report.OracleFresh = false }}, down, ""},
		{"fixed", changes{backOff, func(s *scene) { s.Strategy.Pod.Annotations = nil }}, starting, "being replaced"},
		// The alert for an unguarded position depends on Healthy being Unknown.
		{"no daemon either", changes{backOff, func(s *scene) { s.Now = s.Now.Add(time.Hour) }},
			"Unknown Unknown Unknown StaleReport", ""},
	} {
		s := plantest.New(t)
		for _, change := range c.given {
			change(s)
		}
		o := s.Observed()
		status := Compute(o, plan.Decide(o), Result{})
		ready := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionReady)
		plain.Check(t, ready.Message)
		got := fmt.Sprintf("%s %s %s %s", status.State, ready.Status,
			meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionHealthy).Status,
			meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionCanBuy).Reason)
		if got != c.want || !strings.Contains(ready.Message, c.words) {
			t.Errorf("%s: want %q with %q, got %q with %q", c.name, c.want, c.words, got, ready.Message)
		}
	}
}

func TestFailedStrategyHoldsNoRolloutSlot(t *testing.T) {
	s := plantest.New(t)
	strategyWaits("CrashLoopBackOff")(s)
	s.TD.Status.Rollout.Phase = v1alpha1.RolloutUpdating
	o := s.Observed()
	status := Compute(o, plan.Decide(o), Result{})
	c := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionUpToDate)
	if status.State != v1alpha1.StateStalled || status.Rollout.Phase != "" {
		t.Errorf("want Stalled with a finished update, got %s with %+v", status.State, c)
	}
}
