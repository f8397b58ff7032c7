package loop_test

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// guarded is an agent that ticks every five minutes, and buys 1 at 100 at its first tick. Its stop
// is at 97. The account also holds five foreign coins.
type guarded struct {
	*agenttest.Agent
	*exchange
}

// exchange is a market with a price of its own, which the agent's sources need not show.
type exchange struct {
	*agenttest.Market
	price fixed.Value
	// showsBid is true if the exchange reports its price as its bid.
	showsBid bool
	// sellsRejected is true if the account says that the market takes no orders.
	sellsRejected bool
	stopBandBps   int64
	// requests lists what the agent asked for, such as "stop 96.03", "cancel" and "sell".
	requests []string
	// fault, if set, responds to a request in place of the market. pass forwards the request.
	fault func(request string, o venue.Order, pass func() venue.OrderStatus) venue.OrderStatus
	// onAccount, if set, runs before the balances are read.
	onAccount func()
}

func newGuarded(t *testing.T, spec ...string) *guarded {
	a := agenttest.New(t,
		append([]string{withStrategy, "tick: {interval: 5m}", "risk: {stopLossBps: 300}"}, spec...)...)
	g := &guarded{a, &exchange{Market: a.UseMarket(paper.Config{})}}
	a.UseVenue(g.exchange)
	a.Strategy = &alwaysLong{}
	a.Wait = func() {}
	g.move("100")
	return g
}

// startGuarded returns the agent after its buy.
func startGuarded(t *testing.T, spec ...string) *guarded {
	g := newGuarded(t, spec...)
	g.Start()
	g.Until("a position", 1, g.Holding)
	return g
}

// move moves the market and the sources to a price.
func (g *guarded) move(price string) {
	g.Price = agenttest.At(price)
	g.trade(price)
}

// trade moves only the exchange's price.
func (e *exchange) trade(price string) {
	e.price = fixed.MustParse(price)
	e.Market.SetPrice(e.price, e.price)
}

func (*exchange) SetPrice(_, _ fixed.Value) {}

func (e *exchange) Bid(context.Context, fixed.Value) (fixed.Value, error) {
	if !e.showsBid {
		return 0, errors.New("no bid")
	}
	e.requests = append(e.requests, "bid")
	return e.price, nil
}

func (e *exchange) respond(request string, o venue.Order, pass func() venue.OrderStatus) venue.OrderStatus {
	e.requests = append(e.requests, request)
	if e.fault != nil {
		return e.fault(strings.Fields(request)[0], o, pass)
	}
	return pass()
}

func (e *exchange) Do(ctx context.Context, o venue.Order) venue.OrderStatus {
	request := string(o.Side)
	if o.Trigger > 0 {
		request = "stop " + o.Trigger.String()
	}
	return e.respond(request, o, func() venue.OrderStatus {
		if request == "sell" && o.Limit > e.price {
			return venue.OrderStatus{Result: core.Cancelled}
		}
		o.Reference = e.price
		return e.Market.Do(ctx, o)
	})
}

func (e *exchange) Query(ctx context.Context, o venue.Order) venue.OrderStatus {
	return e.respond("query", o, func() venue.OrderStatus { return e.Market.Query(ctx, o) })
}

func (e *exchange) Cancel(ctx context.Context, o venue.Order) venue.OrderStatus {
	return e.respond("cancel", o, func() venue.OrderStatus { return e.Market.Cancel(ctx, o) })
}

func (e *exchange) Account(ctx context.Context) core.Account {
	e.requests = append(e.requests, "balance")
	if e.onAccount != nil {
		e.onAccount()
	}
	account := e.Market.Account(ctx)
	account.SellsRejected = e.sellsRejected
	account.StopBandBps = e.stopBandBps
	return account
}

// respondWith gives a fixed response to some kinds of request, which do not reach the market.
func (e *exchange) respondWith(status venue.OrderStatus, kinds ...string) {
	e.fault = func(request string, _ venue.Order, pass func() venue.OrderStatus) venue.OrderStatus {
		if slices.Contains(kinds, request) {
			return status
		}
		return pass()
	}
}

// expectRequests checks the requests that f causes, which are separated by commas.
func (g *guarded) expectRequests(want string, f func()) {
	g.T.Helper()
	g.requests = nil
	if f(); strings.Join(g.requests, ", ") != want {
		g.T.Fatalf("expected the requests %q, found %q", want, g.requests)
	}
}

func (g *guarded) expect(ok bool, what string) {
	g.T.Helper()
	if !ok {
		g.T.Fatalf("expected %s, found the requests %q, the anomalies %v, the order %+v and the state %+v",
			what, g.requests, g.Anomalies(0), g.State().Open, g.State())
	}
}

