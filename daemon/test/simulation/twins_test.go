package simulation

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/notify"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

var traceFlag = flag.Bool("trace", false, "trace twins that meet events, signal runs, the sweep and the swarm")

// traceOutput returns nil without -trace.
func traceOutput() io.Writer {
	if *traceFlag {
		return os.Stdout
	}
	return nil
}

// The fixed twin runs are those of the seeds below shortTwins, and of every third below longTwins.
const (
	shortTwins = 2
	longTwins  = 32
)

// harm is a kind of cost that an ordinary day must not have.
type harm string

const (
	needlessOrders harm = "needless orders"
	missedOrders   harm = "missed orders"
	manualSteps    harm = "manual steps"
	falseStatuses  harm = "false statuses"
	extraMessages  harm = "extra messages"
	longStopGaps   harm = "long times without a stop"
	otherTrades    harm = "trades of another size or price"
	wrongBooks     harm = "books that differ from the exchange's"
	ownCoinsSold   harm = "sales of the owner's coins that no limitation names"
)

type finding struct {
	harm harm
	text string
}

func (w *twin) find(h harm, at time.Duration, format string, args ...any) {
	w.mu.Lock()
	defer w.mu.Unlock()
	when := fmt.Sprint("at ", at)
	if spells := w.incidentAt(at).spells; spells != nil {
		when += fmt.Sprint(", after ", spells)
	}
	w.findings = append(w.findings, finding{h, when + ": " + fmt.Sprintf(format, args...)})
}

// twinTrade is a fill in the exchange's books.
type twinTrade struct {
	at         time.Duration
	side       core.Side
	qty, price fixed.Value
	manual     bool
	// left is what the agent has afterwards.
	left fixed.Value
}

func (t twinTrade) String() string {
	return fmt.Sprintf("%s %s for %s at %v", t.side, t.qty, t.price, t.at)
}

// book adds the exchange's new fills to the trades.
func (w *twin) book() {
	for i, market := range w.markets {
		for _, o := range market.books().orders {
			if qty := o.total.Qty - w.booked[o.id]; qty > 0 {
				w.booked[o.id] = o.total.Qty
				w.addTrade(i, twinTrade{at: dayTime(), side: o.side, qty: qty, price: o.price()})
			}
		}
	}
}

func (w *twin) addTrade(market int, t twinTrade) {
	t.left = w.markets[market].agents()
	if t.left < 0 {
		w.find(ownCoinsSold, t.at, "%s of %v", -t.left, t)
	}
	if w.parts && t.side == core.Sell && !t.manual && t.left >= smallestPosition {
		t.side = partialExitSide
	}
	if t.side == core.Buy && w.lastTrade(market).left > 0 {
		w.joins++
	}
	w.trades[market] = append(w.trades[market], t)
}

func (w *twin) lastTrade(market int) twinTrade {
	if n := len(w.trades[market]); n > 0 {
		return w.trades[market][n-1]
	}
	return twinTrade{at: dayBegins}
}

func (w *twin) holds(market int) bool { return w.lastTrade(market).left >= smallestPosition }

// inspect looks at the status and the heartbeat, as the owner would. It counts once for the portfolio.
func (w *twin) inspect() {
	w.book()
	w.inspectSwap()
	var wrong []string
	if silence := time.Since(time.Unix(0, w.beat.Load())); silence > recoveryTime {
		wrong = append(wrong, "no heartbeat")
	}
	for i, coin := range w.coins() {
		var s report.Status
		body, err := w.call(http.MethodGet, statusAddress+"/"+strings.ToLower(coin)+"/statusz", "")
		if err != nil || json.Unmarshal(body, &s) != nil || s.Report == nil {
			wrong = append(wrong, fmt.Sprintf("%s has no report: %v %v", coin, s.NotReady, err))
			continue
		}
		if r := s.Report; r.Phase == v1alpha1.PhaseHalted || r.Quarantine.Release == v1alpha1.ReleaseManual {
			w.find(manualSteps, dayTime(), "%s waits for a command: %s%s", coin, r.Reason, r.Quarantine.Reason)
		}
		if s.Report.HasBlock(orderUnrecorded) {
			w.find(manualSteps, dayTime(), "%s has paused itself: %v", coin, s.Report.Blocks)
		}
		if !w.isTrading(i) {
			w.inspectBooks(w.markets[i], s.Report.Position.RealizedPnL)
			wrong = append(wrong, w.wrongMoney(i, &s)...)
		}
		for _, complaint := range w.complaints(i, &s) {
			if w.mayAwaitSharedKey(i) {
				w.inspectAgain = dayTime().Truncate(time.Second) + sharedKeyDelay
				break
			}
			wrong = append(wrong, coin+" "+complaint)
		}
	}
	if wrong != nil {
		w.find(falseStatuses, dayTime(), "%s", strings.Join(wrong, "; "))
	}
}

