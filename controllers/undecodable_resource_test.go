package controllers

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

const undecodableSkew = "spec.pod.topologySpreadConstraints[0].maxSkew can't be decoded " +
	"(9999999999 is too large, or of the wrong type)"

// breakSpec makes an edit that Go can't decode. The edit also asks for the finalizer.
func (w *world) breakSpec() {
	w.t.Helper()
	w.edit(func(s *v1alpha1.TauDaemonSpec) {
		s.OnStop = v1alpha1.StopFlatten
		s.Pod.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{
			{MaxSkew: 1, TopologyKey: "zone", WhenUnsatisfiable: corev1.ScheduleAnyway},
		}
	})
	envtest.Corrupt(w.t, "taudaemons", w.key(agentName), `"maxSkew":1`, `"maxSkew":9999999999`)
}

// breakPolicy gives the policy of policyFor a limit that Go can't decode.
func (w *world) breakPolicy() {
	w.t.Helper()
	envtest.Corrupt(w.t, "riskpolicies", w.key(v1alpha1.RiskPolicyName), `("budget":"[^"]*")(,"limits":\{[^}]*\})?`,
		`${1},"limits":{"stopLossBps":9999999999}`)
}

// breakTimes gives the times of that name a lowercase z, which Go can't decode.
func (w *world) breakTimes(plural, name, field string) {
	w.t.Helper()
	envtest.Corrupt(w.t, plural, w.key(name), `("`+field+`":"[^"]*)Z`, "${1}z")
}

// expectOneWarning checks the Events since the last call of events.
func (w *world) expectOneWarning(prefix string) {
	w.t.Helper()
	all := slices.DeleteFunc(w.events(), func(e string) bool { return !strings.HasPrefix(e, "Warning") })
	if len(all) != 1 || !strings.HasPrefix(all[0], "Warning "+prefix) {
		w.t.Errorf("expected one warning that begins with %q, found %q", prefix, all)
	}
}

func TestUndecodableSpecKeepsItsPodAndAccountAndBuysNothingUntilCorrected(t *testing.T) {
	t.Parallel()
	live := onUniswap("0x" + strings.Repeat("cd", 20))
	w := newWorld(t)
	w.holding(live)
	w.events()
	w.breakSpec()
	w.settle()
	w.restartOperator()
	w.expectReplaced("with an undecodable spec", false)
	w.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonInvalidConfig)
	w.expectOneWarning("InvalidConfig the manifest can't be applied. " + undecodableSkew)

	w.annotate(v1alpha1.AnnotationVerb, "flatten")
	w.settle()
	if c, _ := w.commands(); !c.ReduceOnly || c.Flatten || c.Verb != "flatten" {
		t.Errorf("expected no buys, and no sale but the user's, found %+v", c)
	}
	second := w.neighbour()
	second.create(live)
	second.settle()
	second.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonAccountInUse)

	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Pod.TopologySpreadConstraints = nil })
	w.expectReplaced("after the correction", false)
	w.expectNo(v1alpha1.ConditionStalled)
	if c, _ := w.commands(); c.ReduceOnly {
		t.Error("expected buys again after the correction")
	}
}

func TestUndecodableStatusIsReplacedWithOneWarningAndKeepsTheHead(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.running(nil)
	want := w.resource().Status
	w.events()
	for _, c := range []struct{ pattern, replacement, field string }{
		{`("lastTransitionTime":"[^"]*)Z`, "${1}z", "status.conditions[0].lastTransitionTime"},
		{`"position":\{`, `${0}"markTime":"2026-01-02t03:04:05z",`, "status.position.markTime"},
	} {
		envtest.Corrupt(t, "taudaemons", w.key(agentName), c.pattern, c.replacement)
		w.restartOperator()
		w.settle()
		w.expectOneWarning("UndecodableStatus " + c.field)
		td := w.resource()
		if diff := cmp.Diff(want, td.Status) + td.Undecoded.Status; diff != "" {
			t.Errorf("%s (-want +got):\n%s", c.field, diff)
		}
	}
}

