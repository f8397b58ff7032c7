package plan_test

import (
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
)

// outdatedHolder returns a sole guard with those problems, whose new version has no trial pod yet.
func outdatedHolder(t *testing.T, problems ...string) *plantest.Scene {
	s := plantest.New(t)
	s.Live()
	s.Upgrade()
	s.Untried = true
	s.Report.Position.Quantity = "2"
	s.TD.Status.Position.Quantity = "2"
	for _, code := range problems {
		s.Report.Problems = append(s.Report.Problems, v1alpha1.Problem{Code: code, Since: metav1.NewTime(s.Now)})
	}
	return s
}

func holdUpgrades(value string) func(*plantest.Scene) {
	return func(s *plantest.Scene) { s.TD.Annotations = map[string]string{v1alpha1.AnnotationHoldUpgrades: value} }
}

func TestNewVersionWaitsOnlyForADaemonThatCanGuard(t *testing.T) {
	const (
		waits   = plan.ReasonHoldsPosition
		rescued = v1alpha1.ReasonOnTrial
	)
	healthy := func(*plantest.Scene) {}
	halted := func(by v1alpha1.HaltActor) func(*plantest.Scene) {
		return func(s *plantest.Scene) {
			holdUpgrades("true")(s)
			s.Report.Phase = v1alpha1.PhaseHalted
			s.Report.Halt = &v1alpha1.HaltReport{By: by}
		}
	}
	silentFor := func(d time.Duration) func(*plantest.Scene) {
		return func(s *plantest.Scene) { s.Now = s.Now.Add(d) }
	}
	noPodFor := func(d time.Duration) func(*plantest.Scene) {
		return func(s *plantest.Scene) {
			s.NoPod = true
			s.Now = s.Now.Add(d)
		}
	}
	for _, c := range []struct {
		name, problem string
		given         func(*plantest.Scene)
		want          string
	}{
		{"it works", "SourceDown", healthy, waits},
		{"a slow exchange", "VenueSlow", healthy, waits},
		{"no signals", "StrategyDown", healthy, waits},
		{"no exchange", "VenueUnavailable", healthy, rescued},
		{"no prices", "StalePrices", healthy, rescued},
		{"refused", "SellNotPermitted", healthy, rescued},
		{"its sale fails", "ExitPending", healthy, rescued},
		{"a newer daemon's problem", "New", func(s *plantest.Scene) { s.Report.Problems[0].Endangers = true }, rescued},
		{"it can't build a sell", "SourceDown", func(s *plantest.Scene) {
			s.Report.Blocks = []v1alpha1.Block{{Code: "SellNotPermitted"}}
		}, rescued},
		{"its deletion waits", "SellNotPermitted", (*plantest.Scene).Delete, rescued},
		{"silent for a while", "SourceDown", silentFor(plan.LongestStart - time.Second), waits},
		{"an old pod, silent for a while", "SourceDown", func(s *plantest.Scene) {
			s.Pod.CreationTimestamp.Time = s.Now.Add(-time.Hour)
			s.Now = s.Now.Add(plan.LongestStart - time.Second)
		}, waits},
		{"silent for long", "SourceDown", silentFor(plan.LongestStart), rescued},
		{"no pod for a while", "SourceDown", noPodFor(plan.LongestFailure - time.Second), waits},
		{"no pod for long", "SourceDown", noPodFor(plan.LongestFailure), rescued},
		{"a pod that stays Pending", "SourceDown", func(s *plantest.Scene) {
			s.Pod.Status = corev1.PodStatus{Phase: corev1.PodPending}
			s.Now = s.Now.Add(plan.LongestFailure)
		}, rescued},

		{"a hold", "SourceDown", holdUpgrades("true"), plan.ReasonUpdateHeld},
		{"a mistyped hold", "SourceDown", holdUpgrades("yes"), plan.ReasonUpdateHeld},
		{"no hold", "SourceDown", holdUpgrades("false"), waits},
		{"a hold, and no sale", "SellNotPermitted", holdUpgrades("true"), rescued},
		{"a hold, and the owner's halt", "SourceDown", halted(v1alpha1.HaltByUser), plan.ReasonUpdateHeld},
		{"a hold, and a daemon that has halted", "SourceDown", halted(v1alpha1.HaltByDaemon), rescued},
		{"a hold of a flat agent", "SellNotPermitted", func(s *plantest.Scene) {
			holdUpgrades("true")(s)
			s.Report.Position.Quantity = "0"
		}, plan.ReasonUpdateHeld},
		{"a hold, and an edit", "SourceDown", func(s *plantest.Scene) {
			holdUpgrades("true")(s)
			s.NewOperator = false
			s.ChangeEconomics()
		}, v1alpha1.ReasonOnTrial},
	} {
		s := outdatedHolder(t, c.problem)
		c.given(s)
		if held := plan.Decide(s.Observed()).Held; held == nil || held.Reason != c.want {
			t.Errorf("%s: want the reason %s, got %+v", c.name, c.want, held)
		}
	}
}

