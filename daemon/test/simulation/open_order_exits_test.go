package simulation

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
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

// transactionPhases is openOrderPhases for a chain.
var transactionPhases = map[string]string{
	"buy sent":       "sent=1",
	"buy unanswered": "lostreply=order sent=1",
	"buy executed":   "hold",
	"buy fails":      "frontrun=1 sent=1",
	"buy and crash":  "die=order sent=1",
	"buy booked":     "hold booked",
	"sale sent":      "hold booked leasttip=1 fall=350 sent=2",
	"sale executed":  "hold booked fall=350 sent=2 wait=13s",
	"sale fails":     "hold booked frontrun=1 fall=350 sent=2",
}

// exitCause is a way to end a position. One with a spec has a cause that the world can't see.
type exitCause struct{ name, traits, events, spec string }

// The causes with an exception in exitCause.run.
const (
	deletion = "delete"
	drawdown = "drawdown"
)

var exitCauses = []exitCause{
	{events: "flatten"},
	{events: "flatten wait=6s crash"},
	{events: "operator=flatten", traits: "cluster"},
	{events: "killswitch=Flatten", traits: "cluster"},
	{events: deletion, traits: "cluster"},
	{name: "stop", events: "hold fall=350"},
	{name: drawdown, events: "hold fall=290", spec: "risk: {maxDrawdownBps: 40}"},
	// A run begins at 23:57.
	{name: "hours", spec: "onStop: Flatten\nrisk: {tradingHours: {from: '23:00', to: '23:58', timeZone: UTC}}"},
}

// dailyScript returns a script with daily ticks, so that no tick makes up for a lost exit.
func dailyScript(venue, traits, events string) script {
	return must(parse(fmt.Sprintf("%s 24h notify onelong %s: %s wait=3m", venue, traits, events)))
}

// shortenHold bounds the event hold, which waits for three intervals. The manifest is written already.
func shortenHold(w *world) { w.interval = 2 * time.Minute }

// TestEveryExitWorksInEveryPhaseOfAnOrder checks that a flatten, a stop or the end of the trading
// hours sells in every phase of an open order.
func TestEveryExitWorksInEveryPhaseOfAnOrder(t *testing.T) {
	for _, at := range []struct {
		venue, traits string
		phases        map[string]string
	}{
		{"kraken", "stop", openOrderPhases},
		{"binance", "stop", openOrderPhases},
		{chainVenue, "", transactionPhases},
		{chainVenue, "blocks2s", transactionPhases},
	} {
		for phase, before := range at.phases {
			for _, c := range exitCauses {
				name := phase + "/" + cmp.Or(c.name, c.events)
				sampled := name == "buy unanswered/flatten" || name == "stop rests/hours"
				if !tier.Runs(t, sampled) || !tier.InQuarter(t, at.venue+at.traits+name) {
					continue
				}
				c.traits += " " + at.traits
				t.Run(at.venue+" "+at.traits+"/"+name, func(t *testing.T) { c.run(t, at.venue, before) })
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
	events := c.events
	if strings.Contains(before, "fall") { // The position may be sold already.
		events = strings.TrimPrefix(events, "hold ")
	}
	s := dailyScript(venue, c.traits, before+" "+events)
	s.more = []string{c.spec}
	prepare := func(w *world) {
		shortenHold(w)
		if c.spec != "" {
			w.traits = append(w.traits, "signal")
		}
		if c.name == drawdown {
			w.dropInvariant("needs the user only for a cause")
		}
	}
	r := runPrepared(t, s, s.command(), traceOutput(), prepare, func(w *world) {
		w.fail("sells", expect(!w.holding(), "expected a sale, found the fills %q", w.fills()))
		mayQuarantine := c.name == drawdown
		w.fail("stays calm", expect(mayQuarantine || !slices.Contains(w.owner.events, "problem:Quarantined"),
			"expected no quarantine, found %q", w.owner.texts))
		w.await(time.Minute, func() bool { return !w.unsettled })
		stopForGood(w)
		w.judgeEnd()
	})
	if r.failure != nil {
		t.Errorf("%s\n%s", r.failure, s.command())
	}
}

// A step sells a position of which the kernel knows nothing, as after a buy that filled late. No start may
// pass through that state.
func TestNoRestartRestoreOrEditLooksLikeALateFill(t *testing.T) {
	for _, events := range []string{"restart", "crash=torn", "edit=capital700", "disklost=now", "rule=edited"} {
		for _, venue := range []string{"kraken", chainVenue} {
			if !tier.Runs(t, venue == "kraken" && events == "disklost=now") {
				continue
			}
			s := dailyScript(venue, "cluster archive rules", "hold booked wait=20s "+events+" wait=2m")
			prepare := func(w *world) {
				shortenHold(w)
				w.dropInvariant("buys only what is archived") // It looks for a client order ID, which a swap lacks.
			}
			r := runPrepared(t, s, s.command(), traceOutput(), prepare, func(w *world) {
				w.fail("keeps the position", expect(w.fills() == "buy" && w.starts > 1,
					"expected a second start and no sale, found %d starts and the fills %q", w.starts, w.fills()))
			})
			if r.failure != nil {
				t.Errorf("%s\n%s", r.failure, s.command())
			}
		}
	}
}

func TestNoRestartRestoreOrEditLooksLikeALateFillLong(t *testing.T) {
	tier.Long(t)
	TestNoRestartRestoreOrEditLooksLikeALateFill(t)
}

func TestKeepCoinsHoldsBackTheRetryOfAnOpenSale(t *testing.T) {
	for venue, failure := range map[string]string{
		"kraken": "lostrequest=order", "binance": "lostrequest=order", chainVenue: "frontrun=1",
	} {
		s := dailyScript(venue, "", "hold wait=20s "+failure+" fall=350 sent=2 keepcoins")
		prepare := func(w *world) {
			shortenHold(w)
			w.dropInvariant("sells in time")
		}
		r := runPrepared(t, s, s.command(), traceOutput(), prepare, func(w *world) {
			w.fail("keeps the coins", expect(w.fills() == "buy", "expected no sale, found the fills %q", w.fills()))
		})
		if r.failure != nil {
			t.Errorf("%s\n%s", r.failure, s.command())
		}
	}
}
