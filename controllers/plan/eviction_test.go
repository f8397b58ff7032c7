package plan_test

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
)

func TestWhatAnEvictionDoes(t *testing.T) {
	type edit = func(*plantest.Scene)
	type edits = []edit
	type outcome struct {
		reason                   string
		budget, noBuy, sellFirst bool
	}
	action := func(a v1alpha1.EvictionAction) edit {
		return func(s *plantest.Scene) { s.TD.Spec.OnEviction.Action = a }
	}
	stop := func(state v1alpha1.ExchangeStopState) edit {
		return func(s *plantest.Scene) { s.Report.ExchangeStop = &v1alpha1.ExchangeStopReport{State: state} }
	}
	pendingFor := func(d time.Duration) edit {
		return func(s *plantest.Scene) {
			s.TD.Status.Conditions = []metav1.Condition{
				{Type: v1alpha1.ConditionEvictionPending, Status: metav1.ConditionTrue, LastTransitionTime: metav1.NewTime(s.Now.Add(-d))}}
		}
	}
	live, working := (*plantest.Scene).Live, stop(v1alpha1.ExchangeStopWorking)
	keep, flatten, wait := action(v1alpha1.EvictionKeep), action(v1alpha1.EvictionFlatten), action(v1alpha1.EvictionWaitUntilFlat)
	holds := func(s *plantest.Scene) { s.Report.Position.Quantity = "2" }
	confirmed := func(s *plantest.Scene) { s.Report.ReduceOnly = true }
	selling := func(s *plantest.Scene) { s.Report.Draining = true }
	openOrder := func(s *plantest.Scene) { s.Report.OpenIntent = true }
	stale := func(s *plantest.Scene) { s.Now = s.Now.Add(time.Hour) }
	halted := func(s *plantest.Scene) { s.Report.Phase = v1alpha1.PhaseHalted }
	evicted := func(s *plantest.Scene) { s.Pod.DeletionTimestamp = &metav1.Time{Time: s.Now} }
	anHour := func(s *plantest.Scene) { s.TD.Spec.OnEviction.Timeout = "1h" }
	quiet, cordoned := plan.Node{}, plan.Node{Draining: "is cordoned"}
	blocked := outcome{plan.ReasonBudgetInPlace, true, false, false}
	sells, waits := outcome{plan.ReasonFlattening, true, true, true}, outcome{plan.ReasonWaitingUntilFlat, true, true, false}
	for name, c := range map[string]struct {
		node  plan.Node
		edits edits
		want  outcome
	}{
		"paper keeps by default":              {cordoned, edits{holds}, outcome{}},
		"Keep changes nothing":                {cordoned, edits{live, holds, keep}, outcome{}},
		"flat needs no budget":                {quiet, edits{live}, outcome{}},
		"a position needs one":                {quiet, edits{live, holds}, blocked},
		"so does an open order":               {quiet, edits{live, openOrder}, blocked},
		"and an unknown position":             {quiet, edits{live, stale}, blocked},
		"and a stop that is not confirmed":    {quiet, edits{live, holds, stop(v1alpha1.ExchangeStopPendingNew)}, blocked},
		"a working stop needs none":           {quiet, edits{live, holds, working}, outcome{}},
		"a halted daemon needs none":          {quiet, edits{live, holds, halted}, outcome{}},
		"nodes are hidden":                    {plan.Node{Hidden: true}, edits{live, holds}, outcome{reason: plan.ReasonNodesNotVisible}},
		"Live sells by default":               {cordoned, edits{live, holds}, sells},
		"unless its stop is working":          {cordoned, edits{live, holds, working}, outcome{plan.ReasonExchangeStopWorking, false, true, false}},
		"a sale that has begun continues":     {cordoned, edits{live, holds, working, selling}, sells},
		"no sale on a stale report":           {cordoned, edits{live, holds, working, stale}, waits},
		"Flatten sells in spite of a stop":    {cordoned, edits{live, holds, working, flatten}, sells},
		"Flatten on paper":                    {cordoned, edits{holds, flatten}, sells},
		"WaitUntilFlat":                       {cordoned, edits{holds, wait}, waits},
		"flat, but it may be about to buy":    {cordoned, edits{live}, waits},
		"flat, and it has stopped buying":     {cordoned, edits{live, confirmed}, outcome{v1alpha1.ReasonFlat, false, true, false}},
		"just before the timeout":             {cordoned, edits{live, holds, pendingFor(10*time.Minute - time.Second)}, sells},
		"at the timeout, it still sells":      {cordoned, edits{live, holds, pendingFor(10 * time.Minute)}, outcome{plan.ReasonPositionKept, false, true, true}},
		"a longer timeout":                    {cordoned, edits{holds, wait, anHour, pendingFor(59 * time.Minute)}, waits},
		"no buy while the evicted pod drains": {cordoned, edits{holds, wait, evicted}, outcome{plan.ReasonPositionKept, false, true, false}},
	} {
		t.Run(name, func(t *testing.T) {
			s := plantest.New(t)
			s.Pod.Spec.NodeName = "node-1"
			for _, change := range c.edits {
				change(s)
			}
			o := s.Observed()
			o.Node = c.node
			p := plan.Decide(o)
			if got := (outcome{p.Eviction.Reason, p.Eviction.Budget, p.Commands.ReduceOnly, p.Commands.Flatten}); got != c.want {
				t.Errorf("want %+v, got %+v: %s", c.want, got, p.Eviction.Message)
			}
			if p.DeletePod != "" || p.Template.Digest != o.PodDigest() {
				t.Error("want the pod to stay, got another template")
			}
			if next := plan.RequeueAfter(o, p); p.Eviction.Budget && c.node == cordoned && (next == 0 || next > p.Eviction.Left) {
				t.Errorf("want a reconcile by the timeout in %s, got one in %s", p.Eviction.Left, next)
			}
		})
	}
}

func TestOnlyTheTaintsOfARemovalMeanADrain(t *testing.T) {
	for key, want := range map[string]bool{
		"ToBeDeletedByClusterAutoscaler": true, "karpenter.sh/disrupted": true,
		"DeletionCandidateOfClusterAutoscaler": false, corev1.TaintNodeNotReady: false,
	} {
		if got := plan.Draining(&corev1.Node{Spec: corev1.NodeSpec{Taints: []corev1.Taint{{Key: key}}}}); (got != "") != want {
			t.Errorf("%s: want a drain %t, got %q", key, want, got)
		}
	}
}
