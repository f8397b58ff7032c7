package loop_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// showBooks makes the three sources show books such as "99.9/100". The last one is repeated.
func showBooks(a *agenttest.Agent, books ...string) {
	a.Sources = func(_ context.Context, _ uint64, ms int64) (quotes []guard.Quote) {
		for i := range 3 {
			bid, ask, _ := strings.Cut(books[min(i, len(books)-1)], "/")
			quotes = append(quotes, guard.Quote{
				Source:    fmt.Sprint("s", i),
				Price:     fixed.MustParse(bid),
				Ask:       fixed.MustParse(ask),
				Published: ms,
				Received:  ms,
			})
		}
		return quotes
	}
}

// startOnBooks starts a paper agent that wants to buy, and runs its first tick.
func startOnBooks(t *testing.T, spec string, books ...string) *agenttest.Agent {
	a := agenttest.New(t, withStrategy, "tick: {interval: 5m}", spec)
	a.UseMarket(paper.Config{})
	a.Strategy = &alwaysLong{}
	showBooks(a, books...)
	a.Start()
	a.Tick(1)
	return a
}

func TestPaperBuysAtTheAskAndIsStoppedOutAtTheBid(t *testing.T) {
	a := startOnBooks(t, "risk: {stopLossBps: 300}", "99.7/100")
	a.Tick(1)
	entry := a.State().Position.Entry
	equity := a.LastTick().Facts.Equity
	if entry != 100*fixed.One || equity != fixed.MustParse("999.7") {
		t.Fatalf("want an entry at 100 and equity of 999.7, got %s and %s", entry, equity)
	}
	showBooks(a, "96.9/100") // the ask and the middle stay above the stop
	a.Idle(15 * time.Second)
	if cash := a.State().Cash; !a.Flat() || cash != fixed.MustParse("996.9") {
		t.Fatalf("want a sell at 96.9 between ticks, got position %s and cash %s", a.State().Position.Qty, cash)
	}
	a.Market.CheckBooks()
	a.CheckReplay()
}

func TestOneBadBookChangesNothing(t *testing.T) {
	for _, bad := range []string{"101/99", "1/100", "99.9/9000000000", "99.9/104"} {
		a := startOnBooks(t, "", bad, "99.9/100")
		if entry := a.State().Position.Entry; entry != 100*fixed.One || len(a.Anomalies(0)) > 0 {
			t.Errorf("%s: want an entry at 100 and no anomaly, got %s and %v", bad, entry, a.Anomalies(0))
		}
	}
	// Of two sources, neither outvotes the other.
	limits := guard.FreshnessLimits{MinQuorum: 1, ToleranceBps: 50, MaxAgeMS: []int64{1, 1}}
	for _, c := range []struct{ bid, ask, spread fixed.Value }{
		{1200, 900, 2}, {10, 1002, 2}, {1000, 9000, 2}, {1000, 1040, 7},
	} {
		quotes := []guard.Quote{{Price: 1000, Ask: 1002}, {Price: c.bid, Ask: c.ask}}
		r := guard.NewConsensus(&limits, quotes, 0).Freshness()
		if !r.OK || r.Median != 1000 || r.Spread != c.spread {
			t.Errorf("%d/%d: want a bid of 1000 and a spread of %d units, got %+v", c.bid, c.ask, c.spread, r)
		}
	}
}

func TestUnfitMarketIsNotBought(t *testing.T) {
	const slippage = "economics: {slippageBpsLimit: 20}"
	for _, c := range []struct {
		spec, book string
		want       reason.Code
	}{
		{"risk: {stopLossBps: 100}", "99/100", reason.SpreadTooWide},
		{"risk: {stopLossBps: 100}", "99.01/100", ""},
		{"risk: {maxDrawdownBps: 20}", "98/100", reason.SpreadTooWide},
		{"risk: {maxDrawdownBps: 21}", "98/100", ""},
		{slippage, "0.000000001/0.000000001", reason.PriceTooSmall},
		{slippage, "0.000000222/0.000000222", reason.PriceTooSmall},
		{slippage, "0.000004321/0.000004321", ""},
	} {
		a := startOnBooks(t, c.spec, c.book)
		if got := a.LastTick().Blocked; got != c.want || a.Holding() != (c.want == "") || len(a.Anomalies(0)) > 0 {
			t.Errorf("%s at %s: want %q and no anomaly, got %q, position %s and %v",
				c.spec, c.book, c.want, got, a.State().Position.Qty, a.Anomalies(0))
		}
	}
}

