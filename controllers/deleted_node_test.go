package controllers

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

func archivedIn(secret string) func(*v1alpha1.TauDaemonSpec) {
	return func(s *v1alpha1.TauDaemonSpec) { s.Ledger.Archive.SecretRef.Name = secret }
}

// archiving starts an agent with an archive, whose daemon has not archived a head yet.
func (w *world) archiving() *v1alpha1.Report {
	w.t.Helper()
	w.create(archivedIn("archive"))
	w.settle()
	r := w.goodReport(w.startPod())
	r.Ledger = nil
	r.Archive = &v1alpha1.ArchiveReport{PendingRecords: 9}
	w.report(r)
	w.settle()
	return r
}

// strand binds the claim to a local volume of the pod's node, and replaces the pod with one that has
// no node, as Kubernetes would. No Node exists unless the test creates it.
func (w *world) strand() {
	w.t.Helper()
	claim := w.claim()
	onNode := corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{
		{Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpIn, Values: []string{w.ns}},
	}}
	w.must(w.c.Create(w.ctx, &corev1.PersistentVolume{
		ObjectMeta: metav1.ObjectMeta{Name: w.ns},
		Spec: corev1.PersistentVolumeSpec{
			Capacity:               claim.Spec.Resources.Requests,
			AccessModes:            claim.Spec.AccessModes,
			PersistentVolumeSource: corev1.PersistentVolumeSource{Local: &corev1.LocalVolumeSource{Path: "/disk"}},
			NodeAffinity: &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{
				NodeSelectorTerms: []corev1.NodeSelectorTerm{onNode},
			}},
		},
	}))
	claim.Spec.VolumeName = w.ns
	w.must(w.c.Update(w.ctx, claim))
	old := w.pod()
	w.endPod()
	w.replaceWithoutNode(old)
}

// replaceWithoutNode creates the next pod from the StatefulSet's template, and leaves it unscheduled.
func (w *world) replaceWithoutNode(old *corev1.Pod) {
	w.t.Helper()
	next := &corev1.Pod{Spec: w.set().Spec.Template.Spec, ObjectMeta: metav1.ObjectMeta{
		Namespace: w.ns, Name: old.Name,
		Labels: old.Labels, Annotations: old.Annotations, OwnerReferences: old.OwnerReferences,
	}}
	w.must(w.c.Create(w.ctx, next))
}

func TestDeletedNodeStallsOnlyAnAgentWithoutAStandbyLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	const command = "kubectl tau recover " + agentName
	installs := func(edit func(*v1alpha1.TauDaemonSpec)) func(*world) {
		return func(w *world) {
			old := w.pod()
			w.edit(edit)
			w.settle() // The trial passes, and the pod is deleted.
			w.replaceWithoutNode(old)
		}
	}
	for _, c := range []struct {
		name      string
		witnessed bool
		then      func(*world)
		state     v1alpha1.State
	}{
		{"archived", true, func(*world) {}, v1alpha1.StatePending},
		{"no head was archived", false, func(*world) {}, v1alpha1.StateStalled},
		{"the archive was removed", true, installs(archivedIn("")), v1alpha1.StateStalled},
		{"another archive", true, installs(archivedIn("other")), v1alpha1.StateStalled},
		{"the node exists", false, func(w *world) {
			w.must(w.c.Create(w.ctx, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: w.ns}}))
		}, v1alpha1.StatePending},
		{"nodes may not be read", false, func(w *world) {
			w.r.Live = interceptor.NewClient(w.r.Live.(client.WithWatch), interceptor.Funcs{Get: forbidNodes})
		}, v1alpha1.StatePending},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			if r := w.archiving(); c.witnessed {
				r.Ledger = w.book.Head(9)
				w.report(r)
				w.settle()
			}
			w.strand()
			c.then(w)
			w.pass()
			if w.claim().DeletionTimestamp != nil {
				t.Fatal("expected the claim to stay, found it deleted")
			}
			ready := w.condition(v1alpha1.ConditionReady)
			state := w.resource().Status.State
			stalled := c.state == v1alpha1.StateStalled
			if state != c.state || strings.Contains(ready.Message, command) != stalled {
				t.Errorf("expected %s, and the command only if Stalled, found %s: %s", c.state, state, ready.Message)
			}
		})
	}
}

