package check

import (
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
)

// exampleStopBps is the stop that taud check suggests to an agent without one.
const exampleStopBps = 300

// budgetLines describes the two loss limits, and the buy that they allow. full and known are as from
// fullWorth.
func budgetLines(c *config.Config, full fixed.Value, known bool) [][2]string {
	p := &c.Params
	u := UnitsOf(c)
	exposure := new(StakesOf(p, full, known)).ExposureLines(u)
	if !p.Budget.IsSet() {
		return append([][2]string{{"loss limits", whenLimitsHold(c)}}, exposure...)
	}
	lines := [][2]string{{"loss limits", fmt.Sprintf("%s in any 24 hours, and %s in total",
		u.Money(p.Budget.PerDay.String()), u.Money(p.Budget.Total.String()))}}
	lines = append(lines, [2]string{"", whenLimitsHold(c)})
	lines = append(lines, exposure...)
	return append(lines, underTopic("largest buy", LargestBuy(c, full, known))...)
}

// LargestBuy describes, in two or three lines, how large a buy can be while nothing is lost, and why.
func LargestBuy(c *config.Config, full fixed.Value, known bool) []string {
	p := &c.Params
	money := func(v fixed.Value) string { return UnitsOf(c).Money(v.String()) }
	fit := CutWorth(p, full)
	var size string
	switch {
	case !known && fit == full:
		size = "not known without a price, but not cut, because even the worst case of a buy of " + money(fit)
	case !known:
		size = fmt.Sprintf("up to %s; an order size that is worth more is cut, so that its worst case", money(fit))
	case fit < full:
		size = fmt.Sprintf("about %s instead of %s, so that its worst case", money(fit), money(full))
	default:
		size = fmt.Sprintf("about %s, whose worst case of %s", money(fit), money(p.WorstCase(fit, fixed.One, 0)))
	}
	size += " fits into " + tighterAmount(p)
	gas := ""
	if p.Costs.Gas > 0 {
		gas = " and the gas of three orders"
	}
	if stop := p.SizingStopBps(); stop > 0 {
		return []string{size, fmt.Sprintf(
			"the worst case is a fall of %s to the stop and a sale %s below that, with both fees%s",
			explain.Percent(stop), explain.Percent(p.EmergencySlippageBps), gas)}
	}
	lines := []string{size, "the worst case is the whole position" + gas +
		", because no stop protects it from the start"}
	stopped := *p
	stopped.Risk.Stops.LossBps = exampleStopBps
	if more := CutWorth(&stopped, full); more > fit {
		lines = append(lines, fmt.Sprintf(
			"risk.stopLossBps: %d would allow about %s, but a price that jumps past a stop can exceed the limits",
			exampleStopBps, money(more)))
	}
	return lines
}

// cutClause returns a clause to append, with the size to which the loss limits cut a buy. It is
// empty unless they are known to cut it. full and known are as from fullWorth.
func cutClause(c *config.Config, full fixed.Value, known bool) string {
	fit := CutWorth(&c.Params, full)
	if !known || fit == full {
		return ""
	}
	return "; the loss limits cut it to about " + UnitsOf(c).Money(fit.String())
}

// tighterAmount returns the field name of the lower loss limit, which sizes a buy while nothing is
// lost.
func tighterAmount(p *core.Params) string {
	if p.Budget.Total < p.Budget.PerDay {
		return "risk.maxTotalLoss"
	}
	return "risk.maxLossPerDay"
}

// drawdownLimit describes risk.maxDrawdownBps, and the loss that it allows from the start.
func drawdownLimit(c *config.Config) string {
	bps := c.Params.Risk.MaxDrawdownBps
	loss, _ := c.Params.Capital.MulBps(bps, fixed.Floor) // a fraction cannot overflow
	return fmt.Sprintf("if equity falls %s from its peak (at first, a loss of %s), "+
		"the agent sells, and buys nothing until you resume it",
		explain.Percent(bps), UnitsOf(c).Money(loss.String()))
}

// CutWorth returns as much of a buy's notional as the loss limits allow while nothing is lost. Apart
// from the venue's rounding, that is the same at any price.
func CutWorth(p *core.Params, worth fixed.Value) fixed.Value {
	return p.Cut(worth, fixed.One, 0, p.Budget.FullRoom())
}

// budgetUsedLines describes what the agent's ledger has used of the loss limits, as of its last
// tick. It returns nothing if there are no limits, or if the agent has no ledger here.
func budgetUsedLines(c *config.Config) [][2]string {
	const topic = "used so far"
	if !c.Params.Budget.IsSet() {
		return nil
	}
	head, err := replay.Head(c.Paths.LedgerDir)
	if err != nil {
		return [][2]string{{topic, "unknown, because the ledger can't be read: " + err.Error()}}
	}
	if head.Boot == nil || head.Boot.Market != c.Venue.Market() {
		return nil
	}
	now := time.Now()
	losses := status.ReportLosses(head.State.BudgetStatus(&c.Params, now.UnixMilli()))
	return underTopic(topic, status.DescribeLosses(UnitsOf(c), losses, now, "taud flatten").Lines())
}

// underTopic returns texts as lines, of which the first has the topic.
func underTopic(topic string, texts []string) (lines [][2]string) {
	for _, text := range texts {
		lines = append(lines, [2]string{topic, text})
		topic = ""
	}
	return lines
}
