package simulation

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// This file's trials have a source that hangs, or one that is slow. The swarm allows a sale a minute, which
// hides most of what a hung source can do. So each seed here is compared with a twin whose source fails at once.

// longestSourceDelay is how much one failed source may delay an exit.
const longestSourceDelay = 3 * time.Second

// longestRequest is the default of tick.deadline on a chain. A sale for stale prices waits that much longer,
// because only the end of the request shows that the source was not just slow.
const longestRequest = 30 * time.Second

const (
	shortHungSeeds = 8
	longHungSeeds  = 108
	noGrace        = "; oracle.maxAgeHeld=0s"
)

// hungRun is a trial whose first fault is a source that hangs. That begins some time after the buy, and the
// move follows after lead.
type hungRun struct {
	trial
	onset, lead time.Duration
}

func drawHungRun(seed uint64) hungRun {
	r := rand.New(rand.NewPCG(seed, 21))
	c := trial{
		venue:   []string{poolVenue, "kraken", poolVenue, "binance", poolVenue, paperVenue}[seed%6],
		sources: pick(r, "ppp", "ppp", "ptw", "CSp", "pt", "Cp", "ptwa", "p"),
		move:    "stay",
		exit:    pick(r, noExit, noExit, flattenExit, flattenExit, flatExit),
		settings: []setting{
			{"risk.stopLossBps", "300"},
			{"tick.interval", pick(r, "15s", "1m", "1m")},
		},
	}
	if c.venue == paperVenue && len(c.sources) == 1 { // It would have no price to sell at.
		c.sources = "pp"
	}
	if c.exit == noExit {
		c.move = "drop"
	}
	order := r.Perm(len(c.sources))
	c.faults = []swarmFault{{name: "hung", source: order[0]}}
	if len(order) > 2 && chance(r, 25) {
		c.faults = append(c.faults, swarmFault{name: pick(r, "down", "garbage"), source: order[1]})
	} else if len(order) > 2 && chance(r, 40) {
		c.settings = append(c.settings, setting{"oracle.minQuorum", fmt.Sprint(len(order))})
	}
	if c.venue != poolVenue && (c.exit == noExit || chance(r, 50)) {
		c.settings = append(c.settings, setting{"risk.exchangeStop", "false"})
	}
	switch pushes := chance(r, 30); {
	case pushes:
		c.settings = append(c.settings, setting{"strategy.inbox", jsonItems(swarmValues["strategy.inbox"].usual)[0]})
	case c.exit != flatExit && len(order) > 1 && chance(r, 35):
		c.settings = append(c.settings, setting{"oracle.maxAgeHeld", "0s"})
	}
	if c.exit == flattenExit && chance(r, 25) {
		c.options = []string{underPolicy}
	}
	// On a chain, an early hang meets a buy that waits for its confirmations.
	onset := pick(r, seconds(r, 0, 10), seconds(r, 40, 100), seconds(r, 40, 100))
	return hungRun{c, onset, pick(r, 0, seconds(r, 0, 15), seconds(r, 0, 70))}
}

// twin returns the run without the hang. Its source fails at once, unless that alone would sell.
func (h hungRun) twin() hungRun {
	h.faults = slices.Clone(h.faults)
	h.faults[0].name = "down"
	if h.value("oracle.maxAgeHeld") != "" {
		h.faults = h.faults[1:]
	}
	return h
}

// run returns the run's verdict, and the time from the move to the first sell order. That is the time to the
// sale if the venue gets no such order.
func (h hungRun) run(t *testing.T) (v verdict, sellAfter time.Duration) {
	var moved, sent time.Time
	v = playTrial(t, h.trial, traceOutput(), func(s *swarmWorld) {
		s.intercept = func(rw http.ResponseWriter, r *http.Request, body []byte) bool {
			if _, order := classify(r, body); order != nil && order.side == core.Sell && !order.stop && sent.IsZero() {
				sent = time.Now()
			}
			return s.serve(rw, r, body)
		}
		if !s.awaitBuy(0) {
			t.Errorf("want a buy, got none in %s", h.trial)
			return
		}
		tr := s.newTrade()
		s.sleep(370 * time.Millisecond) // On a whole second, chance would decide which heartbeat sees a command.
		s.holdFor(tr, h.onset)
		s.beginFaults()
		moved = time.Now().Add(h.lead)
		s.holdFor(tr, h.lead)
		s.follow(tr, h.move, h.exit)
	})
	if sent.IsZero() {
		return v, v.soldAfter
	}
	return v, sent.Sub(moved)
}

// holdFor lets time pass, for as long as the position is held.
func (s *swarmWorld) holdFor(tr *trade, d time.Duration) {
	for end := time.Now().Add(d); s.holds() && time.Now().Before(end); {
		s.stepWith(tr)
	}
}

// TestHungSourceDelaysNoExit checks that a source that hangs delays an exit by at most 3 s.
func TestHungSourceDelaysNoExit(t *testing.T) {
	from, to := seedRange(t, shortHungSeeds)
	compareHungRuns(t, from, to)
}

