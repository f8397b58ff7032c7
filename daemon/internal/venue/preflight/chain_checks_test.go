package preflight

import (
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

func TestChainChecks(t *testing.T) {
	type facts = venue.ChainFacts
	const s = time.Second
	amount := fixed.MustParse
	for _, c := range []struct {
		name   string
		change func(*run, *facts)
		check  string
		want   Verdict
		text   string
	}{
		{"the guide's agent", func(*run, *facts) {}, "gas cost", Pass, "costs 4 USD now, and at most 15 USD"},
		{"an order of three blocks", func(r *run, _ *facts) { r.Timing.OrderLife = 36 * s },
			"block time", Pass, "a block takes 12s"},
		{"the mission's ticks", func(r *run, _ *facts) { r.Timing = Timing{s / 4, s, s, true} },
			"block time", Fail, "tick: {interval: 48s, deadline: 30s}"},
		{"a short deadline", func(r *run, _ *facts) { r.Timing = Timing{time.Hour, 5 * s, 10 * s, false} },
			"block time", Fail, "tick: {interval: 1h, deadline: 30s}"},
		{"a webhook's ticks", func(r *run, _ *facts) { r.Timing = Timing{15 * s, 30 * s, 30 * s, false} },
			"block time", Fail, "tick: {interval: 15s, deadline: 48s}"},
		{"V35 sells too soon", func(r *run, _ *facts) { r.Timing = Timing{10 * s, 60 * s, 60 * s, true} },
			"block time", Fail, "final; replace spec.tick with this line: tick: {interval: 48s, deadline: 1m}"},
		{"V35 ticks once a block", func(r *run, _ *facts) { r.Timing = Timing{12 * s, 60 * s, 60 * s, true} },
			"block time", Pass, ""},
		{"gas above the budget", func(_ *run, f *facts) { f.MaxSwapCost = amount("15.01") },
			"gas cost", Fail, `gasUnitCost: "32"`},
		{"gas above the cap", func(_ *run, f *facts) { f.GasPrice = "gas costs 60 gwei" },
			"gas cost", Fail, "raise spec.venue.uniswapV2.maxGasPriceGwei"},
		{"no simulated buy", func(_ *run, f *facts) { f.MaxSwapCost = 0 }, "gas cost", Unknown, ""},
		{"a buy at its limit", func(_ *run, f *facts) { f.Ask = amount("2010") }, "pool price", Pass, ""},
		{"a small pool", func(_ *run, f *facts) { f.Ask = amount("2010.01") },
			"pool price", Fail, "the buy itself moves its price"},
		{"a pool above the market", func(_ *run, f *facts) { f.Spot, f.Ask = amount("2012"), amount("2013") },
			"pool price", Warn, "a buy could not fill now"},
		{"a pool below the market", func(_ *run, f *facts) { f.Spot, f.Ask = amount("1989"), amount("1990") },
			"pool price", Warn, "a sale may not fill"},
		{"a burn that works", func(*run, *facts) {}, "burn", Pass, ""},
		{"a token without burn", func(_ *run, f *facts) { f.Burn, f.BurnsItself = venue.Known("it reverts"), true },
			"burn", Fail, `burnAddress: "0x000000000000000000000000000000000000dEaD"`},
		{"a refused address", func(_ *run, f *facts) { f.Burn = venue.Known("it reverts") },
			"burn", Fail, "choose another address"},
		{"no burn is configured", func(r *run, f *facts) { r.Params.BurnShareBps, f.Burn.Value = 0, "it reverts" },
			"burn", "", ""},
	} {
		r := &run{price: amount("2000"), ask: amount("2000")}
		r.Market = "ETH/USD"
		r.Timing = Timing{Interval: time.Hour, Deadline: 30 * s, OrderLife: 60 * s}
		r.Params = &core.Params{BurnShareBps: 1000}
		r.Params.Costs.SlippageBps = 50
		r.Params.Costs.Gas = amount("15")
		found := &facts{
			BlockTime: 12 * s, Spot: amount("2000"), Ask: amount("2001"),
			SwapCost: amount("4"), MaxSwapCost: amount("15"), Burn: venue.Known(""),
		}
		c.change(r, found)
		r.chain(found)
		var got Check
		for _, check := range r.result {
			if check.Name == c.check {
				got = check
			}
		}
		if got.Verdict != c.want || !strings.Contains(got.Text, c.text) {
			t.Errorf("%s: want %q with %q, got %+v", c.name, c.want, c.text, got)
		}
	}
}
