package backtest

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
)

// This file omits quiet ticks in a run that records nothing. It decides no trade. A tick is quiet if it is
// healthy and has no order. Each quiet tick that runs teaches the omitter one step: on this occasion, this mode
// of the state leads to that mode. A later tick is omitted only if all of this holds:
//
//   - The specs are the bundled ones, and every setting is listed in omissible.
//   - The venue has no news: no order is open, except for a stop that it has accepted and that still waits.
//   - A quiet tick has run on the same occasion and in the same mode: see occasion and sameMode. Apart from its
//     step, that tick has changed the state only as core.State.Elapse does.
//   - No guard objects to the tick's price, or to the candle after it: see core.State.Endures. The profit guard's
//     result may differ, because the bundled specs use it only in a tick that sells.
//
// The guards are asked once about a whole stretch of ticks, and a stretch that fails is halved. The owner's
// rules run at each tick at which their verdict could change.

// repeater is a strategy whose signals are known in advance: see strategy.Signals.Repeats.
type repeater interface {
	Repeats(ms int64, held bool, most int) (signal core.Proposal, n int)
}

// omitter omits the ticks of one run.
type omitter struct {
	feed    *candleFeed
	signals repeater
	params  *core.Params
	loop    *loop.Loop
	venue   *paper.Venue
	period  *period
	hours   hoursCache

	known  knownTicks
	lesson lesson
	// last is the tick that has led to the current state, or nil if that was not a known one.
	last *knownTick
	// unlocked is true if the specs have yet to follow a tick that unlock has omitted.
	unlocked bool
	// reach is the length of the next stretch that is tried with a position. It shrinks near a stop.
	reach int
	// denies is true once a long was denied for another reason than a cooldown, the lead-in or the trading hours.
	denies bool
}

// newOmitter returns nil if every tick of the run must run.
func newOmitter(o *Options, c *config.Config, f feed, l *loop.Loop, v *paper.Venue, measured *period) *omitter {
	candles, byCandle := f.(*candleFeed)
	signals, known := o.Strategy.(repeater)
	if o.Dir != "" || !byCandle || !candles.atOpen || !known || !allowsOmission(o) {
		return nil
	}
	candles.omitter = &omitter{
		feed: candles, signals: signals, params: &c.Params, loop: l, venue: v, period: measured,
		hours: hoursCache{hours: c.Hours, untilMS: math.MinInt64}, known: knownTicks{}, reach: 1,
	}
	return candles.omitter
}

// learn is called after each tick that runs.
func (o *omitter) learn(e *loop.TickEvent) {
	o.last = nil
	if d := e.Decision; !o.denies && d.Blocked != "" && d.Facts.WantsEntry() {
		o.denies = d.Blocked != reason.Cooldown && len(e.Obs.Blocks) == 0 && e.Obs.Closed == ""
	}
	if o.lesson.open && o.loop.Quiet() {
		if t := o.lesson.learn(o.params, e); t != nil {
			o.known.add(t)
		}
	}
	o.lesson.open = false
}

// omit is called when a tick is due. It passes over that tick and the following ones for as long as they are
// known to be quiet, and books them with their candles. The last tick of the recording always runs. It returns an
// error if a spec rejects its own snapshot.
func (o *omitter) omit(ctx context.Context, s *core.State) error {
	first := o.feed.closed
	// The state counts a stop as working from when it is sent, but the venue may still reject it.
	noNews := s.Open == nil || o.venue.AwaitsTrigger(s.Open.ID)
	for more := noNews && o.loop.Quiet(); more; {
		more = o.omitStretch(ctx, s)
	}
	o.last = nil
	if o.feed.closed == first && !o.unlocked {
		return nil
	}
	o.unlocked = false
	return o.loop.Specs.Restore(s.Words)
}

// omitStretch omits ticks that the guards were asked about at once. It reports whether more may follow.
func (o *omitter) omitStretch(ctx context.Context, s *core.State) bool {
	var r core.Stretch
	c := occasion{leadIn: o.period.inLeadIn(o.feed.now)}
	candles := o.ahead(s, &c, &r.Signal)
	if o.expectsOrder(s, &c) {
		return false
	}
	for len(candles) > 0 && !o.endures(ctx, s, &c, &r, candles) {
		candles = candles[:len(candles)/2]
		o.reach = max(len(candles), 1)
	}
	if len(candles) == 0 {
		return false
	}
	o.reach = max(o.reach, 2*len(candles))
	for len(candles) > 0 {
		t, inputs := o.recall(s, c, o.feed.data.Candles[o.feed.closed-1].MS)
		if t == nil {
			return false
		}
		candles = candles[o.pass(s, t, &inputs, &r, candles):]
	}
	return true
}

