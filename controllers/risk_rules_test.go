package controllers

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

func withRule(when string) func(*v1alpha1.TauDaemonSpec) {
	return func(s *v1alpha1.TauDaemonSpec) {
		s.Risk.Rules = []v1alpha1.Rule{
			{Name: "two-losses", When: when, For: "1h"},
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
	const want = `spec.risk.rules[0].when: the rule "two-losses" has a mistake (it would block buys forever`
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
	err := new(TauDaemonReconciler).proveRules(&td, large, &plan.Memory{})
	if err == nil || !strings.Contains(err.Error(), "at most 45056 bytes") {
		t.Errorf("expected an error about the size, found %v", err)
	}
}

func TestSameRulesAreProvenOnce(t *testing.T) {
	var td v1alpha1.TauDaemon
	var m plan.Memory
	withRule("lots")(&td.Spec)
	first := new(TauDaemonReconciler).proveRules(&td, plan.UserSpecs{}, &m)
	second := new(TauDaemonReconciler).proveRules(&td, plan.UserSpecs{}, &m)
	if first == nil || first != second { //nolint:errorlint // another proof would make another error
		t.Errorf("expected the same error twice, found %v and %v", first, second)
	}
}

// myRules returns the user's ConfigMap, with one rule file.
func (w *world) myRules() *corev1.ConfigMap {
	return &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: w.ns, Name: "my-specs"},
		Data:       map[string]string{"two-losses.tau": configtest.TwoLosses},
	}
}

func TestRuleFileGoesLiveUnderAPolicyWithoutAProof(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.must(w.c.Create(w.ctx, policyFor(w.ns)))
	w.must(w.c.Create(w.ctx, w.myRules()))
	w.create(func(s *v1alpha1.TauDaemonSpec) {
		liveOnKraken(s)
		withMySpecs(s)
	})
	w.settle()
	w.expectNo(v1alpha1.ConditionStalled)
	w.expectCondition(v1alpha1.ConditionSpecsProven, metav1.ConditionTrue, "Bundled")
	template, err := desired.ApprovedTemplate(w.set())
	w.must(err)
	mounted := &corev1.ConfigMap{}
	w.must(w.c.Get(w.ctx, w.key(template.ConfigMap), mounted))
	if diff := cmp.Diff(configtest.TwoLosses, mounted.Data["two-losses.tau"]); diff != "" {
		t.Errorf("the pod's rule file (-want +got):\n%s", diff)
	}
}

func TestBrokenRuleFileBlocksBuysAndKeepsThePod(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.must(w.c.Create(w.ctx, w.myRules()))
	pod := w.running(withMySpecs)
	apply := func(cm *corev1.ConfigMap) (blocked bool) {
		w.must(w.c.Update(w.ctx, cm))
		w.later(plan.FilesRefresh)
		w.report(w.goodReport(pod))
		w.settle()
		orders, _ := w.commands()
		return orders.ReduceOnly
	}
	for _, c := range []struct {
		key, text string
		binary    bool
		want      string
	}{
		{"two-losses.tau", strings.ReplaceAll(configtest.TwoLosses, "ofire", "ofier"), false, "the output ofire"},
		{"new.tau", "ofire (", false, "spec.engine.specs: new.tau:1:"},
		{"kernel.tau", "garbage", false, "kernel.tau"},
		{"new.tau", "garbage", false, "key new.tau: expected"},
		{"new.txt", configtest.TwoLosses, false, "key new.txt: expected"},
		{"new.tau", "\xff", true, "found bytes under binaryData"},
	} {
		cm := w.myRules()
		if c.binary {
			cm.BinaryData = map[string][]byte{c.key: []byte(c.text)}
		} else {
			cm.Data[c.key] = c.text
		}
		if !apply(cm) {
			t.Errorf("%s: expected buys to be blocked", c.want)
		}
		w.expectStalled(v1alpha1.ReasonInvalidConfig, c.want)
	}
	if apply(w.myRules()) {
		t.Error("expected buys once the edit is undone")
	}
	if got := w.pod(); got.UID != pod.UID || got.DeletionTimestamp != nil {
		t.Error("expected the same pod, found it replaced")
	}
}

func TestMissingConfigMapOfFirstSpecsBlocksBuys(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.running(nil)
	w.edit(withMySpecs)
	w.settle()
	w.expectStalled(v1alpha1.ReasonInvalidConfig, "buys nothing until your edit is in force")
	if commands, _ := w.commands(); !commands.ReduceOnly || commands.Flatten {
		t.Errorf("want neither buys nor a sale, got %+v", commands)
	}
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Engine.Specs = nil })
	w.settle()
	if commands, _ := w.commands(); commands.ReduceOnly {
		t.Error("want buys once the edit is undone")
	}
}

// An earlier operator has installed the rule, so the new one finds no edit.
func TestUpgradeThatRefusesAnExampleBlocksBuysAndKeepsThePosition(t *testing.T) {
	t.Parallel()
	for comment, want := range map[string]string{
		"# example: two bad trades\n":  "line 1: expected an example",
		"# example: lost -> blocked\n": `fails at step 1, "lost -> blocked": buys are allowed`,
	} {
		w := newWorld(t)
		cm := w.myRules()
		w.must(w.c.Create(w.ctx, cm))
		w.holding(withMySpecs)
		pod := w.pod()
		set := w.set()
		delete(set.Annotations, desired.AnnotationInputs)
		w.must(w.c.Update(w.ctx, set))
		cm.Data["two-losses.tau"] = comment + configtest.TwoLosses
		w.must(w.c.Update(w.ctx, cm))
		w.upgradeOperator(nextImage)
		w.settle()
		w.expectStalled(v1alpha1.ReasonInvalidConfig, want)
		if commands, _ := w.commands(); !commands.ReduceOnly || commands.Flatten {
			t.Errorf("%s: want neither buys nor a sale, got %+v", want, commands)
		}
		if got := w.pod(); got.UID != pod.UID || got.DeletionTimestamp != nil || w.set().Generation != set.Generation {
			t.Errorf("%s: expected the same pod and template, found a change", want)
		}
	}
}
