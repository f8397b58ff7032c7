package check

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/solver"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/specfiles"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

// meaning describes what the configuration does, as pairs of a topic and a text. The lines in used
// are inserted after the loss limits.
func meaning(ctx context.Context, s *agent.Setup, used [][2]string) [][2]string {
	c := s.Config
	u := UnitsOf(s.Config)
	var sources []string
	for _, source := range c.Oracle.Sources {
		sources = append(sources, source.Name+" ("+source.Kind()+")")
	}
	strategy := "the built-in signal"
	switch asked := &c.Strategy; asked.Kind() {
	case "exec":
		strategy = "the program " + strings.Join(asked.Exec, " ")
	case "http":
		strategy = "the service at " + asked.HTTP
		if asked.Image != "" {
			strategy = "the image " + asked.Image
		}
	case "inbox":
		strategy = "proposals that are pushed to " + cmp.Or(asked.Inbox.Listen, "its inbox")
	}
	largest := "not set, so a position is as large as one buy"
	if limit := c.Params.Risk.MaxPositionQty; limit < fixed.Max {
		largest = u.Quantity(limit.String())
	}
	lines := [][2]string{
		{"agent", agentspec.IdentityOf(c.Resource).String()},
		{"orders", whereOrdersGo(c)},
		{"prices", fmt.Sprintf("%s; a buy needs a fresh, matching price from at least %d of these sources",
			strings.Join(sources, ", "), c.Params.Freshness.MinQuorum)},
		{"tick interval", tickInterval(c)},
		{"strategy", strategy},
		{"capital", u.Money(c.Params.Capital.String())},
	}
	full, known := fullWorth(ctx, s)
	lines = append(lines, budgetLines(c, full, known)...)
	lines = append(lines, used...)
	lines = append(lines, [2]string{"order size", orderSize(ctx, s) + cutClause(c, full, known)})
	lines = append(lines, underTopic("round trip", roundTrip(c, full, known))...)
	lines = append(lines, [][2]string{
		{"position limit", largest},
		{"holding period", holdingPeriod(s)},
		{"cooldown", cooldown(c)},
		{"stops", stops(c)},
		{"drawdown limit", drawdownLimit(c)},
		{"stop check", stopCheck(s)},
		{"exchange stop", exchangeStop(c)},
		{"without prices", outageRule(c)},
	}...)
	if limit := partialExitLimit(c); limit != "" {
		lines = append(lines, [2]string{"partial exits", limit})
	}
	if c.Mode == config.ModeLive && c.Ledger.Archive == "" {
		lines = append(lines, underTopic("a lost disk", []string{
			"loses the record of every trade, because spec.ledger.archive is not set",
			"on a host, the agent also forgets its position and its losses, unless you restore a backup",
			"in a cluster, only a stop order at the exchange guards the position until you run kubectl tau recover",
		})...)
	}
	lines = append(lines, underTopic("burn", burnTerms(&c.Params))...)
	lines = append(lines, underTopic("approval", approvalTerms(c))...)
	if kind := c.Strategy.Kind(); kind == "exec" || kind == "http" {
		lines = slices.Insert(lines, 5, underTopic("series", SeriesLines(c))...)
		lines = slices.Insert(lines, 5, [2]string{"bars", bars(c)})
	}
	lines = append(lines, requestLines(agent.Loads(c))...)
	if c.Hours != nil {
		lines = append(lines, [2]string{"trading hours", "buys only from " + c.Hours.String()})
	}
	for i := range c.Params.OwnerRules {
		lines = append(lines, ruleLines(c, i)...)
	}
	for _, r := range c.Notify.Receivers {
		lines = append(lines, [2]string{"notifications", r.Field + ", in format " + string(r.Format)})
	}
	if h := c.Notify.Heartbeat; h != nil {
		lines = append(lines, [2]string{"notifications", h.Field})
	}
	return lines
}

