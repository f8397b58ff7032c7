package loop

import (
	"cmp"
	"context"
	"sync/atomic"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/control"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/execution"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/watch"
)

// prices reads the sources and the venue's bid, at ticks and between them. It remembers what the readings
// have shown, and decides nothing. price_streams.go has its methods for streamed prices.
type prices struct {
	*Deps
	state    *core.State
	params   *core.Params
	executor *execution.Executor
	// control shows the exits that wait for a tick: see late_price_sources.go.
	control *control.Handler
	// heartbeat signals liveness during a slow reading, and warn queues a warning for the next tick.
	heartbeat func()
	warn      func(core.Anomaly)

	// watch has the last mark and any breach that awaits its confirmation. outage times an outage.
	watch  *watch.Watch
	outage watch.Timer
	tie    watch.Tie
	// edited tracks sources that have yet to agree with the venue: see edited_price_sources.go.
	edited watch.EditedSources
	// latest is the last reading of all sources.
	latest SourceReading
	// market is the venue's status, as last read for a low bid: see closed_market_bid.go.
	market marketStatus
	// venueBid is the venue's bid for the reading that is under way, or 0 until another goroutine has it.
	venueBid atomic.Int64
	// tickTimedOut is set if the last tick gave up waiting for a source or the venue.
	tickTimedOut bool
	// slowUntil is a time of Clock.Boot: see readSlowly.
	slowUntil time.Duration
}

// checksStops reports whether prices are read between ticks.
func (p *prices) checksStops() bool { return p.Check != nil && p.Config.Tick.StopCheck > 0 }

// read polls the sources and the venue's bid, and returns what they show. Its warnings are recorded
// with the next tick.
func (p *prices) read(ctx context.Context) (core.Reading, core.Finding) {
	r, found := p.readUntilUsable(ctx)
	p.noteReading(r, found.Consensus, found.Fresh.OK, found.Confirmed)
	for _, warning := range found.Warnings {
		if warning.Code == core.BidBelowFloor {
			p.warn(warning)
		}
	}
	return r, found
}

// readUntilUsable makes up to three readings, each with a longer timeout.
func (p *prices) readUntilUsable(ctx context.Context) (core.Reading, core.Finding) {
	if p.slow() {
		return p.readSlowly(ctx)
	}
	limit := p.firstReadingTime()
	r, found, timedOut := p.readWithin(ctx, limit)
	lacksBid := r.Bid == 0 && p.executor.HasBid()
	// If the short timeout left no quorum or no bid, retry with the full timeout. A pending exit does
	// not wait for sources that only a buy would need.
	lacksSources := !found.Fresh.OK && (p.state.Exit == "" || !found.Confirmed)
	if timedOut && limit < p.InputTime() && !found.Breach && (lacksSources || lacksBid) {
		p.heartbeat()
		r, found, timedOut = p.readWithin(ctx, p.InputTime())
	}
	if timedOut && p.blind(r, &found) {
		return p.readSlowly(ctx)
	}
	return r, found
}

// refresh reads the sources while no position is held, only so that the status has a fresh price.
func (p *prices) refresh(ctx context.Context) {
	ctx, cancel := p.Clock.WithTimeout(ctx, min(readingTime, p.InputTime()))
	defer cancel()
	p.watch.Postpone(watch.Time(p.Clock.Boot() + p.Config.Tick.StopCheck))
	r := p.newReading()
	r.Quotes = p.Check(ctx, r.MS)
	p.vet(r)
	if agreed := r.Consensus(p.params); agreed.HasBuyQuorum() {
		p.noteQuotes(r, agreed)
		p.watch.NoteMark(r, agreed.Median())
		p.heartbeat()
	}
}

// probe reads the sources while no position is held, only to learn whether they have a quorum. A source
// may have a quota, so it is asked no more often than for the stop checks.
func (p *prices) probe(ctx context.Context) {
	ms := p.Clock.Wall().UnixMilli()
	// This counts from the last request, so that one that has waited on a dead connection is soon repeated.
	sinceAsked := time.Duration(ms-p.latest.MS) * time.Millisecond
	if !p.checksStops() || sinceAsked.Abs() < max(p.Config.Tick.StopCheck, probeInterval/2) {
		return
	}
	ctx, cancel := p.Clock.WithTimeout(ctx, p.InputTime())
	defer cancel()
	r := core.Reading{MS: ms, Quotes: p.Check(ctx, ms)}
	p.noteQuotes(r, r.Consensus(p.params))
	p.Leadership.Progress()
}

