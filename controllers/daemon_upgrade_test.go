package controllers

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
	"github.com/taudaemon/taudaemon/controllers/witness/witnesstest"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const nextImage = "registry.test/taud:2"

// upgradeOperator starts a new operator that has another image for the daemons.
func (w *world) upgradeOperator(image string) {
	w.restartOperator()
	w.r.Settings.Image = image
}

func TestNewVersionWaitsForThePositionAndRestartsAnAgentAtRestLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	w := newWorld(t)
	pod := w.running(liveOnKraken)
	holding := w.goodReport(pod)
	holding.Position.Quantity = "10"
	w.report(holding)
	w.settle()
	w.events()

	w.upgradeOperator(nextImage)
	w.settle()
	w.expectCondition(v1alpha1.ConditionUpToDate, metav1.ConditionFalse, plan.ReasonHoldsPosition)
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady)
	got := w.events()
	if len(got) != 1 || !strings.Contains(got[0], "HoldsPosition") || !strings.Contains(got[0], "holds 10") {
		t.Errorf("expected one Event that says why it waits, found %v", got)
	}
	if image := w.set().Spec.Template.Spec.Containers[0].Image; image != testImage {
		t.Errorf("a pod that is lost now must come back as it was: expected %s, found %s", testImage, image)
	}
	w.restartOperator()
	w.r.Settings.Image = nextImage
	if wrote := w.pass(); len(wrote) != 0 {
		t.Errorf("another restart while it waits: expected no write, found %v", wrote)
	}

	sold := w.goodReport(pod)
	w.report(sold)
	w.settle()
	if c, _ := w.commands(); !c.ReduceOnly || w.pod().DeletionTimestamp != nil {
		t.Errorf("sold: expected an order to rest before the pod goes, found %+v", c)
	}
	sold.ReduceOnly = true
	w.report(sold)
	w.settle()
	if w.pod().DeletionTimestamp == nil {
		t.Error("at rest: expected the pod to be replaced, found it untouched")
	}
	w.endPod()
	w.settle()
	next := w.startPod()
	if image := next.Spec.Containers[0].Image; image != nextImage {
		t.Errorf("expected %s, found %s", nextImage, image)
	}
	w.settle()
	w.expectCondition(v1alpha1.ConditionUpToDate, metav1.ConditionFalse, plan.ReasonUpdating)
	healthy := w.goodReport(next)
	healthy.Epoch = 2
	w.report(healthy)
	w.settle()
	w.expectCondition(v1alpha1.ConditionUpToDate, metav1.ConditionTrue, v1alpha1.ReasonUpToDate)
	if c, _ := w.commands(); c.ReduceOnly {
		t.Error("the new daemon: expected no order to rest")
	}
}

func TestDrainedNodeBringsNoNewVersionToAnAgentThatHolds(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	pod := w.running(liveOnKraken)
	holding := w.goodReport(pod)
	holding.Position.Quantity = "10"
	w.report(holding)
	w.upgradeOperator(nextImage)
	expect := func(when, expected string) {
		t.Helper()
		w.settle()
		if image := w.set().Spec.Template.Spec.Containers[0].Image; image != expected {
			t.Fatalf("%s: expected the next pod to run %s, found %s", when, expected, image)
		}
	}
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue}}
	w.must(w.c.Status().Update(w.ctx, pod))
	w.must(w.c.Delete(w.ctx, pod))
	holding.Phase = v1alpha1.PhaseStopped
	w.report(holding)
	expect("the daemon has shut down", testImage)
	w.endPod()
	expect("the pod is gone", testImage)

	pod = w.startPod()
	waits := func(reason string) {
		pod.Status.ContainerStatuses[0].State = corev1.ContainerState{
			Waiting: &corev1.ContainerStateWaiting{Reason: reason},
		}
		w.must(w.c.Status().Update(w.ctx, pod))
	}
	waits("ContainerCreating")
	expect("the next pod starts", testImage)
	waits("CrashLoopBackOff")
	expect("the old version crashes", nextImage)
}

