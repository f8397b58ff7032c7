package loop_test

import (
	"context"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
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

func TestClosedMarketRestartsTheOutageUnlessAStopKeepsThePosition(t *testing.T) {
	for stop, counts := range map[string]bool{"false": false, "true": true} {
		g := startGuarded(t, "tick: {interval: 10s}\noracle: {maxAge: 60s}", "risk: {exchangeStop: "+stop+"}")
		g.Price = agenttest.At("")
		g.sellsRejected = true
		g.Wait = func() { g.Clock.Advance(10 * time.Second) }
		g.Tick(4)
		if got := g.LastTick().Obs.StaleMS; (got >= 30_000) != counts {
			t.Errorf("exchangeStop %s: want the outage to count: %t, got %d ms", stop, counts, got)
		}
	}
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
	g.fault = func(_ string, _ venue.Order, market func() venue.OrderStatus) venue.OrderStatus {
		status := market()
		status.Replay = true
		return status
	}
	g.Start()
	g.Tick(1)
	g.fault = nil
	g.Tick(1)
	g.Idle(10 * time.Second)
	g.expect(g.State().Quarantine.Active && !g.Holding(), "a quarantine and its sale")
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

func neverFills(string, venue.Order, func() venue.OrderStatus) venue.OrderStatus {
	return venue.OrderStatus{Result: core.Cancelled}
}

func TestUnfilledBuyCostsNoCooldown(t *testing.T) {
	g := newGuarded(t, "tick: {interval: 15s}", "risk: {cooldownTicks: 20}")
	g.fault = neverFills
	g.Start()
	g.Tick(1)
	g.fault = nil
	g.Tick(3) // The kernel needs two to reset.
	g.expect(g.Holding() && len(g.Anomalies(0)) == 0, "a buy, and no anomaly")
	g.Crash()
	g.CheckReplay()
}

func TestLongOfAnUnfilledBuyHasThreeTries(t *testing.T) {
	for cooldown, ticks := range map[string]int{"0": 9, "5": 10} {
		a := newCandleAgent(t, core.Long, "risk: {cooldownTicks: "+cooldown+"}")
		a.Stop()
		a.UseVenue(&exchange{Market: a.UseMarket(paper.Config{}), fault: neverFills})
		a.Start()
		a.poll()
		a.Tick(1)
		a.Idle(55 * time.Second)
		type result struct{ Ticks, Requests, Buys int }
		got := result{len(a.Ticks()), len(a.asked), len(a.Outcomes())}
		if diff := cmp.Diff(result{Ticks: ticks, Requests: 1, Buys: 3}, got); diff != "" {
			t.Errorf("cooldownTicks %s: -want +got:\n%s", cooldown, diff)
		}
		a.Crash()
		a.CheckReplay()
	}
}

func TestLongOfAnUnfilledBuyEndsWithItsCandle(t *testing.T) {
	a := newCandleAgent(t, core.Long, "risk: {cooldownTicks: 5}")
	a.Stop()
	a.UseVenue(&exchange{Market: a.UseMarket(paper.Config{}), fault: neverFills})
	var block core.Block
	a.Gates = []loop.Gate{loop.GateFunc(func() core.Block { return block })}
	a.Start()
	a.poll()
	a.Tick(1)
	block.Code = reason.NotArchived
	a.Idle(55 * time.Second)
	block = core.Block{}
	a.down.Store(true)
	a.Tick(1)
	a.Idle(20 * time.Second)
	type result struct{ Ticks, Buys int }
	got := result{len(a.Ticks()), len(a.Outcomes())}
	if diff := cmp.Diff(result{Ticks: 5, Buys: 1}, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestSleepCountsOnceIfAnExtraTickComesFirst(t *testing.T) {
	g := startGuarded(t, hourlyWithGrace, "risk: {cooldownTicks: 9, maxPositionTicks: 1}")
	g.Until("a sale", 2, func() bool { return !g.Holding() })
	g.Price = agenttest.At("")
	g.Tick(1)
	g.Clock.Advance(3 * time.Hour)
	g.move("100")
	g.Idle(time.Second)
	g.expect(g.LastTick().Obs.Extra, "an extra tick")
	g.Tick(1)
	if got := g.State().CooldownLeft(); got != 5 {
		t.Errorf("want 5 ticks left, got %d", got)
	}
}

func TestSleepAndDowntimeCountTowardsACooldown(t *testing.T) {
	for name, c := range map[string]struct {
		gap, jump time.Duration
		restart   bool
		left      uint64
	}{
		"a late tick":         {gap: 2*time.Minute - 2001*time.Millisecond, left: 4},
		"one tick missed":     {gap: 2*time.Minute - 2*time.Second, left: 3},
		"downtime":            {gap: 4 * time.Minute, restart: true, left: 1},
		"a night":             {gap: 8 * time.Hour, left: 0},
		"a jump of the clock": {gap: time.Minute, jump: time.Hour, left: 4},
	} {
		t.Run(name, func(t *testing.T) {
			a := newCandleAgent(t, core.Long, "risk: {cooldownTicks: 5}")
			a.poll()
			a.Until("a position", 2, a.Holding)
			a.want = func(*strategy.Request) core.Want { return core.Flat }
			a.Tick(1)
			a.Clock.Advance(c.gap)
			if c.restart {
				a.Stop()
				a.Start()
			}
			a.Loop.Clock.Wall = func() time.Time { return a.Clock.Now().Add(c.jump) }
			a.tickNow()
			if got := a.State().CooldownLeft(); got != c.left {
				t.Errorf("want %d ticks left, got %d", c.left, got)
			}
			a.Tick(6)
			if got := a.Anomalies(0); len(got) > 0 {
				t.Errorf("want spec 06 to agree, got %v", got)
			}
			a.Crash()
			a.CheckReplay()
		})
	}
}

func TestSleepBeforeASaleCountsTowardsNoCooldown(t *testing.T) {
	for name, wake := range map[string]func(*guarded){
		"the tick sells":      func(*guarded) {},
		"a retry sells first": func(g *guarded) { g.Idle(time.Second) },
	} {
		t.Run(name, func(t *testing.T) {
			g := startGuarded(t, "tick: {interval: 15s}", "risk: {cooldownTicks: 5, maxPositionTicks: 1}")
			g.fault = neverFills
			g.Until("a pending exit", 2, func() bool { return g.State().Exit != "" })
			g.Clock.Advance(time.Hour)
			g.fault = nil
			wake(g)
			g.Tick(1)
			if got := g.State().CooldownLeft(); g.Holding() || got != 4 {
				t.Errorf("want no position and 4 ticks left, got %t and %d", g.Holding(), got)
			}
		})
	}
}

func TestMissionsFileSellsAtTheFirstTickWithoutAQuorum(t *testing.T) {
	a := agenttest.New(t)
	mission, err := manifest.Load("../../../config/samples/19-original-daemon/tau_daemon.toml", config.Machine{})
	a.Must(err)
	a.Edit = func(c *config.Config) { *c = *mission }
	sources, err := oracle.New(mission.Oracle.Sources)
	a.Must(err)
	a.Sources = func(ctx context.Context, tick uint64, ms int64) []guard.Quote {
		quotes := oracle.Gather(ctx, sources, tick, ms)
		if a.Holding() {
			quotes[0] = guard.Quote{Source: quotes[0].Source, Err: "down"}
		}
		return quotes
	}
	a.Start()
	a.Until("a position", 1000, a.Holding)
	a.Tick(1)
	if got := a.State().Quarantine.Reason; a.Holding() || got != core.OracleStale {
		t.Errorf("want no position and OracleStale, got %t and %q", a.Holding(), got)
	}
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

func TestOutageIsReportedWithWhatThisAgentWillDo(t *testing.T) {
	for risk, want := range map[string]string{
		"risk: {exchangeStop: false}": "the agent sells the position after 5 minutes with too few sources, " +
			"if paper trading has a price then",
		"risk: {exchangeStop: true}": "the agent keeps the position meanwhile, because it has a simulated stop " +
			"order, which is checked against the missed prices afterwards",
	} {
		g := startGuarded(t, "tick: {interval: 10s}\noracle: {maxAge: 60s}", risk)
		g.Price = agenttest.At("")
		g.Tick(1)
		if got := g.Report(v1alpha1.PhaseRunning).OutagePlan; got != want {
			t.Errorf("%s: want %q, got %q", risk, want, got)
		}
	}
}
