package core

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
)

// This file holds the extra conditions under which streamed prices can trigger an exit. A streamed
// reading has no quotes from the sources that do not stream, so a breach in it is not enough:
//
//   - The streaming sources must be more than half of all sources. Otherwise the venue's bid would
//     replace sources that are healthy and merely were not asked.
//   - The limit must still be breached with the other sources counted at the last tick's price.
//     Otherwise a minority of the sources could trigger a sell.
//   - A second reading confirms the breach only if a new message has arrived. Otherwise the last
//     message of a stream that went silent would confirm itself.

// StreamsNeeded returns how many sources must stream for a streamed reading to count.
func StreamsNeeded(l *guard.FreshnessLimits) int { return len(l.MaxAgeMS)/2 + 1 }

// streamsShowMarket reports whether enough sources stream for the breach in r to count.
func (s *State) streamsShowMarket(p *Params, r Reading) bool {
	if len(p.Freshness.ExitPrices(r.Quotes, r.MS)) < StreamsNeeded(&p.Freshness) {
		return false
	}
	r.Streamed = false
	r.Quotes = slices.Clone(r.Quotes)
	for i := range r.Quotes {
		if r.Quotes[i].Err != "" {
			r.Quotes[i] = guard.Quote{Price: s.LastPrice, Published: r.MS, Received: r.MS}
		}
	}
	return CheckReading(p, s, r).Breach
}

// QuoteBreaches reports whether the price of q would be a breach if all sources had it.
func (s *State) QuoteBreaches(p *Params, q guard.Quote) bool {
	return q.Err == "" && s.Breaches(p, q.Price)
}

// streamedAgain reports whether a source whose streamed price breaches a limit has sent a new price
// or timestamp since the first reading.
func (s *State) streamedAgain(p *Params, first, latest Reading) bool {
	if len(first.Quotes) != len(latest.Quotes) {
		return false
	}
	for i, q := range latest.Quotes {
		old := &first.Quotes[i]
		if s.QuoteBreaches(p, q) && (q.Price != old.Price || q.Server != old.Server) {
			return true
		}
	}
	return false
}
