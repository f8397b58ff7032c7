package simulation

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// The fixed timing runs are those of the seeds below these numbers.
const (
	shortTimingSeeds = 1
	longTimingSeeds  = 9
)

// timingSetUps take turns, and lack their venue. Five of seven tick hourly or daily.
var timingSetUps = []timingSetUp{
	{setUp{file: "mcp", interval: time.Hour}, 3 * time.Hour, 2 * time.Hour},
	{setUp{file: "mcp", interval: 15 * time.Second}, 5 * time.Minute, 3 * time.Minute},
	{setUp{file: "mcp", interval: 24 * time.Hour}, 72 * time.Hour, 24 * time.Hour},
	{setUp{file: "one", interval: time.Hour}, 4 * time.Hour, 4 * time.Hour},
	{setUp{file: "mcp", interval: time.Minute}, 10 * time.Minute, 6 * time.Minute},
	{setUp{file: "mcp", interval: time.Hour}, 2 * time.Hour, time.Hour},
	{setUp{file: "mcp", interval: 24 * time.Hour}, 24 * time.Hour, 48 * time.Hour},
}

// scriptWriter builds the script of a timing run.
type scriptWriter struct {
	*rand.Rand
	steps  []string
	length time.Duration
	edited bool
}

func (w *scriptWriter) String() string { return strings.Join(w.steps, " ") }

func (w *scriptWriter) add(step string)           { w.steps = append(w.steps, step) }
func (w *scriptWriter) with(step string, arg any) { w.add(fmt.Sprint(step, "=", arg)) }

func (w *scriptWriter) wait(d time.Duration) {
	if d > 0 {
		w.with("wait", d)
		w.length += d
	}
}

// stopDaemon adds a time during which the daemon does not run, and waits for its end.
func (w *scriptWriter) stopDaemon(length time.Duration) {
	w.with(pick(w.Rand, "restart", "restart", "powercut", "upgrade", "sleep"), length)
	w.wait(length)
}

// opening returns the script that buys the first position.
func (s timingSetUp) opening() string {
	if s.pushed() {
		return "long"
	}
	return "wait=0s"
}

// otherIntervals returns those that an edit may choose. Some do not divide the limits.
func (s timingSetUp) otherIntervals() []time.Duration {
	switch {
	case s.ticksDaily():
		return []time.Duration{dailyGrid, 3 * dailyGrid, 5 * dailyGrid}
	case s.pushed():
		return []time.Duration{s.interval / 5, s.interval * 7 / 15, 4 * s.interval}
	}
	return []time.Duration{s.interval / 4, 4 * s.interval}
}

// drawDisturbances draws bursts of events for a position and its cooldown. Half of the bursts begin
// within seconds of a regular tick.
func drawDisturbances(r *rand.Rand, s timingSetUp) string {
	w := &scriptWriter{Rand: r, edited: r.IntN(2) == 0} // so half of the seeds have no edit
	w.add(s.opening())
	w.wait(candleDelay + actionTime)
	end := s.holdingTime + s.cooldown - time.Minute
	for w.length < end {
		for n := 1 + r.IntN(4); n > 0 && w.length < end; n-- {
			w.disturb(s, end-w.length)
			w.wait(seconds(r, 3, 12))
		}
		next := w.length + seconds(r, 1, int(end.Seconds())/3)
		next = pick(r, next, next.Round(s.interval)+seconds(r, -8, 8))
		w.wait(min(next, end) - w.length)
	}
	return w.String()
}

