package simulation

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
)

var nonstopFlag = flag.Bool("nonstop", false, "never stop the daemon of a daily timing run to save CPU time")

const (
	// timingStart is when the daemon of a timing run starts. Its script begins at midnight.
	timingStart = midnight - 52*time.Second
	// editTime is how long the daemon is stopped for an edit.
	editTime = 4 * time.Second
	// dailyGrid divides the time from midnight to each regular tick of a daily run.
	dailyGrid = 4 * time.Hour
	// never is the end of a period that has not ended.
	never = 10_000 * time.Hour
)

// timingSetUp is all that determines the undisturbed twin of a timing run.
type timingSetUp struct {
	setUp
	holdingTime, cooldown time.Duration
}

func (s timingSetUp) ticksDaily() bool { return s.interval == 24*time.Hour }

// cue is a step of a script, and its time.
type cue struct {
	at        time.Duration
	name, arg string
}

// timingDisruptions are the steps whose argument is their length. They begin without delaying the next
// step.
var timingDisruptions = map[string]disruption{
	"restart": restart, "powercut": powerCut, "upgrade": upgrade, "sleep": asleep, "offline": offline,
	"maintenance": maintenance, "closed": cancelOnly, "nosources": sourcesDown, "dearer": venueDearer,
}

// timingRun plays a script in the twins' world. It jumps from step to step, so that it can last for
// days.
type timingRun struct {
	*twin
	limits timingSetUp
	plan   incident
	cues   []cue

	// positions are the times during which the exchange held the agent's coins. The twin's lock
	// guards them.
	positions []period
	pauses    []period
	// longs are the times of the accepted ones.
	longs []time.Duration
	seen  map[signalCase]int
}

// runTiming runs a script such as "long wait=5s restart=10s wait=1h", and then ending, if that is
// set. See timingDisruptions and timingRun.apply for the steps.
func runTiming(t *testing.T, s timingSetUp, script string, ending func(*timingRun)) *timingRun {
	r := &timingRun{limits: s, seen: map[signalCase]int{}}
	r.schedule(script)
	d := day{setUp: s.setUp, incidents: []incident{r.plan}, strategy: answerLong}
	d.twice = true // the price then has no rally and no fall
	d.driver = func(w *twin) {
		r.twin = w
		r.prepare()
		for _, c := range r.cues {
			r.passUntil(c.at)
			r.apply(c)
			r.settle()
		}
		if ending != nil {
			ending(r)
		}
	}
	runTwin(t, d, traceOutput())
	r.incidents = nil // or each finding would list the whole script
	return r
}

func (r *timingRun) schedule(script string) {
	at := midnight
	add := func(t disruption, length time.Duration) {
		r.plan.add(t, at, at+length)
		r.cues = append(r.cues, cue{at: at + length, name: "wait"})
	}
	for step := range strings.FieldsSeq(script) {
		name, arg, _ := strings.Cut(step, "=")
		switch {
		case name == "wait":
			at += must(time.ParseDuration(arg))
		case name == "interval":
			add(restart, editTime)
		case timingDisruptions[name] != "":
			add(timingDisruptions[name], must(time.ParseDuration(arg)))
		}
		r.cues = append(r.cues, cue{at, name, arg})
	}
	slices.SortStableFunc(r.cues, func(a, b cue) int { return cmp.Compare(a.at, b.at) })
}

// passUntil lets time pass. A whole day would take seconds of CPU time, so a daily run stops its daemon
// during the hours in which neither a step nor a tick is due. That downtime excuses nothing.
func (r *timingRun) passUntil(end time.Duration) {
	for dayTime() < end {
		next := min(end, midnight+(dayTime()-midnight+dailyGrid).Truncate(dailyGrid))
		if r.limits.ticksDaily() && !*nonstopFlag && next-dayTime() > 20*time.Minute && !r.during(stoppages...) {
			time.Sleep(3 * time.Minute)
			r.process.terminate()
			time.Sleep(next - time.Minute - dayTime())
			r.start()
		}
		time.Sleep(next - dayTime())
	}
}

// answerLong is a strategy on candles that is long from midnight on.
func answerLong(rw http.ResponseWriter, _ *http.Request, body []byte) {
	var request struct{ Tick uint64 }
	check(json.Unmarshal(body, &request))
	want := core.Long
	if dayTime() < midnight {
		want = core.Keep
	}
	fmt.Fprintf(rw, `{"tick": %d, "want": %q}`, request.Tick, want)
}

func (r *timingRun) prepare() {
	exchange := r.exchange
	r.exchange = http.HandlerFunc(func(rw http.ResponseWriter, request *http.Request) {
		exchange.ServeHTTP(rw, request)
		r.notePosition()
	})
	r.setInterval(r.interval)
	time.Sleep(timingStart - dayTime())
	r.quote()
	r.start()
}

