package simulation

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const (
	// holdsOnChain and burnsOnChain begin a script. The first ends with a position, and the second with a burn
	// that was just sent.
	holdsOnChain = "24h: hold booked wait=20s "
	burnsOnChain = "1m: hold booked rise=2000 want=flat sent=3 "
)

// chainRun is a script on a chain, with the daemon's status port.
type chainRun struct {
	*world
	ports *twin
}

// runOnChain runs a script that lacks its venue and the traits that all tests of the chain have.
func runOnChain(t *testing.T, blockTime time.Duration, text string, prepare func(*world), ending func(chainRun)) {
	t.Helper()
	s := must(parse(chainVenue + " " + strings.Replace(text, ":", " notify "+blockTraits[blockTime]+":", 1)))
	s.more = []string{
		"economics: {burnShareBps: 5000}",
		`notifications: {receivers: [{format: JSON, url: "https://hook.example/events"}]}`, // without the deaf one
	}
	ports := new(twin)
	bind := httpx.Bind
	defer func() { httpx.Bind = bind }()
	httpx.Bind = ports.bind
	r := runPrepared(t, s, s.command(), traceOutput(), func(w *world) {
		w.interval = min(w.interval, 2*time.Minute) // see shortenHold
		if prepare != nil {
			prepare(w)
		}
	}, func(w *world) { ending(chainRun{w, ports}) })
	if r.failure != nil {
		t.Errorf("%s\n%s", r.failure, s.command())
	}
}

// status returns the daemon's status. It is zero while no daemon runs.
func (r chainRun) status() (s report.Status) {
	r.mu.Unlock()
	defer r.mu.Lock()
	if response, _ := r.ports.call(http.MethodGet, pageAddress+"/statusz", ""); len(response) > 0 {
		check(json.Unmarshal(response, &s))
	}
	return s
}

// verdict returns the verdict of the status as one line.
func (r chainRun) verdict() (line string, alarm bool) {
	s := r.status()
	v := s.Verdict(time.Now())
	return v.Headline + ": " + v.Text + " " + v.NextStep(), v.MustAct()
}

func (r chainRun) expectHistory(want string) {
	mined := r.chain().history()
	r.fail("executes once", expect(mined == want, "expected the transactions %q, found %q", want, mined))
}

func (r chainRun) expectNoQuarantine() {
	r.fail("stays calm", expect(!slices.Contains(r.owner.events, "problem:Quarantined") && !r.quarantine.Active,
		"expected no quarantine, found %+v after %q", r.quarantine, r.owner.texts))
}

// expectMessage expects a notification whose text matches the pattern.
func (r chainRun) expectMessage(pattern string) {
	r.fail("tells the owner", expect(slices.ContainsFunc(r.owner.texts, regexp.MustCompile(pattern).MatchString),
		"expected a message like %q, found %q", pattern, r.owner.texts))
}

// settle waits for the last order to be booked, and compares the ledger with the chain.
func (r chainRun) settle() {
	r.await(10*time.Minute, func() bool { return !r.unsettled })
	r.finished = true
	r.stop()
	r.await(time.Hour, func() bool { return r.process == nil })
	if r.failure == nil {
		r.judgeEnd()
	}
}

// TestSaleOnAChainIsMinedInTime has the times for blocks of 12 s. No faster chain may be slower.
func TestSaleOnAChainIsMinedInTime(t *testing.T) {
	for _, c := range []struct {
		name, script, history string
		seconds               int
	}{
		{"stop just after the buy", "24h: hold fall=350", "buy sell", 30},
		{"first sale reverts", holdsOnChain + "frontrun=1 fall=350", "buy (sell) sell", 48},
		{"each transaction waits a block", holdsOnChain + "misses=1 fall=350", "buy sell", 33},
		{"builders want 20 times the tip", holdsOnChain + "leasttip=2 fall=350", "buy sell", 63},
		{"a crash on a cheap day", holdsOnChain + "fees=0.05/1 wait=15s fall=350", "buy sell", 45},
		{"a crash on the cheapest day", holdsOnChain + "fees=0.005/1 wait=15s fall=350", "buy sell", 45},
		{"flatten meets an open buy", "24h: sent=1 flatten hold", "buy sell", 30},
	} {
		for _, blockTime := range blockTimes {
			if !tier.Runs(t, blockTime == blockTimes[0]) {
				continue
			}
			runOnChain(t, blockTime, c.script, nil, func(r chainRun) {
				begun := time.Now()
				r.await(10*time.Minute, func() bool { return !r.holding() })
				took := int(time.Since(begun).Seconds())
				t.Logf("%s, with blocks of %v: %d s", c.name, blockTime, took)
				r.fail("sells in time", expect(took <= c.seconds,
					"expected a sale within %d s, found %d s", c.seconds, took))
				r.settle()
				r.expectHistory(c.history)
				r.expectNoQuarantine()
			})
		}
	}
}