// noteQuotes is noteReading for a reading that core has not checked.
func (p *prices) noteQuotes(r core.Reading, agreed guard.Consensus) {
	p.noteReading(r, agreed, agreed.HasBuyQuorum(), agreed.HasBuyQuorum())
}

// noteReading remembers a reading, whose consensus is agreed. fresh and confirmed are as for
// core.Params.IsOutage.
func (p *prices) noteReading(r core.Reading, agreed guard.Consensus, fresh, confirmed bool) {
	if !confirmed && !p.state.Holds() { // Core looks for a confirmed price only for a position.
		confirmed = agreed.HasExitQuorum()
	}
	p.latest = SourceReading{MS: r.MS, Quotes: r.Quotes, NoQuorum: !fresh, Outage: p.params.IsOutage(fresh, confirmed)}
}

// readWithin makes one reading, and reports whether that used up its time.
func (p *prices) readWithin(
	ctx context.Context, limit time.Duration,
) (r core.Reading, found core.Finding, timedOut bool) {
	ctx, cancel := p.Clock.WithTimeout(ctx, limit)
	defer cancel()
	begun := watch.Time(p.Clock.Boot())
	r = p.newReading()
	p.venueBid.Store(0)
	bid := async(p.Clock, func() fixed.Value { return p.askBid(ctx) })
	r.Quotes = p.pollSources(ctx, r.MS, func(ctx context.Context) []guard.Quote {
		return p.askSources(ctx, r.MS, false)
	})
	r.Bid = bid()
	p.vet(r)
	agreed := r.Consensus(p.params)
	r.Bid = cmp.Or(r.Bid, p.quotedBid(r, agreed))
	timedOut = ctx.Err() != nil
	if p.dropClosedBid(context.WithoutCancel(ctx), &r) {
		agreed = r.Consensus(p.params)
	}
	p.tie.SetLongestDelay(watch.Time(p.longestTieDelay(p.executor.VenueLatency().Response)))
	r.TieMS = p.tie.Note(begun, p.params, p.state, r, agreed.ExitPrice())
	p.simulate(r, agreed)
	found = core.CheckReading(p.params, p.state, r)
	p.outage.Note(begun, p.params.IsOutage(found.Fresh.OK, found.Confirmed))
	p.watch.NoteMark(r, found.Mark)
	r.Fall = p.fall(r.MS, found.Mark)
	return r, found, timedOut
}

// fall returns core.Reading.Fall for the mark of a reading at the Unix time ms.
func (p *prices) fall(ms int64, mark fixed.Value) fixed.Value {
	if !p.params.Pool {
		return 0
	}
	return p.watch.Fall(watch.Mark{Price: mark, MS: ms}, watch.Time(p.executor.SwapWait()))
}

// newReading returns a reading that begins now, without its prices.
func (p *prices) newReading() core.Reading {
	ms := p.Clock.Wall().UnixMilli()
	return core.Reading{MS: ms, LastMark: p.watch.Mark().Price, RecentHigh: p.watch.RecentHigh(ms)}
}

