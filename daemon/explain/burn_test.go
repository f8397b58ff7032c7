package explain_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

func TestBurnSaysWhyAWinningTradeDidNotBurn(t *testing.T) {
	type sale struct {
		boot  core.Boot
		tick  core.Tick
		after core.State
	}
	const made = "The trade made 5 USD. "
	const none = made + "Nothing is burned, because "
	for name, c := range map[string]struct {
		edit func(*sale)
		want string
	}{
		"armed": {func(s *sale) { s.after.BurnArmed = true }, made + "A burn of 10 % of that profit follows."},
		"no share": {func(s *sale) {
			s.after.BurnArmed = true
			s.boot.Params.BurnShareBps = 0
		}, made + explain.Sentences(explain.NoBurnShare)},
		"no share, and a strategy": {func(s *sale) {
			s.boot.Params = core.Params{}
			s.boot.Params.Strategy.Kind = "exec"
		}, ""},
		"no share, and Live": {func(s *sale) { s.boot = core.Boot{Mode: "live"} }, ""},
		"stopped after the tick that bought": {func(s *sale) {
			s.tick.Position = 0
			s.after.StoppedOut.Reason = reason.TakeProfit
		}, none + "the sale began between two ticks, and only a sale that begins at a tick can burn."},
		"timeout": {func(s *sale) { s.tick.Exit = reason.KernelTimeout },
			none + "the holding time ended before the price reached its target."},
		"stale prices": {func(s *sale) { s.tick.Exit = reason.StalePrices }, none + "a fault forced the sale."},
		"an anomaly":   {func(s *sale) { s.tick.Exit = reason.FailureEcho }, none + "a fault forced the sale."},
		"the profit guard": {func(s *sale) { s.after.Kernel.Sell = true },
			none + "the profit at the worst allowed price was not above economics.minProfit."},
		"a later fill":     {func(*sale) {}, none + "the sale did not follow from a burn event of the specs."},
		"no profit":        {func(s *sale) { s.after.TradePnL = 0 }, ""},
		"still held":       {func(s *sale) { s.after.Position.Qty = 1 }, ""},
		"an earlier trade": {func(s *sale) { s.tick.Position = 0 }, ""},
	} {
		s := sale{
			boot:  core.Boot{Mode: "paper", Params: core.Params{BurnShareBps: 1000}},
			tick:  core.Tick{Position: fixed.One, Facts: &core.Facts{}},
			after: core.State{TradePnL: 5 * fixed.One},
		}
		c.edit(&s)
		if got := explain.UnitsOf("ETH/USD").Burn(&s.boot, &s.tick, &s.after); got != c.want {
			t.Errorf("%s: expected %q, found %q", name, c.want, got)
		}
	}
}
