package agent

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/config/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core/solver"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/report"
)

// This file finds limits that were probably written in percent instead of basis points. taud check
// warns of them. An edit that gives one to a Live agent is held back: in a cluster by the trial,
// and on a host by package portfolio.

// Limit is a limit whose value is suspiciously small.
type Limit struct {
	// Field is the limit's name in spec.risk, and Bps is its value.
	Field string
	Bps   int64
	// context continues the sentence "3 is only 0.03 %".
	context string
}

// Limits are the suspiciously small limits of one agent.
type Limits []Limit

// Warnings returns one line for each limit.
func (all Limits) Warnings() (lines []string) {
	for _, l := range all {
		lines = append(lines, fmt.Sprintf("spec.risk.%s: %d is only %s %%%s. For 3 %%, write 300",
			l.Field, l.Bps, report.Hundredths(l.Bps), l.context))
	}
	return lines
}

// Err returns the warnings as one error, or nil if there are none.
func (all Limits) Err() error {
	if len(all) == 0 {
		return nil
	}
	return errors.New(strings.Join(all.Warnings(), "; "))
}

// TinyLimits returns each risk limit below half the cost of a round trip, because trading costs
// alone can trigger such a limit. It also returns a Live agent's drawdown limit of 50 basis points
// or less. worth is a buy's notional within the loss limits.
func TinyLimits(c *config.Config, worth fixed.Value) (tiny Limits) {
	p := &c.Params
	// The costs are in hundredths of a basis point.
	ofPrice, _ := solver.RoundTrip(p.Costs) // 0 if the cost is unknown
	ofEquity := ofPrice
	if worth < p.Capital {
		scaled, _ := fixed.MulDiv(fixed.Value(ofPrice), worth, p.Capital, fixed.Floor) // less than ofPrice
		ofEquity = int64(scaled)
	}
	check := func(field string, bps, cost int64, of string) {
		if bps > 0 && 100*bps < cost/2 {
			percent := fixed.Value((cost + 50) / 100 * (fixed.Scale / 100))
			context := fmt.Sprintf(", and a round trip costs up to %s %% of %s", percent, of)
			tiny = append(tiny, Limit{field, bps, context})
		}
	}
	check(agentspec.StopLossBps, p.Risk.Stops.LossBps, ofPrice, "the price")
	check(agentspec.TrailingStopBps, p.Risk.Stops.TrailingBps, ofPrice, "the price")
	check(agentspec.TakeProfitBps, p.Risk.Stops.ProfitBps, ofPrice, "the price")
	for _, row := range p.Risk.ProfitByAge {
		// A row that just pays the fees is a usual way to leave an old position.
		if bps := int64(row.Bps); bps < p.Costs.FeeBpsBuy+p.Costs.FeeBpsSell {
			check(agentspec.AgedProfitBps, bps, ofPrice, "the price")
		}
	}
	drawdown := p.Risk.MaxDrawdownBps
	if c.Mode == config.ModeLive && drawdown <= agentspec.MostMistypedBps {
		// Earlier losses count towards this limit, so it can sell however little a round trip
		// costs.
		return append(tiny, Limit{agentspec.MaxDrawdownBps, drawdown, " of equity"})
	}
	check(agentspec.MaxDrawdownBps, drawdown, ofEquity, "equity")
	return tiny
}

// MistypedLimits returns the limits that hold back an edit to c. edited is the result of
// agentspec.EditedLimits. Other limits don't count, so that a small value which is already in force
// blocks neither an upgrade nor an edit of the fees.
func MistypedLimits(c *config.Config, edited []string) Limits {
	if c.Mode != config.ModeLive {
		return nil
	}
	// The size of a buy matters only for a drawdown limit above agentspec.MostMistypedBps.
	return slices.DeleteFunc(TinyLimits(c, c.Params.Capital), func(l Limit) bool {
		return l.Bps > agentspec.MostMistypedBps || !slices.Contains(edited, l.Field)
	})
}