func TestUndecodableHeadGivesWayToTheAnchorAndNotToAShorterLedger(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	shorter := w.goodReport(w.running(nil))
	w.events()
	envtest.Corrupt(t, "taudaemons", w.key(agentName), `"size":9\b`, `"size":9.5`)
	w.restartOperator()
	shorter.Ledger = w.book.Head(5)
	w.send(shorter)
	_, _ = w.tryPass() // the schema's rules fail on that size too, so the status can't be replaced
	w.expectOneWarning("UndecodableStatus status.ledger.size")
	if c, witnessed := w.commands(); c.Halt == "" || witnessed.Size != 9 {
		t.Errorf("expected a halt and the head of 9 records, found %+v and %+v", c, witnessed)
	}
}

func TestUndecodablePolicyHoldsEditsBackAndIsNotEnforced(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.holding(liveOnKraken)
	policy := policyFor(w.ns)
	w.must(w.c.Create(w.ctx, policy))
	settlePolicy := func() {
		w.events()
		for range 2 {
			_, err := w.r.policyReconciler().Reconcile(w.ctx, ctrl.Request{NamespacedName: policyKey(policy)})
			w.must(err)
		}
		w.must(w.c.Get(w.ctx, policyKey(policy), policy))
	}
	settlePolicy()
	w.breakTimes("riskpolicies", policy.Name, "lastTransitionTime")
	settlePolicy()
	w.expectOneWarning("UndecodableStatus status.conditions[0].lastTransitionTime")

	w.breakPolicy()
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Risk.MaxTotalLoss = "14000" })
	w.expectReplaced("under an undecodable policy", false)
	w.expectOneWarning("PolicyViolated the agent can't be checked against the RiskPolicy, whose spec.limits")

	settlePolicy()
	w.expectOneWarning("InvalidConfig the kill switch is set to Off; spec.limits.stopLossBps can't be decoded")
	if !meta.IsStatusConditionFalse(policy.Status.Conditions, v1alpha1.ConditionEnforced) {
		t.Errorf("expected a policy that is not enforced, found %v", policy.Status.Conditions)
	}
}

func TestUninstallReleasesAnUndecodableResourceAndLeavesItsSpec(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.r.Namespace = "operator"
	w.create(nil)
	w.breakSpec()
	w.settle()
	w.breakTimes("taudaemons", agentName, "lastTransitionTime")
	w.must(Uninstall(w.ctx, w.c, *w.scope, "operator"))
	if td := w.resource(); len(td.Finalizers) > 0 || td.Undecoded.Spec != undecodableSkew {
		t.Errorf("expected no finalizer and the same spec, found %v and %q", td.Finalizers, td.Undecoded.Spec)
	}
}

func TestManagerServesOtherNamespacesBesideUndecodableResources(t *testing.T) {
	t.Parallel()
	bad := newWorldIn(t, envtest.Client(t), &Scope{}) // A manager writes too, so no response may be repeated.
	bad.create(nil)
	bad.breakSpec()
	bad.settle()
	bad.must(bad.c.Create(bad.ctx, policyFor(bad.ns)))
	bad.breakPolicy()
	repaired := func(context.Context) (bool, error) {
		td := bad.resource()
		return td.Undecoded == v1alpha1.Undecoded{Spec: undecodableSkew} && slices.Contains(td.Finalizers, Finalizer) &&
			meta.IsStatusConditionTrue(td.Status.Conditions, v1alpha1.ConditionStalled), nil
	}
	serve := func(t *testing.T) *fleet {
		f := newFleet(t, 1)
		f.neighbour = bad.ns
		bad.breakTimes("taudaemons", agentName, "lastTransitionTime")
		startManager(t, f)
		f.eventually("the repair of a listed status", repaired)
		bad.breakTimes("taudaemons", agentName, "lastTransitionTime")
		f.boot()
		f.report(1)
		f.eventually("the repair of a watched status", repaired)
		return f
	}
	t.Run("first start", func(t *testing.T) { serve(t) })
	restarted := serve(t)

	bad.must(bad.c.Delete(bad.ctx, bad.resource()))
	restarted.eventually("the deletion", func(ctx context.Context) (bool, error) {
		return apierrors.IsNotFound(bad.c.Get(ctx, bad.key(agentName), &v1alpha1.TauDaemon{})), nil
	})
}