func TestPriceThatBecomesTooSmallIsStillSold(t *testing.T) {
	a := startOnBooks(t, "risk: {stopLossBps: 300}", "0.00001/0.00001")
	held := a.Holding()
	showBooks(a, "0.0000001/0.0000001")
	if a.Tick(1); !held || !a.Flat() {
		t.Fatalf("want a buy and a sell, got the orders %+v", a.Market.Sent)
	}
}

func TestWithoutAQuorumAnExitFollowsTheVenuesBid(t *testing.T) {
	g := startGuarded(t, "oracle: {maxAgeHeld: 0s}")
	g.showsBid = true
	g.expectRequests("balance, bid", g.tick)
	g.Price = agenttest.At("")
	g.trade("80")
	g.Clock.Advance(time.Minute)
	g.expectRequests("balance, bid, sell", g.tick)
	g.expect(g.Holding() && g.LastTick().Act.Limit == 85*fixed.One, "a sell at the floor of 85, which misses")
	g.trade("88")
	g.expectRequests("bid, balance, sell", func() { g.Idle(time.Second) })
	g.expect(g.Sent[len(g.Sent)-1].Limit == fixed.MustParse("86.24"), "a limit 2 % below the bid")
	g.expectSold()
}

// A venue values a sell at its reference price, and leaves it as dust if that is below its minimum.
func TestAbsurdBidDoesNotTurnAPositionIntoDust(t *testing.T) {
	g := startGuarded(t, "oracle: {maxAgeHeld: 0s}")
	g.showsBid = true
	g.Price = agenttest.At("")
	g.trade("0.01")
	g.Clock.Advance(time.Minute)
	g.tick()
	if sell := g.LastTick().Act; sell == nil || sell.Reference != 85*fixed.One || sell.Limit != 85*fixed.One {
		t.Fatalf("want a sell that is valued and limited at the floor of 85, got %+v", sell)
	}
}

func TestWickOnTheVenueIsReportedAndNotSold(t *testing.T) {
	g := startGuarded(t)
	g.showsBid = true
	g.trade("13")
	g.Idle(time.Minute)
	g.trade("100")
	g.tick()
	warnings := g.LastTick().Facts.Warnings
	g.expect(len(g.Sent) == 1 && len(warnings) == 1 && warnings[0].Code == core.BidBelowFloor,
		"no sell, and a warning at the next tick")
	g.CheckReplay()
}

func TestSlideOnTheVenueAloneIsSoldAtTheStop(t *testing.T) {
	g := startGuarded(t)
	g.showsBid = true
	g.trade("96.9")
	g.Idle(11 * time.Second)
	g.expectSold()
}

// The agent ticks every five minutes, and checks its stops every 10 s.
func TestGraceRunsFromTheFirstFailedReadingAndEndsInATick(t *testing.T) {
	g := startGuarded(t, "oracle: {maxAgeHeld: 45s}")
	g.Idle(20 * time.Second)
	g.Price = agenttest.At("")
	g.Idle(54_990 * time.Millisecond)
	g.expect(g.Holding() && g.State().Tick == 2, "the position, and one tick that records the outage")
	g.Idle(20 * time.Millisecond)
	g.expect(g.Ticks()[2].Exit == reason.StalePrices, "a tick that sells")
	g.expectSold()
}

func TestWithoutAMarketTheFloorCountsFromTheLastStopCheck(t *testing.T) {
	g := startGuarded(t, "risk: {stopLossBps: 2000}", "oracle: {maxAgeHeld: 45s}")
	g.showsBid = true
	g.move("83")
	g.Idle(20 * time.Second)
	g.Price = agenttest.At("")
	g.Idle(time.Minute)
	g.expectSold()
}

