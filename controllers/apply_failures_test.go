package controllers

import (
	"context"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// denyApplies rejects the operator's applies of that kind, as a webhook does.
func (w *world) denyApplies(kind string) {
	w.failApplies(kind, apierrors.NewBadRequest("denied by a webhook"))
}

func (w *world) failApplies(kind string, err error) {
	w.r.Client = interceptor.NewClient(w.r.Client.(client.WithWatch), interceptor.Funcs{
		Apply: func(
			ctx context.Context, c client.WithWatch, o runtime.ApplyConfiguration, a ...client.ApplyOption,
		) error {
			if *o.(interface{ GetKind() *string }).GetKind() == kind {
				return err
			}
			return c.Apply(ctx, o, a...)
		},
	})
}

// failingPasses reconciles three times, whatever the errors.
func (w *world) failingPasses() {
	for range 3 {
		_, _ = w.tryPass()
	}
}

func TestNewLedgerWithoutAnyTemplateStalls(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.running(nil)
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Market = "SOL/USD" })
	w.settle()
	w.denyApplies("ConfigMap")
	w.endPod()
	for _, cm := range w.configMaps() {
		w.must(w.c.Delete(w.ctx, &cm))
	}
	w.failingPasses()
	w.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, plan.ReasonApplyRejected)
	if replicas := plan.Replicas(w.set()); replicas != 0 {
		t.Errorf("expected no pod on the old ledger, found %d replicas", replicas)
	}
}

func TestStrategyIsReplacedWhileAnAnchorIsRejected(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.create(withModel("model:1"))
	w.settle()
	daemon := w.startPod()
	pod := bootPod(t, w.ctx, w.c, w.strategySet())
	w.denyApplies("PersistentVolumeClaim")
	w.report(w.goodReport(daemon))
	w.edit(withModel("model:2"))
	w.failingPasses()
	w.endPod()
	w.report(w.goodReport(w.startPod()))
	for range 2 {
		w.strategySet() // its controller sees the new template
		w.failingPasses()
	}
	err := w.c.Get(w.ctx, client.ObjectKeyFromObject(pod), pod)
	if !apierrors.IsNotFound(err) && pod.DeletionTimestamp == nil {
		t.Errorf("expected the pod of model:1 to be deleted, found it running, %v", err)
	}
}
