package kraken

import (
	"context"
	"errors"
	"fmt"
	"net/url"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

var _ venue.Bidder = (*Venue)(nil)

// Bid implements venue.Bidder. The ticker is public, so it does not count against the key's rate
// limit. It has a pause of its own, so that frequent bids cannot suspend the key's queries.
func (v *Venue) Bid(ctx context.Context, _ fixed.Value) (fixed.Value, error) {
	if err := v.checkRateLimit(); err != nil {
		return 0, err
	}
	if v.client.now().Before(v.bidPausedUntil) {
		return 0, errors.New("ticker: rate limited")
	}
	var tickers map[string]struct {
		Bid []amount `json:"b"` // the price, then the volumes
	}
	if f := v.client.public(ctx, "Ticker", url.Values{"pair": {v.config.Pair}}, &tickers); f != nil {
		if f.limited {
			v.bidPausedUntil = v.client.now().Add(limitedPause)
		}
		return 0, fmt.Errorf("ticker: %w", f)
	}
	for _, t := range tickers {
		if len(tickers) == 1 && len(t.Bid) > 0 {
			return t.Bid[0].down()
		}
	}
	return 0, fmt.Errorf("ticker: expected the bid of one pair, found %d pairs or no bid", len(tickers))
}