func TestRescueSkipsItsTrialOnlyIfTheNewPodFitsInPlaceOfTheOld(t *testing.T) {
	const (
		quota = `pods "trial" is forbidden: exceeded quota: team, `
		full  = quota + "requested: pods=1, used: pods=3, limited: pods=3"
	)
	for name, c := range map[string]struct {
		rejection string
		observed  func(*plan.Observed)
		replaced  bool
	}{
		"no pod is left":      {rejection: full, replaced: true},
		"the quota is lower":  {rejection: quota + "requested: pods=1, used: pods=3, limited: pods=2"},
		"no quota is at work": {rejection: "violates PodSecurity"},
		"no memory is left": {replaced: true, rejection: quota + "requested: limits.memory=128Mi,requests.cpu=20m, " +
			"used: limits.memory=1Gi,requests.cpu=1, limited: limits.memory=1Gi,requests.cpu=1"},
		"the new pod is larger": {
			rejection: quota + "requested: limits.memory=129Mi, used: limits.memory=1Gi, limited: limits.memory=1Gi"},
		"too early":        {full, func(o *plan.Observed) { o.Rollout().Trial.Failures = 3 }, false},
		"an old rejection": {full, func(o *plan.Observed) { o.Rollout().Trial.RetryTime.Reset() }, false},
		"no slot":          {full, func(o *plan.Observed) { o.NoSlot = &plan.Cause{} }, false},
		"a spec set aside": {full, func(o *plan.Observed) { o.SpecSetAside = true }, false},
	} {
		s := outdatedHolder(t, "SellNotPermitted")
		s.Pod.Spec.Containers = []corev1.Container{{Resources: corev1.ResourceRequirements{
			Limits:   corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("128Mi")},
			Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("20m")},
		}}}
		o := s.Observed()
		o.Rollout().Trial = v1alpha1.TrialStatus{
			Digest:      o.Wanted.Template.Digest,
			Cures:       "SellNotPermitted",
			Failures:    4,
			LastFailure: c.rejection,
			RetryTime:   metav1.NewTime(s.Now),
		}
		if c.observed != nil {
			c.observed(o)
		}
		if p := plan.Decide(o); p.Replacing != c.replaced {
			t.Errorf("%s: want the pod replaced: %t, got %t (%+v)", name, c.replaced, p.Replacing, p.Held)
		}
	}
}

func TestTrialMustDoWhatTheDaemonCannot(t *testing.T) {
	for _, c := range []struct {
		problem, quantity string
		want              desired.TrialChecks
	}{
		{"StalePrices", "2", desired.TrialChecks{Prices: true}},
		{"VenueUnavailable", "2", desired.TrialChecks{Venue: true, Position: "2"}},
		{"VenueUnavailable", "0", desired.TrialChecks{Venue: true}},
		{"SellNotPermitted", "0", desired.TrialChecks{}},
	} {
		s := outdatedHolder(t, c.problem)
		s.Report.OracleFresh = false
		s.Report.Position.Quantity = c.quantity
		s.TD.Status.Position.Quantity = c.quantity
		if diff := cmp.Diff(c.want, s.Observed().TrialChecks(s.Running)); diff != "" {
			t.Errorf("%s with %s coins (-want +got):\n%s", c.problem, c.quantity, diff)
		}
	}
}

