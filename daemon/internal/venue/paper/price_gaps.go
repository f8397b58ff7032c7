package paper

import (
	"cmp"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// This file holds the complete rule for a gap in the venue's prices, whether a restart, sleep or an outage has
// caused it:
//
//  1. Without a bid, the venue refuses to buy and to sell. A stop order is accepted, and keeps resting.
//  2. The first price after a gap of leastGapMS begins a request for the missed candles, if a stop order rests.
//     Nobody waits for that request. Until it ends, the stop order sees no new price, and can't be cancelled.
//  3. The stop order then meets each candle. The price is taken to pass through every level from the open down to
//     the low, and then up to the high. A fill has the time of its candle.
//     But a real order may be left behind by a candle that passes its limit too. So that candle fills the order
//     only if the price has returned to the limit since, which would have filled the real one as well.
//  4. If the request fails and the prices are gone again, the next price repeats it.
//  5. Wherever a real venue might have done something else, the trade is marked: see core.Unwatched.

const (
	// leastGapMS is the length of the shortest candle that exchanges serve.
	leastGapMS = 60_000
	// sameMarketBps is how far candles may be from the bids around their gap. Candles that are farther from both
	// belong to another market than the price sources do.
	sameMarketBps = 1000
)

// Candle has the prices of a market from one Unix time in milliseconds to another.
type Candle struct {
	FromMS, ToMS           int64
	Open, High, Low, Close fixed.Value
}

// Missed is a gap, by Config.ClientNow, and the trigger of the stop order that has rested during it.
type Missed struct {
	From, To time.Time
	Trigger  fixed.Value
}

// gap is the state of that rule. Its times are those of Config.Now, in Unix milliseconds.
type gap struct {
	// pricedMS is when the stop order last got a bid. outageMS is when noBid last became true, or 0.
	pricedMS, outageMS int64
	noBid              bool
	// sinceMS is the time from which the stop order has yet to meet candles, or 0. bidBefore was the bid then.
	sinceMS   int64
	bidBefore fixed.Value
	// request returns those candles, or none if it fails. It is nil unless it has yet to be read.
	request *task.Future[[]Candle]
	// resumed is set from Resume until the first bid. The times are those of an earlier process until then.
	resumed bool
	// sold is set if the last order is a stop order that a candle or the exchange's own bid has
	// filled. The agent's stop checks see neither.
	sold      bool
	unwatched core.Unwatched
}

func (g *gap) mark(why core.Unwatched) { g.unwatched = cmp.Or(g.unwatched, why) }

// Resume continues from the state that an earlier process has left in the ledger: its stop order rests again, and
// has missed the prices since the last tick that had any.
func (v *Venue) Resume(s *core.State) {
	if s.Position.Qty == 0 {
		return
	}
	v.gap = gap{
		pricedMS:  cmp.Or(s.Gap.SinceMS, s.Journal.MS),
		bidBefore: s.LastPrice,
		resumed:   true,
		unwatched: s.Gap.Unwatched,
	}
	if stop := s.Stop(); stop != nil {
		v.Restore(venue.OrderOf(stop))
	}
}

// SetPrice implements venue.Simulator. A recorded market has no gaps, because its next price fills an order.
func (v *Venue) SetPrice(bid, ask fixed.Value) {
	if v.config.Market != nil {
		if bid > 0 {
			v.move(bid)
			v.bid = bid
			v.ask = ask
		}
		return
	}
	now := v.advance()
	g := &v.gap
	if g.noBid && now-g.outageMS >= cmp.Or(min(v.config.Grace.Milliseconds(), leastGapMS), leastGapMS) {
		g.mark(core.UnwatchedOutage)
	}
	if bid <= 0 {
		if !g.noBid {
			g.outageMS = now
		}
		g.noBid = true
		return
	}
	g.noBid = false
	v.bid = bid
	v.ask = ask
	if v.ownBid == 0 {
		v.showStop(bid, now)
	}
}

// SetOwnBid implements venue.Simulator.
func (v *Venue) SetOwnBid(bid fixed.Value) {
	now := v.advance()
	v.ownBid = bid
	if bid == 0 {
		return
	}
	stop := v.restingStop()
	v.showStop(bid, now)
	if stop != nil && !stop.resting() {
		v.gap.sold = true
	}
}

// showStop shows a current bid to the stop order, unless that order must first meet the candles of a gap.
func (v *Venue) showStop(bid fixed.Value, now int64) {
	g := &v.gap
	v.noteGap(now)
	if g.sinceMS == 0 {
		v.move(bid)
		return
	}
	v.stopBid = bid
	if g.request == nil {
		candles := v.config.Candles
		offset := v.clockOffset(now)
		missed := Missed{time.UnixMilli(g.sinceMS + offset), time.UnixMilli(now + offset), v.restingStop().Trigger}
		g.request = task.Async(func() []Candle { return candles(missed) })
	}
}

// noteGap notes that a bid has arrived, and whether a stop order has missed candles before it.
func (v *Venue) noteGap(now int64) {
	g := &v.gap
	stop := v.restingStop()
	if g.resumed && stop != nil {
		// The host's clock may have been wrong when this process began, and the venue's clock has followed it.
		stop.comes -= v.clockOffset(now)
		g.pricedMS -= v.clockOffset(now)
	}
	g.resumed = false
	if v.hasMissedPrices(now) {
		if g.sinceMS == 0 {
			g.sinceMS = max(g.pricedMS, stop.comes, 1)
			g.bidBefore = cmp.Or(v.stopBid, g.bidBefore)
		}
		g.request = nil // An earlier request lacks the end of this gap.
	}
	g.pricedMS = now
}

// hasMissedPrices reports whether a stop order has rested for a whole candle since the last bid.
func (v *Venue) hasMissedPrices(now int64) bool {
	stop := v.restingStop()
	return v.config.Candles != nil && stop != nil && now-max(v.gap.pricedMS, stop.comes) >= leastGapMS
}

// clockOffset returns what turns a time of the venue's clock into one of the host's, which candles use too.
func (v *Venue) clockOffset(now int64) int64 {
	if v.config.ClientNow == nil {
		return 0
	}
	return v.config.ClientNow().UnixMilli() - now
}

// Gap implements venue.Simulator.
func (v *Venue) Gap() core.PriceGap {
	g := &v.gap
	known := core.PriceGap{NoBid: g.noBid}
	if v.base > 0 {
		known.Unwatched = g.unwatched
	}
	switch {
	case v.config.Candles == nil || v.restingStop() == nil:
	case g.resumed:
		known.SinceMS = max(g.pricedMS, 1)
	case g.noBid || g.sinceMS > 0:
		known.SinceMS = cmp.Or(g.sinceMS, g.pricedMS) + v.clockOffset(v.config.Now().UnixMilli())
	}
	return known
}

// CatchingUp implements venue.Simulator.
func (v *Venue) CatchingUp() bool { return v.gap.request != nil || v.gap.sold }

// takeCandles applies the missed candles, if their request has ended, and then the latest bid.
func (v *Venue) takeCandles(now int64) {
	g := &v.gap
	select {
	case <-g.request.Done():
	default:
		return
	}
	candles := g.request.Wait()
	g.request = nil
	if len(candles) == 0 && (g.noBid && v.ownBid == 0 || now-g.pricedMS >= leastGapMS) {
		return
	}
	offset := v.clockOffset(now)
	since := g.sinceMS + offset
	g.sinceMS = 0
	bid := v.stopBid
	if n := len(candles); n == 0 || !near(candles[0].Open, g.bidBefore) && !near(candles[n-1].Close, bid) {
		g.mark(core.UnwatchedGap)
		candles = nil
	}
	for i, c := range candles {
		stop := v.restingStop()
		if stop == nil {
			break
		}
		before := stop.filled
		v.meet(stop, c, stop.comes+offset, func() bool {
			reaches := func(later Candle) bool { return later.High >= stop.Limit }
			return max(c.Close, bid) >= stop.Limit || slices.ContainsFunc(candles[i+1:], reaches)
		})
		if stop.filled > before {
			stop.soldMS = max(c.FromMS, since)
			g.sold = true
		}
	}
	v.move(bid)
}

// meet applies a candle to a stop order that was placed at the Unix time placedMS. recovers reports whether
// the price has reached the order's limit after the candle's low.
func (v *Venue) meet(stop *order, c Candle, placedMS int64, recovers func() bool) {
	switch {
	case c.ToMS <= placedMS:
		return
	case c.FromMS < placedMS && c.Close > stop.Trigger: // The low may be older than the order.
		if c.Low <= stop.Trigger {
			v.gap.mark(core.UnwatchedGap)
		}
		return
	case c.FromMS < placedMS: // The price was above the trigger when the order was accepted.
		c.Open = stop.Trigger + 1
	}
	v.move(c.Open)
	next := c.High
	if !stop.triggered && c.Low <= stop.Trigger {
		next = stop.Trigger
		if c.Low < stop.Limit {
			v.gap.mark(core.UnwatchedJump)
			if !recovers() {
				next = c.Low
			}
		}
	}
	v.move(next)
}

// near reports whether a price is within sameMarketBps of a bid.
func near(price, bid fixed.Value) bool {
	most, _ := bid.MulBps(sameMarketBps, fixed.Ceil) // A fraction can't overflow.
	return max(price-bid, bid-price) <= most
}
