package simulation

import (
	"flag"
	"slices"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

var trialFlag = flag.String("trial", "", "run this `trial` of the swarm")

// The fixed seeds of the swarm are those below these numbers.
const (
	shortSwarm     = 8
	longSwarm      = 300
	shortSlowSwarm = 4
	longSlowSwarm  = 204
	longChainSwarm = 80
)

// TestSwarm checks that a stop or a flatten sells in time under drawn manifests and faults, and
// that nothing is sold without a cause.
func TestSwarm(t *testing.T) {
	from, to := seedRange(t, shortSwarm)
	runSwarm(t, drawTrial, from, to)
}

// TestSwarmWithMoreSeedsLong checks that the properties of TestSwarm hold for more seeds.
func TestSwarmWithMoreSeedsLong(t *testing.T) {
	tier.Long(t)
	if *seedsFlag != "" {
		t.Skip("-seeds replaces the fixed seeds")
	}
	from, to := tier.Quarter[uint64](t, shortSwarm, longSwarm)
	tally := runSwarm(t, drawTrial, from, to)
	if to-from < longSwarm-shortSwarm {
		return // The counts below need all seeds.
	}
	// A swarm that passes because it judges little, or excuses much, would go unnoticed.
	for _, p := range properties {
		// Only trials with a delay, with ordinary conditions or with a sale in the app judge these.
		elsewhere := []property{getsItsStop, sparesTheOwnersCoins, swapsItsStop, booksEveryFill, booksASaleInTheApp}
		if slices.Contains(elsewhere, p) {
			continue
		}
		if tally.judged[p] < 20 || tally.excused[p] > tally.judged[p]/2 {
			t.Errorf("%q: want at least 20 seeds that judge it and at most half of them excused, got %d and %d",
				p, tally.judged[p], tally.excused[p])
		}
	}
	for field := range swarmValues {
		if tally.fields[field] == 0 {
			t.Errorf("%s: want a valid manifest that sets it, got none", field)
		}
	}
}

// TestSwarmWithDelays checks that the promise of TestSlowExchangeKeepsItsPromise holds under drawn
// manifests and faults.
func TestSwarmWithDelays(t *testing.T) {
	from, to := seedRange(t, shortSlowSwarm)
	runSwarm(t, drawSlowTrial, from, to)
}

func TestSwarmWithDelaysAndMoreSeedsLong(t *testing.T) {
	tier.Long(t)
	if *seedsFlag != "" {
		t.Skip("-seeds replaces the fixed seeds")
	}
	from, to := tier.Quarter[uint64](t, shortSlowSwarm, longSlowSwarm)
	runSwarm(t, drawSlowTrial, from, to)
}

// TestSwarmOnChainsLong makes up for the few pools among the other seeds.
func TestSwarmOnChainsLong(t *testing.T) {
	tier.Long(t)
	from, to := seedRange(t, longChainSwarm)
	if *seedsFlag == "" {
		from, to = tier.Quarter(t, from, to)
	}
	runSwarm(t, drawChainTrial, from, to)
}

// In seed 32, the tick that books a buy also sells it, and must not use the tip of a buy. In seed
// 272, a source that hangs must not delay a flatten by more than a minute.
func TestSwarmOnChainsThatFoundFaults(t *testing.T) {
	runSwarm(t, drawChainTrial, 32, 33)
	runSwarm(t, drawChainTrial, 272, 273)
}

func drawChainTrial(t *testing.T, seed uint64) trial {
	for other := (seed + 1) << 20; ; other++ {
		if c := drawTrial(t, other); c.venue == poolVenue {
			return c
		}
	}
}

func TestSwarmTrial(t *testing.T) {
	if *trialFlag == "" {
		t.Skip("needs -trial")
	}
	v := runLine(t, *trialFlag)
	t.Logf("judged %q; %+v; %v without a stop", v.judged, v.outcome, v.withoutStop)
	for _, found := range v.violations {
		if found.exception == "" {
			t.Error(found)
		} else {
			t.Logf("%s; excused, because %s", found, found.exception)
		}
	}
}

// runLine runs the trial with that text.
func runLine(t *testing.T, text string) verdict {
	t.Helper()
	c, err := parseTrial(text)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := c.load(t); err != nil {
		t.Fatal(err)
	}
	return runTrial(t, c, traceOutput())
}

// runSwarm reports every seed that fails, and shrinks the first for each property and venue.
func runSwarm(t *testing.T, draw func(*testing.T, uint64) trial, from, to uint64) *swarmTally {
	tally := newSwarmTally()
	shrunk := map[string]bool{}
	for seed := from; seed < to; seed++ {
		c := draw(t, seed)
		v := runTrial(t, c, nil)
		tally.add(c, &v)
		found := v.failure()
		if found == nil {
			continue
		}
		if key := string(found.property) + c.venue; *shrinkFlag && !shrunk[key] {
			shrunk[key] = true
			c, found = shrinkFailure(t, c, found)
		}
		t.Errorf("seed %d: %s\n%s", seed, found, c.command())
	}
	tally.log(t)
	return tally
}

// swarmTally counts seeds.
type swarmTally struct {
	seeds, failed                                int
	faultySources, secondTrades, pools, policies int
	judged, excused                              map[property]int
	exceptions, fields                           map[string]int
	// withoutStop is the longest time for which coins had no stop in a trial without a violation, and
	// withoutStopIn is that trial.
	withoutStop   time.Duration
	withoutStopIn trial
}

func newSwarmTally() *swarmTally {
	return &swarmTally{
		judged:     map[property]int{},
		excused:    map[property]int{},
		exceptions: map[string]int{},
		fields:     map[string]int{},
	}
}

func (n *swarmTally) add(c trial, v *verdict) {
	count := func(counter *int, applies bool) {
		if applies {
			*counter++
		}
	}
	n.seeds++
	if v.withoutStop > n.withoutStop && v.violations == nil {
		n.withoutStop = v.withoutStop
		n.withoutStopIn = c
	}
	count(&n.failed, v.failure() != nil)
	count(&n.faultySources, c.hasFaultySource())
	count(&n.secondTrades, v.boughtTwice)
	count(&n.pools, c.venue == poolVenue)
	count(&n.policies, c.has(underPolicy))
	for _, s := range c.settings {
		n.fields[s.field]++
	}
	for _, p := range v.judged {
		n.judged[p]++
	}
	for _, found := range v.violations {
		if found.exception != "" {
			n.excused[found.property]++
			n.exceptions[found.exception]++
		}
	}
}

func (n *swarmTally) log(t *testing.T) {
	t.Logf("%d of %d seeds fail; %d have a faulty source, %d a second trade, %d a pool, and %d a RiskPolicy",
		n.failed, n.seeds, n.faultySources, n.secondTrades, n.pools, n.policies)
	t.Logf("without an exception, coins lacked their stop for at most %v, in %s", n.withoutStop, n.withoutStopIn)
	for _, p := range properties {
		t.Logf("%4d judged, %3d excused: %s", n.judged[p], n.excused[p], p)
	}
	for _, e := range exceptions {
		t.Logf("%4d excused: %s", n.exceptions[e.name], e.name)
	}
}