func TestVersionThatNeverReportsCanBeTakenBack(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	resting := w.goodReport(w.running(nil))
	w.upgradeOperator(nextImage)
	resting.ReduceOnly = true
	w.report(resting)
	w.settle()
	w.endPod()
	w.settle()
	w.clock.SetTime(w.startPod().CreationTimestamp.Add(plan.LongestStart))
	w.settle()
	w.expectCondition(v1alpha1.ConditionUpToDate, metav1.ConditionFalse, plan.ReasonUpdateFailed)

	w.upgradeOperator(testImage)
	w.settle()
	if w.pod().DeletionTimestamp == nil {
		t.Errorf("expected the silent pod to be replaced, found %+v", w.condition(v1alpha1.ConditionUpToDate))
	}
}

// TestInboxStaysReachableUntilThePodIsReplaced: the old daemon trades until then.
func TestInboxStaysReachableUntilThePodIsReplaced(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	pod := w.running(func(s *v1alpha1.TauDaemonSpec) {
		s.Strategy = &v1alpha1.StrategySpec{
			Inbox: &v1alpha1.InboxStrategy{SecretRef: v1alpha1.SecretReference{Name: "push"}},
		}
	})
	holding := w.goodReport(pod)
	holding.Position.Quantity = "10"
	w.report(holding)
	expectInbox := func(when string, open bool) {
		t.Helper()
		w.settle()
		service := &corev1.Service{}
		policy := &networkingv1.NetworkPolicy{}
		w.must(w.c.Get(w.ctx, w.key(desired.ChildName(agentName)), service))
		w.must(w.c.Get(w.ctx, w.key(desired.ChildName(agentName)), policy))
		if (len(service.Spec.Ports) == 2) != open || (len(policy.Spec.Ingress) == 1) != open {
			t.Errorf("%s: expected an open inbox: %t, found the Service's ports %v and the policy's ingress %v",
				when, open, service.Spec.Ports, policy.Spec.Ingress)
		}
	}
	expectInbox("before the edit", true)
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Strategy = nil })
	expectInbox("the old pod still runs", true)
	w.endPod()
	w.startPod()
	expectInbox("after the update", false)
}

func TestNewOperatorWithTheSameImageRestartsAndWritesNothing(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.running(nil)
	w.upgradeOperator(testImage)
	if wrote := w.pass(); len(wrote) != 0 {
		t.Errorf("expected no write, found %v", wrote)
	}
}

func TestEditTakesANewVersionAlongAtOnce(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	pod := w.running(liveOnKraken)
	holding := w.goodReport(pod)
	holding.Position.Quantity = "10"
	w.report(holding)
	w.upgradeOperator(nextImage)
	w.settle()
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.OnStop = v1alpha1.StopFlatten })
	w.settle()
	if w.pod().DeletionTimestamp != nil {
		t.Error("an edit that restarts nothing: expected the pod to stay, found it replaced")
	}
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Risk.StopLossBps = ptr.To(int32(300)) })
	w.settle()
	if w.pod().DeletionTimestamp == nil {
		t.Error("a stop loss: expected the pod to be replaced at once, found it untouched")
	}
}