// disturb adds one event, which lasts for at most about room.
func (w *scriptWriter) disturb(s timingSetUp, room time.Duration) {
	keepPercent := max(95-len(w.steps), 30)
	switch n := w.IntN(12); {
	case n < 2 && !w.edited:
		w.edited = true
		w.with("interval", pick(w.Rand, s.otherIntervals()...))
		w.wait(editTime)
	case n == 2:
		w.with("reduce", keepPercent)
	case n == 3:
		w.add("pause")
		w.wait(seconds(w.Rand, 3, 10))
		w.add("resume")
	case n == 4 && w.IntN(2) == 0:
		end := w.length + min(room, seconds(w.Rand, 1, 2*int(s.interval.Seconds())))
		if s.ticksDaily() { // the ticks may continue from the start
			end = end.Truncate(dailyGrid)
		}
		w.stopDaemon(max(end-w.length, editTime))
	case n < 7 || !s.pushed():
		w.stopDaemon(seconds(w.Rand, 4, 15))
	case w.length > s.holdingTime:
		w.add("long")
	case n == 7:
		w.with("hold", float64(keepPercent)/100)
	default:
		w.with("stop", 1905+float64(len(w.steps))/2)
	}
}

// drawLongs draws longs that are each sent once, and what each meets.
func drawLongs(r *rand.Rand) string {
	w := &scriptWriter{Rand: r}
	for range 4 {
		length := pick(r, seconds(r, 4, 10), seconds(r, 10, 200), seconds(r, 200, 420))
		kind := pick(r, "offline", "maintenance", "closed", "nosources", "dearer", "pause", "sale", "sale")
		switch kind {
		case "pause":
			w.add("pause")
			w.wait(actionTime)
		case "sale":
			w.add("long")
			w.wait(90 * time.Second)
			w.add("flat")
			w.wait(pick(r, 300*time.Millisecond, seconds(r, 1, 10)))
		default:
			w.with(kind, length)
			w.wait(seconds(r, 0, 3))
		}
		w.add("long")
		if r.IntN(3) == 0 {
			w.wait(seconds(r, 1, 20))
			w.stopDaemon(pick(r, seconds(r, 4, 30), seconds(r, 30, 600)))
		}
		w.wait(max(longDeadline, length+recoveryTime))
		if kind == "pause" {
			w.add("resume")
		} else {
			w.add("flat")
		}
		w.wait(seconds(r, 20, 70))
	}
	return w.String()
}

// awaitSecondBuy waits for the timed exit, and then finds the end of the cooldown. A sender tries just
// before that end, just after it, and at the latest time that the limit allows.
func (r *timingRun) awaitSecondBuy() {
	interval := max(r.interval, r.intervalAt(never))
	await := func(limit time.Duration, done func() bool) {
		for end := dayTime() + limit; dayTime() < end && !done(); {
			r.passUntil(dayTime() + r.interval/6)
		}
	}
	await(r.limits.holdingTime+3*interval, func() bool { return r.position(0).to < never })
	sold := r.position(0).to
	if sold == never {
		return
	}
	bought := func() bool { return r.position(1).from < never }
	const margin = 2 * tickTime
	for _, offset := range []time.Duration{-margin, margin, margin + r.allowedDelay(period{sold, never})} {
		if r.pushed() && !bought() {
			r.passUntil(sold + r.limits.cooldown + offset)
			r.send("want=long")
			time.Sleep(tickTime)
		}
	}
	await(r.limits.cooldown+3*interval, bought)
}

// timedLengths are those of the first position, and of the time from its sale to the next buy.
type timedLengths struct{ position, cooldown time.Duration }

// undisturbed has the result of each twin without events, which many seeds share.
var undisturbed = map[timingSetUp]timedLengths{}

func lengthsAlone(t *testing.T, s timingSetUp) timedLengths {
	if _, ok := undisturbed[s]; !ok {
		r := runTiming(t, s, s.opening(), (*timingRun).awaitSecondBuy)
		first := r.position(0)
		got := timedLengths{first.to - first.from, r.position(1).from - first.to}
		inTime := period{s.cooldown, s.cooldown + s.interval + actionTime}.has(got.cooldown)
		if (got.position-s.holdingTime).Abs() > tickTime || !inTime {
			t.Errorf("%v without events: expected its limits, found %v and %v", s, got.position, got.cooldown)
		}
		undisturbed[s] = got
	}
	return undisturbed[s]
}

