package simulation

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
)

const (
	// longestWait is how long a run waits for a buy, or for a sale that is due.
	longestWait = 15 * time.Minute
	// exitDelay is the time from the beginning of a move to the trial's exit.
	exitDelay = 5 * time.Second
)

// levels are the prices of a position when its move begins.
type levels struct{ start, stop, floor float64 }

// reachable returns target. If no stop is within reach, it returns the share fallback of the start.
func (l levels) reachable(target, fallback float64) float64 {
	if target < l.start/4 {
		return l.start * fallback
	}
	return target
}

// glide returns the price on a straight line from one price to another.
func glide(from, to float64, elapsed, length time.Duration) float64 {
	return from + (to-from)*min(elapsed.Seconds()/length.Seconds(), 1)
}

// moves has what the true price can do. Each returns the price at some time after its beginning.
var moves = map[string]func(l levels, elapsed time.Duration) float64{
	"stay": func(l levels, _ time.Duration) float64 { return l.start },
	"soar": func(l levels, _ time.Duration) float64 { return l.start * 1.25 },
	// A sag ends between the stop and the floor. A slide, a gap and a crash end below the floor.
	"sag": func(l levels, elapsed time.Duration) float64 {
		return glide(l.start, l.reachable((l.stop+l.floor)/2, 0.9), elapsed, 30*time.Second)
	},
	"slide": func(l levels, elapsed time.Duration) float64 {
		return glide(l.start, l.reachable(l.floor*0.92, 0.8), elapsed, 30*time.Second)
	},
	"gap":   func(l levels, _ time.Duration) float64 { return l.reachable(l.floor*0.96, 0.9) },
	"crash": func(l levels, _ time.Duration) float64 { return l.reachable(min(l.start*0.75, l.floor*0.96), 0.3) },
	// Only trials with a delay have a steep fall, of 0.25 % a second.
	"steep": func(l levels, elapsed time.Duration) float64 {
		return l.start * math.Pow(0.9975, min(elapsed.Seconds(), 120))
	},
	// Only the fixed cases have these two.
	"drop": func(l levels, _ time.Duration) float64 { return l.start * 0.9 },
	"plunge": func(l levels, elapsed time.Duration) float64 {
		return glide(l.start*0.94, l.start*0.75, elapsed, 10*time.Minute)
	},
}

// trade is what a run remembers of one position.
type trade struct {
	levels
	entry  float64
	bought time.Time
	// moved is when the move began. belowStop is since when the price has been below the stop, and
	// exitRequested since when the daemon has had a flatten or a flat. Both are zero before.
	moved, belowStop, exitRequested time.Time
	exit                            string
	// obstructed is when the daemon last had no way to sell more.
	obstructed time.Time
	// lowest and highest are the extremes of the true price, and lowestBid is that of the venue's
	// book.
	lowest, highest, lowestBid float64
	// books are the exchange's as of the last step. hadStop is set once they have had an open order.
	books   books
	hadStop bool
}

// play runs the trial: a buy, perhaps a sale and another buy, and then the faults and the move.
func (s *swarmWorld) play() {
	if s.trial.has(earlyFaults) {
		s.beginFaults()
	}
	bought := s.awaitBuy(0)
	s.judgeBuy(bought)
	if !bought || !s.holds() {
		return
	}
	if s.trial.has(secondTrade) && agentspec.OwnStrategy(s.spec) && !s.tradeAgain() {
		return
	}
	tr := s.newTrade()
	s.awaitStop(tr)
	s.awaitStopOfLateBuy(tr)
	s.beginLateResponses()
	if s.trial.has(afterRise) {
		s.rise(tr)
	}
	s.beginFaults()
	if f, found := s.trial.fault(appSaleFault); found {
		s.sellInApp(tr, f)
		return
	}
	if s.trial.has(afterGrace) {
		s.outlastGrace(tr)
	}
	s.follow(tr, s.trial.move, s.trial.exit)
}

// tradeAgain sells the position on the strategy's flat, and reports whether the agent then buys
// another.
func (s *swarmWorld) tradeAgain() bool {
	s.follow(s.newTrade(), "stay", flatExit)
	if s.holds() {
		return false
	}
	s.want = core.Long
	s.verdict.boughtTwice = s.awaitBuy(time.Duration(s.effective.Risk.CooldownTicks) * s.interval)
	return s.verdict.boughtTwice && s.holds()
}

// stepTime returns the time between two looks at the world: a second, or less for short ticks.
func (s *swarmWorld) stepTime() time.Duration {
	return min(time.Second, max(s.interval, 250*time.Millisecond))
}