func TestHungSourceDelaysNoExitWithMoreSeedsLong(t *testing.T) {
	tier.Long(t)
	if *seedsFlag != "" {
		t.Skip("-seeds replaces the fixed seeds")
	}
	from, to := tier.Quarter[uint64](t, shortHungSeeds, longHungSeeds)
	compareHungRuns(t, from, to)
}

func compareHungRuns(t *testing.T, from, to uint64) {
	var compared, failed int
	var longest time.Duration
	for seed := from; seed < to; seed++ {
		h := drawHungRun(seed)
		got, gotAfter := h.run(t)
		want, wantAfter := h.twin().run(t)
		delay := gotAfter - max(wantAfter, 0)
		allowed := longestSourceDelay
		switch {
		case want.exitCause == reason.StalePrices:
			allowed += longestRequest
		case want.sold:
			compared++
			longest = max(longest, delay)
		}
		switch found := got.failure(); {
		case found != nil:
			t.Errorf("seed %d: %s, in %s", seed, found, h.trial)
		case want.sold && (!got.sold || delay > allowed):
			t.Errorf("seed %d: want a sell within %v of the twin's after %v, got one after %v (sold: %t), in %s",
				seed, allowed, wantAfter, gotAfter, got.sold, h.trial)
		default:
			continue
		}
		failed++
	}
	t.Logf("%d of %d seeds fail; %d have a sale to compare, which the hang delays by up to %v",
		failed, to-from, compared, longest)
}

// slowCase is a trial whose last source takes latency to give the true price. It does so from the start if
// always is set, and otherwise once the faults have begun.
type slowCase struct {
	trial   string
	latency time.Duration
	always  bool
}

func (c slowCase) run(t *testing.T) verdict {
	v := playTrial(t, must(parseTrial(c.trial)), traceOutput(), func(s *swarmWorld) {
		s.intercept = func(rw http.ResponseWriter, r *http.Request, body []byte) bool {
			if s.sourceAtHost(r.Host) == len(s.trial.sources)-1 && (c.always || !s.faultsBegan.IsZero()) {
				s.sleep(c.latency)
			}
			return s.serve(rw, r, body)
		}
		if !s.awaitBuy(0) {
			t.Errorf("%+v: want a buy, got none", c)
			return
		}
		tr := s.newTrade()
		s.holdFor(tr, 55*time.Second)
		s.beginFaults()
		s.follow(tr, s.trial.move, s.trial.exit)
	})
	if found := v.failure(); found != nil {
		t.Errorf("%+v: %s", c, found)
	}
	return v
}

func TestSlowSourceCausesNoSale(t *testing.T) {
	const (
		settings   = "; tick.interval=15s" + stop3
		shortGrace = "; oracle.maxAgeHeld=20s"
	)
	for _, c := range []slowCase{
		{"pool ppp stay none;" + settings + quorumOf3 + noGrace, 3 * time.Second, true},
		{"pool ppp stay none;" + settings + quorumOf3 + noGrace, 20 * time.Second, false},
		{"pool ppp stay none; down@0" + settings + noGrace, 8 * time.Second, false},
		{"pool ppp stay none; low@0=2000" + settings + noGrace, 8 * time.Second, false},
		{"pool ppp stay none; stale@0" + settings + shortGrace, 8 * time.Second, true},
		{"pool pp stay none;" + settings + shortGrace + "; risk.stopCheckInterval=2s", 5 * time.Second, false},
		{"pool pp stay none; low@0=2000" + settings + "; oracle.minQuorum=1", 5 * time.Second, true},
		{"pool p stay none; dip=500/40s" + settings, 5 * time.Second, true},
		{"kraken ppp stay none;" + settings + quorumOf3 + noGrace, 2500 * time.Millisecond, false},
		{"binance pp stay none;" + settings + shortGrace + daemonStop, 2500 * time.Millisecond, true},
		{"paper pp stay none; low@0=2000" + settings, 2500 * time.Millisecond, true},
	} {
		if v := c.run(t); v.sold {
			t.Errorf("%+v: want no sale, got %+v", c, v.outcome)
		}
	}
}

func TestSlowSourceKeepsItsVoteForAnExit(t *testing.T) {
	const settings = "; tick.interval=1m" + stop3
	for _, c := range []slowCase{
		{"pool ppp drop none; stuck@0" + settings, 5 * time.Second, true},
		{"pool ppp drop none; stuck@0" + settings, 5 * time.Second, false},
		{"pool ppp stay flatten; high@0=2000" + settings, 5 * time.Second, false},
		{"pool p crash none;" + settings, 3 * time.Second, false}, // The pool's bid is too low to count.
		{"paper ppp stay flatten; high@0=2000" + settings, 2500 * time.Millisecond, false},
		{"paper ppp drop none; stuck@0" + settings, 2500 * time.Millisecond, false},
	} {
		if v := c.run(t); !v.sold || v.soldAfter > 50*time.Second {
			t.Errorf("%+v: want a sale within 50 s, got %+v", c, v.outcome)
		}
	}
}
