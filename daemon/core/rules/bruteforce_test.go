package rules_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// This file judges rules by brute force, from the meaning that docs/trading/rules.md gives them. It uses
// neither the package's parser, nor its evaluator, nor its model.

const (
	day  = 24 * time.Hour
	week = 7 * day
)

// moment is what a condition can see at one step. Levels are in percent.
type moment struct {
	at, offset, held      time.Duration // at counts from Monday 00:00 UTC
	event                 string
	holding, seen         bool // seen is the memory of the rule's once()
	gain, spread, dayLoss float64
}

type condition struct {
	text  string
	holds func(*moment) bool
}

// drawnRule is a random rule. It has at most one once(), whose two conditions are what and reset.
type drawnRule struct {
	*rand.Rand
	when, what, reset condition
	pause, interval   time.Duration
	exit              bool
	edges             []time.Duration // of each between(), in UTC
}

func oneOf[T any](r *drawnRule, of ...T) T { return of[r.IntN(len(of))] }

func (r *drawnRule) comparison(name, unit string, value func(*moment) (float64, bool), bounds ...float64) condition {
	op := oneOf(r, "<", "<=", ">", ">=")
	bound := oneOf(r, bounds...)
	return condition{fmt.Sprintf("%s %s %v%s", name, op, bound, unit), func(m *moment) bool {
		v, exists := value(m)
		return exists && (op[0] == '<' && v < bound || op[0] == '>' && v > bound || len(op) == 2 && v == bound)
	}}
}

func (r *drawnRule) between() condition {
	period := oneOf(r, day, day, week)
	draw := func() time.Duration {
		return time.Duration(r.IntN(int(period/time.Hour)))*time.Hour + oneOf(r, 0, 0, 25*time.Minute)
	}
	from := draw()
	to := oneOf(r, draw(), draw(), (from+10*time.Minute)%period)
	if to == from {
		return r.between()
	}
	name := func(d time.Duration) string {
		layout := map[time.Duration]string{day: "'15:04'", week: "'Mon 15:04'"}[period]
		return time.Date(2024, 1, 1, 0, 0, 0, 0, time.UTC).Add(d).Format(layout)
	}
	zone := oneOf(r, "", "", ", 'America/New_York'")
	for _, behind := range map[bool][]time.Duration{true: {0}, false: {4 * time.Hour, 5 * time.Hour}}[zone == ""] {
		r.edges = append(r.edges, from+behind, to+behind)
	}
	return condition{"between(" + name(from) + ", " + name(to) + zone + ")", func(m *moment) bool {
		at := m.at + week
		if zone != "" {
			at += m.offset
		}
		at %= period
		if from < to {
			return from <= at && at < to
		}
		return from <= at || at < to
	}}
}

func (r *drawnRule) fact(kind int) condition {
	switch kind {
	case 0:
		return r.comparison("gain", "%", func(m *moment) (float64, bool) { return m.gain, m.holding }, -400, -4, -4, 8)
	case 1:
		return r.comparison("spread", "%", func(m *moment) (float64, bool) { return m.spread, true }, 0, 1, 1, 50)
	case 2:
		return r.comparison("day_loss", "%", func(m *moment) (float64, bool) { return m.dayLoss, true }, 0, 3, 3, 300)
	case 3:
		return r.comparison("held", "h", func(m *moment) (float64, bool) { return m.held.Hours(), m.holding }, 2, 7)
	case 4:
		name := oneOf(r, "new_day", "new_day", "sold", "bought", "holding")
		return condition{name, func(m *moment) bool { return m.event == name || name == "holding" && m.holding }}
	default:
		return r.between()
	}
}

// condition draws its facts from few kinds, so that they often compare the same quantity.
func (r *drawnRule) condition(depth int, kinds []int) condition {
	shape := r.IntN(1 + 7*min(depth, 1))
	switch {
	case shape == 0:
		return r.fact(oneOf(r, kinds...))
	case shape == 1:
		a := r.condition(depth-1, kinds)
		return condition{"not " + a.text, func(m *moment) bool { return !a.holds(m) }}
	case shape == 2 && r.what.text == "":
		r.what = r.condition(0, kinds)
		name := oneOf(r, "new_day", "new_day", "sold")
		r.reset = condition{name, func(m *moment) bool { return m.event == name }}
		return condition{"once(" + r.what.text + ", since(" + name + "))", func(m *moment) bool { return m.seen }}
	}
	a := r.condition(depth-1, kinds)
	b := r.condition(depth-1, kinds)
	if shape <= 5 {
		both := func(m *moment) bool { return a.holds(m) && b.holds(m) }
		return condition{"(" + a.text + " and " + b.text + ")", both}
	}
	return condition{"(" + a.text + " or " + b.text + ")", func(m *moment) bool { return a.holds(m) || b.holds(m) }}
}

