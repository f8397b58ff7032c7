package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/policy"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle"
)

// stops describes the prices at which the position is sold, regardless of the strategy's signal.
func stops(c *config.Config) string {
	r := &c.Params.Risk
	interval := c.Tick.Interval
	var all []string
	trailing := "below the highest price that any tick has seen since the buy"
	if interval == 24*time.Hour && c.Strategy.Candles != nil {
		trailing = "below the highest daily close since the entry"
	}
	if r.TrailingStartBps > 0 {
		trailing += ", once that is " + explain.Percent(r.TrailingStartBps) + " above the entry price"
	}
	for _, stop := range []struct {
		bps  int64
		from string
	}{
		{r.Stops.LossBps, "below the entry price"}, {r.Stops.TrailingBps, trailing},
		{r.Stops.ProfitBps, "above the entry price"},
	} {
		if stop.bps > 0 {
			all = append(all, explain.Percent(stop.bps)+" "+stop.from)
		}
	}
	for _, row := range r.ProfitByAge {
		age := inWords(uint64(row.Ticks), interval)
		all = append(all, explain.Percent(int64(row.Bps))+" above the entry price after "+age)
	}
	if all == nil {
		return "none"
	}
	return "sell at " + strings.Join(all, ", or at ")
}

// stopCheck describes what guards a position between ticks.
func stopCheck(s *agent.Setup) string {
	tick := &s.Config.Tick
	switch {
	case slices.ContainsFunc(s.Sources, oracle.SteppedByTick):
		return "every " + inWords(1, tick.Interval) + ", with each recorded or simulated price"
	case tick.StopCheck > 0 && mostStream(s.Config):
		return "at each change of a streamed price, and every " + inWords(1, min(tick.StopCheck, tick.Interval))
	case tick.StopCheck == 0 || tick.StopCheck >= tick.Interval:
		return "only with each decision, every " + inWords(1, tick.Interval)
	}
	return "every " + inWords(1, tick.StopCheck)
}

// mostStream reports whether enough sources have a stream for a stop check.
func mostStream(c *config.Config) bool {
	return len(c.Resource.Spec.Oracle.Exchanges) >= core.StreamsNeeded(&c.Params.Freshness)
}

// exchangeStop describes what guards a position while no daemon runs.
func exchangeStop(c *config.Config) string {
	if c.Params.StopStepBps == 0 {
		return "none, so nothing sells while taud is down; see risk.exchangeStop"
	}
	const simulated = "; on paper, the order is simulated, and "
	switch {
	case c.Mode != config.ModePaper || c.SimulatedPrices():
		return stopOrder(c)
	case len(agent.MissedCandleExchanges(c)) == 0:
		return stopOrder(c) + simulated + "misses the prices of a gap, because no exchange is named for candles"
	}
	return stopOrder(c) + simulated + "meets the missed candles after a gap in the prices"
}

// stopOrder describes the exchange stop of an agent that places one.
func stopOrder(c *config.Config) string {
	p := &c.Params
	order := fmt.Sprintf("a stop-limit order that triggers at the stop price, and sells at most %s below it; "+
		"if the price jumps past that while taud is down, the position stays unsold",
		explain.Percent(p.EmergencySlippageBps))
	const band = "Binance usually accepts none more than 20 % below the price"
	onBinance := c.Resource.Spec.Venue.Binance != nil
	switch stopBps := p.SizingStopBps(); {
	case stopIsOptional(c):
		text := "only if a fall would reach the drawdown limit or a strategy's stop, " +
			"and the exchange accepts a stop order at that price"
		if onBinance {
			text += " (" + band + ")"
		}
		return text + "; otherwise the agent buys without one, and nothing sells while taud is down"
	case onBinance && c.Mode == config.ModeLive && (stopBps == 0 || stopBps >= binanceBandBps):
		order += "; " + band + ", and the agent does not buy if its stop price is that low"
	}
	if p.SizingStopBps() == 0 {
		return "none if no fall would reach a stop or the drawdown limit, and otherwise " + order
	}
	return order
}

// stopIsOptional reports whether the agent buys even if the exchange would not accept its stop order.
func stopIsOptional(c *config.Config) bool {
	return c.Params.StopOptional && !c.PolicyRequiresExchangeStop()
}

// binanceBandBps is how far below the market Binance usually accepts the trigger of a stop.
const binanceBandBps = 2000

// partialExitLimit describes when the strategy's hold would be denied, whatever its share. It returns "" if
// it never would.
func partialExitLimit(c *config.Config) string {
	p := &c.Params
	switch {
	case p.Strategy.Kind == "":
		return ""
	case !p.AllowsPartialExits():
		return "not possible, because " + explain.Reason(reason.PartNeedsGas)
	case p.StopStepBps == 0 || c.Resource.Spec.Venue.Binance == nil:
		return ""
	}
	const because = ", because the remaining coins need a new stop order, " +
		"and Binance usually accepts none more than 20 % below the price"
	// headroom returns how far the price may rise above that from which a stop is measured.
	headroom := func(stopBps int64) int64 {
		const one = fixed.BpsScale
		return (one-cmp.Or(stopBps, one))*one/(one-binanceBandBps) - one
	}
	rise := headroom(p.SizingStopBps())
	switch {
	case stopIsOptional(c):
		return "not possible while a stop order rests more than 20 % below the price, " +
			"because Binance usually accepts no new one that low for the remaining coins"
	case rise <= 0:
		return "not possible with this stop" + because
	case headroom(p.Risk.Stops.TrailingBps) > 0 && p.Risk.TrailingStartBps <= rise:
		return ""
	}
	return "not possible after a rise of about " + explain.Percent(rise/100*100) + because +
		"; a trailing stop, or a higher stop from your strategy, avoids that"
}

// outageRule describes what happens to a position while the prices have no quorum.
func outageRule(c *config.Config) string {
	rule := c.Params.Outage
	onPaper := c.Mode == config.ModePaper
	grace := inWords(1, time.Duration(rule.GraceMS)*time.Millisecond)
	sold := "a position is sold after " + grace + " without prices"
	proviso := "; that time begins again whenever the venue can take no sell"
	if onPaper {
		sold = "a position is sold after " + grace + " with too few sources"
		proviso = "; while no source has a price, or the only two disagree, paper trading can't sell, " +
			"and keeps the position"
	}
	const thinMarket = "; in a thin market, that order can trigger late, so you can lose more than your limits"
	switch {
	case rule.GraceMS == 0 && onPaper:
		return "a sale is ordered at once, and filled when paper trading has a price"
	case rule.GraceMS == 0:
		return "a position is sold at once"
	case rule.Hold == "":
		return sold + proviso
	case c.Policy != nil && c.Bound() && policy.BoundsOutages(c.Policy):
		return sold + ", because the risk policy has maxPriceAge without requireExchangeStop" + proviso
	}
	return sold + ", unless a stop order at the exchange protects it" + thinMarket + proviso
}
