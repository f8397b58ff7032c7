package loop_test

import (
	"context"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/loop"
	"github.com/taudaemon/taudaemon/daemon/venue"
	"github.com/taudaemon/taudaemon/daemon/venue/paper"
	"github.com/taudaemon/taudaemon/hack/test/harness/agenttest"
)

// hourlyWithGrace has a grace of five minutes.
const hourlyWithGrace = "tick: {interval: 1h}\noracle: {maxAge: 60s}"

func healthy(a *agenttest.Agent) bool { return a.Report(v1alpha1.PhaseRunning).Healthy }

func TestOutageSellsNothingWhileTheStopRests(t *testing.T) {
	g := startGuarded(t, hourlyWithGrace, "risk: {exchangeStop: true, maxPositionTicks: 3}")
	g.Price = agenttest.At("")
	g.Idle(45 * time.Second)
	g.expect(!healthy(g.Agent), "an unhealthy agent")
	g.Idle(50 * time.Minute)
	g.Restart()
	g.Tick(1)
	g.Idle(10 * time.Minute)
	g.move("100")
	g.Idle(21 * time.Second)
	g.expect(healthy(g.Agent), "a healthy agent")
	g.expect(g.State().Protected() && len(g.Anomalies(0)) == 0, "the position with its stop, and no anomaly")
	if got := g.State().Age(); got != 1 {
		t.Errorf("want the age of one regular tick, got %d", got)
	}
	g.Crash()
	g.CheckReplay()
}

func TestGraceCountsNeitherSleepNorDowntime(t *testing.T) {
	g := startGuarded(t, hourlyWithGrace)
	g.Price = agenttest.At("")
	for range 3 {
		g.Idle(50 * time.Second)
		g.Clock.Advance(10 * time.Minute)
	}
	g.Stop()
	g.Clock.Advance(time.Hour)
	g.Start()
	g.Tick(1)
	g.Idle(2 * time.Minute)
	g.expect(g.Holding(), "the position")
	g.Idle(time.Minute)
	g.expectSold()
}

func TestGraceEndsInALoopOfRestarts(t *testing.T) {
	g := startGuarded(t, hourlyWithGrace)
	g.Price = agenttest.At("")
	for range 11 {
		g.expect(g.Holding(), "the position")
		g.Stop()
		g.Start()
		g.Tick(1)
	}
	g.expectSold()
}

// closable is a market whose account can be replaced.
type closable struct {
	*agenttest.Market
	account *core.Account
}

func (c *closable) Account(ctx context.Context) core.Account {
	if c.account != nil {
		return *c.account
	}
	return c.Market.Account(ctx)
}

func TestBadMinuteKeepsTheCandleForTheEntry(t *testing.T) {
	type faults struct {
		noPrice bool
		account *core.Account
		block   core.Block
	}
	for name, fault := range map[string]faults{
		"no prices":       {noPrice: true},
		"no balances":     {account: &core.Account{Err: "503"}},
		"a closed market": {account: &core.Account{MarketStatus: "maintenance"}},
		"a gate":          {block: core.Block{Code: reason.NotArchived}},
	} {
		t.Run(name, func(t *testing.T) {
			a := newCandleAgent(t, core.Long)
			a.Stop()
			market := &closable{a.UseMarket(paper.Config{}), fault.account}
			a.UseVenue(market)
			a.Gates = []loop.Gate{loop.GateFunc(func() core.Block { return fault.block })}
			if fault.noPrice {
				a.Price = agenttest.At("")
			}
			a.Start()
			a.poll()
			a.Tick(1)
			a.Idle(25 * time.Second)
			if a.Loop.NextTick() < a.Clock.Elapsed() {
				t.Error("want no tick for the waiting candle, got one that is due")
			}
			fault.block = core.Block{}
			market.account = nil
			a.Price = agenttest.At("100")
			a.Idle(20 * time.Second)
			type result struct {
				Ticks, Requests  int
				Holding, Healthy bool
			}
			got := result{len(a.Ticks()), len(a.asked), a.Holding(), healthy(a.Agent)}
			if diff := cmp.Diff(result{Ticks: 2, Requests: 1, Holding: true, Healthy: true}, got); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}
		})
	}
}

