package simulation

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/daemon/test/losstest"
)

const (
	// limitsEvery is how many seeds share one with the trait limits.
	limitsEvery = 3
	// limitsSpec is that trait's. It cuts the first buy, and one stop-loss then denies the next.
	limitsSpec = "risk: {maxLossPerDay: '10', maxTotalLoss: '16'}"
	// loosenedSpec deletes the stop and widens the slippage. Its amounts still buy more than dust.
	loosenedSpec = "risk: {stopLossBps: null, trailingStopBps: null, emergencySlippageBps: 1500, " +
		"maxLossPerDay: '30', maxTotalLoss: '45'}"
)

// addLimits gives a script the trait limits, and events for it.
func (s *script) addLimits(r *rand.Rand) {
	s.traits = append(s.traits, "limits")
	// Waiting for a buy that is denied takes several ticks, so most of these runs get short ones.
	s.interval = min(s.interval, pick(r, 5*time.Second, 5*time.Second, 10*time.Second, 10*time.Second, time.Minute))
	added := []event{
		{"lose", "310"}, {"lose", "350"}, {"lose", "450"}, {"lose", pick(r, "350", "490", "700")},
		{"wrongstart", pick(r, "24h", "-24h")}, {"dead", pick(r, "23h", "25h", "25h", "720h")}, {"release", ""},
		pick(r, event{"loosen", ""}, event{"clock", "24h"}, event{"clock", "-24h"}, event{"dead", "25h"}),
	}
	for _, e := range added { // early, because many faults end the buys of a run
		s.events = slices.Insert(s.events, 1+r.IntN(min(len(s.events), 12)), e)
	}
	// An outage begins while a position is held, and may hide a fall.
	s.events = slices.Insert(s.events, 1+r.IntN(4),
		event{"wait", "2s"},
		event{pick(r, "blackout", "blackout", "noquorum"), pick(r, "20s", "70s")},
		event{"fall", pick(r, "0", "0", "350", "450")},
		event{"wait", pick(r, "10s", "80s")})
}

// lose lets the agent buy, and the price fall by bps until it has sold.
func (w *world) lose(bps string) {
	w.want = core.Long
	w.await(min(6*w.interval, 3*time.Minute), w.holding)
	w.pass(time.Second)
	before := w.price
	w.move(-number(bps))
	w.await(30*time.Second, func() bool { return !w.holding() })
	w.price = before
}

// startWithWrongClock starts a process with a clock that is off by d, and corrects it after the
// first tick.
func (w *world) startWithWrongClock(d string) {
	w.clockError.Store(int64(duration(d)))
	w.crash(false)
	w.pass(12 * time.Second)
	w.clockError.Store(0)
}

// stayDead kills the process, and starts the next one after d.
func (w *world) stayDead(d string) {
	w.until[dead] = time.Now().Add(duration(d))
	w.crash(false)
	w.pass(3 * time.Second)
	w.sleep(time.Until(w.until[dead]))
	w.hindered = time.Now()
}

func (w *world) loosen(string) {
	w.manifest = append(w.manifest, loosenedSpec)
	w.stop()
}

// liftLimits restarts the daemon with amounts that let it buy again.
func (w *world) liftLimits() {
	if w.has("limits") {
		w.manifest = slices.DeleteFunc(w.manifest, func(s string) bool { return s == limitsSpec || s == loosenedSpec })
		w.stop()
	}
}

// lossEvidence has the exchange's fills, as package losstest judges them.
type lossEvidence struct {
	losstest.Books
	// seen has each of the exchange's orders as far as it is booked.
	seen []order
	// filledAt is the time of the last fill.
	filledAt time.Duration
	// positionLimit is that of the last buy.
	positionLimit fixed.Value
	// entryError is the share by which the trade's entry price may be too low, because it is an estimate.
	entryError float64
}

// estimateError is how much the daemon lowers the estimated price of a late buy, with room for rounding.
const estimateError = 1.1e-5

func float(v fixed.Value) float64 { return float64(v) / float64(fixed.One) }

// notesTerms begins a trade with the settings of the process that submits its buy.
func notesTerms(w *world, s *submission) error {
	if s.side != core.Buy || w.process == nil {
		return nil
	}
	err := keepsItsAmounts(w, w.exchange.books())
	p := &w.process.config.Params
	if w.losses.Held() > 0 {
		w.losses.Abandon(w.losses.filledAt)
	}
	w.losses.entryError = 0
	w.losses.positionLimit = p.Risk.MaxPositionQty
	w.losses.Begin(losstest.Terms{
		PerDay: float(p.Budget.PerDay), Total: float(p.Budget.Total),
		StopBps: cmp.Or(p.Risk.Stops.LossBps, p.Risk.Stops.TrailingBps), EmergencyBps: p.EmergencySlippageBps,
		Step: map[string]float64{"kraken": 1e-8, "binance": 1e-4}[w.venue], MaxQty: float(p.Risk.MaxPositionQty),
	})
	return err
}

