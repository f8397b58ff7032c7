package check

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/portfolio"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// Findings collects texts about agents, so that one which several share is shown once.
type Findings struct {
	texts  []string
	agents map[string][]string // by text
}

// Add notes texts about the agent of c.
func (f *Findings) Add(c *config.Config, texts ...string) {
	if f.agents == nil {
		f.agents = map[string][]string{}
	}
	for _, text := range texts {
		if f.agents[text] == nil {
			f.texts = append(f.texts, text)
		}
		f.agents[text] = slices.Compact(append(f.agents[text], c.Resource.Name))
	}
}

// Lines returns the texts. One that concerns fewer than all agents begins with their names.
func (f *Findings) Lines(all int) (lines []string) {
	for _, text := range f.texts {
		if names := f.agents[text]; len(names) < all {
			text = strings.Join(names, ", ") + ": " + text
		}
		lines = append(lines, text)
	}
	return lines
}

// describePortfolio prints a row for each agent and what they add up to, and tries their archives.
func (f *checkFlags) describePortfolio(ctx context.Context, p *terminal.Printer, setups []*agent.Setup) error {
	table, total, err := amountsTable(ctx, setups)
	if err != nil {
		return err
	}
	for line := range strings.SplitSeq(table, "\n") {
		p.Linef("%s", strings.TrimRight(line, " "))
	}
	var orders, ticks, holds, cooldowns, limits, costs, outages, approvals Findings
	loads := map[string]agent.Load{}
	for _, s := range setups {
		orders.Add(s.Config, whereOrdersGo(s.Config))
		ticks.Add(s.Config, tickInterval(s.Config))
		if rounding(s.Config.Spans.MaxHoldingTime, s.Config.Tick.Interval) != "" {
			holds.Add(s.Config, holdingPeriod(s))
		}
		if rounding(s.Config.Spans.Cooldown, s.Config.Tick.Interval) != "" {
			cooldowns.Add(s.Config, cooldown(s.Config))
		}
		limits.Add(s.Config, whenLimitsHold(s.Config))
		full, known := fullWorth(ctx, s)
		costs.Add(s.Config, roundTrip(s.Config, full, known)...)
		outages.Add(s.Config, outageRule(s.Config))
		approvals.Add(s.Config, approvalTerms(s.Config)...)
		for exchange, load := range agent.Loads(s.Config) {
			load.Streaming += loads[exchange].Streaming
			load.Polling += loads[exchange].Polling
			loads[exchange] = load
		}
	}
	printTopics(p, slices.Concat(
		underTopic("orders", orders.Lines(len(setups))),
		underTopic("tick interval", ticks.Lines(len(setups))),
		underTopic("holding period", holds.Lines(len(setups))),
		underTopic("cooldown", cooldowns.Lines(len(setups))),
		underTopic("loss limits", limits.Lines(len(setups))),
		total.ExposureLines(UnitsOf(setups[0].Config)),
		underTopic("round trip", costs.Lines(len(setups))),
		underTopic("without prices", outages.Lines(len(setups))),
		underTopic("approval", approvals.Lines(len(setups))),
		requestLines(loads),
		policyLines(setups...),
	))
	var failed []error
	for _, s := range setups {
		if s.Config.Ledger.Archive == "" || f.manifestOnly || f.secrets != nil {
			continue
		}
		if err := checkArchive(ctx, p, s.Config); err != nil {
			failed = append(failed, fmt.Errorf("%s: %w", s.Config.Resource.Name, err))
		}
	}
	p.Linef("%-15s to see all settings of one agent, run taud check --agent %s",
		"details", setups[0].Config.Resource.Name)
	return errors.Join(failed...)
}

func whenLimitsHold(c *config.Config) string {
	switch {
	case !c.Params.Budget.IsSet():
		return "none; mode Live needs risk.maxLossPerDay and risk.maxTotalLoss"
	case c.Params.SizingStopBps() == 0:
		return "they hold however far and fast the price falls"
	}
	return "they hold if the position is sold within " + explain.Percent(c.Params.EmergencySlippageBps) +
		" of its stop price (emergencySlippageBps)"
}