func (g *guarded) tick() { g.T.Helper(); g.Tick(1) }

// expectSold checks that the position is sold and booked, and that no order is left.
func (g *guarded) expectSold() {
	g.T.Helper()
	open, err := g.OpenOrders(context.Background())
	g.expect(g.Flat() && len(open) == 0 && err == nil, "no position and no order at the exchange")
	g.CheckBooks()
	g.CheckReplay()
}

// sells returns the steps that submitted a sell.
func (g *guarded) sells() (limits []string, times []time.Duration) {
	var begun int64
	steps := g.Steps()
	for _, rec := range g.Records() {
		if rec.Kind != ledger.KindStep {
			begun = cmp.Or(begun, rec.UnixMilli)
			continue
		}
		if a := steps[0].Act; a != nil && a.Trigger == 0 {
			limits = append(limits, a.Limit.String())
			times = append(times, time.Duration(rec.UnixMilli-begun)*time.Millisecond)
		}
		steps = steps[1:]
	}
	return limits, times
}

func TestLastingBreachIsSoldWithinTheIntervalAndWithoutATick(t *testing.T) {
	for _, c := range []struct {
		spec, price string
		why         reason.Code
	}{
		{"", "96.9", reason.StopLoss},
		{"oracle: {maxMoveBps: 500}", "80", reason.StopLoss},
		{"risk: {trailingStopBps: 100}", "98.9", reason.TrailingStop},
		{"risk: {takeProfitBps: 500}", "105", reason.TakeProfit},
		{"risk: {maxDrawdownBps: 10}", "98", reason.MaxDrawdown},
	} {
		t.Run(string(c.why)+" at "+c.price, func(t *testing.T) {
			g := startGuarded(t, c.spec, "economics: {capital: '1000'}")
			g.Idle(20 * time.Second) // a check has just found nothing
			before := *g.State()
			g.move(c.price)
			g.Idle(11 * time.Second)
			g.expectSold()
			s := g.State()
			steps := g.Steps()
			g.expect(len(steps) == 1 && steps[0].Act.Reason == c.why, "one step that sells for "+string(c.why))
			g.expect(s.Tick == before.Tick && s.Kernel == before.Kernel && s.Cooldown == before.Cooldown, "no tick")
			g.expect(strings.Contains(g.Report(v1alpha1.PhaseRunning).Decision,
				"Since then it has sold 1 at "+c.price), "the sale in the report")
		})
	}
}

func TestRunChecksTheStopsOnTheRealClockLong(t *testing.T) {
	tier.Long(t)
	g := newGuarded(t, "risk: {stopCheckInterval: 1s}")
	g.Time = loop.SystemClock()
	ctx, stop := context.WithTimeout(context.Background(), time.Minute)
	defer stop()
	g.BeforeOrder = func(a core.Action) {
		g.Price = agenttest.At("96")
		if a.Side == core.Sell {
			stop()
		}
	}
	g.Start()
	g.Must(g.Loop.Run(ctx))
	g.expect(g.State().Tick == 1, "one tick")
	g.expectSold()
}

func TestOneBadPriceSellsNothing(t *testing.T) {
	for name, c := range map[string]struct{ readings, sources []int }{
		"every second reading":       {[]int{1, 3, 5}, []int{0, 1, 2}},
		"one source at each reading": {[]int{1, 2, 3, 4, 5}, []int{0}},
	} {
		t.Run(name, func(t *testing.T) {
			g := startGuarded(t, "oracle: {minQuorum: 2}")
			g.Sources = func(_ context.Context, _ uint64, ms int64) []guard.Quote {
				q := threeQuotes("100", ms)
				for _, i := range c.sources {
					if slices.Contains(c.readings, g.Readings) {
						q[i].Price = fixed.One
					}
				}
				return q
			}
			g.Idle(time.Minute)
			g.expect(g.Readings > 5 && g.Holding() && len(g.Steps()) == 0, "readings, and no record of them")
		})
	}
}

func threeQuotes(price string, ms int64) (q []guard.Quote) {
	for i := range 3 {
		q = append(q, guard.Quote{
			Source:    fmt.Sprint("s", i),
			Price:     fixed.MustParse(price),
			Published: ms,
			Received:  ms,
		})
	}
	return q
}

