package fencing

import (
	"flag"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/hack/test/harness/race"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

var all = flag.Bool("all", false,
	"explore the scenarios with millions of states too: this takes minutes, and gigabytes of memory")

var (
	oldRules = rules{margin: 1}
	allRules = rules{
		releaseMark:         true,
		latestMark:          true,
		margin:              1,
		knownDurations:      true,
		durationCap:         true,
		operatorDuration:    true,
		waitForLock:         true,
		yieldLock:           true,
		startOver:           true,
		rewrite:             true,
		anyEpoch:            true,
		oldestFirst:         true,
		oneLease:            true,
		ownedOnly:           true,
		firstReleased:       true,
		longestIfUnreadable: true,
	}

	twoPods      = [slots]uint8{0, 0, none}
	threePods    = [slots]uint8{0, 0, 0}
	twoResources = [slots]uint8{0, 1, none}
	threeOfTwo   = [slots]uint8{0, 0, 1}

	shortWait = uint8(short) + allRules.margin // the bound while the lease duration stays short
	longWait  = uint8(long) + allRules.margin  // the bound if the lease duration may be long
	veryLong  = uint8(backOff) + longWait + 10 // a position that is alone for so long stays alone for ever
)

const (
	twoAct = "act at once"
	alone  = "a position is alone"
)

func run(t *testing.T, r rules, s scenario) result {
	t.Helper()
	race.Skip(t)
	m := &model{rules: r, scenario: s}
	begun := time.Now()
	found := explore(m, m.start())
	t.Logf("%s\n    explored in %v", found, time.Since(begun).Round(time.Millisecond))
	return found
}

// wantWrong fails the test unless the exploration found a state that is wrong in the expected way.
func wantWrong(t *testing.T, found result, wrong string) {
	t.Helper()
	if !strings.Contains(found.wrong, wrong) {
		t.Errorf("expected a state in which %q, found %q", wrong, found.wrong)
	}
}

// TestOldRulesFailLong checks that the model finds the defects of weaker rules, which also show on
// a real cluster.
func TestOldRulesFailLong(t *testing.T) {
	tier.Long(t)
	for _, c := range []struct {
		name  string
		s     scenario
		wrong string
	}{
		{"after a Lease is deleted", scenario{pods: twoPods, deleted: true, bound: veryLong}, twoAct},
		{"after a Lease is edited", scenario{pods: twoPods, edited: true, bound: veryLong}, twoAct},
		{"when an account outlives its resource",
			scenario{pods: twoResources, oneAccount: true, resources: true, bound: veryLong}, twoAct},
		{"while the ledger is locked", scenario{pods: twoPods, sharedLock: true, bound: veryLong}, alone},
	} {
		t.Run(c.name, func(t *testing.T) { wantWrong(t, run(t, oldRules, c.s), c.wrong) })
	}
}

func TestRulesHoldInEveryStateLong(t *testing.T) {
	tier.Long(t)
	for _, c := range []struct {
		name string
		big  bool
		s    scenario
	}{
		{"everything is done to a Lease", false,
			scenario{
				pods:         twoPods,
				deleted:      true,
				edited:       true,
				restored:     true,
				stopped:      true,
				operatorAway: true,
				bound:        longWait,
			}},
		{"everything is done to a Lease, and nodes share a lock", false, scenario{
			pods:         twoPods,
			sharedLock:   true,
			deleted:      true,
			edited:       true,
			restored:     true,
			stopped:      true,
			operatorAway: true,
			bound:        longWait,
		}},
		{"requests are slow", false,
			scenario{pods: twoPods, slowRequests: true, deleted: true, stopped: true, bound: shortWait}},
		{"durations change, and configurations are unreadable", false,
			scenario{pods: twoPods, durations: true, unreadable: true, deleted: true, bound: longWait}},
		{"durations change, and volumes too", false,
			scenario{pods: twoPods, durations: true, newVolume: true, bound: longWait}},
		{"three pods", false, scenario{pods: threePods, deleted: true, bound: shortWait}},
		{"three pods, and nodes share a lock", false,
			scenario{pods: threePods, sharedLock: true, deleted: true, stopped: true, bound: shortWait}},
		{"two resources have one account", false, scenario{
			pods:         twoResources,
			oneAccount:   true,
			resources:    true,
			orphans:      true,
			deleted:      true,
			operatorAway: true,
			bound:        shortWait,
		}},
		{"two operators, and one account", false,
			scenario{
				pods:         twoResources,
				oneAccount:   true,
				lateOperator: true,
				deleted:      true,
				operatorAway: true,
				bound:        shortWait,
			}},
		{"a Lease is changed for ever", false,
			scenario{pods: twoPods, forever: true, deleted: true, edited: true, restored: true}},
		{"requests are slow, and everything is done to a Lease", true, scenario{
			pods:         twoPods,
			slowRequests: true,
			deleted:      true,
			edited:       true,
			restored:     true,
			stopped:      true,
			operatorAway: true,
			bound:        longWait,
		}},
		{"durations change, and everything is done to a Lease", true,
			scenario{
				pods:       twoPods,
				durations:  true,
				unreadable: true,
				deleted:    true,
				edited:     true,
				restored:   true,
				bound:      longWait,
			}},
		{"two resources have one account, and durations change", true,
			scenario{
				pods:       twoResources,
				oneAccount: true,
				resources:  true,
				orphans:    true,
				durations:  true,
				bound:      longWait,
			}},
		{"two resources have one account, and everything is done to their Leases", true, scenario{
			pods:         twoResources,
			oneAccount:   true,
			resources:    true,
			orphans:      true,
			deleted:      true,
			edited:       true,
			operatorAway: true,
			bound:        longWait,
		}},
		{"two resources have one account and three pods", true, scenario{
			pods:         threeOfTwo,
			oneAccount:   true,
			resources:    true,
			orphans:      true,
			deleted:      true,
			operatorAway: true,
			bound:        shortWait,
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.big && !*all {
				t.Skip("has millions of states: run with -all")
			}
			if found := run(t, allRules, c.s); found.wrong != "" || !found.complete {
				t.Errorf("expected all states explored and none wrong, found %q", found.wrong)
			}
		})
	}
}

// TestBoundIsReachedLong shows that the bound of the other tests is not too high.
func TestBoundIsReachedLong(t *testing.T) {
	tier.Long(t)
	wantWrong(t, run(t, allRules, scenario{pods: twoPods, bound: shortWait - 1}), alone)
}

func TestEveryRuleIsNeededLong(t *testing.T) {
	tier.Long(t)
	for _, c := range []struct {
		name  string
		drop  func(*rules)
		s     scenario
		wrong string
	}{
		{"releaseMark", func(r *rules) { r.releaseMark = false },
			scenario{pods: twoPods, deleted: true, bound: shortWait}, twoAct},
		{"latestMark", func(r *rules) { r.latestMark = false },
			scenario{pods: twoPods, restored: true, bound: shortWait}, twoAct},
		{"margin", func(r *rules) { r.margin = 0 }, scenario{pods: twoPods, bound: shortWait}, twoAct},
		{"knownDurations", func(r *rules) { r.knownDurations = false },
			scenario{pods: twoPods, edited: true, bound: longWait}, twoAct},
		{"durationCap", func(r *rules) { r.durationCap = false },
			scenario{pods: twoPods, edited: true, bound: longWait}, alone},
		{"operatorDuration", func(r *rules) { r.operatorDuration = false },
			scenario{pods: twoResources, oneAccount: true, resources: true, durations: true, bound: longWait}, twoAct},
		{"longestIfUnreadable", func(r *rules) { r.longestIfUnreadable = false },
			scenario{pods: twoPods, durations: true, unreadable: true, deleted: true, bound: longWait}, twoAct},
		{"waitForLock", func(r *rules) { r.waitForLock = false },
			scenario{pods: twoPods, sharedLock: true, bound: veryLong}, alone},
		{"yieldLock", func(r *rules) { r.yieldLock = false },
			scenario{pods: twoPods, sharedLock: true, bound: veryLong}, alone},
		{"startOver", func(r *rules) { r.startOver = false }, scenario{pods: twoPods, bound: shortWait}, alone},
		{"rewrite", func(r *rules) { r.rewrite = false },
			scenario{pods: twoPods, forever: true, edited: true, bound: veryLong}, alone},
		{"anyEpoch", func(r *rules) { r.anyEpoch = false },
			scenario{pods: twoPods, edited: true, bound: shortWait}, alone},
		{"oneLease", func(r *rules) { r.oneLease = false },
			scenario{pods: twoResources, oneAccount: true, resources: true, bound: shortWait}, twoAct},
		{"oldestFirst", func(r *rules) { r.oldestFirst = false },
			scenario{pods: twoResources, oneAccount: true, deleted: true, bound: veryLong}, alone},
		{"ownedOnly", func(r *rules) { r.ownedOnly = false },
			scenario{pods: twoPods, resources: true, orphans: true, bound: shortWait}, "acts without its resource"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := allRules
			c.drop(&r)
			wantWrong(t, run(t, r, c.s), c.wrong)
		})
	}
}

// TestFencingModelLimitsLong names events that the rules cannot make safe. If one of these tests
// fails, the rules have become better than their documentation.
func TestFencingModelLimitsLong(t *testing.T) {
	tier.Long(t)
	for _, c := range []struct {
		name string
		big  bool
		s    scenario
	}{
		{"volume and Lease are deleted while a daemon is cut off", false,
			scenario{pods: twoPods, newVolume: true, deleted: true, bound: shortWait}},
		{"an operator that was held up makes a Lease after its resource is gone", true,
			scenario{
				pods:         twoResources,
				oneAccount:   true,
				resources:    true,
				lateOperator: true,
				promptly:     true,
				bound:        shortWait,
			}},
		{"an account passes to a resource with a shorter lease while the operator restarts", true,
			scenario{
				pods:         twoResources,
				oneAccount:   true,
				resources:    true,
				durations:    true,
				operatorAway: true,
				bound:        longWait,
			}},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.big && !*all {
				t.Skip("has a million states: run with -all")
			}
			if found := run(t, allRules, c.s); found.wrong == "" {
				t.Error("expected a wrong state, found none: the documentation may promise this case")
			}
		})
	}
}
