package backtest

import (
	"fmt"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/config/agentspec"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Setting is the value that a run used for a field of the spec. Path is as for --set.
type Setting struct {
	Path  string `json:"path"`
	Value string `json:"value"`
}

// settings returns the sizing, costs and limits of c, including defaults. A limit that is off is
// left out. So is the strategy's URL, which may hold a credential.
func settings(c *config.Config) (all []Setting) {
	always := func(path string, value any) { all = append(all, Setting{path, fmt.Sprint(value)}) }
	ifSet := func(path string, value any) {
		if text := fmt.Sprint(value); text != "0" && text != "" && value != any(fixed.Max) {
			always(path, text)
		}
	}
	p := &c.Params
	ifSet("program", strings.Join(c.Strategy.Exec, " "))
	always("economics.capital", p.Capital)
	ifSet("economics.tradeQuantity", p.TradeQty)
	ifSet("economics.tradeShareBps", p.TradeShareBps)
	always("economics.feeBpsBuy", p.Costs.FeeBpsBuy)
	always("economics.feeBpsSell", p.Costs.FeeBpsSell)
	always("economics.slippageBpsLimit", p.Costs.SlippageBps)
	ifSet("economics.gasUnitCost", p.Costs.Gas)
	ifSet("economics.minProfit", p.MinProfit)
	ifSet("economics.burnShareBps", p.BurnShareBps)
	always("venue.paper.slippageBps", c.Venue.Paper.SlippageBps)
	ifSet("risk.stopLossBps", p.Risk.Stops.LossBps)
	ifSet("risk.trailingStopBps", p.Risk.Stops.TrailingBps)
	ifSet("risk.trailingStartBps", p.Risk.TrailingStartBps)
	ifSet("risk.takeProfitBps", p.Risk.Stops.ProfitBps)
	for i, row := range p.Risk.ProfitByAge {
		always(fmt.Sprintf("risk.takeProfitAfter[%d].ticks", i), row.Ticks)
		always(fmt.Sprintf("risk.takeProfitAfter[%d].bps", i), row.Bps)
	}
	if p.StopStepBps > 0 {
		always("risk.exchangeStop", true)
	}
	always("risk.emergencySlippageBps", p.EmergencySlippageBps)
	ifSet("risk.cooldown", c.Spans.Cooldown)
	if c.Spans.Cooldown == "" {
		always("risk.cooldownTicks", p.CooldownTicks)
	}
	always("risk.maxDrawdownBps", p.Risk.MaxDrawdownBps)
	ifSet("risk.maxLossPerDay", p.Budget.PerDay)
	ifSet("risk.maxTotalLoss", p.Budget.Total)
	ifSet("risk.maxTradesPerDay", p.Risk.MaxTradesPerDay)
	ifSet("risk.maxPositionQuantity", p.Risk.MaxPositionQty)
	ifSet("risk.maxHoldingTime", c.Spans.MaxHoldingTime)
	if c.Spans.MaxHoldingTime == "" && p.Risk.MaxPositionTicks != agentspec.NoHoldingLimit {
		always("risk.maxPositionTicks", p.Risk.MaxPositionTicks)
	}
	for _, r := range c.Resource.Spec.Risk.Rules {
		path := "risk.rules[" + r.Name + "]"
		ifSet(path+".when", r.When)
		ifSet(path+".for", r.For)
		ifSet(path+".then", r.Then)
	}
	ifSet("oracle.maxMoveBps", p.MaxMoveBps)
	return all
}
