package core

import "github.com/taudaemon/taudaemon/daemon/fixed"

// This file holds the complete rule for price sources that contradict the venue's own bid, without
// outnumbering it. The venue counts as one witness, whether or not it is a source.
//
// A tie is a reading whose bid is below the floor, although no more witnesses contradict that bid
// than agree with it. One reading can't tell a stuck source from a dip at the venue. Time can,
// because a dip ends:
//
//   - For TieLimitMS, the bid is ignored as usual. The sources do not raise the position's price
//     meanwhile, so that a false price takes no profit and moves no trailing stop.
//   - After that, the bid is the market for as long as the tie lasts, and the sources are no quorum.
//
// Sources that are down contradict nothing, so a bid that is ignored in an outage is a tie too. The
// venue gets no extra vote: that would sell at the bottom of every dip at a venue that is a source.
//
// The venue also overrules a single source that shows a fall through the stop price, while the
// venue bids above the stop price. That source is no quorum either, and price_outage.go says what follows.
// Two sources need no such rule, because the market is the higher one of two prices.
//
// None of this applies to a liquidity pool, whose bid an attacker can move.

// TieLimitMS is how long a tie must last until the venue's bid is the market, in milliseconds.
const TieLimitMS = 60_000

// Tied reports whether a reading is a tie, however long that has lasted. market is the reading's
// guard.Consensus.ExitPrice.
func (s *State) Tied(p *Params, r Reading, market fixed.Value) bool {
	if p.Pool || r.Bid == 0 || s.Position.Qty == 0 {
		return false
	}
	v := s.reportedPrices(p, r, market)
	v.floor = s.floor(p, v, false)
	if !v.bidIgnored() {
		return false
	}
	var agree, contradict int
	for _, price := range p.Freshness.ExitPrices(r.Quotes, r.MS) {
		// A source contradicts the bid if the bid would be ignored with that source as the market.
		if r.Bid < s.floor(p, prices{market: price}, false) {
			contradict++
		} else {
			agree++
		}
	}
	if agree == 0 || !p.VenueIsSource {
		agree++
	}
	return contradict <= agree
}

// bidWinsTie reports whether a reading is a tie that has lasted long enough.
func (s *State) bidWinsTie(p *Params, r Reading, market fixed.Value) bool {
	return r.TieMS >= TieLimitMS && s.Tied(p, r, market)
}

// fallsAlone reports whether the only fresh source shows a fall through the stop price that the
// venue's bid does not show. A source within the tolerance of the bid is merely the first to see a
// fall.
func (s *State) fallsAlone(p *Params, r Reading) bool {
	if p.Pool || r.Bid == 0 || p.Freshness.MinQuorum > 1 {
		return false
	}
	fresh := p.Freshness.ExitPrices(r.Quotes, r.MS)
	if len(fresh) != 1 {
		return false
	}
	stop := s.StopPrice(p)
	return fresh[0] <= stop && stop < r.Bid && fresh[0] < below(r.Bid, p.Freshness.ExitToleranceBps())
}

// venueOverrules reports whether the venue's bid values the position in place of the sources.
func (s *State) venueOverrules(p *Params, r Reading, market fixed.Value) bool {
	return s.bidWinsTie(p, r, market) || s.fallsAlone(p, r)
}
