package agent

import (
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle"
)

// keepEarlierStep keeps the step of the simulated prices on which the position was opened. The
// ledger does not record that step, so it is found as the one that gives exactly the last price.
func (s *settings) keepEarlierStep(state *core.State) {
	earlier := oracle.FitStep(s.sources, state.Tick, func(quotes []guard.Quote) bool {
		agreed := guard.NewConsensus(&s.config.Params.Freshness, quotes, quotes[0].Received)
		return agreed.HasBuyQuorum() && agreed.Median() == state.LastPrice
	})
	if earlier != nil {
		s.sources = earlier
		s.waiting = append(s.waiting, "the new step of the simulated prices")
	}
}
