package kraken

import (
	"encoding/base64"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/internal/venue/transcript"
)

// Record implements spot.Driver.
func (d *driver) Record(t *transcript.Transcript) *transcript.Tap {
	market := transcript.Market{Venue: d.Name(), Pair: d.config.Pair, Symbol: d.config.Market}
	d.client.tap = t.Tap(market, d.client.machine, func() (s transcript.Scope) {
		keys := d.client.last
		s.Secrets = []string{keys.key.Reveal(), base64.StdEncoding.EncodeToString(keys.private.Reveal())}
		if p := d.pair; p != nil {
			base, quote, _ := strings.Cut(p.WebSocketName, "/")
			s.Ours = slices.Concat([]string{d.config.Pair, p.name, p.AlternateName, p.WebSocketName},
				d.namesOf(p.Base, base), d.namesOf(p.Quote, quote))
		}
		return s
	})
	return d.client.tap
}
