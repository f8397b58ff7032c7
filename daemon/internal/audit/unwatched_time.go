package audit

import (
	"cmp"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// This file measures for how long the terms of a position were not enforced. From its buy to its sale, a
// position is watched while one of these holds, and unwatched otherwise:
//
//   - The last recorded price is current. That ends with a restart, with a tick that has no price, and with an
//     exit, because a price protects nothing if the sale does not happen. If the next record is overdue,
//     all the time since that price is unwatched.
//   - A stop order rests at a real exchange. If someone else has cancelled or edited it, it counts only until
//     it was last confirmed. On paper, a stop order depends on the agent's own prices, so it never counts.
//     Nor does a stop that was changed into the sale and did not fill at once, because it may rest
//     above the bid.
//   - A sell order for the whole position is under way, and it fills.
//
// Older releases recorded no price between two ticks. If their ticks are far apart, that time is unknown.

const (
	// priceLife is the most that a price may be old. A holder records one at least every three minutes.
	priceLife = 4 * time.Minute
	// UnwatchedLimit is the unwatched time within one hour from which an audit warns.
	UnwatchedLimit = 5 * time.Minute
	// lateTick is how much later than its interval a tick may come.
	lateTick = time.Minute
)

// Unwatched is the time in which a position had neither a resting stop order nor a current price. All
// durations are in milliseconds.
type Unwatched struct {
	// Longest is the longest such time without a break. It is zero if there was none.
	Longest Span `json:"longest,omitzero"`
	// Within reaches from the beginning of the first such time to the end of the last, and TotalMS is their sum.
	Within  Span  `json:"within,omitzero"`
	TotalMS int64 `json:"total_ms"`
	// WorstHourMS is the largest sum within one hour. It reveals a series of short breaks.
	WorstHourMS int64 `json:"worst_hour_ms"`
	// UnknownMS is the further time for which the records of an older release can't show either.
	UnknownMS int64 `json:"unknown_ms"`

	// lastHour has the times that reach into the hour before the end of Within.
	lastHour []Span
}

func (u *Unwatched) add(gap Span) {
	u.TotalMS += gap.MS()
	u.Within = Span{cmp.Or(u.Within.FromMS, gap.FromMS), gap.ToMS}
	if gap.MS() > u.Longest.MS() {
		u.Longest = gap
	}
	hour := Span{gap.ToMS - time.Hour.Milliseconds(), gap.ToMS}
	earlier := func(s Span) bool { return s.ToMS <= hour.FromMS }
	u.lastHour = append(slices.DeleteFunc(slices.Clone(u.lastHour), earlier), gap)
	sum := hour.MS()
	for _, watched := range hour.without(u.lastHour) {
		sum -= watched.MS()
	}
	u.WorstHourMS = max(u.WorstHourMS, sum)
}

// Span is the time between two Unix times in milliseconds.
type Span struct {
	FromMS int64 `json:"from_ms"`
	ToMS   int64 `json:"to_ms"`
}

// MS returns the length of the span in milliseconds.
func (s Span) MS() int64 { return s.ToMS - s.FromMS }

// without returns the parts of s that lie in none of the others.
func (s Span) without(others []Span) (rest []Span) {
	byStart := func(a, b Span) int { return cmp.Compare(a.FromMS, b.FromMS) }
	for _, other := range slices.SortedFunc(slices.Values(others), byStart) {
		if before := (Span{s.FromMS, min(other.FromMS, s.ToMS)}); before.MS() > 0 {
			rest = append(rest, before)
		}
		s.FromMS = max(s.FromMS, other.ToMS)
	}
	if s.MS() > 0 {
		rest = append(rest, s)
	}
	return rest
}

// joined appends s to spans, or extends the last of them if the two meet.
func joined(spans []Span, s Span) []Span {
	if s.MS() < 0 {
		return spans
	}
	if last := len(spans) - 1; last >= 0 && spans[last].FromMS <= s.FromMS && s.FromMS <= spans[last].ToMS {
		spans[last].ToMS = max(spans[last].ToMS, s.ToMS)
		return spans
	}
	return append(spans, s)
}

// exposure is what is known of one position, from its buy order on. Times are Unix times in milliseconds.
type exposure struct {
	// whole reaches to the last record. It is zero while there is neither a position nor a buy order.
	whole Span
	// filled is true once there was a position.
	filled           bool
	watched, unknown []Span
	// priceMS is the time of the current price, or 0. stopped is true after a shutdown record.
	priceMS int64
	stopped bool
}

// addTo returns u with the unwatched time of the exposure added.
func (e *exposure) addTo(u Unwatched) Unwatched {
	for _, unproven := range e.whole.without(e.watched) {
		u.UnknownMS += unproven.MS()
		for _, gap := range unproven.without(e.unknown) {
			u.UnknownMS -= gap.MS()
			u.add(gap)
		}
	}
	return u
}

// longestSilence returns the longest time between two records of an agent that watches its position.
func (a *Auditor) longestSilence() time.Duration {
	nextTick := cmp.Or(a.interval, 24*time.Hour) + lateTick
	if a.version >= stopChecksSince && !a.terms.movesOnlyAtTicks() {
		return min(nextTick, priceLife)
	}
	return nextTick
}

// movesOnlyAtTicks reports whether all prices are simulated or recorded, so that none changes between ticks.
func (t *Terms) movesOnlyAtTicks() bool {
	return t.SimulatedPrices && !slices.ContainsFunc(t.Sources, Source.IsReal)
}

// hasCurrentPrice reports whether a tick has a price to act on, which is no older than priceLife. The owner's
// oracle.maxAge could be much longer.
func (a *Auditor) hasCurrentPrice(t *tickRecord, r reading) bool {
	if r.Bid.positive() && a.terms.Mode != paper {
		return true
	}
	recent := func(q quote) bool { return q.hasPrice() && r.MS-q.Pub <= priceLife.Milliseconds() }
	return slices.ContainsFunc(r.Quotes, recent) &&
		(t.Facts.Fresh.OK || t.Facts.ExitQuorum || r.Bid.positive() || a.settings.market(r).positive())
}

// passTime judges the time up to a record that has yet to be booked.
func (a *Auditor) passTime(rec *ledger.Record) {
	e := &a.exposure
	if e.whole.FromMS == 0 {
		return
	}
	now := rec.UnixMilli
	silence := a.longestSilence()
	restarted := rec.Kind == ledger.KindBoot
	switch {
	case silence > priceLife && !a.terms.movesOnlyAtTicks():
		if !e.stopped {
			e.unknown = joined(e.unknown, Span{e.whole.ToMS, min(now, e.whole.ToMS+silence.Milliseconds())})
		}
	case e.priceMS > 0 && !restarted && now-e.priceMS <= silence.Milliseconds():
		e.watched = joined(e.watched, Span{e.priceMS, now})
	}
	e.whole.ToMS = now
	e.stopped = rec.Kind == ledger.KindShutdown
	if restarted || e.stopped {
		e.priceMS = 0
	}
}

// noteWatch notes whether a tick or a step shows that the position is watched from then on.
func (a *Auditor) noteWatch(rec *ledger.Record, watched bool) {
	e := &a.exposure
	e.priceMS = 0
	if watched {
		e.priceMS = rec.UnixMilli
		e.watched = joined(e.watched, Span{e.priceMS, e.priceMS}) // Even a single price ends an unwatched time.
	}
}

// confirmStop notes that an open stop order was still at the exchange at the time of a record.
func (a *Auditor) confirmStop(rec *ledger.Record) {
	if o := a.own.Open; o.rests() && !o.edited {
		o.confirmedMS = rec.UnixMilli
	}
}

// noteSellOutcome notes for how long the sell order o has guarded the position.
func (a *Auditor) noteSellOutcome(rec *ledger.Record, o *order, out *outcomeRecord) {
	belowLimit := func(f fill) bool { return f.Px.below(o.Limit) }
	o.edited = o.edited || out.Edited.positive() || slices.ContainsFunc(out.Fills, belowLimit)
	if out.Result == "pending" {
		a.confirmStop(rec)
	}
	if !out.isFinal() || o.isPartialExit() {
		return
	}
	until := o.confirmedMS
	cancelled := o.Trigger.positive() && (out.Result == "cancelled" || out.Result == "partial")
	asPlanned := out.Result == "filled" || cancelled && !out.External
	if asPlanned && out.Resolution == nil && !o.edited {
		until = rec.UnixMilli
	}
	if cancelled && out.VenueMS > 0 { // The daemon may have learned of the cancel much later.
		until = min(until, out.VenueMS)
	}
	a.exposure.watched = joined(a.exposure.watched, a.guardedBy(o, until))
}

// noteSale ends the time for which the stop o counts, if an outcome has changed it into a sale that
// has not filled.
func (a *Auditor) noteSale(o, sale *order, out *outcomeRecord) {
	if out.Result == "filled" {
		return
	}
	until := o.confirmedMS
	if !o.edited {
		until = max(until, sale.submittedMS)
	}
	a.exposure.watched = joined(a.exposure.watched, a.guardedBy(o, until))
	o.submittedMS = 0
}

// guardedBy returns the time for which the sell order o, which may be nil, counts if it has lasted that long.
func (a *Auditor) guardedBy(o *order, untilMS int64) Span {
	if o == nil || o.submittedMS == 0 || o.Trigger.positive() && a.terms.Mode == paper {
		return Span{}
	}
	return Span{o.submittedMS, untilMS}
}

// trackExposure begins or ends the exposure after a record has been booked.
func (a *Auditor) trackExposure(rec *ledger.Record) {
	e := &a.exposure
	held := a.own.Position.Qty.positive()
	buying := a.own.Open != nil && a.own.Open.Side == buy
	e.filled = e.filled || held
	switch {
	case !held && !buying:
		if e.filled {
			a.report.Trades++
		}
		a.endExposure()
	case e.whole.FromMS == 0:
		e.whole = Span{rec.UnixMilli, rec.UnixMilli}
	}
}

func (a *Auditor) endExposure() {
	a.report.Unwatched = a.unwatched()
	a.exposure = exposure{}
}

// unwatched returns Report.Unwatched, including the present position.
func (a *Auditor) unwatched() *Unwatched {
	e := a.exposure
	if !e.filled || a.terms.Venue == backtest { // A backtest has no time between its prices.
		return a.report.Unwatched
	}
	if o := a.own.Open; o.rests() {
		e.watched = joined(slices.Clone(e.watched), a.guardedBy(o, o.confirmedMS))
	}
	return new(e.addTo(*cmp.Or(a.report.Unwatched, &Unwatched{})))
}
