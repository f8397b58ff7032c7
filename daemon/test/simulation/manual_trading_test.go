package simulation

import (
	"encoding/json"
	"maps"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/notify"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// The harms that an owner's acts must not lead to.
const (
	leftWithoutStop harm = "covered positions without their stop for a minute"
	notSold         harm = "covered positions that flatten or a fall did not sell"
	notTold         harm = "unguarded positions without a notification"
	notShown        harm = "unguarded positions that the status shows as guarded"
	bookedTooMuch   harm = "manual sales that were booked without a shortfall or a pause"
	roomGivenBack   harm = "write-offs that gave room back"
	badLedger       harm = "ledgers that fail their replay or their audit"
)

// The cases in which the agent sells coins that the owner did not mean to be sold.
const (
	stillCovered = "the owner took the position, and their own coins covered it"
	soldOnReturn = "coins became available while the position was missing"
	stopEnlarged = "the owner enlarged the stop"
)

const (
	// tellTime is how long coins may be missing before the owner has been told.
	tellTime = 3 * time.Minute
	// offerBps is how far above the market the owner's orders rest.
	offerBps = 400
)

// meddler is an owner who acts in the exchange's app while the agent holds its one position.
type meddler struct {
	*twin
	market *twinMarket
	r      *rand.Rand
	// plan has the names of the meddlings by their time. The run's end begins at finale.
	plan   map[time.Duration]string
	finale time.Duration
	falls  bool

	// taken is how much of the position the owner has meant to sell or withdraw, and offered the part
	// of that in a take-profit order.
	taken, offered fixed.Value
	// shortfall is the most by which the total balance was ever short of the agent's coins.
	shortfall fixed.Value
	// stop is the agent's first exchange stop, and status its latest report.
	stop   order
	status report.Status
	// disturbed is when the owner last acted, or a disruption last held the daemon up. guarded is when the
	// position last had its stop, and hiddenUntil is when the balances are right again.
	disturbed, guarded, hiddenUntil time.Duration
	enlarged, wasMissing            bool
	lostBefore                      []fixed.Value
}

// meddlings are the owner's acts. One that the exchange rejects changes nothing.
var meddlings = map[string]func(*meddler){
	"cancels all orders": (*meddler).cancelAll,
	"cancels all orders, and offers own coins": func(m *meddler) {
		m.cancelAll()
		m.offerOwn()
	},
	"offers own coins": (*meddler).offerOwn,
	"sells own coins":  func(m *meddler) { m.sellAt(m.ownAvailable()/2, 0) },
	"replaces the stop by a take-profit": func(m *meddler) {
		m.market.cancelStops()
		qty := m.sellAt(m.position(), offerBps)
		m.taken += qty
		m.offered += qty
	},
	"sees the price reach their orders": func(m *meddler) {
		m.shift.Add(offerBps + 20)
		m.offered = 0
	},
	"sells the position":           func(m *meddler) { m.sellPart(100) },
	"sells a part of the position": func(m *meddler) { m.sellPart(pick[fixed.Value](m.r, 25, 50, 75)) },
	"sells all coins": func(m *meddler) {
		m.cancelAll()
		held := m.position()
		m.taken += min(m.sellAt(m.available(), 0), held)
	},
	"withdraws all coins": func(m *meddler) {
		m.cancelAll()
		m.taken += m.position()
		m.market.transfer(m.market.coin, -m.available())
	},
	"buys":               func(m *meddler) { m.market.buyManually(m.market.roundDown(m.stop.qty / 2)) },
	"deposits":           func(m *meddler) { m.market.transfer(m.market.coin, m.stop.qty) },
	"lowers the trigger": func(m *meddler) { m.amendPrices(-1000, -1000) },
	"raises the trigger": func(m *meddler) { m.amendPrices(100, 0) },
	"lowers the limit":   func(m *meddler) { m.amendPrices(0, -500) },
	"lowers the quantity": func(m *meddler) {
		m.market.amendStops(func(qty, _, _ *fixed.Value) { *qty = m.market.roundDown(*qty / 2) })
	},
	"raises the quantity": func(m *meddler) {
		more := m.market.roundDown(m.ownAvailable() / 2)
		m.enlarged = m.enlarged || more > 0
		m.market.amendStops(func(qty, _, _ *fixed.Value) { *qty += more })
	},
	"sees no balance for a minute": func(m *meddler) { m.hiddenUntil = dayTime() + seconds(m.r, 40, 60) },
}

func (m *meddler) cancelAll() {
	m.market.cancelStops()
	m.market.retractManually()
	m.taken -= m.offered
	m.offered = 0
}

func (m *meddler) offerOwn() { m.sellAt(m.ownAvailable()/2, offerBps) }

func (m *meddler) sellPart(percent fixed.Value) {
	m.market.cancelStops()
	m.taken += m.sellAt(m.position()*percent/100, 0)
}

// sellAt places a sell that far above the market. It returns the quantity, or 0 if it is rejected.
func (m *meddler) sellAt(qty fixed.Value, bps int64) fixed.Value {
	qty = m.market.roundDown(qty)
	if qty < smallestPosition || !m.market.sellManually(qty, inCents(scale(m.price(0, dayTime()), bps))) {
		return 0
	}
	return qty
}

func (m *meddler) amendPrices(triggerBps, limitBps int64) {
	m.market.amendStops(func(_, trigger, limit *fixed.Value) {
		*trigger = inCents(scale(*trigger, triggerBps))
		*limit = inCents(scale(*limit, limitBps))
	})
}

func inCents(price fixed.Value) fixed.Value { return price - price%cent }

// net returns what the agent's orders have bought, less what they have sold.
func (m *meddler) net() (qty fixed.Value) {
	for _, o := range m.market.books().orders {
		if o.side == core.Buy {
			qty += o.total.Qty - o.total.BaseFee
		} else {
			qty -= o.total.Qty
		}
	}
	return qty
}

// position returns what the owner takes to be the agent's coins.
func (m *meddler) position() fixed.Value { return max(m.net()-m.taken, 0) }

// available returns the coins that are in no order of the owner's.
func (m *meddler) available() fixed.Value {
	qty := m.market.balance(m.market.coin)
	for _, o := range m.market.books().manual {
		if o.open {
			qty -= o.qty - o.total.Qty
		}
	}
	return qty
}

// ownAvailable returns the coins that are neither in an order, nor part of the position.
func (m *meddler) ownAvailable() fixed.Value {
	locked := m.position()
	for _, o := range m.market.books().open() {
		locked = max(locked, o.qty)
	}
	return max(m.available()-locked, 0)
}

// drawMeddler returns the owner of a seed, and their day. Every third act meets a daemon that is down or
// offline.
func drawMeddler(seed uint64) (*meddler, day) {
	r := rand.New(rand.NewPCG(seed, 5))
	m := &meddler{r: r, plan: map[time.Duration]string{}, falls: r.IntN(2) == 0}
	d := day{setUp: setUp{venue: []string{"kraken", "binance"}[seed%2], file: pick(r, "one", "mcp")}, script: m.second}
	d.ownCoins = pick(r, 0, 0, fixed.One/10, 10*fixed.One)
	addSpell := func(t disruption, from, to time.Duration) {
		d.incidents = append(d.incidents, incident{from: from, to: to, spells: []spell{{t, from, to}}})
	}
	addSpell(powerCut, dayBegins+5*time.Second, -100*time.Second) // it saves time
	at := time.Minute
	for range 3 + r.IntN(5) {
		at += pick(r, seconds(r, 1, 5), seconds(r, 5, 30), seconds(r, 70, 100))
		if last := d.incidents[len(d.incidents)-1]; at > last.to+20*time.Second && r.IntN(3) == 0 {
			addSpell(pick(r, restart, powerCut, offline), at-seconds(r, 2, 15), at+seconds(r, 5, 60))
		}
		m.plan[at] = pick(r, slices.Sorted(maps.Keys(meddlings))...)
	}
	m.finale = max(at+time.Minute, d.incidents[len(d.incidents)-1].to) + tellTime + 10*time.Second
	addSpell(daemonRuns, m.finale, time.Hour)
	return m, d
}

// second is the day's script.
func (m *meddler) second(w *twin) bool {
	m.twin = w
	m.market = w.markets[0]
	now := dayTime()
	if name, due := m.plan[now]; due {
		m.network.logf("OWNER %s", name)
		meddlings[name](m)
		m.quote()
		m.done = append(m.done, name)
		m.disturbed = now
	}
	m.market.hideBalances(now < m.hiddenUntil)
	m.shortfall = max(m.shortfall, m.net()-m.market.balance(m.market.coin))
	if now < m.hiddenUntil || m.during(restart, powerCut, offline) {
		m.disturbed = now
	} else if now > 0 && now%(5*time.Second) == 0 && m.readStatus() && now <= m.finale {
		m.judgeGuard()
	}
	return now < m.finale || m.finish(now-m.finale)
}

// readStatus reports whether the daemon has ticked, and has responded with its status.
func (m *meddler) readStatus() bool {
	var s report.Status
	body, err := m.call(http.MethodGet, statusAddress+"/eth/statusz", "")
	if err != nil || json.Unmarshal(body, &s) != nil || s.Report == nil || s.Report.Losses == nil {
		return false
	}
	m.status = s
	m.wasMissing = m.wasMissing || s.Report.Quarantine.Active
	return true
}

// held returns the position in the agent's books, and whether the available balance covers it.
func (m *meddler) held() (qty fixed.Value, covered bool) {
	qty = fixed.MustParse(m.status.Report.Position.Quantity)
	return qty, m.available() >= m.market.roundDown(qty)
}

// judgeGuard checks that the position has its stop, or that the owner knows why it has none.
func (m *meddler) judgeGuard() {
	now := dayTime()
	r := m.status.Report
	held, covered := m.held()
	open := m.market.books().open()
	if m.stop.qty == 0 && len(open) > 0 {
		m.stop = open[0]
	}
	guards := func(o order) bool {
		high := o.trigger >= scale(m.stop.trigger, -10) && o.limit >= scale(m.stop.limit, -10)
		return high && o.qty == m.market.roundDown(held)
	}
	if held < smallestPosition || len(open) == 1 && guards(open[0]) {
		m.guarded = now
	}
	shown := m.status.Verdict(time.Time{}).Headline == "Coins of the position are missing" &&
		r.Position.StopPrice == "" && r.Losses.Reserved == "0"
	switch unguarded := now - max(m.guarded, m.disturbed); {
	case covered && unguarded > time.Minute:
		m.find(leftWithoutStop, now, "%s is covered, and the open orders are %+v", held, open)
	case unguarded > tellTime && !m.wasTold():
		m.find(notTold, now, "%s is not covered", held)
	case unguarded > tellTime && !shown:
		m.find(notShown, now, "%s with %+v and %+v", m.status.State(), r.Position, r.Losses)
	}
	remainder, _ := fixed.Parse(r.Position.Remainder) // 0 if there is none
	afterCancel := r.HasBlock(manualSale) && len(m.market.books().manual) > 0
	if booked := m.net() - held - remainder; len(m.done) > 0 && !afterCancel && booked > m.shortfall+m.market.step {
		m.find(bookedTooMuch, now, "%s is booked, and at most %s was missing", booked, m.shortfall)
	}
}

// wasTold reports whether a problem was announced since the position last had its stop.
func (m *meddler) wasTold() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.ContainsFunc(m.messages, func(n notify.Notification) bool {
		return n.Event == notify.Problem && n.Time.Sub(firstClose) > m.guarded
	})
}

