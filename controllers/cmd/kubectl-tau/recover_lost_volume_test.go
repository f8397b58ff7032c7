package main

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/witness"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

// newOrigin returns an agent whose daemon has reported another ledger than the witnessed one.
func newOrigin() *v1alpha1.TauDaemon {
	td := quarantined()
	td.Status.State = v1alpha1.StateHalted
	td.Status.Quarantine = nil
	td.Status.Verb.Incident = "h1"
	td.Status.RejectedHead = &v1alpha1.RejectedHead{Reason: witness.ReasonNewOrigin, Origin: "new"}
	return td
}

func TestRecoverDeletesOnlyTheClaimOfADeletedNode(t *testing.T) {
	local := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: "pv"}}
	local.Spec.NodeAffinity = &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{
		NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchExpressions: []corev1.NodeSelectorRequirement{
			{Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpIn, Values: []string{"worker-1"}},
		}}},
	}}
	network := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: "pv"}}
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "worker-1"}}
	old := &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: "agents", Name: "eth-taud", UID: "old"},
		Spec:       corev1.PersistentVolumeClaimSpec{VolumeName: "pv"},
	}
	empty := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{
		Namespace: "agents", Name: "eth-taud", UID: "new",
		Annotations: map[string]string{desired.AnnotationLostHead: "11a275302db9a0f1"},
	}}
	const books = "0.02 ETH, bought at tick 4702"
	for _, c := range []struct {
		name    string
		objects []client.Object
		did     string
		shows   string
	}{
		{"a deleted node", []client.Object{old, local}, "delete accept=new ", books},
		{"an empty claim", []client.Object{empty, node}, "accept=new ", books},
		{"a node that exists", []client.Object{old, local, node}, "", "run kubectl delete node worker-1 first"},
		{"a volume that can follow", []client.Object{old, network}, "", "may still follow the pod"},
	} {
		did := ""
		operator := interceptor.Funcs{
			Delete: func(ctx context.Context, c client.WithWatch, o client.Object, _ ...client.DeleteOption) error {
				did += "delete "
				if err := c.Delete(ctx, o); err != nil {
					return err
				}
				next := empty.DeepCopy()
				next.ResourceVersion = ""
				return c.Create(ctx, next)
			},
			Patch: func(
				ctx context.Context, c client.WithWatch, o client.Object, patch client.Patch, _ ...client.PatchOption,
			) error {
				if err := c.Patch(ctx, o, patch); err != nil {
					return err
				}
				td := o.(*v1alpha1.TauDaemon)
				did += "accept=" + td.Annotations[v1alpha1.AnnotationAcceptLedger] + " "
				td.Status = quarantined().Status
				td.Status.Ledger.Head = "of the new ledger"
				return c.Update(ctx, td)
			},
		}
		cluster := fake.NewClientBuilder().WithScheme(envtest.Scheme(t)).WithObjects(newOrigin()).
			WithObjects(c.objects...).WithInterceptorFuncs(operator).Build()
		root := newRoot(&plugin{client: cluster, namespace: "agents"})
		var out bytes.Buffer
		root.SetOut(&out)
		root.SetErr(&out)
		root.SetArgs([]string{"recover", "eth", "--wait=20s"})
		err := root.ExecuteContext(t.Context())
		shown := fmt.Sprint(&out, err)
		if did != c.did || !strings.Contains(shown, c.shows) || (err == nil) != (did != "") {
			t.Errorf("%s: expected %q and %q, found %q and:\n%s", c.name, c.did, c.shows, did, shown)
		}
	}
}

func TestRecoverOfAReportingAgentSaysThatNothingWasChanged(t *testing.T) {
	td := live("eth", 0)
	td.Status.Ledger = quarantined().Status.Ledger
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: named("eth-taud")}
	claim.UID = "old"
	expect(t, clusterOf(t, interceptor.Funcs{}, td, claim), "recover eth --wait=20s", true, "nothing was changed")
}

func TestRejectedLedgerIsNeitherResumedNorSaidToBe(t *testing.T) {
	unexpected := func(*v1alpha1.TauDaemon) { t.Error("expected no command, found one") }
	out, err := run(t, unexpected, []client.Object{newOrigin()}, "status", "eth")
	if err != nil || strings.Contains(out, "resume") || !strings.Contains(out, "kubectl tau recover eth") {
		t.Errorf("expected a status that names recover and not resume, found %v:\n%s", err, out)
	}
	_, err = run(t, unexpected, []client.Object{newOrigin()}, "resume", "eth", "--wait=0")
	if err == nil || !strings.Contains(err.Error(), "LedgerNewOrigin") {
		t.Errorf("expected resume to be refused for LedgerNewOrigin, found %v", err)
	}
}

func TestRecoverWaitsForTheStatusOfTheOldDaemonsOrder(t *testing.T) {
	unsure := quarantined()
	unsure.Status.UnresolvedOrder = &v1alpha1.UnresolvedOrder{ID: "3f9c"}
	for shown, later := range map[bool]*v1alpha1.TauDaemon{false: quarantined(), true: unsure} {
		cluster := fake.NewClientBuilder().WithScheme(envtest.Scheme(t)).WithObjects(later).Build()
		p := &plugin{client: cluster, namespace: "agents"}
		got := p.awaitOrder(t.Context(), unsure, 0, func(string) {}).Status.UnresolvedOrder
		if (got != nil) != shown {
			t.Errorf("want an unresolved order: %t, got %+v", shown, got)
		}
	}
}

func TestRecoverOutwaitsAHaltThatShowsAfterTheAcceptance(t *testing.T) {
	unsure := quarantined()
	unsure.Status.UnresolvedOrder = &v1alpha1.UnresolvedOrder{ID: "3f9c"}
	states := []v1alpha1.State{v1alpha1.StateHalted, v1alpha1.StatePaused}
	get := func(
		_ context.Context, _ client.WithWatch, _ client.ObjectKey, o client.Object, _ ...client.GetOption,
	) error {
		o.(*v1alpha1.TauDaemon).Status.State = states[0]
		states = states[1:]
		return nil
	}
	cluster := fake.NewClientBuilder().WithScheme(envtest.Scheme(t)).WithInterceptorFuncs(interceptor.Funcs{Get: get})
	p := &plugin{client: cluster.Build(), namespace: "agents"}
	if got := p.awaitOrder(t.Context(), unsure, time.Minute, func(string) {}).Status.State; got != "Paused" {
		t.Errorf("want the state Paused, got %s", got)
	}
}