// TestFirstAgentThatBecomesUnhealthyStopsTheUpdate: agents change a few at a time.
func TestFirstAgentThatBecomesUnhealthyStopsTheUpdate(t *testing.T) {
	agent := func(name string, phase v1alpha1.RolloutPhase) v1alpha1.TauDaemon {
		td := v1alpha1.TauDaemon{ObjectMeta: metav1.ObjectMeta{Namespace: "trading", Name: name}}
		td.Status.Rollout.Phase = phase
		return td
	}
	key := func(name string) types.NamespacedName { return types.NamespacedName{Namespace: "trading", Name: name} }
	u := &rolloutSlots{}
	waiting := []v1alpha1.TauDaemon{
		agent("a", ""),
		agent("b", ""),
		agent("c", ""),
		agent("d", ""),
	}
	for _, name := range []string{"a", "b", "c", "a"} {
		if why := u.acquire(key(name), waiting); why != nil {
			t.Errorf("%s: expected its turn, found %+v", name, why)
		}
	}
	if why := u.acquire(key("d"), waiting); why == nil || why.Reason != plan.ReasonWaitingForRolloutSlot {
		t.Errorf("a fourth agent at the same time: expected WaitingForRolloutSlot, found %+v", why)
	}
	u.release(key("a"))
	if why := u.acquire(key("d"), waiting); why != nil {
		t.Errorf("one is done: expected the next one's turn, found %+v", why)
	}

	after := &rolloutSlots{} // the next operator knows only what status says
	failed := append(waiting, agent("e", "Failed"))
	if why := after.acquire(key("d"), failed); why == nil || why.Reason != plan.ReasonUpdateStopped ||
		!strings.Contains(why.Message, "trading/e") {
		t.Errorf("expected UpdateStopped because of trading/e, found %+v", why)
	}
	if why := after.acquire(key("e"), failed); why != nil {
		t.Errorf("the failed agent itself may get the version that fixes it, found %+v", why)
	}
	failed[4].Spec.Suspend = true
	if why := after.acquire(key("d"), failed); why != nil {
		t.Errorf("the failed agent is stopped: expected the update to go on, found %+v", why)
	}
}

// TestAgentThatWasIllBeforeDoesNotStopTheUpdate also if another operator takes over meanwhile.
func TestAgentThatWasIllBeforeDoesNotStopTheUpdate(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	ill := w.goodReport(w.running(nil))
	ill.Healthy = false
	ill.Anomaly = &v1alpha1.AnomalyReport{Code: "OracleStale", Detail: "1 of 3 sources agrees, 2 needed"}
	w.report(ill)
	w.settle()
	w.upgradeOperator(nextImage)
	w.settle()
	ill.ReduceOnly = true
	w.report(ill)
	w.settle()
	w.endPod()
	w.settle()

	w.restartOperator()
	w.r.Settings.Image = nextImage
	again := w.goodReport(w.startPod())
	again.Epoch = 2
	again.Healthy = false
	again.Anomaly = ill.Anomaly
	w.settle()
	w.report(again)
	w.settle()
	w.expectCondition(v1alpha1.ConditionHealthy, metav1.ConditionFalse, "OracleStale")
	w.expectCondition(v1alpha1.ConditionUpToDate, metav1.ConditionTrue, v1alpha1.ReasonUpToDate)
}

