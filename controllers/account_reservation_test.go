package controllers

import (
	"context"
	"encoding/json"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

var (
	onWallet      = onUniswap("0x" + strings.Repeat("a1", 20))
	onOtherWallet = onUniswap("0x" + strings.Repeat("a2", 20))
)

func suspendedOnWallet(s *v1alpha1.TauDaemonSpec) {
	onWallet(s)
	s.Suspend = true
}

// vanish deletes the resource without waiting for its finalizer, and leaves its children.
func (w *world) vanish(td *v1alpha1.TauDaemon) {
	w.t.Helper()
	w.must(w.c.Patch(w.ctx, td, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))))
	w.must(client.IgnoreNotFound(w.c.Delete(w.ctx, td)))
}

func (w *world) expectMayBuy(when string, want bool) {
	w.t.Helper()
	w.settle()
	if c, _ := w.commands(); c.ReduceOnly == want {
		w.t.Errorf("%s: want buys allowed: %t, got the commands %+v", when, want, c)
	}
}

// expectLockedOut checks that the agent is stopped for another namespace's, of which it learns nothing.
func (w *world) expectLockedOut(by *world) {
	w.t.Helper()
	w.settle()
	w.expectInUse(plan.OtherNamespace)
	stored, err := json.Marshal(w.resource().Status)
	w.must(err)
	if strings.Contains(string(stored), by.ns) {
		w.t.Errorf("want no word of the namespace %s, got %s", by.ns, stored)
	}
	if len(w.instances().Sets) > 0 && *w.set().Spec.Replicas != 0 {
		w.t.Error("want no daemon, got one replica")
	}
}

func TestAgentWithoutTheKeyDoesNotReserveAWalletLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	for name, squat := range map[string]func(*world){
		"suspended": func(w *world) { w.create(suspendedOnWallet) },
		"without a Secret, and with the longest lease": func(w *world) {
			w.create(func(s *v1alpha1.TauDaemonSpec) {
				onWallet(s)
				s.Lease.Duration = "10m"
			})
		},
		"with a wrong key": func(w *world) {
			w.create(onWallet)
			w.settle()
			r := w.goodReport(w.startPod())
			r.Phase = v1alpha1.PhaseHalted
			r.Ledger = nil
			w.report(r)
		},
		"with a report that it repeats while it waits for the Lease": func(w *world) {
			w.create(onWallet)
			w.settle()
			r := w.goodReport(w.startPod())
			r.Ledger = nil
			encoded, err := json.Marshal(r)
			w.must(err)
			w.annotateLease(string(encoded), new("an earlier daemon"))
		},
		"with the ledger and the running pod of another wallet": func(w *world) {
			w.holding(onOtherWallet)
			w.vanish(w.resource())
			w.create(onWallet)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tenant := newWorld(t)
			squat(tenant)
			tenant.settle()
			owner := tenant.neighbour()
			owner.running(onWallet)
			owner.expectMayBuy("with its key", true)
			if got := *owner.lease().Spec.LeaseDurationSeconds; got >= 600 {
				t.Errorf("want the owner's own lease duration, got %d s", got)
			}
			tenant.expectLockedOut(owner)

			owner.must(owner.c.Delete(owner.ctx, owner.lease()))
			tenant.expectLockedOut(owner)
			owner.expectMayBuy("with a new Lease", true)
			owner.expectNo(v1alpha1.ConditionStalled)
		})
	}
}

func TestSuspendedAgentThatNeverRanGivesUpItsAPIKey(t *testing.T) {
	t.Parallel()
	first := newWorld(t)
	first.create(plantest.OnKraken("kraken"))
	first.settle()
	first.startPod()
	first.usesKey("one")
	first.expectKey(nil)
	first.edit(func(s *v1alpha1.TauDaemonSpec) { s.Suspend = true })
	first.settle()
	first.endPod()
	first.settle()
	second := first.neighbour()
	second.create(plantest.OnKraken("kraken"))
	second.settle()
	second.startPod()
	second.usesKey("one")
	second.expectKey(nil)
	first.edit(func(s *v1alpha1.TauDaemonSpec) { s.Suspend = false })
	first.settle()
	first.startPod()
	first.expectKey(second)
}

