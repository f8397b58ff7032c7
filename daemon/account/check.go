package account

import (
	"fmt"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/config"
)

// Check returns an error if two agents of a file share a key that can serve only one.
func Check(all []*config.Config) error {
	for i, c := range all {
		for _, earlier := range all[:i] {
			switch {
			case !SameKey(earlier, c):
			case c.Venue.Kind != "binance": // It has no nonce, and its rate limits are not the key's.
				return fmt.Errorf("spec.venue.%s.secretRef: %s and %s have the same key, and could hold up each "+
					"other's exits; make a key for each market", c.Venue.Kind, earlier.Name, c.Name)
			case c.Venue.Secret != earlier.Venue.Secret:
				return fmt.Errorf("spec.venue.%s.secretRef: the Secrets %s and %s have the same key, whose limits "+
					"would count twice; name only one of them", c.Venue.Kind, earlier.Venue.Secret, c.Venue.Secret)
			}
		}
	}
	return nil
}

// SameKey reports whether two Live agents have the same Secret, API key or wallet.
func SameKey(a, b *config.Config) bool {
	if a.Mode != config.ModeLive || b.Mode != config.ModeLive || a.Venue.Kind != b.Venue.Kind {
		return false
	}
	key := keyOf(a)
	return a.Venue.Secret == b.Venue.Secret || key != "" && key == keyOf(b)
}

// keyOf identifies the agent's API key or wallet. It returns "" if that can't be read.
func keyOf(c *config.Config) string {
	switch v := c.Venue.Live.(type) {
	case *config.ExchangeVenue:
		return v.KeyFile.Digest(v.URL)
	case *config.UniswapV2Venue:
		return fmt.Sprint(v.ChainID, " ", strings.ToLower(v.Account))
	}
	return ""
}