func TestFromPaperToLiveAndBack(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.create(func(s *v1alpha1.TauDaemonSpec) {
		plantest.OnKraken("kraken-of-mode-test")(s)
		s.Mode = v1alpha1.ModePaper
	})
	w.settle()
	paper := w.startPod()
	w.report(w.goodReport(paper))
	w.settle()
	onPaper := w.resource().Status.Ledger.Origin
	for _, v := range paper.Spec.Volumes {
		if v.Projected != nil && strings.Contains(v.Projected.String(), "kraken-of-mode-test") {
			t.Error("paper: expected a pod without the exchange's credentials")
		}
	}

	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Mode = v1alpha1.ModeLive })
	w.settle()
	got := w.resource().Status
	if got.Mode != v1alpha1.ModePaper || *w.set().Spec.Replicas != 0 || got.State != v1alpha1.StatePending {
		t.Errorf("going live: expected the paper pod to stop first, found mode %s, %d replicas, %s",
			got.Mode, *w.set().Spec.Replicas, got.State)
	}
	w.endPod()
	w.settle()
	if got := w.resource().Status; got.Mode != v1alpha1.ModeLive || *w.set().Spec.Replicas != 1 {
		t.Errorf("expected mode Live and 1 replica, found %s and %d", got.Mode, *w.set().Spec.Replicas)
	}
	lease := w.lease()
	if _, told := w.commands(); lease.Annotations[v1alpha1.AnnotationReport] != "" || told != (v1alpha1.Witnessed{}) {
		t.Errorf("expected a Lease that knows of no ledger, found %v", lease.Annotations)
	}
	_, released := lease.Annotations[v1alpha1.AnnotationReleased]
	if released || lease.Labels[desired.LabelAccount] == "" {
		t.Errorf("expected a Lease of the account that must be waited for, found %v, %v",
			lease.Annotations, lease.Labels)
	}
	book := w.book
	w.book = witnesstest.New(t.Name() + " live")
	live := w.startPod()
	report := w.goodReport(live)
	report.Epoch = 2
	report.Position.Quantity = "0.02"
	w.report(report)
	w.settle()
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady)
	if s := w.resource().Status; s.Ledger.Origin == onPaper || s.Position.Quantity != "0.02" {
		t.Errorf("expected the live ledger and position, found %+v, %+v", s.Ledger, s.Position)
	}

	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Mode = v1alpha1.ModePaper })
	w.settle()
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonChangingMode)
	w.expectCondition(v1alpha1.ConditionReconciling, metav1.ConditionTrue, v1alpha1.ReasonChangingMode)
	c, _ := w.commands()
	if !c.ReduceOnly || c.Flatten || w.pod().DeletionTimestamp != nil || w.lease().Labels[desired.LabelAccount] == "" {
		t.Errorf("with a position: expected the live pod to rest and to keep its account, found %+v", c)
	}
	err := w.c.Patch(w.ctx, w.resource(),
		client.RawPatch(types.MergePatchType, []byte(`{"spec":{"market":"BTC/USD"}}`)))
	if err == nil || !strings.Contains(err.Error(), "can't change while the agent is Live") {
		t.Errorf("expected another market to be refused while the live pod runs, found %v", err)
	}
	report.ReduceOnly = true
	report.Position.Quantity = "0"
	w.report(report)
	w.settle()
	w.endPod()
	w.settle()
	if s := w.resource().Status; s.Mode != v1alpha1.ModePaper || w.lease().Labels[desired.LabelAccount] != "" {
		t.Errorf("sold: expected mode Paper and a free account, found %s and %v", s.Mode, w.lease().Labels)
	}
	if _, told := w.commands(); told.Origin != onPaper {
		t.Errorf("expected the daemon to be told of its paper ledger, found %+v; the claim has %v",
			told, w.claim().Annotations)
	}
	w.book = book
	again := w.showing(w.startPod(), 12)
	again.Epoch = 3
	w.report(again)
	w.settle()
	w.expectCondition(v1alpha1.ConditionLedgerConsistent, metav1.ConditionTrue, plan.ReasonWitnessed)
	if s := w.resource().Status; s.Ledger.Origin != onPaper || s.Ledger.Size != 12 {
		t.Errorf("expected the paper ledger to go on, found %+v", s.Ledger)
	}
}

// goingLive returns the first live pod of an agent that held a position on paper.
func (w *world) goingLive() *corev1.Pod {
	w.t.Helper()
	paper := w.goodReport(w.running(func(s *v1alpha1.TauDaemonSpec) {
		plantest.OnKraken("kraken")(s)
		s.Mode = v1alpha1.ModePaper
	}))
	paper.Position.Quantity = "2"
	paper.Quarantine = v1alpha1.QuarantineReport{
		Active:   true,
		Incident: "q7",
		Reason:   "OracleStale",
		Release:  v1alpha1.ReleaseAuto,
	}
	w.report(paper)
	w.settle()
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Mode = v1alpha1.ModeLive })
	w.settle()
	w.endPod()
	w.settle()
	return w.startPod()
}

func TestPositionOnPaperDoesNotShowAsALiveOne(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.goingLive()
	s := w.resource().Status
	if s.Mode != v1alpha1.ModeLive || s.Position != nil || s.Quarantine != nil {
		t.Errorf("expected mode Live and nothing of the ticks on paper, found %s, position %+v, "+
			"quarantine %+v", s.Mode, s.Position, s.Quarantine)
	}
}

