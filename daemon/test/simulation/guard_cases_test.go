package simulation

import (
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// playScript runs a script's events and then check, and compares the ledger with the exchange's books.
func playScript(t *testing.T, text string, check func(*world)) {
	t.Helper()
	s := must(parse(text))
	r := runWith(t, s, traceOutput(), func(w *world) {
		check(w)
		w.finished = true
		w.stop()
		w.await(time.Hour, func() bool { return w.process == nil })
		w.judgeEnd()
	})
	if r.failure != nil {
		t.Errorf("%s\n%s", r.failure, s.command())
	}
}

func TestTrailingStopIsNeverAbsentLong(t *testing.T) {
	tier.Long(t)
	for _, venue := range []string{"kraken", "binance"} {
		playScript(t, venue+" 5s stop trailing foreign: hold want=keep wait=10s", func(w *world) {
			w.guard.longest = 0
			for move := range 100 {
				before := w.exchange.books().open()[0]
				w.price = scale(w.price, 120) / cent * cent
				w.pass(6 * time.Second)
				open := w.exchange.books().open()
				if len(open) != 1 || open[0].id != before.id || open[0].trigger <= before.trigger {
					t.Errorf("%s: expected move %d to raise %+v, found %+v", venue, move, before, open)
					return
				}
			}
			if w.guard.longest > 0 {
				t.Errorf("%s: expected an order at all times, found none for %v", venue, w.guard.longest)
			}
		})
	}
}

func TestBuyThatWasGivenUpIsBookedAndSold(t *testing.T) {
	for name, c := range map[string]struct{ events, fills string }{
		"while flat":       {"onelong: nodeadline late=order/5m wait=20s pause wait=6m", "buy sell"},
		"with other coins": {"onelong foreign: nodeadline late=order/5m wait=20s pause wait=6m", "buy sell"},
		"after a restart":  {"onelong: nodeadline late=order/5m wait=20s pause wait=3m restart wait=3m", "buy sell"},
		"beside a lost buy": {
			"onelong foreign: nodeadline late=order/5m lostrequest=order lostrequest=order wait=5m pause wait=1m",
			"buy sell",
		},
		"beside a new position": {"onelong foreign: nodeadline late=order/5m wait=4m pause wait=2m", "buy buy sell"},
	} {
		t.Run(name, func(t *testing.T) {
			s := must(parse("binance 1m stop notify " + c.events))
			prepare := func(w *world) {
				w.guard.misreports = true
				w.after(5*time.Minute, func() { w.allowSale("a late buy", time.Minute) })
				w.dropInvariant("holds one position at most") // The exchange breaks it.
			}
			r := runPrepared(t, s, s.command(), traceOutput(), prepare, func(w *world) {
				told := slices.Contains(w.owner.events, "sold:"+string(reason.LateBuy))
				if got := w.fills(); got != c.fills || w.holding() || !told {
					t.Errorf("expected the fills %q and a message, found %q and %q", c.fills, got, w.owner.events)
				}
				if w.guard.longest > 12*time.Second {
					t.Errorf("expected the coins to be found within 12 s, found %v", w.guard.longest)
				}
				w.finished = true
				w.stop()
				w.await(time.Hour, func() bool { return w.process == nil })
				w.judgeEnd()
			})
			if r.failure != nil {
				t.Errorf("%s\n%s", r.failure, s.command())
			}
		})
	}
}

func TestLateCopyOfAStopIsCancelled(t *testing.T) {
	const events = "nodeadline slow=order late=order/70s wait=20s flatten wait=2m" // The buy is only slow.
	s := must(parse("binance 1m stop onelong foreign: " + events))
	r := runWith(t, s, traceOutput(), func(w *world) {
		b := w.exchange.books()
		copies := only(b.orders, func(o order) bool { return o.stop })
		if len(copies) != 2 || len(b.open()) > 0 || b.coins != 0 {
			t.Errorf("expected a late copy that was cancelled unfilled, found %+v", b.orders)
		}
	})
	if r.failure != nil {
		t.Errorf("%s\n%s", r.failure, s.command())
	}
}

// TestGuardRegressions runs the scripts of faults. Each must end sold, or with one stop.
func TestGuardRegressions(t *testing.T) {
	const holds = " 5s stop foreign trailing: hold want=keep wait=20s "
	for name, c := range map[string]struct {
		script string
		sold   bool
	}{
		"a failed change waits for no status": {
			"binance" + holds + "noqueries=90s limited=order want=flat wait=25s", true,
		},
		"the same at Kraken": {"kraken" + holds + "noqueries=90s busy=order/6s want=flat wait=15s", true},
		"the lists hide a successor for long": {
			"binance" + holds + "changes=keepid wait=60s lag=30s rise=150 wait=130s", false,
		},
		"a late move cancels a triggered stop": {
			"binance" + holds + "late=order/4s rise=150 wait=6s gap=700 wait=12s", true,
		},
		"a lost response hides a rejected successor": {
			"binance" + holds + "changes=newid lostreply=order want=flat wait=9s", true,
		},
		"a gateway lacks the change": {"binance" + holds + "missing=order want=flat wait=8s", true},
		"a gateway lacks the amend":  {"kraken" + holds + "missing=order want=flat wait=8s", true},
		"lost sells leave a call for the balances": {
			"kraken 1h stop trailing foreign lowtier: hold wait=30s busy=order/45s wait=4s gap=600 wait=65s", true,
		},
		"a late copy arrives after a restart": {
			"binance" + holds + "nodeadline late=order/40s usercancel wait=10s want=flat wait=12s restart wait=50s",
			true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			playScript(t, c.script, func(w *world) {
				open := w.exchange.books().open()
				if w.holding() == c.sold || (len(open) == 0) != c.sold {
					t.Errorf("expected sold=%t, found %s coins and the orders %+v", c.sold, w.position(), open)
				}
				clear(w.until)
				w.pass(30 * time.Second)
			})
		})
	}
}