func TestSaleOnAChainIsMinedInTimeLong(t *testing.T) {
	tier.Long(t)
	TestSaleOnAChainIsMinedInTime(t)
}

func TestChainOrdersExecuteOnceWithoutAQuarantine(t *testing.T) {
	for _, c := range tier.Share(t, 4, []struct{ script, history string }{
		{holdsOnChain + "leasttip=2 fall=350 sent=2 wait=14s crash", "buy sell"},
		{holdsOnChain + "basefee=26 wait=15s leasttip=20 fall=350", "buy sell"},
		{holdsOnChain + "suggest=0 leasttip=1 fall=350", "buy sell"},
		{holdsOnChain + "leasttip=30 fall=350", "buy sell"}, // The first sale expires.
		{holdsOnChain + "unindexed=4 fall=350", "buy sell"},
		{holdsOnChain + "private fall=350", "buy sell"},
		{holdsOnChain + "outage=50s fall=350", "buy sell"},
		{holdsOnChain + "fall=350 sent=2 wait=40s reorg=drop", "buy sell"},
		// A swap takes 100,000 gas, at 2.1 gwei.
		{holdsOnChain + "gasbalance=0.00021 fall=350", "buy sell"},
		{holdsOnChain + "gasbalance=0.001 leasttip=1 fall=350", "buy sell"},
		{holdsOnChain + "gasbalance=0.0005 leasttip=1.5 fall=350", "buy sell"}, // The margin gives way to the tip.
		{"5s: hold booked fall=350 want=flat", "buy sell"},
		{burnsOnChain + "basefee=6", "buy sell burn"},
		{"24h onelong: frontrun=1", "(buy) buy"},
		{"24h onelong: limited=order", "buy"},
		{"24h onelong: basis=60 wait=20s basis=0", "(buy) buy"},
	}) {
		t.Run(c.script, func(t *testing.T) {
			patient := func(w *world) { w.dropInvariant("sells in time") }
			runOnChain(t, blockTimes[0], c.script+" wait=4m", patient, func(r chainRun) {
				r.settle()
				r.expectHistory(c.history)
				r.expectNoQuarantine()
			})
		})
	}
}

func TestChainOrdersExecuteOnceWithoutAQuarantineLong(t *testing.T) {
	tier.Long(t)
	TestChainOrdersExecuteOnceWithoutAQuarantine(t)
}

func TestBuyThatIsNotSentNamesItsCause(t *testing.T) {
	for events, want := range map[string]string{
		"basefee=5 wait=15s": "Gave up a buy after [0-9]+ tries.* gas could cost 2.1, and economics.gasUnitCost is 2",
		"allow=150": "Gave up a buy after [0-9]+ tries.* may spend 150 of the quote token.*" +
			"taud allowance --quote",
	} {
		runOnChain(t, blockTimes[0], "1m: want=flat wait=10s "+events+" want=long wait=7m", nil, func(r chainRun) {
			r.expectHistory("")
			r.expectNoQuarantine()
			r.expectMessage(want)
		})
	}
}

func TestSaleThatTheGasBalanceHoldsBackAsksForGas(t *testing.T) {
	script := holdsOnChain + "gasbalance=0.0003 leasttip=1.5 fall=350 wait=3m"
	runOnChain(t, blockTimes[0], script, func(w *world) { w.dropInvariant("sells in time") }, func(r chainRun) {
		r.expectMessage("No block has taken a sale at 2.38.* gwei.* chain's own coin")
		r.chain().Head().Native = inUnits(fixed.One, 18)
		r.pass(time.Minute)
		r.expectHistory("buy sell")
	})
}