// assess computes a tick's facts, passes its prices to a simulated venue, and updates the timers of an outage
// and of a tie. agreed is the consensus of the tick's quotes, and begun is the tick's start on Clock.Boot.
func (p *prices) assess(obs *core.Observation, agreed guard.Consensus, facts *core.Facts, begun time.Duration) {
	obs.RecentHigh = p.watch.RecentHigh(obs.MS)
	r := obs.Reading()
	r.LastMark = p.watch.Mark().Price
	obs.TieMS = p.tie.Note(watch.Time(begun), p.params, p.state, r, agreed.ExitPrice())
	core.AssessInto(facts, p.params, p.state, obs)
	p.noteReading(r, agreed, facts.Fresh.OK, facts.PriceConfirmed())
	if facts.Fresh.OK {
		obs.Fall = p.fall(obs.MS, facts.Price)
		p.simulateOwnBid(r)
		p.executor.SetPrice(facts.Fresh.Median, facts.Fresh.Spread)
	} else {
		p.simulate(r, agreed)
	}
	gap := obs.Account.Gap
	p.executor.UpdateGap(&obs.Account)
	p.outage.Note(watch.Time(begun), p.latest.Outage)
	if obs.Account.TakesNoSell() && !p.state.OutlastsOutage(p.params) {
		p.outage.Restart(watch.Time(begun))
	}
	heldStale := !facts.Fresh.OK && p.state.Holds()
	if heldStale {
		obs.StaleMS = p.outage.MS()
		obs.LastMark = p.watch.Mark().Price
	}
	if heldStale || obs.Account.Gap != gap {
		core.AssessInto(facts, p.params, p.state, obs)
	}
}

// notePrices passes the tick's own prices to the status.
func (p *prices) notePrices(obs *core.Observation, facts *core.Facts) {
	if facts.Fresh.OK {
		p.watch.NoteMark(obs.Reading(), facts.Price)
		return
	}
	p.watch.NoteMark(obs.Reading(), core.CheckReading(p.params, p.state, obs.Reading()).Mark)
}

// askBid asks the venue for its bid, unless one of the accepted sources is its ticker.
func (p *prices) askBid(ctx context.Context) fixed.Value {
	if p.Config.Oracle.VenueSource != "" && !p.edited.Unconfirmed {
		return 0
	}
	bid := p.executor.Bid(ctx)
	p.venueBid.Store(int64(bid))
	return bid
}

// quotedBid returns the bid of the source that is the venue's ticker, or 0. The limits for sources do
// not apply, because a direct request would get the same response. So a wrong clock, a slow response
// or a wide spread may cost the source its vote, but never leaves the position without a bid.
func (p *prices) quotedBid(r core.Reading, agreed guard.Consensus) fixed.Value {
	if !p.executor.HasBid() {
		return simulatedBid(r, agreed)
	}
	name := p.Config.Oracle.VenueSource
	if name == "" {
		return 0
	}
	for i := range r.Quotes {
		if q := &r.Quotes[i]; q.Source == name && q.Err == "" {
			return max(q.Price, 0)
		}
	}
	return 0
}

// simulatedBid returns the price of the only fresh source if that is too few for a market price, and otherwise
// 0. A Live agent then follows its venue's bid, so a simulated venue must have one too. A streamed reading
// has none, because the sources that it lacks may well work.
func simulatedBid(r core.Reading, agreed guard.Consensus) fixed.Value {
	if r.Streamed {
		return 0
	}
	return agreed.LonePrice()
}

// simulate passes a reading's market price and spread to a simulated venue. Two sources that disagree give it no
// bid, because either may be frozen. A streamed reading never takes the bid away: see simulatedBid.
func (p *prices) simulate(r core.Reading, agreed guard.Consensus) {
	p.simulateOwnBid(r)
	if fresh := agreed.Freshness(); fresh.OK {
		p.executor.SetPrice(fresh.Median, fresh.Spread)
		return
	}
	bid := agreed.ExitPrice()
	if agreed.TwoDisagree() {
		bid = 0
	}
	if bid = cmp.Or(bid, r.Bid); bid > 0 || !r.Streamed {
		p.executor.SetPrice(bid, 0)
	}
}

// simulateOwnBid passes the bid of the exchange that a Paper agent names to its simulated venue. A wide
// spread does not count against that bid, because books are wide in the crashes that reach a stop. A
// streamed reading never takes the bid away, because the exchange may still answer polls.
func (p *prices) simulateOwnBid(r core.Reading) {
	name := p.Config.Oracle.PaperSource
	if name == "" {
		return
	}
	var bid fixed.Value
	for i := range r.Quotes {
		q := &r.Quotes[i]
		if q.Source == name && q.Err == "" && q.AgeMS(r.MS) <= p.params.Freshness.MaxAgeMS[i] {
			bid = max(q.Price, 0)
		}
	}
	if bid > 0 || !r.Streamed {
		p.executor.SetOwnBid(bid)
	}
}
