package controllers

import (
	"testing"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

func TestBooksOutliveTheLeaseTheResourceAndTheVolumeLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	w := newWorld(t)
	policy := policyFor(w.ns)
	w.must(w.c.Create(w.ctx, policy))
	pod := w.running(liveOnKraken)
	report := func(size int64, books string) {
		w.later(v1alpha1.FigureInterval) // books are written with the figures
		r := w.showing(pod, size)
		r.Books = books
		w.report(r)
	}
	expect := func(when, kept, sent string) {
		t.Helper()
		w.settle()
		found := ""
		if books := w.resource().Status.Books; books != nil {
			found = books.Text
		}
		if c, _ := w.commands(); found != kept || c.Books != sent {
			t.Errorf("%s: expected %q in status and %q for the daemon, found %q and %q",
				when, kept, sent, found, c.Books)
		}
	}
	refreshPolicy := func() {
		_, err := w.r.policyReconciler().Reconcile(w.ctx, ctrl.Request{NamespacedName: policyKey(policy)})
		w.must(err)
	}
	report(10, "first")
	expect("after a report", "first", "")
	report(11, "second")
	w.expectWrites("a report with other books", toStatus)
	report(12, "")
	expect("after a report without books", "second", "second")
	report(8, "rolled back")
	expect("after a rejected head", "second", "second")
	refreshPolicy()

	recreate := func(change func(*v1alpha1.TauDaemonSpec)) {
		w.endPod()
		for _, o := range []client.Object{w.resource(), w.claim()} {
			o.SetFinalizers(nil)
			w.must(w.c.Update(w.ctx, o))
			w.must(w.c.Delete(w.ctx, o))
		}
		for _, child := range w.children() { // envtest collects no garbage
			w.must(client.IgnoreNotFound(w.c.Delete(w.ctx, child)))
		}
		refreshPolicy()
		w.create(change)
		// With an empty claim, an agent gets a pod even if it is outside the policy.
		w.must(w.c.Apply(w.ctx,
			desired.BuildVolumeClaim(w.resource(), desired.ChildName(agentName), nil),
			client.FieldOwner(FieldOwner)))
		w.settle()
		pod = w.startPod()
	}
	recreate(func(s *v1alpha1.TauDaemonSpec) { liveOnKraken(s); s.Market = "SOL/USD" })
	expect("in another market", "", "")
	report(20, "of another market")
	expect("after a report of another market", "of another market", "")
	refreshPolicy()
	recreate(liveOnKraken)
	expect("in the allocation's market again", "", "second")
	w.must(w.c.Get(w.ctx, client.ObjectKeyFromObject(policy), policy))
	want := v1alpha1.BooksCopy{Ledger: desired.LedgerFolder(w.resource()), Text: "second"}
	if found := policy.Status.Agents[0].Books; found == nil || *found != want {
		t.Errorf("expected %+v in the policy's status, found %+v", want, found)
	}
}
