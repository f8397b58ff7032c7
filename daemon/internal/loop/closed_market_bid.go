package loop

import (
	"context"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file holds the rule for the bid of a market that takes no sells, as in Kraken's mode post_only. Its
// order book is thin, and an exit that began then would sell after the market has reopened and recovered.
//
// The bid is left out of a reading only if it alone has reached the stop, and the exchange has just said
// that the market is closed. So a fall that any other source shows begins the exit as usual, and so does
// any low bid while the status can't be read.

// marketStatusLife is how long the market's status is reused. It spares a request for the reading that
// confirms a breach, and is the longest that a stop can be late after the market has reopened.
const marketStatusLife = 3 * time.Second

// closedMarketErr is the guard.Quote.Err of the venue's ticker while its bid is left out.
const closedMarketErr = "status: the market takes no sells, so its low bid does not count"

// marketStatus is the last response to venue.Closable. It is valid until that time of Clock.Boot.
type marketStatus struct {
	closed bool
	until  time.Duration
}

// dropClosedBid removes the venue's bid from a reading if the rule says so, and reports whether it has.
func (p *prices) dropClosedBid(ctx context.Context, r *core.Reading) bool {
	market, closable := p.executor.Venue.(venue.Closable)
	if !closable || r.Bid == 0 || !holdsPosition(p.state) {
		return false
	}
	stop := p.state.StopPrice(p.params)
	if r.Bid > stop {
		return false
	}
	others := slices.Clone(r.Quotes)
	for i, q := range others {
		if q.Source == p.Config.Oracle.VenueSource {
			others[i] = guard.Quote{Source: q.Source, Received: q.Received, Err: closedMarketErr}
		}
	}
	if fresh := p.params.Freshness.ExitPrices(others, r.MS); len(fresh) > 0 && fresh[0] <= stop {
		return false
	}
	if p.Clock.Boot() >= p.market.until {
		ctx, cancel := p.Clock.WithTimeout(ctx, lateTime)
		defer cancel()
		p.market.closed = market.ClosedToSells(ctx)
		p.market.until = p.Clock.Boot() + marketStatusLife
	}
	if p.market.closed {
		r.Quotes = others
		r.Bid = 0
	}
	return p.market.closed
}
