package simulation

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

var partsFlag = flag.Bool("parts", false, "let every seed and twin sell parts, name amounts and wait for prices")

const (
	// partsEvery is how many seeds share one with the trait parts.
	partsEvery = 5
	// longAmount is the amount of that trait's longs. It is less than tradeQty costs at any price.
	longAmount = 130 * fixed.One
	// coarsestStep is Binance's increment of a quantity.
	coarsestStep = fixed.One / 10_000
)

// partialExitEvidence is what the strategy of the trait parts wants, and has asked for.
type partialExitEvidence struct {
	// hold is the share that the strategy wants to hold, and below the ask that it waits for. Each may be 0.
	hold, below fixed.Value
	// asked is the lowest share that it has sent since the last buy, or 0. waitsFor is the price in its last
	// long, or 0 after a flat.
	asked, waitsFor fixed.Value
	// bought is the position's largest quantity, and sells has the IDs of its sells that have no other cause.
	bought fixed.Value
	sells  []string
}

// addPartialExits gives a script the trait parts, and events for it.
func (s *script) addPartialExits(r *rand.Rand) {
	s.traits = append(s.traits, "parts")
	for _, e := range []event{
		{"part", "0.7"}, {"part", "0.5"}, {"part", pick(r, "0.25", "0.99", "0.01")}, {"below", pick(r, "50", "300")},
	} {
		s.events = slices.Insert(s.events, 1+r.IntN(min(len(s.events), 12)), e)
	}
}

// scaleOut turns the strategy's answer into that of the trait parts, and returns its further keys.
func (w *world) scaleOut(held bool) string {
	p := &w.parts
	switch {
	case !w.has("parts") || !w.healed.IsZero():
	case held && w.answered != core.Flat && p.hold > 0:
		w.answered = core.Keep
		p.asked = min(cmp.Or(p.asked, p.hold), p.hold)
		p.bought = max(p.bought, w.position()) // the partial exit may follow its buy before the next check
		return fmt.Sprintf(`, "hold": %s`, p.hold)
	case !held && w.answered == core.Long && p.below > 0:
		p.waitsFor = p.below
		p.below = 0
		return fmt.Sprintf(`, "amount": %s, "below": %s`, longAmount, p.waitsFor)
	case !held && w.want == core.Long && p.waitsFor > 0:
		w.answered = core.Keep
		return ""
	}
	p.waitsFor = 0
	if w.has("parts") && w.answered == core.Long {
		return fmt.Sprintf(`, "amount": %s`, longAmount)
	}
	return ""
}

// partialExitIsDue reports whether the account holds more than the strategy has asked for.
func (w *world) partialExitIsDue() bool {
	return w.parts.asked > 0 && w.position() > must(w.parts.bought.Mul(w.parts.asked, fixed.Ceil))
}

// buysAtItsPrice must follow mayBuy, because it ends the wait.
func buysAtItsPrice(w *world, s *submission) error {
	if s.side != core.Buy {
		return nil
	}
	waited := w.parts.waitsFor
	if waited > 0 {
		w.waitedBuys++
	}
	w.parts = partialExitEvidence{hold: w.parts.hold, below: w.parts.below}
	// A buy that awaits approval keeps the terms of an earlier long.
	return expect(waited == 0 || w.has("approval") || w.price <= scale(waited, 10),
		"expected no buy above %s, found one at %s", waited, w.price)
}

func tradesOnlyWhatIsAsked(w *world, b books) error {
	p := &w.parts
	p.bought = max(p.bought, w.position())
	unsold := p.bought - must(p.bought.Mul(p.asked, fixed.Floor))
	for _, o := range b.orders {
		if w.has("parts") && !w.has("signal") && o.side == core.Buy && o.cost+o.total.Fee > longAmount {
			return fmt.Errorf("expected a buy for at most %s, found %+v", longAmount, o)
		}
		if !slices.Contains(p.sells, o.id) {
			continue
		}
		if max(o.qty, o.total.Qty) > unsold {
			return fmt.Errorf("expected a part of at most %s, found %+v", unsold, o)
		}
		unsold -= o.total.Qty
	}
	return nil
}

// exportAddsUp compares the CSV with the exchange's cash. A restored volume may lack the older records.
func exportAddsUp(w *world, b books, _ *core.State) error {
	if !w.has("parts") || w.has("archive") {
		return nil
	}
	sum := exportedSums(w.ledgerDir())
	flow := sum("proceeds") - sum("cost") - sum("fees") - sum("gas") - sum("burned")
	return expect(distance(flow, b.cash) < cent, "expected the CSV to add up to %s, found %s", b.cash, flow)
}

