package status

import (
	"fmt"
	"slices"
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
		Message: "fee: too low",
		Remedy:  "correct it",
	}
	killSwitch := v1alpha1.Block{Code: "KillSwitch", Kind: v1alpha1.BlockPause}
	const allowed = "Running True Allowed: nothing blocks buys, except during a trade and its cooldown"
	for name, test := range map[string]struct {
		blocks []v1alpha1.Block
		age    time.Duration
		want   string
	}{
		"none":       {nil, 0, allowed},
		"a position": {[]v1alpha1.Block{position}, 0, allowed},
		"a limit": {[]v1alpha1.Block{preflight, position}, 0,
			"Running False PreflightFailed: fee: too low; correct it (PreflightNotPassed)"},
		"a pause": {[]v1alpha1.Block{killSwitch, preflight}, 0,
			"Paused False KillSwitch: KillSwitch\nfee: too low; correct it (PreflightNotPassed)"},
		"stale": {nil, time.Minute,
			"Unknown Unknown StaleReport: no report for at least 35s, expected one every 10s"},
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
	const want = "True PassedWithWarnings: the preflight passed with warnings (fee: high)"
	if got := fmt.Sprintf("%s %s: %s", c.Status, c.Reason, c.Message); got != want {
		t.Errorf("expected %q, found %q", want, got)
	}
}

func TestEachSaleIsOneEvent(t *testing.T) {
	at := func(origin string, size int64) *v1alpha1.TauDaemonStatus {
		return &v1alpha1.TauDaemonStatus{Ledger: &v1alpha1.LedgerReport{Origin: origin, Size: size}}
	}
	report := &v1alpha1.Report{Ledger: at("o", 20).Ledger, Sales: []v1alpha1.Sale{
		{Record: 9, Cause: "StopLoss", Quantity: "1", Price: "95"},
		{Record: 19, Cause: "TakeProfit", Quantity: "2", Price: "110"},
	}}
	const (
		first  = "sold 1 ETH at 95 USD: StopLoss (ledger record 9)"
		second = "sold 2 ETH at 110 USD: TakeProfit (ledger record 19)"
	)
	for name, test := range map[string]struct {
		before, after *v1alpha1.TauDaemonStatus
		want          []string
	}{
		"two between two reports":     {at("o", 9), at("o", 20), []string{first, second}},
		"one is already recorded":     {at("o", 10), at("o", 20), []string{second}},
		"the operator restarts":       {at("o", 20), at("o", 20), nil},
		"the head is not proven yet":  {at("o", 9), at("o", 9), nil},
		"another ledger is accepted":  {at("p", 50), at("o", 20), []string{first, second}},
		"another ledger is not known": {at("p", 5), at("p", 50), nil},
	} {
		var got []string
		for _, e := range Sales("ETH/USD", test.before, test.after, report) {
			got = append(got, e.Message)
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%s: expected %q, found %q", name, test.want, got)
		}
	}
}
