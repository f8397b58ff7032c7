package check

import (
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

// enoughSources is the number of price sources with which one may fail, because two others still confirm the price.
const enoughSources = 3

// sourceWarnings warns of price sources whose ordinary behaviour would sell a position.
func sourceWarnings(c *config.Config) (all []string) {
	count := len(c.Oracle.Sources)
	if c.Venue.Live != nil && c.Params.StopStepBps == 0 && count < enoughSources {
		all = append(all, fmt.Sprintf("spec.oracle: the agent has no stop order at an exchange, so it needs %d price "+
			"sources, got %d; with fewer, the maintenance of one source can sell its position", enoughSources, count))
	}
	for i, source := range c.Resource.Spec.Oracle.Sources {
		if source.Chainlink == nil {
			continue
		}
		if source.MaxAge == "" {
			all = append(all, fmt.Sprintf("spec.oracle.sources[%d].maxAge: a Chainlink feed is rarely updated, so "+
				"its price will soon count as too old; set maxAge just above the feed's heartbeat", i))
		}
		if count < enoughSources {
			all = append(all, fmt.Sprintf("spec.oracle.sources[%d]: a Chainlink feed lags the market, so it needs %d "+
				"other sources, got %d; with fewer, an ordinary move can sell a position", i, enoughSources-1, count-1))
		}
	}
	return all
}
