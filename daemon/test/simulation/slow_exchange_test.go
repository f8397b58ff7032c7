package simulation

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// slowTrials returns trials in which nothing is wrong but the delay, and that delay is within the promise.
func slowTrials() (all []string) {
	for _, venue := range []string{"kraken KCS", "binance ppt"} {
		for _, plot := range []string{
			"gap none;", "stay flatten;", "crash flatten policy;", "stay none slowbuy;", "gap none slowbuy; restart",
			"gap none policy; crash=torn", "steep flatten;",
		} {
			for _, delay := range []string{
				"private/before/2s", "private/after/10s", "private/random/10s", "private+public/before/10s",
				"private+public/after/4s", "private+public/random/9s", "private+public+tls/before/7s",
				"private+public+sources/after/8s", "public+sources/before/8s", "tls/before/10s", "private/before/6s",
			} {
				for _, more := range []string{dailyTicks, "; tick.interval=1s", "; tick.interval=15s" + daemonStop} {
					all = append(all, fmt.Sprintf("%s %s delay=%s%s%s", venue, plot, delay, stop3, more))
				}
			}
		}
	}
	return all
}

// TestSlowExchangeKeepsItsPromise checks that an exit sells, a buy gets its stop, and no order
// outlives the Lease, while each response takes at most 10 s.
func TestSlowExchangeKeepsItsPromise(t *testing.T) {
	for _, line := range tier.QuarterOf(t, tier.Share(t, 100, slowTrials())) {
		v := runLine(t, line)
		t.Logf("%s: sold %t after %v, stop after %v, %v without it",
			line, v.sold, v.soldAfter, v.stopAfter, v.withoutStop)
		for _, found := range v.violations {
			if found.exception != outageSells {
				t.Errorf("%s\n%s", found, must(parseTrial(line)).command())
			}
		}
	}
}

func TestSlowExchangeKeepsItsPromiseLong(t *testing.T) {
	tier.Long(t)
	TestSlowExchangeKeepsItsPromise(t)
}

func TestSlowExchangeSellsAGapInTime(t *testing.T) {
	const s = time.Second
	for faults, within := range map[string]time.Duration{
		"far=2s":                         18 * s,
		"far=4s":                         30 * s,
		"far=6s":                         42 * s,
		"far=10s":                        62 * s,
		"lostrequest=cancel":             7 * s,
		"lostrequest=order":              19 * s,
		"delay=public+sources/before/8s": 35 * s,
		// Only a slow request can show that the market has opened again.
		"closed=20s restart delay=private+public/before/3s": 90 * s,
	} {
		for _, venue := range []string{"kraken KCS", "binance BKC"} {
			c := fixedCase{within: within, lowest: 1825, highest: 1826, maxLoss: 49}
			t.Run(venue+" "+faults, func(t *testing.T) { c.run(t, venue+" gap none; "+faults+stop3) })
		}
	}
}

// TestSlowRegressions runs the trials of bugs.
func TestSlowRegressions(t *testing.T) {
	for name, line := range map[string]string{
		"a slow API server delivers the kill switch": "binance tp stay flatten policy; delay=api/before/5.6s",
		"a slow bid outvotes a stuck source":         "binance tp gap none; stuck@1 delay=private+public/before/6s",
		"a sell is raised to a slow price band":      "binance a gap none; low@0=2000 delay=private+public/after/1.5s",
		"a bid needs a slow handshake too": "kraken pw steep flatten policy; stuck@0 crash=clean " +
			"delay=private+public+tls/after/9.8s; tick.deadline=10s; tick.interval=1s" + daemonStop,
	} {
		if v := runLine(t, line+stop3); !v.sold {
			t.Errorf("%s: expected a sale, found %v", name, v.violations)
		}
	}
}

// A request that is given up keeps its connection, so the sell after it would need a slow handshake.
func TestNoOptionalRequestTakesTheConnectionOfASlowSell(t *testing.T) {
	const slow = " stay flatten; delay=private+public+tls/before/10s restart" + stop3 + dailyTicks
	for _, venue := range []string{"kraken ppp", "kraken KCS", "binance ppp"} {
		if v := runLine(t, venue+slow); !v.sold || v.withoutStop > 25*time.Second {
			t.Errorf("%s: expected a sale after at most 25 s without a stop, found %t and %v",
				venue, v.sold, v.withoutStop)
		}
	}
}

func TestTicksDoNotStarveASellAtAFreshPrice(t *testing.T) {
	c := fixedCase{within: time.Minute, lowest: 1700, highest: 2000, maxLoss: 80}
	c.run(t, "kraken ppp steep flatten; delay=private/before/6s; tick.interval=15s"+stop3+daemonStop)
}