// expectHalfSold checks that the exchange has seen one buy and one sale of half, and has a stop for the rest.
// It then stops the daemon, and compares its books with the exchange's.
func (w *world) expectHalfSold() {
	b := w.exchange.books()
	filled := slices.DeleteFunc(slices.Clone(b.orders), func(o order) bool { return o.total.Qty == 0 })
	open := b.open()
	w.fail("sells the part once", errors.Join(
		expect(len(filled) == 2 && distance(b.coins, w.parts.bought/2) <= coarsestStep,
			"expected one sale of half, found %+v", filled),
		expect(len(open) == 1 && open[0].stop && b.coins-open[0].qty < coarsestStep,
			"expected a stop for %s, found %+v", b.coins, open),
		expect(!w.quarantine.Active, "expected no quarantine, found %+v", w.quarantine),
		expect(len(w.requestFaults) == 0 && w.commitFault.name == "", "expected the fault to hit, found it unused"),
	))
	w.finished = true
	w.stop()
	w.await(time.Hour, func() bool { return w.process == nil })
	w.judgeEnd()
}

// TestPartialExitIsSoldOnceWhateverFailsLong checks that a partial exit happens once, and that the
// rest gets its stop. A partial exit takes three requests: the cancel, the sell and the new stop.
// Each has a record before it, and one after it. The daemon dies during and after each of those
// six.
func TestPartialExitIsSoldOnceWhateverFailsLong(t *testing.T) {
	tier.Long(t)
	faults := []string{
		"wait=1s", "lostrequest=cancel", "lostreply=cancel", "lostrequest=order", "lostreply=order", "limited=order",
		"late=order/4s", "outage=40s", "closed=40s", "noquorum=40s", "disklost=step", "disklost=step/30ms",
		"disklost=order/30ms", "disklost=outcome", "disklost=outcome/50ms",
	}
	for record := range 6 {
		faults = append(faults, fmt.Sprint("diebefore=", record), fmt.Sprint("dieafter=", record))
	}
	for _, venue := range []string{"kraken 1m foreign", "binance 1m foreign coinfee"} {
		for _, fault := range tier.QuarterOf(t, faults) {
			s := must(parse(venue + " stop parts: hold wait=50s " + fault + " part=0.5 wait=3m"))
			if strings.HasPrefix(fault, "disklost") {
				s.traits = append(s.traits, "archive")
			}
			if f := runWith(t, s, nil, (*world).expectHalfSold).failure; f != nil {
				t.Errorf("%s\n%s", f, s.command())
			}
		}
	}
}

// timeWithoutStop lets d pass, and returns the longest and the total time for which the exchange had no stop.
// It calls each once a second.
func (w *world) timeWithoutStop(d time.Duration, each func()) (longest, total time.Duration) {
	const step = 10 * time.Millisecond
	var gap time.Duration
	for passed := time.Duration(0); passed < d; passed += step {
		if passed%time.Second == 0 {
			each()
			w.quote()
		}
		w.sleep(step)
		if slices.ContainsFunc(w.exchange.books().open(), func(o order) bool { return o.stop }) {
			gap = 0
			continue
		}
		gap += step
		total += step
		longest = max(longest, gap)
	}
	return longest, total
}

func TestEverSmallerSharesCannotKeepTheStopAway(t *testing.T) {
	for _, venue := range []string{"kraken", "binance"} {
		var move, longest, total time.Duration
		r := runWith(t, must(parse(venue+" 5s stop trailing parts: hold wait=1m")), nil, func(w *world) {
			w.delays.set("private+public/before/100ms")
			w.move(250)
			move, _ = w.timeWithoutStop(20*time.Second, func() {})
			w.parts.hold = fixed.One
			longest, total = w.timeWithoutStop(5*time.Minute, func() { w.parts.hold -= fixed.One / 301 })
		})
		t.Logf("%s: %v without a stop in a move; at most %v, and %v in all, for %d parts",
			venue, move, longest, total, r.parts)
		if r.failure != nil || r.parts < 5 || r.parts > 16 || longest > time.Second {
			t.Errorf("%s: expected 5 to 16 parts, each within a second; found %v", venue, r.failure)
		}
	}
}

// signal returns the JSON members of a twin's signal. With parts, a long names an amount and a price that
// is met at once, and the strategy sells half after an hour.
func (w *twin) signal(market int, at time.Duration, held bool) string {
	story := w.storyAt(market, at)
	want := story.want(at)
	switch {
	case !w.parts || want != core.Long:
	case !held:
		return fmt.Sprintf(`"want": "long", "amount": 60, "below": %s`, scale(w.price(market, at), 100))
	case at >= story.part():
		return `"want": "keep", "hold": 0.5`
	}
	return fmt.Sprintf(`"want": %q`, want)
}

// part returns from when the strategy of a twin with parts wants to hold only half.
func (s story) part() time.Duration { return s.entry + time.Hour }

// partialExitSide stands for the side of a twin's sale that leaves a position.
const partialExitSide core.Side = "part"
