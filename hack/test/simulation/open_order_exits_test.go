package simulation

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// openOrderPhases holds the events that lead to each phase of an open order at an exchange.
var openOrderPhases = map[string]string{
	"buy sent":        "late=order/4s sent=1",
	"buy unanswered":  "lostreply=order hold noqueries=40s wait=7s",
	"buy executed":    "lag=8s reset=order hold",
	"buy fails":       "lostrequest=order sent=1",
	"buy and crash":   "die=order sent=1 noqueries=20s",
	"stop unanswered": "slow=order lostreply=order sent=2 noqueries=30s",
	"stop rests":      "hold wait=20s",
	"sale executed":   "hold wait=20s reduce=50 lostreply=order sent=3 noqueries=30s",
	"sale fails":      "hold wait=20s reduce=50 lostrequest=order sent=3",
}

// exitCause is a way to end a position. One with a spec has a cause that the world can't see.
type exitCause struct{ name, traits, events, spec string }

var exitCauses = []exitCause{
	{events: "flatten"},
	{events: "flatten wait=6s crash"},
	{events: "operator=flatten", traits: "cluster"},
	{events: "killswitch=Flatten", traits: "cluster"},
	{name: "stop", events: "hold fall=350"},
	// A run begins at 23:57.
	{name: "hours", spec: "onStop: Flatten\nrisk: {tradingHours: {from: '23:00', to: '23:58', timeZone: UTC}}"},
}

// dailyScript returns a script with daily ticks, so that no tick makes up for a lost exit.
func dailyScript(venue, traits, events string) script {
	return must(parse(fmt.Sprintf("%s 24h notify onelong %s: %s wait=3m", venue, traits, events)))
}

// shortenHold bounds the event hold, which waits for three intervals. The manifest is written already.
func shortenHold(w *world) { w.interval = 2 * time.Minute }

func TestEveryExitWorksInEveryPhaseOfAnOrder(t *testing.T) {
	for _, venue := range []string{"kraken", "binance"} {
		for phase, before := range openOrderPhases {
			for _, c := range exitCauses {
				name := phase + "/" + cmp.Or(c.name, c.events)
				if tier.Runs(t, name == "buy unanswered/flatten" || name == "stop rests/hours") {
					t.Run(venue+"/"+name, func(t *testing.T) { c.run(t, venue, before) })
				}
			}
		}
	}
}

func TestEveryExitWorksInEveryPhaseOfAnOrderLong(t *testing.T) {
	tier.Long(t)
	TestEveryExitWorksInEveryPhaseOfAnOrder(t)
}

// run expects a sale without a quarantine, if the cause follows the events before.
func (c exitCause) run(t *testing.T, venue, before string) {
	s := dailyScript(venue, "stop "+c.traits, before+" "+c.events)
	s.more = []string{c.spec}
	prepare := func(w *world) {
		shortenHold(w)
		if c.spec != "" {
			w.traits = append(w.traits, "signal")
		}
	}
	r := runPrepared(t, s, s.command(), traceOutput(), prepare, func(w *world) {
		w.fail("sells", expect(!w.holding(), "expected a sale, found the fills %q", w.fills()))
		w.fail("stays calm", expect(!slices.Contains(w.owner.events, "problem:Quarantined"),
			"expected no quarantine, found %q", w.owner.texts))
		stopForGood(w)
		w.judgeEnd()
	})
	if r.failure != nil {
		t.Errorf("%s\n%s", r.failure, s.command())
	}
}

func TestKeepCoinsHoldsBackTheRetryOfAnOpenSale(t *testing.T) {
	for _, venue := range []string{"kraken", "binance"} {
		s := dailyScript(venue, "", "hold wait=20s lostrequest=order fall=350 sent=2 keepcoins")
		prepare := func(w *world) {
			shortenHold(w)
			w.invariants = slices.DeleteFunc(slices.Clone(invariants), func(i invariant) bool {
				return i.name == "sells in time"
			})
		}
		r := runPrepared(t, s, s.command(), traceOutput(), prepare, func(w *world) {
			w.fail("keeps the coins", expect(w.fills() == "buy", "expected no sale, found the fills %q", w.fills()))
		})
		if r.failure != nil {
			t.Errorf("%s\n%s", r.failure, s.command())
		}
	}
}
