package simulation

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// In this file's trials, the faults of the price sources outlast the grace of an outage.

const (
	// beyondGrace is longer than an outage may last by default.
	beyondGrace = 7 * time.Minute

	shortLastingSwarm = 4
	longLastingSwarm  = 204
)

// outlastGrace lets the faults last beyond the grace, while the true price stands still.
func (s *swarmWorld) outlastGrace(tr *trade) {
	for s.holds() && time.Since(s.faultsBegan) < beyondGrace {
		s.stepWith(tr)
	}
}

// drawLastingTrial returns a trial whose only faults are those of its sources. Every other seed has one
// source that gives no price, because that is the fault that users meet most.
func drawLastingTrial(t *testing.T, seed uint64) trial {
	r := rand.New(rand.NewPCG(seed, 15))
	for other := (seed + 1) << 24; ; other++ {
		c := drawTrial(t, other)
		c.faults = slices.DeleteFunc(c.faults, func(f swarmFault) bool {
			return f.source == noSource && f.name != "fees"
		})
		c.options = slices.DeleteFunc(c.options, func(o string) bool { return o == earlyFaults })
		c.options = append(c.options, afterGrace)
		interval := strings.Trim(c.value("tick.interval"), `"`)
		if !c.hasFaultySource() || len(c.sources) < 2 || interval == "" || duration(interval) < 5*time.Second {
			continue // Seven minutes of shorter ticks would cost too much CPU time.
		}
		if seed%2 == 0 {
			c.faults[0].name = pick(r, "down", "hung", "garbage")
			c.faults[0].arg = ""
		}
		return c
	}
}

// lastingSeeds returns the seeds from first to end that t runs, or those of the flag -seeds.
func lastingSeeds(t *testing.T, first, end uint64) (from, to uint64) {
	if *seedsFlag != "" {
		return seedRange(t, end)
	}
	return tier.Quarter(t, first, end)
}

func TestSwarmWithLastingFaults(t *testing.T) {
	from, to := lastingSeeds(t, 0, shortLastingSwarm)
	runSwarm(t, drawLastingTrial, from, to)
}

func TestSwarmWithLastingFaultsAndMoreSeedsLong(t *testing.T) {
	tier.Long(t)
	from, to := lastingSeeds(t, shortLastingSwarm, longLastingSwarm)
	runSwarm(t, drawLastingTrial, from, to)
}

// drawPaperTwins returns a Paper agent, and a Live one with the same manifest, prices and faults. Neither
// has an exchange stop, and the venue is not among their sources.
func drawPaperTwins(seed uint64) (onPaper, live trial) {
	r := rand.New(rand.NewPCG(seed, 16))
	live = trial{
		venue:   pick(r, "kraken", "binance"),
		sources: pick(r, "pt", "CS", "tw", "ptw", "CSt", "ptwa"),
		move:    pick(r, "stay", "sag", "drop", "drop", "crash", "soar"),
		exit:    noExit,
		settings: []setting{
			{"risk.exchangeStop", "false"},
			{"risk.maxDrawdownBps", "5000"},
			{"risk.stopLossBps", "300"},
			{"risk.takeProfitBps", "1000"},
			{"tick.interval", pick(r, "15s", "1m", "5m")},
		},
	}
	if live.move == "stay" && chance(r, 50) { // With two causes for a sale, chance would decide which comes first.
		live.exit = flattenExit
	}
	if chance(r, 50) {
		live.options = []string{afterGrace}
	}
	if len(live.sources) > 2 && chance(r, 50) {
		live.settings = append(live.settings, setting{"oracle.minQuorum", "3"})
	}
	// A false price needs two true sources against it, because only the Live agent has a bid to break a tie.
	order := r.Perm(len(live.sources))
	if len(order) > 2 && chance(r, 30) {
		f := must(parseFault(pick(r, "stuck", "high=500", "low=500", "low=2000")))
		f.source = order[0]
		live.faults = []swarmFault{f}
	} else {
		for _, n := range order[:1+r.IntN(len(order)-1)] {
			live.faults = append(live.faults, swarmFault{name: pick(r, "down", "hung", "garbage"), source: n})
		}
	}
	onPaper = live
	onPaper.venue = paperVenue
	return onPaper, live
}

func TestPaperSellsLikeItsLiveTwin(t *testing.T) { comparePaperTwins(t, 0, 3) }

func TestPaperSellsLikeItsLiveTwinLong(t *testing.T) {
	tier.Long(t)
	comparePaperTwins(t, 3, 83)
}

func comparePaperTwins(t *testing.T, first, end uint64) {
	from, to := lastingSeeds(t, first, end)
	for seed := from; seed < to; seed++ {
		onPaper, live := drawPaperTwins(seed)
		got := runTrial(t, onPaper, nil)
		want := runTrial(t, live, nil)
		if found := got.failure(); found != nil {
			t.Errorf("seed %d: %s\n%s", seed, found, onPaper.command())
		} else if got.sold != want.sold || got.exitCause != want.exitCause {
			t.Errorf("seed %d: want the outcome of the Live agent, %+v, got %+v\n%s",
				seed, want.outcome, got.outcome, onPaper.command())
		}
	}
}

// oneOfTwoCases have one source down of two, while the price falls.
var oneOfTwoCases = []fixedCase{
	{"Paper", "paper CS drop none; down@0" + stop3, 15 * time.Second, 1799, 1801, 58},
	{"a flatten in a crash", "paper tw crash flatten; hung@0" + stop3, 90 * time.Second, 1499, 1501, 140},
	{"Live", "kraken CS drop none; down@0" + stop3 + daemonStop, 15 * time.Second, 1799, 1801, 58},
}

func TestStopFollowsTheOnlyFreshSource(t *testing.T) { runCases(t, oneOfTwoCases, "") }

func TestOneFailedSourceSellsOnlyWhereTheManifestSaysSo(t *testing.T) {
	const oneDown = "; down@1; tick.interval=1m" + stop3
	for line, want := range map[string]bool{
		"kraken pCS stay none wait" + oneDown + daemonStop + quorumOf3:                false,
		"paper pCS stay none wait" + oneDown + daemonStop + quorumOf3:                 false,
		"kraken pCS stay none wait" + oneDown + quorumOf3 + "; oracle.maxAgeHeld=30s": false,
		"kraken pCS stay none wait" + oneDown + quorumOf3 + "; oracle.maxAgeHeld=0s":  true,
		"kraken pCS stay none wait policy priceage" + oneDown + quorumOf3:             false,
		"kraken CS stay none wait" + oneDown:                                          false,
		"kraken CS stay none wait" + oneDown + daemonStop:                             true,
		"kraken CS stay none wait policy priceage" + oneDown:                          true,
	} {
		v := runLine(t, line)
		if v.sold != want || v.failure() != nil || !slices.Contains(v.judged, sellsOnlyForACause) {
			t.Errorf("%s: want sold=%t, got %+v and the violations %v", line, want, v.outcome, v.violations)
		}
	}
}