func TestBuyThatIsTriedAgainShowsNoCooldown(t *testing.T) {
	cooldown := func(w *world) { w.manifest = append(w.manifest, "risk: {cooldownTicks: 8}") }
	runOnChain(t, blockTimes[0], "24h onelong: limited=order", cooldown, func(r chainRun) {
		for !r.holding() && time.Since(r.begun) < 2*time.Minute {
			r.pass(2 * time.Second)
			line, _ := r.verdict()
			ok := !strings.Contains(line, "sale")
			r.fail("tells the truth", expect(ok, "expected no word of a sale, found %s", line))
		}
		r.expectHistory("buy")
	})
}

func TestTipsRiseNoFasterOnAFastChain(t *testing.T) {
	for _, blockTime := range blockTimes[1:] {
		runOnChain(t, blockTime, holdsOnChain+"misses=3 fall=350 wait=30s", nil, func(r chainRun) {
			r.expectHistory("buy sell")
			if r.failure == nil {
				tip := ofUnits(r.chain().Mined[1].Tx.GasTipCap(), 9).String()
				r.fail("is patient", expect(tip == "0.5", "expected the first tip of 0.5 gwei, found %s", tip))
			}
		})
	}
}

func TestGasOfAnAbandonedTransactionIsBooked(t *testing.T) {
	for script, history := range map[string]string{
		// The buy is mined long after its end, and after a crash.
		"1m: leasttip=1 sent=1 want=flat booked crash wait=1m leasttip=0 wait=30s want=long hold": "(buy) buy",
		// The fallback exit reverts.
		holdsOnChain + "frontrun=1 diskfail=0 flatten wait=3m": "buy (sell) sell",
	} {
		runOnChain(t, blockTimes[0], script, nil, func(r chainRun) {
			r.settle()
			r.expectHistory(history)
		})
	}
}

func TestReorganisationOfABookedOrderNeedsTheUser(t *testing.T) {
	const found = core.AnomalyCode("ChainReorganized")
	for script, want := range map[string]core.AnomalyCode{
		holdsOnChain + "reorg=0":                                 "",
		holdsOnChain + "reorg=0 wait=40s unindexed=9":            "",
		holdsOnChain + "behind=5":                                "",
		"24h: hold booked reorg=later":                           "",
		"24h: hold booked reorg=drop":                            found,
		holdsOnChain + "reorg=40":                                found,
		holdsOnChain + "fall=350 sent=2 reorg=40 booked":         found, // The sale's receipt replaces the buy's.
		holdsOnChain + "fall=350 sent=2 booked reorg=drop crash": found,
		burnsOnChain + "booked reorg=drop":                       found,
	} {
		if !tier.Runs(t, strings.HasSuffix(script, "crash") || strings.HasSuffix(script, "reorg=0")) {
			continue
		}
		// The sale that follows has no cause that the world knows.
		runOnChain(t, blockTimes[0], script+" wait=1m", func(w *world) { w.invariants = nil }, func(r chainRun) {
			q := r.quarantine
			r.fail("notices", expect(q.Reason == want && q.Manual == (want != ""),
				"expected the quarantine %q, found %+v", want, q))
			if want == "" {
				return
			}
			r.expectMessage("the chain has changed a trade after it was booked")
			r.await(5*time.Minute, func() bool { return !r.unsettled })
			r.want = core.Flat
			r.release()
			r.crash(false)
			r.pass(2 * time.Minute)
			r.fail("can be released", expect(!strings.Contains(r.quarantine.ManualReasons, string(found)),
				"expected a release, found %+v", r.quarantine))
		})
	}
}

func TestReorganisationOfABookedOrderNeedsTheUserLong(t *testing.T) {
	tier.Long(t)
	TestReorganisationOfABookedOrderNeedsTheUser(t)
}

func TestFailedBurnIsAnnounced(t *testing.T) {
	script := "1m: hold booked rise=2000 want=flat sent=2 booked basefee=60 wait=2m"
	runOnChain(t, blockTimes[0], script, nil, func(r chainRun) {
		r.expectMessage(`The burn of 18.87 USD has failed.*gas costs 60 gwei`)
	})
	runOnChain(t, blockTimes[0], burnsOnChain+"basefee=40 wait=6m", nil, func(r chainRun) {
		r.expectMessage("its last order is not confirmed")
	})
}

