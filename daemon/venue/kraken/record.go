package kraken

import (
	"encoding/base64"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/venue/transcript"
)

// Record implements transcript.Recorder.
func (v *Venue) Record(t *transcript.Transcript) {
	market := transcript.Market{Venue: v.Name(), Pair: v.config.Pair, Symbol: v.config.Market}
	v.client.tap = t.Tap(market, v.client.machine, func() (s transcript.Scope) {
		keys := v.client.last
		s.Secrets = []string{keys.key.Reveal(), base64.StdEncoding.EncodeToString(keys.private.Reveal())}
		if p := v.pair; p != nil {
			base, quote, _ := strings.Cut(p.WebSocketName, "/")
			s.Ours = slices.Concat([]string{v.config.Pair, p.name, p.AlternateName, p.WebSocketName},
				v.namesOf(p.Base, base), v.namesOf(p.Quote, quote))
		}
		return s
	})
}
