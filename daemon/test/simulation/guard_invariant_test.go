package simulation

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
)

// This file holds the invariant that a position has an order which would sell it in a fall. It judges every
// run at an exchange whose manifest asks for an exchange stop, also one that drops the other invariants.

const (
	keepsAnOrder = "keeps an order at the exchange"
	// longestUnguarded is how long coins may lack such an order.
	longestUnguarded = 3 * time.Second
	// startTime is how much longer they may lack one after a start.
	startTime = 2 * time.Second
	// reopenTime is for how long a daemon stays halted after the repair of its disk.
	reopenTime = 12 * time.Second
	// refusalTail is for how long an exchange that has refused every request still counts as refusing. A client
	// must pause after a rate limit, and failed calls count towards Kraken's.
	refusalTail = 12 * time.Second
)

// guardException is a case in which coins may lack an order for longer. Each is a limitation in stops.md.
type guardException string

const (
	deadDaemon      guardException = "no daemon can trade"
	doubtfulLedger  guardException = "the ledger may lack orders"
	swapped         guardException = "the stop is cancelled for another order"
	refusesOrders   guardException = "the exchange refuses every order"
	hiddenOrder     guardException = "the exchange hides or misreports the order"
	slowResponses   guardException = "every response or record is slow"
	removedByOwner  guardException = "the owner has removed the stop or the coins"
	bidBelowTheStop guardException = "the bid has jumped below the stop's limit, or is below the floor"
)

// guardTally counts the gaps that needed an exception, in all runs of this process.
var guardTally = struct {
	sync.Mutex
	gaps map[guardException]int
}{gaps: map[guardException]int{}}

// guardSummary returns how often each exception has applied.
func guardSummary() string {
	guardTally.Lock()
	defer guardTally.Unlock()
	var lines []string
	for _, e := range slices.Sorted(maps.Keys(guardTally.gaps)) {
		lines = append(lines, fmt.Sprintf("%6d gaps without an order are excused: %s\n", guardTally.gaps[e], e))
	}
	return strings.Join(lines, "")
}

// guardMeter measures for how long the coins of one market lack an order.
type guardMeter struct {
	// since is when the present gap began, and judgedSince when an exception last applied to it. Both are zero
	// outside a gap.
	since, judgedSince time.Time
	// exception is the last one that applied to the present gap, or "".
	exception guardException
	// longest is the longest gap so far, whatever excused it. longestJudged leaves out what was excused.
	longest, longestJudged time.Duration
	// excused holds the exceptions that a gap has needed.
	excused []guardException
}

// note takes the present state, and returns an error if a gap is too long. Call it at least every second, and
// after each request. exception may be "".
func (m *guardMeter) note(unguarded bool, exception guardException) error {
	if m.since.IsZero() {
		if unguarded {
			m.since = time.Now()
			m.judgedSince = m.since
			m.exception = exception
		}
		return nil
	}
	if exception != "" && unguarded {
		m.judgedSince = time.Now()
		m.exception = exception
	}
	gap := time.Since(m.since)
	judged := time.Since(m.judgedSince)
	m.longest = max(m.longest, gap)
	m.longestJudged = max(m.longestJudged, judged)
	if !unguarded {
		m.since = time.Time{}
	}
	if !unguarded && gap > longestUnguarded && judged <= longestUnguarded {
		m.excused = append(m.excused, m.exception)
		guardTally.Lock()
		guardTally.gaps[m.exception]++
		guardTally.Unlock()
	}
	return expect(judged <= longestUnguarded, "expected an order within %v, found none for %v",
		longestUnguarded, judged.Round(time.Second/10))
}

// guardRemoval remembers who has ended the order that guarded the coins of one market.
type guardRemoval struct {
	// rested is true if an order was open at the last look.
	rested bool
	// cause is an exception that lasts until the present gap ends, or "".
	cause guardException
}