func TestOnlyOneOfTwoAgentsWithTheKeyEverMayBuy(t *testing.T) {
	t.Parallel()
	older := newWorld(t)
	younger := older.neighbour()
	for _, w := range []*world{older, younger} {
		w.create(onWallet)
		w.expectMayBuy("before its daemon runs", false)
	}
	for _, w := range []*world{older, younger} {
		w.report(w.goodReport(w.startPod()))
	}
	// The younger one is reconciled first, and its status is not stored.
	working := younger.r.Client
	younger.r.Client = interceptor.NewClient(working.(client.WithWatch), interceptor.Funcs{
		SubResourcePatch: func(context.Context, client.Client, string, client.Object, client.Patch,
			...client.SubResourcePatchOption) error {
			return context.DeadlineExceeded
		},
	})
	if _, err := younger.tryPass(); err == nil {
		t.Fatal("want a failed write of the status, got none")
	}
	younger.r.Client = working
	older.expectLockedOut(younger)
	older.expectMayBuy("as the slower one", false)
	younger.expectMayBuy("as the faster one", true)
}

func TestHolderKeepsItsWalletLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	// restore leaves only the resource, without its status, and the claim.
	restore := func(w *world) {
		w.vanish(w.resource())
		w.must(w.c.Delete(w.ctx, w.lease()))
		w.create(suspendedOnWallet)
	}
	for name, change := range map[string]func(*world){
		"without a pod, as if its Secret were missing": func(w *world) { w.endPod() },
		"suspended": func(w *world) {
			w.endPod()
			w.edit(suspendedOnWallet)
			w.settle()
		},
		"deleted": func(w *world) {
			w.must(w.c.Delete(w.ctx, w.resource()))
			w.settle()
		},
		"restored": restore,
		"restored from a claim that names no account": func(w *world) {
			claim := w.claim()
			delete(claim.Annotations, desired.AnnotationAccount)
			w.must(w.c.Update(w.ctx, claim))
			restore(w)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			rival := newWorld(t)
			rival.create(nil)
			holder := rival.neighbour()
			holder.holding(onWallet)
			change(holder)
			rival.restartOperator()
			rival.edit(onWallet)
			rival.expectLockedOut(holder)
		})
	}
}

func TestForgedLedgerTakesNoWalletFromItsHolder(t *testing.T) {
	t.Parallel()
	forger := newWorld(t)
	forger.create(suspendedOnWallet)
	forger.settle()
	holder := forger.neighbour()
	holder.holding(onWallet)
	claim := forger.claim()
	metav1.SetMetaDataAnnotation(&claim.ObjectMeta, desired.AnnotationAccount, desired.AccountDigest(holder.resource()))
	forger.must(forger.c.Update(forger.ctx, claim))
	holder.must(holder.c.Delete(holder.ctx, holder.lease()))
	holder.settle()
	holder.expectNo(v1alpha1.ConditionStalled)
	forger.expectLockedOut(holder)
}

func TestRolloutNamesNoAgentOfAnotherNamespace(t *testing.T) {
	key := types.NamespacedName{Namespace: "mine", Name: "a"}
	other := v1alpha1.TauDaemon{ObjectMeta: metav1.ObjectMeta{Namespace: "their-team", Name: "their-agent"}}
	other.Status.Rollout.Phase = v1alpha1.RolloutFailed
	other.Status.Rollout.WaitsFor = "KeyRejected"
	all := []v1alpha1.TauDaemon{other}
	for _, why := range []*plan.Cause{pausedBy(key, all), noFreeSlot(key, all)} {
		if strings.Contains(why.Message, "their-") || !strings.Contains(why.Message, plan.OtherNamespace) {
			t.Errorf("want an agent without its name, got %q", why.Message)
		}
	}
}

// claimNamed returns any claim of the world's namespace.
func (w *world) claimNamed(name string) *corev1.PersistentVolumeClaim {
	w.t.Helper()
	claim := &corev1.PersistentVolumeClaim{}
	w.must(w.c.Get(w.ctx, w.key(name), claim))
	return claim
}
