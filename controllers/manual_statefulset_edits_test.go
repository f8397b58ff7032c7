package controllers

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

func TestKubectlScaleAndRolloutRestartGetOneEventWithTheRightCommand(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	pod := w.running(nil)
	expect := func(scales, restarts int) {
		t.Helper()
		w.settle()
		all := strings.Join(w.events(), "\n")
		if strings.Count(all, "ScaleReverted") != scales ||
			strings.Count(all, "kubectl tau pause "+agentName+" -n "+w.ns+".") != scales ||
			strings.Count(all, "RestartIgnored") != restarts ||
			strings.Count(all, "kubectl tau restart "+agentName) != restarts {
			t.Errorf("expected %d Events about a scale and %d about a restart, found:\n%s", scales, restarts, all)
		}
	}

	set := w.set()
	set.Spec.Template.Annotations[annotationRestartedAt] = "2026-01-02T03:04:05Z"
	w.must(w.c.Update(w.ctx, set, client.FieldOwner("kubectl-rollout")))
	cached, err := slim(set)
	w.must(err)
	if cached.(*appsv1.StatefulSet).Spec.Template.Annotations[annotationRestartedAt] == "" {
		t.Error("expected the cache to keep the annotation of the restart, found none")
	}
	expect(0, 1)

	w.must(w.c.SubResource("scale").Update(w.ctx, w.set(), client.WithSubResourceBody(&autoscalingv1.Scale{})))
	expect(1, 0)
	if now := w.pod(); *w.set().Spec.Replicas != 1 || now.UID != pod.UID || now.DeletionTimestamp != nil {
		t.Errorf("expected one replica and the same pod, found %d and %+v", *w.set().Spec.Replicas, now.ObjectMeta)
	}

	// Neither the operator's own scaling nor an annotation of the spec is a manual change.
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Suspend = true })
	expect(0, 0)
	w.endPod()
	w.edit(func(s *v1alpha1.TauDaemonSpec) {
		s.Suspend = false
		s.Pod.Annotations = map[string]string{annotationRestartedAt: "today"}
	})
	expect(0, 0)
}