// Stakes are the amounts of one agent or of several, in the quote currency.
type Stakes struct {
	Capital, PerDay, Total, buy fixed.Value
	// unlimited: an agent has no loss limits. unpriced: no price is known, so the field buy is an
	// upper bound. cut: the loss limits reduce a buy. stopped: the buy's size assumes a stop.
	unlimited, unpriced, cut, stopped bool
	// followsPrice is true if a buy has a fixed quantity, so that it costs more at a higher price.
	followsPrice bool
	// quantity is the most that the buy of an unpriced agent gets, in base units. It is 0 for
	// several.
	quantity fixed.Value
}

// StakesOf returns the stakes of one agent. full and known are as from fullWorth.
func StakesOf(p *core.Params, full fixed.Value, known bool) Stakes {
	buy := CutWorth(p, full)
	s := Stakes{
		Capital: p.Capital, PerDay: p.Budget.PerDay, Total: p.Budget.Total, buy: buy,
		unlimited: !p.Budget.IsSet(), unpriced: !known, cut: buy < full, stopped: p.SizingStopBps() > 0,
		followsPrice: p.TradeShareBps == 0 && buy == full && full < p.Capital,
	}
	if !known {
		s.quantity = cmp.Or(p.TradeQty, p.Risk.MaxPositionQty)
	}
	return s
}

// ExposureLines says how much of the capital can be in coins at once, and what a gap can then cost.
func (s *Stakes) ExposureLines(u explain.Units) [][2]string {
	if s.unpriced {
		return s.unpricedLines(u)
	}
	buy := u.Money(s.buy.String())
	invested := "at most " + buy + " at once"
	if s.followsPrice {
		invested = buy + " at the first simulated or recorded price"
	}
	invested += ", of a capital of " + u.Money(s.Capital.String())
	if s.cut {
		invested += "; your loss limits cap each buy"
	}
	crash := s.crash("all " + buy)
	if s.mayExceedDailyLimit() {
		crash += ", in spite of the daily loss limit of " + u.Money(s.PerDay.String())
	}
	return [][2]string{{"invested", invested}, {"in a crash", crash}}
}

// unpricedLines is ExposureLines if the cost of a buy depends on a price that is not known.
func (s *Stakes) unpricedLines(u explain.Units) [][2]string {
	invested := "an amount that depends on prices that are not known yet"
	if s.quantity > 0 {
		quantity := u.Quantity(s.quantity.String())
		if u.Base == "" && s.quantity == fixed.One {
			quantity += " unit"
		} else if u.Base == "" {
			quantity += " units"
		}
		invested = "up to " + quantity + ", at a price that is not known yet"
	}
	if s.cut {
		invested += "; with your loss limits, at most " + u.Money(s.buy.String()) + " at once"
	}
	crash := s.crash("all that is invested")
	if s.mayExceedDailyLimit() {
		crash += ", which may be more than the daily loss limit of " + u.Money(s.PerDay.String())
	}
	return [][2]string{{"invested", invested}, {"in a crash", crash}}
}

func (s *Stakes) crash(loss string) string {
	if s.stopped {
		return "if the price jumps past the stop, you can lose up to " + loss
	}
	return "if the price falls to 0, you lose " + loss
}

func (s *Stakes) mayExceedDailyLimit() bool { return s.stopped && !s.unlimited && s.buy > s.PerDay }