// finish ends the position by a flatten or a slide of 30 %, and then writes off what is missing. It
// reports whether the run goes on.
func (m *meddler) finish(elapsed time.Duration) bool {
	r := m.status.Report
	lost := []fixed.Value{fixed.MustParse(r.Losses.LostInDay), fixed.MustParse(r.Losses.LostInTotal)}
	switch {
	case elapsed == 0 && !m.falls:
		m.request(command.Request{Control: controlcmd.Flatten})
	case elapsed < time.Minute && m.falls:
		m.shift.Add(-50)
	case elapsed == 80*time.Second:
		held, _ := m.held()
		if sellable := min(held, m.available()); sellable >= smallestPosition {
			m.find(notSold, dayTime(), "%s of the position of %s is available", sellable, held)
		}
		if held == 0 || r.Quarantine.Reason != string(core.PositionGone) {
			return false
		}
		m.lostBefore = lost
		m.request(command.Request{Control: controlcmd.Resume, Argument: r.Quarantine.Incident})
	case elapsed == 110*time.Second:
		if held, _ := m.held(); held > 0 || lost[0] < m.lostBefore[0] || lost[1] < m.lostBefore[1] {
			m.find(roomGivenBack, dayTime(), "%s is held, and the losses went from %s to %s", held, m.lostBefore, lost)
		}
		m.done = append(m.done, "writes missing coins off")
		return false
	}
	return true
}

