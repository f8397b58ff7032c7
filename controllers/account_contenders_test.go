package controllers

import (
	"context"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
	"github.com/taudaemon/taudaemon/daemon/agentspec/proof"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// A daemon waits for its clearance only while its Lease names an account, and its pod may be slow to stop.
func TestSlowerAgentOnOneSecretNeverMayCallTheExchange(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.create(plantest.OnKraken("kraken"))
	w.settle()
	faster := successor{w, "faster"}
	td := w.manifest()
	td.Name = faster.name
	plantest.OnKraken("kraken")(&td.Spec)
	w.must(w.c.Create(w.ctx, td))
	faster.settled()
	w.usesKey("key")
	faster.boot("key")
	faster.settled()

	expectHeldBack := func(when string) {
		t.Helper()
		lease := w.lease()
		waits := lease.Labels[desired.LabelAccount] != "" && !desired.Cleared(lease)
		if c, _ := w.commands(); !waits && c.Halt == "" {
			t.Errorf("%s: want a daemon that waits or halts, got the labels %v and %+v", when, lease.Labels, c)
		}
	}
	working := w.r.Client
	w.r.Client = interceptor.NewClient(working.(client.WithWatch), interceptor.Funcs{
		Apply: func(context.Context, client.WithWatch, runtime.ApplyConfiguration, ...client.ApplyOption) error {
			return context.DeadlineExceeded
		},
	})
	if _, err := w.tryPass(); err == nil {
		t.Fatal("want a failed write of the commands, got none")
	}
	expectHeldBack("after a failed write")
	w.r.Client = working
	w.settle()
	w.expectInUse("TauDaemon " + faster.name)
	expectHeldBack("once it is locked out")
}

func TestRestoredHolderKeepsItsWalletFromAnOlderLedgerLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	for name, before := range map[string]func(rival, holder *world){
		"the rival went to Paper and back": func(rival, holder *world) {
			r := rival.goodReport(rival.running(onWallet))
			rival.edit(func(s *v1alpha1.TauDaemonSpec) { s.Mode = v1alpha1.ModePaper })
			rival.settle()
			r.ReduceOnly = true
			rival.report(r)
			rival.settle()
			rival.endPod()
			rival.settle()
			holder.holding(onWallet)
			rival.edit(onWallet)
		},
		"the rival was the slower one": func(rival, holder *world) {
			rival.create(onWallet)
			rival.settle()
			holder.holding(onWallet)
			rival.report(rival.goodReport(rival.startPod()))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			rival := newWorld(t)
			holder := rival.neighbour()
			if holder.ns < rival.ns { // Within one second, the namespace decides which agent is older.
				rival, holder = holder, rival
			}
			before(rival, holder)
			rival.settle()

			// The restore leaves out the status and the Leases, and creates the holder last.
			for _, w := range []*world{rival, holder} {
				w.vanish(w.resource())
				w.must(w.c.DeleteAllOf(w.ctx, &coordinationv1.Lease{}, client.InNamespace(w.ns)))
			}
			rival.create(onWallet)
			holder.create(onWallet)
			holder.restartOperator()
			holder.settle()
			holder.expectNo(v1alpha1.ConditionStalled)
		})
	}
}

func TestAgentWithItsOwnSpecsGetsAnotherWallet(t *testing.T) {
	t.Parallel()
	w := withEditedKernel(t)
	w.create(func(s *v1alpha1.TauDaemonSpec) {
		onWallet(s)
		withMySpecs(s)
	})
	w.settle()
	w.finishProof(proof.Proven)
	claim := w.claim()
	metav1.SetMetaDataAnnotation(&claim.ObjectMeta, desired.AnnotationAccount, "an earlier wallet")
	w.must(w.c.Update(w.ctx, claim))
	w.report(w.goodReport(w.startPod()))
	w.expectMayBuy("with its key", true)
}
