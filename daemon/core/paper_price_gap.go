package core

// This file holds core's part of the rule for a gap in the prices of the paper venue. Package paper has the rest.
//
// The venue refuses a sell while it has no bid, and it knows that for certain. So an exit is ordered once, and
// then waits for the bid. A real venue's Account.SellsRejected may be minutes old, so its sells are still tried.

// PriceGap is what the paper venue knows of a gap in its prices. It is zero at a real venue.
type PriceGap struct {
	// NoBid is true if the last reading of the sources gave the venue no bid.
	NoBid bool `json:"no_bid,omitempty"`
	// SinceMS is the Unix time in milliseconds from which the stop order has yet to meet the market's
	// prices, or 0.
	SinceMS int64 `json:"since_ms,omitzero"`
	// Unwatched is set for the rest of a position once it applies.
	Unwatched Unwatched `json:"unwatched,omitempty"`
}

// RefusesSells reports whether the venue lacks a bid, or does not know yet whether its stop order has sold.
func (g PriceGap) RefusesSells() bool { return g.NoBid || g.SinceMS > 0 }

// Unwatched says why a trade on paper may have ended otherwise with real money. It is empty for most trades.
type Unwatched string

const (
	// UnwatchedOutage: the position was kept through an outage, in which a real venue might have sold it.
	UnwatchedOutage Unwatched = "outage"
	// UnwatchedGap: no candles show whether the price reached the stop order during a gap.
	UnwatchedGap Unwatched = "gap"
	// UnwatchedJump: the price fell through the stop order's trigger and limit within one candle of a gap. A real
	// order may or may not have filled then.
	UnwatchedJump Unwatched = "jump"
)

// awaitsBid reports whether the pending exit waits for the paper venue to have a bid. account may be nil.
func (s *State) awaitsBid(account *Account) bool {
	return account != nil && account.Gap.NoBid && (s.SellTried || s.Stop() != nil)
}

// noteGap keeps the gap of a position, so that the venue of the next process can continue with it.
func (s *State) noteGap(a *Account) {
	s.Gap = PriceGap{}
	if s.Position.Qty > 0 {
		s.Gap = a.Gap
	}
}