// sharedKeyDelay is how much longer than recoveryTime a flat agent may need on a shared Kraken key.
// The agents share its rate limit, and after an event their exits come first.
const sharedKeyDelay = 30 * time.Second

func (s setUp) sharesKrakenKey() bool { return s.venue == "kraken" && len(s.coins()) > 1 }

// mayAwaitSharedKey reports whether a market is flat, and still within its sharedKeyDelay.
func (w *twin) mayAwaitSharedKey(market int) bool {
	i := w.incidentAt(dayTime())
	recovers := i.events > 0 && dayTime() < i.to+recoveryTime+sharedKeyDelay
	return recovers && w.sharesKrakenKey() && !w.holds(market)
}

// complaints returns what a market's status shows, although nothing is wrong.
func (w *twin) complaints(market int, s *report.Status) (all []string) {
	note := func(wrong bool, format string, args ...any) {
		if wrong {
			all = append(all, fmt.Sprintf(format, args...))
		}
	}
	r := s.Report
	note(!s.Ready(), "is not ready: %v", s.NotReady)
	note(!r.Healthy, "is not healthy: %v", r.Anomaly)
	note(!r.OracleFresh, "has no prices")
	note(r.Sources.Faults != "", "says that %s", r.Sources.Faults)
	note(r.NoSignals() != nil, "has no strategy")
	note(r.Quarantine.Active, "is in quarantine for %s", r.Quarantine.Reason)
	if w.isTrading(market) {
		return all
	}
	for _, b := range r.Blocks {
		note(b.Kind != v1alpha1.BlockTrade && !w.followsFromALoss(b.Code, dayTime()), "is blocked by %s", b.Code)
	}
	held := w.holds(market)
	note(r.Position.ExitPending, "is selling")
	note(held != (r.Position.Cost != ""), "shows a position of %s after %v", r.Position.Quantity, w.lastTrade(market))
	if w.venue == chainVenue {
		return all
	}
	note(held != (len(w.markets[market].books().open()) == 1), "lacks its stop at the exchange, or has left an order")
	note(held && !r.ExchangeStop.Working(), "shows no working stop")
	return all
}

// isTrading reports whether a trade may be under way.
func (w *twin) isTrading(market int) bool {
	story := w.storyAt(market, dayTime())
	changes := []time.Duration{story.entry, story.exit}
	if w.parts {
		changes = append(changes, story.part())
	}
	if last := w.lastTrade(market); w.blockTime > 0 && last.qty > 0 { // It needs its confirmations.
		changes = append(changes, last.at)
	}
	return slices.ContainsFunc(changes, func(changed time.Duration) bool {
		return changed <= dayTime() && dayTime() < changed+30*time.Second+12*w.blockTime
	})
}

// followsFromALoss reports whether a code is that of the daily loss limit, after a fall of the price.
func (w *twin) followsFromALoss(code string, at time.Duration) bool {
	for market := range w.markets {
		if s := w.storyAt(market, at); s.fallBps > 0 && at >= s.exit {
			return strings.Contains(code, "DailyLoss")
		}
	}
	return false
}

