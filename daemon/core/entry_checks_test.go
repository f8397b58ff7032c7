package core

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// allowed returns a buy that no check denies, exactly at the limit of an account that holds
// nothing.
func allowed() buyCheck {
	return buyCheck{
		Fresh:       true,
		CooldownOK:  true,
		RiskOK:      true,
		Affordable:  true,
		LeaseSafe:   true,
		Quantity:    10,
		MaxPosition: 10,
	}
}

func TestBuyThatPassesEveryCheckIsAllowed(t *testing.T) {
	if why := preTradeCheck(allowed()); why != "" {
		t.Fatal(why)
	}
}

func TestEachCheckAloneDeniesABuy(t *testing.T) {
	for _, c := range []struct {
		but func(*buyCheck)
		why reason.Code
	}{
		{func(e *buyCheck) { e.LeaseSafe = false }, reason.LeaseAtRisk},
		{func(e *buyCheck) { e.SellToo = true }, reason.BuyAndSell},
		{func(e *buyCheck) { e.Anomalies = 1 }, reason.AnomalyDetected},
		{func(e *buyCheck) { e.Quarantined = true }, reason.Quarantined},
		{func(e *buyCheck) { e.Fresh = false }, reason.StalePrices},
		{func(e *buyCheck) { e.NonceSet = true }, reason.NonceSet},
		{func(e *buyCheck) { e.OpenIntent = true }, reason.OrderUnresolved},
		{func(e *buyCheck) { e.Reconciling = true }, reason.Reconciling},
		{func(e *buyCheck) { e.Closed = true }, reason.OutsideTradingHours},
		{func(e *buyCheck) { e.NoEntry = reason.ReduceOnly }, reason.ReduceOnly},
		{func(e *buyCheck) { e.Flatten = true }, reason.Flatten},
		{func(e *buyCheck) { e.BurnArmed = true }, reason.BurnPending},
		{func(e *buyCheck) { e.CooldownOK = false }, reason.Cooldown},
		{func(e *buyCheck) { e.RiskOK = false }, reason.RiskLimit},
		{func(e *buyCheck) { e.Affordable = false }, reason.InsufficientFunds},
		{func(e *buyCheck) { e.Position = 1 }, reason.PositionOpen},
		{func(e *buyCheck) { e.Quantity = 11 }, reason.OrderTooLarge},
		{func(e *buyCheck) { e.Unapproved = true }, reason.AwaitingApproval},
	} {
		t.Run(string(c.why), func(t *testing.T) {
			e := allowed()
			c.but(&e)
			if got := preTradeCheck(e); got != c.why {
				t.Fatalf("expected %q, found %q", c.why, got)
			}
		})
	}
}

func TestFailureEchoIsReportedButLeftToTheSpecs(t *testing.T) {
	c := allowed()
	c.Echo = true
	hint := c.blocked()
	denied := preTradeCheck(c)
	if hint != reason.FailureEcho || denied != "" {
		t.Fatalf("expected the hint %s and no denial, found %q and %q", reason.FailureEcho, hint, denied)
	}
}

func TestNothingMeansNoBuy(t *testing.T) {
	if why := preTradeCheck(buyCheck{}); why == "" {
		t.Fatal("an entry of which nothing is known was allowed")
	}
}

func TestSellQuantity(t *testing.T) {
	for _, c := range []struct {
		name    string
		account *Account
		want    fixed.Value
	}{
		{"all of the position", &Account{Base: 10}, 10},
		{"a balance above the position is foreign", &Account{Base: 50}, 10},
		{"never more than the venue has", &Account{Base: 4}, 4},
		{"an unknown balance does not cap it", &Account{Base: 4, Err: "timeout"}, 10},
		{"nor one that was not requested", nil, 10},
		{"nor an empty one", &Account{}, 10},
		{"nor a negative one", &Account{Base: -1}, 10},
		{"nor dust below the step", &Account{Base: 1, Lot: Lot{Step: 2}}, 10},
		{"nor dust below the minimum", &Account{Base: 4, Lot: Lot{MinQty: 5}}, 10},
	} {
		if got := c.account.Sellable(10, fixed.One); got != c.want {
			t.Errorf("%s: expected %s, found %s", c.name, c.want, got)
		}
	}
}

// TestOnlyTheLeaseOrAnOrderOfOursBlocksASell checks that a sell needs only the Lease, and a known
// status for earlier orders.
func TestOnlyTheLeaseOrAnOrderOfOursBlocksASell(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := State{Position: Position{Qty: fixed.Value(rapid.Int64Range(1, 20).Draw(t, "position"))}}
		o := Observation{
			Lease:       rapid.SampledFrom([]LeaseState{LeaseHeld, LeaseMarginThin, LeaseLost}).Draw(t, "lease"),
			Reconciling: rapid.SampledFrom([]string{"", "exit"}).Draw(t, "reconciling"),
			Account: Account{
				Base:         fixed.Value(rapid.Int64Range(-5, 20).Draw(t, "balance")),
				Err:          rapid.SampledFrom([]string{"", "timeout"}).Draw(t, "error"),
				MarketStatus: rapid.SampledFrom([]string{"", Delisted}).Draw(t, "status"),
			},
		}
		if rapid.Bool().Draw(t, "open") {
			s.Open = &Intent{}
		}
		var want reason.Code
		if o.Lease == LeaseLost {
			want = reason.LeaseLost
		} else if s.Open != nil || o.Reconciling != "" {
			want = reason.OrderUnresolved
		}
		if why := sellBlocked(&s, &o); why != want {
			t.Fatalf("%+v: expected %q, found %q", o, want, why)
		}
		a := &o.Account
		got := o.Account.Sellable(s.Position.Qty, fixed.One)
		if got <= 0 || got > s.Position.Qty || a.Err == "" && a.Base > 0 && got > a.Base {
			t.Fatalf("%+v: offered %s of %s", a, got, s.Position.Qty)
		}
	})
}