func (s timingSetUp) String() string {
	return fmt.Sprintf("%s-%s.yaml at %v, holding time %v, cooldown %v",
		s.venue, s.file, s.interval, s.holdingTime, s.cooldown)
}

// compareLimits runs a script, and judges its timed exit and its cooldown by the undisturbed twin.
func compareLimits(t *testing.T, s timingSetUp, script string) *timingRun {
	alone := lengthsAlone(t, s)
	r := runTiming(t, s, script, (*timingRun).awaitSecondBuy)
	first := r.position(0)
	if first.from == never {
		r.find(missedOrders, midnight, "expected a position, found none")
		return r
	}
	r.judgeLimit("position", first, alone.position, 0)
	if first.to < first.from+s.holdingTime-time.Minute || first.to == never {
		return r // the script does not fit such a cooldown
	}
	// After its cooldown, the twin had to wait for a push or a candle. A push or a shorter candle may
	// come sooner.
	credit := alone.cooldown - s.cooldown
	if !s.pushed() && r.intervalAt(never) == s.interval {
		credit = r.lengthOf(period{first.to - s.interval, first.to}, stoppages...)
	}
	r.judgeLimit("cooldown", period{first.to, r.position(1).from}, alone.cooldown, credit)
	return r
}

func TestTimedTwins(t *testing.T) {
	from, to := seedRange(t, shortTimingSeeds)
	runTimingSeeds(t, from, to)
}

func TestTimedTwinsWithMoreSeedsLong(t *testing.T) {
	tier.Long(t)
	if *seedsFlag != "" {
		t.Skip("-seeds replaces the fixed seeds")
	}
	from, to := tier.Quarter[uint64](t, shortTimingSeeds, longTimingSeeds)
	runTimingSeeds(t, from, to)
}

// runTimingSeed returns the two runs of a seed, by their scripts.
func runTimingSeed(t *testing.T, seed uint64) map[string]*timingRun {
	random := rand.New(rand.NewPCG(seed, 11))
	s := timingSetUps[seed%uint64(len(timingSetUps))]
	s.venue = []string{"kraken", "binance"}[seed%2]
	disturbances := drawDisturbances(random, s)
	longs := drawLongs(random)
	unlimited := timingSetUp{setUp: setUp{venue: s.venue, file: "mcp", interval: s.interval}}
	return map[string]*timingRun{
		disturbances: compareLimits(t, s, disturbances),
		longs:        runTiming(t, unlimited, longs, nil),
	}
}

func runTimingSeeds(t *testing.T, from, to uint64) {
	seen := map[signalCase]int{}
	harmed := map[harm]int{}
	failed := 0
	for seed := from; seed < to; seed++ {
		reported := map[harm]bool{}
		for script, r := range runTimingSeed(t, seed) {
			r.judgeLongs()
			for c, n := range r.seen {
				seen[c] += n
			}
			for _, f := range r.findings {
				if !reported[f.harm] {
					reported[f.harm] = true
					harmed[f.harm]++
					t.Errorf("seed %d, %v: %s: %s\n%s", seed, r.limits, f.harm, f.text, script)
				}
			}
		}
		if len(reported) > 0 {
			failed++
			t.Logf("go test ./daemon/test/simulation -run 'TimedTwins$' -args -trace -seeds %d-%d", seed, seed+1)
		}
	}
	t.Logf("%d seeds, %d fail; the seeds with each harm: %v", to-from, failed, harmed)
	for _, c := range slices.Sorted(maps.Keys(seen)) {
		t.Logf("%d %s", seen[c], c)
	}
	if least := leastJudged(int(to - from)); min(seen[limitExact], seen[boughtLater]) < least {
		t.Errorf("expected at least %d %s, and as many %s", least, limitExact, boughtLater)
	}
}