// expectsOrder reports whether the tick that is due will most likely trade, so that asking the guards about it
// would be a waste.
func (o *omitter) expectsOrder(s *core.State, c *occasion) bool {
	if s.Position.Qty > 0 {
		return c.want == core.Flat
	}
	waits := s.CooldownRest > 1 || s.Strategy.Stopped || c.leadIn || c.closed
	return c.want == core.Long && !waits && !o.denies
}

// ahead returns the candles whose ticks, from the one that is due, have the same signal, the same day and the
// same side of the trading hours. It sets that signal, and those parts of the occasion.
func (o *omitter) ahead(s *core.State, c *occasion, signal *core.Proposal) []candle.Candle {
	f := o.feed
	held := s.Position.Qty > 0
	most, periodEnd := o.period.alike(f.now)
	closed, hoursEnd := o.hours.at(f.now)
	end := min((day(f.now)+1)*dayMS, periodEnd, hoursEnd)
	most = min(most, len(f.data.Candles)-f.closed, int((end-f.now-1)/f.data.SpacingMS)+1)
	if held {
		most = min(most, o.reach)
	}
	if most <= 0 {
		return nil
	}
	var n int
	*signal, n = o.signals.Repeats(f.data.Candles[f.closed-1].MS, held, most)
	// The end of the trading hours may sell within a candle, so the candle too must lie before it.
	for n > 0 && (f.begin(f.closed+n-1) >= end || f.begin(f.closed+n) > hoursEnd) {
		n--
	}
	c.want = signal.Want
	c.closed = closed
	return f.data.Candles[f.closed:][:n]
}

// endures reports whether the ticks at the opens of candles, and the candles themselves, would pass unnoticed and
// on one occasion. It completes r and c.
func (o *omitter) endures(
	ctx context.Context, s *core.State, c *occasion, r *core.Stretch, candles []candle.Candle,
) bool {
	// Why a buy is forbidden matters only for a long, and for the date on which the total loss stopped the agent.
	wantsBuy := c.want == core.Long && !s.Strategy.Stopped
	flat := s.Position.Qty == 0
	c.asked = flat && (wantsBuy || o.feed.book.stopped != nil || s.NearTotalLoss(o.params))
	r.Ticks = uint64(len(candles))
	r.FirstMS = o.feed.now
	r.LastMS = candles[len(candles)-1].MS
	passes := func() bool { return !o.feed.book.wouldNote(&r.Signal, r.Top) && s.Endures(o.params, r) }
	if flat && !c.asked && o.params.MaxMoveBps == 0 { // Usually no price of the whole recording can matter then.
		r.Prices = o.feed.data.prices
		if passes() {
			return true
		}
	}
	r.Prices = priceRange(candles)
	if !passes() {
		return false
	}
	if !c.asked || c.leadIn || c.closed {
		return true
	}
	account := o.venue.Account(ctx)
	var known bool
	c.restriction, known = s.Restriction(o.params, &account, r)
	return known
}

// priceRange returns the bounds of the candles' prices.
func priceRange(candles []candle.Candle) core.Prices {
	r := core.Prices{Low: fixed.Max, Bottom: fixed.Max}
	for i := range candles {
		c := &candles[i]
		r.Low = min(r.Low, c.Low, c.Open)
		r.Bottom = min(r.Bottom, c.Open)
		r.Top = max(r.Top, c.Open)
		r.High = max(r.High, c.High, c.Open)
	}
	return r
}

// recall runs the owner's rules for the tick that is due, and returns the known tick that equals it, with the
// verdicts of those rules. If there is none, the omitter learns from that tick when it runs.
func (o *omitter) recall(s *core.State, c occasion, candleMS int64) (*knownTick, core.QuietTick) {
	inputs := core.QuietTick{MS: o.feed.now, CandleMS: candleMS, Price: o.feed.price}
	verdicts := o.runRules(s, &inputs)
	c.ruled = len(verdicts) > 0
	if c.ruled && verdicts[0].Exit && s.Position.Qty > 0 {
		return nil, inputs
	}
	t := o.known.after(o.last, c, s)
	if t == nil {
		o.lesson.open = true
		o.lesson.occasion = c
		o.lesson.inputs = inputs
		o.lesson.before = *s
		return nil, inputs
	}
	t.decision.Facts.Rules = verdicts
	return t, inputs
}

// runRules returns the verdicts of the owner's rules at a tick, and completes its inputs.
func (o *omitter) runRules(s *core.State, t *core.QuietTick) []rules.Verdict {
	if len(o.params.OwnerRules) == 0 {
		return nil
	}
	t.ZoneOffsets = o.loop.ZoneOffsets(t.MS)
	return s.RunRules(o.params, t)
}

