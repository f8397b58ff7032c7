package simulation

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// This file adds a sale in the exchange's app to the swarm. The owner has coins of their own, cancels the
// stop, and sells or converts coins. The trial's exit and a fall to below the stop follow.

// appSaleFault has the argument PHASE/DELAY/PERCENT/LEAD. The sale follows the cancel after DELAY, and is for
// PERCENT of the position. The fall follows the sale after LEAD. With the suffix /convert, no list shows the sale.
const appSaleFault = "appsale"

// The fixed seeds are those below these numbers.
const (
	shortAppSaleSwarm = 2
	longAppSaleSwarm  = 102
)

// appSalePhases has what happens before the cancel, between the cancel and the sale, and after the sale.
var appSalePhases = map[string]struct{ before, between, after string }{
	"fresh":     {},
	"resting":   {before: "wait"},
	"restarted": {before: "restart wait"},
	"restart":   {between: "wait restart wait"},
	"crash":     {between: "wait crash wait"},
	"recancel":  {between: "wait usercancel"},
	"down":      {before: "down", after: "wait"},
	"cutoff":    {between: "wait", after: "crash wait"},
}

// TestSwarmWithSalesInTheApp checks that a sale after a cancel of the stop is booked, and that
// looking for it delays no exit.
func TestSwarmWithSalesInTheApp(t *testing.T) {
	from, to := seedRange(t, shortAppSaleSwarm)
	runSwarm(t, drawAppSaleTrial, from, to)
}

func TestSwarmWithSalesInTheAppAndMoreSeedsLong(t *testing.T) {
	tier.Long(t)
	if *seedsFlag != "" {
		t.Skip("-seeds replaces the fixed seeds")
	}
	from, to := tier.Quarter[uint64](t, shortAppSaleSwarm, longAppSaleSwarm)
	if tally := runSwarm(t, drawAppSaleTrial, from, to); tally.judged[booksASaleInTheApp] < tally.seeds/2 {
		t.Errorf("want a sale in half of the %d seeds, got %d", tally.seeds, tally.judged[booksASaleInTheApp])
	}
}

// drawAppSaleTrial returns a trial at an exchange with a stop order, and without any other fault.
func drawAppSaleTrial(t *testing.T, seed uint64) trial {
	r := rand.New(rand.NewPCG(seed, 29))
	venue := []string{"kraken", "binance"}[seed%2]
	var c trial
	for other := (seed + 1) << 20; c.venue != venue || !c.holdsWithAStop(); other++ {
		c = drawTrial(t, other)
	}
	c.options = append(slices.DeleteFunc(c.options, func(o string) bool { return o == earlyFaults }), ownersCoins)
	c.move = "sag"
	phase := pick(r, "fresh", "resting", "resting", "restarted", "restart", "crash", "recancel", "down", "cutoff")
	sale := fmt.Sprintf("%s/%s/%d/%s", phase, pick(r, "0s", "2s", "7s", "13s", "29s", "71s", "200s"),
		pick(r, 50, 92, 99, 100, 100, 100, 108, 150), pick(r, "4s", "4s", "9s", "30s"))
	if chance(r, 40) {
		sale += "/convert"
	}
	c.faults = []swarmFault{{appSaleFault, noSource, sale}}
	return c
}

// holdsWithAStop reports whether the agent probably holds a position with a stop order until it is told to sell.
func (c trial) holdsWithAStop() bool {
	hasStop := c.value("risk.exchangeStop") != "false" && c.value("risk.stopLossBps") != ""
	return hasStop && c.value("strategy.signal") == ""
}

func (s *swarmWorld) stepFor(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); {
		s.step()
	}
}

// playPhase plays events of a phase. The event down keeps the daemon down for longer than delay.
func (s *swarmWorld) playPhase(events string, delay time.Duration) {
	for event := range strings.FieldsSeq(events) {
		switch event {
		case "wait":
			s.stepFor(25 * time.Second)
		case "down":
			s.until[dead] = time.Now().Add(delay + 5*time.Second)
			s.crash(false)
		default:
			kindOf(event).apply(s.world, "")
		}
	}
}