// approvalTerms describes risk.approval in one line, if it is set.
func approvalTerms(c *config.Config) []string {
	a := c.Params.Approval
	if !a.Required() {
		return nil
	}
	return []string{fmt.Sprintf("each buy waits up to %s for taud approve, and the price may move %s meanwhile; "+
		"no sell waits", inWords(1, time.Duration(a.TimeoutMS)*time.Millisecond), explain.Percent(a.BandBps))}
}

func tickInterval(c *config.Config) string {
	return inWords(1, c.Tick.Interval) + " between two decisions"
}

func whereOrdersGo(c *config.Config) string {
	switch {
	case c.Mode == config.ModePaper:
		return "paper trading: orders are simulated"
	case c.Venue.Sandbox != "":
		return "on the " + c.Venue.Kind + " " + c.Venue.Sandbox + ", without real money"
	}
	if e, ok := c.Venue.Live.(*config.ExchangeVenue); ok && e.US {
		return "sent to Binance.US, with real money"
	}
	return "sent to " + c.Venue.Kind + ", with real money"
}

// requestLines describes the load on each exchange while every agent holds a position.
func requestLines(loads map[string]agent.Load) [][2]string {
	var lines []string
	for _, exchange := range slices.Sorted(maps.Keys(loads)) {
		load := loads[exchange]
		text := fmt.Sprintf("the agent sends %s about %s, and only while its price stream is down",
			exchange, rate(load.Polling))
		switch {
		case rate(load.Streaming) == rate(load.Polling):
			text = "the agent sends " + exchange + " about " + rate(load.Polling)
		case load.Streaming > 0:
			text = fmt.Sprintf("the agent sends %s about %s, or %s while its price stream is down",
				exchange, rate(load.Streaming), rate(load.Polling))
		}
		lines = append(lines, text)
	}
	return underTopic("API requests", lines)
}

// credentialLines describes what the owner of each credential allows.
func credentialLines(c *config.Config) (lines [][2]string) {
	for _, each := range c.Credentials() {
		if each.Inbound || each.Webhook || each.OwnHost {
			continue
		}
		name := filepath.Base(string(each.File))
		use := "may go to"
		if strings.HasPrefix(each.Key, "spec.venue.") && (name == "private-key" || name == "key") {
			use = "is never sent, and only signs for"
		}
		terms := each.File.Terms(use, each.Usual...)
		isVenueKey := strings.HasPrefix(each.Key, "spec.venue.") && name == credential.APIKey
		if isVenueKey && !each.File.LimitsOrders() {
			terms += "; no limit on an order"
		}
		lines = append(lines, [2]string{"credential", fmt.Sprintf("%s: %s %s", each.Key, name, terms)})
	}
	return lines
}

// bars describes the source of the strategy's bars.
func bars(c *config.Config) string {
	if s := c.Strategy.Candles; s != nil {
		return "the closed candles of " + s.Symbol + " at " + s.Exchange
	}
	return "the strategy gets one price for each tick; to give it an exchange's candles, set strategy.candles"
}

// SeriesLines describes each of strategy.series.
func SeriesLines(c *config.Config) (lines []string) {
	for _, s := range c.Strategy.Series {
		line := fmt.Sprintf("%s: %d candles of %s of %s", s.Name, s.History, candle.IntervalName(s.Interval), s.Market)
		if s.Source.Interval != s.Interval {
			line += ", resampled from " + candle.IntervalName(s.Source.Interval)
		}
		lines = append(lines, line)
	}
	return lines
}

// UnitsOf returns the units of the agent's market.
func UnitsOf(c *config.Config) explain.Units { return explain.UnitsOf(c.Venue.Symbol()) }

// rate describes a number of requests a minute, in a unit of time in which it is at least 1.
func rate(perMinute float64) string {
	switch {
	case perMinute == 0:
		return "none"
	case perMinute >= 1:
		return fmt.Sprintf("%.0f a minute", perMinute)
	case perMinute*60 >= 1:
		return fmt.Sprintf("%.0f an hour", perMinute*60)
	}
	return fmt.Sprintf("%.0f a day", max(perMinute*60*24, 1))
}

