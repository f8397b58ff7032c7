package simulation

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/internal/report/notify"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// The fixed signal runs are those of the seeds below these numbers.
const (
	shortSignalSeeds = 5
	longSignalSeeds  = 32
)

const (
	// tickTime bounds a tick that waits for the strategy.
	tickTime = 3 * time.Second
	// actionTime is how long the daemon may take for something that is due.
	actionTime = 10 * time.Second
	maxTries   = 3
)

const (
	lostCandles   harm = "lost candles"
	lostSignals   harm = "lost signals"
	lostStops     harm = "lost stops"
	silentMisses  harm = "missed buys without three tries and one message"
	wrongRequests harm = "wrong requests"
	hiddenOutages harm = "hidden outages"
	quarantines   harm = "quarantines"
)

// signalCase is something that a run has met. The counts show how much the seeds judge and excuse.
type signalCase string

const (
	answeredRepeat signalCase = "answers to a repeated request"
	answeredSlowly signalCase = "slow answers"
	announcedDown  signalCase = "outages that were announced"
	pushedTogether signalCase = "ticks with several pushes"
	stopApplied    signalCase = "pushed stops for a position"
	flatSold       signalCase = "flats that sold"
	targetSold     signalCase = "sales at the target"
	longBought     signalCase = "longs that bought at the first try"
	longRetried    signalCase = "longs that bought at a later try"
	longMissed     signalCase = "longs that missed three times"
	longTooLate    signalCase = "longs that were denied as too late"
	longDenied     signalCase = "longs that were denied for another reason"
	replacedSignal signalCase = "signals that were replaced"

	missedAgain     signalCase = "excused: candles that missed soon after a message about an earlier miss"
	queuedAtRestart signalCase = "pushes without an effect that a restart has dropped"
)

// givenSignal is an answer or a push. Its period ends with its candle, or at the next long or flat.
type givenSignal struct {
	period
	want core.Want
	// buyBy is the time by which a long must have been given in order to buy.
	buyBy time.Duration
}

func (s *signalRun) judge() {
	signals := slices.Concat(s.judgeCandles(), s.judgePushes())
	for _, g := range signals {
		switch held := s.heldAt(g.from); {
		case g.want == core.Long && !held:
			s.judgeLong(g)
		case g.want == core.Flat && held:
			s.judgeFlat(g)
		}
	}
	s.judgeOrders(signals)
	s.judgeTargets()
	s.judgeOutages()
	s.judgeOtherMessages()
	if i := slices.IndexFunc(s.ticks, func(t timedTick) bool { return t.Quarantine.Active }); i >= 0 {
		s.find(quarantines, s.ticks[i].at, "expected none, found %s", s.ticks[i].Quarantine.Reason)
	}
}

// judgeFlat expects the sale from the first process that lives long enough for it.
func (s *signalRun) judgeFlat(g givenSignal) {
	for _, up := range s.uptimes {
		due := max(g.from, up.from) + actionTime
		switch {
		case due > up.to:
			continue
		case slices.ContainsFunc(s.ordersIn(period{g.from, due}, core.Sell), timedOrder.filled):
			s.seen[flatSold]++
		case due > g.to:
			s.seen[replacedSignal]++
		default:
			s.find(lostSignals, g.from, "expected the flat to sell by %v", due)
		}
		return
	}
}

// judgeLong looks for the end of a long that was given while nothing was held.
func (s *signalRun) judgeLong(g givenSignal) {
	tries := s.ordersIn(g.period, core.Buy)
	next := period{g.from, g.from + actionTime} // when the next try or the message is due
	if n := len(tries); n > 0 {
		next = period{tries[n-1].at, tries[n-1].at + s.retryTime()}
	}
	for i, up := range s.uptimes[1:] { // a restart only delays the try
		if next.has(s.uptimes[i].to) {
			next.to = up.from + s.retryTime()
		}
	}
	bought := slices.ContainsFunc(tries, timedOrder.filled)
	denial := s.denialOf(g, next)
	switch {
	case bought && len(tries) == 1:
		s.seen[longBought]++
	case bought:
		s.seen[longRetried]++
	case len(tries) == maxTries && len(s.missMessages(period{next.from - time.Second, next.to})) > 0:
		s.seen[longMissed]++
	case len(tries) == maxTries && s.missIsKnown(next.from):
		s.seen[missedAgain]++
	case denial != "":
		s.seen[denial]++
	case next.to > g.to && len(tries) < maxTries:
		s.seen[replacedSignal]++
	case len(tries) > 0:
		s.find(silentMisses, next.from, "found %d orders, and then nothing", len(tries))
	default:
		s.find(lostSignals, g.from, "expected a buy, or a denial whose reason is true")
	}
}

// retryTime bounds the time between two tries. The kernel needs up to three ticks for that, which
// are extra ticks if the interval is long.
func (s *signalRun) retryTime() time.Duration {
	if s.interval < time.Minute {
		return 3*s.interval + actionTime
	}
	return 2 * actionTime
}

// denialOf returns the case of a denial that the ledger has during a period, or "". A denial counts
// only if the plot and the exchange's books bear out its reason.
func (s *signalRun) denialOf(g givenSignal, p period) signalCase {
	p.from -= tickTime
	for _, t := range only(s.ticks, func(t timedTick) bool { return p.has(t.at) }) {
		recently := period{t.at - time.Duration(s.plot.cooldownTicks+1)*s.interval - actionTime, t.at}
		coolsDown := s.plot.cooldownTicks > 0 && len(s.ordersIn(recently, core.Sell)) > 0
		switch why := t.Facts.WantWhy; {
		case why == reason.StaleCandle && t.at+tickTime > g.buyBy:
			return longTooLate
		case why == reason.LevelReached && s.plot.meets(aboveTarget, t.at-tickTime, t.at),
			coolsDown && t.Facts.Want == core.Long && t.Blocked == reason.Cooldown:
			return longDenied
		}
	}
	return ""
}

