package kraken

import (
	"context"
	"encoding/json"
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
	return v.best(ctx, "bid")
}

// best returns the best price on one side of the order book, which is bid or ask.
func (v *Venue) best(ctx context.Context, side string) (fixed.Value, error) {
	if err := v.checkRateLimit(); err != nil {
		return 0, err
	}
	if v.client.now().Before(v.bidPausedUntil) {
		return 0, errors.New("ticker: rate limited")
	}
	var tickers map[string]map[string]json.RawMessage
	if f := v.client.public(ctx, "Ticker", url.Values{"pair": {v.config.Pair}}, &tickers); f != nil {
		if f.limited {
			v.bidPausedUntil = v.client.now().Add(limitedPause)
		}
		return 0, fmt.Errorf("ticker: %w", f)
	}
	for _, t := range tickers {
		var level []amount // the price, then the volumes, under the side's first letter
		if len(tickers) == 1 && json.Unmarshal(t[side[:1]], &level) == nil && len(level) > 0 {
			return level[0].down()
		}
	}
	return 0, fmt.Errorf("ticker: expected the %s of one pair, found %d pairs or no %[1]s", side, len(tickers))
}