func drawRule(seed uint64) *drawnRule {
	r := &drawnRule{Rand: rand.New(rand.NewPCG(seed, 48))}
	r.when = r.condition(1+r.IntN(2), []int{r.IntN(7), r.IntN(7)})
	r.pause = oneOf(r, 0, 0, 0, 90*time.Minute, 12*time.Hour, day, 2*day)
	r.interval = time.Duration(oneOf(r, 1, 2, 3, 4, 6, 7, 24)) * time.Hour
	r.exit = r.IntN(2) == 0
	return r
}

// agent is the state of an agent after a tick.
type agent struct {
	at, offset, held, pause time.Duration
	dayLoss                 float64
	holding, seen, blocked  bool
}

// happening is an event, and its distance from the latest tick.
type happening struct {
	event string
	after time.Duration
}

// next returns the agent after some events and the next tick, whose levels and offset are in m.
func (r *drawnRule) next(a agent, events []happening, m moment) agent {
	steps := append(append(make([]happening, 0, 5), events...), happening{"", r.interval})
	if midnight := day - a.at%day; midnight <= r.interval {
		i := slices.IndexFunc(steps, func(h happening) bool { return h.after >= midnight })
		steps = slices.Insert(steps, i, happening{"new_day", midnight})
	}
	a.dayLoss = m.dayLoss
	for _, h := range steps {
		if h.event == "bought" || h.event == "sold" {
			a.holding = h.event == "bought"
			a.held = 0
		}
		m.at = a.at + h.after
		m.event = h.event
		m.holding = a.holding
		m.held = a.held + h.after
		m.dayLoss = a.dayLoss
		if h.event == "new_day" {
			m.dayLoss = 0
		}
		if r.what.holds != nil {
			a.seen = a.seen && !r.reset.holds(&m) || r.what.holds(&m)
		}
		m.seen = a.seen
		when := r.when.holds(&m)
		a.blocked = when || h.after < a.pause
		if when {
			a.pause = h.after + r.pause
		}
	}
	a.at = (a.at + r.interval) % week
	a.offset = m.offset
	a.pause = max(a.pause-r.interval, 0)
	if a.holding && strings.Contains(r.when.text, "held") {
		a.held = min(a.held+r.interval, 8*time.Hour)
	}
	return a
}

// levels returns each combination of levels and offset that the next tick can have. exposed is true
// if the agent has a position at some time until then.
func (r *drawnRule) levels(a agent, exposed bool) (all []moment) {
	values := func(name string, of ...float64) []float64 {
		if !strings.Contains(r.when.text, name) {
			return []float64{0}
		}
		return of
	}
	newDay := a.at%day+r.interval >= day
	losses := values("day_loss", -1, 0, 1, 3, 99)
	switch {
	case newDay && exposed:
		losses = values("day_loss", 0, 1, 3, 99)
	case newDay:
		losses = []float64{0}
	case !exposed:
		losses = []float64{a.dayLoss}
	}
	// New York's clocks change on a Sunday at 02:00.
	offsets := []time.Duration{a.offset}
	change := 6*day + 2*time.Hour - a.offset
	if strings.Contains(r.when.text, "New_York") && a.at < change && change <= a.at+r.interval {
		offsets = []time.Duration{-5 * time.Hour, -4 * time.Hour}
	}
	for _, gain := range values("gain", -99, -4, 0, 8, 900) {
		for _, spread := range values("spread", 0, 0.5, 1, 5) {
			for _, loss := range losses {
				for _, offset := range offsets {
					all = append(all, moment{gain: gain, spread: spread, dayLoss: loss, offset: offset})
				}
			}
		}
	}
	return all
}