func (s *swarmWorld) step() {
	s.publish()
	s.hearWitnesses()
	s.sleep(s.stepTime())
	b := s.exchange.books()
	s.stopGap.note(s.holds(), b)
	if s.trial.has(ownersCoins) {
		s.judge(sparesTheOwnersCoins, &trade{}, b.coins >= 0, "sold %s of them", -b.coins)
	}
	s.noteLease()
	s.approveIfAsked()
	s.pushProposal()
}

// holds reports whether the account has more coins than a venue may refuse to sell.
func (s *swarmWorld) holds() bool {
	coins := float(s.exchange.books().coins)
	if s.trial.venue == paperVenue {
		return coins > 0
	}
	return coins > 0.005 && coins*float(s.price) > 11
}

// buyTime returns the time in which a standing long must buy.
func (s *swarmWorld) buyTime() time.Duration {
	every := min(agentspec.Strategy(s.spec).Every, 100)
	if s.interval < time.Minute {
		return max(time.Duration(every+4)*s.interval, 20*time.Second) + s.delays.allowance()
	}
	// A run begins three minutes before midnight, when candles of every length close.
	return time.Duration(every+1)*s.interval + 4*time.Minute
}

// awaitBuy reports whether the agent buys in time, after a cooldown.
func (s *swarmWorld) awaitBuy(cooldown time.Duration) bool {
	before := len(s.exchange.books().orders)
	bought := func() bool {
		return slices.ContainsFunc(s.exchange.books().orders[before:], func(o order) bool {
			return o.side == core.Buy && o.total.Qty > 0
		})
	}
	// A long cooldown is not waited for, because each tick costs CPU time.
	end := time.Now().Add(min(s.buyTime()+min(cooldown, 30*s.interval), longestWait))
	for time.Now().Before(end) && !bought() {
		s.step()
	}
	return bought()
}

// newTrade begins to follow the position that was just bought.
func (s *swarmWorld) newTrade() *trade {
	s.want = core.Keep
	s.verdict.outcome = outcome{}
	price := float(s.price)
	tr := &trade{bought: time.Now(), books: s.copyOfBooks(), lowest: price, highest: price, lowestBid: price}
	tr.entry = float(tr.books.entry())
	tr.levels = s.levels(tr, 0)
	// The daemon gets time to place its exchange stop, unless the built-in signal could sell
	// meanwhile.
	for agentspec.OwnStrategy(s.spec) && time.Since(tr.bought) < 3*time.Second {
		s.stepWith(tr)
	}
	return tr
}

// awaitStop judges whether a slow buy gets its exchange stop.
func (s *swarmWorld) awaitStop(tr *trade) {
	if s.trial.has(slowFromBuy) && s.stopIsDue(tr) {
		s.judgeFirstStop(tr, protectTime+s.delays.allowance()/2)
	}
}

// stopIsDue reports whether the position must get an exchange stop. Both exchanges accept a stop that is
// near the price, and is for more than a few dollars.
func (s *swarmWorld) stopIsDue(tr *trade) bool {
	wanted := s.process != nil && s.process.config.Params.StopStepBps > 0
	return wanted && tr.stop > 0.85*tr.entry && tr.floor*float(tr.books.coins) > 20
}

// judgeFirstStop waits for the exchange stop, which must rest within limit of the buy.
func (s *swarmWorld) judgeFirstStop(tr *trade, limit time.Duration) {
	settled := func() bool { return !s.holds() || len(s.exchange.books().open()) > 0 }
	for !settled() && time.Since(tr.bought) < limit {
		s.stepWith(tr)
	}
	s.verdict.stopAfter = time.Since(tr.bought)
	s.judge(getsItsStop, tr, settled(), "no stop %v after the buy", s.verdict.stopAfter.Round(time.Second))
}

// rise raises the price until a tick has seen it, and the exchange stop has had time to follow.
func (s *swarmWorld) rise(tr *trade) {
	s.price = scale(s.price, 250)
	for rose := time.Now(); time.Since(rose) < s.interval+min(40*time.Second, 40*s.interval) && s.holds(); {
		s.stepWith(tr)
	}
	if s.holds() {
		tr.levels = s.levels(tr, float(s.price)*0.999)
	}
}

// levels computes the stop and the floor from the manifest and the exchange's books, and not with
// the daemon's code. high is the highest price that a tick has surely seen, or 0.
func (s *swarmWorld) levels(tr *trade, high float64) levels {
	risk := &s.spec.Risk
	capital := amountOf(s.effective.Economics.Capital)
	cash := capital + float(tr.books.cash)
	coins := float(tr.books.coins)
	peak := max(capital, cash+coins*high)
	stop := max((peak*(1-fraction(&s.effective.Risk.MaxDrawdownBps))-cash)/coins, 0)
	if risk.StopLossBps != nil {
		stop = max(stop, tr.entry*(1-fraction(risk.StopLossBps)))
	}
	high = max(high, tr.entry)
	if risk.TrailingStopBps != nil && high >= tr.entry*(1+fraction(risk.TrailingStartBps)) {
		stop = max(stop, high*(1-fraction(risk.TrailingStopBps)))
	}
	return levels{start: float(s.price), stop: stop, floor: stop * (1 - fraction(risk.EmergencySlippageBps))}
}