func TestSlowFlattenLeavesASteepFallToTheStop(t *testing.T) {
	for _, line := range []string{
		"binance 1m stop: hold wait=20s fork delay=private/before/4s flatten slide=10/60s",
		"kraken 1h stop: hold wait=14827ms fork delay=public+sources/before/6.6s flatten slide=25/40s",
		"kraken 1h stop: hold wait=16226ms fork delay=private/random/5.3s wait=30s flatten wait=10s slide=25/40s",
	} {
		s := must(parse(line))
		if c := compare(t, s, nil); c.failure != nil || c.worseBps > 0 || c.withoutStop > 0 {
			t.Errorf("expected the stop to sell, found %+v\n%s", c, s.command())
		}
	}
}

// The second trade begins below the price at which the first one's stop was kept. That is no fall.
func TestSlowFlattenForgetsTheFallOfAnEarlierTrade(t *testing.T) {
	const first = "changes=none delay=private/before/4s flatten slide=10/60s wait=2m " +
		"delay=private/before/0s wait=1m release "
	const second = "want=long wait=2m want=keep delay=private/before/8s wait=1m flatten wait=1m"
	slowScript{traits: "stop", events: first + second, fills: "buy stop buy sell"}.run(t, "binance")
}

// slowScript is a script that begins with a position, and the fills and resting stops that it ends with.
type slowScript struct {
	traits, events, fills string
	stops                 int
	// then, if set, runs after the events.
	then func(*world)
}

func (c slowScript) run(t *testing.T, venue string) {
	s := must(parse(venue + " 1m foreign " + c.traits + ": hold want=keep wait=20s " + c.events))
	r := runWith(t, s, traceOutput(), func(w *world) {
		if c.then != nil {
			c.then(w)
		}
		if fills, stops := w.fills(), len(w.exchange.books().open()); fills != c.fills || stops != c.stops {
			t.Errorf("expected the fills %q and %d stops, found %q and %d", c.fills, c.stops, fills, stops)
		}
	})
	if r.failure != nil {
		t.Errorf("%s\n%s", r.failure, s.command())
	}
}

// stopForGood stops the daemon, and starts no other.
func stopForGood(w *world) {
	w.finished = true
	w.stop()
	w.pass(90 * time.Second)
}

// deleteWithFlatten gives the commands of the operator for a deleted resource with onStop: Flatten. The daemon
// runs on until it holds nothing.
func deleteWithFlatten(w *world) {
	w.allowSale(commanded, time.Hour)
	w.setCommands(v1alpha1.Commands{Flatten: true, ReduceOnly: true})
	w.pass(90 * time.Second)
}

// loseDiskDuringTheSell loses the volume just after the sell was sent, and before its record is archived.
func loseDiskDuringTheSell(w *world) {
	sent := len(w.submitted)
	w.await(time.Minute, func() bool { return len(w.submitted) > sent })
	w.breakVolume("lost")
	w.delays = delays{}
	delete(w.until, storeDown)
	w.pass(90 * time.Second)
}

func TestSlowFlattenForcesItsSecondSellAtOnce(t *testing.T) {
	c := slowScript{traits: "stop", events: "delay=private/before/8s flatten slide=2/75s", fills: "buy sell"}
	for _, venue := range []string{"kraken", "binance"} {
		c.run(t, venue)
	}
}

func TestSlowExchangeSellsAPart(t *testing.T) {
	var all []string
	for _, delay := range []string{"2s", "6s", "10s"} {
		for _, venue := range []string{"kraken", "binance"} {
			const slow = " stop parts: hold want=keep wait=20s delay=private/before/"
			all = append(all, venue+" 15s"+slow+delay+" part=0.5 wait=3m", venue+" 1h"+slow+delay+" reduce=50 wait=3m")
		}
	}
	for _, line := range tier.Share(t, 6, all) {
		s := must(parse(line))
		r := runWith(t, s, traceOutput(), func(w *world) {
			if stops := len(w.exchange.books().open()); w.fills() != "buy sell" || stops != 1 {
				t.Errorf("%s: expected a sale and a stop for the rest, found %q and %d stops", line, w.fills(), stops)
			}
		})
		if r.failure != nil {
			t.Errorf("%s\n%s", r.failure, s.command())
		}
	}
}

func TestSlowExchangeSellsAPartLong(t *testing.T) {
	tier.Long(t)
	TestSlowExchangeSellsAPart(t)
}