// TestFailedWayToLiveCanBeRevertedLong: a wrong Secret's name or account can only be fixed on paper.
func TestFailedWayToLiveCanBeRevertedLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	halts := func(position string) func(*world, *corev1.Pod) {
		return func(w *world, pod *corev1.Pod) {
			w.send(&v1alpha1.Report{
				Version:  1,
				PodUID:   string(pod.UID),
				BootID:   "boot-2",
				Epoch:    1,
				Phase:    v1alpha1.PhaseHalted,
				Reason:   "VenueFailed",
				Position: v1alpha1.PositionReport{Quantity: position},
			})
		}
	}
	for name, c := range map[string]struct {
		daemon   func(*world, *corev1.Pod)
		expected v1alpha1.Mode
	}{
		"the daemon never starts":                  {func(*world, *corev1.Pod) {}, v1alpha1.ModePaper},
		"the daemon halts before its first tick":   {halts(""), v1alpha1.ModePaper},
		"not if it finds a position in its ledger": {halts("0.02"), v1alpha1.ModeLive},
		"not if it took the Lease and is silent": {func(w *world, _ *corev1.Pod) {
			lease := w.lease()
			lease.Spec.LeaseTransitions = new(int32(2))
			w.must(w.c.Update(w.ctx, lease))
		}, v1alpha1.ModeLive},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			c.daemon(w, w.goingLive())
			w.settle()
			w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Mode = v1alpha1.ModePaper })
			w.settle()
			if *w.set().Spec.Replicas == 0 {
				w.endPod()
				w.settle()
			}
			if mode := w.resource().Status.Mode; mode != c.expected {
				t.Errorf("expected mode %s, found %s: %s",
					c.expected, mode, w.condition(v1alpha1.ConditionReady).Message)
			}
		})
	}
}

func TestStalledAgentBuysNothingAfterModePaper(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.running(plantest.OnKraken("kraken"))
	w.edit(func(s *v1alpha1.TauDaemonSpec) {
		s.Mode = v1alpha1.ModePaper
		s.Pod.Image = "registry.test/not-allowed"
	})
	w.settle()
	w.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, plan.ReasonNotAllowed)
	if c, _ := w.commands(); !c.ReduceOnly {
		t.Errorf("expected the order to buy nothing, found %+v", c)
	}
}

// TestLivePositionIsGuardedAlsoIfTheUserDeletesTheStatefulSet: a user may delete it because the
// agent seems stuck on its way to paper.
func TestLivePositionIsGuardedAlsoIfTheUserDeletesTheStatefulSet(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	pod := w.running(plantest.OnKraken("kraken-of-lost-set-test"))
	holding := w.goodReport(pod)
	holding.Position.Quantity = "0.02"
	w.report(holding)
	w.settle()
	live := w.set().Annotations[desired.AnnotationTemplate]
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Mode = v1alpha1.ModePaper })
	w.settle()
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonChangingMode)

	w.must(w.c.Delete(w.ctx, w.set()))
	w.endPod() // as the garbage collector would
	w.settle()
	if s := w.resource().Status; s.Mode != v1alpha1.ModeLive || w.lease().Labels[desired.LabelAccount] == "" {
		t.Errorf("expected mode Live, which keeps its account, found %s and %v", s.Mode, w.lease().Labels)
	}
	if again := w.set(); again.Annotations[desired.AnnotationTemplate] != live || *again.Spec.Replicas != 1 {
		t.Errorf("expected the live daemon to come back as it was, found %d replicas of %s", *again.Spec.Replicas,
			again.Annotations[desired.AnnotationTemplate])
	}
	if c, _ := w.commands(); !c.ReduceOnly {
		t.Errorf("expected the order to buy nothing, found %+v", c)
	}

	sold := w.goodReport(w.startPod())
	sold.Epoch = 2
	sold.ReduceOnly = true
	w.report(sold)
	w.settle()
	w.endPod()
	w.settle()
	if s := w.resource().Status; s.Mode != v1alpha1.ModePaper {
		t.Errorf("sold: expected mode Paper, found %s", s.Mode)
	}
}

