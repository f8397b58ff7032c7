package status

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
)

// TestTradingRecordsEachEventOnce gives each step only the stored status, as after a restart.
func TestTradingRecordsEachEventOnce(t *testing.T) {
	const (
		buy     = `{"epoch":1,"number":1,"reason":"Bought","message":"A."}`
		sale    = `{"epoch":1,"number":2,"reason":"Sold","message":"B."}`
		burn    = `{"epoch":2,"number":1,"reason":"Burned","message":"C."}`
		reached = "Warning LimitReached Not buying, because 3 trades are used."
		release = " It ends automatically once the fault is over."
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
		{name: "a worse limit, in a shortened report", blocks: []v1alpha1.Block{limit, {Code: "MaxTotalLoss"}},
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
