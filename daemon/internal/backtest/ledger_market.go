package backtest

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
)

// recordedMarket is the price sources and the venue of a loop that repeats a ledger. The paper venue fills all
// orders. recordedMarket adds only what the ledger knows of a Paper agent's venue: an order that was lost with
// its process, and a stop order that waited for missed candles.
type recordedMarket struct {
	*paper.Venue
	script *script
	// latest is the last recorded reading that has quotes.
	latest core.Reading
	// gatheredMS is when the last quote of the tick in progress arrived, or 0 once that time has passed.
	gatheredMS int64
	// gapSinceMS is the recorded core.PriceGap.SinceMS.
	gapSinceMS int64
	// slippageBps is that of the recorded paper venue, as far as its buys show it.
	slippageBps int64
}

// venueFor returns loop.Deps.NewVenue. Each start has a new venue, as that of a Paper agent has.
func (m *recordedMarket) venueFor(c *config.Config) func(*core.State) (venue.Venue, error) {
	return func(s *core.State) (venue.Venue, error) {
		m.script.own = s
		clock := m.script.clock()
		begun := clock.Wall().Add(-clock.Boot())
		settings := paper.Configured(c, func() time.Time { return begun.Add(clock.Boot()) })
		settings.ClientNow = clock.Wall
		m.Venue = paper.New(settings, s.Position.Qty+s.Remainder, s.CashWith(c.Params.Capital))
		m.Resume(s)
		return m, nil
	}
}

// see takes the prices and the account of a record. Either may be missing.
func (m *recordedMarket) see(r core.Reading, a *core.Account) {
	if len(r.Quotes) > 0 {
		m.latest = r
	}
	if a != nil {
		m.gapSinceMS = a.Gap.SinceMS
	}
}

// reach moves the market to a price for which the ledger has no quotes.
func (m *recordedMarket) reach(price fixed.Value) {
	now := m.script.now
	quotes := make([]guard.Quote, len(m.latest.Quotes))
	for i := range quotes {
		quotes[i] = guard.Quote{Source: m.latest.Quotes[i].Source, Price: price, Published: now, Received: now}
	}
	m.latest = core.Reading{MS: now, Quotes: quotes}
	m.gapSinceMS = 0
	m.Venue.SetOwnBid(0)
	m.Venue.SetPrice(price, price)
}

// reading returns the latest quotes as if they were requested at the Unix time ms. The ledger has no newer ones.
func (m *recordedMarket) reading(ms int64) core.Reading {
	quotes := slices.Clone(m.latest.Quotes)
	for i := range quotes {
		q := &quotes[i]
		for _, at := range []*int64{&q.Published, &q.Received, &q.Server, &q.Asked} {
			if *at != 0 {
				*at += ms - m.latest.MS
			}
		}
	}
	return core.Reading{MS: ms, Quotes: quotes}
}

// gather is loop.Deps.Gather. The time that the slowest source took passes in Account, because an agent reads
// its venue concurrently, at the start of the tick.
func (m *recordedMarket) gather(_ context.Context, _ uint64, ms int64) []guard.Quote {
	quotes := m.reading(ms).Quotes
	for i := range quotes {
		if at := quotes[i].Received; at-ms < longestTickMS {
			m.gatheredMS = max(m.gatheredMS, at)
		}
	}
	return quotes
}

// check is loop.Deps.Check.
func (m *recordedMarket) check(_ context.Context, ms int64) []guard.Quote {
	return m.reading(ms).Quotes
}

// noteFill learns the slippage of the recorded paper venue from a buy.
func (m *recordedMarket) noteFill(e *event) {
	if e.outcome == nil || e.outcome.Side != core.Buy || len(e.outcome.Fills) == 0 || e.open == nil {
		return
	}
	decided := e.open.Reference
	if bps, err := fixed.MulDiv(e.outcome.Fills[0].Price-decided, fixed.BpsScale, decided, fixed.Floor); err == nil {
		m.slippageBps = min(max(int64(bps), 0), fixed.BpsScale-1)
	}
}

// bidOfStopFill returns the market's bid when the recorded exchange stop filled. On paper, the fill shows it.
// At a real venue, the price has fallen from the trigger to the fill. The loop's own stop sells where that fall
// reaches it, and the rest is the slippage that the comparison measures.
func (m *recordedMarket) bidOfStopFill(e *event) fixed.Value {
	price := e.outcome.Fills[0].Price
	if !m.script.onPaper {
		return min(max(price, stanceOf(m.script.own).trigger), e.stance.trigger)
	}
	bid, _ := fixed.MulDiv(price, fixed.BpsScale, fixed.Value(fixed.BpsScale-m.slippageBps), fixed.Ceil)
	return min(cmp.Or(bid, price), e.stance.trigger)
}

// awaitsCandles reports whether the stop order has yet to meet the candles of a gap. The ledger lacks those
// candles, but it has the fill that they led to.
func (m *recordedMarket) awaitsCandles() bool { return m.gapSinceMS > 0 && m.script.own.Stop() != nil }

// SetPrice implements venue.Simulator.
func (m *recordedMarket) SetPrice(bid, ask fixed.Value) {
	if bid <= 0 || !m.awaitsCandles() {
		m.Venue.SetPrice(bid, ask)
	}
}

// SetOwnBid implements venue.Simulator.
func (m *recordedMarket) SetOwnBid(bid fixed.Value) {
	if bid == 0 || !m.awaitsCandles() {
		m.Venue.SetOwnBid(bid)
	}
}

// Gap implements venue.Simulator.
func (m *recordedMarket) Gap() core.PriceGap {
	gap := m.Venue.Gap()
	if m.awaitsCandles() {
		gap.SinceMS = m.gapSinceMS
	}
	return gap
}

// Account implements venue.Venue.
func (m *recordedMarket) Account(ctx context.Context) core.Account {
	a := m.Venue.Account(ctx)
	a.Gap = m.Gap()
	a.SellsRejected = a.Gap.RefusesSells()
	if m.gatheredMS > m.script.now {
		m.script.moveTo(m.gatheredMS)
	}
	m.gatheredMS = 0
	return a
}

// Do implements venue.Venue.
func (m *recordedMarket) Do(ctx context.Context, o venue.Order) venue.OrderStatus {
	if m.script.killed() {
		return venue.OrderStatus{Result: core.Ambiguous, Reason: "the process has ended"}
	}
	return m.Venue.Do(ctx, o)
}

// Cancel implements venue.Venue.
func (m *recordedMarket) Cancel(ctx context.Context, o venue.Order) venue.OrderStatus {
	if m.script.killed() || m.awaitsCandles() {
		return m.Query(ctx, o)
	}
	return m.Venue.Cancel(ctx, o)
}