// Add adds the stakes of another agent. It returns an error on an overflow.
func (s *Stakes) Add(other Stakes) error {
	var errs [4]error
	if s.Capital > 0 { // coins of two markets have no sum
		other.quantity = 0
	}
	s.quantity = other.quantity
	s.Capital, errs[0] = s.Capital.Add(other.Capital)
	s.PerDay, errs[1] = s.PerDay.Add(other.PerDay)
	s.Total, errs[2] = s.Total.Add(other.Total)
	s.buy, errs[3] = s.buy.Add(other.buy)
	s.unlimited = s.unlimited || other.unlimited
	s.unpriced = s.unpriced || other.unpriced
	s.followsPrice = s.followsPrice || other.followsPrice
	s.cut = s.cut || other.cut
	s.stopped = s.stopped || other.stopped
	return cmp.Or(errs[:]...)
}

// cells returns four cells of a table, separated by tabs.
func (s *Stakes) cells(u explain.Units) string {
	limits := u.Money(s.PerDay.String()) + "\t" + u.Money(s.Total.String())
	if s.unlimited {
		limits = "no limit\tno limit"
	}
	buy := u.Money(s.buy.String())
	if s.unpriced && s.cut {
		buy = "up to " + buy
	} else if s.unpriced {
		buy = "not known yet"
	}
	return u.Money(s.Capital.String()) + "\t" + limits + "\t" + buy
}

// amountsTable returns the stakes of each agent, and their total.
func amountsTable(ctx context.Context, setups []*agent.Setup) (_ string, total Stakes, _ error) {
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "AGENT\tMARKET\tCAPITAL\tMAX LOSS A DAY\tMAX TOTAL LOSS\tLARGEST BUY\tSTOP")
	u := UnitsOf(setups[0].Config) // a file has one quote currency
	for _, s := range setups {
		p := &s.Config.Params
		full, known := fullWorth(ctx, s)
		own := StakesOf(p, full, known)
		if err := total.Add(own); err != nil {
			return "", total, fmt.Errorf("expected the agents' amounts to sum to at most %s: %w", fixed.Max, err)
		}
		stop := "none"
		if bps := p.SizingStopBps(); bps > 0 {
			stop = explain.Percent(bps)
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", s.Config.Resource.Name, s.Config.Venue.Symbol(), own.cells(u), stop)
	}
	fmt.Fprintf(w, "total\t\t%s\t\n", total.cells(u))
	err := w.Flush()
	return text.String(), total, err
}

// policyLines says which of these agents the file's RiskPolicy binds, if it has one.
func policyLines(setups ...*agent.Setup) [][2]string {
	if setups[0].Config.Policy == nil {
		return nil
	}
	var bound []string
	for _, s := range setups {
		if s.Config.Bound() {
			bound = append(bound, s.Config.Resource.Name)
		}
	}
	if len(bound) == 0 {
		return [][2]string{{"risk policy", "valid, but without effect: it binds a Paper agent only by an allocation"}}
	}
	return [][2]string{{"risk policy", "valid, and not violated; it binds " + strings.Join(bound, ", ")}}
}

// unusedAllocations warns of allocations without an agent. A file with one agent is exempt, because
// that is how an agent is checked against the policy of its cluster.
func unusedAllocations(file []*config.Config) (all []string) {
	policy := file[0].Policy
	if policy == nil || len(file) == 1 {
		return nil
	}
	for _, a := range policy.Spec.Allocations {
		if !slices.ContainsFunc(file, func(c *config.Config) bool { return c.Resource.Name == a.Name }) {
			all = append(all, "the RiskPolicy has an allocation for "+a.Name+", which is no agent of this file")
		}
	}
	return all
}

// sharedKeyLines names the agents that use one API key.
func sharedKeyLines(file []*config.Config) (lines [][2]string) {
	var keys Findings
	for _, c := range file {
		if i := slices.IndexFunc(file, func(first *config.Config) bool { return portfolio.SameKey(first, c) }); i >= 0 {
			keys.Add(c, file[i].Name)
		}
	}
	for _, key := range keys.texts {
		if names := keys.agents[key]; len(names) > 1 {
			lines = append(lines, [2]string{"API key", strings.Join(names, ", ") +
				" share one, so this file runs only on a host; in a cluster each agent needs its own"})
		}
	}
	return lines
}
