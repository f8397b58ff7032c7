package status

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
)

func TestWaitNamesThePositionAndTheWayOut(t *testing.T) {
	type changes = []func(*scene)
	deleted := (*scene).Delete
	suspend := func(s *scene) { s.TD.Spec.Suspend = true }
	flatten := func(s *scene) { s.TD.Spec.OnStop = v1alpha1.StopFlatten }
	halted := func(s *scene) { s.Report.Phase = v1alpha1.PhaseHalted }
	stopped := func(s *scene) {
		s.Report.Phase = v1alpha1.PhaseStopped
		s.NoPod = true
		s.Replicas = 0
	}
	const (
		sell    = "To sell now, run kubectl tau flatten eth-usd"
		byHand  = "kubectl patch taudaemon eth-usd -n trading"
		restart = "Set spec.suspend to false"
	)
	for _, c := range []struct {
		name         string
		then         changes
		want, wayOut string // the state, the reason of Ready, and that of StopDelayed
	}{
		{"deleted", changes{deleted}, "Deleting HoldsPosition HoldsPosition", sell},
		{"deleted with Flatten", changes{deleted, flatten}, "Deleting Flattening Flattening", "is selling"},
		{"deleted while selling", changes{deleted, func(s *scene) { s.Report.OpenIntent = true }},
			"Deleting HoldsPosition HoldsPosition", sell},
		{"deleted and halted", changes{deleted, halted}, "Halted Halted WaitingForDaemon", byHand},
		{"deleted on a dead node", changes{deleted, func(s *scene) { s.Now = s.Now.Add(time.Hour) }},
			"Unknown StaleReport WaitingForDaemon", byHand},
		{"deleted with an invalid edit", changes{deleted, func(s *scene) { s.TD.Spec.Economics.TradeQuantity = "0" }},
			"Stalled InvalidConfig HoldsPosition", sell},
		{"suspended", changes{suspend}, "Paused HoldsPosition HoldsPosition", sell},
		{"suspended with Flatten", changes{suspend, flatten}, "Pending Flattening Flattening", "is selling"},
		{"stopped", changes{suspend, stopped}, "Stalled PositionUnguarded PositionUnguarded", restart},
		{"stopped and deleted", changes{suspend, stopped, deleted},
			"Stalled PositionUnguarded PositionUnguarded", byHand},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := plantest.New(t)
			s.Live()
			s.Report.Position.Quantity = "2"
			compute := func() *v1alpha1.TauDaemonStatus {
				o := s.Observed()
				return Compute(o, plan.Decide(o), Result{})
			}
			s.TD.Status = *compute()
			for _, change := range c.then {
				change(s)
			}
			after := compute()
			ready := meta.FindStatusCondition(after.Conditions, v1alpha1.ConditionReady)
			delayed := meta.FindStatusCondition(after.Conditions, v1alpha1.ConditionStopDelayed)
			if delayed == nil {
				t.Fatalf("want the condition StopDelayed, got %+v", after.Conditions)
			}
			if got := fmt.Sprintf("%s %s %s", after.State, ready.Reason, delayed.Reason); got != c.want {
				t.Errorf("want %q, got %q", c.want, got)
			}
			for _, part := range []string{"2 ETH", "--keep-coins", c.wayOut} {
				if !strings.Contains(delayed.Message, part) {
					t.Errorf("want a message with %q, got %q", part, delayed.Message)
				}
			}
			told := 0
			for _, e := range Transitions(plantest.Name, &s.TD.Status, after) {
				if strings.EqualFold(strings.TrimSuffix(e.Message, "."), delayed.Message) {
					told++
				}
			}
			if again := Transitions(plantest.Name, after, after); told != 1 || len(again) != 0 {
				t.Errorf("want one Event with that message, got %d and then %v", told, again)
			}
		})
	}
}
