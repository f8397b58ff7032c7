package venuetest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// The faults of RunSpot. They get no order, and last until Heal unless they happen once.
const (
	// NoFee: no response states a fee.
	NoFee Fault = "no fee"
	// UnknownStatus: every order has the same undocumented status word.
	UnknownStatus Fault = "unknown status"
	// IgnoredCancel: one cancel is reported as accepted, and does nothing.
	IgnoredCancel Fault = "ignored cancel"
	// HiddenOrders: no response shows an order, or coins on hold.
	HiddenOrders Fault = "hidden orders"
	// DeniedOrders: a query by ID finds no order, but the lists are right.
	DeniedOrders Fault = "denied orders"
	// UnlistedOrders: no response shows an order, but the balances are right.
	UnlistedOrders Fault = "unlisted orders"
	// SellsRefused: every immediate sell is rejected, although its validation passes.
	SellsRefused Fault = "sells refused"
	// OverstatedMinimum: the market's description has a minimum of 9 coins, which no order is held to.
	OverstatedMinimum Fault = "overstated minimum"
	// StopsRejected: the exchange rejects stops, also in a validation or a move, although its market is open.
	StopsRejected Fault = "stops rejected"
	// LaggingLists: a new order is not listed for 8 s. This lasts beyond Heal.
	LaggingLists Fault = "lagging lists"
	// NoHistory: every request for a list of closed orders by time fails.
	NoHistory Fault = "no history"
	// LateCoins: a cancelled stop's coins stay locked for FreeLag.
	LateCoins Fault = "late coins"
	// NoChanges: every change of a stop is rejected, so the agent must swap it. This lasts beyond Heal.
	NoChanges Fault = "no changes"
)

// FreeLag is the delay of LateCoins.
const FreeLag = 4 * time.Second

// spotCases get an agent with a trailing stop that has not started.
var spotCases = map[string]func(*Venue){
	"a fill without a fee is estimated":                   (*Venue).estimateFee,
	"a low limit is raised to the minimum value":          (*Venue).raiseLimit,
	"a sell that seems too small is submitted":            (*Venue).submitSmallSell,
	"an unlisted stop is looked up twice":                 (*Venue).missStop,
	"a stop that a query denies is still ours":            (*Venue).denyStop,
	"a stop whose coins are on hold is still ours":        (*Venue).holdStop,
	"a hidden stop that has filled is booked":             (*Venue).fillHiddenStop,
	"a hidden stop that has filled is not repeated":       (*Venue).fillHiddenStopBesideOwnCoins,
	"an unlisted buy is not repeated if its coins arrive": (*Venue).hideBuy,
	"one order owns the coins from the buy to the sale":   (*Venue).moveAndSellByChanges,
	"a stop stays if its new terms are rejected":          (*Venue).keepStop,
	"a stop that was kept is moved between ticks":         (*Venue).moveLater,
	"an unknown status holds up no exit":                  (*Venue).tradeWithUnknownStatus,
}

// swapCases are like spotCases, at an exchange that rejects every change.
var swapCases = map[string]func(*Venue){
	"a stop that outlasts its cancel":             (*Venue).cancelAgain,
	"a refused exit leaves the stop in place":     (*Venue).refuseExit,
	"a stop stays if its successor is rejected":   (*Venue).keepStop,
	"a stop that was kept is moved between ticks": (*Venue).moveLater,
	"a new stop waits for its coins":              (*Venue).moveWithLateCoins,
	"an exit waits for its coins":                 (*Venue).exitWithLateCoins,
	"an unknown status holds up no exit":          (*Venue).tradeWithUnknownStatus,
}

// RunSpot runs the cases that a driver of package spot must pass besides those of Run. The price must
// be 2000, and the minimum order value 5.
func RunSpot(t *testing.T, open func(*testing.T) *Venue) {
	t.Run("manual", func(t *testing.T) { runManualSales(t, open) })
	t.Run("minimum order", func(t *testing.T) { runMinimums(t, open) })
	t.Run("swap", func(t *testing.T) { runSpotCases(t, WithoutChanges(open), swapCases) })
	runSpotCases(t, open, spotCases)
}

func runSpotCases(t *testing.T, open func(*testing.T) *Venue, cases map[string]func(*Venue)) {
	for name, run := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			v := open(t)
			v.Spec += stopSpec
			v.Strategy = buysOnce{}
			run(v)
		})
	}
}

// WithoutChanges returns open for an exchange that rejects every change of a stop.
func WithoutChanges(open func(*testing.T) *Venue) func(*testing.T) *Venue {
	return func(t *testing.T) *Venue {
		v := open(t)
		v.rejectChanges()
		return v
	}
}

// rejectChanges makes the agent swap its stop. A venue without the fault NoChanges always does.
func (v *Venue) rejectChanges() {
	if reject := v.Inject[NoChanges]; reject != nil {
		reject(core.Action{})
	}
}

// protect starts the agent, and returns its first stop once the rate limit has room again.
func (v *Venue) protect() core.Intent {
	v.Start()
	v.Until("a working stop", 1, v.Protected)
	v.Clock.Advance(time.Minute)
	return *v.State().Stop()
}

