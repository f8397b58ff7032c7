package spot_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/spot"
)

// The errors of a scripted request.
var (
	unclear         = &spot.Error{Text: "status 502"}
	undocumented    = &spot.Error{Kind: spot.Undocumented, Text: "an undocumented error"}
	rejected        = &spot.Error{Kind: spot.Rejected, Text: "rejected"}
	limited         = &spot.Error{Kind: spot.TryLater, Limited: true, Text: "rate limited"}
	gone            = &spot.Error{Kind: spot.Gone, Text: "unknown order"}
	duplicate       = &spot.Error{Replay: true, Text: "duplicate"}
	errWouldTrigger = &spot.Error{Kind: spot.WouldTrigger, Text: "would trigger"}
)

// script holds the results of one method's next calls.
type script = []*spot.Error

// instant runs a subtest in which the pauses between two tries take no time.
func instant(t *testing.T, name string, run func(*exchange)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) { run(newExchange(t)) })
	})
}

// times returns n repetitions of some calls.
func times(n int, calls string) string { return strings.TrimSpace(strings.Repeat(calls+" ", n)) }

// moved returns the stop, which is to be raised by 50.
func moved(stop venue.Order) venue.Order {
	stop.Next = stop.Action
	stop.Next.Trigger = val("1950")
	stop.Next.Limit = val("1850")
	stop.Successor = stop.Next
	return stop
}

// selling returns the stop, which is to sell at most 10 below that price.
func selling(stop venue.Order, price string) venue.Order {
	stop.Urgent = true
	stop.Next = stop.Action
	stop.Next.Trigger = 0
	stop.Next.Reference = val(price)
	stop.Next.Limit = val(price) - val("10")
	return stop
}

func TestMoveRepeatsAnUnclearChangeAndSwapsAfterARejection(t *testing.T) {
	const swap = "Validate Find Cancel Find"
	for name, c := range map[string]struct {
		first   script
		always  *spot.Error
		takes   time.Duration
		want    core.Result
		changed bool
		calls   string
	}{
		"confirmed":      {want: core.Pending, changed: true, calls: "Change"},
		"unclear once":   {first: script{unclear}, want: core.Pending, changed: true, calls: "Change Change"},
		"always unclear": {always: unclear, want: core.Pending, calls: times(10, "Change") + " Find"},
		"unclear after 1.2 s": {
			always: unclear, takes: 1200 * ms, want: core.Pending, calls: times(4, "Change") + " Find",
		},
		"a rate limit":      {always: limited, want: core.Pending, calls: "Change"},
		"rejected":          {always: rejected, want: core.Cancelled, calls: "Change " + swap},
		"an unknown error":  {always: undocumented, want: core.Cancelled, calls: "Change " + swap},
		"an unknown order":  {always: gone, want: core.Cancelled, calls: "Change " + swap},
		"unclear, rejected": {first: script{unclear, rejected}, want: core.Cancelled, calls: "Change Change " + swap},
	} {
		instant(t, name, func(x *exchange) {
			stop := moved(x.rest())
			x.script = map[string]script{"Change": c.first}
			x.fails["Change"] = c.always
			x.changeTakes = c.takes
			got := x.cancel(stop, c.want)
			x.equal("changed", c.changed, got.Changed != nil)
			x.called(c.calls)
		})
	}
}

func TestChangeKeepsTheIDAndTheQuantity(t *testing.T) {
	for name, c := range map[string]struct {
		slow bool
		life time.Duration
	}{
		"a quick exchange": {false, 5 * time.Second},
		"a slow exchange":  {true, venue.SlowLife},
	} {
		instant(t, name, func(x *exchange) {
			stop := moved(x.rest())
			stop.Next.Qty = val("0.07") // A part has been booked.
			x.latency.Slow = c.slow
			x.skew = time.Minute
			x.equal("new terms", &stop.Next, x.cancel(stop, core.Pending).Changed)
			x.equal("terms", spot.Terms{
				ID: stop.ID, Side: core.Sell, Qty: val("0.1"), Limit: val("1850"), Trigger: val("1950"),
				Deadline: x.ServerTime().Add(c.life),
			}, x.terms)
		})
	}
}

func TestStopIsSwappedAfterTwoMinutesOfUnclearChanges(t *testing.T) {
	instant(t, "a move", func(x *exchange) {
		stop := moved(x.rest())
		x.fails["Change"] = unclear
		x.cancel(stop, core.Pending)
		x.age += 2*time.Minute - ms
		x.cancel(stop, core.Pending)
		x.age += 2 * ms
		x.cancel(stop, core.Cancelled)
	})
	instant(t, "a confirmed change restarts the time", func(x *exchange) {
		stop := moved(x.rest())
		x.fails["Change"] = unclear
		x.cancel(stop, core.Pending)
		x.script = map[string]script{"Change": {nil}}
		x.cancel(stop, core.Pending)
		x.age += 3 * time.Minute
		x.cancel(stop, core.Pending)
	})
}

