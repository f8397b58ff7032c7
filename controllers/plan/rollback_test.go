package plan_test

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
)

func TestWhenANewTemplateIsRolledBack(t *testing.T) {
	crashes := func(s *scene) {
		s.Pod.Status.ContainerStatuses[0].State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
	}
	reports := func(phase v1alpha1.Phase, reason string) func(*scene) {
		return func(s *scene) {
			s.Report.PodUID, s.Report.Phase, s.Report.Reason, s.Report.Healthy, s.Report.Decision = "pod", phase, reason, false, ""
		}
	}
	for name, c := range map[string]struct {
		given func(*scene)
		age   time.Duration
		want  bool
	}{
		"it is still starting":     {func(*scene) {}, plan.LongestStart - time.Second, false},
		"it never reports":         {func(*scene) {}, plan.LongestStart, true},
		"it has just crashed":      {crashes, plan.LongestFailure - time.Second, false},
		"it keeps crashing":        {crashes, plan.LongestFailure, true},
		"its pod is late":          {func(s *scene) { s.NoPod = true }, plan.LongestFailure - time.Second, false},
		"it gets no pod":           {func(s *scene) { s.NoPod = true }, plan.LongestFailure, true},
		"it halts":                 {reports(v1alpha1.PhaseHalted, "InvalidConfig"), plan.LongestStart, true},
		"a user halted it":         {reports(v1alpha1.PhaseHalted, "HaltOrdered"), plan.LongestStart, false},
		"it waits for a candle":    {reports(v1alpha1.PhaseRunning, ""), plan.LongestStart, false},
		"it crashes after a tick":  {func(s *scene) { crashes(s); s.Report.PodUID, s.Report.Phase = "pod", v1alpha1.PhaseRunning }, time.Hour, false},
		"the agent is flat":        {func(s *scene) { s.Report.Position.Quantity = "0" }, time.Hour, false},
		"the agent is stopped":     {func(s *scene) { s.Replicas = 0 }, time.Hour, false},
		"the next edit is invalid": {func(s *scene) { s.Image = "" }, time.Hour, true},
	} {
		s := plantest.New(t)
		s.Live()
		s.Report.PodUID, s.Report.Phase, s.Report.Position.Quantity = "previous", v1alpha1.PhaseStopped, "10"
		s.Pod.CreationTimestamp.Time = s.Now.Add(-c.age)
		c.given(s)
		o := s.Observed()
		o.LastTicked, o.Memory.NoPodSince = &desired.Template{Digest: "earlier", Ledger: o.Applied.Ledger}, s.Now.Add(-c.age)
		o.ObserveGuard(func(desired.Guard) (*desired.Agent, error) { return &desired.Agent{Template: o.LastTicked}, nil })
		p := plan.Decide(o)
		if got := p.Template == o.LastTicked && p.Commands.ReduceOnly && p.Stalled.Reason == v1alpha1.ReasonGuardOnly; got != c.want {
			t.Errorf("%s: want a rollback: %t, got the plan %+v", name, c.want, p)
		}
	}
}
