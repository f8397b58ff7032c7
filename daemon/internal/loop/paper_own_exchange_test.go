package loop_test

import (
	"context"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

func TestStopOnPaperIsShakenOutByItsOwnExchange(t *testing.T) {
	dip := fixed.MustParse("94.5")
	for name, c := range map[string]struct {
		own   guard.Quote
		ageMS int64
		sold  bool
	}{
		"a dip":                {own: guard.Quote{Price: dip}, sold: true},
		"a dip in a wide book": {own: guard.Quote{Price: dip, Ask: 100 * fixed.One}, sold: true},
		"a stale dip":          {own: guard.Quote{Price: dip}, ageMS: 3_600_000},
		"no price":             {own: guard.Quote{Err: "down"}},
	} {
		a := agenttest.New(t, withStrategy, "risk: {exchangeStop: true, stopLossBps: 500}")
		a.Edit = func(c *config.Config) { c.Oracle.PaperSource = "s0" }
		a.Strategy = &alwaysLong{}
		a.Price = agenttest.At("100")
		a.Start()
		a.Until("a stop order", 10, func() bool { return a.State().Protected() })
		a.Sources = func(_ context.Context, _ uint64, ms int64) []guard.Quote {
			own := c.own
			own.Source = "s0"
			own.Published = ms - c.ageMS
			own.Received = ms
			return []guard.Quote{
				own,
				{Source: "s1", Price: 100 * fixed.One, Published: ms, Received: ms},
				{Source: "s2", Price: 100 * fixed.One, Published: ms, Received: ms},
			}
		}
		a.Tick(2)
		if sold := !a.Holding(); sold != c.sold {
			t.Errorf("%s: want sold to be %t, got %t", name, c.sold, sold)
		}
		a.Crash()
		a.CheckReplay()
	}
}
