package gitops

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
	"github.com/taudaemon/taudaemon/controllers/status"
)

// TestMaintenanceAtTheExchangeFailsNoSync checks that an exchange's maintenance fails no sync, and
// gets one warning Event. It gives the operator the reports of an hour without the exchange, and of
// five minutes after it. Argo CD and Flux judge each status.
func TestMaintenanceAtTheExchangeFailsNoSync(t *testing.T) {
	flux := fluxsEvaluator(t, "TauDaemon")
	script := argoCDsScript(t, "TauDaemon")
	for name, position := range map[string]v1alpha1.PositionReport{
		"flat":           {Quantity: "0"},
		"a holder":       {Quantity: "1"},
		"a pending exit": {Quantity: "1", ExitPending: true},
	} {
		t.Run(name, func(t *testing.T) {
			s := plantest.New(t)
			s.Live()
			s.Reporting = true
			start := s.Now
			usual := s.Report
			s.Report = inMaintenance(*usual, position, start)
			var warnings []string
			for elapsed := time.Duration(0); elapsed <= 65*time.Minute; elapsed += 30 * time.Second {
				if elapsed == time.Hour {
					s.Report = usual
				}
				s.Now = start.Add(elapsed)
				s.Report.UnixMilli = s.Now.UnixMilli()
				warnings = append(warnings, reconcile(s)...)
				object, err := runtime.DefaultUnstructuredConverter.ToUnstructured(s.TD)
				must(t, err)
				td := &unstructured.Unstructured{Object: object}
				if got, err := flux.Evaluate(t.Context(), td); err != nil || got.Status != "Current" {
					t.Fatalf("Flux after %v: want Current, got %+v and the error %v", elapsed, got, err)
				}
				if got, message := argoCDsHealth(t, script, td); got != "Healthy" {
					t.Fatalf("Argo CD after %v: want Healthy, got %s (%s)", elapsed, got, message)
				}
			}
			if diff := cmp.Diff([]string{"VenueUnavailable"}, warnings); diff != "" {
				t.Errorf("warnings (-want +got):\n%s", diff)
			}
		})
	}
}

func inMaintenance(r v1alpha1.Report, position v1alpha1.PositionReport, since time.Time) *v1alpha1.Report {
	r.Position = position
	r.Healthy = false
	r.Anomaly = &v1alpha1.AnomalyReport{Code: "VenueUnreachable", Warning: true}
	r.Blocks = []v1alpha1.Block{{Code: "Warning", Kind: v1alpha1.BlockLimit}}
	r.Problems = []v1alpha1.Problem{
		{Code: "VenueUnavailable", Since: metav1.NewTime(since), Endangers: position.Quantity != "0"},
	}
	return &r
}

// reconcile stores the scene's next status, and returns the reasons of the warning Events.
func reconcile(s *plantest.Scene) (warnings []string) {
	o := s.Observed()
	next := status.Compute(o, plan.Decide(o), status.Result{})
	for _, e := range append(status.Transitions(o.TauDaemon.Name, &s.TD.Status, next), status.Trading(o, next)...) {
		if e.Type == corev1.EventTypeWarning {
			warnings = append(warnings, e.Reason)
		}
	}
	s.TD.Status = *next
	s.Problems = o.Memory.Problems
	return warnings
}
