package simulation

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// The disruptions of a move of the exchange stop, or of an exit. In all but the server errors, the exchange also
// rejects changes, so that the stop is swapped.
const (
	stopsRefused  disruption = "stops refused" // also in a validation
	coinsHeld     disruption = "coins freed late"
	noFundsOnce   disruption = "insufficient funds once"
	unavailable   disruption = "service unavailable once"
	serverError   disruption = "HTTP 500 once"
	cancelIgnored disruption = "cancel accepted and ignored"
	cancelMissed  disruption = "cancel finds nothing"
)

var (
	exitDisruptions = []disruption{stopsRefused, coinsHeld, cancelIgnored, cancelMissed}
	swapDisruptions = append([]disruption{noFundsOnce, unavailable, serverError}, exitDisruptions...)
	// stopGaps is how long a disruption may leave coins without a stop, beyond the usual second.
	stopGaps = map[disruption]time.Duration{
		coinsHeld:   holdTime + 5*time.Second,
		noFundsOnce: 5 * time.Second,
		// The next order lacks its coins, so the daemon repeats the cancel, and then that order.
		cancelIgnored: time.Second,
	}
)

const (
	// holdTime is how long after a cancel coinsHeld frees the coins.
	holdTime = 3 * time.Second
	// rallyBps, on top of the distance of the fixed stop, lifts the trailing stop more than a step above
	// that one.
	rallyBps = 100
)

// trails reports whether a market has a rally. One that falls has none, so that it ends in a loss.
func (s setUp) trails(market int) bool {
	return !s.pushed() && !s.twice && s.storyAt(market, 0).fallBps == 0
}

func (s story) rally() time.Duration { return s.entry + time.Hour }

// swapAt returns the swaps of a close, and the disruptions for them. One with a buy has none.
func (s setUp) swapAt(at time.Duration) (name string, disruptions []disruption) {
	var names []string
	for market := range s.coins() {
		switch story := s.storyAt(market, at); {
		case at == story.entry:
			return "", nil
		case at == story.exit:
			names = append(names, "an exit")
			disruptions = append(disruptions, exitDisruptions...)
		case at == story.rally() && s.trails(market):
			names = append(names, "a move")
			disruptions = append(disruptions, swapDisruptions...)
		}
	}
	return strings.Join(names, " and "), disruptions
}

// swapIncident returns a disruption for the swap that is due at a time.
func swapIncident(t disruption, at, length time.Duration) incident {
	i := incident{from: at - 2*time.Second, events: 1}
	i.add(t, i.from, at+length)
	return i
}

// swapEvidence is what a twin remembers of its swaps.
type swapEvidence struct {
	cancelled time.Time
	// met has the spells that a swap has run into.
	met map[spell]bool
	// bare has since when each market's coins lack a stop, and gaps the longest time by spell.
	bare map[int]time.Time
	gaps map[spell]time.Duration
}

// swapSpell returns the spell of the last incident, and whether it is a disruption of a swap.
func (w *twin) swapSpell() (spell, bool) {
	spells := w.incidentAt(dayTime()).spells
	if len(spells) == 0 {
		return spell{}, false
	}
	return spells[0], slices.Contains(swapDisruptions, spells[0].disruption)
}

// serveExchange responds in the exchange's place if a disruption hits the request.
func (w *twin) serveExchange(rw http.ResponseWriter, r *http.Request, body []byte) {
	w.network.logf("%s %s %.160s", r.Method, r.URL.Path, body)
	s, disrupted := w.swapSpell()
	disrupted = disrupted && w.during(s.disruption)
	_, sent := classify(r, body)
	respond := func(d disruption) {
		w.network.logf("FAULT %s", d)
		response := swapResponses[w.venue][d]
		rw.WriteHeader(response.status)
		_, _ = io.WriteString(rw, response.body) // the daemon may have given up
	}
	switch serverFails := s.disruption == unavailable || s.disruption == serverError; {
	case disrupted && !serverFails && sent != nil && sent.change:
		respond(noFundsOnce)
	case disrupted && w.hits(s, r, body):
		respond(s.disruption)
	default:
		if sent != nil {
			w.noteGuards(false)
			defer w.noteGuards(true)
		}
		w.exchange.ServeHTTP(rw, r)
		w.timeStopGaps()
	}
}

