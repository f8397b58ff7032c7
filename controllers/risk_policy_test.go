package controllers

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	authorizationv1 "k8s.io/api/authorization/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

func overTheLimit(s *v1alpha1.TauDaemonSpec) {
	liveOnKraken(s)
	s.Risk.MaxLossPerDay = "3000.01"
	s.Risk.MaxTotalLoss = "15001"
}

// policyFor returns the tightest policy that allows liveOnKraken.
func policyFor(ns string) *v1alpha1.RiskPolicy {
	var s v1alpha1.TauDaemonSpec
	liveOnKraken(&s)
	return &v1alpha1.RiskPolicy{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: v1alpha1.RiskPolicyName},
		Spec: v1alpha1.RiskPolicySpec{
			Budget: s.Economics.Capital,
			Allocations: []v1alpha1.Allocation{
				{
					Name:          agentName,
					Market:        s.Market,
					SecretRef:     *s.Venue.Kraken.SecretRef,
					Capital:       s.Economics.Capital,
					MaxLossPerDay: s.Risk.MaxLossPerDay,
					MaxTotalLoss:  s.Risk.MaxTotalLoss,
				},
			},
		},
	}
}

// reportPolicy reports a position, and what the daemon made of the policy.
func (w *world) reportPolicy(seen v1alpha1.PolicyReport) {
	w.t.Helper()
	r := w.goodReport(w.pod())
	r.Position.Quantity = "10"
	r.Policy = &seen
	if seen.KillSwitch != "" {
		r.Blocks = []v1alpha1.Block{{Code: "KillSwitch", Kind: v1alpha1.BlockPause}}
	}
	w.report(r)
	w.settle()
}

func TestRunningPodIsNotRolledToAViolatingSpecLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	w := newWorld(t)
	w.holding(liveOnKraken)
	w.must(w.c.Create(w.ctx, policyFor(w.ns)))
	w.expectReplaced("under a new policy", false)
	w.expectNo(v1alpha1.ConditionStalled)

	w.reportPolicy(v1alpha1.PolicyReport{Verdict: v1alpha1.PolicyCompliant, KillSwitch: v1alpha1.KillSwitchPause})
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonPaused)
	w.reportPolicy(v1alpha1.PolicyReport{Verdict: v1alpha1.PolicyViolated, Message: "too much capital"})
	w.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonPolicyViolated)
	w.reportPolicy(v1alpha1.PolicyReport{Verdict: v1alpha1.PolicyCompliant})

	generation := w.set().Generation
	w.edit(overTheLimit)
	w.expectReplaced("after a violating edit", false)
	w.expectCondition(v1alpha1.ConditionUpToDate, metav1.ConditionFalse, v1alpha1.ReasonPolicyViolated)
	const expected = "spec.risk.maxLossPerDay: the RiskPolicy requires at most 3000, but the agent has 3000.01; " +
		"spec.risk.maxTotalLoss: the RiskPolicy requires at most 15000, but the agent has 15001"
	w.expectStalled(v1alpha1.ReasonPolicyViolated,
		expected+"). Correct the manifest, or ask the policy's owner to allow it. "+
			"The agent buys nothing until")
	if commands, _ := w.commands(); w.set().Generation != generation || !commands.ReduceOnly {
		t.Errorf("expected the same template and no buys, found generation %d after %d, and %+v",
			w.set().Generation, generation, commands)
	}

	// A daemon that a new policy has put outside keeps its position, which the edit would sell.
	w.reportPolicy(v1alpha1.PolicyReport{Verdict: v1alpha1.PolicyViolated})
	w.expectReplaced("outside the policy already", false)
}

func TestAgentOutsideThePolicyGetsAPodOnlyForAnOldLedgerLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	w := newWorld(t)
	w.must(w.c.Create(w.ctx, policyFor(w.ns)))
	w.create(overTheLimit)
	if wrote := strings.Join(w.pass(), ", "); strings.Contains(wrote, "apply") || strings.Contains(wrote, "create") {
		t.Errorf("expected no child, found %s", wrote)
	}
	// A deleted agent leaves such a claim.
	claim := desired.BuildVolumeClaim(w.resource(), desired.ChildName(agentName), nil)
	w.must(w.c.Apply(w.ctx, claim, client.FieldOwner(FieldOwner)))
	w.settle()
	w.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonPolicyViolated)
	if got := *w.set().Spec.Replicas; got != 1 {
		t.Errorf("expected a pod that can sell, found %d replicas", got)
	}
}

func TestLiveDaemonMayOnlyGetTheDefaultPolicyLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	w := newWorld(t)
	w.r.Settings.RequirePolicy = true
	w.holding(liveOnKraken)
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Mode = v1alpha1.ModePaper }) // it stays Live until it has sold
	w.settle()
	may := func(ctx context.Context, verb, name string) (bool, error) {
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
			User: "system:serviceaccount:" + w.ns + ":" + desired.ChildName(agentName),
			ResourceAttributes: &authorizationv1.ResourceAttributes{
				Namespace: w.ns,
				Group:     v1alpha1.GroupVersion.Group,
				Resource:  v1alpha1.RiskPolicyResource,
				Verb:      verb,
				Name:      name,
			},
		}}
		err := w.c.Create(ctx, review)
		return review.Status.Allowed, err
	}
	(&fleet{t: t, ctx: w.ctx}).eventually("the right to get default", func(ctx context.Context) (bool, error) {
		return may(ctx, "get", "default")
	})
	for verb, name := range map[string]string{"get": "other", "list": "", "patch": "default", "delete": "default"} {
		if allowed, err := may(w.ctx, verb, name); allowed || err != nil {
			t.Errorf("%s %q: expected a denial, found %t, %v", verb, name, allowed, err)
		}
	}
	if spec := w.pod().Spec.String(); !strings.Contains(spec, "TAUD_REQUIRE_POLICY") {
		t.Errorf("expected the pod to require a policy, found %s", spec)
	}
}