// Each search for the buy takes three calls, and the balances need a fourth.
func TestSearchesForALostBuyLeaveACallForTheBalances(t *testing.T) {
	playScript(t, "kraken 24h stop onelong: slow=order wait=3m", func(w *world) {
		if open := must(replayed(w.ledgerDir())).Open; open != nil && open.Trigger == 0 {
			t.Errorf("expected the buy to have ended, found %+v", open)
		}
	})
}

// The stop is gone, and the exchange bids far below the other sources.
func TestExitLeavesOneOrderAtTheFloorWhileTheBidIsBelowIt(t *testing.T) {
	for _, venue := range []string{"kraken", "binance"} {
		const events = "hold wait=20s basis=-900 usercancel want=flat wait=95s"
		playScript(t, venue+" 5s stop: "+events, func(w *world) {
			if open := w.exchange.books().open(); len(w.submitted) > 5 || len(open) != 1 {
				t.Errorf("%s: expected few orders, of which one rests, found %d and %+v", venue, len(w.submitted), open)
			}
			w.basis = 0
			w.pass(15 * time.Second)
			if w.holding() {
				t.Errorf("%s: expected a sale once the bid is back, found none", venue)
			}
		})
	}
}

func TestCrashLeavesCoinsUnguardedOnlyBriefly(t *testing.T) {
	for _, venue := range []string{"kraken", "binance"} {
		for _, events := range tier.Share(t, 3, []string{
			"foreign: dieafter=1 hold fall=400", ": dieafter=1 hold fall=700", "foreign: dieafter=2 hold",
			"foreign lowtier: die=order hold", "foreign cluster: dieafter=1 hold", ": diebefore=1 hold",
		}) {
			playScript(t, venue+" 1m stop onelong "+events+" wait=40s", func(*world) {})
		}
	}
}

func TestCrashLeavesCoinsUnguardedOnlyBrieflyLong(t *testing.T) {
	tier.Long(t)
	TestCrashLeavesCoinsUnguardedOnlyBriefly(t)
}

// faultyGateway gives a share of the signed requests a 502, before or after the exchange has executed them.
type faultyGateway struct {
	http.Handler
	mu      sync.Mutex
	random  *rand.Rand
	percent int
}

func (g *faultyGateway) ServeHTTP(rw http.ResponseWriter, r *http.Request) {
	g.mu.Lock()
	isOrder := strings.HasSuffix(r.URL.Path, "AddOrder") || strings.HasSuffix(r.URL.Path, "AmendOrder")
	fails := isOrder && chance(g.random, g.percent)
	executes := chance(g.random, 50)
	g.mu.Unlock()
	switch {
	case !fails:
		g.Handler.ServeHTTP(rw, r)
		return
	case executes:
		g.Handler.ServeHTTP(discarded{}, r)
	}
	rw.WriteHeader(http.StatusBadGateway)
}

// discarded is a response that nobody reads.
type discarded struct{}

func (discarded) Header() http.Header         { return http.Header{} }
func (discarded) Write(p []byte) (int, error) { return len(p), nil }
func (discarded) WriteHeader(int)             {}

// TestGuardOnASharedKey lets 30 % of the orders of four markets fail, while their stops move and then sell.
func TestGuardOnASharedKey(t *testing.T) {
	from, to := seedRange(t, uint64(tier.Size(t, 1, 12)))
	for seed := from; seed < to; seed++ {
		runPortfolio(t, oneKrakenKey, func(a *portfolioWorld) {
			gateway := &faultyGateway{Handler: a.exchange, random: rand.New(rand.NewPCG(seed, 7))}
			a.exchange = gateway
			a.spec = "risk: {trailingStopBps: 300}"
			a.holdFour()
			a.mayFail.Store(true)
			gateway.mu.Lock()
			gateway.percent = 30
			gateway.mu.Unlock()
			a.setPrice(2050, fourCoins...)
			a.expectGuarded(20 * time.Second)
			for _, coin := range fourCoins {
				must(command.Submit(a.stateDir(coin), command.Request{Control: controlcmd.Flatten}))
			}
			a.expectGuarded(longestExit + 5*time.Second) // A command waits for a tick.
			if held := a.held(); len(held) > 0 {
				t.Errorf("seed %d: expected every market to be sold, found %v", seed, held)
			}
			time.Sleep(30 * time.Second)
			a.stop()
			a.checkBooks()
		})
	}
}

func TestGuardOnASharedKeyLong(t *testing.T) {
	tier.Long(t)
	TestGuardOnASharedKey(t)
}

// expectGuarded lets d pass, and judges whether each position has an order.
func (a *portfolioWorld) expectGuarded(d time.Duration) {
	meters := make([]guardMeter, len(fourCoins))
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		for i, coin := range fourCoins {
			a.mu.Lock()
			price := a.prices[coin]
			a.mu.Unlock()
			market := a.markets[coin].(kraken)
			market.pair = strings.Replace(coin, "BTC", "XBT", 1) + "USDT"
			guarded := slices.ContainsFunc(market.books().open(), func(o order) bool { return o.limit <= price })
			if err := meters[i].note(a.balance(coin) > 0 && !guarded, ""); err != nil {
				a.t.Fatalf("%s: %v", coin, err)
			}
		}
	}
}