// follow takes the present state. byDaemon is true right after the exchange has served an order or a cancel.
func (r *guardRemoval) follow(rests, unguarded, byDaemon bool) {
	switch removed := r.rested && !rests; {
	case !unguarded:
		r.cause = ""
	case removed && byDaemon:
		r.cause = swapped
	case removed:
		r.cause = removedByOwner
	}
	r.rested = rests
}

// guardEvidence is what a world knows of the causes of a gap.
type guardEvidence struct {
	guardMeter
	guardRemoval
	// wanted is true if the manifest asks for an exchange stop, and selling if a change has made that the sale.
	wanted, selling bool
	// changedUnrecordedBy counts the starts until a process changed its stop although the disk was broken, or
	// is 0. A later process can't know that change.
	changedUnrecordedBy int
	// hiddenAt is when the exchange last refused every query, and brokenAt when the disk was last broken.
	hiddenAt, brokenAt time.Time
	// refusedAt is when the exchange last refused every order, and doubtAt when the ledger last may have lacked one.
	refusedAt, doubtAt time.Time
	// torn is true from a torn record until the next snapshot. Each start in that time doubts the ledger.
	torn bool
	// lag is how far the exchange's lists are behind. misreports is set if a test falsifies its responses.
	lag        time.Duration
	misreports bool
}

// setLag delays what the exchange's lists of orders show.
func (w *world) setLag(d time.Duration) {
	w.guard.lag = d
	w.exchange.lag(d)
}

// noteGuard judges the invariant. served is the request that the exchange has just served, or nil.
func (w *world) noteGuard(b books, served *submission) {
	g := &w.guard
	if w.venue != "kraken" && w.venue != "binance" {
		return
	}
	if p := w.process; p != nil { // Without a stop-loss, the stop price may be 0, or too low for the exchange.
		g.wanted = p.config.Params.StopStepBps > 0 && p.config.Params.SizingStopBps() > 0
	}
	open := b.open()
	bid := scale(w.price, w.basis)
	guarded := slices.ContainsFunc(open, func(o order) bool { return o.limit <= bid })
	unguarded := g.wanted && b.coins-w.dust > w.maxDust() && !guarded
	if served != nil && served.change && len(open) > 0 {
		g.selling = !open[0].stop
	}
	if served != nil && served.change && w.during(diskBroken) {
		g.changedUnrecordedBy = w.starts
	}
	g.follow(len(open) > 0, unguarded, served != nil)
	g.selling = g.selling && g.rested
	w.fail(keepsAnOrder, g.note(unguarded, w.guardException(b)))
}

// guardException returns the exception that applies now, or "".
func (w *world) guardException(b books) guardException {
	g := &w.guard
	p := w.process
	refuses := slices.ContainsFunc([]condition{outage, deadKey, closed, busy("order")}, w.during)
	if refuses || w.venue == "kraken" && w.during(limitOnly) {
		g.refusedAt = time.Now()
	}
	if p == nil && g.doubtAt.After(time.Now().Add(-exitTime)) || w.awaitsRestore() {
		g.doubtAt = time.Now()
	}
	if w.during(noQueries) || w.during(busy("query")) {
		g.hiddenAt = time.Now()
	}
	if w.during(diskBroken) && g.brokenAt.Before(time.Now()) {
		g.brokenAt = time.Now()
	}
	halted := w.halted || w.cluster.commands.Halt != "" || time.Since(g.brokenAt) < reopenTime
	slow := w.delays.longest(privateCalls, publicCalls, priceSources, handshakes, diskWrites, apiServer) > 0
	switch {
	case p == nil || p.dead() || halted || w.lacksLease() || time.Since(p.started) <= startTime:
		return deadDaemon
	case time.Since(g.doubtAt) < exitTime:
		return doubtfulLedger
	case g.cause != "":
		return g.cause
	case time.Since(g.refusedAt) < refusalTail:
		return refusesOrders
	case slow || w.during(diskSlow):
		return slowResponses
	case g.rested && (!g.selling || w.exitBlocked()):
		return bidBelowTheStop
	case g.misreports, (g.lag > 0 || time.Since(g.hiddenAt) < refusalTail) && b.lastIsBuy():
		return hiddenOrder
	}
	return ""
}
