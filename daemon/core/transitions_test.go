package core

import (
	"slices"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

func TestExchangeStopTransitionsOnEachOutcome(t *testing.T) {
	for _, c := range []struct {
		out   Outcome
		works bool
		exit  reason.Code
	}{
		{Outcome{Result: Pending}, true, ""},
		{Outcome{Result: Ambiguous}, false, ""},
		{Outcome{Result: Cancelled}, false, ""},
		{Outcome{Result: Rejected, Transient: true}, false, ""},
		{Outcome{Result: Rejected}, false, reason.NoExchangeStop},
		{Outcome{Result: Rejected, WouldTrigger: true}, false, reason.StopLoss},
		{Outcome{Result: Dust}, false, reason.NoExchangeStop},
		{Outcome{Result: Pending, Fills: []Fill{{Qty: 1}}}, true, reason.StopLoss},
	} {
		var s State
		stop := &Intent{Action: Action{Reason: reason.StopLoss}, Stop: StopStatus{State: StopPendingNew}}
		s.applyStop(stop, &c.out)
		if (stop.Stop.State == StopWorking) != c.works || s.Exit != c.exit {
			t.Errorf("%+v: want working %t and the exit %q, got %v and %q", c.out, c.works, c.exit, stop.Stop, s.Exit)
		}
	}
}

func TestOnlyAShortfallBelowOneUnitWithoutAnOrderIsRounding(t *testing.T) {
	for _, c := range []struct {
		base, want fixed.Value
		open       *Intent
	}{
		{100, 0, nil},
		{91, 9, nil},
		{90, 0, nil},
		{91, 0, &Intent{}},
	} {
		var f Facts
		f.compareBalance(&State{Position: Position{Qty: 100}, Open: c.open},
			&Observation{Account: Account{Base: c.base, BaseUnit: 10}}, false)
		if f.Rounding != c.want {
			t.Errorf("%+v: got %s", c, f.Rounding)
		}
	}
}

func TestBuyThatIsTooDearNamesWhatIsShort(t *testing.T) {
	for cashIsLower, want := range map[bool]reason.Code{
		true:  reason.InsufficientCapital,
		false: reason.InsufficientFunds,
	} {
		c := allowed()
		c.Affordable = false
		c.CashIsLower = cashIsLower
		if got := slices.Collect(c.failed); !slices.Equal(got, []reason.Code{want}) {
			t.Errorf("want %s, got %v", want, got)
		}
	}
}

func TestStatementIsCheckedAgainstWhatItsOrderCouldHaveLeft(t *testing.T) {
	// The position is 1000, and the order is for 400.
	for _, c := range []struct {
		side            Side
		stated, balance fixed.Value
		want            bool
	}{
		{Sell, 0, 1000, true},
		{Sell, 0, 5000, true}, // a deposit
		{Sell, 400, 0, true},  // a withdrawal
		{Sell, 0, 999, false},
		{Sell, 4, 1000, true},
		{Sell, 5, 1000, false},
		{Buy, 400, 5000, true},
		{Buy, 0, 0, true},
		{Buy, 400, 1399, false},
	} {
		s := State{Position: Position{Qty: 1000}, Foreign: Foreign{Known: true}}
		err := s.CheckBalance(&Intent{Action: Action{Side: c.side, Qty: 400}},
			[]Fill{{Qty: c.stated, Price: fixed.One}}, &Account{Base: c.balance})
		if (err == nil) != c.want {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

func TestResolutionAddsOnlyWhatIsNotBookedYet(t *testing.T) {
	order := &Intent{
		Action: Action{Side: Buy, Qty: 100, Limit: fixed.One, Reference: fixed.One},
		Booked: Booked{Qty: 100, Notional: 100, Fee: 1, BaseFee: 2},
	}
	r := &Resolution{Total: Fill{Qty: 200, Price: fixed.One, Fee: 4, BaseFee: 7}}
	_, fills, err := r.Outcome(order)
	if want := []Fill{{Qty: 100, Price: fixed.One, Fee: 3, BaseFee: 5}}; err != nil || !slices.Equal(fills, want) {
		t.Fatalf("want %+v, got %+v, %v", want, fills, err)
	}
	var s State
	s.rememberResolution(order, &Outcome{Resolution: r, Fills: fills})
	if want := (Booked{Qty: 200, Notional: 200, Fee: 4, BaseFee: 7}); s.Resolved[0].Booked != want {
		t.Errorf("want %+v, got %+v", want, s.Resolved[0].Booked)
	}
}

func TestHigherSurplusIsKeptWhileAStatusMayBeLate(t *testing.T) {
	for age, want := range map[int64]fixed.Value{lateStatusMS - 1: 5, lateStatusMS: 0} {
		c := Covered{MS: 1000, Surplus: 5}
		c.renew(2000, 3)
		c.renew(2000+age, 3)
		if c.Earlier != want {
			t.Errorf("after %d ms: want %d, got %d", age, want, c.Earlier)
		}
	}
}

func TestExitThatLacksABidIsNoPositionMismatch(t *testing.T) {
	for name, c := range map[string]struct {
		before, now bool
		anomalies   int
	}{
		"both ticks have a bid":  {false, false, 1},
		"the last tick had none": {true, false, 0},
		"this tick has none":     {false, true, 0},
	} {
		s := State{Position: Position{Qty: fixed.One}, Exit: reason.StrategyFlat, Gap: PriceGap{NoBid: c.before}}
		var f Facts
		f.comparePositions(&s, &Observation{Account: Account{Base: fixed.One, Gap: PriceGap{NoBid: c.now}}})
		if len(f.anomalies) != c.anomalies {
			t.Errorf("%s: want %d anomalies, got %v", name, c.anomalies, f.anomalies)
		}
	}
}

func TestOnlyASuccessInABlockIsMined(t *testing.T) {
	for state, want := range map[TransactionState]bool{
		"": false, TransactionWaiting: false, TransactionMined: true, TransactionReverted: false,
	} {
		if got := (&UnresolvedOrder{Transaction: &Transaction{State: state}}).Mined(); got != want {
			t.Errorf("%q: want %t, got %t", state, want, got)
		}
	}
}