// fullWorth returns the notional of the first buy before the loss limits cut it, and at most the
// capital. If no price is known here, the result is that of FullWorthAtAnyPrice.
func fullWorth(ctx context.Context, s *agent.Setup) (worth fixed.Value, known bool) {
	p := &s.Config.Params
	if price, source := firstPrice(ctx, s); source != "" {
		return min(FullWorthAt(p, price), p.Capital), true
	}
	return FullWorthAtAnyPrice(p)
}

// orderSize describes one buy before the loss limits cut it, and its notional if a price is known
// here.
func orderSize(ctx context.Context, s *agent.Setup) string {
	u := UnitsOf(s.Config)
	text := u.Quantity(s.Config.Params.TradeQty.String())
	if share := s.Config.Params.TradeShareBps; share > 0 {
		text = explain.Percent(share) + " of equity"
	}
	if k, ok := s.Config.Venue.Live.(*config.ExchangeVenue); ok {
		text += " on " + k.Pair
	}
	if price, source := firstPrice(ctx, s); source != "" {
		worth := FullWorthAt(&s.Config.Params, price)
		text += fmt.Sprintf(", worth %s at the first price of %s", u.Money(worth.String()), source)
	}
	return text
}

// firstPrice returns the first price of a source, and the name of that source. The name is empty if
// no source has a price without a network.
func firstPrice(ctx context.Context, s *agent.Setup) (price fixed.Value, source string) {
	for i, configured := range s.Config.Oracle.Sources {
		if configured.Replay == nil && configured.Simulated == nil {
			continue
		}
		quote := oracle.Gather(ctx, s.Sources[i:i+1], 1, time.Now().UnixMilli())[0]
		if quote.Err == "" {
			return quote.Price, configured.Name
		}
	}
	return 0, ""
}

// roundTrip describes the cost of a buy and a sell at the same price, and how many of them the total
// loss limit pays for. full and known are as from fullWorth.
func roundTrip(c *config.Config, full fixed.Value, known bool) []string {
	costs := c.Params.Costs
	rise, err := solver.RoundTrip(costs)
	if err != nil {
		return []string{"has no known cost: " + err.Error()}
	}
	text := fmt.Sprintf("a buy and its sale cost up to %s: fees of %s and %s, and slippage of up to %s each",
		explain.Percent((rise+50)/100), explain.Percent(costs.FeeBpsBuy),
		explain.Percent(costs.FeeBpsSell), explain.Percent(costs.SlippageBps))
	if costs.Gas > 0 {
		text += fmt.Sprintf("; and gas of %s an order", UnitsOf(c).Money(costs.Gas.String()))
	}
	fees, _ := CutWorth(&c.Params, full).MulBps(costs.FeeBpsBuy+costs.FeeBpsSell, fixed.Ceil) // at most 100 %
	fees += 2 * costs.Gas
	if !known || fees <= 0 || !c.Params.Budget.IsSet() {
		return []string{text}
	}
	return []string{text, fmt.Sprintf("fees alone would use up the total loss limit in %s trades, at %s each",
		explain.Count(int64(c.Params.Budget.Total/fees)), UnitsOf(c).Money(fees.String()))}
}

// specLines says where each of the nine specs comes from, and which engine runs them.
func specLines(s *agent.Setup) [][2]string {
	files := specfiles.Of(s.Config)
	lines := []string{"the standard Tau specs that come with taud make and check each decision; the kernel is " +
		s.Texts[contract.Kernel].Name}
	if !files.Bundled() {
		lines = nil
		for id, file := range files.Paths {
			lines = append(lines, fmt.Sprintf("%-6s  %s", contract.ID(id), cmp.Or(file, "bundled")))
		}
	}
	digest := core.DigestOfSpecs(core.SpecDigests(s.Texts))
	lines = append(lines, "their checksum (digest) is "+digest, engine.Describe(&s.Config.Engine, "the Tau binary"))
	if len(s.Config.Params.OwnerRules) > 0 {
		lines = append(lines,
			"your risk rules always run in the embedded engine; taud replay --tau-bin checks them in Tau")
	}
	return underTopic("specs", lines)
}