func amountOf(d v1alpha1.Decimal) float64 { return float(fixed.MustParse(string(d))) }

// fraction returns basis points as a fraction of 1. A field that is not set gives 0.
func fraction(bps *int32) float64 {
	if bps == nil {
		return 0
	}
	return float64(*bps) / 10_000
}

// checkTime returns the longest time between two checks of the stops.
func (s *swarmWorld) checkTime() time.Duration {
	return min(cmp.Or(s.spec.Risk.StopCheckInterval.Value(), s.interval), s.interval)
}

// follow moves the price and requests the exit, until the position is sold or has been watched for
// long enough.
func (s *swarmWorld) follow(tr *trade, move, exit string) {
	s.logf("THE MOVE %s BEGINS: %+v", move, tr.levels)
	tr.moved = time.Now()
	tr.exit = exit
	watchTime := min(2*time.Minute+min(s.checkTime(), time.Minute), 160*s.interval)
	if exit == flatExit { // The strategy is asked only at some ticks.
		watchTime = max(watchTime, min(s.buyTime(), 6*time.Minute))
	}
	for s.holds() {
		elapsed := time.Since(tr.moved)
		s.price = fixed.Value(math.Round(moves[move](tr.levels, elapsed)*100)) * cent
		if elapsed >= exitDelay && tr.exitRequested.IsZero() && s.requestExit(exit) {
			tr.exitRequested = time.Now()
		}
		s.stepWith(tr)
		pending, overdue := s.judgeDeadlines(tr)
		if overdue || !pending && elapsed > watchTime || elapsed > longestWait {
			break
		}
	}
	s.judgeTrade(tr)
}

// requestExit requests an exit, and reports whether the daemon has the request.
func (s *swarmWorld) requestExit(exit string) bool {
	switch {
	case exit == noExit:
		return false
	case exit == flatExit:
		s.want = core.Flat
		return s.answered == core.Flat && s.flatCanArrive()
	case s.trial.has(underPolicy):
		s.cluster.setSwitch("Flatten")
	default:
		s.request(command.Request{Control: controlcmd.Flatten})
	}
	return true
}

// flatCanArrive reports whether the daemon waits long enough for the strategy's response.
func (s *swarmWorld) flatCanArrive() bool {
	timeout := s.spec.Strategy.Timeout.Value()
	return timeout == 0 || timeout > 10*time.Millisecond
}

// stepWith lets a step pass, and notes what has happened to the trade.
func (s *swarmWorld) stepWith(tr *trade) {
	s.step()
	price := float(s.price)
	tr.lowest = min(tr.lowest, price)
	tr.highest = max(tr.highest, price)
	tr.lowestBid = min(tr.lowestBid, float(s.bid))
	// The margin allows for sources that differ, and for rounding.
	if max(price, float(s.bid)) >= tr.stop*0.998 {
		tr.belowStop = time.Time{}
	} else if tr.belowStop.IsZero() {
		tr.belowStop = time.Now()
	}
	if s.dips() || s.process == nil || slices.ContainsFunc([]condition{outage, noQueries, closed}, s.during) {
		tr.obstructed = time.Now()
	}
	now := s.copyOfBooks()
	if price, sold := salePrice(tr.books, now); sold {
		tr.obstructed = time.Now() // A thin book takes one order after another.
		s.judgeSale(tr, price)
	}
	tr.books = now
	tr.hadStop = tr.hadStop || len(now.open()) > 0
}

// copyOfBooks returns the exchange's books as they are now. The paper venue changes its own in
// place.
func (s *swarmWorld) copyOfBooks() books {
	b := s.exchange.books()
	b.orders = slices.Clone(b.orders)
	return b
}

// salePrice returns the average price of the sales between two states of the books.
func salePrice(before, after books) (price float64, sold bool) {
	total := func(b books) (qty, cost fixed.Value) {
		for _, o := range b.orders {
			if o.side == core.Sell {
				qty += o.total.Qty
				cost += o.cost
			}
		}
		return qty, cost
	}
	qtyBefore, costBefore := total(before)
	qty, cost := total(after)
	if qty == qtyBefore {
		return 0, false
	}
	return float(cost-costBefore) / float(qty-qtyBefore), true
}
