package controllers

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
)

func team(name string) func(*v1alpha1.TauDaemonSpec) {
	return func(s *v1alpha1.TauDaemonSpec) { s.Pod.Labels = map[string]string{"team": name} }
}

// expectTeam checks the administrator's labels on every child except pods, and returns their kinds.
func (w *world) expectTeam(when, want string) []string {
	w.t.Helper()
	kinds := map[string]bool{}
	for version, names := range map[string]string{
		"v1":                           "ConfigMap PersistentVolumeClaim Service ServiceAccount",
		"apps/v1":                      "StatefulSet",
		"batch/v1":                     "Job",
		"coordination.k8s.io/v1":       "Lease",
		"networking.k8s.io/v1":         "NetworkPolicy",
		"rbac.authorization.k8s.io/v1": "Role RoleBinding",
	} {
		for kind := range strings.FieldsSeq(names) {
			list := &metav1.PartialObjectMetadataList{TypeMeta: metav1.TypeMeta{APIVersion: version, Kind: kind}}
			w.must(w.c.List(w.ctx, list, client.InNamespace(w.ns), client.HasLabels{desired.LabelName}))
			for _, child := range list.Items {
				kinds[kind] = true
				if child.Labels["team"] != want || child.Labels["cost"] != "7" {
					w.t.Errorf("%s, %s %s: want team=%s and cost=7, got %v", when, kind, child.Name, want, child.Labels)
				}
			}
		}
	}
	return slices.Sorted(maps.Keys(kinds))
}

func TestAdministratorsLabelsAreOnEveryChildAndInNoSelector(t *testing.T) {
	t.Parallel()
	w := withEditedKernel(t)
	w.r.Settings.PodLabels = desired.PodLabels{"team", "cost=7"}
	w.r.Allowed.PodLabels = []string{"team"}
	w.create(func(s *v1alpha1.TauDaemonSpec) {
		team("a")(s)
		withMySpecs(s)
	})
	w.settle()
	want := strings.Fields(
		"ConfigMap Job Lease NetworkPolicy PersistentVolumeClaim Role RoleBinding Service ServiceAccount StatefulSet")
	if diff := cmp.Diff(want, w.expectTeam("created", "a")); diff != "" {
		t.Error(diff)
	}
	selector := map[string]string{desired.LabelName: agentName}
	if diff := cmp.Diff(selector, w.set().Spec.Selector.MatchLabels); diff != "" {
		t.Error(diff)
	}
}

func TestAdministratorsLabelsFollowOnlyAnAppliedEdit(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.r.Settings.PodLabels = desired.PodLabels{"team", "cost=7"}
	w.r.Allowed.PodLabels = []string{"team=a", "team=b", "team=not a label"}
	w.running(team("a"))
	w.holdsTrials = true
	for when, edit := range map[string]func(*v1alpha1.TauDaemonSpec){
		"deleted":     func(s *v1alpha1.TauDaemonSpec) { s.Pod.Labels = nil },
		"invalid":     team("not a label"),
		"not allowed": team("c"),
		"on trial":    team("b"),
	} {
		w.edit(edit)
		w.settle()
		w.expectTeam(when, "a")
	}
	w.holdsTrials = false
	w.edit(team("b"))
	w.settle()
	w.expectTeam("applied", "b")
}