// within lets the agent work between ticks, and requires that it is done in time.
func (v *Venue) within(limit time.Duration, what string, done func() bool) {
	v.T.Helper()
	for begun := v.Clock.Now(); !done(); v.Idle(time.Second) {
		if v.Clock.Now().Sub(begun) > limit {
			v.T.Fatalf("want %s within %v, got %+v", what, limit, v.Outcomes())
		}
	}
}

// flattenWithoutAnomaly requires that a flatten sells in time, and that nothing so far was an anomaly.
func (v *Venue) flattenWithoutAnomaly(limit time.Duration) {
	v.T.Helper()
	v.checkExecuted(0, 1)
	v.Lease.Command.Flatten = true
	v.Tick(1)
	v.within(limit, "the exit", v.Flat)
	v.Heal()
	v.Tick(1)
	if found := v.Anomalies(0); len(found) > 0 {
		v.T.Errorf("want no anomaly, got %v after %+v", found, v.Outcomes())
	}
}

func (v *Venue) estimateFee() {
	v.Inject[NoFee](core.Action{})
	v.Start()
	v.Tick(1)
	// The balances show the buy at once, unless its fee was taken in coins.
	v.within(36*time.Second, "a stop", func() bool { return v.Books().Stops == 1 })
	estimated := func(o core.Outcome) bool { return strings.Contains(o.Reason, "estimated") }
	if !slices.ContainsFunc(v.Outcomes(), estimated) {
		v.T.Errorf("want a record of the estimate, got %+v", v.Outcomes())
	}
	v.flattenWithoutAnomaly(time.Minute)
}

func (v *Venue) cancelAgain() {
	v.protect()
	v.Inject[IgnoredCancel](core.Action{})
	v.flattenWithoutAnomaly(20 * time.Second)
	v.Books().Check(v.Agent)
}

// sell has the venue sell coins of the owner's, and requires that result.
func (v *Venue) sell(qty, limit string, want core.Result) {
	v.T.Helper()
	o := venue.Order{ID: fmt.Sprintf("%032x", int64(fixed.MustParse(qty))), Action: core.Action{
		Side: core.Sell, Qty: fixed.MustParse(qty), Limit: fixed.MustParse(limit), Reference: 2000 * fixed.One,
		Expires: v.Clock.Now().Add(5 * time.Second).UnixMilli(),
	}}
	if got := v.Loop.Executor.Venue.Do(v.T.Context(), o); got.Result != want {
		v.T.Errorf("a sell of %s at %s: want %s, got %+v", qty, limit, want, got)
	}
}

func (v *Venue) raiseLimit() {
	v.Start()
	v.sell("0.003", "1000", core.Filled)
}

func (v *Venue) submitSmallSell() {
	v.Inject[OverstatedMinimum](core.Action{})
	v.Start()
	v.sell("0.1", "1900", core.Filled)
	v.sell("0.001", "1900", core.Dust)
}

func (v *Venue) missStop() {
	stop := v.protect()
	v.Inject[HiddenOrders](core.Action{})
	if got := v.Loop.Executor.Venue.Query(v.T.Context(), venue.OrderOf(&stop)); got.Result != core.NotFound {
		v.T.Fatalf("want the stop not found, got %+v", got)
	}
	v.Tick(1)
	v.Idle(5 * time.Second)
	v.Heal()
	v.within(30*time.Second, "the stop's status", v.Resolved)
	v.checkStop(stop)
	v.flattenWithoutAnomaly(10 * time.Second)
	v.Books().Check(v.Agent)
}

func (v *Venue) denyStop() {
	stop := v.protect()
	v.Inject[DeniedOrders](core.Action{})
	v.Idle(2 * time.Minute)
	v.checkStop(stop)
	v.Move(9600)
	v.within(time.Minute, "the fill of the stop", v.Flat)
	v.Books().Check(v.Agent)
}

func (v *Venue) holdStop() {
	stop := v.protect()
	v.Inject[UnlistedOrders](core.Action{})
	v.Idle(2 * time.Minute)
	v.Heal()
	v.within(time.Minute, "the stop's status", func() bool { return v.Loop.Executor.Unresolved() == nil })
	v.checkStop(stop)
}

func (v *Venue) fillHiddenStop() {
	v.Owner.Deposit(-fixed.One)
	stop := v.fillStopUnseen()
	v.within(2*time.Minute, "the end of the stop", func() bool { return !v.Protected() })
	v.expectFillOnceShown(stop)
}

// A second order would take the owner's coins, so the agent keeps asking for the stop.
func (v *Venue) fillHiddenStopBesideOwnCoins() {
	v.Owner.Deposit(-fixed.One + fixed.One/20)
	stop := v.fillStopUnseen()
	v.Idle(4 * time.Minute)
	if open := v.State().Open; open == nil || open.ID != stop {
		v.T.Fatalf("want the stop to stay unresolved, got %+v", v.Outcomes())
	}
	v.expectFillOnceShown(stop)
}

