package controllers

import (
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

func onUniswap(account string) func(*v1alpha1.TauDaemonSpec) {
	return func(s *v1alpha1.TauDaemonSpec) {
		plantest.OnMarket(s)
		s.Economics.GasUnitCost = "0.5"
		address := func(digit string) v1alpha1.Address { return v1alpha1.Address("0x" + strings.Repeat(digit, 40)) }
		s.Venue.UniswapV2 = &v1alpha1.UniswapV2Venue{
			RPCURL:    "https://node.test",
			ChainID:   1,
			Router:    address("1"),
			Base:      address("2"),
			Quote:     address("3"),
			Account:   v1alpha1.Address(account),
			SecretRef: &v1alpha1.SecretReference{Name: "wallet"},
		}
	}
}

// neighbour returns another world under the same operator.
func (w *world) neighbour() *world {
	other := newWorldIn(w.t, w.c, w.scope)
	other.r = w.r
	other.writes = w.writes
	return other
}

func (w *world) expectInUse(by string) {
	w.t.Helper()
	w.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonAccountInUse)
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonAccountInUse)
	if m := w.condition(v1alpha1.ConditionStalled).Message; !strings.Contains(m, "in use by "+by) {
		w.t.Errorf("expected a message that names %s, found %q", by, m)
	}
}

func TestRunningAgentKeepsItsVenueAccountAcrossNamespacesLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	account := "0x" + strings.Repeat("aB", 20)
	first := newWorld(t)
	first.running(onUniswap(account))
	second := first.neighbour()
	second.create(onUniswap(strings.ToLower(account)))
	for range 2 {
		wrote := second.pass()
		if slices.ContainsFunc(wrote, func(w string) bool { return !strings.HasSuffix(w, " TauDaemon") }) {
			t.Errorf("expected nothing made for the second resource, found %v", wrote)
		}
	}
	second.expectInUse(plan.OtherNamespace)
	if wrote := first.pass(); len(wrote) != 0 {
		t.Errorf("expected the first left alone, found %v", wrote)
	}
	first.expectCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady)

	second.restartOperator()
	second.pass()
	second.expectInUse(plan.OtherNamespace)

	first.vanish(first.resource())
	second.later(plan.TakenRetry)
	second.pass()
	second.expectInUse(plan.OtherNamespace)
	result, err := second.r.Reconcile(second.ctx, ctrlRequest(second))
	second.must(err)
	if result.RequeueAfter != plan.TakenRetry {
		t.Errorf("expected another look after %s, found %s", plan.TakenRetry, result.RequeueAfter)
	}
	first.must(first.c.Delete(first.ctx, first.lease())) // as the garbage collector does
	second.later(plan.TakenRetry)
	second.settle()
	second.expectNo(v1alpha1.ConditionStalled)
	if got := *second.set().Spec.Replicas; got != 1 {
		t.Errorf("expected the second to run, found %d replicas", got)
	}
}

// TestAgentThatWentToPaperHasNoRightToItsOldAccountLong: another agent may have taken the account
// meanwhile.
func TestAgentThatWentToPaperHasNoRightToItsOldAccountLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	account := "0x" + strings.Repeat("b2", 20)
	first := newWorld(t)
	pod := first.running(onUniswap(account))
	digest := desired.AccountDigest(first.resource())
	first.edit(func(s *v1alpha1.TauDaemonSpec) { s.Mode = v1alpha1.ModePaper })
	first.settle()
	resting := first.goodReport(pod)
	resting.ReduceOnly = true
	first.report(resting)
	first.settle()
	first.endPod()
	first.settle()
	lease := first.lease()
	if label, found := lease.Labels[desired.LabelAccount]; found {
		t.Errorf("on paper: expected a Lease without an account, found %s", label)
	}
	second := first.neighbour()
	second.running(onUniswap(account))

	// An editor of the Lease puts the label back.
	lease.Labels[desired.LabelAccount] = digest
	first.must(first.c.Update(first.ctx, lease))
	first.edit(func(s *v1alpha1.TauDaemonSpec) { s.Mode = v1alpha1.ModeLive })
	first.settle()
	first.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonAccountInUse)
	if mode := first.resource().Status.Mode; mode != v1alpha1.ModePaper {
		t.Errorf("expected the first agent to stay on paper, found mode %s", mode)
	}
	second.settle()
	second.expectNo(v1alpha1.ConditionStalled)
}

func TestOtherAccountsAreNotInUseLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	account := "0x" + strings.Repeat("c0", 20)
	first := newWorld(t)
	first.running(onUniswap(account))
	for name, change := range map[string]func(*v1alpha1.TauDaemonSpec){
		"another account": onUniswap("0x" + strings.Repeat("c1", 20)),
		"the account's number on another chain": func(s *v1alpha1.TauDaemonSpec) {
			onUniswap(account)(s)
			s.Venue.UniswapV2.ChainID = 137
		},
		"kraken": plantest.OnKraken("kraken"),
		"paper":  nil,
	} {
		t.Run(name, func(t *testing.T) {
			other := first.neighbour()
			other.t = t
			other.create(change)
			other.settle()
			other.expectNo(v1alpha1.ConditionStalled)
		})
	}
}

