package controllers

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

func withRule(when string) func(*v1alpha1.TauDaemonSpec) {
	return func(s *v1alpha1.TauDaemonSpec) {
		s.Risk.Rules = []v1alpha1.Rule{
			{Name: "two-losses", When: when, For: "1h", Prove: []string{"is ignored"}},
		}
	}
}

func TestRefusedRuleNeverReachesAPod(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	pod := w.running(withRule("lost and count(lost, since(won)) >= 2"))
	w.edit(withRule("count(lost, since(won)) >= 2"))
	w.settle()
	w.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonInvalidConfig)
	const want = `spec.risk.rules[0].when: two-losses: it blocks buys forever`
	for _, found := range []string{w.condition(v1alpha1.ConditionStalled).Message, strings.Join(w.events(), "\n")} {
		if !strings.Contains(found, want) {
			t.Errorf("expected %q, found %q", want, found)
		}
	}
	if got := w.pod(); got.UID != pod.UID || got.DeletionTimestamp != nil {
		t.Error("expected the same pod, found it replaced")
	}
	w.edit(withRule("lost and count(lost, since(won)) >= 3"))
	w.settle()
	w.expectNo(v1alpha1.ConditionStalled)
}

func TestRulesMustFitTheLedgerBesideTheSpecs(t *testing.T) {
	var td v1alpha1.TauDaemon
	withRule("lost and count(lost, since(won)) >= 2")(&td.Spec)
	large := plan.UserSpecs{Set: map[string]string{"kernel.tau": strings.Repeat("#", 45_000)}}
	err := proveRules(&td, large, &plan.Memory{})
	if err == nil || !strings.Contains(err.Error(), "at most 45056 bytes") {
		t.Errorf("expected an error about the size, found %v", err)
	}
}

func TestSameRulesAreProvenOnce(t *testing.T) {
	var td v1alpha1.TauDaemon
	var m plan.Memory
	withRule("lots")(&td.Spec)
	first := proveRules(&td, plan.UserSpecs{}, &m)
	second := proveRules(&td, plan.UserSpecs{}, &m)
	if first == nil || first != second { //nolint:errorlint // another proof would make another error
		t.Errorf("expected the same error twice, found %v and %v", first, second)
	}
}
