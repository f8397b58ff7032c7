package loop_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

const hourlyTicks = "tick: {interval: 1h}"

// newLive returns a guarded agent that treats its exchange stop as it does at a real exchange. The
// stop's trigger is 97, and its limit 95.06.
func newLive(t *testing.T, spec ...string) *guarded {
	g := newGuarded(t, append(spec, withStop)...)
	g.Edit = func(c *config.Config) { c.Params.StopWaitMS = 5000 }
	return g
}

// startLive returns newLive after its buy, with a working stop.
func startLive(t *testing.T, spec ...string) *guarded {
	g := newLive(t, spec...)
	g.Start()
	g.tick()
	g.expect(g.Protected(), "a working stop")
	g.requests = nil
	return g
}

// orders returns the requests that place or cancel an order.
func (g *guarded) orders() string {
	return strings.Join(slices.DeleteFunc(slices.Clone(g.requests), func(request string) bool {
		return request == "query" || request == "balance" || request == "bid"
	}), ", ")
}

// fillInPart makes the stop fill a quarter of the position at the current price, and no more.
func (g *guarded) fillInPart() {
	g.cancelManually()
	part := g.exchange.Market.Venue.Do(context.Background(), venue.Order{
		ID:     "part",
		Action: core.Action{Side: core.Sell, Qty: fixed.One / 4, Reference: fixed.MustParse("96.5")},
	})
	g.fault = func(request string, o venue.Order, pass func() venue.OrderStatus) venue.OrderStatus {
		if o.Trigger == 0 {
			return pass()
		}
		status := venue.OrderStatus{Result: core.Pending}
		if request == "cancel" {
			status.Result = core.Partial
		}
		if o.Booked.Qty == 0 {
			status.Fills = part.Fills
		}
		return status
	}
}

// TestFallThroughTheTriggerNeedsNoRequest checks that the stop order at the exchange is the exit.
func TestFallThroughTheTriggerNeedsNoRequest(t *testing.T) {
	for name, refused := range map[string][]string{
		"no fault":   nil,
		"no orders":  {"sell", "stop", "cancel"},
		"no queries": {"query"},
	} {
		t.Run(name, func(t *testing.T) {
			g := startLive(t, "risk: {stopCheckInterval: 1s}")
			g.respondWith(noResponse, refused...)
			for _, price := range []string{"98", "97.25", "97", "96.75", "96.5", "96.25"} {
				g.move(price)
				g.Idle(time.Second)
			}
			g.expect(g.Held() == 0, "a sale by the stop")
			g.fault = nil
			g.Idle(10 * time.Second)
			g.expectSold()
			g.expect(g.orders() == "" && g.State().TradePnL == fixed.MustParse("-3"), "a loss of 3, and no order")
		})
	}
}

func TestExitIsLeftToTheStopOnlyWhileItIsAboutToFill(t *testing.T) {
	for _, c := range []struct {
		name, sources, venue string
		// sent is the time of the sell. The exit begins after 11 s.
		sent time.Duration
	}{
		{"the venue lags", "96.5", "97.5", 16 * time.Second},
		{"the mark is at the limit", "95.06", "97.5", 16 * time.Second},
		{"a gap through the limit", "95.05", "95.05", 11 * time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			g := startLive(t)
			g.Price = agenttest.At(c.sources)
			g.trade(c.venue)
			g.Idle(time.Minute)
			g.expectSold()
			if _, times := g.sells(); g.orders() != "cancel, sell" || times[0] != c.sent {
				t.Errorf("want a cancel and a sell after %v, got %q after %v", c.sent, g.requests, times)
			}
		})
	}
}

func TestWorkingStopIsQueriedEveryTenSeconds(t *testing.T) {
	g := startLive(t, hourlyTicks)
	records := len(g.Records())
	g.expectRequests("", g.idle(9999*time.Millisecond))
	g.expectRequests("query", g.idle(time.Millisecond))
	g.expectRequests("query, query, query", g.idle(30*time.Second))
	g.expect(g.Loop.Status().StopConfirmed.Equal(g.Clock.Now()), "a confirmation just now")
	g.respondWith(noResponse, "query")
	g.expectRequests("query, query", g.idle(20*time.Second))
	g.expect(g.Clock.Now().Sub(g.Loop.Status().StopConfirmed) == 20*time.Second, "a confirmation 20 s ago")
	g.expect(len(g.Records()) == records, "no record")
}