// Between ticks the price is far above that of any tick, which must raise neither the trailing high
// nor peak equity. Two sources flap, so that many checks have no quorum.
func TestWithoutABreachTheRecordsAreTheSameWithTheCheckOnAndOff(t *testing.T) {
	records := func(interval string) (bodies []string, readings int) {
		g := newGuarded(t, "risk: {trailingStopBps: 300, stopCheckInterval: "+interval+"}",
			"oracle: {minQuorum: 2, maxAgeHeld: 1m}")
		g.Sources = func(_ context.Context, _ uint64, ms int64) []guard.Quote {
			since := g.Clock.Elapsed() % (5 * time.Minute)
			if since == 0 {
				return threeQuotes("100", ms)
			}
			q := threeQuotes("120", ms)
			if since%(70*time.Second) == 0 {
				q[0] = guard.Quote{Err: "rate-limit"}
				q[1] = guard.Quote{Err: "rate-limit"}
			}
			return q
		}
		g.Start()
		for range 12 {
			g.tick()
			g.Idle(5 * time.Minute)
		}
		g.expect(g.Holding() && len(g.Anomalies(0)) == 0, "a position and no anomaly")
		for _, rec := range g.Records()[1:] {
			isStopCheck := bytes.HasPrefix(rec.Body(), []byte(`{"mark":`))
			if rec.Kind != ledger.KindOutcome && !isStopCheck { // an order's ID depends on the boot record
				bodies = append(bodies,
					regexp.MustCompile(`"(id|config)":"[^"]*"`).ReplaceAllString(string(rec.Body()), ""))
			}
		}
		return bodies, g.Readings
	}
	on, readings := records("10s")
	off, none := records("0s")
	if !slices.Equal(on, off) || readings != 12*29 || none != 0 {
		t.Errorf("expected equal records after %d and 0 readings, found after %d and %d:\n%q\n%q",
			12*29, readings, none, on, off)
	}
}

func TestNextTickLearnsOfAnExitBetweenTicks(t *testing.T) {
	exit := func(t *testing.T, price string, spec ...string) *guarded {
		g := startGuarded(t, spec...)
		g.move(price)
		g.Idle(time.Minute)
		g.move("100") // the tick itself sees no breach
		g.tick()
		return g
	}
	t.Run("the kernel sells and the cooldown begins", func(t *testing.T) {
		g := exit(t, "96", "risk: {cooldownTicks: 3}")
		g.expect(g.State().Kernel.Sell && g.State().Cooldown.Left == 3 && len(g.Anomalies(0)) == 0,
			"a cooldown and no anomaly")
		g.Tick(6)
		g.expect(g.Flat() && g.LastTick().Facts.WantWhy == reason.StoppedOut,
			"no buy while the strategy's target is unchanged")
	})
	t.Run("nothing is burned", func(t *testing.T) {
		g := exit(t, "110", "risk: {takeProfitBps: 500}")
		g.Tick(3)
		g.expect(g.State().RealizedPnL > 0 && g.State().Burned == 0, "a profit and no burn")
	})
	t.Run("a drawdown quarantines", func(t *testing.T) {
		g := startGuarded(t, "risk: {maxDrawdownBps: 10}", "economics: {capital: '1000'}")
		g.Price = agenttest.At("98") // the exchange still pays 100
		g.Idle(time.Minute)
		g.tick()
		g.CheckQuarantine(core.RiskHalted)
	})
	t.Run("a step's anomaly is raised", func(t *testing.T) {
		g := startGuarded(t)
		g.respondWith(venue.OrderStatus{Result: core.Rejected, Reason: "no"}, "sell")
		g.move("96")
		g.Idle(time.Minute)
		g.fault = nil
		g.tick()
		g.CheckQuarantine(core.OrderRejected)
		g.expectSold()
	})
}

func TestMissedSellIsRetriedAtTheEmergencyLimitAfterGrowingPauses(t *testing.T) {
	g := startGuarded(t, "risk: {cooldownTicks: 3}")
	g.Price = agenttest.At("96")
	g.trade("90")
	g.Idle(3 * time.Minute)
	limits, times := g.sells()
	var pauses []time.Duration
	for i := 1; i < len(times); i++ {
		pauses = append(pauses, times[i]-times[i-1])
	}
	if len(pauses) < 10 || pauses[0] != time.Second || !slices.IsSorted(pauses) ||
		slices.Max(pauses) > 30*time.Second+time.Millisecond ||
		!slices.Equal(slices.Compact(limits), []string{"95.06", "94.08"}) {
		t.Fatalf("expected sells at 95.06, then 94.08, after pauses of 1 to 30 s, found %v after %v", limits, pauses)
	}
	g.move("90")
	g.Idle(30 * time.Second)
	g.expectSold()
	g.tick()
	g.expect(g.State().Cooldown.Left == 3, "the whole cooldown")
}
