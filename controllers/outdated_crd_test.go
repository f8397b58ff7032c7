package controllers

import (
	"context"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// renameInCRD renames a field of the status in the CRD, and waits until the API server uses that schema.
// One of the names must be "internal".
func (w *world) renameInCRD(from, to string) {
	w.t.Helper()
	const fields = "/spec/versions/0/schema/openAPIV3Schema/properties/status/properties/"
	crd := &unstructured.Unstructured{}
	crd.SetAPIVersion("apiextensions.k8s.io/v1")
	crd.SetKind("CustomResourceDefinition")
	crd.SetName("taudaemons.taudaemon.io")
	patch := `[{"op": "move", "from": "` + fields + from + `", "path": "` + fields + to + `"}]`
	w.must(w.c.Patch(w.ctx, crd, client.RawPatch(types.JSONPatchType, []byte(patch))))
	inUse := func(ctx context.Context) (bool, error) {
		td := w.resource()
		td.Status.APIKeyID = "probe"
		err := w.c.Status().Update(ctx, td, client.DryRunAll)
		return (td.Status.APIKeyID != "") == (to == "internal"), err
	}
	w.must(wait.PollUntilContextTimeout(w.ctx, 50*time.Millisecond, time.Minute, true, inUse))
}

// withOutdatedCRD runs f while the CRD lacks status.internal. All tests share the CRD, so the caller
// must not be a parallel test.
func (w *world) withOutdatedCRD(f func()) {
	w.renameInCRD("internal", "unused")
	defer w.renameInCRD("unused", "internal")
	f()
}

func TestOutdatedCRDStallsTheAgentAndHoldsItsUpgrade(t *testing.T) {
	w := newWorld(t)
	pod := w.running(nil)
	w.events()
	lease := w.lease()
	lease.Annotations[v1alpha1.AnnotationTrades] = `[{"epoch": 1, "number": 1, "reason": "Bought"}]`
	w.must(w.c.Update(w.ctx, lease))
	w.withOutdatedCRD(func() {
		w.upgradeOperator(nextImage)
		for range 5 {
			w.pass()
		}
		w.expectStalled(plan.ReasonOutdatedCRD, "kubectl apply --server-side -k config/crd")
		w.expectStalled(plan.ReasonOutdatedCRD, "so status.internal can't be stored")
		w.expectCondition(v1alpha1.ConditionUpToDate, metav1.ConditionFalse, plan.ReasonOutdatedCRD)
		events := strings.Join(w.events(), "\n")
		if strings.Count(events, "Warning OutdatedCRD") != 1 || strings.Count(events, "Bought") != 1 {
			t.Errorf("want one Event for the CRD and one for the buy, got:\n%s", events)
		}
		if got := w.pod(); got.UID != pod.UID || got.DeletionTimestamp != nil {
			t.Error("want the same pod, got it replaced")
		}
		if commands, _ := w.commands(); commands.ReduceOnly {
			t.Error("want an agent that may still buy")
		}
	})
	w.settle()
	w.expectNo(v1alpha1.ConditionStalled)
	w.expectCondition(v1alpha1.ConditionUpToDate, metav1.ConditionFalse, plan.ReasonUpdating)
}

func TestOnlyTheAPIServersOwnWordsNameAnUnknownField(t *testing.T) {
	const words = `strict decoding error: unknown field "status.a[0].b", unknown field "status.c"`
	invalid := func(value, detail string) error {
		return apierrors.NewInvalid(schema.GroupKind{}, "", field.ErrorList{
			field.Invalid(field.NewPath("patch"), value, detail),
		})
	}
	for name, c := range map[string]struct {
		err  error
		want string
	}{
		"two unknown fields":      {invalid("{}", words), "status.a[0].b"},
		"the words in a resource": {invalid(words, "too long"), ""},
		"another kind of error":   {apierrors.NewBadRequest(words), ""},
		"no error":                {nil, ""},
	} {
		if got := unknownField(c.err); got != c.want {
			t.Errorf("%s: want %q, got %q", name, c.want, got)
		}
	}
}