func TestStopThatIsGoneIsReplacedWithinAMinuteAtHourlyTicks(t *testing.T) {
	for _, checks := range []string{"10s", "0s"} {
		t.Run("stop checks of "+checks, func(t *testing.T) {
			g := startLive(t, hourlyTicks, "risk: {stopCheckInterval: "+checks+"}")
			g.Idle(10 * time.Minute)
			g.cancelManually()
			g.expectRequests("query, balance, stop 97", g.idle(10*time.Second))
			g.tick()
			g.expect(g.Protected() && g.stopsAtExchange() == 1 && len(g.Anomalies(0)) == 0, "one stop and no anomaly")
		})
	}
	t.Run("the venue can't find it", func(t *testing.T) {
		g := startLive(t, hourlyTicks)
		g.Idle(10 * time.Minute)
		g.cancelManually()
		lost := g.State().Open.ID
		g.fault = func(_ string, o venue.Order, pass func() venue.OrderStatus) venue.OrderStatus {
			if o.ID == lost {
				return notFound
			}
			return pass()
		}
		g.Idle(time.Minute)
		g.expect(g.Protected() && g.stopsAtExchange() == 1, "another stop")
	})
}

func TestFillIsBookedWithinTenSeconds(t *testing.T) {
	g := startLive(t, hourlyTicks)
	g.Idle(10 * time.Minute)
	g.trade("96.9") // the sources never show it
	g.trade("100")
	g.expectRequests("query", g.idle(10*time.Second))
	g.expectSold()
	g.expectRequests("", g.idle(time.Minute))
}

func TestFillOfTheStopCountsAsAStopLoss(t *testing.T) {
	const spec = `risk: {cooldownTicks: 3, maxLossPerDay: "30", maxTotalLoss: "150"}`
	const rule = "risk: {rules: [{name: pause, when: stopped, for: 1h}]}"
	for _, c := range []struct {
		name   string
		fall   func(*guarded)
		orders string
	}{
		{"the daemon's own sell", func(g *guarded) {
			g.Price = agenttest.At("96.5")
			g.price = fixed.MustParse("96.5") // the stop is not triggered
		}, "cancel, sell"},
		{"a fill", func(g *guarded) { g.move("96.5") }, ""},
		{"a fill that the sources never show", func(g *guarded) { g.trade("96.5") }, ""},
		{"a partial fill", func(g *guarded) {
			g.fillInPart()
			g.move("96.5")
		}, "cancel, sell"},
	} {
		t.Run(c.name, func(t *testing.T) {
			g := newLive(t, spec, rule)
			var reasons []reason.Code
			g.Observers = []loop.Observer{{Outcome: func(o venue.Order, out *core.Outcome) {
				if o.Side == core.Sell && len(out.Fills) > 0 {
					reasons = append(reasons, o.Reason)
				}
			}}}
			g.Start()
			g.tick()
			g.requests = nil
			c.fall(g)
			g.Idle(time.Minute)
			g.expectSold()
			g.expect(g.orders() == c.orders, "the orders "+c.orders)
			if !slices.Equal(slices.Compact(reasons), []reason.Code{reason.StopLoss}) {
				t.Errorf("want fills for StopLoss, got %q", reasons)
			}
			g.move("100")
			g.tick()
			s := g.State()
			g.expect(s.Losses[0].Amount == fixed.MustParse("3.5"), "a loss of 3.5 in the day's budget")
			g.expect(s.Cooldown.Left == 3 && len(g.Anomalies(0)) == 0, "the whole cooldown, and no anomaly")
			g.expect(len(g.LastTick().Facts.Rules) == 1, "the rule for stopped to fire")
			g.Tick(6)
			g.expect(g.Flat() && g.LastTick().Facts.WantWhy == reason.StoppedOut, "the lockout")
			g.CheckReplay()
		})
	}
}

func TestCancelWhoseStatusArrivesAtTheNextTickIsNoAnomaly(t *testing.T) {
	g := startLive(t)
	g.fault = func(request string, _ venue.Order, pass func() venue.OrderStatus) venue.OrderStatus {
		if request == "cancel" {
			pass()
		}
		return noResponse
	}
	g.Lease.Command.Flatten = true
	g.tick()
	g.expect(g.State().Stop() != nil && !g.Protected(), "a cancel without a status")
	g.fault = nil
	g.tick()
	g.expect(g.Flat(), "a sale")
	if found := g.Anomalies(0); len(found) > 0 {
		t.Errorf("expected no anomaly, found %v", found)
	}
	g.CheckReplay()
}