// judgeMessages allows one problem and one all-clear for each event. An all-clear counts for the event
// of its problem, because that of a recurring problem is sent late.
func (w *twin) judgeMessages() {
	type key struct {
		incident time.Duration
		allClear bool
		// seller is the agent whose sale the event holds up. The owner must hear of that too.
		seller string
	}
	sent := map[key][]string{}
	announced := map[string]time.Duration{}
	for _, n := range w.messages {
		at := n.Time.Sub(firstClose)
		isProblem := n.Event == notify.Problem || n.Event == notify.Halted
		if !isProblem && n.Event != notify.Resolved || w.followsFromALoss(n.Reason, at) {
			continue
		}
		if n.Reason == "Hung" && slices.ContainsFunc(w.incidentAt(at).spells, func(s spell) bool {
			return s.disruption == asleep && s.from <= at && at <= s.to
		}) {
			continue // on a real machine, the watchdog sleeps too
		}
		subject := n.Agent + " " + n.Reason
		if isProblem {
			announced[subject] = at
		} else if begun, ok := announced[subject]; ok {
			at = begun
			delete(announced, subject)
		}
		i := w.incidentAt(at)
		k := key{incident: i.from, allClear: !isProblem}
		if n.Reason == "ExitPending" && w.saleIsDue(slices.Index(w.coins(), strings.ToUpper(n.Agent)), at) {
			k.seller = n.Agent
		}
		if n.Reason == manualSale { // The owner must resume the agent.
			k.seller = n.Agent + " " + manualSale
		}
		if n.Reason == "HaltOrdered" { // each agent confirms the command
			k.seller = n.Agent
		}
		cancelled := slices.ContainsFunc(w.acts, func(a act) bool { return a.deed == cancelStop && a.at <= at })
		if n.Reason == "NoExchangeStop" && cancelled {
			k.seller = n.Agent // no outage hides that a cancelled stop can't be replaced
		}
		sent[k] = append(sent[k], subject)
		if len(sent[k]) > i.events {
			w.find(extraMessages, at, "%s: %q", n.Event, sent[k])
		}
	}
}

// saleIsDue reports whether a market's story has ended by a time, and its position was not sold before
// the event. During that, the daemon can't know whether the exchange stop has filled.
func (w *twin) saleIsDue(market int, at time.Duration) bool {
	return at >= w.storyAt(market, at).exit && (w.holds(market) || w.incidentAt(at).from <= w.lastTrade(market).at)
}

// deadline returns by when the twin with events must have made a trade of the other one.
func (d *day) deadline(t twinTrade) time.Duration {
	const tradeTime = 15 * time.Second // a stop check and an order
	due := t.at
	for _, i := range d.incidents {
		if i.from > due+tradeTime || i.to+recoveryTime < due {
			continue
		}
		if first := i.spells[0]; first.disruption == strategyAway && !d.pushed() {
			// A swap has the time of its block, so its request may have been sent a block earlier.
			due = repeatAfter(due, first.to+d.blockTime)
		}
		due = max(due, i.to)
		// After a later start, a long counts for a tenth of a candle: see docs/reference/protocol.md.
		closed := due.Truncate(time.Hour)
		if t.side == core.Buy && !d.pushed() && i.restarts() && due-closed > d.candle()/10 {
			due = closed + time.Hour
		}
	}
	if t.side == core.Buy && due > t.at && d.sharesKrakenKey() {
		due += sharedKeyDelay
	}
	return due + recoveryTime + 2*d.blockTime + 2*time.Second // the books are read that often
}

// repeatAfter returns when a request that was first sent at about the time sent reaches a strategy
// that is back at the time recovered.
func repeatAfter(sent, recovered time.Duration) time.Duration {
	for pause := firstRepeat; sent-tickTime < recovered; pause = nextRepeat(pause) {
		sent += pause
	}
	return sent
}

// judgeTrades compares the trades of a market with those of the twin that was left alone. It reports
// whether they had to be identical, because no event has put one off until the price has changed,
// and the owner has sold none of the position.
func (w *twin) judgeTrades(market int, alone []twinTrade) (identical bool) {
	identical = true
	for _, s := range w.storiesOf(market) {
		identical = w.judgeStory(market, s, alone, identical)
	}
	return identical
}