// TestUpgradeRestartsOnlyAgentsAtRestAFewAtATimeLong plays the cluster for agents of which some hold
// a position.
func TestUpgradeRestartsOnlyAgentsAtRestAFewAtATimeLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	const (
		agents  = 6
		holding = 2
	)
	first := newWorld(t)
	all := []*world{first}
	for len(all) < agents {
		all = append(all, first.neighbour())
	}
	for i, w := range all {
		pod := w.running(plantest.OnKraken(fmt.Sprint("account-", i)))
		if i < holding {
			r := w.goodReport(pod)
			r.Position.Quantity = "10"
			w.report(r)
		}
	}
	first.upgradeOperator(nextImage)
	for _, w := range all {
		w.r = first.r
	}

	restarted := map[*world]bool{}
	// round does a pass over each agent, and then what kubelets and daemons would do. It returns false
	// if nothing happened.
	round := func() (busy bool) {
		t.Helper()
		replaced := 0
		for _, w := range all {
			busy = len(w.pass()) > 0 || busy
		}
		for i, w := range all {
			pod := w.pod()
			orders, _ := w.commands()
			said := &v1alpha1.Report{}
			w.must(json.Unmarshal([]byte(w.lease().Annotations[v1alpha1.AnnotationReport]), said))
			if pod.DeletionTimestamp == nil {
				if said.ReduceOnly != orders.ReduceOnly {
					said.ReduceOnly = orders.ReduceOnly
					busy = true
					w.report(said)
				}
				continue
			}
			replaced++
			restarted[w] = true
			if !said.ReduceOnly || said.Position.Quantity != "0" {
				t.Errorf("agent %d: expected a restart only at rest and without a position, found %+v", i, said)
			}
			w.endPod()
			w.pass()
			next := w.goodReport(w.startPod())
			next.Epoch = said.Epoch + 1
			w.report(next)
		}
		if replaced > plan.AgentsAtOnce {
			t.Errorf("expected at most %d agents restarted at a time, found %d", plan.AgentsAtOnce, replaced)
		}
		return busy || replaced > 0
	}
	settle := func() {
		t.Helper()
		for range 50 {
			if !round() {
				return
			}
		}
		t.Fatal("expected an update that ends, found something to do after 50 rounds")
	}
	settle()
	if len(restarted) != agents-holding {
		t.Errorf("expected the %d agents without a position restarted, found %d", agents-holding, len(restarted))
	}
	for _, w := range all[:holding] {
		if c, _ := w.commands(); c.Flatten || w.pod().Spec.Containers[0].Image != testImage {
			t.Errorf("expected the position kept and no restart, found %+v", c)
		}
		w.report(w.goodReport(w.pod()))
	}
	settle()
	if len(restarted) != agents {
		t.Errorf("all sold: expected all %d agents restarted, found %d", agents, len(restarted))
	}
}

