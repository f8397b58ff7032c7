package controllers

import (
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
)

func TestEditOfStatusByAnotherNeitherRollsThePodNorStays(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	pod := w.running(nil)
	td := w.resource()
	td.Status.Daemon.Image = "wishful"
	w.must(w.c.Status().Update(w.ctx, td))
	if wrote := w.pass(); !slices.Equal(wrote, []string{"patch status TauDaemon"}) {
		t.Errorf("expected one status write, found %v", wrote)
	}
	if got := w.pod(); got.UID != pod.UID || got.DeletionTimestamp != nil {
		t.Error("expected the same pod, found it rolled")
	}
	if s := w.resource().Status; s.Daemon.Image == "wishful" {
		t.Errorf("expected the image of the pod, found %s", s.Daemon.Image)
	}
}

func TestChangedEconomicsRollThePodExactlyOnce(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	old := w.running(nil)
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Economics.FeeBpsBuy = ptr.To(int32(0)) })
	var deletes int
	for range 5 {
		for _, wrote := range w.pass() {
			if wrote == "delete Pod" {
				deletes++
			}
		}
	}
	// There is no kubelet, so the pod keeps terminating.
	if pod := w.pod(); deletes != 2 || pod.DeletionTimestamp == nil || *pod.DeletionGracePeriodSeconds != 60 {
		t.Errorf("expected the trial pod to be deleted, and the old pod gracefully; found %d and deletion %v",
			deletes, pod.DeletionTimestamp)
	}
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonRolling)

	w.endPod()
	w.settle()
	pod := w.startPod()
	if pod.UID == old.UID ||
		pod.Annotations[desired.AnnotationTemplateDigest] == old.Annotations[desired.AnnotationTemplateDigest] {
		t.Error("expected a new pod of a new template, found the old")
	}
	report := w.goodReport(pod)
	report.Epoch = 2
	w.report(report)
	w.settle()
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady)
	if got := w.pod(); got.UID != pod.UID || got.DeletionTimestamp != nil {
		t.Error("expected the new pod to stay, found it rolled again")
	}
	if configs := w.configMaps(); len(configs) != 1 || configs[w.configMap()].Name == "" {
		t.Errorf("expected the old ConfigMap to be pruned, found %d", len(configs))
	}
	if got := strings.Count(strings.Join(w.events(), "\n"), "Rolled"); got != 1 {
		t.Errorf("expected one Event Rolled, found %d", got)
	}
}

func TestRolloutIgnoresLiveSettings(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		change func(*v1alpha1.TauDaemonSpec)
		want   []string
	}{
		"logLevel": {func(s *v1alpha1.TauDaemonSpec) { s.LogLevel = "debug" },
			[]string{"apply Lease", "apply Role", "apply StatefulSet", "patch status TauDaemon"}},
		"onStop": {func(s *v1alpha1.TauDaemonSpec) { s.OnStop = v1alpha1.StopFlatten },
			[]string{"patch TauDaemon", "apply Lease", "apply Role", "apply StatefulSet", "patch status TauDaemon"}},
		"onDelete": {func(s *v1alpha1.TauDaemonSpec) { s.Ledger.Volume.OnDelete = v1alpha1.VolumeDelete },
			[]string{
				"apply Lease", "apply Role", "apply StatefulSet", "apply PersistentVolumeClaim",
				"patch status TauDaemon",
			}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			pod := w.running(nil)
			w.edit(test.change)
			if wrote := w.pass(); !slices.Equal(wrote, test.want) {
				t.Errorf("expected %v, found %v", test.want, wrote)
			}
			w.settle()
			if got := w.pod(); got.UID != pod.UID || got.DeletionTimestamp != nil {
				t.Error("expected the same pod, found it rolled")
			}
		})
	}
}