// judgeStory is judgeTrades for one story. identical is the result of the earlier ones.
func (w *twin) judgeStory(market int, story story, alone []twinTrade, identical bool) bool {
	within := func(all []twinTrade) []twinTrade {
		return slices.DeleteFunc(slices.Clone(all), func(t twinTrade) bool { return w.storyAt(market, t.at) != story })
	}
	var manual, held bool
	causes := map[core.Side]time.Duration{core.Buy: story.entry, partialExitSide: story.part(), core.Sell: story.exit}
	made := map[core.Side]twinTrade{}
	for _, t := range within(w.trades[market]) {
		held = t.left >= smallestPosition
		if t.manual {
			manual = true
			continue
		}
		_, again := made[t.side]
		if again || t.at < causes[t.side] || t.side == core.Buy && t.at > story.exit+2*time.Second {
			w.find(needlessOrders, t.at, "%s: %v", w.coins()[market], t)
			continue
		}
		made[t.side] = t
	}
	for _, want := range within(alone) {
		if manual && want.side != core.Buy {
			identical = false
		}
		deadline := w.deadline(want)
		identical = identical && w.price(market, deadline) == w.price(market, want.at)
		got, ok := made[want.side]
		switch {
		case !ok && want.side == core.Sell && !held: // the owner has sold, or the harm is counted already
		case !ok && want.side == partialExitSide && (manual || deadline >= story.exit || made[core.Buy].at >= want.at):
			identical = false // the owner has sold instead, the exit came first, or nothing was held yet
		case !ok || got.at > deadline:
			w.find(missedOrders, deadline, "%s: expected %v, found %v", w.coins()[market], want, w.trades[market])
		case identical && (!isNear(want.qty, got.qty, w.markets[market].step) || !isNear(want.price, got.price, 0)):
			w.find(otherTrades, got.at, "%s: expected %v, found %v", w.coins()[market], want, got)
		}
	}
	return identical
}

// isNear allows 5 basis points and a step, because the median moves when a source is missing.
func isNear(a, b, step fixed.Value) bool { return distance(a, b) <= a/2000+step }

// leftAlone has the trades of each twin without events, which many seeds share.
var leftAlone = map[setUp][][]twinTrade{}

func tradesAlone(t *testing.T, s setUp) [][]twinTrade {
	if leftAlone[s] == nil {
		w := runTwin(t, day{setUp: s}, nil)
		w.judgeMessages()
		for market, trades := range w.trades {
			w.judgeTrades(market, nil)
			whole := slices.DeleteFunc(slices.Clone(trades), func(t twinTrade) bool {
				return t.side == partialExitSide
			})
			if len(whole) != 2*len(s.storiesOf(market)) || w.findings != nil {
				t.Fatalf("%+v without events: expected a buy and a sale, found %v and %v", s, trades, w.findings)
			}
		}
		leftAlone[s] = w.trades
	}
	return leftAlone[s]
}

// compareTwins returns the judged twin of a day, and whether both twins had to trade identically.
func compareTwins(t *testing.T, d day) (_ *twin, identical bool) {
	w := runTwin(t, d, traceOutput())
	identical = true
	for market, alone := range tradesAlone(t, d.setUp) {
		identical = w.judgeTrades(market, alone) && identical
	}
	w.judgeMessages()
	return w, identical
}

// TestTwins checks that another program, or another market's agent, causes no order and no pause.
func TestTwins(t *testing.T) {
	from, to := seedRange(t, shortTwins)
	if *seedsFlag == "" { // A day takes several seconds, so make test-long has the second one.
		to--
	}
	runTwins(t, from, to, 1)
}

func TestTwinsOfTheSecondSeedLong(t *testing.T) {
	tier.Long(t)
	runTwins(t, shortTwins-1, shortTwins, 1)
}

func TestTwinsWithMoreSeedsLong(t *testing.T) {
	tier.Long(t)
	if *seedsFlag != "" {
		t.Skip("-seeds replaces the fixed seeds")
	}
	const step = 3
	from, to := tier.Quarter[uint64](t, 0, (longTwins-shortTwins)/step)
	runTwins(t, shortTwins+from*step, shortTwins+to*step, step)
}

// ordinaryDay returns a day on Binance with a buy at the first close, and one event.
func ordinaryDay(spells ...spell) day {
	i := incident{from: spells[0].from, events: 1}
	for _, s := range spells {
		i.add(s.disruption, s.from, s.to)
	}
	return day{setUp: setUp{venue: "binance", file: "one"}, incidents: []incident{i}}
}

// TestTwinRegressions runs only until the event is over. The position must have been bought by then.
func TestTwinRegressions(t *testing.T) {
	const s = time.Second
	for _, spells := range [][]spell{
		{{maintenance, 0, 60 * s}},
		{{powerCut, 60 * s, 70 * s}, {offline, 70 * s, 95 * s}},
		{{restart, 60 * s, 70 * s}, {sourceDown, 60 * s, 90 * s}},
		{{strategyAway, 0, 45 * s}},
		{{restart, 60 * s, 150 * s}, {clockBehind, 150 * s, 160 * s}},
	} {
		w := runTwin(t, ordinaryDay(spells...), nil)
		w.judgeMessages()
		if len(w.trades[0]) != 1 || w.findings != nil {
			t.Errorf("%v: expected one buy and no harm, found %v and %v", spells, w.trades, w.findings)
		}
	}
}