// TestReleaseThatCannotSellReachesThreeAgentsLong also runs the command with which the status says that an
// administrator can pass over an agent. The cluster rejects budgets, which each restart asks for.
func TestReleaseThatCannotSellReachesThreeAgentsLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	first := newWorld(t)
	all := []*world{first, first.neighbour(), first.neighbour(), first.neighbour(), first.neighbour()}
	for i, w := range all {
		w.running(plantest.OnKraken(fmt.Sprint("account-", i)))
	}
	first.upgradeOperator(nextImage)
	first.denyApplies("PodDisruptionBudget")
	var upgraded []*world
	settle := func() {
		for range 12 {
			for _, w := range all {
				w.r = first.r
				w.pass()
				if w.playReleaseThatCannotSell() {
					upgraded = append(upgraded, w)
				}
			}
		}
	}
	settle()
	if len(upgraded) != plan.AgentsAtOnce {
		t.Fatalf("expected the release on %d agents, found %d", plan.AgentsAtOnce, len(upgraded))
	}
	if ready := upgraded[0].condition(v1alpha1.ConditionReady).Message; !regexp.MustCompile(
		`began with the upgrade.*helm rollback.*API key`).MatchString(ready) {
		t.Errorf("expected the upgrade as the first suspect, and the way back, found %q", ready)
	}
	waiting := all[slices.IndexFunc(all, func(w *world) bool { return !slices.Contains(upgraded, w) })]
	message := meta.FindStatusCondition(waiting.resource().Status.Conditions, v1alpha1.ConditionUpToDate).Message
	if !strings.Contains(message, "SellNotPermitted") || strings.Contains(message, "kubectl patch") {
		t.Errorf("expected the problem, and no name of an agent in another namespace, found %q", message)
	}
	message = upgraded[0].condition(v1alpha1.ConditionUpToDate).Message
	command := regexp.MustCompile(`SellNotPermitted.*kubectl patch taudaemon (\S+) -n (\S+) --subresource=status ` +
		`--type=merge -p '(.*)'$`).FindStringSubmatch(message)
	if command == nil {
		t.Fatalf("expected the problem and a way to pass over its agent, found %q", message)
	}
	holder := &v1alpha1.TauDaemon{ObjectMeta: metav1.ObjectMeta{Name: command[1], Namespace: command[2]}}
	first.must(first.c.Status().Patch(t.Context(), holder, client.RawPatch(types.MergePatchType, []byte(command[3]))))
	settle()
	if len(upgraded) != plan.AgentsAtOnce+1 {
		t.Errorf("expected the release on one more agent, found %d in all", len(upgraded))
	}
}

// playReleaseThatCannotSell takes the next step of the kubelet or the daemon. It reports whether it has
// started a new pod. The new daemon is healthy at first, and finds its fault with its first probe.
func (w *world) playReleaseThatCannotSell() (started bool) {
	orders, _ := w.commands()
	said := &v1alpha1.Report{}
	w.must(json.Unmarshal([]byte(w.lease().Annotations[v1alpha1.AnnotationReport]), said))
	switch {
	case w.pod().DeletionTimestamp != nil:
		w.endPod()
		w.pass()
		pod := w.startPod()
		w.pass() // The position is unknown now, so the operator wants a budget.
		next := w.goodReport(pod)
		next.Epoch = said.Epoch + 1
		next.Probing = true
		w.report(next)
		return true
	case said.Probing:
		said.Probing = false
		said.Problems = []v1alpha1.Problem{{Code: "SellNotPermitted", Since: said.Time(), NeedsFix: true}}
	}
	said.ReduceOnly = orders.ReduceOnly
	w.report(said)
	return false
}

// holding starts an agent that holds a position.
func (w *world) holding(change func(*v1alpha1.TauDaemonSpec)) {
	w.t.Helper()
	r := w.goodReport(w.running(change))
	r.Position.Quantity = "10"
	w.report(r)
	w.settle()
}

func (w *world) expectReplaced(when string, expected bool) {
	w.t.Helper()
	w.settle()
	if found := w.pod().DeletionTimestamp != nil; found != expected {
		w.t.Errorf("%s: expected the pod to be replaced: %t, found %t: %s", when, expected, found,
			w.condition(v1alpha1.ConditionUpToDate).Message)
	}
}

// TestEditThatChangesNoPodTakesNoNewVersionAlong: one commit may hold the edit and the operator.
func TestEditThatChangesNoPodTakesNoNewVersionAlong(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.holding(liveOnKraken)
	w.edit(func(s *v1alpha1.TauDaemonSpec) {
		s.LogLevel = "debug"
		s.OnStop = v1alpha1.StopFlatten
		s.Ledger.Retention = "2h"
	})
	w.upgradeOperator(nextImage)
	w.expectReplaced("a new version and a log level", false)
	w.expectCondition(v1alpha1.ConditionUpToDate, metav1.ConditionFalse, plan.ReasonHoldsPosition)
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.OnStop = v1alpha1.StopKeep }) // no finalizer may keep the resource
	w.settle()
}

