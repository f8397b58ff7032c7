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
	return buyCheck{Fresh: true, CooldownOK: true, RiskOK: true, Affordable: true, LeaseSafe: true, Quantity: 10, MaxPosition: 10}
}

func TestABuyThatPassesEveryCheckIsAllowed(t *testing.T) {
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

func TestTheFailureEchoIsReportedButLeftToTheSpecs(t *testing.T) {
	c := allowed()
	c.Echo = true
	if hint, denied := c.blocked(), preTradeCheck(c); hint != reason.FailureEcho || denied != "" {
		t.Fatalf("expected the hint %s and no denial, found %q and %q", reason.FailureEcho, hint, denied)
	}
}

func TestNothingMeansNoBuy(t *testing.T) {
	if why := preTradeCheck(buyCheck{}); why == "" {
		t.Fatal("an entry of which nothing is known was allowed")
	}
}

func TestPlanSell(t *testing.T) {
	for _, c := range []struct {
		name string
		exit sellCheck
		want fixed.Value
		why  reason.Code
	}{
		{"all of the position", sellCheck{Position: 10, Balance: 10, BalanceKnown: true, Quantity: 10, LeaseNotLost: true}, 10, ""},
		{"only the excess", sellCheck{Position: 10, Balance: 10, BalanceKnown: true, Quantity: 3, LeaseNotLost: true}, 3, ""},
		{"never more than the position", sellCheck{Position: 10, Balance: 50, BalanceKnown: true, Quantity: 30, LeaseNotLost: true}, 10, ""},
		{"a balance above the position is foreign", sellCheck{Position: 10, Balance: 50, BalanceKnown: true, Quantity: 10, LeaseNotLost: true},
			10, ""},
		{"never more than the venue has", sellCheck{Position: 10, Balance: 4, BalanceKnown: true, Quantity: 10, LeaseNotLost: true}, 4, ""},
		{"an unknown balance does not block", sellCheck{Position: 10, Quantity: 10, LeaseNotLost: true}, 10, ""},
		{"no position", sellCheck{Balance: 10, BalanceKnown: true, Quantity: 10, LeaseNotLost: true}, 0, reason.NoPosition},
		{"a position below zero is none", sellCheck{Position: -1, Quantity: 10, LeaseNotLost: true}, 0, reason.NoPosition},
		{"no Lease", sellCheck{Position: 10, Balance: 10, BalanceKnown: true, Quantity: 10}, 0, reason.LeaseLost},
		{"another order of ours", sellCheck{Position: 10, Balance: 10, BalanceKnown: true, Quantity: 10, LeaseNotLost: true, Unresolved: true}, 0,
			reason.OrderUnresolved},
		{"an empty venue", sellCheck{Position: 10, BalanceKnown: true, Quantity: 10, LeaseNotLost: true}, 0, reason.NoBalance},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, why := planSell(c.exit)
			if got != c.want || why != c.why {
				t.Fatalf("expected %s %q, found %s %q", c.want, c.why, got, why)
			}
		})
	}
}

func TestOnlyLeasePositionAnOrderOfOursOrAnEmptyVenueBlockASell(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		amount := rapid.Int64Range(-5, 20)
		e := sellCheck{
			Position: fixed.Value(amount.Draw(t, "position")), Balance: fixed.Value(amount.Draw(t, "balance")),
			Quantity:     fixed.Value(rapid.Int64Range(1, 20).Draw(t, "quantity")),
			BalanceKnown: rapid.Bool().Draw(t, "known"), Unresolved: rapid.Bool().Draw(t, "open"), LeaseNotLost: rapid.Bool().Draw(t, "lease"),
		}
		got, why := planSell(e)
		blocked := e.Position <= 0 || !e.LeaseNotLost || e.Unresolved || e.BalanceKnown && e.Balance <= 0
		if blocked != (why != "") || blocked != (got == 0) {
			t.Fatalf("%+v: blocked=%t, found %s %q", e, blocked, got, why)
		}
		if got > e.Position && !blocked || got > e.Quantity || !blocked && e.BalanceKnown && got > e.Balance {
			t.Fatalf("%+v: sold %s", e, got)
		}
	})
}
