package controllers

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/specs"
)

// withEmptyTerms gives the pod a node affinity of n terms, which take three bytes each.
func withEmptyTerms(n int) func(*v1alpha1.TauDaemonSpec) {
	return func(s *v1alpha1.TauDaemonSpec) {
		s.Pod.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{
				NodeSelectorTerms: make([]corev1.NodeSelectorTerm, n),
			},
		}}
	}
}

func repelAllNamespaces(s *v1alpha1.TauDaemonSpec) {
	s.Pod.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{{
			TopologyKey:       corev1.LabelOSStable,
			NamespaceSelector: &metav1.LabelSelector{},
			LabelSelector:     &metav1.LabelSelector{},
		}},
	}}
}

func TestHostileEditReachesNoPodAndTheAgentKeepsGuarding(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		edit            func(*v1alpha1.TauDaemonSpec)
		reason, message string
	}{
		"anti-affinity": {repelAllNamespaces, plan.ReasonNotAllowed, "the pods of other namespaces"},
		"a large pod":   {withEmptyTerms(2000), v1alpha1.ReasonInvalidConfig, "spec.pod is too large"},
		"a large strategy": {func(s *v1alpha1.TauDaemonSpec) {
			s.Strategy.Program.Command = []string{strings.Repeat("a", 128<<10)}
		}, v1alpha1.ReasonInvalidConfig, "spec.strategy is too large"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.holding(withModel("registry.test/model:1"))
			before := w.set().Spec
			w.writes.take()
			w.edit(c.edit)
			w.restartOperator()
			if wrote := w.pass(); slices.Contains(wrote, "create Pod") {
				t.Errorf("expected no trial pod, found the writes %v", wrote)
			}
			w.expectReplaced("after the edit", false)
			w.expectStrategy("after the edit", "registry.test/model:1", 1)
			if diff := cmp.Diff(before, w.set().Spec); diff != "" {
				t.Errorf("the StatefulSet (-before +after):\n%.2000s", diff)
			}
			w.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, c.reason)
			if got := w.condition(v1alpha1.ConditionStalled).Message; !strings.Contains(got, c.message) {
				t.Errorf("expected a message with %q, found %q", c.message, got)
			}

			w.annotate(v1alpha1.AnnotationVerb, "flatten")
			w.settle()
			if commands, _ := w.commands(); commands.Flatten || commands.Halt != "" || commands.Verb != "flatten" {
				t.Errorf("expected no halt, and no sale but the user's, found %+v", commands)
			}
		})
	}
}

func TestEveryCommandArrivesBesideOversizedAnnotations(t *testing.T) {
	want := map[string]string{}
	for _, name := range plan.CommandAnnotations {
		want[name] = "the value of " + name
	}
	var sent, received v1alpha1.TauDaemon
	sent.Annotations = maps.Clone(want)
	sent.Annotations["large"] = strings.Repeat("a", 128<<10)
	encoded, err := json.Marshal(sent)
	if err == nil {
		err = json.Unmarshal(encoded, &received)
	}
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, received.Annotations); diff != "" {
		t.Errorf("the annotations (-want +got):\n%.2000s", diff)
	}
}

func TestNewAgentThatRepelsOtherNamespacesGetsNoChild(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.create(repelAllNamespaces)
	if wrote := w.pass(); !slices.Equal(wrote, []string{"patch status TauDaemon"}) {
		t.Errorf("expected a status write only, found %v", wrote)
	}
}

func TestOnlyAnAgentWithNewRulesWaitsForAnotherProof(t *testing.T) {
	t.Parallel()
	r := &TauDaemonReconciler{}
	prove := func(spec v1alpha1.TauDaemonSpec, m *plan.Memory) <-chan error {
		done := make(chan error, 1)
		go func() {
			done <- r.proveRules(&v1alpha1.TauDaemon{Spec: spec}, plan.UserSpecs{Set: specs.Bundled()}, m)
		}()
		return done
	}
	await := func(what string, done <-chan error) {
		t.Helper()
		select {
		case <-done:
		case <-time.After(patience):
			t.Fatalf("%s: expected a result, found none after %s", what, patience)
		}
	}
	withRule := v1alpha1.TauDaemonSpec{Risk: v1alpha1.RiskSpec{Rules: []v1alpha1.Rule{{Name: "r", When: "lost"}}}}
	withFiles := v1alpha1.TauDaemonSpec{Engine: v1alpha1.EngineSpec{Specs: &v1alpha1.SpecsSource{}}}
	proven := &plan.Memory{}
	await("the first proof", prove(withRule, proven))

	r.proving.Lock()
	newRule := prove(withRule, &plan.Memory{})
	newFiles := prove(withFiles, &plan.Memory{})
	await("without rules", prove(v1alpha1.TauDaemonSpec{}, &plan.Memory{}))
	await("with proven rules", prove(withRule, proven))
	select {
	case <-newRule:
		t.Fatal("expected a new rule to wait for the other proof, found a result")
	case <-newFiles:
		t.Fatal("expected new rule files to wait for the other proof, found a result")
	case <-time.After(200 * time.Millisecond):
	}
	r.proving.Unlock()
	await("a new rule", newRule)
	await("new rule files", newFiles)
}
