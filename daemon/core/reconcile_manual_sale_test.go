package core_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// unlocked holds 1 coin that cost 100, and has no exchange stop.
func unlocked() core.State {
	return core.State{
		Position: core.Position{Qty: one, Cost: 100 * one, Entry: 100 * one},
		Covered:  core.Covered{MS: 1000},
	}
}

// saleOf returns the adoption of qty from a sale of sold at 150, with a fee of 1.
func saleOf(s *core.State, id, sold, qty string) *core.Adoption {
	p := ownStrategy()
	p.Risk.Stops.LossBps = 300
	sale := core.Sale{MS: 1000, Fill: core.Fill{Qty: val(sold), Price: 150 * one, Fee: one}}
	return p.SaleAdoption(s, id, sale, val(qty))
}

func apply(t *testing.T, s core.State, out core.Outcome) core.State {
	t.Helper()
	out.Intent = s.Open.Seq
	out.ID = s.Open.ID
	out.Side = s.Open.Side
	s, err := core.ApplyOutcome(s, &out)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestSaleIsBookedWithItsShareOfTheFee(t *testing.T) {
	for _, c := range []struct {
		id, sold, qty string
		want          string // position, remainder, cash, what is booked as sold manually, and why it ends
	}{
		{"7", "0.5", "0.5", "0.5 0 74 0.5 "},
		{"7", "0.9", "0.9", "0.1 0 134 0.9 "},
		{"7", "0.91", "0.91", "0.09 0 135.5 0.91 SoldByHand"},
		{"7", "0.995", "0.995", "0 0.005 148.25 0.995 SoldByHand"},
		{"7", "4", "1", "0 0 149.75 1 SoldByHand"},
		{"our stop", "0.5", "0.5", "0.5 0 74 0 StopLoss"},
	} {
		s := unlocked()
		s.Covered.Stop = "our stop"
		s.Precision.Step = val("0.01")
		s.StopTerms.Lot = core.Lot{Step: val("0.01"), MinQty: val("0.1")}
		s.Position.Missing.Qty = val(c.qty)
		a := saleOf(&s, c.id, c.sold, c.qty)
		s = core.ApplyCommand(s, &core.Command{Adopt: a})
		s = apply(t, s, core.Outcome{Result: core.Filled, Fills: []core.Fill{a.ManualSale.Fill}})
		got := fmt.Sprintf("%s %s %s %s %s", s.Position.Qty, s.Remainder, s.Cash, s.Covered.Booked, s.StoppedOut.Reason)
		if got != c.want || len(s.OutcomeAnomalies) > 0 || s.Position.Missing.Qty != 0 {
			t.Errorf("%+v: got %q, %v and %+v", c, got, s.OutcomeAnomalies, s.Position)
		}
		if s.Covered.Stop == c.id {
			t.Errorf("%+v: want the stop booked only once, got %+v", c, s.Covered)
		}
	}
}

func TestSaleIsNotAdoptedUnlessItFits(t *testing.T) {
	s := unlocked()
	if got := core.ApplyCommand(s, &core.Command{Adopt: saleOf(&s, "7", "2", "1.000000001")}); got.Open != nil {
		t.Errorf("more than the position: want no adoption, got %+v", got.Open)
	}
	s.Open = &core.Intent{ID: "stop"}
	if got := core.ApplyCommand(s, &core.Command{Adopt: saleOf(&s, "7", "1", "1")}); got.Open != s.Open {
		t.Errorf("an open order: want no adoption, got %+v", got.Open)
	}
	if got := saleOf(&s, "7", "1", "0"); got != nil {
		t.Errorf("an invalid fill: want no adoption, got %+v", got)
	}
}

func TestOnlyAShortTotalBalanceIsGone(t *testing.T) {
	for _, c := range []struct {
		account core.Account
		want    string
	}{
		{core.Account{Base: one}, "0"},
		{core.Account{Base: val("0.4")}, "0.6"},
		{core.Account{Base: val("0.4"), Held: val("0.5")}, "0.1"},
		{core.Account{Held: 2 * one}, "0"},
		{core.Account{Base: -one}, "1"},
		{core.Account{Err: "down"}, "0"},
	} {
		s := unlocked()
		if got := s.Gone(&c.account).String(); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
		s.Covered.MS = 0
		if got := s.Gone(&c.account); got != 0 {
			t.Errorf("%+v: want 0 if no tick has found the position covered, got %s", c, got)
		}
	}
}

func TestTickNotesWhetherThePositionIsCovered(t *testing.T) {
	for name, c := range map[string]struct {
		account   core.Account
		unsettled bool
		// surplus is "" if the tick does not count as covered.
		surplus, missing string
	}{
		"covered":             {account: core.Account{Base: 3 * one, Held: one}, surplus: "3", missing: "0"},
		"in the owner's sell": {account: core.Account{Base: val("0.25"), Held: one}, missing: "0.75"},
		"not yet listed":      {account: core.Account{}, unsettled: true, missing: "1"},
		"assumed":             {account: core.Account{Base: one, Assumed: true}, missing: "0"},
		"unknown":             {account: core.Account{Err: "down"}, missing: "0"},
	} {
		w := protected(t)
		w.settle(core.Cancelled, 0)
		want := w.state.Covered
		o := w.observe("100")
		o.MS++
		o.Account = c.account
		o.BalanceUnsettled = c.unsettled
		w.tick(o)
		if c.surplus != "" {
			want = core.Covered{MS: o.MS, Surplus: val(c.surplus), Earlier: want.Surplus, EarlierMS: o.MS}
		}
		if got := w.state.Position.Missing.Qty; w.state.Covered != want || got != val(c.missing) {
			t.Errorf("%s: want %+v and %s missing, got %+v and %s", name, want, c.missing, w.state.Covered, got)
		}
	}
}

func TestWriteOffHasThePriceOfTheFirstShortTickAndNeverGains(t *testing.T) {
	for _, c := range []struct{ first, later, cost, want string }{
		{"98", "50", "100", "98"},
		{"98", "200", "100", "98"},
		{"110", "110", "101", "100"},
		{"110", "110", "90", "90"}, // a remainder has joined at no cost
	} {
		w := protected(t)
		w.settle(core.Cancelled, 0)
		w.state.Position.Cost = val(c.cost)
		w.params.Risk.MaxDrawdownBps = 300
		w.base = 0
		w.long(c.first)
		w.settle(core.Rejected, 0)
		peak := w.state.Peak
		w.long(c.later)
		w.settle(core.Rejected, 0)
		got := core.Missing(&w.state, new(w.observe(c.later)))
		if diff := cmp.Diff(core.Fill{Qty: one, Price: val(c.want)}, got); diff != "" {
			t.Errorf("%+v (-want +got):\n%s", c, diff)
		}
		if w.state.Peak != peak || w.state.Quarantine.RiskHalted {
			t.Errorf("%+v: want the later price to be the owner's, got %s and %+v", c, w.state.Peak, w.state.Quarantine)
		}
	}
}

func TestEditedStopIsReplacedAndKeepsARaisedTrigger(t *testing.T) {
	for shown, want := range map[string]string{"90": "97", "97": "97", "99": "99"} {
		w := protected(t)
		w.state = apply(t, w.state, core.Outcome{Result: core.Pending, Edited: val(shown)})
		w.long("100")
		if d := w.step("100", nil); d.Cancel == "" {
			t.Fatalf("a trigger of %s: want a cancel, got %+v", shown, d)
		}
		w.settle(core.Cancelled, 0)
		if d := w.step("100", nil); d.Act == nil || d.Act.Trigger != val(want) || d.Act.Limit != val("95.06") {
			t.Errorf("a trigger of %s: want a stop at %s with a limit of 95.06, got %+v", shown, want, d.Act)
		}
	}
}

func TestExitIsNotLeftToAnEditedStop(t *testing.T) {
	w := protected(t)
	w.params.StopWaitMS = 5000
	w.state = apply(t, w.state, core.Outcome{Result: core.Pending, Edited: 90 * one})
	if tick := w.long("96.9"); tick.Cancel == "" {
		t.Errorf("want a cancel, got %+v", tick)
	}
}

func TestRefusedSellKeepsTheStopForAMinute(t *testing.T) {
	for _, c := range []struct {
		refusals int
		ageMS    int64
		price    string
		kept     bool
	}{
		{1, 0, "100", false},
		{2, 0, "100", true},
		{2, 59_999, "97.01", true},
		{2, 60_000, "100", false},
		{2, -1, "100", false}, // the clock was set back
		{2, 0, "97", false},
	} {
		w := protected(t)
		o := w.observe(c.price)
		o.Flatten = true
		w.state.Refusals = core.Refusals{Count: c.refusals, MS: o.MS - c.ageMS}
		w.params.StopWaitMS = 0
		if d := w.tick(o); (d.Denied == reason.SellRefused) != c.kept || (d.Cancel == "") != c.kept {
			t.Errorf("%+v: got %q, and a cancel of %q", c, d.Denied, d.Cancel)
		}
	}
}

func TestOnlyConsecutiveRefusalsCount(t *testing.T) {
	s := unlocked()
	for i, c := range []struct {
		result core.Result
		want   int
	}{{core.Rejected, 1}, {core.Ambiguous, 1}, {core.NotFound, 2}, {core.Cancelled, 0}, {core.Rejected, 1}} {
		s.Open = &core.Intent{Action: core.Action{Side: core.Sell, Qty: one}}
		if s = apply(t, s, core.Outcome{Result: c.result}); s.Refusals.Count != c.want {
			t.Errorf("outcome %d: want %d, got %+v", i, c.want, s.Refusals)
		}
	}
	if s = core.ApplyCommand(s, &core.Command{Control: controlcmd.Flatten}); s.Refusals.Count != 0 {
		t.Errorf("after a flatten: want 0, got %+v", s.Refusals)
	}
}

func TestRemainderJoinsWithinTheBalanceAndThePositionLimit(t *testing.T) {
	for _, c := range []struct {
		free, held, limit string
		filled            fixed.Value
		want              string // position, remainder, cost and entry price
	}{
		{"5", "0", "2", one, "1.3 0 100 100"},
		{"5", "0", "1.1", one, "1.1 0.2 100 100"},
		{"0.1", "0", "2", one, "1.1 0 100 100"},
		{"0.1", "0.1", "2", one, "1.1 0 100 100"},
		{"5", "0", "1", val("0.9"), "1 0.2 90 100"},
		{"5", "0", "2", 0, "0 0.3 0 0"},
	} {
		w := newWorld(t, ownStrategy())
		w.params.Risk.MaxPositionQty = val(c.limit)
		w.state.Remainder = val("0.3")
		o := w.observe("100")
		o.Account.Base = val(c.free)
		o.Account.Held = val(c.held)
		o.Proposal = wants(core.Long)
		w.tick(o)
		w.settle(core.Partial, c.filled)
		p := w.state.Position
		if got := fmt.Sprint(p.Qty, w.state.Remainder, p.Cost, p.Entry); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
		if got := w.state.Covered.Surplus + p.Qty; got != o.Account.Total()+c.filled {
			t.Errorf("%+v: want each coin to be either surplus or in the position, got %s in all", c, got)
		}
	}
}

func TestLessThanThePrecisionIsTooLittleWhileTheMinimumsAreUnknown(t *testing.T) {
	s := unlocked()
	s.Precision.Step = val("0.01")
	if s.TooLittle(val("0.01"), 100*one) || !s.TooLittle(val("0.009999999"), 100*one) {
		t.Error("want exactly the quantities below 0.01 to be too little")
	}
}

func TestMissingCoinsKeepTheirPriceInTheEquity(t *testing.T) {
	s := unlocked()
	s.Position.Missing = core.Shortfall{Qty: val("0.25"), Price: 100 * one}
	if got, err := s.Equity(40 * one); got != 55*one || err != nil {
		t.Errorf("want 55, got %s and %v", got, err)
	}
}

func TestNothingIsWrittenOffWithoutAnExit(t *testing.T) {
	s := unlocked()
	if got := core.Missing(&s, &core.Observation{}); got.Qty != 0 {
		t.Errorf("want nothing, got %+v", got)
	}
}

func TestOutcomeOfAStopShowsWhetherItsCoinsAreThere(t *testing.T) {
	for _, c := range []struct {
		state   core.StopState
		booked  fixed.Value
		result  core.Result
		missing fixed.Value
		denied  string
	}{
		{core.StopPendingNew, 0, core.Pending, 0, ""},
		{core.StopPendingNew, 0, core.Ambiguous, one, ""},
		{core.StopPendingCancel, 0, core.Pending, one, ""},
		{core.StopWorking, 0, core.NotFound, one, "stop"},
		{core.StopWorking, 1, core.NotFound, one, ""}, // its listed fills would be booked twice
	} {
		s := unlocked()
		s.Position.Missing.Qty = one
		s.Open = &core.Intent{ID: "stop", Action: core.Action{Side: core.Sell, Qty: one, Trigger: one}}
		s.Open.Stop.State = c.state
		s.Open.Booked.Qty = c.booked
		s = apply(t, s, core.Outcome{Result: c.result})
		if s.Position.Missing.Qty != c.missing || s.Covered.Stop != c.denied {
			t.Errorf("%+v: got %+v and %+v", c, s.Position.Missing, s.Covered)
		}
	}
}

func TestExitThatWaitsForAListedSaleIsNoStall(t *testing.T) {
	for base, stalls := range map[fixed.Value]bool{0: false, one: true} {
		w := protected(t)
		w.settle(core.Cancelled, 0)
		w.base = base
		for range 2 * core.StallLimit {
			o := w.observe("100")
			o.Flatten = true
			o.BalanceUnsettled = true
			w.tick(o)
			w.settle(core.Cancelled, 0)
		}
		if got := w.state.Quarantine; got.Active != stalls || stalls && got.Reason != core.Stalled {
			t.Errorf("a balance of %s: want a stall: %t, got %+v", base, stalls, got)
		}
	}
}

func TestStepOffersAGonePositionOnlyOnceCoinsAreThere(t *testing.T) {
	for base, sells := range map[fixed.Value]bool{0: false, one / 2: true} {
		w := protected(t)
		w.settle(core.Cancelled, 0)
		w.state.Exit = reason.FailureEcho
		w.state.Quarantine.ManualReasons = string(core.PositionGone)
		w.base = base
		if d := w.step("100", nil); (d.Act != nil) != sells {
			t.Errorf("a balance of %s: want a sell: %t, got %+v", base, sells, d.Act)
		}
	}
}

func TestShortfallIsNoAnomalyWhileTheSameOrderFits(t *testing.T) {
	for base, want := range map[string]int{"0.9": 0, "0.899999999": 1} {
		w := protected(t)
		o := w.observe("100")
		o.Account.Base = val(base)
		o.Account.Lot.Step = val("0.3")
		o.Proposal = wants(core.Long)
		if got := w.tick(o).Anomalies; len(got) != want {
			t.Errorf("a balance of %s: want %d anomalies, got %+v", base, want, got)
		}
	}
}

func TestBuyThatTheBalanceCutsBelowTheMinimumLacksFunds(t *testing.T) {
	for _, c := range []struct {
		quote string
		lot   core.Lot
		want  reason.Code
	}{
		{"3", core.Lot{MinNotional: 5 * one}, reason.InsufficientFunds},
		{"3", core.Lot{MinQty: val("0.05")}, reason.InsufficientFunds},
		{"1000", core.Lot{MinNotional: 500 * one}, reason.BelowMinimum},
	} {
		p := ownStrategy()
		p.TradeShareBps = 100
		w := newWorld(t, p)
		o := w.observe("100")
		o.Account.Quote = val(c.quote)
		o.Account.Lot = c.lot
		d := w.tick(o)
		if got := d.Blocks(&core.Params{}, &w.state, &o); !slices.Equal(got, []reason.Code{c.want}) {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestSmallFallOfTheForeignBalanceIsDeductedFromTheRemainder(t *testing.T) {
	for _, c := range []struct{ name, balance, want string }{
		{"no change", "5.3", "0.3"},
		{"a deposit", "6", "0.3"},
		{"a converted remainder", "5", "0"},
		{"a converted part", "5.2", "0.2"},
		{"a larger sale", "4.99", "0.3"},
		{"a sale of nearly everything", "0.1", "0.1"},
	} {
		w := newWorld(t, ownStrategy())
		w.state.Remainder = val("0.3")
		for _, balance := range []string{"5.3", c.balance} {
			o := w.observe("100")
			o.Account.Base = val(balance)
			w.tick(o)
		}
		if got := w.state.Remainder.String(); got != c.want {
			t.Errorf("%s: want a remainder of %s, got %s", c.name, c.want, got)
		}
	}
}

func TestRemainderIsAddedToTheForeignBalance(t *testing.T) {
	s := unlocked()
	s.Foreign.Qty = 5 * one
	s.Open = &core.Intent{Action: core.Action{Side: core.Sell, Qty: one}}
	if s = apply(t, s, core.Outcome{Result: core.Dust}); s.Remainder != one || s.Foreign.Qty != 6*one {
		t.Errorf("want a remainder of 1 among 6 foreign coins, got %s and %s", s.Remainder, s.Foreign.Qty)
	}
}

func TestSliverThatLeavesIsDeductedFromThePosition(t *testing.T) {
	w := newWorld(t, ownStrategy())
	w.long("100")
	w.settle(core.Filled, one)
	o := w.observe("100")
	o.Account.Base = val("0.9")
	o.Account.Lot.Step = val("0.3")
	o.Proposal = wants(core.Long)
	w.tick(o)
	if got := w.state.Position; got.Qty != val("0.9") || got.Cost != 100*one {
		t.Errorf("want 0.9 coins that cost 100, got %+v", got)
	}
}
