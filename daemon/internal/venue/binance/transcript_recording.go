package binance

import "github.com/taudaemon/taudaemon/daemon/internal/venue/transcript"

// Record implements spot.Driver.
func (d *driver) Record(t *transcript.Transcript) *transcript.Tap {
	market := transcript.Market{Venue: d.Name(), Pair: d.config.Pair, Symbol: d.config.Market, US: d.config.US}
	d.tap = t.Tap(market, d.clock, func() transcript.Scope {
		return transcript.Scope{
			Ours:    []string{d.config.Pair, d.base, d.quote, "LD" + d.base},
			Secrets: []string{d.key.Reveal(), d.secret.Reveal().HMAC, d.accountID},
		}
	})
	return d.tap
}
