package report

import (
	"fmt"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/proposal"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

func TestProblemsListACauseWithoutItsSymptom(t *testing.T) {
	times := problemTimes{}
	for _, step := range []struct {
		second          int64
		outage, exiting bool
		want            []string
	}{
		{0, true, false, nil},
		{35, true, false, nil}, // one failed probe
		{36, false, false, nil},
		{100, true, true, nil},
		{140, true, true, []string{"VenueUnavailable since 100"}},
		{900, true, true, []string{"VenueUnavailable since 100"}},
		{905, false, true, nil},
		{960, false, true, []string{"ExitPending since 900"}},
		{965, false, false, nil},
	} {
		checks := []check{
			{code: "VenueUnavailable", failed: step.outage, delay: outageDelay},
			{code: "ExitPending", failed: step.exiting, delay: symptomDelay},
		}
		var got []string
		var r v1alpha1.Report
		times.list(checks, true, time.Unix(step.second, 0), &r)
		for _, p := range r.Problems {
			got = append(got, fmt.Sprint(p.Code, " since ", p.Since.Unix()))
		}
		if diff := cmp.Diff(step.want, got); diff != "" {
			t.Errorf("at second %d: %s", step.second, diff)
		}
	}
}

func TestChainProblemEndsOnlyWithAReadingOrItsPosition(t *testing.T) {
	unread := venue.Obstacles{Unread: true}
	mined := &core.UnresolvedOrder{Transaction: &core.Transaction{State: core.TransactionMined}}
	for name, c := range map[string]struct {
		// The problem is found for this many seconds, and then comes the reading next.
		seconds int64
		next    venue.Obstacles
		held    fixed.Value
		order   *core.UnresolvedOrder
		want    []string
	}{
		"a reading fails":             {40, unread, 1, nil, []string{"gone"}},
		"a sale is open":              {40, unread, 1, &core.UnresolvedOrder{}, []string{"gone"}},
		"a sale has succeeded":        {40, unread, 1, mined, nil},
		"a reading shows the coins":   {40, venue.Obstacles{}, 1, nil, nil},
		"the position is written off": {40, unread, 0, nil, nil},
		"it was only suspected":       {39, unread, 1, nil, nil},
	} {
		times := problemTimes{}
		status := loop.RunStatus{State: &core.State{}, Boot: &core.Boot{}}
		status.State.Position.Qty = 1
		gone := chainChecks(status, &loop.Dependencies{Chain: venue.Obstacles{Coins: "gone"}})
		times.list(gone, true, time.Unix(100, 0), &v1alpha1.Report{})
		times.list(gone, true, time.Unix(100+c.seconds, 0), &v1alpha1.Report{})
		status.State.Position.Qty = c.held
		status.Unresolved = c.order
		var r v1alpha1.Report
		times.list(chainChecks(status, &loop.Dependencies{Chain: c.next}), true, time.Unix(1000, 0), &r)
		var got []string
		for _, p := range r.Problems {
			got = append(got, p.Detail)
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestFaultIsSuspectedUntilItIsListed(t *testing.T) {
	times := problemTimes{}
	checks := []check{{code: fault.MarketDelisted, failed: true, delay: outageDelay}}
	var early, late v1alpha1.Report
	times.list(checks, true, time.Unix(100, 0), &early)
	times.list(checks, true, time.Unix(140, 0), &late)
	if diff := cmp.Diff([][]string{{"MarketDelisted"}, nil}, [][]string{early.Suspected, late.Suspected}); diff != "" {
		t.Error(diff)
	}
}

func TestReorganizationExplainsMissingCoins(t *testing.T) {
	r := v1alpha1.Report{Quarantine: v1alpha1.QuarantineReport{Active: true, Reason: "ChainReorganized"}}
	problemTimes{}.list([]check{{code: "CoinsMissing", failed: true}}, true, time.Unix(100, 0), &r)
	if len(r.Problems) > 0 {
		t.Errorf("expected no word of a stolen key, found %+v", r.Problems)
	}
}

func TestEveryCheckHasARow(t *testing.T) {
	r := NewReporter(start(t), nil, nil, &core.State{}, logr.Discard())
	onChain := &core.Boot{Params: core.Params{Pool: true}} // It has all checks.
	run := loop.RunStatus{State: &core.State{}, Boot: onChain}
	for _, c := range r.appendChecks(nil, run, &loop.Dependencies{}, &v1alpha1.Report{}) {
		if w := fault.Of(c.code); w.Cause == "" || w.Remedy == "" {
			t.Errorf("%s: expected a cause and a remedy, found %+v", c.code, w)
		}
	}
}

func TestStrategyIsDownAtOnceIfAStartKnowsThatItIsBroken(t *testing.T) {
	failing := proposal.Health{Error: "it exited"}
	for name, c := range map[string]struct {
		silent         uint64
		health         proposal.Health
		testCall, want string
	}{
		"a first failure":            {1, failing, "", ""},
		"it failed before the start": {2, failing, "", "it exited"},
		"it has not been asked yet":  {2, proposal.Health{}, "", ""},
		"it has worked in between":   {2, proposal.Health{Error: "it exited", Responded: true}, "", ""},
		"a failed test call":         {0, proposal.Health{}, "no module", "no module"},
		"a response after that call": {0, proposal.Health{Responded: true}, "no module", ""},
	} {
		s := &core.State{Strategy: core.StrategyState{Silent: c.silent}}
		r := NewReporter(nil, nil, nil, s, logr.Discard())
		r.NoteTestCall(c.testCall)
		got := r.strategyCheck(&loop.RunStatus{State: s, Boot: &core.Boot{}, Strategy: c.health}, "")
		if got.detail != c.want || got.failed {
			t.Errorf("%s: expected the detail %q, found %+v", name, c.want, got)
		}
	}
}

func TestFailedTestCallNeedsAFixOnceARealRequestFails(t *testing.T) {
	for failure, want := range map[string]bool{"": false, "it exited": true} {
		status := &loop.RunStatus{State: &core.State{}, Boot: &core.Boot{}, Strategy: proposal.Health{Error: failure}}
		r := NewReporter(nil, nil, nil, status.State, logr.Discard())
		r.NoteTestCall("no module")
		if got := r.strategyCheck(status, ""); !got.present() || got.needsFix != want {
			t.Errorf("after the failure %q: expected a problem with needsFix %t, found %+v", failure, want, got)
		}
	}
}

func TestRefusedSignalCountsFromTheLastRefusal(t *testing.T) {
	s := &Server{}
	times := problemTimes{}
	for second, want := range []int64{0, 0, 2, 2} {
		if second%2 == 0 {
			s.NoteSignal("the exit names another market")
		}
		var r v1alpha1.Report
		times.list([]check{s.takeRefusal()}, false, time.Unix(int64(second), 0), &r)
		if got := r.Problems[0].Since.Unix(); got != want {
			t.Errorf("at %d s: want a problem since %d s, got %d s", second, want, got)
		}
	}
}
