package portfolio

import (
	"fmt"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/kraken"
)

// Check returns an error if two agents of a file share a key that can serve only one.
func Check(all []*config.Config) error {
	for i, c := range all {
		users := 1
		for _, earlier := range all[:i] {
			if !SameKey(earlier, c) {
				continue
			}
			users++
			if why := cannotShare(earlier, c, users); why != "" {
				return fmt.Errorf("spec.venue.%s.secretRef: %s and %s have the same key, %s; "+
					"make a key for each market", c.Venue.Kind, earlier.Name, c.Name, why)
			}
		}
	}
	return nil
}

// cannotShare returns why a and b can't share a key, or "". users is the total number of agents
// with that key.
func cannotShare(a, b *config.Config, users int) string {
	_, exchange := a.Venue.Live.(*config.ExchangeVenue)
	switch {
	case !exchange:
		return "and could hold up each other's exits"
	case a.Venue.Secret != b.Venue.Secret:
		return "but in two Secrets, whose limits would count separately"
	case a.Venue.Live.Server() != b.Venue.Live.Server():
		return "but different URLs"
	case a.Venue.Kind != "kraken":
		return ""
	case users > kraken.MarketsPerKey:
		return fmt.Sprintf("which serves at most %d markets", kraken.MarketsPerKey)
	case a.Params.StopStepBps == 0 || b.Params.StopStepBps == 0:
		return "whose rate limit would delay exits after a crash without spec.risk.exchangeStop"
	}
	return ""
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
