package kraken

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Bid implements venue.Bidder. The ticker is public, so it does not count against the key's rate
// limit. If it is throttled, only ticker requests back off, not the key's queries.
func (d *driver) Bid(ctx context.Context, _ fixed.Value) (fixed.Value, error) {
	return d.best(ctx, "bid")
}

// Ask implements venue.Asker, from the same ticker as Bid.
func (d *driver) Ask(ctx context.Context) (fixed.Value, error) {
	return d.best(ctx, "ask")
}

// best returns the best price on one side of the order book, which is bid or ask.
func (d *driver) best(ctx context.Context, side string) (fixed.Value, error) {
	if err := d.checkRateLimit(); err != nil {
		return 0, err
	}
	if d.client.now().Before(d.bidPausedUntil) {
		return 0, errors.New("ticker: rate limited")
	}
	var tickers map[string]map[string]json.RawMessage
	if f := d.client.public(ctx, "Ticker", url.Values{"pair": {d.config.Pair}}, &tickers); f != nil {
		if f.limited {
			d.bidPausedUntil = d.client.now().Add(limitedPause)
		}
		return 0, fmt.Errorf("ticker: %w", f)
	}
	for _, t := range tickers {
		var level []amount // the price, then the volumes, under the side's first letter
		if len(tickers) == 1 && json.Unmarshal(t[side[:1]], &level) == nil && len(level) > 0 {
			return level[0].Down()
		}
	}
	return 0, fmt.Errorf("ticker: expected the %s of one pair, found %d pairs or no %[1]s", side, len(tickers))
}
