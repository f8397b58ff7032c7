package controllers

import (
	"context"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

func TestReportIsMirroredByOneStatusWriteAndNothingElse(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	pod := w.running(nil)
	report := w.goodReport(pod)
	report.Ledger = w.book.Grow(10).Head(10)
	report.Position.RealizedPnL = "3"
	w.report(report)
	if wrote := w.pass(); !slices.Equal(wrote, []string{"patch status TauDaemon"}) {
		t.Errorf("expected one status write, found %v", wrote)
	}
	s := w.resource().Status
	if s.Ledger.Size != 10 || s.Ledger.ShortHead != report.Ledger.Head[:12] || s.Ledger.Key == "" ||
		s.Ledger.Signature == "" || s.Position.Quantity != "0" || s.State != v1alpha1.StateRunning ||
		s.Mode != v1alpha1.ModePaper || s.Quarantine != nil {
		t.Errorf("expected the report in status, found %+v", s)
	}
	d := s.Daemon
	if d.Pod != pod.Name || d.Node != w.ns || d.Epoch != 1 || d.ReportTime == nil || d.Image != testImage {
		t.Errorf("expected who reported, found %+v", d)
	}
	if m := w.condition(v1alpha1.ConditionHealthy).Message; !strings.HasSuffix(m, "from simulated") {
		t.Errorf("expected the fresh sources by name, found %q", m)
	}
}

func TestReleaseReachesTheLeaseAndLeavesTheDaemonsPartAlone(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.running(nil)
	before := w.lease()
	generation := w.resource().Generation
	w.annotate(v1alpha1.AnnotationVerb, "7 resume q1")
	w.settle()
	after := w.lease()
	if got := after.Annotations[v1alpha1.AnnotationCommands]; got != `{"generation":1,"verb":"7 resume q1"}` {
		t.Errorf("expected the command, found %q", got)
	}
	if got := w.resource().Generation; got != generation {
		t.Errorf("expected generation %d as before, found %d", generation, got)
	}
	if after.Annotations[v1alpha1.AnnotationReport] != before.Annotations[v1alpha1.AnnotationReport] ||
		*after.Spec.HolderIdentity != *before.Spec.HolderIdentity {
		t.Error("expected report and holder to stay, found them changed")
	}
	w.annotate(v1alpha1.AnnotationVerb, "")
	w.settle()
	if got := w.lease().Annotations[v1alpha1.AnnotationCommands]; got != `{"generation":1}` {
		t.Errorf("expected no command, found %q", got)
	}
}

func TestApprovalTravelsBesideAControlCommand(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	report := w.goodReport(w.running(nil))
	report.BuyRequest = &v1alpha1.BuyRequest{
		ID:         "3f9c",
		Quantity:   "0.5",
		Price:      "2000",
		WorstPrice: "2020",
		Expires:    report.Time(),
	}
	w.report(report)
	w.annotate(v1alpha1.AnnotationApprove, "3f9c ada")
	w.annotate(v1alpha1.AnnotationDeny, "77ab bob")
	w.annotate(v1alpha1.AnnotationVerb, "7 resume q1")
	w.settle()
	const commands = `{"generation":1,"verb":"7 resume q1","approve":"3f9c ada","deny":"77ab bob"}`
	if got := w.lease().Annotations[v1alpha1.AnnotationCommands]; got != commands {
		t.Errorf("expected the command, the approval and the denial, found %q", got)
	}
	if got := w.resource().Status.BuyRequest; got == nil || got.ID != "3f9c" || got.WorstPrice != "2020" {
		t.Errorf("expected the request in status, found %+v", got)
	}

	report.BuyRequest = nil
	report.Approval = v1alpha1.ApprovalReport{ID: "3f9c", Response: "bought", Done: true}
	w.report(report)
	w.settle()
	if s := w.resource().Status; s.BuyRequest != nil || s.Approval != report.Approval {
		t.Errorf("expected the response in place of the request, found %+v and %+v", s.Approval, s.BuyRequest)
	}
}

func TestStaleReportTurnsReadyToUnknownWithoutAnEvent(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.running(nil)
	result, err := w.r.Reconcile(w.ctx, ctrlRequest(w))
	w.must(err)
	if want := 35 * time.Second; result.RequeueAfter != want {
		t.Errorf("expected another pass after %s, found %s", want, result.RequeueAfter)
	}
	w.clock.SetTime(w.clock.Now().Add(34 * time.Second))
	w.pass()
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady)
	w.clock.SetTime(w.clock.Now().Add(time.Second))
	w.pass()
	for _, kind := range []string{v1alpha1.ConditionReady, v1alpha1.ConditionHealthy, v1alpha1.ConditionCanBuy,
		v1alpha1.ConditionLedgerConsistent} {
		w.expectCondition(kind, metav1.ConditionUnknown, v1alpha1.ReasonStaleReport)
	}
	if s := w.resource().Status; s.State != v1alpha1.StateUnknown || s.Ledger.Size != 9 {
		t.Errorf("expected state Unknown and the last head, found %s, %v", s.State, s.Ledger)
	}
	// After a restart of the operator the same old report must not look young.
	w.restartOperator()
	if wrote := w.pass(); len(wrote) != 0 {
		t.Errorf("after a restart: expected no write, found %v", wrote)
	}
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionUnknown, v1alpha1.ReasonStaleReport)
	report := w.goodReport(w.pod())
	report.Tick = 100
	w.report(report)
	w.pass()
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady)
}

