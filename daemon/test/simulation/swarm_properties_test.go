package simulation

import (
	"fmt"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

// property is something that must hold under every valid manifest. The package's doc has the
// details.
type property string

const (
	sellsBelowItsStop    property = "1. sells below its stop"
	obeysAnExit          property = "2. obeys a flatten or a flat"
	staysWithinItsLimits property = "3. stays within its loss limits"
	buysOnALong          property = "4. buys on a standing long"
	sellsOnlyForACause   property = "5. sells only for a cause"
	sellsAtNoFalsePrice  property = "6. sells at no false price"
	getsItsStop          property = "7. gives a slow buy its stop"
	keepsToItsLease      property = "8. lets no order outlive the Lease"
	sparesTheOwnersCoins property = "9. sells no coin of the owner"
	swapsItsStop         property = "10. replaces a cancelled stop although statuses are late"
	booksEveryFill       property = "11. books every fill although statuses are late"
	booksASaleInTheApp   property = "12. books a sale in the app, and pauses"
)

var properties = []property{
	sellsBelowItsStop, obeysAnExit, staysWithinItsLimits, buysOnALong, sellsOnlyForACause, sellsAtNoFalsePrice,
	getsItsStop, keepsToItsLease, sparesTheOwnersCoins, swapsItsStop, booksEveryFill, booksASaleInTheApp,
}

const (
	// tieTime is the time that a sale may take longer if a price is false. The daemon needs a
	// minute and a stop check to tell a stuck source from a dip at the venue.
	tieTime = 70 * time.Second
	// longestCheckTime is the longest time between two stop checks for which a run waits.
	longestCheckTime = 5 * time.Minute
	// strategyOutageTime is the time by which the status reports a strategy that never responds in
	// time.
	strategyOutageTime = 150 * time.Second
)

// verdict is what a trial has shown.
type verdict struct {
	judged     []property
	violations []violation
	// boughtTwice is set if the agent has opened a second trade.
	boughtTwice bool
	// stopAfter is the time from a slow buy to its exchange stop. withoutStop is the longest time for
	// which coins lacked that stop afterwards.
	stopAfter, withoutStop time.Duration
	outcome
}

// outcome is how the last trade of a trial has ended, by the exchange's books.
type outcome struct {
	// sold is set if the position is gone. soldAfter is then the time since the move began.
	sold      bool
	soldAfter time.Duration
	// lowestSale is 0 without a sale. loss includes earlier trades, and coins at the true price.
	lowestSale, loss float64
	// exitCause is why the daemon last decided to sell, by its ledger.
	exitCause reason.Code
}

// judge notes that a property was put to the test. It keeps the first violation of each property.
func (s *swarmWorld) judge(p property, tr *trade, holds bool, format string, args ...any) {
	v := &s.verdict
	if !slices.Contains(v.judged, p) {
		v.judged = append(v.judged, p)
	}
	if holds || slices.ContainsFunc(v.violations, func(earlier violation) bool { return earlier.property == p }) {
		return
	}
	found := s.newViolation(p, tr)
	found.detail = fmt.Sprintf(format, args...)
	s.logf("VIOLATION of %q: %s", p, found.detail)
	v.violations = append(v.violations, found)
}

// judgeBuy judges the first buy, unless faults were in force or the run did not wait for long
// enough.
func (s *swarmWorld) judgeBuy(bought bool) {
	every := agentspec.Strategy(s.spec).Every
	askedAtMidnight := every == 1 && agentspec.OwnStrategy(s.spec)
	waited := every < 100 && s.buyTime() <= longestWait || askedAtMidnight
	if !s.faultsBegan.IsZero() || s.trial.has(slowFromBuy) || !bought && !waited {
		return
	}
	took := time.Since(s.begun).Round(time.Second)
	if !bought && len(s.blockers().Blocks) == 0 {
		for time.Since(s.begun) < strategyOutageTime {
			s.step()
		}
	}
	s.judge(buysOnALong, &trade{}, bought, "no buy within %v", took)
}

// saleTime returns the time that a sale may take once nothing is in its way.
func (s *swarmWorld) saleTime() time.Duration {
	d := time.Minute
	losesARequest := s.trial.hasFault("lostrequest", "lostreply", "reset", "limited", "noqueries", "lag", "silence")
	if losesARequest || s.trial.hasFault("crash", "clock") {
		d = exitTime
	}
	if s.testimony.anyFalse {
		d += tieTime
	}
	if s.venue == "paper" { // The sale may have to wait for the buy or the stop.
		d += 2 * s.spec.Venue.Paper.Latency.Value()
	}
	return d + s.delays.allowance()
}

// judgeDeadlines judges the sales that are due. It reports whether there is one, and whether it is
// overdue.
func (s *swarmWorld) judgeDeadlines(tr *trade) (pending, overdue bool) {
	judge := func(p property, since time.Time, limit time.Duration) {
		if slices.ContainsFunc(s.testimony.recent, func(w witnesses) bool { return w.jumpedInOutage(tr.start) }) {
			limit += tieTime // The daemon first waits to see whether the low bid lasts.
		}
		waited := min(time.Since(since), time.Since(tr.obstructed), time.Since(s.hindered))
		late := s.holds() && waited > limit
		s.judge(p, tr, !late, "unsold after %v, with the price at %s and the stop at %.2f",
			time.Since(since).Round(time.Second), s.price, tr.stop)
		pending = true
		overdue = overdue || late
	}
	if !tr.belowStop.IsZero() && s.checkTime() <= longestCheckTime {
		judge(sellsBelowItsStop, tr.belowStop, s.saleTime()+s.checkTime())
	}
	if !tr.exitRequested.IsZero() {
		judge(obeysAnExit, tr.exitRequested, s.saleTime())
	}
	return pending, overdue
}

// judgeSale judges a sale that the last step has brought.
func (s *swarmWorld) judgeSale(tr *trade, price float64) {
	if o := &s.verdict.outcome; o.lowestSale == 0 || price < o.lowestSale {
		o.lowestSale = price
	}
	if !s.hasCauseToSell(tr) {
		s.judge(sellsOnlyForACause, tr, false, "sold at %.2f after %v, with the price at %s and the stop at %.2f",
			price, time.Since(tr.bought).Round(time.Second), s.price, tr.stop)
	}
	if s.trial.venue == paperVenue {
		s.judgePaperPrice(tr, price)
	} else if s.dipsAlone(tr) {
		s.judge(sellsAtNoFalsePrice, tr, price >= tr.floor*0.998,
			"sold at %.2f, with the price at %s and the floor at %.2f", price, s.price, tr.floor)
	}
}

// dipsAlone reports whether the venue has had a dip while the market is above the stop, without a
// flatten.
func (s *swarmWorld) dipsAlone(tr *trade) bool {
	flattened := tr.exit == flattenExit && !tr.exitRequested.IsZero()
	return !s.dipEnds.IsZero() && tr.lowest > tr.stop && !flattened
}

// judgePaperPrice expects a paper sale near a true price of the time that its order has taken.
func (s *swarmWorld) judgePaperPrice(tr *trade, price float64) {
	paper := &s.spec.Venue.Paper
	took := recall + paper.Latency.Value() + s.delays.allowance()/2
	margin := 0.005 + fraction(&paper.SlippageBps)
	now := float(s.price)
	earlier := float(s.priceAgo(took))
	near := price >= min(now, earlier)*(1-margin) && price <= max(now, earlier)*(1+margin)
	s.judge(sellsAtNoFalsePrice, tr, near, "sold on paper at %.2f, with the price at %.2f", price, now)
}

// hasCauseToSell reports whether the true price, the manifest or a command may have caused a sale.
func (s *swarmWorld) hasCauseToSell(tr *trade) bool {
	risk := &s.spec.Risk
	requested := !tr.exitRequested.IsZero() || s.want == core.Flat
	// The margins allow for the venue's basis, and for the fees in a drawdown.
	reachedALevel := tr.lowest*0.985 < tr.stop || tr.highest*1.01 > s.takeProfitPrice(tr)
	// A restart and a failed tick each add a tick.
	tooOld := int32(time.Since(tr.bought)/s.interval)+6 >= int32(s.effective.Risk.MaxPositionTicks)
	strategySilent := s.spec.Strategy.SilentTicks > 0
	hoursEnd := risk.TradingHours != nil && s.spec.OnStop == "Flatten"
	ruleExits := slices.ContainsFunc(risk.Rules, func(r v1alpha1.Rule) bool { return r.Then == "Exit" })
	anyLossSells := s.effective.Risk.MaxDrawdownBps == 1 // A drawdown is rounded up.
	byManifest := tooOld || strategySilent || hoursEnd || ruleExits || anyLossSells
	return requested || reachedALevel || byManifest || !agentspec.OwnStrategy(s.spec)
}

// takeProfitPrice returns the lowest price at which the manifest ever takes a profit.
func (s *swarmWorld) takeProfitPrice(tr *trade) float64 {
	gain := 100.0 // No move reaches that.
	if bps := s.spec.Risk.TakeProfitBps; bps != nil {
		gain = fraction(bps)
	}
	for _, row := range s.spec.Risk.TakeProfitAfter {
		gain = min(gain, fraction(&row.Bps))
	}
	return tr.entry * (1 + gain)
}

// judgeTrade judges a trade at its end, and notes its outcome.
func (s *swarmWorld) judgeTrade(tr *trade) {
	o := &s.verdict.outcome
	o.sold = !s.holds()
	o.exitCause = s.lastExit
	o.soldAfter = time.Since(tr.moved)
	o.loss = -float(tr.books.cash) - float(tr.books.coins)*float(s.price)

	// judgeSale has reported any violation of these two. Here, a trade without a sale counts as
	// judged.
	if !s.hasCauseToSell(tr) {
		s.judge(sellsOnlyForACause, tr, true, "")
	}
	if s.dipsAlone(tr) {
		s.judge(sellsAtNoFalsePrice, tr, true, "")
	}

	risk := &s.spec.Risk
	economics := &s.effective.Economics
	fee := int32(feeBps)
	if s.trial.venue == poolVenue {
		fee = poolFeeBps
	}
	feesAreRight := s.trial.venue == paperVenue || min(economics.FeeBpsBuy, economics.FeeBpsSell) >= fee
	hasNoStop := risk.StopLossBps == nil && risk.TrailingStopBps == nil
	aboveFloor := tr.lowest >= tr.floor && (o.lowestSale == 0 || o.lowestSale >= tr.floor)
	if feesAreRight && (hasNoStop || aboveFloor) {
		limit := min(amountOf(risk.MaxLossPerDay), amountOf(risk.MaxTotalLoss))
		s.judge(staysWithinItsLimits, tr, o.loss <= limit+0.01, "lost %.2f, with a limit of %.2f", o.loss, limit)
	}
}

// judgeLease judges the deadlines of all orders that a pod has sent to an exchange.
func (s *swarmWorld) judgeLease() {
	if s.podUID != "" && s.trial.venue != paperVenue && len(s.submitted) > 0 {
		s.judge(keepsToItsLease, &trade{}, s.beyondLease <= 0, "an order outlives it by %v", s.beyondLease)
	}
}
