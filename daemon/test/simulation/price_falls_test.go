package simulation

import (
	"cmp"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const (
	// The fixed falls are those of the seeds below these numbers.
	shortFalls     = 6
	longFalls      = 100
	shortSlowFalls = 2
	longSlowFalls  = 82
	// toleranceBps is how much more of the position a running daemon may lose than a dead one.
	toleranceBps = 10
	// feeBps is that of both exchanges.
	feeBps = 10
	// protectTime is how long a position may lack an order once the exchange takes them. An order with
	// an unknown status must first be proven absent.
	protectTime = 45 * time.Second
)

// The cases in which a running daemon may lose more. docs/trading/stops.md lists them.
const (
	failedSwap   = "a swap fails after its validation"
	recoveredGap = "a gap recovers"
	raisedStop   = "a gap passes only the raised stop"
	earlySale    = "the price turns above the dead daemon's stop"
	slowSwap     = "the fall begins during a slow swap or sale"
)

// fallEvidence is what a run remembers of a fall.
type fallEvidence struct {
	// diesAtFork is set for the run whose daemon the event "fork" kills.
	diesAtFork bool
	// stake is the position's value at the fork.
	stake fixed.Value
	// validated and queried are set if the exchange has served the last such request.
	validated, queried bool
	// swapFailed is set once the exchange has refused a request while the position had no order.
	swapFailed bool
	// began is when the price first fell, and cancelled is when the daemon first sent a cancel after the fork.
	began, cancelled time.Time
	// slowest is the longest delay of the exchange, the prices or the disk.
	slowest time.Duration
	// gapPrice is the first price that was below the limit of a resting stop, or 0. recovered is set once
	// the price has risen after that.
	gapPrice  fixed.Value
	recovered bool
	// lastOrder is the exchange's last order at the end.
	lastOrder order
	// worth is the account's change at the end, with any coins sold at the last price.
	worth fixed.Value
}

// drawFall returns a script in which the price falls through the stop after the event "fork".
func drawFall(seed uint64) script {
	r := rand.New(rand.NewPCG(seed, 1))
	s := script{
		venue:    []string{"kraken", "binance"}[seed%2],
		interval: pick(r, 5*time.Second, 5*time.Second, 10*time.Second, time.Minute, time.Hour),
		traits:   []string{"stop"},
	}
	for _, t := range traits {
		drawn := slices.Contains([]string{"trailing", "foreign", "lowtier", "coinfee", "bnb"}, t.name)
		if drawn && r.IntN(100) < t.percent && (t.venues == "" || strings.Contains(t.venues, s.venue)) {
			s.traits = append(s.traits, t.name)
		}
	}
	if seed/2%3 == 0 {
		s.traits = append(s.traits, "streams")
	}
	add := func(percent int, name string, args ...string) {
		if r.IntN(100) < percent {
			s.events = append(s.events, event{name, pick(r, args...)})
		}
	}
	pause := func(most int) string { return fmt.Sprint(r.IntN(most*1000), "ms") }
	overload := func(percent int) {
		classes := pick(r, "order", "order+validation", "cancel", "query", "order+validation+cancel+query")
		add(percent, "busy", classes+"/3s", classes+"/15s", classes+"/45s")
	}
	add(100, "hold", "")
	add(100, "wait", "2s", "20s")
	add(100, "wait", pause(10))
	add(30, "rise", "150", "250") // a trailing stop then moves
	add(100, "fork", "")
	add(30, "quotelag", "3s", "15s", "1h")
	overload(45)
	add(20, "refused", "order", "validation", "cancel", "query")
	add(15, "want", "flat")
	add(30, "level", "stop/90000", "stop/10", "stop/-1", "stop/-100", "stop/-9990", "target/-9990", "target/1")
	add(70, "wait", pause(11))
	if seed/2%2 == 1 {
		add(100, pick(r, "blackout", "blackout", "noquorum", "outage"), "20s", "70s", "3m")
		add(40, "wait", "1m") // longer than maxAgeHeld
	}
	if r.IntN(2) == 0 {
		add(100, "slide", "10/25s", "25/10s", "60/4s") // nearly to the stop
		overload(30)
		add(100, "slide", "10/40s", "25/20s", "60/10s")
		return s
	}
	add(100, "gap", "350", "450", "600", "1000")
	overload(30)
	add(100, "wait", pause(15))
	add(100, "slide", "10/30s", "25/20s", "60/5s", "-25/20s")
	return s
}

// drawSlowFall returns a fall in which something is slow, and nothing else is wrong. Half of them
// follow a flatten, whose sale may be at any step when the price begins to fall.
func drawSlowFall(seed uint64) script {
	r := rand.New(rand.NewPCG(seed, 13))
	delay := drawDelay(r)
	words := []string{[]string{"kraken", "binance"}[seed%2], pick(r, "5s", "1m", "1h"), "stop"}
	if strings.Contains(delay, apiServer) || chance(r, 25) {
		words = append(words, "cluster")
	}
	words = append(words, pick(r, "", "", "trailing"), ": hold", fmt.Sprintf("wait=%dms", 10_000+r.IntN(10_000)),
		"fork", "delay="+delay, pick(r, "", "wait=30s"))
	if chance(r, 50) {
		words = append(words, "flatten", pick(r, "", "", "wait=10s", "wait=30s"))
	}
	words = append(words, pick(r, "", "", "gap=450", "gap=800"),
		"slide="+pick(r, "3/150s", "10/100s", "25/80s", "25/80s", "60/20s"))
	return must(parse(strings.Join(words, " ")))
}

// fork begins the comparison. No buy follows it.
func (w *world) fork(string) {
	w.want = core.Keep
	w.fall.stake = must(w.position().Mul(w.price, fixed.Floor))
	if w.fall.diesAtFork {
		w.kill()
	}
}

// drop lowers the price by bps.
func (w *world) drop(bps int64) {
	w.move(-bps)
	w.quote()
	f := &w.fall
	f.began = cmp.Or(f.began, time.Now())
	f.recovered = f.recovered || f.gapPrice > 0 && bps < 0
	passed := func(o order) bool { return o.stop && w.price < o.limit }
	if f.gapPrice == 0 && slices.ContainsFunc(w.exchange.books().open(), passed) {
		f.gapPrice = w.price
	}
}

// stoppedOutAt reports whether the last order is a stop that was filled in full at price.
func (f *fallEvidence) stoppedOutAt(price fixed.Value) bool {
	o := &f.lastOrder
	return o.stop && o.total.Qty == o.qty && max(o.price()-price, price-o.price()) < cent
}

// keptAboveItsStop reports whether the last order is a stop that the price has never reached.
func (f *fallEvidence) keptAboveItsStop() bool {
	o := &f.lastOrder
	return o.stop && o.open && o.total.Qty == 0 && f.gapPrice == 0
}

// slideFor takes the basis points that the price falls each second, and a duration.
func (w *world) slideFor(arg string) {
	bps, d, _ := strings.Cut(arg, "/")
	for range duration(d) / time.Second {
		w.drop(number(bps))
		w.pass(time.Second)
	}
}

// setLevel takes "stop" or "target", and its distance from the price in basis points.
func (w *world) setLevel(arg string) {
	name, bps, _ := strings.Cut(arg, "/")
	price := scale(w.price, number(bps))
	w.level = fmt.Sprintf(`, %q: %s`, name, price)
	if name == "stop" {
		w.strategyStop = price
	} else {
		w.target = price
	}
}

// busy is the condition in which the exchange is too busy for a class of requests.
func busy(class string) condition { return condition("busy with " + class) }

// overload takes classes of requests, joined by "+", and a duration.
func (w *world) overload(arg string) {
	classes, d, _ := strings.Cut(arg, "/")
	for class := range strings.SplitSeq(classes, "+") {
		w.until[busy(class)] = time.Now().Add(duration(d))
	}
}

// refuseOrdersAfterCancel lets the exchange refuse all orders for d, from the next cancel on.
func (w *world) refuseOrdersAfterCancel(d string) {
	w.onSubmission = func(s *submission) {
		if s.side == "" {
			w.onSubmission = nil
			w.until[busy("order")] = time.Now().Add(duration(d))
		}
	}
}

func (w *world) overloaded() bool {
	return slices.ContainsFunc([]condition{busy("order"), busy("validation"), busy("cancel"), busy("query")}, w.during)
}

// noteRequest notes a request that has reached the exchange.
func (w *world) noteRequest(class string, refused bool) {
	f := &w.fall
	switch class {
	case "validation":
		f.validated = !refused
	case "query":
		f.queried = !refused
	}
	f.swapFailed = f.swapFailed || refused && w.unprotected()
}

func (w *world) unprotected() bool { return w.holding() && len(w.exchange.books().open()) == 0 }

// validatesFirst keeps failedSwap from excusing a cancel that an overload should have prevented.
func validatesFirst(w *world, s *submission) error {
	f := &w.fall
	if s.change && f.stake > 0 && len(w.sales) > 0 { // A sale that misses guards no more than a cancel does.
		f.cancelled = cmp.Or(f.cancelled, time.Now())
		f.slowest = w.delays.longest(privateCalls, publicCalls, priceSources, diskWrites)
	}
	if s.side != "" || f.stake == 0 || !slices.ContainsFunc(w.exchange.books().open(), func(o order) bool {
		return o.stop && o.id == s.id
	}) {
		return nil
	}
	f.cancelled = cmp.Or(f.cancelled, time.Now())
	f.slowest = w.delays.longest(privateCalls, publicCalls, priceSources, diskWrites)
	err := expect(f.validated && f.queried,
		"expected a validation and a query before the cancel of %s, found %t and %t", s.id, f.validated, f.queried)
	f.validated = false
	f.queried = false
	return err
}

// sellsAfterAnOutage bounds the exit of a fall, if an outage of the exchange was the last thing in its way.
func sellsAfterAnOutage(w *world, _ books) error {
	back := w.until[outage]
	if w.fall.stake == 0 || w.exitDue.IsZero() || w.exitDue.After(back) || w.hindered.After(back) {
		return nil
	}
	return expect(time.Since(back) <= reactionTime,
		"expected a sale within %v of the outage's end, found %s still held", reactionTime, w.exitQty)
}

// settle waits for the end of the faults and of the exit, and values the account.
func (w *world) settle() {
	if !w.fall.diesAtFork {
		w.await(3*time.Minute, func() bool { return !w.overloaded() && !w.during(outage) && !w.during(noQuorum) })
		w.requestFaults = nil
		slower := w.delays.allowance()
		if w.delays.beyondPromise() {
			w.delays = delays{}
		}
		w.await(protectTime+slower, func() bool { return !w.unprotected() })
		w.fail("protects its position again",
			expect(!w.unprotected(), "expected a sale or a stop within %v, found neither", protectTime+slower))
		w.await(2*exitTime+slower, func() bool { return w.exitDue.IsZero() }) // an invariant has the bound
	}
	b := w.exchange.books()
	if len(b.orders) > 0 {
		w.fall.lastOrder = b.orders[len(b.orders)-1]
	}
	w.fall.worth = b.cash + must(b.coins.Mul(scale(w.price, -feeBps), fixed.Floor))
}

// comparison is the outcome of a fall.
type comparison struct {
	failure *failure
	// worseBps is how much more of the position the running daemon has lost. exception is what allows
	// that, if it is above toleranceBps.
	worseBps  int64
	exception string
	// withoutStop is the longest time for which the running daemon left the coins without a stop.
	withoutStop time.Duration
}

// compare runs a fall twice, once with a daemon that is killed at the fork.
func compare(t *testing.T, s script, trace io.Writer) (c comparison) {
	var running, dead fallEvidence
	for _, f := range []*fallEvidence{&running, &dead} {
		fork := slices.Index(s.events, event{name: "fork"})
		before := script{s.venue, s.interval, s.traits, s.events[:fork], nil}
		r := runWith(t, before, trace, func(w *world) {
			w.fall.diesAtFork = f == &dead
			for _, e := range s.events[fork:] {
				w.apply(e)
			}
			w.settle()
			*f = w.fall
			c.withoutStop = max(c.withoutStop, w.stopGap.longest)
		})
		if r.failure != nil {
			return comparison{failure: r.failure}
		}
	}
	if running.stake != dead.stake || dead.stake < 100*fixed.One {
		detail := fmt.Sprintf("expected one position at the fork, found %s and %s", running.stake, dead.stake)
		return comparison{failure: &failure{"both runs begin alike", detail}}
	}
	c.worseBps = int64(must(fixed.MulDiv(dead.worth-running.worth, 10_000, dead.stake, fixed.Ceil)))
	switch {
	case c.worseBps <= toleranceBps:
	case running.swapFailed:
		c.exception = failedSwap
	case running.slowest > 0 && running.cancelled.Sub(running.began) < running.slowest: // too late to be seen
		c.exception = slowSwap
	case dead.recovered:
		c.exception = recoveredGap
	case dead.stoppedOutAt(running.gapPrice): // so that price lay between the two limits
		c.exception = raisedStop
	case dead.keptAboveItsStop() && running.lastOrder.total.Qty > 0: // hasAReasonToSell has judged that sale
		c.exception = earlySale
	default:
		c.failure = &failure{"loses no more than a dead daemon", fmt.Sprintf(
			"expected a loss of about %s, found %s, which is %d bps more", -dead.worth, -running.worth, c.worseBps)}
	}
	return c
}

func TestRunningDaemonLosesNoMoreThanADeadOne(t *testing.T) {
	from, to := seedRange(t, shortFalls)
	runFalls(t, drawFall, from, to)
}

func TestMoreFallsLong(t *testing.T) {
	tier.Long(t)
	if *seedsFlag != "" {
		t.Skip("-seeds replaces the fixed seeds")
	}
	from, to := tier.Quarter[uint64](t, shortFalls, longFalls)
	runFalls(t, drawFall, from, to)
}

// TestSlowFalls checks that a steep fall at a slow exchange is left to the exchange stop.
func TestSlowFalls(t *testing.T) {
	from, to := seedRange(t, shortSlowFalls)
	runFalls(t, drawSlowFall, from, to)
}

func TestMoreSlowFallsLong(t *testing.T) {
	tier.Long(t)
	if *seedsFlag != "" {
		t.Skip("-seeds replaces the fixed seeds")
	}
	from, to := tier.Quarter[uint64](t, shortSlowFalls, longSlowFalls)
	runFalls(t, drawSlowFall, from, to)
}

func runFalls(t *testing.T, draw func(uint64) script, from, to uint64) {
	counts := map[string]int{}
	worst := map[string]int64{}
	var withoutStop time.Duration
	for seed := from; seed < to; seed++ {
		s := draw(seed)
		c := compare(t, s, nil)
		withoutStop = max(withoutStop, c.withoutStop)
		outcome := c.exception
		switch {
		case c.failure != nil:
			t.Errorf("seed %d: %s\n%s", seed, c.failure, s.command())
			continue
		case c.worseBps < -toleranceBps:
			outcome = "better"
		case c.exception == "":
			outcome = "the same"
		}
		if c.exception != "" {
			t.Logf("seed %d: %d bps worse, because %s: %s", seed, c.worseBps, c.exception, s)
		}
		counts[outcome]++
		worst[outcome] = max(worst[outcome], c.worseBps)
	}
	t.Logf("%d falls: %v; the most bps worse: %v", to-from, counts, worst)
	t.Logf("coins lacked their stop for at most %v", withoutStop)
}

// traceFall is TestScript for a script with a fork.
func traceFall(t *testing.T, s script) {
	c := compare(t, s, os.Stdout)
	t.Logf("the running daemon loses %d bps more; exception: %q", c.worseBps, c.exception)
	if c.failure != nil {
		t.Error(c.failure)
	}
}

// TestFalls has a case of each exception, and the findings that the exchange stop's rule answers.
func TestFalls(t *testing.T) {
	for _, c := range []struct{ name, events, exception string }{
		{"one refused order", "refused=order slide=25/30s", ""},
		{"flat while no order is taken", "busy=order+validation/45s want=flat wait=6s slide=25/30s", ""},
		{"a stop far above the price", "busy=order+validation/45s level=stop/90000 wait=6s slide=25/30s", ""},
		{"flat while orders only validate", "busy=order/45s want=flat wait=6s slide=25/30s", ""},
		{"a swap whose sell is refused", "changes=none want=flat aftercancel=45s wait=6s slide=25/30s", failedSwap},
		{"a gap, and back", "gap=600 wait=12s slide=-25/10s", recoveredGap},
		{"a gap between two limits", "rise=150 wait=9s gap=600 busy=order+query/15s slide=10/30s", raisedStop},
		{"an outage before a rise", "blackout=70s wait=90s slide=-25/5s", ""},
		{"a gap in an outage", "blackout=100s gap=1000 wait=2m", ""},
		{"a gap, and only the venue is back", "blackout=70s noquorum=3m gap=1000 wait=90s", ""},
		{"a gap while only the venue is away", "outage=70s gap=1000 wait=90s", ""},
		{"flat before a rise", "want=flat wait=6s slide=-25/5s", earlySale},
	} {
		for _, venue := range []string{"kraken", "binance"} {
			if !tier.Runs(t, venue == "kraken") {
				continue
			}
			s := must(parse(venue + " 5s stop trailing: hold wait=20s fork " + c.events))
			if got := compare(t, s, nil); got.failure != nil || got.exception != c.exception {
				t.Errorf("%s: expected the exception %q, found %+v\n%s", c.name, c.exception, got, s.command())
			}
		}
	}
}

func TestFallsLong(t *testing.T) {
	tier.Long(t)
	TestFalls(t)
}

// TestRaisedStopAtBinanceSellsDownToTheBand checks that the exchange stop follows the strategy's
// stop after a large rise. The price has risen by a quarter, to 2,514. The stop is raised to 2,413,
// and the band lifts its limit from 1,902 to 2,013. No drawn fall rises that far.
func TestRaisedStopAtBinanceSellsDownToTheBand(t *testing.T) {
	const raised = "binance 5s stop: hold slide=-100/23s level=stop/-400 wait=15s"
	for _, c := range []struct {
		gapBps     int64
		dead, sold bool
	}{{500, true, true}, {1950, true, true}, {2300, true, false}, {2300, false, true}} {
		r := runWith(t, must(parse(raised)), traceOutput(), func(w *world) {
			w.fall.diesAtFork = c.dead
			w.fork("")
			w.drop(c.gapBps)
			w.pass(15 * time.Second)
			if w.holding() == c.sold {
				t.Errorf("%+v: found the orders %+v", c, w.exchange.books().orders)
			}
		})
		if r.failure != nil {
			t.Errorf("%+v: %s", c, r.failure)
		}
	}
}