func TestAutoQuarantineEndsWithinAMinuteAndShortensNoCooldown(t *testing.T) {
	g := newGuarded(t, hourlyWithGrace, "quarantine: {clearTicks: 10}", "risk: {cooldownTicks: 3}")
	g.fault = func(string, venue.Order, func() venue.OrderStatus) venue.OrderStatus {
		return venue.OrderStatus{Result: core.Rejected}
	}
	g.Start()
	g.Tick(1)
	g.fault = nil
	g.Idle(10 * time.Second)
	g.expect(g.State().Quarantine.Active, "a quarantine")
	g.Idle(50 * time.Second)
	g.expect(!g.State().Quarantine.Active, "its end")
	ticks := g.State().Tick
	g.Idle(10 * time.Minute)
	g.expect(g.State().Tick == ticks, "no more extra ticks")
	g.Tick(3)
	g.expect(g.LastTick().Blocked == reason.Cooldown, "the last tick of the cooldown")
	g.Tick(1)
	g.expect(g.Holding(), "a buy")
	g.Crash()
	g.CheckReplay()
}

func TestCooldownAfterAStopBeginsAtTheNextRegularTick(t *testing.T) {
	g := startGuarded(t, hourlyWithGrace, "risk: {cooldownTicks: 3}")
	g.Price = agenttest.At("")
	g.Idle(45 * time.Second)
	g.move("96")
	g.Idle(time.Minute)
	g.expect(g.LastTick().Obs.Extra && g.State().Kernel.Sell, "an extra tick that tells the kernel of the stop")
	if got := g.State().CooldownLeft(); got != 4 {
		t.Errorf("want 4 regular ticks without a buy, got %d", got)
	}
}

func TestBuyThatMeetsAnOutageIsAnAnomalyOnlyUnderTheStrictRule(t *testing.T) {
	for grace, want := range map[string]bool{"0s": true, "1ms": false} {
		g := newGuarded(t, "oracle: {maxAgeHeld: "+grace+"}")
		g.fault = func(string, venue.Order, func() venue.OrderStatus) venue.OrderStatus {
			return venue.OrderStatus{Result: core.Rejected, Transient: true}
		}
		g.Start()
		g.Tick(2)
		if got := g.State().Quarantine.Active; got != want {
			t.Errorf("maxAgeHeld %s: want a quarantine: %t, got %t", grace, want, got)
		}
	}
}

func TestUnfilledBuyCostsNoCooldownOnLongTicks(t *testing.T) {
	g := newGuarded(t, hourlyWithGrace, "risk: {cooldownTicks: 5}")
	g.fault = func(string, venue.Order, func() venue.OrderStatus) venue.OrderStatus {
		return venue.OrderStatus{Result: core.Cancelled}
	}
	g.Start()
	g.Tick(1)
	g.fault = nil
	g.Idle(time.Minute)
	g.Tick(1)
	g.expect(g.Holding(), "a buy")
	g.Crash()
	g.CheckReplay()
}

func TestPaperBuyThatARestartCutShortKeepsItsFills(t *testing.T) {
	g := newGuarded(t)
	g.fault = func(_ string, o venue.Order, _ func() venue.OrderStatus) venue.OrderStatus {
		return venue.OrderStatus{Result: core.Pending, Fills: []core.Fill{{Qty: o.Qty / 2, Price: o.Reference}}}
	}
	g.Start()
	g.Tick(1)
	g.Crash()
	g.NewVenue = agenttest.New(t).NewVenue
	g.Clock.Advance(time.Hour)
	g.Start()
	g.Tick(1)
	g.expect(g.State().Open == nil && g.Holding(), "the position, and no order")
	g.expect(len(g.Anomalies(0)) == 0, "no anomaly")
}
