package simulation

import (
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

// The faults to draw from. Prices are off by basis points.
var (
	// A stuck source repeats its price with a new time, and a stale one with the old time. A late
	// source shows the price of some time ago.
	sourceFaults = strings.Fields(`stuck stuck stuck stale high=100 high=500 high=2000 high=90000
		low=100 low=500 low=2000 low=9000 late=30s late=5m slow down down hung garbage`)
	// A dip moves the venue's book and ticker for some time, and a basis for good. The fault ticker
	// moves only the ticker.
	venueFaults = strings.Fields(`dip=500/13s dip=1200/3s dip=1200/40s dip=3000/13s dip=8700/40s
		ticker=stuck ticker=stuck ticker=500 ticker=2000 ticker=-500 ticker=-2000 ticker=down
		basis=30 basis=-30 basis=-120`)
	chainFaults = strings.Fields("leasttip=0.5 basefee=3 suggest=0 misses=1 private behind=1 unindexed=1")
	// These are rows of kinds, except for far, which delays every response.
	otherFaults = strings.Fields(`depth=0.03 outage=20s noqueries=20s closed=40s lostreply=order
		lostrequest=order reset=cancel slow=read limited=order lag=8s silence blocklog clock=3s clock=-30s
		clock=1h crash=clean crash=torn restart nostrategy=90s diskslow=20s diskfull=20s far=300ms far=1s`)
)

// fieldPercent has the percentage of manifests that set a field, where that is not the trial's
// density.
var fieldPercent = map[string]int{
	"oracle.minQuorum":  40,
	"risk.exchangeStop": 40,
	"risk.stopLossBps":  65,
	"strategy.inbox":    12,
	"strategy.signal":   6,
	"tick.interval":     75,
}

// drawTrial returns the trial of a seed. Its manifest is valid. An odd seed always has a faulty
// source and a reason to sell, because few trials would otherwise have both.
func drawTrial(t *testing.T, seed uint64) trial {
	r := rand.New(rand.NewPCG(seed, 9))
	for {
		c := trial{
			venue: pick(r, "kraken", "kraken", "kraken", "binance", "binance", "binance", paperVenue, poolVenue),
			move:  pick(r, "stay", "stay", "stay", "sag", "sag", "slide", "gap", "gap", "crash", "soar"),
			exit:  pick(r, noExit, noExit, noExit, noExit, flattenExit, flattenExit, flatExit),
		}
		c.drawSources(r)
		c.drawFaults(r)
		c.drawSettings(r)
		c.drawOptions(r)
		if c.venue == poolVenue {
			c.drawChain(r)
		}
		if seed%2 == 1 && !c.sellsDespiteAFaultySource() {
			continue
		}
		if _, err := c.load(t); err == nil {
			return c
		}
	}
}

// drawChain draws the block time and the fees, and perhaps a setting and a fault of the chain. A pool
// has no ticker that could differ from its price.
func (c *trial) drawChain(r *rand.Rand) {
	if trait := blockTraits[pick(r, blockTimes...)]; trait != "" {
		c.options = append(c.options, trait)
	}
	c.faults = slices.DeleteFunc(c.faults, func(f swarmFault) bool { return f.name == "ticker" })
	for _, field := range slices.Sorted(maps.Keys(chainValues)) {
		if chance(r, 20) {
			c.settings = append(c.settings, setting{field, pick(r, jsonItems(chainValues[field].usual)...)})
		}
	}
	c.faults = append(c.faults, swarmFault{"fees", noSource, drawFees(r)})
	if chance(r, 50) {
		c.faults = append(c.faults, must(parseFault(pick(r, chainFaults...))))
	}
}

// drawSlowTrial adds a delay to the trial of a seed. Every even seed has no other fault, so that no
// other exception can hide what the delay does.
func drawSlowTrial(t *testing.T, seed uint64) trial {
	c := drawTrial(t, seed)
	r := rand.New(rand.NewPCG(seed, 12))
	delay := drawDelay(r)
	c.faults = slices.DeleteFunc(c.faults, func(f swarmFault) bool { return seed%2 == 0 || f.name == "far" })
	c.faults = append(c.faults, swarmFault{"delay", noSource, delay})
	if chance(r, 12) && !c.hasFault("crash", "restart") {
		c.faults = append(c.faults, must(parseFault(pick(r, "restart", "crash=clean"))))
	}
	if chance(r, 12) {
		c.move = "steep"
	}
	// Nothing is bought at an exchange that is slow already.
	c.options = slices.DeleteFunc(c.options, func(o string) bool { return o == earlyFaults })
	if c.venue != paperVenue && !c.has(afterRise) && !c.has(secondTrade) && chance(r, 35) {
		c.options = append(c.options, slowFromBuy)
	}
	if strings.Contains(delay, apiServer) && !c.has(underPolicy) {
		c.options = append(c.options, underPolicy)
	}
	return c
}

func chance(r *rand.Rand, percent int) bool { return r.IntN(100) < percent }

// load returns the trial's configuration, or the error with which taud refuses its manifest.
func (c trial) load(t *testing.T) (*config.Config, error) {
	file := filepath.Join(t.TempDir(), "agent.yaml")
	check(os.WriteFile(file, []byte(configtest.Manifest(c.spec()...)), 0o600))
	return manifest.Load(file, config.Machine{})
}

// sellsDespiteAFaultySource reports whether a source fails while a stop-loss or an exit is put to
// the test.
func (c trial) sellsDespiteAFaultySource() bool {
	falls := slices.Contains([]string{"slide", "gap", "crash"}, c.move) || c.hasFault("dip", "ticker")
	return c.hasFaultySource() && c.value("risk.stopLossBps") != "" && (falls || c.exit != noExit)
}

// drawSources draws one to five sources. Most are JSON sources, because streams cost more CPU time.
func (c *trial) drawSources(r *rand.Rand) {
	count := pick(r, 1, 2, 2, 3, 3, 3, 4, 5)
	if chance(r, 25) {
		exchanges := []byte("KCS")
		switch c.venue {
		case "binance":
			exchanges = []byte("BKCS")
		case poolVenue:
			exchanges = []byte("CS")
		}
		for _, i := range r.Perm(len(exchanges))[:min(count, len(exchanges))] {
			c.sources += string(exchanges[i])
		}
	}
	for len(c.sources) < count {
		c.sources += pick(r, "p", "p", "t", "t", "a", "w", "w")
	}
}

// drawFaults draws up to two faults of different sources, one of the venue, and one other.
func (c *trial) drawFaults(r *rand.Rand) {
	percent := 60
	for _, n := range r.Perm(len(c.sources))[:min(2, len(c.sources))] {
		if !c.isVenue(n) && chance(r, percent) {
			f := must(parseFault(pick(r, sourceFaults...)))
			f.source = n
			c.faults = append(c.faults, f)
		}
		percent = 15
	}
	if c.venue != paperVenue && chance(r, 35) {
		c.faults = append(c.faults, must(parseFault(pick(r, venueFaults...))))
	}
	if chance(r, 30) {
		c.faults = append(c.faults, must(parseFault(pick(r, otherFaults...))))
	}
}

// drawSettings sets few fields in some trials, and many in others. One value in six is extreme.
func (c *trial) drawSettings(r *rand.Rand) {
	density := pick(r, 5, 5, 15, 30)
	for _, field := range slices.Sorted(maps.Keys(swarmValues)) {
		percent, found := fieldPercent[field]
		if !found {
			percent = density
		}
		needed := field == "risk.trailingStopBps" && c.value("risk.trailingStartBps") != ""
		if !needed && !chance(r, percent) {
			continue
		}
		values := swarmValues[field]
		items := values.usual
		if values.extreme != "" && r.IntN(6) == 0 {
			items = values.extreme
		}
		if s := (setting{field, pick(r, jsonItems(items)...)}); c.allows(s) {
			c.settings = append(c.settings, s)
		}
	}
}

// allows reports whether a setting fits the trial so far. It knows only the commonest conflicts,
// for which the validation would reject nearly every manifest with many settings.
func (c trial) allows(s setting) bool {
	switch s.field {
	case "economics.burnShareBps", "venue.paper.latency", "venue.paper.slippageBps":
		return c.venue == paperVenue || c.venue == poolVenue && s.field == "economics.burnShareBps"
	case "economics.tradeShareBps":
		return c.value("economics.tradeQuantity") == ""
	case "oracle.minQuorum":
		return int(number(s.value)) <= len(c.sources)
	case "risk.cooldownTicks":
		return c.value("risk.cooldown") == ""
	case "risk.maxPositionTicks":
		return c.value("risk.maxHoldingTime") == ""
	case "risk.exchangeStop":
		return c.venue != poolVenue
	case "strategy.series":
		return c.value("strategy.history") != ""
	case "tick.deadline":
		return c.venue == paperVenue || duration(strings.Trim(s.value, `"`)) >= 5*time.Second
	}
	return true
}

func (c *trial) drawOptions(r *rand.Rand) {
	// A run lasts minutes, so only an agent with short ticks can trade twice.
	interval := strings.Trim(c.value("tick.interval"), `"`)
	shortTicks := interval == "" || duration(interval) <= time.Minute
	if shortTicks && chance(r, 25) {
		c.options = append(c.options, secondTrade)
	}
	if chance(r, 15) {
		c.options = append(c.options, underPolicy)
	}
	if chance(r, 8) {
		c.options = append(c.options, earlyFaults)
	} else if shortTicks && chance(r, 12) {
		c.options = append(c.options, afterRise)
	}
}