func TestCoinsThatLeaveTheWalletAreAnnouncedBetweenTicks(t *testing.T) {
	runOnChain(t, blockTimes[0], holdsOnChain, func(w *world) { w.invariants = nil }, func(r chainRun) {
		r.chain().Head().Base = inUnits(tradeQty/4, 18)
		r.pass(2 * time.Minute)
		r.expectMessage("have left the wallet.*holds 0.025, and the position is 0.1")
	})
}

// TestAgentAtRestMakesFewCalls holds the figures of docs/trading/uniswap.md.
func TestAgentAtRestMakesFewCalls(t *testing.T) {
	for script, most := range map[string]int{
		holdsOnChain + "wait=1m":                        21_000,
		holdsOnChain + "fall=350 sent=2 booked wait=1m": 15_000,
	} {
		runOnChain(t, blockTimes[0], script, nil, func(r chainRun) {
			calls := 0
			r.intercept = func(_ http.ResponseWriter, _ *http.Request, body []byte) bool {
				calls += bytes.Count(body, []byte(`"method":"eth_`))
				return false
			}
			r.pass(5 * time.Minute)
			perDay := calls * 12 * 24
			r.fail("saves the quota", expect(perDay <= most && perDay > most*9/10,
				"expected just under %d calls a day, found %d", most, perDay))
		})
	}
}

func TestFlattenOnAChainSucceedsOnceTheSaleIsMined(t *testing.T) {
	for _, script := range []string{holdsOnChain, "24h: sent=1"} {
		runOnChain(t, blockTimes[0], script, nil, func(r chainRun) {
			r.flattened = true
			given := must(command.Submit(r.dataDir(), command.Request{Control: controlcmd.Flatten}))
			var response command.Response
			r.after(0, func() {
				r.mu.Unlock()
				got, _ := given.Wait(r.process.life) // It stays zero if the run ends first.
				r.mu.Lock()
				response = got
			})
			r.pass(time.Minute)
			r.fail("responds", expect(response.Done && strings.HasPrefix(response.Text, "sold in block"),
				"expected a mined sale, found %+v", response))
			ticks := r.status().Report.Tick
			r.fail("waits quietly", expect(ticks <= 3, "expected at most 3 ticks, found %d", ticks))
		})
	}
}

// TestHealthyTradeOnAChainAlarmsNobody reads the status every other second of a trade, which ends at a tick
// with a burn, or between ticks.
func TestHealthyTradeOnAChainAlarmsNobody(t *testing.T) {
	from, to := seedRange(t, 50)
	for seed := from; seed < to; seed++ {
		if !tier.Runs(t, seed == 0) || !tier.InQuarter(t, fmt.Sprint(seed)) {
			continue
		}
		random := rand.New(rand.NewPCG(seed, 1))
		blockTime := blockTimes[seed%uint64(len(blockTimes))]
		interval := pick(random, "15s", "1m", "5m", "24h")
		exit := pick(random, "fall=350", "fall=350", "flatten", "want=flat")
		if interval == "24h" && exit == "want=flat" {
			exit = "fall=350"
		}
		phase := seconds(random, 0, 11)
		shift := func(w *world) { time.Sleep(phase) }
		runOnChain(t, blockTime, interval+" onelong"+pick(random, "", " cluster")+":", shift, func(r chainRun) {
			seen := r.watchWithoutAlarm(40*time.Second + seconds(random, 0, 30))
			if exit == "want=flat" {
				r.move(2000)
			}
			name, arg, _ := strings.Cut(exit, "=")
			r.apply(event{name, arg})
			seen += r.watchWithoutAlarm(duration(interval)%(24*time.Hour) + 30*time.Second + 14*blockTime)
			r.fail("sells", expect(strings.HasPrefix(r.chain().history(), "buy sell"), "expected a trade, found none"))
			shown := regexp.MustCompile(`Sold in block \d+, \d+ of 12 confirmations. Its transaction is 0x[0-9a-f]{64}`)
			r.fail("shows the swap", expect(blockTime < time.Second || shown.MatchString(seen),
				"expected a mined sale, found %s", seen))
			r.expectNoQuarantine()
			for _, e := range r.owner.events {
				calm := !strings.HasPrefix(e, "problem") || exit == "flatten" && e == "problem:Flatten"
				r.fail("alarms nobody", expect(calm, "expected no problem, found %q", r.owner.texts))
			}
		})
	}
}