// judgeOrders looks for the cause of each order in the exchange's books.
func (s *signalRun) judgeOrders(signals []givenSignal) {
	for _, o := range s.orders {
		explains := func(g givenSignal) bool {
			if o.side == core.Sell {
				return g.want == core.Flat && period{g.from, g.to + actionTime}.has(o.at)
			}
			earlier := s.ordersIn(period{g.from, o.at}, core.Buy)
			spent := s.heldAt(g.from) || len(earlier) >= maxTries || slices.ContainsFunc(earlier, timedOrder.filled)
			inTime := g.from <= g.buyBy+tickTime && period{g.from, g.to + time.Second}.has(o.at)
			return g.want == core.Long && inTime && !spent
		}
		atTarget := o.side == core.Sell && s.plot.meets(aboveTarget, o.at-actionTime, o.at)
		if !atTarget && !slices.ContainsFunc(signals, explains) {
			s.find(needlessOrders, o.at, "no signal allows this %s", o.side)
		}
	}
}

// judgeTargets checks that prices are watched, also while a request is open.
func (s *signalRun) judgeTargets() {
	for _, each := range s.plot.spells {
		if each.disruption != aboveTarget || !s.heldAt(each.from) || s.uptimeAt(each.from).to < each.to {
			continue
		}
		s.seen[targetSold]++
		if s.heldAt(each.to) {
			s.find(missedOrders, each.to, "expected a sale at the strategy's target")
		}
	}
}

// missMessages returns the notifications of a period that tell of a missed buy, and name its
// setting.
func (s *signalRun) missMessages(p period) []notify.Notification {
	return only(s.messages, func(n notify.Notification) bool {
		return p.has(n.Time.Sub(firstClose)) && strings.Contains(n.Text, "slippageBpsLimit")
	})
}

// missIsKnown reports whether a candle's miss needs no message, because the owner has had one in
// the last half hour and nothing was bought since.
func (s *signalRun) missIsKnown(at time.Duration) bool {
	told := s.missMessages(period{at - 30*time.Minute, at})
	if s.pushed() || len(told) == 0 {
		return false
	}
	since := period{told[len(told)-1].Time.Sub(firstClose), at}
	return !slices.ContainsFunc(s.ordersIn(since, core.Buy), timedOrder.filled)
}

// judgeOtherMessages allows one message for each signal that has missed, and no problem but an
// outage of the strategy.
func (s *signalRun) judgeOtherMessages() {
	if told := s.missMessages(period{0, s.plot.to}); len(told) > s.seen[longMissed] {
		s.find(extraMessages, s.plot.to, "expected %d about missed buys, found %d", s.seen[longMissed], len(told))
	}
	for _, n := range s.messages {
		if n.Event == notify.Problem && n.Reason != "StrategyDown" {
			s.find(extraMessages, n.Time.Sub(firstClose), "%s", n.Text)
		}
	}
}

// TestSignalsHaveAVisibleEnd checks that each candle and each pushed signal is carried out at most
// once, or explained.
func TestSignalsHaveAVisibleEnd(t *testing.T) {
	from, to := seedRange(t, shortSignalSeeds)
	runSignalSeeds(t, from, to)
}

func TestSignalsWithMoreSeedsLong(t *testing.T) {
	tier.Long(t)
	if *seedsFlag != "" {
		t.Skip("-seeds replaces the fixed seeds")
	}
	seen := runSignalSeeds(t, shortSignalSeeds, longSignalSeeds)
	for _, c := range []signalCase{
		answeredRepeat, answeredSlowly, announcedDown, pushedTogether, stopApplied, flatSold, targetSold,
		longBought, longRetried, longMissed, longTooLate, longDenied,
	} {
		if seen[c] == 0 {
			t.Errorf("expected %s, found none", c)
		}
	}
}

// runSignalSeeds reports the first finding of each harm in each seed, and returns the cases it met.
func runSignalSeeds(t *testing.T, from, to uint64) map[signalCase]int {
	seen := map[signalCase]int{}
	harmed := map[harm]int{}
	failed := 0
	for seed := from; seed < to; seed++ {
		s := runSignalPlot(t, drawSignalPlot(seed))
		s.incidents = nil // or each finding would list the whole plot
		s.judge()
		for c, n := range s.seen {
			seen[c] += n
		}
		reported := map[harm]bool{}
		for _, f := range s.findings {
			if !reported[f.harm] {
				reported[f.harm] = true
				harmed[f.harm]++
				t.Errorf("seed %d, %v: %s: %s", seed, s.plot, f.harm, f.text)
			}
		}
		if s.findings != nil {
			failed++
			t.Logf("go test ./daemon/test/simulation -run VisibleEnd -args -trace -seeds %d-%d", seed, seed+1)
		}
	}
	t.Logf("%d seeds, %d fail; the seeds with each harm: %v", to-from, failed, harmed)
	for _, c := range slices.Sorted(maps.Keys(seen)) {
		t.Logf("%d %s", seen[c], c)
	}
	return seen
}