// stories returns what can happen until the next tick. A buy and a quarantine begin at a tick, and
// a sale can come at any time. Only a rule with a memory can tell when.
func (r *drawnRule) stories(a agent) [][]happening {
	remembers := r.pause > 0 || r.what.holds != nil
	sales := [][]happening{nil, {{"sold", 0}}}
	if remembers {
		sales = append(sales, []happening{{"sold", r.interval - time.Millisecond}})
		for _, edge := range r.edges {
			if after := (edge - a.at + week) % day; after < r.interval {
				sales = append(sales, []happening{{"sold", after}})
			}
		}
	}
	all := sales
	if !a.holding {
		all = [][]happening{nil}
	}
	for _, sale := range sales {
		if !a.holding && !a.blocked {
			all = append(all, append([]happening{{"bought", 0}}, sale...))
		}
	}
	for _, story := range all {
		if remembers {
			all = append(all, append([]happening{{"quarantined", 0}}, story...))
		}
	}
	return all
}

// judge visits every state that the agent can reach, with its ticks at the given phase.
func (r *drawnRule) judge(phase time.Duration) (fires, ends bool) {
	var all []agent
	var free []int
	var into [][]int // the states that lead to each one without a buy or a quarantine
	index := map[agent]int{}
	visit := func(a agent) int {
		i, known := index[a]
		if !known {
			i = len(all)
			index[a] = i
			all = append(all, a)
			into = append(into, nil)
		}
		return i
	}
	for at := phase; at < week; at += r.interval {
		visit(agent{at: at, offset: -5 * time.Hour, blocked: true}) // its first tick is the next
	}
	for i := 0; i < len(all); i++ {
		a := all[i]
		levels := map[bool][]moment{false: r.levels(a, false), true: r.levels(a, true)}
		for _, story := range r.stories(a) {
			buys := slices.Contains(story, happening{"bought", 0})
			for _, m := range levels[a.holding || buys] {
				b := r.next(a, story, m)
				fires = fires || b.blocked && (r.exit || !b.holding)
				if to := visit(b); !buys && !slices.Contains(story, happening{"quarantined", 0}) {
					into[to] = append(into[to], i)
				}
			}
		}
		if !a.blocked && !a.holding {
			free = append(free, i)
		}
	}
	canEnd := make([]bool, len(all))
	for ; len(free) > 0; free = free[1:] {
		if i := free[0]; !canEnd[i] {
			canEnd[i] = true
			free = append(free, into[i]...)
		}
	}
	return fires, !slices.Contains(canEnd, false)
}

// verdict returns what taud check says about the rule.
func (r *drawnRule) verdict() (source rules.Source, refusal string) {
	source = rules.Source{Name: "r", When: r.when.text, Exit: r.exit}
	if r.pause > 0 {
		source.For = r.pause.String()
	}
	_, refused := rules.Compile([]rules.Source{source}, rules.Ticking(r.interval))
	if refused != nil {
		return source, refused[0].Error()
	}
	return source, ""
}

func TestRuleProofsAgreeWithBruteForceLong(t *testing.T) {
	tier.Long(t)
	tally := map[string]int{}
	for seed := uint64(0); tally["rules"] < 300; seed++ {
		r := drawRule(seed)
		source, refusal := r.verdict()
		if strings.Contains(refusal, "has no effect") {
			continue // not a valid spec
		}
		tally["rules"]++
		fires, ends := r.judge(0)
		var agrees bool
		var said string
		switch {
		case strings.Contains(refusal, "never fires"), strings.Contains(refusal, "fires only while"):
			said = "refused: never fires"
			agrees = !fires
		case refusal != "":
			said = "refused: blocks forever"
			agrees = !ends && strings.Contains(refusal, "forever")
		default:
			agrees = true // accepting a rule promises nothing
			said = map[bool]string{true: "accepted, and good", false: "accepted, and bad"}[fires && ends]
		}
		tally[said]++
		if !agrees {
			t.Errorf("seed %d: %+v every %v: brute force found fires %t and ends %t, got %s",
				seed, source, r.interval, fires, ends, refusal)
		}
	}
	t.Log(tally)
	for said, least := range map[string]int{
		"accepted, and good": 120, "refused: never fires": 65, "refused: blocks forever": 70,
	} {
		if tally[said] < least {
			t.Errorf("want at least %d rules %s, got %v", least, said, tally)
		}
	}
}
