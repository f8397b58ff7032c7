package config

import (
	"fmt"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
)

// Written holds what the manifest says, but its canonical form in Config.Resource does not show.
type Written struct {
	// Quorum is true if oracle.minQuorum is set, and Candles if strategy.candles is.
	Quorum, Candles bool
	// Venue is the exchange in spec.venue, also on paper. It may be BinanceUS, and is "" for none.
	Venue v1alpha1.Exchange
}

func newWritten(s *v1alpha1.TauDaemonSpec) Written {
	w := Written{Quorum: s.Oracle.MinQuorum != nil, Candles: agentspec.Strategy(s).Candles != ""}
	switch account := s.Venue.Exchange(); {
	case account == nil:
	case account.US:
		w.Venue = BinanceUS
	case s.Venue.Kraken != nil:
		w.Venue = v1alpha1.ExchangeKraken
	default:
		w.Venue = v1alpha1.ExchangeBinance
	}
	return w
}

// DescribeSetting returns a clause such as "risk.cooldownTicks is 8". path is as for --set. If the
// value comes from the original daemon's TOML file, which has other names, the clause adds that key
// and its line.
func (c *Config) DescribeSetting(path, value string) string {
	text := path + " is " + value
	key := c.origin.Keys["spec."+path]
	if line := c.origin.Lines["spec."+path]; key != "" && line > 0 {
		text += fmt.Sprintf(", from %s in line %d", key, line)
	}
	return text
}
