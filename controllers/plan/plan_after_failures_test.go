package plan_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

func TestPlanDoesLessAfterApplyFailures(t *testing.T) {
	wanted := &desired.Template{Digest: "wanted"}
	whole := plan.Plan{Template: wanted, Replicas: 1, DeletePod: "pod"}
	stopped := plan.Plan{Template: wanted, DeletePod: "pod"}
	for name, c := range map[string]struct {
		failures                  plan.ApplyFailures
		running, holds, newLedger bool
		want                      plan.Plan
	}{
		"none":                     {want: whole},
		"the template":             {failures: plan.ApplyFailures{Template: true}, want: plan.Plan{Replicas: 1}},
		"a new ledger":             {failures: plan.ApplyFailures{Template: true}, running: true, newLedger: true},
		"a child, before a start":  {failures: plan.ApplyFailures{Children: true}, want: stopped},
		"a child, while it runs":   {failures: plan.ApplyFailures{Children: true}, running: true, want: whole},
		"a child, with a position": {failures: plan.ApplyFailures{Children: true}, holds: true, want: whole},
	} {
		o := &plan.Observed{TauDaemon: &v1alpha1.TauDaemon{}} // it has no approved template
		if c.running {
			o.StatefulSet = &appsv1.StatefulSet{}
		}
		if c.holds {
			o.TauDaemon.Status.Mode = v1alpha1.ModeLive
			o.TauDaemon.Status.Position = &v1alpha1.PositionReport{Quantity: "1"}
		}
		p := whole
		p.NewLedger = c.newLedger
		before := p
		got := p.After(o, plan.ApplyFailures{}.Or(c.failures).Or(plan.ApplyFailures{}))
		if diff := cmp.Diff([]plan.Plan{before, c.want}, []plan.Plan{p, *got}); diff != "" {
			t.Errorf("%s: the plan, and what is left of it (-want +got):\n%s", name, diff)
		}
	}
}