func TestOutageOfHalfAMinuteCostsNoTick(t *testing.T) {
	g := startGuarded(t, "oracle: {maxAgeHeld: 45s}")
	g.Price = agenttest.At("")
	g.Idle(39 * time.Second)
	g.move("100")
	g.Idle(time.Minute)
	g.expect(g.Holding() && g.State().Tick == 1, "the position, and no tick")
}

// The venue's ticker has no time of its own, so only a wrong clock can make it seem old.
func TestVenuesTickerIsItsBidEvenIfItSeemsOld(t *testing.T) {
	for _, age := range []int64{0, 2000} {
		g := newGuarded(t, "oracle: {minQuorum: 2}")
		g.Edit = func(c *config.Config) { c.Oracle.VenueSource = "s0" }
		g.showsBid = true
		g.Start()
		g.tick()
		g.Sources = func(_ context.Context, _ uint64, ms int64) []guard.Quote {
			quotes := threeQuotes("100", ms)
			quotes[0].Price = 96 * fixed.One
			quotes[0].Published = ms - age
			return quotes
		}
		g.Idle(time.Minute)
		g.expect(g.Flat() && !slices.Contains(g.requests, "bid"),
			fmt.Sprint("no request for the bid, and a sale at an age of ", age))
	}
}

func TestGraceOfZeroSellsAtTheFirstTickWithoutAQuorum(t *testing.T) {
	g := startGuarded(t, "oracle: {maxAgeHeld: 0s}")
	g.Price = agenttest.At("")
	g.Tick(1)
	g.expect(g.Ticks()[1].Exit == reason.StalePrices, "an exit for stale prices")
	g.expectSold()
}

func TestGraceIgnoresAStepOfTheClock(t *testing.T) {
	for _, step := range []time.Duration{time.Hour, -time.Hour} {
		g := startGuarded(t, "oracle: {maxAgeHeld: 45s}")
		var offset time.Duration
		g.Time.Wall = func() time.Time { return g.Clock.Now().Add(offset) }
		g.Stop()
		g.Start()
		g.Tick(1)
		g.Price = agenttest.At("")
		offset = step
		g.Idle(54 * time.Second)
		g.expect(g.Holding(), "the position")
		g.Idle(2 * time.Second)
		g.expectSold()
	}
}

func TestEachFallOfFreeSpaceIsReportedOnce(t *testing.T) {
	g := startGuarded(t)
	for i, c := range []struct{ low, reported bool }{{true, true}, {true, false}, {false, false}, {true, true}} {
		g.Disk.Low = c.low
		g.Tick(1)
		if events := g.LastTick().Obs.Events; (len(events) == 1) != c.reported {
			t.Fatalf("tick %d: want a warning: %t, got %+v", i, c.reported, events)
		}
	}
}

func TestFallbackExitSellsOnlyWhatTheStopHasLeft(t *testing.T) {
	g := startGuarded(t, "risk: {exchangeStop: true}")
	g.exchange.Market.Cancel(t.Context(), g.Sent[1])
	g.respondWith(venue.OrderStatus{
		Result: core.Partial,
		Fills:  []core.Fill{{Qty: fixed.MustParse("0.4"), Price: fixed.MustParse("96")}},
	}, "query")
	g.Disk = agenttest.Disk{FailAt: 1}
	g.expect(ledgerFailed(g.TryTick(1)), "a failed ledger")
	if last := g.Sent[len(g.Sent)-1]; last.Reason != reason.LedgerFailed || last.Qty != fixed.MustParse("0.6") {
		t.Fatalf("want a fallback exit of 0.6, got %+v", last)
	}
}

func TestPartlyFilledOrderIsShownWithItsWholeQuantity(t *testing.T) {
	g := newGuarded(t)
	g.respondWith(venue.OrderStatus{
		Result: core.Pending,
		Fills:  []core.Fill{{Qty: fixed.MustParse("0.4"), Price: fixed.MustParse("100")}},
	}, "buy")
	g.Start()
	g.Until("a part of the position", 1, g.Holding)
	g.respondWith(venue.OrderStatus{Result: core.Ambiguous, Reason: "down"}, "query", "cancel")
	g.Tick(2)
	if u := g.Loop.Executor.Unresolved(); u == nil || u.Qty != fixed.One {
		t.Fatalf("want an unresolved order of 1, got %+v", u)
	}
}
