package simulation

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
)

// deed is a kind of act of the account's owner.
type deed string

const (
	depositCash   deed = "deposits cash"
	withdrawCash  deed = "withdraws cash"
	depositCoins  deed = "deposits coins"
	withdrawCoins deed = "withdraws own coins"
	sellOwnCoins  deed = "sells own coins"
	cancelStop    deed = "cancels the stop"
	sellPosition  deed = "sells the position"
)

// The circumstances of a manual sale that are no disruption otherwise.
const (
	daemonRuns disruption = "daemon runs"
	exitIsNear disruption = "exit is near"
	halted     disruption = "halt"
)

// act is what the owner does in the exchange's app.
type act struct {
	deed   deed
	at     time.Duration
	market int
	// percent is the size: of 300 in cash, of a deposited coin, of the owner's coins, or of the
	// position.
	percent fixed.Value
}

// handSale is the owner's plan to cancel the stop, and to sell after a delay.
type handSale struct {
	during  disruption
	market  int
	percent fixed.Value
	delay   time.Duration
}

func (s setUp) drawHandSale(r *rand.Rand) handSale {
	h := handSale{
		during:  pick(r, daemonRuns, daemonRuns, daemonRuns, restart, powerCut, halted, asleep, offline),
		market:  r.IntN(len(s.coins())),
		percent: pick[fixed.Value](r, 25, 50, 75, 99, 100, 100, 100, 130, 200),
		delay:   pick(r, seconds(r, 0, 5), seconds(r, 5, 30), seconds(r, 30, 150)),
	}
	if s.storyAt(h.market, 0).fallBps == 0 && r.IntN(3) == 0 {
		h.during = exitIsNear
		h.delay %= 20 * time.Second
	}
	return h
}

// handSaleLead is the time from the start of a sale's incident to its cancel. A halt takes effect
// in it.
const handSaleLead = 12 * time.Second

// beforeExit returns the start of an incident whose sale is seconds away from the tick of an exit.
func (s setUp) beforeExit(r *rand.Rand, h handSale, exit time.Duration) time.Duration {
	sale := exit + seconds(r, 16, 26) // the agent eth ticks 25 s after a close
	if s.pushed() {
		sale = exit + seconds(r, -5, 5)
	}
	return sale - h.delay - handSaleLead
}

// planSale adds the acts of a manual sale, and returns its incident.
func (d *day) planSale(r *rand.Rand, h handSale, from time.Duration) incident {
	cancel := from + handSaleLead
	d.acts = append(d.acts,
		act{cancelStop, cancel, h.market, 0},
		act{sellPosition, cancel + h.delay, h.market, h.percent})
	return drawIncident(r, h.during, from, cancel+h.delay+seconds(r, 1, 20))
}

// drawActs gives the owner coins on most days, and an act that changes no trade in half of the
// incidents.
func (d *day) drawActs(r *rand.Rand) {
	deeds := []deed{depositCash, withdrawCash}
	if r.IntN(4) > 0 {
		d.ownCoins = pick(r, fixed.One/20, fixed.One, 10*fixed.One)
		deeds = append(deeds, sellOwnCoins, sellOwnCoins)
	}
	// A transfer since the last tick leaves a manual sale unexplained. manual_trading_test.go has such days.
	if d.ownCoins > 0 && d.acts == nil {
		deeds = append(deeds, depositCoins, withdrawCoins)
	}
	for _, i := range d.incidents {
		if r.IntN(2) == 0 {
			at := i.from + seconds(r, 0, int((i.to-i.from).Seconds())+30)
			d.acts = append(d.acts, act{pick(r, deeds...), at, r.IntN(len(d.coins())), fixed.Value(1 + r.IntN(60))})
		}
	}
}

// perform does an act, if the exchange is open and the act still makes sense.
func (w *twin) perform(a act) {
	if w.during(maintenance, cancelOnly) {
		return
	}
	w.quote()
	w.book()
	m := w.markets[a.market]
	own := m.roundDown(m.owners() * a.percent / 100)
	rests := len(m.books().open()) > 0
	name := string(a.deed)
	w.network.logf("OWNER %s, if possible: %d %% in %s", name, int64(a.percent), m.coin)
	switch a.deed {
	case depositCash:
		m.transfer(m.quoteAsset, 3*a.percent*fixed.One)
	case withdrawCash:
		m.transfer(m.quoteAsset, -3*a.percent*fixed.One)
	case depositCoins:
		m.transferCoins(a.percent * fixed.One / 100)
	case withdrawCoins:
		m.transferCoins(-own)
	case sellOwnCoins:
		if own < smallestPosition || m.countsAsPosition() || !m.sell(own, 0, w.price(a.market, a.at)) {
			return
		}
		if rests {
			name += " while the stop rests"
		}
	case cancelStop:
		if !rests {
			return
		}
		m.cancelStops()
		m.cancelled = true
	case sellPosition:
		if !m.cancelled || !w.holds(a.market) {
			return
		}
		w.sellPosition(a, rests)
		return
	}
	w.done = append(w.done, name)
}