func TestDeletedLeaseComesBackWithTheEpochInStatus(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	pod := w.running(nil)
	report := w.goodReport(pod)
	report.Epoch = 5
	w.report(report)
	w.settle()
	w.must(w.c.Delete(w.ctx, w.lease()))
	w.settle()
	if got := *w.lease().Spec.LeaseTransitions; got != 5 {
		t.Errorf("expected 5, found %d", got)
	}
}

func TestEventsAreWrittenAtTransitionsOnly(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	pod := w.running(nil)
	w.events()
	bad := w.goodReport(pod)
	bad.Healthy = false
	bad.Blocks = []v1alpha1.Block{{Code: "Quarantined", Kind: v1alpha1.BlockPause, Message: "fresh_exit failed"}}
	bad.Quarantine = v1alpha1.QuarantineReport{
		Active:    true,
		Incident:  "7 resume q1",
		Reason:    "OracleStale",
		SinceTick: 8,
		Release:   v1alpha1.ReleaseAuto,
		Spec:      "04_invariant_monitor_pack.tau",
		Invariant: "fresh_exit",
	}
	bad.Specs = &v1alpha1.SpecsReport{
		Digest:        "0123abcd",
		RuleFileCount: new(int32(1)),
		RuleFiles:     []v1alpha1.RuleFile{{Name: "mine.tau", SHA256: strings.Repeat("a", 64)}},
	}
	for tick := range int64(3) {
		bad.Tick = 8 + tick
		w.report(bad)
		w.pass()
	}
	if got := w.events(); len(got) != 1 || !strings.Contains(got[0], "Quarantined") ||
		!strings.Contains(got[0], "Not buying, because fresh_exit failed.") {
		t.Errorf("expected one Event Quarantined that names the invariant, found %v", got)
	}
	w.expectCondition(v1alpha1.ConditionCanBuy, metav1.ConditionFalse, "Quarantined")
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonQuarantined)
	if q := w.resource().Status.Quarantine; q == nil || q.Incident != "7 resume q1" || q.SinceTick != 8 ||
		q.Invariant != "fresh_exit" || q.Spec != bad.Quarantine.Spec {
		t.Errorf("expected the quarantine in status, found %+v", q)
	}
	if specs := w.resource().Status.Specs; !reflect.DeepEqual(specs, bad.Specs) {
		t.Errorf("expected the specs in status, found %+v", specs)
	}
	good := w.goodReport(pod)
	good.Tick = 20
	w.report(good)
	w.pass()
	got := w.events()
	if len(got) != 2 || !strings.Contains(got[0], "Released") || !strings.Contains(got[1], "Running") {
		t.Errorf("expected Events Released and Running, found %v", got)
	}
}

func TestLongLeaseDoesNotKeepAReportCurrent(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.running(func(s *v1alpha1.TauDaemonSpec) { s.Lease.Duration = "10m" })
	w.later(34 * time.Second)
	w.settle()
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady)
	w.later(2 * time.Second)
	w.settle()
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionUnknown, v1alpha1.ReasonStaleReport)
}

func TestUnchangedChildIsNotReadAgain(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.running(nil)
	w.settle()
	var read []string
	w.r.Live = interceptor.NewClient(w.c.(client.WithWatch), interceptor.Funcs{
		Get: func(
			ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption,
		) error {
			read = append(read, kindOf(obj))
			return c.Get(ctx, key, obj, opts...)
		},
	})
	set := w.set()
	set.Labels["team"] = "a"
	w.must(w.c.Update(w.ctx, set))
	w.pass()
	if got := strings.Join(read, " "); got != "StatefulSet" {
		t.Errorf("expected an uncached read of the changed StatefulSet only, found %q", got)
	}
}