func TestEditThatWasStalledIsStillAnEditForTheNextOperator(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.holding(nil)
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Pod.Image = nextImage })
	w.expectReplaced("the image is not allowed", false)
	w.upgradeOperator(testImage)
	w.r.Allowed.Images = []string{nextImage}
	w.expectReplaced("the next operator allows the image", true)
}

func TestEditThatHasArrivedTakesNoLaterVersionAlongLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	w := newWorld(t)
	w.holding(liveOnKraken)
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Risk.StopLossBps = ptr.To(int32(300)) })
	w.expectReplaced("a stop loss", true)
	w.endPod()
	next := w.goodReport(w.startPod())
	next.Epoch = 2
	next.Position.Quantity = "10"
	w.report(next)
	w.settle()
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Tick.Deadline = agentspec.Effective(s).Tick.Deadline })
	w.expectReplaced("a derived default", false)
	w.upgradeOperator(nextImage)
	w.expectReplaced("a new version", false)
}

func TestStatefulSetThatLostItsRecordGetsItBackWithoutARestart(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.holding(liveOnKraken)
	set := w.set()
	delete(set.Annotations, desired.AnnotationInputs)
	w.must(w.c.Update(w.ctx, set))
	w.upgradeOperator(nextImage)
	w.expectReplaced("a new version", false)
	if found := w.set().Generation; found != set.Generation {
		t.Errorf("expected the StatefulSet's generation %d, found %d", set.Generation, found)
	}
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Risk.StopLossBps = ptr.To(int32(300)) })
	w.expectReplaced("a stop loss", true)
}

// expectOthersGetTheirTurn upgrades the operator with as many agents as there are rollout slots,
// which block has made unable to change. It expects that one more agent gets the new version.
func expectOthersGetTheirTurn(t *testing.T, block func(*world)) {
	t.Helper()
	last := newWorld(t)
	var all []*world
	for range plan.AgentsAtOnce {
		all = append(all, last.neighbour())
	}
	all = append(all, last)
	for _, w := range all {
		resting := w.goodReport(w.running(nil))
		resting.ReduceOnly = true
		w.report(resting)
		w.upgradeOperator(nextImage)
	}
	for _, w := range all[:plan.AgentsAtOnce] {
		w.r = last.r
		block(w)
		_, _ = w.tryPass() // a refusal is an error
		if state := w.resource().Status.State; state != v1alpha1.StateStalled {
			t.Fatalf("expected the state Stalled, found %s", state)
		}
	}
	last.expectReplaced("despite stalled agents", true)
}

func TestAgentsThatMustKeepTheirPodsTakeNoTurnLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	expectOthersGetTheirTurn(t, func(w *world) { w.must(w.c.Delete(w.ctx, w.claim())) })
}

func TestAgentThatWaitsForANewVersionIsNotRenderedAgain(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.holding(liveOnKraken)
	w.upgradeOperator(nextImage)
	w.settle()
	o, err := w.r.observe(w.ctx, w.resource())
	w.must(err)
	if !o.NewVersion() || !o.Wanted.IsOutline() {
		t.Errorf("expected only the outline of a new version, found %+v", o.Wanted)
	}
}

func TestAgentThatFindsAllSlotsTakenLearnsOfAFailedUpdate(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.running(nil)
	w.upgradeOperator(nextImage)
	w.r.slots.of = map[types.NamespacedName]bool{w.key("a"): true, w.key("b"): true, w.key("c"): true}
	w.settle()
	w.expectCondition(v1alpha1.ConditionUpToDate, metav1.ConditionFalse, plan.ReasonWaitingForRolloutSlot)

	other := w.manifest()
	other.Name = "a"
	w.must(w.c.Create(w.ctx, other))
	other.Status.Rollout.Phase = v1alpha1.RolloutFailed
	w.must(w.c.Status().Update(w.ctx, other))
	w.settle()
	w.expectCondition(v1alpha1.ConditionUpToDate, metav1.ConditionFalse, plan.ReasonUpdateStopped)
}
