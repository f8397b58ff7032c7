package plan_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/taudaemon/taudaemon/controllers/plan"
)

type containers = []corev1.ContainerStatus

func TestPodMessageNamesTheContainerOrLimitThatFails(t *testing.T) {
	waits := waitingFor("taud", "PodInitializing")
	done := ended("vault", 0, "Completed", "")
	done.Ready = true
	for _, c := range []struct {
		own    corev1.ContainerStatus
		init   containers
		memory string
		want   string
	}{
		{waits, containers{running("vault")}, "1Gi", "is still running; see kubectl logs -n ns p -c vault"},
		{waits, containers{running("mesh"), ended("vault", 3, "Error", ""), waitingFor("next", "PodInitializing")},
			"1Gi", "exited with code 3; see kubectl logs -n ns p -c vault"},
		{waits, containers{waitingFor("vault", "ErrImagePull")}, "1Gi",
			"can't start (ErrImagePull); see kubectl describe pod -n ns p"},
		{waits, containers{running("mesh"), done}, "1Gi", "container taud is waiting: PodInitializing"},
		{waits, containers{waitingFor("vault", "PodInitializing")}, "1Gi", "taud is waiting: PodInitializing"},
		{ended("taud", 1, "Error", "no key"), containers{running("mesh")}, "1Gi", "taud exited with code 1 (no key)"},
		{ended("taud", 128, "StartError", "stopped"), nil, "5Mi",
			"its limit of 5Mi (StartError); raise spec.pod.resources.limits.memory"},
		{waits, nil, "128m", "its limit of 128m (not started); raise spec.pod.resources.limits.memory"},
		{ended("taud", 128, "StartError", "no such file"), nil, "16Mi", "exited with code 128 (no such file)"},
		{ended("taud", 137, "OOMKilled", ""), nil, "0", "exited with code 137 (OOMKilled)"},
		{ended("strategy", 137, "OOMKilled", ""), nil, "512Mi",
			"its limit of 512Mi (OOMKilled); raise spec.strategy.program.resources.limits.memory"},
	} {
		pod := &corev1.Pod{}
		pod.Namespace = "ns"
		pod.Name = "p"
		pod.Spec.Containers = []corev1.Container{{Name: "sidecar"}, {Name: c.own.Name}}
		pod.Spec.Containers[1].Resources.Limits = corev1.ResourceList{"memory": resource.MustParse(c.memory)}
		pod.Status.InitContainerStatuses = c.init
		pod.Status.ContainerStatuses = containers{waitingFor("sidecar", "CrashLoopBackOff"), c.own}
		if got := plan.PodFailure(plan.SlimPod(pod)); !strings.HasSuffix(got, c.want) {
			t.Errorf("want the ending %q, got %q", c.want, got)
		}
	}
}

// After a restart of the kubelet, the readiness probe may never pass on a single-threaded strategy.
func TestOnlyAStrategyIsReadyOnceItHasStarted(t *testing.T) {
	for _, c := range []struct {
		container     string
		started, want bool
	}{
		{"strategy", true, true},
		{"strategy", false, false},
		{"taud", true, false},
	} {
		pod := &corev1.Pod{}
		pod.Status.ContainerStatuses = containers{{Name: c.container, Started: &c.started}}
		if got := plan.Container(plan.SlimPod(pod)).Ready; got != c.want {
			t.Errorf("%s, started: %t: want ready: %t, got %t", c.container, c.started, c.want, got)
		}
	}
}

func TestTrialWithInjectedContainers(t *testing.T) {
	waits := waitingFor("taud", "PodInitializing")
	for name, c := range map[string]struct {
		own   corev1.ContainerStatus
		init  containers
		phase corev1.PodPhase
		want  string
	}{
		"a sidecar fails the pod": {ended("taud", 0, "Completed", ""), nil, corev1.PodFailed, "new"},
		"an init container runs":  {waits, containers{running("vault")}, corev1.PodPending, "old OnTrial"},
		"an init container has no image": {
			waits, containers{waitingFor("vault", "ErrImagePull")}, corev1.PodPending, "old TrialFailed",
		},
	} {
		o := observeChange(t, editPlacement)
		onTrial(c.own, time.Second)(o)
		o.TrialPods[0].Status.Phase = c.phase
		o.TrialPods[0].Status.InitContainerStatuses = c.init
		if got := trialOutcome(o); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: want %q, got %q", name, c.want, got)
		}
	}
}
