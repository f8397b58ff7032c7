package spot_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/spot"
)

// TestCancelKeepsAStopUnlessItsSuccessorIsValid checks that the stop is cancelled only after the
// exchange has validated a test order.
func TestCancelKeepsAStopUnlessItsSuccessorIsValid(t *testing.T) {
	validation := func(kind spot.Kind) func(*exchange) { return func(x *exchange) { x.fail("Validate", kind) } }
	for name, c := range map[string]struct {
		change     func(*exchange)
		move, exit core.Result
	}{
		"valid":             {func(*exchange) {}, core.Cancelled, core.Cancelled},
		"locked coins":      {validation(spot.NoFunds), core.Cancelled, core.Cancelled},
		"out of bounds":     {validation(spot.OutOfBounds), core.Pending, core.Cancelled},
		"another tick":      {validation(spot.BadPrice), core.Pending, core.Pending},
		"an overload":       {validation(spot.Unknown), core.Pending, core.Pending},
		"limit orders only": {func(x *exchange) { x.market.Status = "limit_only" }, core.Pending, core.Cancelled},
		"no stops":          {func(x *exchange) { x.market.NoStops = true }, core.Pending, core.Cancelled},
		"no sells":          {func(x *exchange) { x.market.NoSells = "closed" }, core.Pending, core.Pending},
		"no rules":          {func(x *exchange) { x.fail("Refresh", spot.Unknown) }, core.Pending, core.Pending},
		"no room":           {func(x *exchange) { x.fail("Room", spot.Unsent) }, core.Pending, core.Pending},
		"no status":         {func(x *exchange) { x.fail("Find", spot.Unknown) }, core.Ambiguous, core.Ambiguous},
		"it has filled":     {func(x *exchange) { x.show(spot.Closed, "0.1") }, core.Filled, core.Filled},
	} {
		for exit, want := range map[bool]core.Result{false: c.move, true: c.exit} {
			t.Run(fmt.Sprint(name, ", exit ", exit), func(t *testing.T) {
				x := newExchange(t)
				o := x.rest()
				o.Urgent = exit
				if !exit {
					o.Successor = x.stop().Action
				}
				c.change(x)
				x.cancel(o, want)
				x.equal("a cancel", want == core.Cancelled, strings.Contains(fmt.Sprint(x.calls), "Cancel"))
			})
		}
	}
}

func TestCancelValidatesTheOrderThatFollows(t *testing.T) {
	x := newExchange(t)
	o := x.rest()
	o.Successor = x.order(core.Sell, "0.1", "1850", "1950").Action
	x.cancel(o, core.Cancelled)
	x.equal("a move", spot.Terms{Side: core.Sell, Qty: val("0.1"), Limit: val("1850"), Trigger: val("1950")}, x.terms)
	x.called("Validate Find Cancel Find")

	x.show(spot.Open, "0.04")
	o = x.rest()
	o.Booked.Qty = val("0.04")
	x.cancel(o, core.Partial)
	x.equal("an exit", spot.Terms{Side: core.Sell, Qty: val("0.06"), Limit: val("1800")}, x.terms)
}

func TestAbandonedStopIsCancelledWithoutTheChecks(t *testing.T) {
	x := newExchange(t)
	o := x.rest()
	o.Abandon = true
	x.cancel(o, core.Cancelled)
	x.called("Cancel Find")
}

func TestStopThatIsListedAsOpenAfterItsCancelIsAmbiguous(t *testing.T) {
	for _, response := range []*spot.Error{nil, {Kind: spot.Gone}} {
		x := newExchange(t)
		o := x.rest()
		x.ignoresCancel = true
		x.fails["Cancel"] = response
		x.cancel(o, core.Ambiguous)
		x.cancel(o, core.Ambiguous)
		x.called("Validate Find Cancel Find Find")
		x.query(9999*ms, o, core.Ambiguous)
		x.query(ms, o, core.Pending)
		x.ignoresCancel = false
		clear(x.fails)
		x.cancel(o, core.Cancelled)
	}
}

func TestQueryCachesARestingStopUnlessItIsUrgent(t *testing.T) {
	x := newExchange(t)
	o := x.rest()
	x.query(7999*ms, o, core.Pending)
	x.called("")
	x.query(ms, o, core.Pending)
	o.Urgent = true
	x.query(0, o, core.Pending)
	x.called("Find Find")
}