// noteGuards judges whether each position has an order: see guard_invariant_test.go. byDaemon is true right after
// the exchange has served an order or a cancel.
func (w *twin) noteGuards(byDaemon bool) {
	if w.venue == chainVenue {
		return
	}
	i := w.incidentAt(dayTime())
	_, swapping := w.swapSpell()
	var exception guardException
	switch recent := len(i.spells) > 0 && dayTime() < i.to+recoveryTime; {
	case swapping && recent:
		exception = swapped // inspectSwap has each disruption's own limit.
	case recent:
		exception = deadDaemon
	}
	for n, market := range w.markets {
		price := scale(w.price(n, dayTime()), w.premiumBps)
		open := market.books().open()
		guarded := slices.ContainsFunc(open, func(o order) bool { return o.limit <= price })
		unguarded := market.holds() && !guarded
		w.mu.Lock()
		market.removal.follow(len(open) > 0, unguarded, byDaemon)
		own := cmp.Or(market.removal.cause, exception)
		if len(open) > 0 && open[0].stop {
			own = bidBelowTheStop
		}
		err := market.guard.note(unguarded, own)
		w.mu.Unlock()
		if err != nil {
			w.find(longStopGaps, dayTime(), "%s: %v", market.coin, err)
		}
	}
}

func (w *twin) hits(s spell, r *http.Request, body []byte) (hit bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	class, sent := classify(r, body)
	isStop := strings.Contains(r.URL.RawQuery+string(body), "stop") || sent != nil && sent.change
	first := !w.swaps.met[s]
	if class == "cancel" {
		w.swaps.cancelled = time.Now()
	}
	switch s.disruption {
	case stopsRefused:
		hit = isStop
	case coinsHeld:
		hit = class == "order" && sent.side == core.Sell && time.Since(w.swaps.cancelled) < holdTime
	case cancelIgnored, cancelMissed:
		hit = class == "cancel" && first
	default:
		hit = class == "order" && isStop && first
	}
	if hit || s.disruption == stopsRefused && class == "cancel" { // An exit sends no stop.
		w.swaps.met[s] = true
	}
	return hit
}

const (
	krakenNoFunds  = `{"error": ["EOrder:Insufficient funds"]}`
	binanceNoFunds = `{"code": -2010, "msg": "Account has insufficient balance for requested action."}`
)

var swapResponses = map[string]map[disruption]struct {
	status int
	body   string
}{
	"kraken": {
		stopsRefused:  {200, `{"error": ["EService:Market in limit_only mode"]}`},
		coinsHeld:     {200, krakenNoFunds},
		noFundsOnce:   {200, krakenNoFunds},
		unavailable:   {200, `{"error": ["EService:Unavailable"]}`},
		serverError:   {500, ""},
		cancelIgnored: {200, `{"error": [], "result": {"count": 1}}`},
		cancelMissed:  {200, `{"error": [], "result": {"count": 0}}`},
	},
	"binance": {
		stopsRefused:  {400, `{"code": -2010, "msg": "Stop loss limit orders are not supported for this symbol."}`},
		coinsHeld:     {400, binanceNoFunds},
		noFundsOnce:   {400, binanceNoFunds},
		unavailable:   {503, `{"code": -1001, "msg": "Internal error; unable to process your request."}`},
		serverError:   {500, ""},
		cancelIgnored: {200, `{"status": "PENDING_CANCEL"}`},
		cancelMissed:  {400, `{"code": -2011, "msg": "Unknown order sent."}`},
	},
}

