package binance

import "github.com/taudaemon/taudaemon/daemon/venue/transcript"

// Record implements transcript.Recorder.
func (v *Venue) Record(t *transcript.Transcript) {
	market := transcript.Market{Venue: v.Name(), Pair: v.config.Pair, Symbol: v.config.Market}
	v.tap = t.Tap(market, v.clock, func() transcript.Scope {
		return transcript.Scope{
			Ours:    []string{v.config.Pair, v.base, v.quote, "LD" + v.base},
			Secrets: []string{v.key.Reveal(), v.secret.Reveal().HMAC, v.accountID},
		}
	})
}