func TestAccountCountsTheCoinsOfOurStop(t *testing.T) {
	x := newExchange(t)
	o := x.order(core.Sell, "0.10005", "1800", "1900")
	x.do(o, core.Pending)
	for _, c := range []struct {
		name             string
		after            time.Duration
		free, held, want string
	}{
		{"whole steps are locked", 0, "0", "0.1", "0.1 0"},
		{"so are the owner's coins", 0, "0", "1.10005", "0.10005 1"},
		{"nothing shows as locked", 0, "0.1", "0", "0.1 0"},
		{"the balance shows a fill first", 0, "0", "0", "0.10005 0"},
		{"the status may still lag", 9999 * ms, "0", "0", "0.10005 0"},
		{"the coins are missing", ms, "0", "0", "0 0"},
	} {
		x.age += c.after
		x.account = core.Account{Base: val(c.free), Held: val(c.held)}
		got := x.venue.Account(t.Context())
		x.equal(c.name, c.want, fmt.Sprint(got.Base, got.Held))
	}
}

func TestMissingCoinsBypassTheCacheOnce(t *testing.T) {
	x := newExchange(t)
	o := x.rest()
	x.venue.Account(t.Context())
	x.query(0, x.buy(), core.Pending)
	x.equal("another order is urgent", false, x.lookup.Urgent)
	x.calls = nil
	for range 2 {
		x.venue.Account(t.Context())
		x.query(0, o, core.Pending)
		x.called("Find")
	}
}

func TestQueryCachesNoStopWithUnbookedFills(t *testing.T) {
	x := newExchange(t)
	x.show(spot.Open, "0.04")
	x.equal("fills", fill("0.04", "0.2"), x.query(0, x.rest(), core.Pending).Fills)
	x.account.Held = val("1")
	x.equal("the coins that it locks", val("0.06"), x.venue.Account(t.Context()).Base)
}

func TestNewStopReplacesOneThatWasNotFound(t *testing.T) {
	x := newExchange(t)
	first := x.rest()
	x.report = nil
	x.query(time.Hour, first, core.NotFound)
	x.show(spot.Open, "0")
	x.rest()
	x.show(spot.Closed, "0")
	x.query(0, first, core.Cancelled)
	x.account.Held = val("0.1")
	x.equal("the coins that it locks", val("0.1"), x.venue.Account(t.Context()).Base)
}

func TestCancelOfAnImmediateOrderNeedsRoomForItsStatus(t *testing.T) {
	x := newExchange(t)
	x.fail("Room", spot.Unsent)
	x.cancel(x.buy(), core.Pending)
	clear(x.fails)
	x.cancel(x.buy(), core.Cancelled)
	x.called("Find Cancel Find")
}

func TestAccountCountsOnlyTheCoinsThatOurCancelHasYetToFree(t *testing.T) {
	onHold := core.Account{Base: val("0.02"), Held: val("0.5")}
	for name, c := range map[string]struct {
		then func(*exchange)
		want core.Account
	}{
		"just in time": {
			func(x *exchange) { x.age += 29_999 * ms },
			core.Account{Base: val("0.1"), Held: val("0.42"), Assumed: true},
		},
		"too late": {func(x *exchange) { x.age += 30_000 * ms }, onHold},
		"they are sold": {func(x *exchange) {
			x.show(spot.Closed, "0.1")
			x.do(x.sell(), core.Filled)
		}, onHold},
		"the owner cancels the next stop": {func(x *exchange) {
			x.show(spot.Open, "0")
			next := x.rest()
			x.show(spot.Closed, "0")
			x.query(9000*ms, next, core.Cancelled)
		}, onHold},
	} {
		x := newExchange(t)
		x.cancel(x.rest(), core.Cancelled)
		x.account = onHold
		c.then(x)
		x.equal(name, c.want, x.venue.Account(t.Context()))
	}
}

func TestCancelKeepsAStopIfThePartialExitOrTheRestIsTooSmall(t *testing.T) {
	for qty, want := range map[string]core.Result{
		"0.0024": core.Pending, "0.0025": core.Cancelled, "0.0973": core.Cancelled, "0.0974": core.Pending,
	} {
		x := newExchange(t)
		o := x.rest()
		o.Successor = x.stop().Action
		o.PartialExit = core.Action{Qty: val(qty), Reference: val("2000")}
		x.equal(qty, want, x.venue.Cancel(t.Context(), o).Result)
	}
}