func TestRescueWaitsUntilTheDaemonHasHadTimeToRecover(t *testing.T) {
	for _, c := range []struct {
		passedAgo time.Duration
		waitsFor  string
		replaced  bool
	}{
		{plan.RescueConfirmation - time.Second, "", false},
		{plan.RescueConfirmation, "", true},
		{0, "VenueUnavailable", true}, // a rollback
	} {
		s := outdatedHolder(t, "VenueUnavailable")
		s.TD.Status.Rollout.WaitsFor = c.waitsFor
		o := s.Observed()
		passed := plantest.Passed.DeepCopy()
		passed.State.Terminated.FinishedAt.Time = o.Now.Add(-c.passedAgo)
		o.TrialPods = []*corev1.Pod{plantest.TrialPod(desired.DaemonTrialName(plantest.Name), o, *passed)}
		if p := plan.Decide(o); p.Replacing != c.replaced || len(p.Trial.Keep) != 1 {
			t.Errorf("%+v: got the replacement %t, and the trial %+v", c, p.Replacing, p.Trial)
		}
	}
}

func TestDrainWaitsForNoDaemonThatHasLongBeenUnableToSell(t *testing.T) {
	for age, want := range map[time.Duration]bool{time.Minute: true, v1alpha1.ProblemGrace: false} {
		s := outdatedHolder(t, "VenueUnavailable")
		s.Reporting = true
		s.Problems = []plan.Tracked{{Problem: s.Report.Problems[0]}}
		s.Now = s.Now.Add(age)
		if got := plan.Decide(s.Observed()).DisruptionBudget; got != want {
			t.Errorf("after %s: want a budget: %t, got %t", age, want, got)
		}
	}
}

func TestRestartDoesNotEndAProblemThatTheDaemonHasYetToCheck(t *testing.T) {
	for name, c := range map[string]struct {
		probing   bool
		suspected []string
		present   bool
	}{
		"before its probe":      {true, nil, true},
		"while it is suspected": {false, []string{"VenueUnavailable"}, true},
		"after its probe":       {false, nil, false},
	} {
		s := outdatedHolder(t, "VenueUnavailable")
		s.Problems = s.Observed().Memory.Problems
		s.Report.BootID = "next"
		s.Report.Blocks = []v1alpha1.Block{{Code: "PositionOpen"}}
		s.Report.Problems = nil
		s.Report.Probing = c.probing
		s.Report.Suspected = c.suspected
		if got := s.Observed().Memory.Problems; len(got) != 1 || got[0].Present() != c.present {
			t.Errorf("%s: want one problem that is present: %t, got %+v", name, c.present, got)
		}
	}
}

func TestFlatAgentWithoutAPodWaitsForNoSale(t *testing.T) {
	s := plantest.New(t)
	s.Live()
	s.Upgrade()
	s.NoPod = true
	s.Now = s.Now.Add(plan.LongestFailure)
	o := s.Observed()
	if why := o.WhyNotInterrupt(); why != nil || o.NeedsRescue() {
		t.Errorf("want it to wait only for a slot, got the wait %+v and the rescue %t", why, o.NeedsRescue())
	}
}

func TestRescueLacksProofUnlessATrialCanShowAProblem(t *testing.T) {
	for _, c := range []struct {
		problems []string
		want     bool
	}{
		{nil, false},
		{[]string{"VenueUnavailable"}, false},
		{[]string{"ExitPending"}, true},
		{[]string{"ExitBelowFloor", "SourceDown"}, true},
		{[]string{"OrderUnresolved"}, true},
		{[]string{"ExitPending", "StalePrices"}, false},
	} {
		if got := outdatedHolder(t, c.problems...).Observed().RescueLacksProof(); got != c.want {
			t.Errorf("%v: want %t, got %t", c.problems, c.want, got)
		}
	}
}

func TestTighterPolicyWithholdsAnEditButNoRescue(t *testing.T) {
	for _, c := range []struct {
		problem          string
		edited, withheld bool
	}{
		{"SourceDown", false, true},
		{"SellNotPermitted", false, false},
		{"SellNotPermitted", true, true},
	} {
		s := outdatedHolder(t, c.problem)
		s.NewOperator = !c.edited
		o := s.Observed()
		o.Violation = errors.New("risk.maxLossPerDay is above the policy's limit")
		if err := o.ChooseWanted(); err != nil || (o.Wanted == nil) != c.withheld {
			t.Errorf("%+v: got withheld: %t, and the error %v", c, o.Wanted == nil, err)
		}
	}
}