func TestHealthyTradeOnAChainAlarmsNobodyLong(t *testing.T) {
	tier.Long(t)
	TestHealthyTradeOnAChainAlarmsNobody(t)
}

// watchWithoutAlarm lets time pass, and returns the verdicts that it has seen.
func (r chainRun) watchWithoutAlarm(d time.Duration) (seen string) {
	for ; d > 0 && r.failure == nil; d -= 2 * time.Second {
		r.pass(2 * time.Second)
		line, alarm := r.verdict()
		r.fail("alarms nobody", expect(!alarm, "expected no alarm, found %s", line))
		if !strings.HasSuffix(seen, line+"\n") {
			seen += line + "\n"
		}
	}
	return seen
}

// chainScriptFaults are the faults of TestChainSaleSurvivesAnyFaultsLong.
var chainScriptFaults = strings.Fields(`crash crash=torn restart takeover die=order lostreply=order
	lostrequest=order reset=order limited=order late=order/20s lostreply=query diebefore=1 dieafter=0 dieafter=1
	diebefore=2 diskfail=0 diskkept=1 outage=20s droptx private misses=1 leasttip=1 leasttip=1 leasttip=4 basefee=4
	behind=1 behind=0 unindexed=2 frontrun=1 pause reorg=0 reorg=20 reorg=drop`)

// TestChainSaleSurvivesAnyFaultsLong puts random faults around a stop-loss or a flatten. Each order executes
// at most once. The position is sold, and the books equal the chain's, unless a quarantine says otherwise.
func TestChainSaleSurvivesAnyFaultsLong(t *testing.T) {
	tier.Long(t)
	from, to := seedRange(t, 120)
	if *seedsFlag == "" {
		from, to = tier.Quarter(t, from, to)
	}
	quarantined := 0
	for seed := from; seed < to; seed++ {
		random := rand.New(rand.NewPCG(seed, 0))
		fault := func() string { return pick(random, chainScriptFaults...) }
		script := fmt.Sprintf("24h onelong%s: hold %s %s %s %s", pick(random, "", " cluster"),
			pick(random, "", "booked"), fault(), fault(), pick(random, "fall=350", "fall=350 flatten"))
		for range 4 {
			script += fmt.Sprintf(" wait=%ds %s", random.IntN(14), fault())
		}
		script = strings.Replace(script, ": ", ": fees="+drawFees(random)+" ", 1)
		prepare := func(w *world) {
			w.dropInvariant("sells in time") // Several faults add up to more than exitTime.
			// A start that can't finish its search pauses, although the only swap is its own fallback exit.
			if strings.Contains(script, "disk") && strings.Contains(script, "lostreply=query") {
				w.dropInvariant("needs the user only for a cause")
			}
			if strings.Contains(script, "reorg") {
				w.dropInvariant("needs the user only for a cause")
				w.dropInvariant(sellsForACause)
				w.dropInvariant("loses no more than its amounts") // It expects each fill to stay.
			}
		}
		t.Logf("seed %d: %s", seed, script)
		runOnChain(t, blockTimes[seed%uint64(len(blockTimes))], script, prepare, func(r chainRun) {
			r.await(6*time.Minute, func() bool { return !r.holding() })
			r.pass(4 * time.Minute)
			if r.holding() && r.exchange.books().entry() < scale(r.price, 50) { // It was mined again after the fall.
				r.move(-350)
				r.pass(6 * time.Minute)
			}
			if strings.Contains(r.quarantine.ManualReasons, "ChainReorganized") {
				quarantined++
				return
			}
			r.fail("sells", expect(!r.holding(), "expected a sale, found none"))
			r.settle()
		})
	}
	t.Logf("%d of %d runs end in a quarantine for a reorganisation", quarantined, to-from)
}