// Each reading takes longer than the interval of the stop checks, so the next check is always overdue.
func TestSlowPricesDoNotHideACancelledStop(t *testing.T) {
	for _, faults := range []string{
		"source=hung delay=public+sources/before/5s", "delay=private+public+sources/before/10s",
	} {
		s := must(parse("kraken 1h stop: hold want=keep wait=20s " + faults + " wait=1m usercancel wait=3m"))
		r := runWith(t, s, traceOutput(), func(w *world) {
			if stops := len(w.exchange.books().open()); stops != 1 {
				t.Errorf("%s: expected a new stop, found %d", faults, stops)
			}
		})
		if r.failure != nil {
			t.Errorf("%s\n%s", r.failure, s.command())
		}
	}
}

// The grace period has room for a forced sell when the first sell is submitted, but not once that has missed.
func TestSlowShutdownPlacesAStopAfterAMissedSell(t *testing.T) {
	s := must(parse("kraken 1h stop: changes=none hold want=keep wait=20s " +
		"delay=private+public+sources/before/9s wait=40s depth=0.03 flatten wait=55s"))
	r := runWith(t, s, traceOutput(), func(w *world) {
		stopForGood(w)
		if stops := len(w.exchange.books().open()); stops != 1 {
			t.Errorf("expected a stop for the unsold coins, found %d after the fills %q", stops, w.fills())
		}
	})
	if r.failure != nil {
		t.Errorf("%s\n%s", r.failure, s.command())
	}
}

// TestSlowSaleMeetsTheEndOfItsDaemon checks that a shutdown, a restore or the end of the Lease
// leaves either one sale or the stop.
func TestSlowSaleMeetsTheEndOfItsDaemon(t *testing.T) {
	const slow = "delay=private/before/"
	const swap = "changes=none " + slow
	const leaseEnds = "flatten wait=5s noapi=1h wait=1m"
	for name, c := range map[string]slowScript{
		"too slow for a response":       {"stop", slow + "14s flatten wait=2m", "buy sell", 0, nil},
		"the fallback exit":             {"", slow + "10s diskfail=0 flatten wait=30s", "buy sell", 0, nil},
		"a shutdown":                    {"stop", slow + "10s flatten wait=12s", "buy sell", 0, stopForGood},
		"a shutdown during a slow sell": {"stop", "delay=order/before/9s flatten wait=6s", "buy sell", 0, stopForGood},
		"a shutdown after a lost sell":  {"stop", "lostrequest=order flatten wait=6s", "buy sell", 0, stopForGood},
		"a Lease that runs out":         {"stop cluster", slow + "8s " + leaseEnds, "buy sell", 0, nil},
		"too slow to swap":              {"stop", swap + "14s flatten wait=2m", "buy", 1, nil},
		"a shutdown with time to swap":  {"stop", swap + "4s flatten wait=30s", "buy sell", 0, stopForGood},
		"a shutdown without it":         {"stop", swap + "10s flatten wait=12s", "buy", 1, stopForGood},
		"a Lease too short to swap":     {"stop cluster", swap + "8s " + leaseEnds, "buy", 1, nil},
		"a deletion":                    {"stop cluster", slow + "3s", "buy sell", 0, deleteWithFlatten},
		"a slower deletion":             {"stop cluster", slow + "8s", "buy sell", 0, deleteWithFlatten},
		"a crash before the sell": {
			"", "delay=private+public/after/3s dieafter=0 flatten wait=2m", "buy sell", 0, nil,
		},
		"a restore": {"stop archive", slow + "8s disklost=now fall=700 wait=3m", "buy sell", 0, nil},
		"a restore while the sell travels": {
			"archive", slow + "16s wait=45s storedown=1m fall=700", "buy sell", 0, loseDiskDuringTheSell,
		},
	} {
		for _, venue := range tier.Share(t, 2, []string{"kraken", "binance"}) {
			t.Run(name+" on "+venue, func(t *testing.T) { c.run(t, venue) })
		}
	}
}

func TestSlowSaleMeetsTheEndOfItsDaemonLong(t *testing.T) {
	tier.Long(t)
	TestSlowSaleMeetsTheEndOfItsDaemon(t)
}

func TestFourMarketsOnOneSlowKrakenKeySell(t *testing.T) {
	for _, delay := range tier.Share(t, 3, []time.Duration{10 * time.Second, 4 * time.Second, 2 * time.Second}) {
		runPortfolio(t, oneKrakenKey, func(a *portfolioWorld) {
			a.holdFour()
			a.exchangeDelay.Store(int64(delay))
			a.setPrice(1800, fourCoins...)
			t.Logf("at %v, all sold after %v", delay, a.awaitHeld(0, 40*time.Second+5*delay))
		})
	}
}

func TestFourMarketsOnOneSlowKrakenKeySellLong(t *testing.T) {
	tier.Long(t)
	TestFourMarketsOnOneSlowKrakenKeySell(t)
}