func TestExitThatWaitsForTheVenueIsNoStall(t *testing.T) {
	s := must(parse("kraken 5s stop: hold wait=5s outage=1m want=flat wait=55s"))
	var q core.Quarantine
	if f := runWith(t, s, nil, func(w *world) { q = w.quarantine }).failure; f != nil || q.Active {
		t.Errorf("expected no quarantine, found %+v and %v", q, f)
	}
}

func TestEditOfTheCooldownAfterASaleNeedsNoCommand(t *testing.T) {
	s := must(parse("binance 1m: hold want=flat"))
	r := runWith(t, s, nil, func(w *world) {
		w.await(2*w.interval, func() bool { return !w.holding() })
		w.manifest = append(w.manifest, "risk: {cooldownTicks: 3}")
		w.stop()
		w.pass(10 * time.Second)
	})
	if r.failure != nil {
		t.Error(r.failure)
	}
}

func TestWrongClockSendsOneMessageForThePortfolio(t *testing.T) {
	d := ordinaryDay(spell{powerCut, -7 * time.Minute, -4 * time.Minute},
		spell{clockBehind, -4 * time.Minute, -3 * time.Minute})
	d.file = "two"
	w := runTwin(t, d, nil)
	w.judgeMessages()
	if w.findings != nil {
		t.Errorf("expected no harm, found %v", w.findings)
	}
}

func TestHeartbeatIsNotLostInASilentConnection(t *testing.T) {
	r := runWith(t, must(parse("binance 1h notify: hold wait=10s silence")), nil, func(w *world) {
		before := w.owner.heartbeats
		w.pass(35 * time.Second)
		w.fail("keeps beating", expect(w.owner.heartbeats > before, "expected a heartbeat, found none"))
	})
	if r.failure != nil {
		t.Error(r.failure)
	}
}

func runTwins(t *testing.T, from, to, step uint64) {
	counts := map[harm]int{}
	swaps := swapTally{}
	acts := actTally{}
	var seeds, events, alike, failed, flatChecks, markChecks, joins, parts int
	for seed := from; seed < to; seed += step {
		seeds++
		d := drawDay(seed)
		d.parts = seed%partsEvery == 3 || *partsFlag
		events += d.events()
		w, identical := compareTwins(t, d)
		swaps.add(w)
		acts.add(w)
		flatChecks += w.flatChecks
		markChecks += w.markChecks
		joins += w.joins
		for _, trade := range slices.Concat(w.trades...) {
			if trade.side == partialExitSide {
				parts++
			}
		}
		if identical {
			alike++
		}
		for _, f := range w.findings {
			counts[f.harm]++
			t.Errorf("seed %d %v: %s: %s", seed, d.setUp, f.harm, f.text)
		}
		if w.findings != nil {
			failed++
			t.Logf("go test ./daemon/test/simulation -run 'Twins$' -args -trace -seeds %d-%d", seed, seed+1)
		}
	}
	t.Logf("%d seeds with %d events, %d fail; in %d both twins must trade identically", seeds, events, failed, alike)
	for _, name := range slices.Sorted(maps.Keys(swaps)) {
		row := swaps[name]
		t.Logf("%s: met %d of %d times; at most %v without a stop", name, row.met, row.drawn, row.longestGap)
	}
	t.Logf("%d partial exits", parts)
	acts.log(t)
	t.Logf("PnL was compared with the books %d times after a trade, and %d during one; %d buys found a remainder",
		flatChecks, markChecks, joins)
	for _, h := range []harm{
		needlessOrders, missedOrders, manualSteps, falseStatuses, extraMessages, longStopGaps, otherTrades,
		wrongBooks, ownCoinsSold,
	} {
		t.Logf("%d %s", counts[h], h)
	}
	if least := leastJudged(seeds); alike < least {
		t.Errorf("expected identical trades in at least %d seeds, found them required in %d", least, alike)
	}
}

// leastJudged returns how often a run of that many seeds must make its strictest comparison, so that
// it can't pass by excusing everything. Each quarter of the fixed seeds reaches that number. A few
// seeds from -seeds need not.
func leastJudged(seeds int) int {
	if *seedsFlag != "" && seeds < 10 {
		return 0
	}
	return max(1, seeds/2)
}
