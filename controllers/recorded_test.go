package controllers

import (
	"errors"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/hack/test/harness/golden"
)

// TestTheStatusOfEachStateIsRecorded records the conditions that the operator writes. With
// these files hack/test/integration/gitops tests what Argo CD, Flux and kstatus make of each state.
func TestTheStatusOfEachStateIsRecorded(t *testing.T) {
	for name, test := range map[string]struct {
		given func(*scene)
		done  outcome
	}{
		"pending": {func(s *scene) { s.noPod = true }, outcome{}},
		"running": {func(*scene) {}, outcome{}},
		"quarantined": {func(s *scene) {
			s.report.Quarantine = v1alpha1.QuarantineReport{Active: true, Incident: "i-1", Reason: "OracleStale", SinceTick: 5}
			unhealthy(s)
		}, outcome{}},
		"suspended":    {func(s *scene) { s.td.Spec.Suspend, s.noPod = true, true }, outcome{}},
		"update-held":  {func(s *scene) { s.policy(v1alpha1.UpdateManual) }, outcome{}},
		"apply-failed": {func(*scene) {}, outcome{Err: errors.New("the API server did not answer")}},
		"live-to-paper": {func(s *scene) {
			s.live()
			s.td.Spec.Mode = v1alpha1.ModePaper
			s.report.Position.Quantity = "1"
		}, outcome{}},
		"stalled":        {func(s *scene) { s.taken = []string{"Service x"} }, outcome{}},
		"halted":         {func(s *scene) { s.report.Phase, s.report.Reason = v1alpha1.PhaseHalted, "LedgerDamaged" }, outcome{}},
		"report-too-old": {func(s *scene) { s.now = s.now.Add(time.Minute) }, outcome{}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t)
			test.given(s)
			o := s.observed()
			status := computeStatus(o, decide(o), test.done)
			text, err := yaml.Marshal(map[string]any{
				"apiVersion": v1alpha1.GroupVersion.String(), "kind": "TauDaemon",
				"metadata": map[string]any{"name": s.td.Name, "generation": s.td.Generation},
				"status": map[string]any{
					"observedGeneration": status.ObservedGeneration, "state": status.State, "conditions": status.Conditions},
			})
			if err != nil {
				t.Fatal(err)
			}
			golden.Compare(t, "../hack/test/integration/gitops/testdata/"+name+".yaml", string(text))
		})
	}
}