// setInterval writes the manifest. The loss limits are out of reach, so that they excuse no long. A
// run of hours checks its stop rarely, because those checks would take most of its CPU time.
func (r *timingRun) setInterval(interval time.Duration) {
	stopCheck := "10s"
	if r.limits.holdingTime > time.Hour {
		stopCheck = "1h"
	}
	ticks := func(d time.Duration) int64 { return int64((d + interval - 1) / interval) }
	risk := `maxLossPerDay: "400", maxTotalLoss: "500", stopLossBps: 500, stopCheckInterval: ` + stopCheck
	risk += fmt.Sprint(", cooldownTicks: ", ticks(r.limits.cooldown))
	if r.limits.holdingTime > 0 {
		risk += fmt.Sprint(", maxPositionTicks: ", ticks(r.limits.holdingTime))
	}
	for pattern, text := range map[string]string{
		`(?s)risk: .*`:       "risk: {" + risk + "}\n",
		`interval: \w+`:      "interval: " + interval.String(),
		`tradeShareBps: \d+`: "tradeShareBps: 1000",
		`history: \d+`:       "history: 2",
		`heartbeat: .*`:      "",
	} {
		r.text = regexp.MustCompile(pattern).ReplaceAllString(r.text, text)
	}
}

func (r *timingRun) apply(c cue) {
	switch c.name {
	case "wait":
	case "long", "flat":
		r.send("want=" + c.name)
	case "stop", "hold":
		r.send("want=keep&" + c.name + "=" + c.arg)
	case "pause", "resume":
		r.command(controlcmd.Name(c.name))
	case "reduce":
		r.reduce(must(strconv.Atoi(c.arg)))
	case "price":
		r.shift.Store(int64(must(strconv.Atoi(c.arg))-2000)*5 - 15) // the twins' price is 15 bps up at midnight
	case "manualsale":
		m := r.markets[0]
		m.cancelStops()
		if qty := m.roundDown(m.agents()); !m.holds() || !m.sell(qty, qty, r.price(0, c.at)) {
			r.find(missedOrders, c.at, "expected a position to sell manually, found %s", qty)
		}
	case "interval":
		r.setInterval(must(time.ParseDuration(c.arg)))
		r.begin(spell{restart, c.at, c.at + editTime})
	default:
		check(expect(timingDisruptions[c.name] != "", "expected a step, found %q", c.name))
		r.begin(spell{timingDisruptions[c.name], c.at, c.at + must(time.ParseDuration(c.arg))})
	}
}

// settle brings the exchange and the process in line with the disruptions that are in force.
func (r *timingRun) settle() {
	r.premiumBps = 0
	if r.during(venueDearer) {
		r.premiumBps = 20
	}
	r.quote()
	r.notePosition()
	if r.during(downtimes...) {
		return
	}
	if r.lengthOf(period{r.process.started.Sub(firstClose), dayTime()}, downtimes...) > 0 {
		r.start()
	}
}

func (r *timingRun) send(form string) {
	at := dayTime()
	body, err := r.call(http.MethodPost, inboxAddress+"/"+inboxToken, form)
	r.network.logf("PUSH %s: %s %v", form, body, err)
	var reply struct{ Message string }
	switch {
	case err != nil && time.Since(r.process.started) < 15*time.Second: // The inbox opens after the first tick.
		r.seen[pushAtStart]++
	case err != nil || json.Unmarshal(body, &reply) != nil || reply.Message == "":
		r.find(lostSignals, at, "expected %s to be accepted, found %q and %v", form, body, err)
	case form == "want=long":
		r.longs = append(r.longs, at)
	}
}

func (r *timingRun) command(v controlcmd.Name) {
	r.request(command.Request{Control: v})
	if v == controlcmd.Pause {
		r.pauses = append(r.pauses, period{dayTime(), never})
	} else {
		r.pauses[len(r.pauses)-1].to = dayTime()
	}
}

func (r *timingRun) reduce(keepPercent int) {
	var status report.Status
	check(json.Unmarshal(must(r.call(http.MethodGet, statusAddress+"/eth/statusz", "")), &status))
	if status.Report != nil && r.markets[0].holds() {
		reduction := controlcmd.Reduction{KeepPercent: keepPercent, EntryTick: status.Report.Position.EntryTick}
		r.request(command.Request{Control: controlcmd.Reduce, Argument: reduction.String()})
	}
}

func (r *timingRun) notePosition() {
	r.mu.Lock()
	defer r.mu.Unlock()
	last := len(r.positions) - 1
	held := last >= 0 && r.positions[last].to == never
	switch holds := r.markets[0].holds(); {
	case holds && !held:
		r.positions = append(r.positions, period{dayTime(), never})
	case held && !holds:
		r.positions[last].to = dayTime()
	}
}

// position returns the nth position, from 0. A time that has not come is never.
func (r *timingRun) position(n int) period {
	r.mu.Lock()
	defer r.mu.Unlock()
	if n >= len(r.positions) {
		return period{never, never}
	}
	return r.positions[n]
}

// lastSalePrice returns the price of the agent's last sell that has filled, or 0.
func (r *timingRun) lastSalePrice() (price fixed.Value) {
	for _, o := range r.markets[0].books().orders {
		if o.side == core.Sell && o.total.Qty > 0 {
			price = o.price()
		}
	}
	return price
}

// lengthOf adds up how long the disruptions lasted within a period.
func (r *timingRun) lengthOf(p period, disruptions ...disruption) (sum time.Duration) {
	for _, s := range r.plan.spells {
		if slices.Contains(disruptions, s.disruption) {
			sum += max(min(s.to, p.to)-max(s.from, p.from), 0)
		}
	}
	return sum
}