// With random delays, the requests of one market overtake those of another, and Kraken rejects their nonces.
// Single runs vary widely, so the median is judged. It was over two minutes while orders could be overtaken.
func TestFourMarketsSellAlthoughTheirRequestsOvertakeEachOtherLong(t *testing.T) {
	tier.Long(t)
	var took []time.Duration
	for range 11 {
		runPortfolio(t, oneKrakenKey, func(a *portfolioWorld) {
			a.holdFour()
			a.exchangeJitter.Store(int64(promisedDelay))
			a.setPrice(1800, fourCoins...)
			took = append(took, a.awaitHeld(0, 10*time.Minute))
		})
	}
	slices.Sort(took)
	t.Logf("all markets were sold after %v", took)
	if median := took[len(took)/2]; median > 140*time.Second {
		t.Errorf("expected a median of at most 140 s, found %v", median)
	}
}

// withPosition runs play once the agent of a trial has bought, and the trial's faults have begun.
func withPosition(t *testing.T, line string, play func(*swarmWorld)) {
	playTrial(t, must(parseTrial(line)), traceOutput(), func(s *swarmWorld) {
		if !s.awaitBuy(0) {
			t.Errorf("%s: expected a buy, found none", line)
			return
		}
		s.newTrade()
		s.beginFaults()
		play(s)
	})
}

func TestStatusShowsASlowExchangeWithItsResponseTime(t *testing.T) {
	const tooSlow = "VenueSlow: a response takes up to 20s, which is too slow for the daemon to sell; " +
		"if you must sell, use the exchange's app"
	for line, want := range map[string]string{
		"kraken ppp stay none; delay=private/before/2s" + dailyTicks:         "VenueSlow: a response takes up to 2s",
		"binance ppp stay none; delay=private+public/after/10s" + dailyTicks: "VenueSlow: a response takes up to 10s",
		"kraken ppp stay none; delay=private/before/20s; tick.interval=15s":  tooSlow,
		"kraken ppp stay none; delay=private/before/1m; tick.interval=15s":   "VenueUnavailable: the request timed out",
		"kraken ppp stay none; delay=private+tls/before/9s" + dailyTicks:     "VenueSlow: a response takes up to 9s",
		"kraken ppp stay none; slow=query" + dailyTicks:                      "",
	} {
		withPosition(t, line+stop3, func(s *swarmWorld) {
			problemsAfter := func(d time.Duration) string {
				s.sleep(d)
				var all []string
				for _, p := range s.blockers().Problems {
					all = append(all, p.Code+": "+p.Detail)
				}
				return strings.Join(all, "; ")
			}
			for _, d := range []time.Duration{90 * time.Second, 17 * time.Second, 17 * time.Second} {
				if got := problemsAfter(d); got != want {
					t.Errorf("%s: expected %q, found %q", line, want, got)
				}
			}
			s.delays = delays{}
			if got := problemsAfter(70 * time.Second); got != "" || !s.holds() {
				t.Errorf("%s: expected the position and no problem afterwards, found %q", line, got)
			}
		})
	}
}

func TestFlatAgentFinishesItsStartAtASlowExchange(t *testing.T) {
	for _, line := range []string{"kraken ppp stay none;; tick.interval=1s", "binance ppp stay none;" + dailyTicks} {
		playTrial(t, must(parseTrial(line+"; strategy.inbox={secretRef: {name: inbox}}")), traceOutput(),
			func(s *swarmWorld) {
				s.delays.set("private+public/before/6s")
				s.sleep(2 * time.Minute)
				found := fmt.Sprintf("%+v", s.blockers())
				if s.holds() || strings.Contains(found, "Reconciling") || !strings.Contains(found, "VenueSlow") {
					t.Errorf("%s: expected a flat agent that has read its orders, found %s", line, found)
				}
			})
	}
}

func TestSignalDuringASlowStartIsSavedAndObeyed(t *testing.T) {
	const inbox = "; strategy.inbox={secretRef: {name: inbox}}"
	for _, crashes := range []bool{false, true} {
		withPosition(t, "binance ppp stay none; far=2s crash=clean"+inbox+stop3+dailyTicks, func(s *swarmWorld) {
			s.sleep(2100 * time.Millisecond) // The next process starts after 2 s.
			reply := string(s.callDaemon(http.MethodPost, inboxAddress+"/"+inboxToken, `{"want": "flat"}`))
			if crashes {
				s.crash(false)
			}
			s.sleep(time.Minute)
			if !strings.Contains(reply, "the agent is starting") || s.holds() {
				t.Errorf("crashes=%t: expected a reply and a sale, found %q and the fills %q",
					crashes, reply, s.fills())
			}
		})
	}
}