func forbidNodes(
	ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption,
) error {
	if _, is := obj.(*corev1.Node); is {
		return apierrors.NewForbidden(corev1.Resource("nodes"), key.Name, errors.New("no role"))
	}
	return c.Get(ctx, key, obj, opts...)
}

func TestAnchorsAndLossNotesOutliveTheClaimOfADeletedNodeLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	w := newWorld(t)
	w.running(nil)
	noted := w.claim()
	noted.Annotations[desired.AnnotationLosses] = desired.LossNotes{"live-BTC-USD": {InTotal: "5"}}.Encode()
	w.must(w.c.Update(w.ctx, noted))
	w.strand()
	w.settle()
	w.must(w.c.Delete(w.ctx, w.claim())) // as kubectl tau recover does
	w.settle()
	w.expectCondition(v1alpha1.ConditionReconciling, metav1.ConditionTrue, plan.ReasonNodeDeleted)
	old := w.claim()
	old.Finalizers = nil
	w.must(w.c.Update(w.ctx, old))
	for range 3 {
		w.restartOperator()
		w.pass()
	}
	want := old.Annotations[desired.AnnotationAnchors]
	if next := w.claim(); next.UID == old.UID || want == "" || next.Annotations[desired.AnnotationAnchors] != want {
		w.t.Errorf("expected a new claim with the anchors %q, found %v", want, next.ObjectMeta)
	}
	if got := desired.LossNotesOf(w.claim())["live-BTC-USD"].InTotal; got != "5" {
		w.t.Errorf("expected the loss of 5 on the new claim, found %q", got)
	}
	if lost := w.resource().Status.LostVolume; lost != nil {
		w.t.Errorf("expected no lostVolume once the new claim has the anchors, found %+v", lost)
	}
}

func TestArchivedHeadThatIsMissingOrStandsStillIsNoFault(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	r := w.archiving()
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady)
	w.expectCondition(v1alpha1.ConditionLedgerConsistent, metav1.ConditionUnknown, v1alpha1.ReasonNoArchivedHead)
	w.events()

	r.Ledger = w.book.Head(8) // the last head of the previous pod, which had another archive
	r.Archive.Error = "the store is down"
	failing := []v1alpha1.Problem{{
		Code:    string(fault.ArchiveFailing),
		Since:   metav1.NewTime(r.Time().Add(-v1alpha1.ProblemGrace)),
		Message: "nothing is bought until the ledger's archive works",
		Detail:  r.Archive.Error,
	}}
	r.Problems = failing
	w.report(r)
	w.settle()
	w.expectStalled(string(fault.ArchiveFailing), "has not worked yet")

	r.Ledger = w.book.Head(9)
	r.Archive.Error = ""
	r.Problems = nil
	for range 2 {
		r.Tick++
		w.later(plan.Recovery)
		w.report(r)
		w.settle()
	}
	w.events()
	r.Problems = failing
	r.Archive.Error = "the store is down"
	for range 5 {
		r.Tick++
		r.Archive.PendingRecords++
		w.later(time.Minute)
		w.report(r)
		w.settle()
	}
	w.expectCondition(v1alpha1.ConditionLedgerConsistent, metav1.ConditionTrue, plan.ReasonWitnessed)
	want := v1alpha1.ArchiveStatus{
		ArchiveReport: v1alpha1.ArchiveReport{PendingRecords: 14, Error: "the store is down"},
		WitnessedIn:   "archive",
	}
	if found := w.resource().Status.Archive; found == nil || *found != want {
		t.Errorf("expected status.archive %+v, found %+v", want, found)
	}
	const event = "Warning ArchiveFailing the agent buys nothing, because it can't copy its ledger to the " +
		"archive (the store is down); check the object store and the archive's Secret"
	if found := w.events(); !slices.Equal(found, []string{event}) {
		t.Errorf("expected the one Event %q, found %q", event, found)
	}

	r.Ledger = nil // as after a restart during the outage
	w.report(r)
	w.settle()
	if _, told := w.commands(); told.Size != 9 {
		t.Errorf("expected the witnessed head of 9 records on the Lease, found %+v", told)
	}
}