func TestTwoKrakenAgentsOfOneSecretAreOneAccount(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.running(plantest.OnKraken("kraken"))
	td := w.manifest()
	td.Name = "second"
	plantest.OnKraken("kraken")(&td.Spec)
	td.Spec.Market = "BTC/USD" // another market of the same account is still the same account
	w.must(w.c.Create(w.ctx, td))
	userOf := func(td *v1alpha1.TauDaemon) string {
		o := &plan.Observed{TauDaemon: td}
		w.must(w.r.observeAccount(w.ctx, o))
		return o.AccountUser
	}
	if got, want := userOf(td), "TauDaemon "+agentName; got != want {
		t.Errorf("expected %q, found %q", want, got)
	}
	other := w.neighbour() // in another namespace it is another Secret
	other.create(plantest.OnKraken("kraken"))
	if got := userOf(other.resource()); got != "" {
		t.Errorf("expected a free account, found it used by %q", got)
	}
}

func TestElderResourceIsTheOneThatWasMadeFirst(t *testing.T) {
	at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	made := func(name string, after time.Duration) *v1alpha1.TauDaemon {
		return &v1alpha1.TauDaemon{
			ObjectMeta: metav1.ObjectMeta{Name: name, CreationTimestamp: metav1.NewTime(at.Add(after))},
		}
	}
	a := made("a", 0)
	b := made("b", 0)
	later := made("0", time.Second)
	if !older(a, later) || older(later, a) {
		t.Error("expected the resource that was made first to be the elder one")
	}
	if !older(a, b) || older(b, a) || older(a, a) {
		t.Error("expected the name to decide between two resources of one second")
	}
}

func TestNewLeaseNamesTheLongestDurationOfTheAccount(t *testing.T) {
	t.Parallel()
	account := "0x" + strings.Repeat("e7", 20)
	first := newWorld(t)
	first.running(func(s *v1alpha1.TauDaemonSpec) {
		onUniswap(account)(s)
		s.Lease.Duration = "400s"
	})
	first.vanish(first.resource())
	first.must(first.c.Delete(first.ctx, first.lease()))
	// The first daemon may be cut off, and act for 400 s. The second one waits for what its Lease
	// says.
	second := first.neighbour()
	second.create(onUniswap(account))
	second.settle()
	if got := *second.lease().Spec.LeaseDurationSeconds; got != 400 {
		t.Errorf("expected 400 s, found %d", got)
	}
}

func TestOnlyTheFirstLeaseOfAPaperResourceNeedNotBeWaitedFor(t *testing.T) {
	t.Parallel()
	released := func(w *world) bool { _, found := w.lease().Annotations[v1alpha1.AnnotationReleased]; return found }
	w := newWorld(t)
	w.create(nil)
	w.settle()
	if !released(w) {
		t.Error("first Lease on paper: expected the release mark, found none")
	}
	w.must(w.c.Delete(w.ctx, w.lease()))
	w.settle()
	if released(w) {
		t.Error("second Lease, with a volume: expected no release mark")
	}
	live := newWorld(t)
	live.create(onUniswap("0x" + strings.Repeat("e8", 20)))
	live.settle()
	if released(live) {
		t.Error("first Lease of a Live resource: expected no release mark")
	}
}

// TestLiveAgentIsStoppedByNoOtherResource: labels on objects that anybody may make have no effect.
func TestLiveAgentIsStoppedByNoOtherResource(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	pod := w.running(onUniswap("0x" + strings.Repeat("d8", 20)))
	digest := desired.AccountDigest(w.resource())
	stranger := w.neighbour().ns
	labels := map[string]string{desired.LabelName: "x", desired.LabelAccount: digest}
	w.must(w.c.Create(w.ctx, &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: stranger, Name: "x", Labels: labels},
		Spec: corev1.PodSpec{
			NodeSelector: map[string]string{"no": "where"},
			Containers:   []corev1.Container{{Name: "c", Image: "none"}},
		},
	}))
	w.must(w.c.Create(w.ctx, &coordinationv1.Lease{
		ObjectMeta: metav1.ObjectMeta{Namespace: stranger, Name: "without-owner", Labels: labels},
	}))
	other := w.neighbour()
	other.create(nil)
	forged := &coordinationv1.Lease{
		ObjectMeta: metav1.ObjectMeta{Namespace: other.ns, Name: "of-another-account", Labels: labels},
	}
	forged.OwnerReferences = []metav1.OwnerReference{
		*metav1.NewControllerRef(other.resource(), v1alpha1.GroupVersion.WithKind("TauDaemon")),
	}
	w.must(w.c.Create(w.ctx, forged))

	r := w.goodReport(pod)
	r.Tick = 9
	w.report(r)
	w.settle()
	w.must(w.c.Delete(w.ctx, w.lease())) // a new one may be made
	w.settle()
	w.expectNo(v1alpha1.ConditionStalled)
	if got := *w.set().Spec.Replicas; got != 1 {
		t.Errorf("expected 1 replica, found %d", got)
	}
}

func TestWayOutOfAnAccountInUseIsOneThatTheAPIServerAccepts(t *testing.T) {
	t.Parallel()
	first := newWorld(t)
	account := "0x" + strings.Repeat("c7", 20)
	first.running(onUniswap(account))
	second := first.neighbour()
	second.create(onUniswap(account))
	second.settle()
	said := second.condition(v1alpha1.ConditionStalled).Message
	if !strings.Contains(said, "set its mode to Paper and wait") {
		t.Errorf("expected the way over mode Paper, found %q", said)
	}
	second.edit(func(s *v1alpha1.TauDaemonSpec) { s.Mode = v1alpha1.ModePaper })
	second.settle()
	if mode := second.resource().Status.Mode; mode != v1alpha1.ModePaper {
		t.Errorf("expected status.mode Paper, found %q", mode)
	}
	second.edit(onUniswap("0x" + strings.Repeat("c8", 20)))
	second.settle()
	second.expectNo(v1alpha1.ConditionStalled)
}
