package admission

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

func TestQuotaIsJudgedWithoutTheOldPod(t *testing.T) {
	limited := func(cpu string) corev1.Container {
		return corev1.Container{
			Resources: corev1.ResourceRequirements{
				Limits: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(cpu)},
			},
		}
	}
	const (
		exceeded = `pods "a" is forbidden: exceeded quota: team, requested: `
		twoCPUs  = exceeded + "limits.cpu=2,pods=1, used: limits.cpu=3,pods=4, limited: limits.cpu=3,pods=4"
	)
	sidecar := limited("1")
	sidecar.RestartPolicy = new(corev1.ContainerRestartPolicyAlways)
	for name, c := range map[string]struct {
		rejection string
		given     func(old, next *corev1.Pod)
		want      bool
	}{
		"it frees too little": {twoCPUs, func(_, _ *corev1.Pod) {}, false},
		"with its sidecar": {twoCPUs,
			func(old, _ *corev1.Pod) { old.Spec.InitContainers = []corev1.Container{sidecar} }, true},
		"a small init step": {twoCPUs,
			func(old, _ *corev1.Pod) { old.Spec.InitContainers = []corev1.Container{limited("1")} }, false},
		"a large init step": {twoCPUs,
			func(old, _ *corev1.Pod) { old.Spec.InitContainers = []corev1.Container{limited("2")} }, true},
		"its own place":   {exceeded + "pods=1, used: pods=4, limited: pods=4", func(_, _ *corev1.Pod) {}, true},
		"a lowered quota": {exceeded + "pods=1, used: pods=4, limited: pods=3", func(_, _ *corev1.Pod) {}, false},
		"it has ended": {exceeded + "pods=1, used: pods=4, limited: pods=4",
			func(old, _ *corev1.Pod) { old.Status.Phase = "Failed" }, false},
		"another class": {exceeded + "pods=1, used: pods=4, limited: pods=4",
			func(_, next *corev1.Pod) { next.Spec.PriorityClassName = "x" }, false},
		"an unreadable message": {exceeded + "pods=1, used: pods=many, limited: pods=4",
			func(_, _ *corev1.Pod) {}, false},
		"another rejection": {"failed quota: team: must specify limits.cpu", func(_, _ *corev1.Pod) {}, false},
	} {
		old := &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{limited("1")}}}
		next := &corev1.Pod{}
		c.given(old, next)
		if got := fitsWithout(c.rejection, old, next); got != c.want {
			t.Errorf("%s: want %t, got %t", name, c.want, got)
		}
	}
}