func TestSaleWaitsForAChangeUntilThePriceHasPassedTheLimit(t *testing.T) {
	for price, want := range map[string]core.Result{"1800": core.Pending, "1799": core.Cancelled} {
		instant(t, price, func(x *exchange) {
			stop := selling(x.rest(), price)
			x.fails["Change"] = unclear
			x.cancel(stop, want)
		})
	}
}

func TestConfirmedSaleIsPendingWhileItsStatusIsUnknown(t *testing.T) {
	instant(t, "the query fails", func(x *exchange) {
		stop := selling(x.rest(), "1950")
		x.fails["Find"] = unclear
		x.equal("new terms", &stop.Next, x.cancel(stop, core.Pending).Changed)
	})
}

func TestSaleByAChangeIsBookedOnce(t *testing.T) {
	for name, c := range map[string]struct {
		changes script
		state   spot.State
		sold    string
		want    core.Result
		calls   string
	}{
		"it fills":               {nil, spot.Closed, "0.1", core.Filled, "Change Find"},
		"it misses":              {nil, spot.Open, "0", core.Pending, "Change Find"},
		"the lost copy has sold": {script{unclear, gone}, spot.Closed, "0.1", core.Filled, "Change Change Find"},
	} {
		instant(t, name, func(x *exchange) {
			stop := selling(x.rest(), "2000")
			x.script = map[string]script{"Change": c.changes}
			x.show(c.state, c.sold)
			x.report.Limit = "1990"
			got := x.cancel(stop, c.want)
			x.equal("new terms", &stop.Next, got.Changed)
			if c.want == core.Filled {
				x.equal("fills", fill("0.1", "0.2"), got.Fills)
			}
			x.called(c.calls)
		})
	}
}

func TestRejectedSaleIsNotTriedAgainBeforeTheNextSwap(t *testing.T) {
	x := newExchange(t)
	stop := selling(x.rest(), "2000")
	x.fails["Change"] = rejected
	x.fails["Validate"] = unclear
	x.cancel(stop, core.Pending)
	x.cancel(stop, core.Pending)
	x.called("Change Validate Find Validate Find")
}

func TestChangeThatOnlyCancelsIsOurOwnCancel(t *testing.T) {
	x := newExchange(t)
	stop := moved(x.rest())
	x.changed = &spot.OrderReport{State: spot.Removed, Reason: "no successor"}
	x.equal("status", venue.OrderStatus{Result: core.Cancelled, Reason: "no successor"}, x.cancel(stop, core.Cancelled))
	x.called("Change")
}

func TestCancelledOrderMayBeAPredecessor(t *testing.T) {
	for name, c := range map[string]struct {
		replaced spot.Replacement
		change   *spot.Error
		// ref is that of the cancelled order. The first stop has 7, and its successor 8.
		ref  string
		want core.Result
	}{
		"the first order after a change":    {spot.MayBeReplaced, nil, "7", core.Ambiguous},
		"the successor":                     {spot.MayBeReplaced, nil, "8", core.Cancelled},
		"a successor that was replaced":     {spot.WasReplaced, nil, "8", core.Ambiguous},
		"any order after an unclear change": {spot.MayBeReplaced, unclear, "7", core.Ambiguous},
		"an order that is changed in place": {spot.NotReplaced, unclear, "7", core.Cancelled},
	} {
		instant(t, name, func(x *exchange) {
			stop := x.rest()
			x.fails["Change"] = c.change
			x.changed = &spot.OrderReport{Ref: "8", State: spot.Open, Qty: "0.1", Executed: "0"}
			x.cancel(moved(stop), core.Pending)
			x.show(spot.Closed, "0")
			x.report.Ref = c.ref
			x.report.Replaced = c.replaced
			x.query(9*time.Second, stop, c.want)
		})
	}
}

func TestInheritedStopShowsTermsThatTheLedgerLacks(t *testing.T) {
	for name, c := range map[string]struct {
		trigger, limit spot.Amount
		inherited      bool
		recovered      bool
	}{
		"the ledger's terms":          {"1900", "1800", true, false},
		"a move":                      {"1950", "1850", true, true},
		"a sale with a lower limit":   {"1900", "1700", true, true},
		"a lower trigger is an edit":  {"1850", "1750", true, false},
		"after the start, so is more": {"1950", "1850", false, false},
	} {
		instant(t, name, func(x *exchange) {
			stop := x.rest()
			x.restart()
			stop.Inherited = c.inherited
			x.report.Trigger = c.trigger
			x.report.Limit = c.limit
			got := x.query(time.Minute, stop, core.Pending).Changed
			x.equal("recovered", c.recovered, got != nil && got.Reason == reason.Recovered)
		})
	}
}
