package spot_test

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/spot"
)

// sharedStop returns a stop of 0.1 on an account that has another coin.
func (x *exchange) sharedStop() venue.Order {
	x.account = coins("1.1", "0")
	stop := x.stop()
	stop.OtherCoins = val("1")
	return stop
}

// repeatedStop places such a stop with its second request, and forgets the calls so far.
func (x *exchange) repeatedStop() venue.Order {
	stop := x.sharedStop()
	x.script = map[string]script{"Place": {unclear}}
	x.do(stop, core.Pending)
	x.calls = nil
	return stop
}

func TestUnclearStopIsRepeated(t *testing.T) {
	for name, c := range map[string]struct {
		first     script
		always    *spot.Error
		want      core.Result
		tries     int
		triggered bool
	}{
		"the copy is confirmed":  {first: script{unclear}, want: core.Pending, tries: 2},
		"the first one rests":    {first: script{unclear, duplicate}, want: core.Pending, tries: 2},
		"always unclear":         {always: unclear, want: core.Ambiguous, tries: 10},
		"the copy is rejected":   {first: script{unclear, rejected}, want: core.Ambiguous, tries: 2},
		"the copy meets a limit": {first: script{unclear, limited}, want: core.Ambiguous, tries: 2},
		"the copy would trigger": {
			first: script{unclear, errWouldTrigger}, want: core.Pending, tries: 3, triggered: true,
		},
		"an unknown error":    {always: undocumented, want: core.Ambiguous, tries: 1},
		"a duplicate at once": {always: duplicate, want: core.Ambiguous, tries: 1},
		"a rejection":         {always: rejected, want: core.Rejected, tries: 1},
	} {
		instant(t, name, func(x *exchange) {
			x.script = map[string]script{"Place": c.first}
			x.fails["Place"] = c.always
			stop := x.stop()
			x.do(stop, c.want)
			x.called(times(c.tries, "Place"))
			x.equal("ID", stop.ID, x.terms.ID)
			x.equal("sent as a limit order", c.triggered, x.terms.Triggered)
		})
	}
}

func TestUnclearBuyOrSellIsNeverRepeated(t *testing.T) {
	for name, order := range map[string]func(*exchange) venue.Order{"buy": (*exchange).buy, "sell": (*exchange).sell} {
		instant(t, name, func(x *exchange) {
			x.fails["Place"] = unclear
			x.do(order(x), core.Ambiguous)
			x.called("Place")
		})
	}
}

func TestBalancesPrecedeEachCopyBesideOtherCoins(t *testing.T) {
	for name, c := range map[string]struct {
		account  core.Account
		balances script
		want     core.Result
		calls    string
	}{
		"the coins are free":    {coins("1.1", "0"), nil, core.Pending, "Place Balances Place Balances Place"},
		"the coins are on hold": {coins("1", "0.1"), nil, core.Pending, "Place Balances Place Balances Place"},
		"2 % are missing":       {coins("1.098", "0"), nil, core.Pending, "Place Balances Place Balances Place"},
		"more is missing":       {coins("1.0979", "0"), nil, core.Ambiguous, "Place Balances"},
		"one reading fails": {
			coins("1.1", "0"), script{unclear}, core.Pending, "Place Balances Balances Place Balances Place",
		},
		"every reading fails": {core.Account{Err: "no"}, nil, core.Ambiguous, "Place " + times(9, "Balances")},
	} {
		instant(t, name, func(x *exchange) {
			stop := x.sharedStop()
			x.account = c.account
			x.script = map[string]script{"Place": {unclear, unclear}, "Balances": c.balances}
			x.do(stop, c.want)
			x.called(c.calls)
		})
	}
}

func TestQueryRepeatsAnUnconfirmedStop(t *testing.T) {
	const copies = "Find Place Place Place"
	const checkedCopies = "Find Balances Place Balances Place Balances Place"
	for name, c := range map[string]struct {
		exit, shared, noLease bool
		find                  *spot.Error
		// calls are those of six queries.
		calls string
	}{
		"while it is unlisted":     {calls: times(6, copies)},
		"four times in an exit":    {exit: true, calls: times(4, copies) + " Find Find"},
		"in an exit and an outage": {exit: true, find: unclear, calls: times(6, copies)},
		"beside other coins":       {shared: true, calls: times(6, checkedCopies)},
		"twice there in an outage": {
			shared: true, find: unclear, calls: times(2, checkedCopies) + " " + times(4, "Find"),
		},
		"never without the Lease": {noLease: true, calls: times(6, "Find")},
	} {
		instant(t, name, func(x *exchange) {
			stop := x.stop()
			if c.shared {
				stop = x.sharedStop()
			}
			x.report = nil
			x.fails["Place"] = unclear
			x.fails["Find"] = c.find
			x.do(stop, core.Ambiguous)
			x.calls = nil
			stop.Unconfirmed = true
			stop.Resend = !c.noLease
			stop.Urgent = c.exit
			for range 6 {
				x.query(time.Second, stop, core.Ambiguous)
			}
			x.called(c.calls)
		})
	}
}

func TestRestartRepeatsAnUnconfirmedStopUnlessItIsFound(t *testing.T) {
	for name, c := range map[string]struct {
		found bool
		calls string
	}{
		"it is found":    {true, "Find"},
		"it is unlisted": {false, "Find Place"},
	} {
		instant(t, name, func(x *exchange) {
			stop := x.stop()
			stop.Unconfirmed = true
			stop.Resend = true
			if !c.found {
				x.report = nil
			}
			x.fails["Place"] = duplicate
			x.query(0, stop, core.Pending)
			x.called(c.calls)
		})
	}
}

func TestSaleWaitsUntilTheCopiesHaveExpired(t *testing.T) {
	for name, c := range map[string]struct {
		after   time.Duration
		sells   bool
		changed bool
	}{
		"a sale before": {5*time.Second - ms, true, false},
		"a sale after":  {5 * time.Second, true, true},
		"a move":        {0, false, true},
	} {
		instant(t, name, func(x *exchange) {
			stop := x.repeatedStop()
			x.age += c.after
			next := moved(stop)
			if c.sells {
				next = selling(stop, "2000")
			}
			x.equal("changed", c.changed, x.cancel(next, core.Pending).Changed != nil)
		})
	}
}

func TestIDOfARepeatedStopIsCancelledForThreeMinutesAfterItsEnd(t *testing.T) {
	instant(t, "beside other coins", func(x *exchange) {
		stop := x.repeatedStop()
		x.age += time.Hour
		x.equal("copies while it is open", false, x.venue.HasCopies(stop.ID))
		x.venue.CancelCopies(x.t.Context(), stop.ID)
		x.called("")
		for _, pause := range []time.Duration{0, 3*time.Minute - ms, 2 * ms} {
			x.age += pause
			x.equal("copies after its end", true, x.venue.HasCopies(""))
			x.venue.CancelCopies(x.t.Context(), "")
		}
		x.called("Cancel Cancel Cancel")
		x.equal("copies after three minutes", false, x.venue.HasCopies(""))
	})
	instant(t, "not without other coins", func(x *exchange) {
		x.script = map[string]script{"Place": {unclear}}
		x.do(x.stop(), core.Pending)
		x.equal("copies", false, x.venue.HasCopies(""))
	})
	instant(t, "not after one clear request", func(x *exchange) {
		x.show(spot.Open, "0")
		x.do(x.sharedStop(), core.Pending)
		x.equal("copies", false, x.venue.HasCopies(""))
	})
}
