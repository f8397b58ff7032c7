package controllers

import (
	"encoding/json"
	"errors"
	"io/fs"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/daemon/test/released"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

// restore creates recorded resources with their status, and returns their namespace. The API server gives
// each a new UID, which replaces the old one wherever that is named. A field that today's schema lacks fails.
func (w *world) restore(recorded []byte) string {
	w.t.Helper()
	text, err := yaml.YAMLToJSON(recorded)
	w.must(err)
	item := func(i int) *unstructured.Unstructured {
		var list unstructured.UnstructuredList
		w.must(json.Unmarshal(text, &list))
		if i == len(list.Items) {
			return nil
		}
		list.Items[i].SetResourceVersion("")
		return &list.Items[i]
	}
	c := client.WithFieldValidation(envtest.Client(w.t), metav1.FieldValidationStrict)
	namespace := item(0).GetNamespace()
	w.must(c.Create(w.ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}}))
	w.scope.Namespaces = append(w.scope.Namespaces, namespace)
	var versions []string
	for i := 0; item(i) != nil; i++ {
		created := item(i)
		w.must(c.Create(w.ctx, created))
		was := item(i)
		text = []byte(strings.NewReplacer(string(was.GetUID()), string(created.GetUID()),
			generationHash(was), generationHash(created)).Replace(string(text)))
		versions = append(versions, created.GetResourceVersion())
	}
	for i, version := range versions {
		whole := item(i)
		whole.SetResourceVersion(version)
		if _, hasStatus := whole.Object["status"]; hasStatus {
			w.must(c.Status().Update(w.ctx, whole))
		} else {
			w.must(c.Update(w.ctx, whole))
		}
	}
	return namespace
}

// generationHash is how desired.AnnotationInputs names a resource's UID. Another one would count as an edit.
func generationHash(o client.Object) string {
	return strconv.FormatUint(plan.Hash(string(o.GetUID()), strconv.FormatInt(o.GetGeneration(), 10)), 16)
}

// The holder has a stop order at the exchange, so it gets today's image at once, and with the same ledger.
func TestReleasedResourcesAreReconciled(t *testing.T) {
	t.Parallel()
	for _, name := range released.Names() {
		recorded, err := fs.ReadFile(released.Set(name), "cluster.yaml")
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		t.Run(name, func(t *testing.T) {
			w := newWorldIn(t, envtest.Client(t), &Scope{})
			w.must(err)
			w.ns = w.restore(recorded)
			agent := w.key("simulated-eth")
			child := w.key(desired.ChildName(agent.Name))
			var lease coordinationv1.Lease
			w.must(w.c.Get(w.ctx, child, &lease))
			w.clock.SetTime(lease.Spec.RenewTime.Time)
			var before, after v1alpha1.TauDaemon
			w.must(w.c.Get(w.ctx, agent, &before))

			for range 4 {
				_, err := w.r.policyReconciler().Reconcile(w.ctx, ctrl.Request{NamespacedName: policyKey(&before)})
				w.must(err)
				seeSet(t, w.ctx, w.c, child)
				passTrials(t, w.ctx, w.c, agent)
				_, err = w.r.Reconcile(w.ctx, ctrl.Request{NamespacedName: agent})
				w.must(err)
			}

			w.must(w.c.Get(w.ctx, agent, &after))
			var set appsv1.StatefulSet
			w.must(w.c.Get(w.ctx, child, &set))
			var policy v1alpha1.RiskPolicy
			w.must(w.c.Get(w.ctx, policyKey(&before), &policy))
			holds := func(kind string) bool { return meta.IsStatusConditionTrue(after.Status.Conditions, kind) }
			got := map[string]any{
				"position":   after.Status.Position.Quantity,
				"ledger":     after.Status.Ledger.Origin,
				"folder":     set.Spec.Template.Annotations[desired.AnnotationLedger],
				"image":      set.Spec.Template.Spec.Containers[0].Image,
				"enforced":   meta.IsStatusConditionTrue(policy.Status.Conditions, "Enforced"),
				"protected":  holds("Protected"),
				"consistent": holds("LedgerConsistent"),
				"stalled":    holds("Stalled"),
			}
			want := map[string]any{
				"position": "2", "ledger": before.Status.Ledger.Origin, "folder": "live-ETH-USD", "image": testImage,
				"enforced": true, "protected": true, "consistent": true, "stalled": false,
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("(-want +got):\n%s\nconditions: %+v\npolicy: %+v",
					diff, after.Status.Conditions, policy.Status)
			}
		})
	}
}