// ownCoinsCase returns the case that explains why the agent has sold coins of the owner's, or "" if it
// has sold none.
func (m *meddler) ownCoinsCase() string {
	switch {
	case m.net()-m.taken > -smallestPosition:
		return ""
	case m.enlarged && m.net() < 0:
		return stopEnlarged
	case m.taken > 0 && m.wasMissing:
		return soldOnReturn
	case m.taken > 0:
		return stillCovered
	}
	m.find(ownCoinsSold, m.finale, "the agent's orders have sold %s too much", -m.net())
	return string(ownCoinsSold)
}

// TestOwnerWhoActsInTheApp checks that the position has its stop or the owner is told, whatever the
// owner does in the exchange's app.
func TestOwnerWhoActsInTheApp(t *testing.T) {
	from, to := seedRange(t, 2)
	runMeddlers(t, from, to)
}

func TestOwnerWithMoreSeedsLong(t *testing.T) {
	tier.Long(t)
	from, to := tier.Quarter[uint64](t, 2, 20)
	runMeddlers(t, from, to)
}

func runMeddlers(t *testing.T, from, to uint64) {
	counts := map[string]int{}
	for seed := from; seed < to; seed++ {
		m, d := drawMeddler(seed)
		d.afterwards = func(w *twin) {
			if _, err := replayed(filepath.Join(w.stateDir(m.market), "ledger")); err != nil {
				w.find(badLedger, m.finale, "%v", err)
			}
		}
		w := runTwin(t, d, traceOutput())
		// The twin's own counts know nothing of this owner's intent, and take their deposits for the agent's coins.
		w.findings = slices.DeleteFunc(w.findings, func(f finding) bool {
			return f.harm == ownCoinsSold || f.harm == longStopGaps
		})
		if name := m.ownCoinsCase(); name != "" {
			counts["runs sold coins of the owner's: "+name]++
		}
		for _, name := range w.done {
			counts["times the owner "+name]++
		}
		seen := map[harm]bool{}
		for _, f := range w.findings {
			if !seen[f.harm] {
				seen[f.harm] = true
				counts["runs had "+string(f.harm)]++
				t.Errorf("seed %d %v, with %s own coins, after %q: %s: %s",
					seed, d.setUp, d.ownCoins, w.done, f.harm, f.text)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		t.Logf("%d %s", counts[name], name)
	}
}