// timeStopGaps reads from the exchange's books how long coins lack a stop in the disruption of a swap.
func (w *twin) timeStopGaps() {
	s, ok := w.swapSpell()
	w.mu.Lock()
	defer w.mu.Unlock()
	if !ok {
		clear(w.swaps.bare)
		return
	}
	for i, market := range w.markets {
		since, wasBare := w.swaps.bare[i]
		if wasBare {
			w.swaps.gaps[s] = max(w.swaps.gaps[s], time.Since(since))
		}
		if !market.holds() || len(market.books().open()) > 0 {
			delete(w.swaps.bare, i)
		} else if !wasBare {
			w.swaps.bare[i] = time.Now()
		}
	}
}

// inspectSwap judges the disruption of a swap, a minute after its end.
func (w *twin) inspectSwap() {
	s, ok := w.swapSpell()
	if !ok {
		return
	}
	w.timeStopGaps()
	w.mu.Lock()
	gap := w.swaps.gaps[s]
	w.mu.Unlock()
	if limit := stopGaps[s.disruption] + time.Second; gap > limit {
		w.find(longStopGaps, dayTime(), "expected at most %v without a stop, found %v", limit, gap)
	}
	trailing := map[int64]int64{500: 800, 1000: 1500}[w.stopLossBps()] // trailingStopBps
	for i, market := range w.markets {
		lowest := scale(w.price(i, dayTime()), -trailing-150) // and a step
		for _, o := range market.books().open() {
			if w.trails(i) && o.trigger < lowest {
				w.find(missedOrders, dayTime(), "expected the stop to have moved to %s, found %s", lowest, o.trigger)
			}
		}
	}
}

// swapTally counts the disruptions of swaps, by venue, disruption and kind of swap.
type swapTally map[string]struct {
	drawn, met int
	longestGap time.Duration
}

func (tally swapTally) add(w *twin) {
	for _, i := range w.incidents {
		s := i.spells[0]
		if !slices.Contains(swapDisruptions, s.disruption) {
			continue
		}
		swap, _ := w.swapAt(s.to.Truncate(time.Hour))
		name := fmt.Sprintf("%s, %s in %s", w.venue, s.disruption, swap)
		row := tally[name]
		row.drawn++
		if w.swaps.met[s] {
			row.met++
		}
		row.longestGap = max(row.longestGap, w.swaps.gaps[s])
		tally[name] = row
	}
}

// TestTwinSwaps gives each disruption a move, and an exit if it can meet one.
func TestTwinSwaps(t *testing.T) {
	var days []day
	for _, venue := range []string{"kraken", "binance"} {
		for _, disruption := range swapDisruptions {
			d := day{setUp: setUp{venue: venue, file: "one"}}
			for _, at := range []time.Duration{time.Hour, 2 * time.Hour} {
				if _, disruptions := d.swapAt(at); slices.Contains(disruptions, disruption) {
					off := ordinaryDay(spell{powerCut, at - 57*time.Minute, at - 2*time.Minute}) // it saves time
					d.incidents = append(d.incidents, off.incidents[0], swapIncident(disruption, at, time.Minute))
				}
			}
			days = append(days, d)
		}
	}
	for _, d := range tier.Share(t, 10, days) {
		w := runTwin(t, d, traceOutput())
		w.judgeTrades(0, nil)
		w.judgeMessages()
		swaps := len(d.incidents) / 2
		// The buy is one trade, and an exit the second.
		if len(w.swaps.met) != swaps || len(w.trades[0]) != swaps || w.findings != nil {
			t.Errorf("%s, %s: expected %d swaps to meet it without harm, found %d, the trades %v and %v",
				d.venue, d.incidents[1].spells[0].disruption, swaps, len(w.swaps.met), w.trades[0], w.findings)
		}
	}
}

func TestTwinSwapsLong(t *testing.T) {
	tier.Long(t)
	TestTwinSwaps(t)
}