// keepsItsAmounts books what the exchange has executed since the last call.
func keepsItsAmounts(w *world, b books) error {
	l := &w.losses
	at := time.Since(w.begun)
	for i, o := range b.orders {
		if i == len(l.seen) {
			l.seen = append(l.seen, order{})
			if o.stop && o.limit > 0 && float(o.limit) < l.Floor()*(1-l.entryError)-1e-6 {
				return expect(false, "expected a stop's limit of at least %f, found %s", l.Floor(), o.limit)
			}
		}
		last := l.seen[i]
		l.seen[i] = o
		qty := float(o.total.Qty - last.total.Qty)
		fee := float(o.total.Fee + o.total.OtherFee - last.total.Fee - last.total.OtherFee)
		if qty > 0 || o.gas > last.gas {
			l.filledAt = at
		}
		switch {
		case qty == 0:
		case o.side == core.Buy:
			l.Buy(qty, qty-float(o.total.BaseFee-last.total.BaseFee), float(o.cost-last.cost)/qty, fee)
			room := max(l.positionLimit-(o.total.Qty-o.total.BaseFee), 0)
			w.dust = max(w.beforeBuy-room, 0) // the rest joins the position
		default:
			l.Sell(at, qty, float(o.cost-last.cost)/qty, fee)
		}
		if o.gas > last.gas {
			l.Gas(at, float(o.gas-last.gas))
		}
	}
	return l.Err
}

// hasStop reports whether the last buy had a stop.
func (w *world) hasStop() bool { return w.losses.Floor() > 0 }

// TestLossLimitOutlastsRestartsAndWrongClocks checks that a restart forgets no loss, even with a
// clock that is a day off. The trades are those that the exchange sees. The first one loses about
// 6.50 of the day's 10.
func TestLossLimitOutlastsRestartsAndWrongClocks(t *testing.T) {
	for _, c := range []struct {
		name, script string
		trades       int
	}{
		{"a loss denies the next buy", "kraken 5s limits: lose=350 lose=350 release restart lose=350", 1},
		{"a start a day ahead", "binance 5s limits: lose=350 wait=10s wrongstart=24h lose=350 lose=350", 1},
		{"a start a day behind", "kraken 5s limits: hold wrongstart=-24h lose=350 wrongstart=-24h lose=350", 1},
		{"a start a day behind after a restore", "kraken 5s stop cluster limits archive: wait=15s disklost=now " +
			"wait=3s fall=350 wait=10s lose=450 wrongstart=-24h", 1},
		{"23 hours later", "binance 5s limits: lose=350 wait=10s dead=23h lose=350", 1},
		{"25 hours later, up to the total", "binance 5s stop limits: " +
			"lose=350 wait=10s dead=25h lose=350 wait=10s dead=25h lose=350", 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := must(parse(c.script))
			r := runWith(t, s, nil, func(*world) {})
			if r.failure != nil || r.losses.Trades != c.trades || r.losses.Excused > 0 {
				t.Errorf("expected %d trades, found %+v and %v\n%s", c.trades, r.losses, r.failure, s.command())
			}
		})
	}
}

// The market steps to 0.9 % below the stop, and nearly all of the book is 1.9 % below that. A limit
// that counts the emergency slippage again from the bid would sell there, below the floor.
func TestSellSpendsTheEmergencySlippageOnce(t *testing.T) {
	r := runWith(t, must(parse("kraken 1h limits: hold wait=2s")), nil, func(w *world) {
		w.price = scale(w.price, -390)
		w.exchange.(kraken).SetBook(
			[]krakentest.Level{{Price: w.price, Qty: fixed.One / 100}, {Price: scale(w.price, -190), Qty: fullDepth}},
			[]krakentest.Level{{Price: w.price + spread, Qty: fullDepth}})
		w.sleep(checkInterval)
	})
	// The entry is 2000.5, and the floor 2000.5 * 0.97 * 0.98 = 1901.6753.
	if len(r.orders) < 2 || r.orders[1].limit.String() != "1901.68" || r.orders[1].total.Qty.String() != "0.01" {
		t.Errorf("expected a sell of 0.01 with the limit 1901.68, found %+v and %v", r.orders, r.failure)
	}
}

func TestWithoutAStopNoGapOrOutageBreaksAnAmount(t *testing.T) {
	for _, c := range []struct {
		setUp string
		gap   int64
	}{
		{"kraken 5s", 5000}, {"kraken 5s", 9900}, {"binance 5s coinfee", 5000}, {"binance 5s bnb", 9900},
		{"paper 5s gas", 9999},
	} {
		s := must(parse(c.setUp + " limits: want=flat loosen wait=5s want=long hold hold wait=5s"))
		var loss fixed.Value
		r := runWith(t, s, nil, func(w *world) {
			w.price = scale(w.price, -c.gap)
			w.stayDead("720h")
			w.want = core.Flat
			w.pass(time.Minute)
			loss = -w.exchange.books().cash
		})
		if r.failure != nil || loss > 30*fixed.One || loss < 14*fixed.One {
			t.Errorf("%+v: expected a loss of 14 to 30, found %s and %v", c, loss, r.failure)
		}
	}
}