// pass books t as the tick that is due, then as many of the following ticks as are known to come after t, and
// the candle after each of them. It returns the number of candles, which is at least 1. r covers all of them.
func (o *omitter) pass(
	s *core.State, t *knownTick, first *core.QuietTick, r *core.Stretch, candles []candle.Candle,
) int {
	f := o.feed
	s.Elapse(o.params, 1, first, first.Price)
	o.count(s, t, first.MS, 1)
	if !t.occasion.leadIn {
		f.book.completePoint(s)
	}
	n := 1
	for most := o.steady(s, first, r, candles); n < most && t.next != nil; {
		t.next.decision.Facts.Rules = t.decision.Facts.Rules
		t = t.next
		ticks := 1
		if t.next == t {
			ticks = most - n
		}
		n += ticks
		o.count(s, t, candles[n-1].MS, ticks)
	}
	t.step.take(s)
	o.last = t
	if n > 1 {
		o.passRest(s, t, candles[:n])
	}
	f.book.begin(&candles[n-1], s)
	f.close(s)
	return n
}

// steady returns how many of the candles can be booked at once. The first tick, with these inputs, has led to s.
func (o *omitter) steady(s *core.State, first *core.QuietTick, r *core.Stretch, candles []candle.Candle) int {
	n := len(candles)
	if n == 1 || o.feed.book.needsEveryPoint() {
		return 1
	}
	if len(o.params.OwnerRules) == 0 {
		return n
	}
	if !slices.Equal(first.ZoneOffsets, o.loop.ZoneOffsets(r.LastMS)) {
		return 1
	}
	until := s.RulesSteadyUntil(o.params, first, r)
	for n > 1 && candles[n-1].MS >= until {
		n = min(n-1, int((until-first.MS)/o.feed.data.SpacingMS)+1)
	}
	return n
}

// passRest advances the state from the tick at the open of the first candle to that of the last, which equals t.
// It books the candles between those ticks.
func (o *omitter) passRest(s *core.State, t *knownTick, candles []candle.Candle) {
	f := o.feed
	n := len(candles) - 1
	last := core.QuietTick{MS: candles[n].MS, CandleMS: candles[n-1].MS, Price: candles[n].Open}
	top := max(f.book.passCandles(candles[:n], s), last.Price)
	t.decision.Facts.Rules = o.runRules(s, &last)
	s.Elapse(o.params, uint64(n), &last, top)
	if t.occasion.ruled { // The end of a rule's pause may have moved.
		o.count(s, t, last.MS, 0)
	}
	f.closed += n
}

// count books that many ticks that equal t. The last of them is at the Unix time ms.
func (o *omitter) count(s *core.State, t *knownTick, ms int64, ticks int) {
	t.obs.MS = ms
	if o.period.pass(ms, ticks) {
		o.feed.book.repeat(&t.obs, &t.decision, s, ticks)
	}
}

// unlock is called after each tick. If the tick that resets the kernel after that tick's sale is due and known,
// unlock omits it, and reports true.
func (o *omitter) unlock(s *core.State) bool {
	f := o.feed
	price := s.LastPrice
	sale := core.Stretch{Ticks: 1, Prices: core.Prices{Low: price, Bottom: price, Top: price, High: price}}
	due := s.Kernel.Sell && s.Locked(o.params) && f.now < f.begin(f.closed+1)
	if !due || f.now != s.RegularMS || f.price != price || !o.loop.Quiet() || !s.Endures(o.params, &sale) {
		return false
	}
	closed, _ := o.hours.at(f.now)
	t, inputs := o.recall(s, occasion{closed: closed}, s.Strategy.CandleMS)
	if t == nil {
		return false
	}
	o.unlocked = true
	t.step.take(s)
	s.Elapse(o.params, 1, &inputs, price)
	o.last = t
	t.obs.MS = f.now
	f.book.journal.Rules.Tick(&t.obs, &t.decision)
	return true
}

// wouldNote reports whether the books would take a note of a signal at a price of up to top.
func (b *book) wouldNote(p *core.Proposal, top fixed.Value) bool {
	if p.Stop == 0 && p.Target == 0 {
		return false
	}
	return !b.hadLevels || b.farStop == "" && strategy.StopWarning(p, top) != ""
}

// hoursCache remembers on which side of the trading hours a run is, because time zones are slow.
type hoursCache struct {
	hours   *config.Hours // nil if the agent has none
	closed  bool
	untilMS int64
}

// at returns whether the Unix time ms is outside the hours, and when that may change. ms must not decrease.
func (h *hoursCache) at(ms int64) (closed bool, untilMS int64) {
	if h.hours == nil {
		return false, math.MaxInt64
	}
	if ms >= h.untilMS {
		now := time.UnixMilli(ms)
		until := h.hours.End(now)
		h.closed = !until.After(now)
		if h.closed {
			until = h.hours.Begin(now)
		}
		h.untilMS = until.UnixMilli()
	}
	return h.closed, h.untilMS
}
