package status

import (
	"errors"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
	"github.com/taudaemon/taudaemon/hack/test/harness/golden"
)

// TestStatusOfEachStateIsRecorded records the conditions that the operator writes. With
// these files daemon/test/integration/gitops tests what Argo CD, Flux and kstatus make of each state.
func TestStatusOfEachStateIsRecorded(t *testing.T) {
	accountUsers := map[string]string{"waiting-successor": "eth-old"}
	for name, test := range map[string]struct {
		given func(*scene)
		done  Result
	}{
		"pending": {func(s *scene) { s.NoPod = true }, Result{}},
		"running": {func(*scene) {}, Result{}},
		"quarantined": {func(s *scene) {
			s.Report.Quarantine = v1alpha1.QuarantineReport{
				Active:    true,
				Incident:  "i-1",
				Reason:    "OracleStale",
				SinceTick: 5,
			}
			s.Report.Blocks = inQuarantine
			unhealthy(s)
		}, Result{}},
		"suspended": {func(s *scene) {
			s.TD.Spec.Suspend = true
			s.NoPod = true
		}, Result{}},
		"update-held":  {func(s *scene) { s.Live(); s.Upgrade(); s.Report.Position.Quantity = "1" }, Result{}},
		"apply-failed": {func(*scene) {}, Result{Err: errors.New("the API server did not answer")}},
		"live-to-paper": {func(s *scene) {
			s.Live()
			s.TD.Spec.Mode = v1alpha1.ModePaper
			s.Report.Position.Quantity = "1"
		}, Result{}},
		"deleted-holder": {func(s *scene) {
			s.Live()
			s.Report.Position.Quantity = "1"
			s.TD.Finalizers = []string{plan.Finalizer}
			s.TD.DeletionTimestamp = &metav1.Time{Time: s.Now}
		}, Result{}},
		"waiting-successor": {func(s *scene) {
			s.Live()
			s.NoPod = true
			s.NoSet = true
			s.Report = nil
		}, Result{}},
		"suspended-holder": {func(s *scene) {
			s.Live()
			s.Report.Position.Quantity = "1"
			s.TD.Spec.Suspend = true
		}, Result{}},
		"stopped-holder": {func(s *scene) {
			s.Live()
			s.Report.Position.Quantity = "1"
			s.TD.Spec.Suspend = true
			s.NoPod = true
			s.Replicas = 0
		}, Result{}},
		"stalled": {func(s *scene) { s.Taken = []plan.Object{{Kind: "Service", Name: "x"}} }, Result{}},
		"halted": {func(s *scene) {
			s.Report.Phase = v1alpha1.PhaseHalted
			s.Report.Reason = "LedgerDamaged"
		}, Result{}},
		"strategy-starts": {strategyWaits("ContainerCreating"), Result{}},
		"strategy-down":   {strategyWaits("CrashLoopBackOff"), Result{}},
		"report-too-old":  {func(s *scene) { s.Now = s.Now.Add(time.Minute) }, Result{}},
	} {
		t.Run(name, func(t *testing.T) {
			s := plantest.New(t)
			test.given(s)
			o := s.Observed()
			o.AccountUser = accountUsers[name]
			status := Compute(o, plan.Decide(o), test.done)
			text, err := yaml.Marshal(map[string]any{
				"apiVersion": v1alpha1.GroupVersion.String(), "kind": "TauDaemon",
				"metadata": map[string]any{"name": s.TD.Name, "generation": s.TD.Generation},
				"status": map[string]any{
					"observedGeneration": status.ObservedGeneration,
					"state":              status.State,
					"conditions":         status.Conditions,
				},
			})
			if err != nil {
				t.Fatal(err)
			}
			golden.Compare(t, "../../daemon/test/integration/gitops/testdata/"+name+".yaml", string(text))
		})
	}
}