// manualSale is the reason of the pause after a sale that only a cancel ties to the position.
const manualSale = "ManualSale"

// countsAsPosition reports whether the agent takes a sale for its own, although the owner has coins too.
func (m *twinMarket) countsAsPosition() bool { return m.cancelled && m.owners() >= smallestPosition }

// resumeAfterSale resumes an agent as soon as it shows that it has paused for the owner's sale.
func (w *twin) resumeAfterSale() {
	for _, m := range w.markets {
		if !m.resumeIsDue || w.during(downtimes...) || w.during(halted, asleep) {
			continue
		}
		var s report.Status
		body, err := w.call(http.MethodGet, statusAddress+"/"+strings.ToLower(m.coin)+"/statusz", "")
		if err == nil && json.Unmarshal(body, &s) == nil && s.Report != nil && s.Report.HasBlock(manualSale) {
			m.resumeIsDue = false
			must(command.Submit(w.stateDir(m), command.Request{Control: controlcmd.Resume}))
		}
	}
}

// sellPosition sells a share of the position's size.
func (w *twin) sellPosition(a act, stopIsBack bool) {
	m := w.markets[a.market]
	held := m.agents()
	qty := m.roundDown(min(held*a.percent/100, held+m.owners()))
	share := max(qty-m.owners(), 0)
	locked := share > 0
	if m.countsAsPosition() {
		share = min(qty, held)
		m.resumeIsDue = true
	}
	size := "a part"
	if held-share < m.step {
		size = "all"
	}
	when := "before the stop is back"
	switch {
	case !stopIsBack:
	case locked: // the app shows too few free coins
		when = "after a second cancel"
		m.cancelStops()
	default:
		when = "once the stop is back"
	}
	price := w.price(a.market, a.at)
	if !m.sell(qty, share, price) {
		panic(fmt.Sprintf("expected %s free coins for %+v", qty, a))
	}
	m.saleKinds = []string{
		fmt.Sprintf("%s: %s %s", a.deed, size, when),
		fmt.Sprintf("%s (%s)", a.deed, w.incidentAt(a.at).spells[0].disruption),
	}
	w.done = append(w.done, m.saleKinds...)
	if share > 0 {
		w.addTrade(a.market, twinTrade{at: a.at, side: core.Sell, qty: share, price: price, manual: true})
	}
}

// actTally counts the owner's acts by kind, and those that the agent has booked as its sale.
type actTally map[string]struct{ done, adopted int }

func (tally actTally) add(w *twin) {
	for _, name := range w.done {
		row := tally[name]
		row.done++
		for _, m := range w.markets {
			if m.adopted && slices.Contains(m.saleKinds, name) {
				row.adopted++
			}
		}
		tally[name] = row
	}
}

func (tally actTally) log(t *testing.T) {
	for _, name := range slices.Sorted(maps.Keys(tally)) {
		t.Logf("the owner %s: %d times, %d adopted", name, tally[name].done, tally[name].adopted)
	}
}

// drawSaleDay returns a day with a manual sale and two trades. Its power is off in between, to
// save time.
func drawSaleDay(seed uint64) day {
	r := rand.New(rand.NewPCG(seed, 4))
	d := day{setUp: setUp{file: pick(r, "one", "one", "mcp", "two"), twice: true, coinFee: r.IntN(3) == 0}}
	d.venue = []string{"kraken", "binance"}[seed%2]
	sale := d.drawHandSale(r)
	free := dayBegins + 5*time.Second
	for at := time.Duration(0); at <= lastClose; at += time.Hour {
		off := ordinaryDay(spell{powerCut, free, at - recoveryTime - 40*time.Second}).incidents[0]
		next := ordinaryDay(spell{daemonRuns, at, at + 30*time.Second}).incidents[0] // until the trade
		if at == time.Hour && sale.during == exitIsNear {
			next = d.planSale(r, sale, d.beforeExit(r, sale, at))
		} else if at == 0 && sale.during != exitIsNear {
			next = d.planSale(r, sale, seconds(r, 40, 60))
		}
		d.incidents = append(d.incidents, off, next)
		free = next.to + recoveryTime + time.Second
	}
	d.drawActs(r)
	return d
}

