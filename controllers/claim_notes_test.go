package controllers

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
	"github.com/taudaemon/taudaemon/controllers/witness/witnesstest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// loses reports a flat agent that has lost that much, and obeys ReduceOnly.
func (w *world) loses(r *v1alpha1.Report, amount string) {
	w.t.Helper()
	r.ReduceOnly = true
	r.Position = v1alpha1.PositionReport{Quantity: "0", RealizedPnL: "-" + amount}
	r.Losses = &v1alpha1.LossReport{MaxLossPerDay: "3000", MaxTotalLoss: "15000", LostInTotal: amount, Left: "1"}
	w.report(r)
}

// successor is a second agent in a world's namespace.
type successor struct {
	*world
	name string
}

// settled reconciles the successor, and returns its Stalled condition, which may be zero.
func (s successor) settled() (stall metav1.Condition) {
	s.t.Helper()
	for range 5 {
		seeSet(s.t, s.ctx, s.c, s.key(desired.ChildName(s.name)))
		passTrials(s.t, s.ctx, s.c, s.key(s.name))
		_, err := s.r.Reconcile(s.ctx, ctrl.Request{NamespacedName: s.key(s.name)})
		s.must(err)
	}
	td := &v1alpha1.TauDaemon{}
	s.must(s.c.Get(s.ctx, s.key(s.name), td))
	if c := meta.FindStatusCondition(td.Status.Conditions, v1alpha1.ConditionStalled); c != nil {
		stall = *c
	}
	return stall
}

func (s successor) ownLease() *coordinationv1.Lease {
	s.t.Helper()
	lease := &coordinationv1.Lease{}
	s.must(s.c.Get(s.ctx, s.key(desired.ChildName(s.name)), lease))
	return lease
}

// boot starts the successor's daemon with that API key and a new ledger.
func (s successor) boot(key string) {
	s.t.Helper()
	set := &appsv1.StatefulSet{}
	s.must(s.c.Get(s.ctx, s.key(desired.ChildName(s.name)), set))
	r := s.goodReport(bootPod(s.t, s.ctx, s.c, set))
	r.Ledger = witnesstest.New(s.name).Grow(9).Head(9)
	lease := s.ownLease()
	lease.Annotations[v1alpha1.AnnotationKeyDigest] = key
	encoded, err := json.Marshal(r)
	s.must(err)
	lease.Annotations[v1alpha1.AnnotationReport] = string(encoded)
	lease.Spec.HolderIdentity = new(r.PodUID + "/" + r.BootID)
	s.must(s.c.Update(s.ctx, lease))
}

func (s successor) reduceOnly() bool {
	return strings.Contains(s.ownLease().Annotations[v1alpha1.AnnotationCommands], `"reduceOnly":true`)
}

func (w *world) startNewBudget() {
	w.t.Helper()
	claim := w.claim()
	delete(claim.Annotations, desired.AnnotationLosses)
	w.must(w.c.Update(w.ctx, claim))
}

func TestRenamedAgentWaitsForItsPredecessorAndForANewBudgetLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	for name, secret := range map[string]string{"the same Secret": "kraken", "the same key": "renamed"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.holding(plantest.OnKraken("kraken"))
			w.usesKey("key")
			w.settle()
			w.must(w.c.Delete(w.ctx, w.resource()))
			w.settle()
			next := successor{w, "renamed"}
			td := w.manifest()
			td.Name = next.name
			plantest.OnKraken(secret)(&td.Spec)
			w.must(w.c.Create(w.ctx, td))
			if next.settled(); secret != "kraken" {
				next.boot("key")
			}
			stall := next.settled()
			if !strings.Contains(stall.Message, "That agent was deleted") ||
				!strings.Contains(stall.Message, "kubectl tau flatten "+agentName+" -n "+w.ns+" --keep-coins") {
				t.Errorf("want the deleted predecessor and the way out, got %+v", stall)
			}

			w.loses(w.goodReport(w.pod()), "28.67")
			w.settle()
			w.must(w.c.Delete(w.ctx, w.lease())) // as the garbage collector does
			if next.settled(); secret == "kraken" {
				next.boot("key")
			}
			stall = next.settled()
			command := "kubectl annotate pvc eth-usd-taud -n " + w.ns + " taudaemon.io/losses-"
			if stall.Reason != plan.ReasonEarlierLosses || !next.reduceOnly() ||
				!strings.Contains(stall.Message, "eth-usd has lost 28.67 USD") ||
				!strings.HasSuffix(stall.Message, command) {
				t.Errorf("want no buys, the loss and the command, got %+v", stall)
			}

			w.startNewBudget()
			w.restartOperator()
			if stall := next.settled(); stall.Reason != "" || next.reduceOnly() {
				t.Errorf("with a new budget: want buys, got %+v", stall)
			}
		})
	}
}

func TestNewMarketWaitsForANewBudgetLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	w := newWorld(t)
	pod := w.running(plantest.OnKraken("kraken"))
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Mode = v1alpha1.ModePaper })
	w.settle()
	w.loses(w.goodReport(pod), "5")
	w.settle()
	w.endPod()
	w.settle()
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Market = "BTC/USD" })
	w.settle()
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Mode = v1alpha1.ModeLive })
	w.settle()
	w.book = witnesstest.New("another market")
	r := w.goodReport(w.startPod())
	r.Epoch = 2
	r.Losses = &v1alpha1.LossReport{MaxLossPerDay: "3000", MaxTotalLoss: "15000", LostInTotal: "0", Left: "1"}
	w.report(r)
	w.expectMayBuy("on the new market", false)
	w.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, plan.ReasonEarlierLosses)
	w.expectCondition(v1alpha1.ConditionCanBuy, metav1.ConditionFalse, plan.ReasonEarlierLosses)
	w.startNewBudget()
	w.expectMayBuy("with a new budget", true)
	if note, found := w.claim().Annotations[desired.AnnotationLosses]; found {
		t.Errorf("want the note to stay away, got %s", note)
	}
}

func TestLossIsNotedOnceAndBeforeTheAgentGoes(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	r := w.goodReport(w.running(plantest.OnKraken("kraken")))
	w.loses(r, "5")
	w.settle()
	r.Tick++
	w.report(r)
	if wrote := w.pass(); slices.Contains(wrote, "patch PersistentVolumeClaim") {
		t.Errorf("at rest: want no write to the claim, got %v", wrote)
	}

	w.must(w.c.Delete(w.ctx, w.resource()))
	w.settle()
	w.loses(r, "7")
	working := w.r.Client
	w.r.Client = interceptor.NewClient(working.(client.WithWatch), interceptor.Funcs{
		Patch: func(
			ctx context.Context, c client.WithWatch, obj client.Object, patch client.Patch, opts ...client.PatchOption,
		) error {
			if _, is := obj.(*corev1.PersistentVolumeClaim); is {
				return apierrors.NewForbidden(corev1.Resource("persistentvolumeclaims"), "", errors.New("a policy"))
			}
			return c.Patch(ctx, obj, patch, opts...)
		},
	})
	for range 3 {
		_, _ = w.tryPass() // the rejection is an error
	}
	w.expectCondition(v1alpha1.ConditionStopDelayed, metav1.ConditionTrue, plan.ReasonApplyRejected)
	w.r.Client = working
	w.settle()
	if err := w.c.Get(w.ctx, w.key(agentName), &v1alpha1.TauDaemon{}); !apierrors.IsNotFound(err) {
		t.Errorf("want the agent gone, got %v", err)
	}
	if got := desired.LossNotesOf(w.claim())["live-ETH-USD"].InTotal; got != "7" {
		t.Errorf("want the last loss of 7, got %q", got)
	}
}

func TestFailoverKeepsTheUsersMetadataAndTheLossNotes(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	r := w.witnessed()
	old := w.claim()
	old.Labels["backup"] = "daily"
	old.Annotations["resize.topolvm.io/threshold"] = "20%"
	old.Annotations["volume.kubernetes.io/selected-node"] = "dead"
	old.Annotations[desired.AnnotationLosses] = desired.LossNotes{"live-BTC-USD": {InTotal: "5"}}.Encode()
	w.must(w.c.Update(w.ctx, old))
	pod := w.startStandby()
	early := w.claimNamed(standbyName).Labels["backup"]
	old = w.claim()
	old.Labels["late"] = "yes"
	w.must(w.c.Update(w.ctx, old))
	r.PodUID = string(pod.UID)
	r.Epoch++
	r.UnixMilli = w.clock.Now().UnixMilli()
	w.report(r)
	for range 4 {
		w.restartOperator()
		w.pass()
	}
	claim := w.claimNamed(standbyName)
	got := map[string]string{
		"early":     early,
		"backup":    claim.Labels["backup"],
		"late":      claim.Labels["late"],
		"threshold": claim.Annotations["resize.topolvm.io/threshold"],
		"node":      claim.Annotations["volume.kubernetes.io/selected-node"],
		"loss":      desired.LossNotesOf(claim)["live-BTC-USD"].InTotal,
		"old notes": desired.LossNotesOf(w.claim()).Encode(),
	}
	want := map[string]string{
		"early": "daily", "backup": "daily", "late": "yes", "threshold": "20%", "node": "",
		"loss": "5", "old notes": "",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the new claim (-want +got):\n%s", diff)
	}
}
