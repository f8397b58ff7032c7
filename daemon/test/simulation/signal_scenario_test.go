package simulation

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// midnight is a close of every interval, as a time of the twins' day.
const midnight = time.Hour

// The disruptions of a signal run, besides a restart and a power cut.
const (
	strategyStarts  disruption = "strategy starts slowly" // it answers when the spell ends
	strategySlow    disruption = "strategy is slow"       // each answer takes signalPlot.slowness
	strategyHangs   disruption = "strategy hangs"
	strategyRaises  disruption = "strategy raises an error"
	strategyCrashes disruption = "strategy crashes"
	venueDearer     disruption = "venue asks more than a buy's limit"
	aboveTarget     disruption = "price is above the strategy's target"
)

// signalPlot is all that determines a signal run.
type signalPlot struct {
	setUp
	incident
	// cooldownTicks replaces the value in the file.
	cooldownTicks int
	// premiumBps is how far the venue's price is usually above that of the other sources.
	premiumBps int64
	slowness   time.Duration
	// wants has the strategy's answer to each candle, by the time of its close.
	wants  map[time.Duration]core.Want
	pushes []plannedPush
	// capital, if set, replaces the value in the file at the first restart.
	capital string
}

type plannedPush struct {
	at   time.Duration
	want core.Want
	stop fixed.Value
}

// signalSetUps take turns. The first four have the intervals that taud init writes.
var signalSetUps = []setUp{
	{venue: "kraken", file: "one", interval: 24 * time.Hour},
	{venue: "binance", file: "mcp", interval: 15 * time.Second},
	{venue: "binance", file: "one", interval: 4 * time.Hour},
	{venue: "kraken", file: "mcp", interval: 15 * time.Second},
	{venue: "binance", file: "one", interval: time.Minute},
	{venue: "kraken", file: "one", interval: 5 * time.Minute},
	{venue: "binance", file: "one", interval: 24 * time.Hour},
	{venue: "binance", file: "mcp", interval: time.Minute},
	{venue: "binance", file: "one", interval: 15 * time.Minute},
}

func (p *signalPlot) String() string {
	return fmt.Sprintf("%s-%s.yaml at %v", p.venue, p.file, p.interval)
}

func drawSignalPlot(seed uint64) *signalPlot {
	r := rand.New(rand.NewPCG(seed, 7))
	p := &signalPlot{
		setUp: signalSetUps[seed%uint64(len(signalSetUps))], incident: incident{from: midnight - 90*time.Second},
		cooldownTicks: pick(r, 0, 0, 2), premiumBps: pick[int64](r, -4, 0, 4), slowness: seconds(r, 4, 50),
	}
	p.twice = true // the price then has no rally and no fall
	if p.pushed() {
		p.drawPushes(r)
	} else {
		p.drawCandles(r)
	}
	return p
}

// drawPushes draws bursts of signals. Each stop is above the earlier ones, so its loss always
// shows.
func (p *signalPlot) drawPushes(r *rand.Rand) {
	at := midnight
	for burst := range 6 {
		if r.IntN(3) == 0 {
			p.add(venueDearer, at, at+pick(r, seconds(r, 3, 40), 4*time.Minute))
		}
		want := []core.Want{core.Long, core.Keep, core.Flat}[burst%3]
		for i := range 1 + r.IntN(5) {
			push := plannedPush{at: at, want: want}
			if want == core.Keep && i == 0 || want != core.Flat && r.IntN(3) == 0 {
				push.stop = fixed.Value(1940+len(p.pushes)) * fixed.One
			}
			p.pushes = append(p.pushes, push)
			at += pick(r, 0, 0, seconds(r, 1, 12))
			want = pick(r, core.Keep, core.Keep, pick(r, core.Long, core.Long, core.Flat))
		}
		if r.IntN(6) == 0 {
			p.drawRestart(r, at+seconds(r, 1, 30))
		}
		at += seconds(r, 70, 200)
	}
	p.to = at + time.Minute
}

func (p *signalPlot) drawRestart(r *rand.Rand, at time.Duration) {
	p.add(pick(r, restart, powerCut), at, at+seconds(r, 6, 30))
}

// drawCandles draws four closes with disruptions. Between long candles the daemon is stopped once it
// has had the time to recover, because a whole day would take seconds of real time.
func (p *signalPlot) drawCandles(r *rand.Rand) {
	step := max(p.interval, 5*time.Minute)
	for closed := midnight; closed < midnight+4*step; closed += step {
		at := closed
		if p.interval > time.Hour {
			at += pick(r, 0, 0, 0, 0, 10*time.Minute, p.interval-time.Hour)
			p.stopUntil(at - 20*time.Second)
		}
		p.drawDisruptions(r, at)
	}
	p.wants = map[time.Duration]core.Want{}
	turns := []core.Want{core.Flat, core.Long}
	for n := -2; midnight+time.Duration(n)*p.interval <= p.to; n++ {
		usual := turns[(n+3)%2]
		p.wants[midnight+time.Duration(n)*p.interval] = pick(r, usual, usual, usual, core.Long, core.Long, core.Keep)
	}
}

// stopUntil stops the daemon from the end of the plot so far.
func (p *signalPlot) stopUntil(at time.Duration) {
	if from := max(p.to, midnight-30*time.Second); from < at {
		p.add(restart, from, at)
	}
}

// drawDisruptions draws what meets the first request for a candle, which is due at about the given
// time.
func (p *signalPlot) drawDisruptions(r *rand.Rand, at time.Duration) {
	fault := pick(r, "", strategyStarts, strategySlow, strategyHangs, strategyRaises, strategyCrashes)
	length := seconds(r, 8, 55)
	if fault != "" && fault != strategyStarts && fault != strategySlow {
		length = pick(r, length, seconds(r, 55, 150), seconds(r, 150, 280))
		if p.interval > time.Hour && r.IntN(10) == 0 { // it ends at about the last moment for a buy
			length = p.interval/10 + seconds(r, -900, 60)
		}
	}
	if fault != "" {
		p.add(fault, at-20*time.Second, at+length)
	}
	recovered := at + length + min(length, longestRepeat) + 2*time.Minute
	if r.IntN(3) == 0 {
		p.add(venueDearer, at-20*time.Second, pick(r, at+length+seconds(r, 1, 30), recovered))
	}
	switch n := r.IntN(4); {
	case n == 0:
		p.drawRestart(r, at+seconds(r, 1, int(length.Seconds())+30))
	case n == 1 && p.interval > time.Minute:
		p.add(aboveTarget, at+40*time.Second, at+70*time.Second)
	}
	p.to = max(p.to, recovered)
}

// meets reports whether a disruption is in force at any time from one to the other.
func (p *signalPlot) meets(t disruption, from, to time.Duration) bool {
	for _, s := range p.spells {
		if s.disruption == t && s.from <= to && from <= s.to {
			return true
		}
	}
	return false
}
