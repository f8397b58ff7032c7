package status

import (
	"fmt"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
)

func TestCanBuyFollowsTheReportedBlocks(t *testing.T) {
	position := v1alpha1.Block{Code: "PositionOpen", Kind: v1alpha1.BlockTrade}
	preflight := v1alpha1.Block{
		Code:    "PreflightNotPassed",
		Kind:    v1alpha1.BlockLimit,
		Message: "not passed",
		Detail:  "fee: too low",
		Remedy:  "correct it",
	}
	killSwitch := v1alpha1.Block{Code: "KillSwitch", Kind: v1alpha1.BlockPause}
	const allowed = "Running True Allowed: nothing blocks a buy"
	for name, test := range map[string]struct {
		blocks []v1alpha1.Block
		age    time.Duration
		want   string
	}{
		"none": {nil, 0, allowed},
		"a position": {[]v1alpha1.Block{position}, 0,
			"Running False PositionOpen: a position is held; buying resumes after the sale (PositionOpen)"},
		"a cooldown": {
			[]v1alpha1.Block{{Code: "Cooldown", Kind: v1alpha1.BlockTrade, Message: "3 ticks are left"}}, 0,
			"Running False Cooldown: 3 ticks are left; buying resumes by itself (Cooldown)"},
		"a limit": {[]v1alpha1.Block{preflight, position}, 0,
			"Running False PreflightFailed: the agent buys nothing until its exchange account has passed the checks " +
				"for live trading (fee: too low). Correct what the checks have found. " +
				"The daemon repeats them until they pass"},
		"a pause": {[]v1alpha1.Block{killSwitch, preflight}, 0,
			"Paused False KillSwitch: the RiskPolicy's kill switch is engaged; only the owner of the RiskPolicy can " +
				"switch it off (KillSwitch)\nnot passed (fee: too low); correct it (PreflightNotPassed)"},
		"stale": {nil, time.Minute,
			"Unknown Unknown StaleReport: the daemon has not reported to the operator for at least 35s, so the " +
				"agent's state is unknown. It normally reports every 10s"},
	} {
		s := plantest.New(t)
		s.Report.Blocks = test.blocks
		s.Report.Preflight = v1alpha1.PreflightFailed
		s.Now = s.Now.Add(test.age)
		o := s.Observed()
		after := Compute(o, plan.Decide(o), Result{})
		c := meta.FindStatusCondition(after.Conditions, v1alpha1.ConditionCanBuy)
		if got := fmt.Sprintf("%s %s %s: %s", after.State, c.Status, c.Reason, c.Message); got != test.want {
			t.Errorf("%s: expected %q, found %q", name, test.want, got)
		}
	}
}

func TestCanBuyHasTheWarningsOfThePreflight(t *testing.T) {
	s := plantest.New(t)
	s.Report.Preflight = v1alpha1.PreflightWarning
	s.Report.PreflightFindings = "fee: high"
	o := s.Observed()
	c := meta.FindStatusCondition(Compute(o, plan.Decide(o), Result{}).Conditions, v1alpha1.ConditionCanBuy)
	const want = "True PassedWithWarnings: the agent may buy, but the checks of its exchange account gave warnings " +
		"(fee: high)"
	if got := fmt.Sprintf("%s %s: %s", c.Status, c.Reason, c.Message); got != want {
		t.Errorf("expected %q, found %q", want, got)
	}
}
