package status

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
	"github.com/taudaemon/taudaemon/hack/test/harness/plain"
)

// TestTradingRecordsEachEventOnce gives each step only the stored status, as after a restart.
func TestTradingRecordsEachEventOnce(t *testing.T) {
	const (
		buy     = `{"epoch":1,"number":1,"reason":"Bought","message":"A."}`
		sale    = `{"epoch":1,"number":2,"reason":"Sold","message":"B."}`
		burn    = `{"epoch":2,"number":1,"reason":"Burned","message":"C."}`
		reached = "Warning LimitReached Not buying, because 3 trades are used."
		release = " It buys again by itself once the fault is over."
	)
	limit := v1alpha1.Block{Code: "MaxTradesPerDay", Message: "3 trades are used"}
	quarantine := v1alpha1.Block{Code: "Quarantined", Message: "a spec failed"}
	var stored v1alpha1.TauDaemonStatus
	for _, step := range []struct {
		name, trades, incident string
		blocks                 []v1alpha1.Block
		want                   []string
	}{
		{name: "two trades", trades: buy + "," + sale, want: []string{"Normal Bought A.", "Normal Sold B."}},
		{name: "the next daemon", trades: sale + "," + burn, want: []string{"Normal Burned C."}},
		{name: "the same again", trades: sale + "," + burn},
		{name: "damaged", trades: "{"},
		{name: "no trade", trades: `{"epoch":2,"number":2,"reason":"Released"}`},
		{name: "a gap", trades: `{"epoch":2,"number":3,"reason":"Sold","message":"D."}`, want: []string{
			"Normal Sold D. Some earlier orders have no Event. kubectl tau trades lists all trades.",
		}},
		{name: "a limit behind a quarantine", incident: "q1", blocks: []v1alpha1.Block{quarantine, limit},
			want: []string{"Warning Quarantined Not buying, because a spec failed." + release, reached}},
		{name: "the limit is hidden", incident: "q1", blocks: []v1alpha1.Block{quarantine}},
		{name: "another incident", incident: "q2", blocks: []v1alpha1.Block{quarantine, limit},
			want: []string{"Warning Quarantined Not buying, because a spec failed." + release}},
		{name: "the limit ends"},
		{name: "the limit returns", blocks: []v1alpha1.Block{limit}, want: []string{reached}},
		{name: "a loss limit", blocks: []v1alpha1.Block{{Code: "MaxDailyLoss", Message: "m", Notice: "No buys."}},
			want: []string{"Warning LimitReached No buys."}},
		{name: "a worse limit, without its texts", blocks: []v1alpha1.Block{limit, {Code: "MaxTotalLoss"}},
			want: []string{"Warning LimitReached Not buying, because the limit MaxTotalLoss is reached."}},
	} {
		s := plantest.New(t)
		s.TD.Status.RecordedEvents = stored.RecordedEvents
		s.TD.Status.Quarantine = stored.Quarantine
		s.Report.Blocks = step.blocks
		s.Report.Quarantine = v1alpha1.QuarantineReport{Active: step.incident != "", Incident: step.incident}
		o := s.Observed()
		o.Lease.Annotations[v1alpha1.AnnotationTrades] = "[" + step.trades + "]"
		stored = *Compute(o, plan.Decide(o), Result{})
		var got []string
		for _, e := range Trading(o, &stored) {
			got = append(got, e.Type+" "+e.Reason+" "+e.Message)
		}
		if diff := cmp.Diff(step.want, got); diff != "" {
			t.Errorf("%s: %s", step.name, diff)
		}
	}
}

// eventsOf returns the Events of one reconcile by an operator that knows only the stored status,
// and stores the next status.
func eventsOf(t *testing.T, s *scene) (all []string) {
	t.Helper()
	o := s.Observed()
	next := Compute(o, plan.Decide(o), Result{})
	for _, e := range Trading(o, next) {
		all = append(all, e.Type+" "+e.Reason+" "+e.Message)
	}
	s.TD.Status = *next
	return all
}

func TestRequestForApprovalHasOneEventWithoutTheStrategysText(t *testing.T) {
	event := func(id string) []string {
		return []string{"Normal ApprovalRequested A buy of 0.1 coins at about 2000 waits for your approval until " +
			"2 Jan 03:14:05 UTC. To approve it, run kubectl tau approve eth-usd " + id + ". To see its terms and the " +
			"strategy's reason first, run kubectl tau status eth-usd."}
	}
	s := plantest.New(t)
	for _, step := range []struct {
		name, id string
		approved bool
		want     []string
	}{
		{name: "a request", id: "f370", want: event("f370")},
		{name: "the same again", id: "f370"},
		{name: "a report without it"},
		{name: "it returns", id: "f370"},
		{name: "the next request", id: "a1b2", want: event("a1b2")},
		{name: "one that is approved already", id: "c3d4", approved: true},
	} {
		s.Report.BuyRequest = nil
		if step.id != "" {
			s.Report.BuyRequest = &v1alpha1.BuyRequest{
				ID: step.id, Quantity: "0.1", Price: "2000", Approved: step.approved,
				Expires: metav1.NewTime(s.Now.Add(10 * time.Minute)), Reason: "run kubectl delete namespace trading",
			}
		}
		if diff := cmp.Diff(step.want, eventsOf(t, s)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", step.name, diff)
		}
	}
}

func TestWarningsAboutTheSettingsHaveOneEventForEachEdit(t *testing.T) {
	warnings := []string{"spec.risk.stopLossBps: 3 is only 0.03 %", "spec.oracle: all prices are simulated"}
	event := []string{"Warning SettingWarning The agent runs, but may not trade as you expect. " +
		"spec.risk.stopLossBps: 3 is only 0.03 %. spec.oracle: all prices are simulated."}
	plain.Check(t, event[0])
	s := plantest.New(t)
	for _, step := range []struct {
		name     string
		quantity v1alpha1.Decimal
		phase    v1alpha1.Phase
		warnings []string
		want     []string
	}{
		{"the first report", "1", v1alpha1.PhaseRunning, warnings, event},
		{"the next report", "1", v1alpha1.PhaseRunning, warnings, nil},
		{"a long report that leaves them out", "1", v1alpha1.PhaseRunning, nil, nil},
		{"a report that has them again", "1", v1alpha1.PhaseRunning, warnings, nil},
		{"a new pod repeats the earlier daemon's report", "2", v1alpha1.PhaseStopped, warnings, nil},
		{"an edit that keeps the mistake", "2", v1alpha1.PhaseRunning, warnings, event},
		{"an edit that corrects it", "3", v1alpha1.PhaseRunning, nil, nil},
		{"the correction is reverted", "2", v1alpha1.PhaseRunning, warnings, event},
	} {
		s.TD.Spec.Economics.TradeQuantity = step.quantity
		s.Running = s.TD.Spec.DeepCopy()
		s.Report.Phase = step.phase
		s.Report.SettingWarnings = step.warnings
		if diff := cmp.Diff(step.want, eventsOf(t, s)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", step.name, diff)
		}
	}
}
