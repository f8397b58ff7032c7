package core

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// allowed returns a buy that no rule refuses, exactly at the limit of an account that holds
// nothing.
func allowed() buyCheck {
	return buyCheck{Fresh: true, CooldownOK: true, RiskOK: true, Affordable: true, LeaseSafe: true, Quantity: 10, MaxPosition: 10}
}

func TestABuyThatNothingSpeaksAgainstMayLeave(t *testing.T) {
	if why := preTradeCheck(allowed()); why != "" {
		t.Fatal(why)
	}
}

func TestEachThingAloneRefusesABuy(t *testing.T) {
	for _, c := range []struct {
		but func(*buyCheck)
		why string
	}{
		{func(e *buyCheck) { e.LeaseSafe = false }, "the Lease's margin is thin or gone"},
		{func(e *buyCheck) { e.SellToo = true }, "buy and sell in one tick"},
		{func(e *buyCheck) { e.Anomalies = 1 }, "anomalies at this tick"},
		{func(e *buyCheck) { e.Quarantined = true }, "quarantined"},
		{func(e *buyCheck) { e.Fresh = false }, "prices are not fresh"},
		{func(e *buyCheck) { e.NonceSet = true }, "the nonce of an earlier buy is set"},
		{func(e *buyCheck) { e.Unresolved = true }, "an intent is open"},
		{func(e *buyCheck) { e.Flatten = true }, "flatten is ordered"},
		{func(e *buyCheck) { e.BurnArmed = true }, "a burn is armed"},
		{func(e *buyCheck) { e.CooldownOK = false }, "cooldown"},
		{func(e *buyCheck) { e.RiskOK = false }, "risk limit"},
		{func(e *buyCheck) { e.Affordable = false }, "the account cannot pay for it"},
		{func(e *buyCheck) { e.Position = 1 }, "a position is held"},
		{func(e *buyCheck) { e.Quantity = 11 }, "above the position limit"},
	} {
		t.Run(c.why, func(t *testing.T) {
			e := allowed()
			c.but(&e)
			if got := preTradeCheck(e); got != c.why {
				t.Fatalf("expected %q, found %q", c.why, got)
			}
		})
	}
}

func TestNothingMeansNoBuy(t *testing.T) {
	if why := preTradeCheck(buyCheck{}); why == "" {
		t.Fatal("an entry of which nothing is known may leave")
	}
}

func TestPlanSell(t *testing.T) {
	for _, c := range []struct {
		name string
		exit sellCheck
		want fixed.Value
		why  string
	}{
		{"all of the position", sellCheck{Position: 10, Balance: 10, BalanceKnown: true, Quantity: 10, LeaseNotLost: true}, 10, ""},
		{"only the excess", sellCheck{Position: 10, Balance: 10, BalanceKnown: true, Quantity: 3, LeaseNotLost: true}, 3, ""},
		{"never more than the position", sellCheck{Position: 10, Balance: 50, BalanceKnown: true, Quantity: 30, LeaseNotLost: true}, 10, ""},
		{"a balance above the position is foreign", sellCheck{Position: 10, Balance: 50, BalanceKnown: true, Quantity: 10, LeaseNotLost: true},
			10, ""},
		{"never more than the venue has", sellCheck{Position: 10, Balance: 4, BalanceKnown: true, Quantity: 10, LeaseNotLost: true}, 4, ""},
		{"an unknown balance does not block", sellCheck{Position: 10, Quantity: 10, LeaseNotLost: true}, 10, ""},
		{"no position", sellCheck{Balance: 10, BalanceKnown: true, Quantity: 10, LeaseNotLost: true}, 0, "no position"},
		{"a position below zero is none", sellCheck{Position: -1, Quantity: 10, LeaseNotLost: true}, 0, "no position"},
		{"no Lease", sellCheck{Position: 10, Balance: 10, BalanceKnown: true, Quantity: 10}, 0, "the Lease is lost"},
		{"another order of ours", sellCheck{Position: 10, Balance: 10, BalanceKnown: true, Quantity: 10, LeaseNotLost: true, Unresolved: true}, 0,
			"an intent is open"},
		{"an empty venue", sellCheck{Position: 10, BalanceKnown: true, Quantity: 10, LeaseNotLost: true}, 0, "the venue holds nothing to sell"},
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