// lagging is a venue that is no simulator, and whose balance shows a buy only after a delay.
type lagging struct {
	venue.Venue
	g     *guarded
	delay time.Duration
}

func (v lagging) Account(ctx context.Context) core.Account {
	account := v.Venue.Account(ctx)
	if v.g.Clock.Elapsed() < v.delay {
		account.Base = 0
	}
	return account
}

func TestBalanceThatLagsABuyByUnderTenSecondsSellsNothing(t *testing.T) {
	for delay, want := range map[time.Duration]core.AnomalyCode{
		10 * time.Second: "",
		11 * time.Second: core.BalanceLow,
	} {
		t.Run(delay.String(), func(t *testing.T) {
			g := newGuarded(t, "tick: {interval: 2s}", "risk: {stopCheckInterval: 1s}")
			g.UseVenue(lagging{g.exchange, g, delay})
			g.Start()
			for range 8 {
				g.tick()
				g.Idle(2 * time.Second)
			}
			g.expect(g.State().Quarantine.Reason == want && g.Holding() == (want == ""),
				"a sale exactly for a longer lag")
		})
	}
}

func TestRestartWithAnOpenStopDoesNotWait(t *testing.T) {
	g := startLive(t)
	g.Crash()
	g.move("94") // a gap: the stop is triggered, and rests at its limit
	g.Start()
	g.tick()
	g.expectSold()
	g.expect(g.orders() == "cancel, sell", "a swap at the first tick")
}

// frozen is an exchange whose quote stays at 100.
type frozen struct{ *exchange }

func (frozen) Bid(context.Context, fixed.Value) (fixed.Value, error) { return 100 * fixed.One, nil }

func TestFrozenQuoteBlocksNoSell(t *testing.T) {
	for name, create := range map[string]func(*testing.T, ...string) *guarded{
		"without an exchange stop": newGuarded,
		"with one, and a gap":      newLive,
	} {
		t.Run(name, func(t *testing.T) {
			g := create(t)
			g.UseVenue(frozen{g.exchange})
			g.Start()
			g.tick()
			g.move("94.75")
			g.Idle(11 * time.Second)
			g.expectSold()
			if limits, _ := g.sells(); !slices.Equal(limits, []string{"92.855"}) {
				t.Errorf("want one sell with the limit 92.855, got %v", limits)
			}
		})
	}
}

func TestNextPause(t *testing.T) {
	const ms = time.Millisecond
	held := core.Position{Qty: fixed.One}
	stop := func(state core.StopState) *core.Intent {
		return &core.Intent{Action: core.Action{Trigger: fixed.One}, Stop: core.StopStatus{State: state}}
	}
	exiting := core.State{Position: held, Open: stop(core.StopWorking), Exit: reason.StopLoss, ExitMS: 1000}
	for _, c := range []struct {
		name        string
		state       core.State
		waitMS, now int64
		last, want  time.Duration
	}{
		{"it grows by half", core.State{Position: held}, 0, 0, 1000 * ms, 1500 * ms},
		{"no exchange stop", core.State{Position: held}, 0, 0, 25_000 * ms, 30_000 * ms},
		{"a simulated stop", exiting, 0, 1000, 25_000 * ms, 10_000 * ms},
		{"no position", core.State{Open: &core.Intent{}}, 5000, 0, 25_000 * ms, 30_000 * ms},
		{"no order", core.State{Position: held}, 5000, 0, 25_000 * ms, 10_000 * ms},
		{"the wait begins", exiting, 5000, 1000, 25_000 * ms, 1000 * ms},
		{"the wait's last moment", exiting, 5000, 5999, 1000 * ms, 1000 * ms},
		{"the wait is over", exiting, 5000, 6000, 1000 * ms, 1500 * ms},
		{"the clock was set back", exiting, 5000, 999, 25_000 * ms, 10_000 * ms},
		{"an open sell", core.State{Position: held, Open: &core.Intent{}}, 5000, 0, 1500 * ms, 2000 * ms},
		{"a new stop", core.State{Position: held, Open: stop(core.StopPendingNew)}, 5000, 0, 1500 * ms, 2000 * ms},
		{"a cancel", core.State{Position: held, Open: stop(core.StopPendingCancel)}, 5000, 0, 1500 * ms, 2000 * ms},
	} {
		if got := loop.NextPause(c.last, &c.state, &core.Params{StopWaitMS: c.waitMS}, c.now, false); got != c.want {
			t.Errorf("%s: want %v after %v, got %v", c.name, c.want, c.last, got)
		}
	}
}