// sellInApp plays a trial with appSaleFault from its buy on.
func (s *swarmWorld) sellInApp(tr *trade, f swarmFault) {
	args := strings.Split(f.arg, "/")
	phase := appSalePhases[args[0]]
	delay := duration(args[1])
	if len(s.exchange.books().open()) == 0 || !agentspec.OwnStrategy(s.spec) {
		return
	}
	s.playPhase(phase.before, delay)
	if len(s.exchange.books().open()) == 0 {
		return
	}
	s.logf("THE OWNER CANCELS THE STOP")
	s.exchange.cancelStops()
	s.playPhase(phase.between, delay)
	s.stepFor(delay)
	if !s.holds() { // The manifest has ended the position.
		return
	}

	held := s.exchange.books().coins
	qty := held * fixed.Value(number(args[2])) / 100
	qty -= qty % (fixed.One / 10_000)
	s.logf("THE OWNER SELLS %s OF %s", qty, held)
	proceeds, sold := s.sellOrConvert(qty, len(args) > 4)
	if !sold {
		return
	}
	s.giveOwner(-max(qty-held, 0))
	s.publish()
	s.playPhase(phase.after, delay)

	s.stepFor(time.Second) // Balances are cached for that long, even before an order.
	requested := s.requestExit(s.trial.exit)
	s.stepFor(duration(args[3]) - time.Second)
	s.logf("THE PRICE FALLS BELOW THE STOP")
	s.price = fixed.Value(math.Round(moves[s.trial.move](tr.levels, time.Hour)*100)) * cent
	for range 40 {
		requested = requested || s.requestExit(s.trial.exit)
		s.stepFor(time.Second)
	}
	s.judgeAppSale(must(fixed.MulDiv(proceeds, max(qty-held, 0), qty, fixed.Floor)))
}

// sellOrConvert turns coins into cash, by an order or at a spread of 1 %.
func (s *swarmWorld) sellOrConvert(qty fixed.Value, converts bool) (proceeds fixed.Value, sold bool) {
	x := s.exchange.(app)
	before := x.books().cash
	price := inCents(scale(s.price, -100))
	if !converts {
		sold = x.sellManually(qty, price)
		return x.books().cash - before, sold
	}
	proceeds = inCents(must(qty.Mul(price, fixed.Floor)))
	x.transfer(s.giveOwner(0), -qty)
	x.transfer(map[string]string{"kraken": "ZUSD", "binance": "USDT"}[s.venue], proceeds)
	return proceeds, true
}

// judgeAppSale compares the ledger with the exchange. The owner's own coins have brought ownCash.
func (s *swarmWorld) judgeAppSale(ownCash fixed.Value) {
	b := s.exchange.books()
	wantCash := b.cash - ownCash
	state, err := replayed(s.ledgerDir())
	if err == nil {
		coins := state.Position.Qty + state.Remainder
		cash := state.Cash - state.Capital
		err = expect(coins == b.coins && max(cash-wantCash, wantCash-cash) < cent,
			"expected %s coins and a cash flow of %s, found %s and %s", b.coins, wantCash, coins, cash)
	}
	s.judge(booksASaleInTheApp, &trade{}, err == nil, "%v", err)

	explains := func(b v1alpha1.Block) bool {
		return strings.Contains(b.String(), "If those were your own coins, nothing guards the rest.")
	}
	blocks := s.blockers().Blocks
	s.judge(booksASaleInTheApp, &trade{}, slices.ContainsFunc(blocks, explains), "no pause with its reason")
	strayStop := slices.ContainsFunc(b.open(), func(o order) bool { return o.side == core.Sell && o.qty > b.coins })
	s.judge(booksASaleInTheApp, &trade{}, !strayStop, "a stop rests on the owner's coins")
}