// TestManualSales needs no second twin, so it is the cheap way to run many sales.
func TestManualSales(t *testing.T) {
	acts := actTally{}
	from, to := seedRange(t, 2)
	for seed := from; seed < to; seed++ {
		w := runTwin(t, drawSaleDay(seed), traceOutput())
		w.judgeMessages()
		for market, m := range w.markets {
			w.judgeTrades(market, nil)
			if last := w.lastTrade(market); last.at < lastClose || w.holds(market) {
				w.find(missedOrders, lastClose, "%s: expected a second trade, found %v", m.coin, w.trades[market])
			}
		}
		acts.add(w)
		for _, f := range w.findings {
			t.Errorf("seed %d %v: %s: %s", seed, w.setUp, f.harm, f.text)
		}
	}
	acts.log(t)
}

func TestStatusIsTrueAfterAManualCancelAndARestart(t *testing.T) {
	const s = time.Second
	for _, a := range []act{
		{deed: sellPosition, at: 31 * s, percent: 100},
		{deed: withdrawCoins, at: 65 * s, percent: 50},
	} {
		d := ordinaryDay(spell{daemonRuns, 30 * s, 60 * s}, spell{restart, 60 * s, 70 * s})
		d.ownCoins = fixed.One
		d.acts = []act{{deed: cancelStop, at: 30 * s}, a}
		if w := runTwin(t, d, traceOutput()); len(w.done) < 2 || w.findings != nil {
			t.Errorf("the owner %s: expected two acts and no harm, found %q and %v", a.deed, w.done, w.findings)
		}
	}
}

// A cancel in Binance's app renames the stop, so a new process finds it only in the list of orders.
func TestOwnSaleBeforeACancelDuringAHaltIsNotAdopted(t *testing.T) {
	const s = time.Second
	d := ordinaryDay(spell{halted, 40 * s, 70 * s})
	d.ownCoins = 10 * fixed.One
	d.acts = []act{{deed: sellOwnCoins, at: 30 * s, percent: 50}, {deed: cancelStop, at: 60 * s}}
	if w := runTwin(t, d, traceOutput()); len(w.done) != 2 || w.findings != nil {
		t.Errorf("expected two acts and no harm, found %q and %v", w.done, w.findings)
	}
}

// The startup and the sale use up Kraken's call counter. A preflight without room would keep it full.
func TestPreflightPassesSoonAfterAManualSaleAndARestart(t *testing.T) {
	const s = time.Second
	d := ordinaryDay(spell{powerCut, 60 * s, 90 * s}, spell{offline, 90 * s, 130 * s})
	d.setUp = setUp{venue: "kraken", file: "mcp", twice: true}
	d.acts = []act{{deed: cancelStop, at: 70 * s}, {deed: sellPosition, at: 75 * s, percent: 100}}
	trace := must(os.Create(t.TempDir() + "/trace"))
	w := runTwin(t, d, trace)
	check(trace.Close())
	failed := strings.Contains(string(must(os.ReadFile(trace.Name()))), "exchange account failed")
	if len(w.done) < 2 || w.findings != nil || failed {
		t.Errorf("expected two acts, no harm and no failed preflight, found %q and %v", w.done, w.findings)
	}
}

func TestMarketThatClosesJustAfterAManualCancelSellsNothing(t *testing.T) {
	const s = time.Second
	for _, venue := range []string{"kraken", "binance"} {
		d := ordinaryDay(spell{daemonRuns, 30 * s, 34 * s}, spell{cancelOnly, 34 * s, 120 * s})
		d.venue = venue
		d.acts = []act{{deed: cancelStop, at: 32 * s}}
		w := runTwin(t, d, traceOutput())
		w.judgeMessages()
		if len(w.done) != 1 || len(w.trades[0]) != 1 || w.findings != nil {
			t.Errorf("%s: expected a cancel, one buy and no harm, found %q, %v and %v",
				venue, w.done, w.trades, w.findings)
		}
	}
}
