package spot_test

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/spot"
)

// coins returns an account with free coins, and coins on hold.
func coins(free, held string) core.Account { return core.Account{Base: val(free), Held: val(held)} }

// restLate places a stop of 0.1 whose status stays open after its cancel, and reads the balances before.
func (x *exchange) restLate(before core.Account) venue.Order {
	x.t.Helper()
	x.show(spot.Open, "0")
	stop := x.rest()
	x.ignoresCancel = true
	x.removal = &spot.OrderReport{State: spot.Removed}
	x.account = before
	x.venue.Account(x.t.Context())
	return stop
}

func TestBalancesStandInForALateStatusOnlyIfTheySpareTheOwnersCoins(t *testing.T) {
	for name, c := range map[string]struct {
		before, after core.Account
		ended         bool
	}{
		"the hold has gone":                            {coins("1", "0.1"), coins("1.1", "0"), true},
		"the owner's order keeps its hold":             {coins("1", "0.6"), coins("1.1", "0.5"), true},
		"no other coins, and a hidden hold":            {coins("0.1", "0"), coins("0.1", "0"), true},
		"no other coins, and late balances":            {coins("0", "0.1"), coins("0", "0.1"), true},
		"only dust besides":                            {coins("0.10009", "0"), coins("0.10009", "0"), true},
		"less than the minimum order besides":          {coins("0.1026", "0"), coins("0.1026", "0"), true},
		"the minimum order besides":                    {coins("0.1027", "0"), coins("0.1027", "0"), false},
		"other coins, and a hidden hold":               {coins("1.1", "0"), coins("1.1", "0"), false},
		"other coins, and late balances":               {coins("1", "0.1"), coins("1", "0.1"), false},
		"a fill after the first reading":               {coins("1", "0.1"), coins("1.07", "0"), false},
		"a fill before the first reading":              {coins("1", "0.07"), coins("1.07", "0"), false},
		"a fill as large as the owner's coins":         {coins("0.03", "0.1"), coins("0.1", "0"), false},
		"the balances can't be read":                   {coins("0", "0.1"), core.Account{Err: "down"}, false},
		"no other coins, and no reading since the buy": {coins("0", "0"), coins("0.1", "0"), true},
		"other coins, and no reading since the buy":    {coins("1", "0"), coins("1.1", "0"), false},
		"a deposit hides a fill":                       {coins("1", "0.1"), coins("2.07", "0"), false},
	} {
		t.Run(name, func(t *testing.T) {
			x := newExchange(t)
			stop := x.restLate(c.before)
			x.account = c.after
			want := core.Ambiguous
			if c.ended {
				want = core.Cancelled
			}
			x.equal("late", c.ended, x.cancel(stop, want).Late)
		})
	}
}

func TestCancelIsRepeatedIfTheNextOrderLacksItsCoins(t *testing.T) {
	x := newExchange(t)
	x.cancel(x.restLate(coins("0", "0.1")), core.Cancelled)
	x.calls = nil
	x.fail("Place", spot.NoFunds)
	x.do(x.sell(), core.Cancelled)
	x.called("Place Cancel")

	delete(x.fails, "Place")
	x.do(x.sell(), core.Pending)
	x.fail("Place", spot.NoFunds)
	x.do(x.sell(), core.Cancelled)
	x.called("Place Cancel Place Place")
}

func TestTimelyStatusOfACancelNeedsNoBalances(t *testing.T) {
	x := newExchange(t)
	stop := x.restLate(coins("1", "0.1"))
	x.ignoresCancel = false
	x.equal("late", false, x.cancel(stop, core.Cancelled).Late)
	x.called("Validate Find Cancel Find")
}

func TestPartlyFilledStopEndsOnlyWithItsHold(t *testing.T) {
	for held, want := range map[string]core.Result{"0.07": core.Partial, "0": core.Ambiguous} {
		x := newExchange(t)
		stop := x.restLate(core.Account{Base: val("0.07") - val(held), Held: val(held)})
		stop.Booked = core.Booked{Qty: val("0.03"), Notional: val("60")}
		x.show(spot.Open, "0.03")
		x.account = coins("0.07", "0")
		x.cancel(stop, want)
	}
}

func TestBalancesAreReadAgainForTenSeconds(t *testing.T) {
	x := newExchange(t)
	stop := x.restLate(coins("1", "0.1"))
	x.cancel(stop, core.Ambiguous)
	x.account = coins("1.1", "0")
	x.query(2999*ms, stop, core.Ambiguous)
	x.query(ms, stop, core.Cancelled)

	stop = x.restLate(coins("1", "0.1"))
	x.cancel(stop, core.Ambiguous)
	x.account = coins("1.1", "0")
	x.query(venue.ListsLag, stop, core.Pending)
	x.show(spot.Closed, "0")
	x.equal("late", true, x.query(time.Minute, stop, core.Cancelled).Late)
}

// Balances that are late show the end of the first stop's hold while the second stop is cancelled.
func TestEndOfAnEarlierHoldProvesNothing(t *testing.T) {
	for after, want := range map[time.Duration]core.Result{
		2*time.Minute - ms: core.Ambiguous, 2 * time.Minute: core.Cancelled,
	} {
		x := newExchange(t)
		first := x.restLate(coins("1", "0.1"))
		x.cancel(first, core.Ambiguous)
		x.show(spot.Closed, "0")
		x.query(after, first, core.Cancelled)
		second := x.restLate(coins("1", "0.1"))
		x.account = coins("1.1", "0")
		x.cancel(second, want)
	}
}
