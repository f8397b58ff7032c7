package simulation

import (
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

// This file adds the conditions of an ordinary day at an exchange to the swarm's trials.

// The fixed seeds are those below these numbers.
const (
	shortOrdinarySwarm = 2
	longOrdinarySwarm  = 206
)

// swapTime is how long coins may lack their stop while statuses are late. It allows for three spikes.
const swapTime = 15 * time.Second

// The ordinary conditions are written like faults. The market's conditions are in force from the start.
// The late responses begin after the buy, or before it with the option lateBuy.
var (
	marketConditions = []string{"dear", "spikes", dustFault, noCostFault}
	lateResponses    = []string{"oldstatus", "oldbalances", "unheld"}
)

// TestSwarmOnOrdinaryDays checks that the swarm's properties hold with what users meet on ordinary
// days, such as the late status of a cancel.
func TestSwarmOnOrdinaryDays(t *testing.T) {
	from, to := seedRange(t, shortOrdinarySwarm)
	runSwarm(t, drawOrdinaryTrial, from, to)
}

func TestSwarmOnOrdinaryDaysWithMoreSeedsLong(t *testing.T) {
	tier.Long(t)
	if *seedsFlag != "" {
		t.Skip("-seeds replaces the fixed seeds")
	}
	from, to := tier.Quarter[uint64](t, shortOrdinarySwarm, longOrdinarySwarm)
	runSwarm(t, drawOrdinaryTrial, from, to)
}

// drawOrdinaryTrial returns a trial at an exchange, with ordinary conditions. Four of five trade at Kraken,
// because only Kraken reports an order's result separately from the response to the order. Every even seed
// has no fault, and a reason to cancel a stop.
func drawOrdinaryTrial(t *testing.T, seed uint64) trial {
	r := rand.New(rand.NewPCG(seed, 17))
	venue := pick(r, "kraken", "kraken", "kraken", "kraken", "binance")
	faultless := seed%2 == 0
	var c trial
	for other := (seed + 1) << 20; c.venue != venue || faultless && !c.cancelsAStop(); other++ {
		c = drawTrial(t, other)
	}
	c.faults = slices.DeleteFunc(c.faults, func(f swarmFault) bool { return faultless || f.name == "far" })
	add := func(percent int, faults string) {
		if chance(r, percent) {
			for text := range strings.FieldsSeq(faults) {
				c.faults = append(c.faults, must(parseFault(text)))
			}
		}
	}
	if c.value("economics.slippageBpsLimit") == "" && chance(r, 90) { // as taud init writes it
		c.settings = append(c.settings, setting{"economics.slippageBpsLimit", "50"})
	}
	add(60, fmt.Sprintf("dear=%d", 1+r.IntN(40)))
	add(70, "spikes")
	if chance(r, 60) {
		c.options = append(c.options, ownersCoins)
	}
	c.drawAccountConditions(seed)
	if venue != "kraken" {
		return c
	}
	age := pick(r, "3s", "15s", "30s", "60s", "60s")
	add(100, "oldstatus="+age)
	add(40, "oldbalances="+pick(r, "3s", age, age))
	add(30, "unheld")
	if !faultless && c.exit != noExit { // The stop fills, wholly or in part, just before its cancel arrives.
		add(50, pick(r, "race=cancel", "race=cancel depth=0.03"))
	}
	if chance(r, 20) {
		c.options = append(c.options, lateBuy)
	}
	return c
}

// cancelsAStop reports whether the position probably gets an exchange stop that the daemon later cancels.
func (c trial) cancelsAStop() bool {
	hasStop := c.value("risk.exchangeStop") != "false" && c.value("risk.stopLossBps") != ""
	raisesIt := c.has(afterRise) && c.value("risk.trailingStopBps") != ""
	return hasStop && (raisesIt || c.exit != noExit || c.move == "gap" || c.move == "crash")
}

func (f swarmFault) isOrdinary() bool {
	return slices.Contains(marketConditions, f.name) || slices.Contains(lateResponses, f.name)
}

// beginMarketConditions makes the venue dearer than the other sources, and its response times uneven.
func (s *swarmWorld) beginMarketConditions() {
	s.depositDust()
	if f, found := s.trial.fault("dear"); found {
		s.basis = number(f.arg)
	}
	if s.trial.hasFault("spikes") {
		s.delays.set("private+public/spikes/5s")
	}
}

func (s *swarmWorld) beginLateResponses() {
	for _, f := range s.trial.faults {
		if slices.Contains(lateResponses, f.name) {
			kindOf(f.name).apply(s.world, f.arg)
		}
	}
}

// lateness is what decides whether a late status excuses a violation.
type lateness struct {
	// lateBuy is set if the status of the buy was late, and the balances could not stand in for it. lateSell
	// is set if the status of a sell that left coins was late.
	lateBuy, lateSell bool
	// unprovable is set if the balances can't show in time that a cancelled stop has sold nothing.
	unprovable bool
}

func (s *swarmWorld) lateness() lateness {
	if !s.trial.hasFault("oldstatus") {
		return lateness{}
	}
	leftCoins := func(o order) bool {
		triggered := !o.stop || o.total.Qty > 0
		return o.side == core.Sell && triggered && o.total.Qty < o.qty
	}
	return lateness{
		lateBuy:    s.trial.has(lateBuy) && !s.trial.balancesShowBuy(),
		lateSell:   slices.ContainsFunc(s.exchange.books().orders, leftCoins),
		unprovable: s.trial.has(ownersCoins) && s.trial.hasFault("oldbalances", "unheld"),
	}
}

// judgeLateStatuses judges the time without a stop. It then waits until every status has arrived, and
// judges the ledger.
func (s *swarmWorld) judgeLateStatuses() {
	var lag time.Duration
	for _, f := range s.trial.faults {
		if f.name == "oldstatus" || f.name == noCostFault {
			lag += duration(f.arg)
		}
	}
	if lag == 0 || s.trial.hasFault(appSaleFault) {
		return
	}
	if !slices.ContainsFunc(s.trial.faults, func(f swarmFault) bool { return !f.isOrdinary() }) {
		s.judge(swapsItsStop, &trade{}, s.stopGap.longest <= swapTime, "no stop for %v", s.stopGap.longest)
	}
	if !s.awaitQuietBooks(lag + exitTime) {
		return
	}
	state, err := replayed(s.ledgerDir())
	if err == nil {
		b := s.exchange.books()
		coins := state.Position.Qty + state.Remainder
		cash := state.Cash - state.Capital
		// A sale far above a false price is booked at the edge of its price band.
		cashIsRight := cash-b.cash < cent && (b.cash-cash < cent || s.testimony.anyFalse || s.trial.hasFaultySource())
		err = expect(coins == b.coins && cashIsRight,
			"expected %s coins and a cash flow of %s, found %s and %s", b.coins, b.cash, coins, cash)
	}
	s.judge(booksEveryFill, &trade{}, err == nil, "%v", err)
}

// awaitQuietBooks reports whether nothing has been traded for some time. The built-in signal may trade on.
func (s *swarmWorld) awaitQuietBooks(quiet time.Duration) bool {
	var cash fixed.Value
	changed := time.Now()
	for begun := changed; time.Since(changed) < quiet; s.step() {
		if now := s.exchange.books().cash; now != cash {
			cash = now
			changed = time.Now()
		}
		if time.Since(begun) > 3*quiet {
			return false
		}
	}
	return true
}
