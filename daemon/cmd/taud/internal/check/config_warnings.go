package check

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/core/solver"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/specfiles"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/sandbox"
)

// The smallest plausible quantity and notional of an order. Exchanges reject less, even if the base
// or the quote is the most expensive coin.
const (
	leastQuantity = fixed.Value(fixed.Scale / 100_000)
	leastWorth    = fixed.Value(fixed.Scale / 10_000)
)

// leastSlippageBps is the slippage limit below which buys miss in ordinary markets, because exchanges
// often differ by that much.
const leastSlippageBps = 30

// Warnings returns what the user should know before the daemon trades, one line each.
func Warnings(ctx context.Context, s *agent.Setup) []string {
	c := s.Config
	all := slices.Concat(c.Warnings, specfiles.Of(c).Warnings(), gitWarnings(ctx, c))
	if unused := c.UnusedEntriesWarning(); unused != "" {
		all = append(all, unused)
	}
	all = append(all, rules.UnreadOutputs(c.Params.OwnerRules)...)
	if err := c.CheckHours(); err != nil { // taud check refuses such hours, but a daemon starts with them
		all = append(all, err.Error())
	}
	if err := c.CheckNotifications(); err != nil {
		all = append(all, strings.Split(err.Error(), "\n")...)
	}
	for _, to := range c.Notify.Receivers {
		if c.Params.Approval.Required() && to.Format == v1alpha1.FormatNtfy && !to.HasButtons() {
			all = append(all, to.Field+".url: requests get no Approve and Deny buttons, because a strategy "+
				"could read this URL and press them; put a new topic into a Secret, and set secretRef")
		}
	}
	if err := s.Checkable(); err != nil {
		all = append(all, fmt.Sprintf("mode Live buys nothing with these specs, which are %v", err))
	}
	if first := explain.DrawdownFirst(UnitsOf(c), &c.Params); first != "" {
		all = append(all, first+"; if you did not intend that, change one of these limits")
	}
	all = append(all, burnWarnings(s)...)
	all = append(all, stretchedSpans(c)...)
	all = append(all, beyondKernelTimer(s)...)
	all = append(all, sourceWarnings(c)...)
	if limit := c.Params.Costs.SlippageBps; c.Venue.Live != nil && !c.Params.Pool && limit < leastSlippageBps {
		all = append(all, fmt.Sprintf("spec.economics.slippageBpsLimit: with %d, a buy fails whenever the exchange "+
			"asks over %s more than the price sources, which is common; set it to 50, and if a RiskPolicy "+
			"limits this setting, raise the policy first", limit, explain.Percent(limit)))
	}
	field := "tradeQuantity"
	tiny := c.Params.TradeQty < leastQuantity
	if c.Params.TradeShareBps > 0 {
		field = "tradeShareBps"
		tiny = false
	}
	price, source := firstPrice(ctx, s)
	full := FullWorthAt(&c.Params, price)
	most, _ := fullWorth(ctx, s)
	exposure := CutWorth(&c.Params, most)
	all = append(all, agentspec.TinyLimits(&c.Resource.Spec, exposure).Warnings()...)
	switch {
	case tiny || source != "" && full < leastWorth:
		all = append(all, fmt.Sprintf("spec.economics.%s: the order size is below the minimum of any exchange (%s)",
			field, orderSize(ctx, s)))
	case c.Params.Budget.IsSet() && exposure < leastWorth:
		all = append(all, fmt.Sprintf("spec.%s: %s allows no buy; the smallest one reserves about %s",
			tighterAmount(&c.Params), UnitsOf(c).Price(c.Params.Budget.FullRoom().String()),
			UnitsOf(c).Price(c.Params.WorstCase(leastWorth, fixed.One, 0).String())))
	case CutWorth(&c.Params, full) > c.Params.Capital:
		all = append(all, fmt.Sprintf("spec.economics.capital: %s does not pay for a buy of %s",
			UnitsOf(c).Money(c.Params.Capital.String()), orderSize(ctx, s)))
	}
	if program, ok := agent.NewStrategy(c, 0, logr.Discard()).(*strategy.Exec); ok {
		all = append(all, program.Warnings(sandbox.Check())...)
		if !program.Network {
			all = append(all, "the strategy's program has no network, because before Linux 6.7 it could use "+
				"this machine's cloud role; if it needs the network and you trust it, pass --allow-network")
		}
	}
	rise, err := solver.RoundTrip(c.Params.Costs)
	if err == nil && c.Strategy.Kind() == "" && 100*c.Params.Signal.TargetBps < rise {
		all = append(all, fmt.Sprintf("spec.strategy.signal.targetBps: "+
			"a target of %s does not cover a round trip, which costs up to %s, so it takes no profit there",
			explain.Percent(c.Params.Signal.TargetBps), explain.Percent((rise+99)/100)))
	}
	return all
}