// fillStopUnseen returns the ID of a stop that has filled, and that the exchange hides.
func (v *Venue) fillStopUnseen() string {
	stop := v.protect()
	v.Inject[HiddenOrders](core.Action{})
	v.Move(9600)
	v.Move(10_000)
	return stop.ID
}

func (v *Venue) expectFillOnceShown(stop string) {
	v.Heal()
	v.within(time.Minute, "the fill of the stop", v.Flat)
	all := v.Outcomes()
	if last := all[len(all)-1]; last.ID != stop || last.Manual || v.State().Cash != v.Books().Quote {
		v.T.Errorf("want the fill booked as our stop's, got %+v", all)
	}
}

func (v *Venue) refuseExit() {
	v.protect()
	v.Inject[SellsRefused](core.Action{})
	v.Lease.Command.Flatten = true
	v.Tick(1)
	v.Idle(100 * time.Second)
	if b := v.Books(); b.Stops != 1 || len(b.Orders) != 5 {
		v.T.Fatalf("want a buy, a stop, and a new stop after each of three refusals, got %+v", b)
	}
	v.Heal()
	v.within(time.Minute, "the exit", v.Flat)
}

func (v *Venue) hideBuy() {
	v.Start()
	v.OnNextOrder(core.Buy, func(a core.Action) {
		v.Inject[LostReply](a)
		v.Inject[UnlistedOrders](a)
	})
	v.Tick(1)
	v.Idle(2 * time.Minute)
	if open := v.State().Open; !v.Holding() && (open == nil || !open.Ambiguous) { // A fee in coins leaves it unknown.
		v.T.Fatalf("want the buy to be booked or to stay unknown, got %+v", v.Outcomes())
	}
	v.Heal()
	v.within(time.Minute, "the buy's true cost", func() bool { return v.Holding() && v.State().Estimates() == nil })
	v.checkExecuted(0, 1)
	if b := v.Books(); b.Stops > 1 || v.State().Cash != b.Quote {
		v.T.Errorf("want at most one stop, and the cash of %+v, got %s", b, v.State().Cash)
	}
}

// checkStop requires that the first stop still works, and is the only order after the buy.
func (v *Venue) checkStop(first core.Intent) {
	v.T.Helper()
	b := v.Books()
	if !v.Protected() || v.State().Stop().ID != first.ID {
		v.T.Fatalf("want the first stop working, got %+v", v.Outcomes())
	}
	if b.Stops != 1 || len(b.Orders) != 2 {
		v.T.Fatalf("want a buy and a resting stop, got %+v", b)
	}
}

// A change needs no free coins, so it does not matter that the exchange would free them late.
func (v *Venue) moveAndSellByChanges() {
	v.Inject[LateCoins](core.Action{})
	first := v.protect()
	v.raiseStop(10_300, 10_600)
	v.checkStop(first)
	v.flattenWithoutAnomaly(0)
	if b := v.Books(); len(b.Orders) != 2 {
		v.T.Errorf("want only the buy and its stop, got %+v", b)
	}
	v.Books().Check(v.Agent)
}

func (v *Venue) keepStop() {
	first := v.protect()
	v.Inject[StopsRejected](core.Action{})
	v.Move(10_300)
	v.Tick(3)
	v.checkStop(first)
	v.flattenWithoutAnomaly(0)
	v.Books().Check(v.Agent)
}

func (v *Venue) moveLater() {
	v.Spec += "tick: {interval: 5m}\n"
	first := v.protect()
	v.Inject[StopsRejected](core.Action{})
	v.Move(10_300)
	v.Tick(1)
	v.Heal()
	v.Idle(40 * time.Second)
	v.checkStop(first)
	v.within(15*time.Second, "a higher stop", func() bool {
		return v.Protected() && v.State().Stop().Trigger > first.Trigger
	})
}

func (v *Venue) moveWithLateCoins() {
	v.Inject[LateCoins](core.Action{})
	v.Owner.Deposit(-fixed.One)
	first := v.protect()
	v.Move(10_300)
	v.Tick(1)
	if v.Protected() {
		v.T.Fatalf("want the new stop rejected at first, got %+v", v.Outcomes())
	}
	v.Wait = func() { v.Clock.Advance(time.Second) }
	v.Tick(1) // it finds the coins still locked
	v.within(FreeLag+time.Second, "a higher stop", func() bool {
		return v.Protected() && v.State().Stop().Trigger > first.Trigger
	})
	v.flattenWithoutAnomaly(2 * FreeLag)
	v.Owner.Deposit(fixed.One)
	v.Books().Check(v.Agent)
}

func (v *Venue) exitWithLateCoins() {
	v.Inject[LateCoins](core.Action{})
	v.Owner.Deposit(-fixed.One)
	v.protect()
	v.flattenWithoutAnomaly(FreeLag + time.Second)
	v.Owner.Deposit(fixed.One)
	v.Books().Check(v.Agent)
}

func (v *Venue) tradeWithUnknownStatus() {
	v.Inject[UnknownStatus](core.Action{})
	v.protect()
	v.flattenWithoutAnomaly(20 * time.Second)
	v.Books().Check(v.Agent)
}
