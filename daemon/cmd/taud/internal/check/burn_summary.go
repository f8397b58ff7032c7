package check

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle"
)

// burnTerms describes which sales burn. It is empty for an agent without a share to burn.
func burnTerms(p *core.Params) []string {
	if p.BurnShareBps == 0 {
		return nil
	}
	share := explain.Percent(p.BurnShareBps) +
		" of a trade's profit, if the sale begins at a tick; that can't be undone"
	if p.Strategy.Kind == "" {
		return []string{share, "a sale between ticks, after a fault or by V35's timeout burns nothing"}
	}
	return []string{share, "a sale between ticks or after a fault burns nothing"}
}

// burnWarnings warns if a setting takes profits between ticks, where nothing is burned.
func burnWarnings(s *agent.Setup) []string {
	c := s.Config
	risk := &c.Params.Risk
	trails := risk.Stops.TrailingBps > 0
	takesProfit := trails || risk.Stops.ProfitBps > 0 || len(risk.ProfitByAge) > 0
	checked := c.Tick.StopCheck > 0 && (c.Tick.StopCheck < c.Tick.Interval || mostStream(c))
	byCheck := takesProfit && checked && !slices.ContainsFunc(s.Sources, oracle.SteppedByTick)
	byExchangeStop := trails && c.Params.StopStepBps > 0
	if c.Params.BurnShareBps == 0 || !byCheck && !byExchangeStop {
		return nil
	}
	return []string{"spec.economics.burnShareBps: your trailing stop or take-profit usually sells between ticks, " +
		"and such a sale burns nothing"}
}