func TestOperatorWithoutThePolicysCRDServesAgentsLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	w := newWorld(t)
	installed := w.r.Live
	w.r.Live = interceptor.NewClient(w.r.Client.(client.WithWatch), interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if _, is := list.(*v1alpha1.RiskPolicyList); is {
				return &meta.NoKindMatchError{}
			}
			return c.List(ctx, list, opts...)
		},
	})
	err := CheckPolicies(w.ctx, w.r.Live)
	if !errors.Is(err, errNoPolicies) || !strings.Contains(err.Error(), "install the CRD") {
		t.Errorf("expected an error with the fix, found %v", err)
	}
	w.must(w.c.Create(w.ctx, policyFor(w.ns)))
	w.running(overTheLimit)
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady)

	w.must(w.r.policies.check(w.ctx, installed, true))
	w.settle()
	w.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonPolicyViolated)
}

// TestManagerFollowsAPolicyLong covers the watches between a policy and its agents.
func TestManagerFollowsAPolicyLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	f := newFleet(t, 0)
	policy := &v1alpha1.RiskPolicy{}
	startManager(t, f)
	w := &world{t: t, ctx: f.ctx, c: f.c, ns: f.ns}
	shows := func(what string, is func() bool) {
		t.Helper()
		f.eventually(what, func(ctx context.Context) (bool, error) {
			err := f.c.Get(ctx, w.key(v1alpha1.RiskPolicyName), policy)
			return err == nil && is(), err
		})
	}
	agentIs := func(state v1alpha1.State) func() bool {
		return func() bool { return len(policy.Status.Agents) == 1 && policy.Status.Agents[0].State == state }
	}
	f.must(f.c.Create(f.ctx, policyFor(f.ns)))
	shows("an allocation without an agent", agentIs(v1alpha1.StateAbsent))

	w.create(func(s *v1alpha1.TauDaemonSpec) { liveOnKraken(s); s.Venue.Kraken.SecretRef.Name = "not-allocated" })
	shows("a violation", agentIs(v1alpha1.StateStalled))
	before := policy.DeepCopy()
	policy.Spec.Allocations[0].SecretRef.Name = "not-allocated"
	f.must(f.c.Patch(f.ctx, policy, client.MergeFrom(before)))
	shows("an agent that may start", agentIs(v1alpha1.StatePending))

	before = policy.DeepCopy()
	policy.Annotations = map[string]string{v1alpha1.AnnotationKillSwitch: "flatten"}
	f.must(f.c.Patch(f.ctx, policy, client.MergeFrom(before)))
	shows("the kill switch", func() bool { return policy.Status.KillSwitch == v1alpha1.KillSwitchPause })
}

// The daemon's part is TestOnlyAnOffThatNamesItsIncidentLiftsTheKillSwitch.
func TestKillSwitchSurvivesAnApplyAPruneAndANewPolicyLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	w := newWorld(t)
	w.holding(liveOnKraken)
	apply := func() {
		t.Helper()
		manifest := policyFor(w.ns)
		manifest.APIVersion = v1alpha1.GroupVersion.String()
		manifest.Kind = "RiskPolicy"
		encoded, err := json.Marshal(manifest)
		w.must(err)
		w.must(w.c.Patch(w.ctx, manifest, client.RawPatch(types.ApplyPatchType, encoded), client.FieldOwner("gitops"),
			client.ForceOwnership))
	}
	expectSwitch := func(after string) {
		t.Helper()
		policy := policyFor(w.ns)
		_, err := w.r.policyReconciler().Reconcile(w.ctx, ctrl.Request{NamespacedName: policyKey(policy)})
		w.must(errors.Join(err, w.c.Get(w.ctx, policyKey(policy), policy)))
		if s := policy.Status; s.KillSwitch != v1alpha1.KillSwitchPause || s.Incident != 7 {
			t.Errorf("after %s: expected Pause as incident 7, found %q as %d", after, s.KillSwitch, s.Incident)
		}
	}
	apply()
	set := []byte(`{"metadata":{"annotations":{"` + v1alpha1.AnnotationKillSwitch + `":"Pause 7"}}}`)
	w.must(w.c.Patch(w.ctx, policyFor(w.ns), client.RawPatch(types.MergePatchType, set),
		client.FieldOwner("taudaemon-cli")))
	apply()
	expectSwitch("an apply")

	w.must(w.c.Delete(w.ctx, policyFor(w.ns)))
	w.reportPolicy(v1alpha1.PolicyReport{
		Verdict:    v1alpha1.PolicyAbsent,
		KillSwitch: v1alpha1.KillSwitchPause,
		Incident:   7,
	})
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonPaused)
	apply()
	expectSwitch("a prune and a new policy")
}

func TestUnchangedPolicyIsWrittenOnce(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	td := w.manifest()
	policy := policyFor(w.ns)
	liveOnKraken(&td.Spec)
	w.must(errors.Join(w.c.Create(w.ctx, td), w.c.Create(w.ctx, policy)))
	for _, want := range []int{1, 0} {
		_, err := w.r.policyReconciler().Reconcile(w.ctx, ctrl.Request{NamespacedName: policyKey(td)})
		if wrote := w.writes.take(); err != nil || len(wrote) != want {
			t.Errorf("expected %d writes, found %v, %v", want, wrote, err)
		}
	}
	w.must(w.c.Get(w.ctx, policyKey(td), policy))
	if c := policy.Status.Conditions; len(c) != 1 || c[0].Reason != v1alpha1.ReasonNotSeen {
		t.Errorf("expected NotSeen, found %+v", c)
	}
}
