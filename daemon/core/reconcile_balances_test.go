package core_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
)

func TestFeesInCoinsAndInAnotherAssetAreBooked(t *testing.T) {
	for name, c := range map[string]struct {
		before            core.State
		qty, coins, other string
		want              money
	}{
		"a buy is credited less": {open(core.Buy, "2", "100"), "2", "0.02", "0",
			money{"1.98", "200", "100", 7, "800", "0", "0"}},
		"a buy pays in another asset": {open(core.Buy, "2", "100"), "2", "0", "0.5",
			money{"2", "200.5", "100", 7, "799.5", "0", "0"}},
		"a sell is debited more": {holding(core.Sell, "1.5", "100"), "1.5", "0.5", "0",
			money{"2", "201", "100", 2, "1150", "-51", "-51"}},
		"a sell pays in another asset": {holding(core.Sell, "4", "100"), "4", "0", "0.5",
			money{"0", "0", "0", 0, "1399.5", "-2.5", "-2.5"}},
		"a sell pays with other coins": {holding(core.Sell, "4", "100"), "4", "0.01", "0",
			money{"0", "0", "0", 0, "1399", "-3", "-3"}},
	} {
		f := core.Fill{Qty: val(c.qty), Price: val("100"), BaseFee: val(c.coins), OtherFee: val(c.other)}
		after, err := core.ApplyOutcome(c.before, outcomeOf(c.before.Open.Side, core.Filled, "0", f))
		if got := moneyOf(after); err != nil || got != c.want || len(after.OutcomeAnomalies) > 0 {
			t.Errorf("%s: expected %+v and no anomaly, found %+v, %v, %v",
				name, c.want, got, after.OutcomeAnomalies, err)
		}
	}
}

func TestImpossibleFeeIsRefused(t *testing.T) {
	for _, f := range []core.Fill{{Qty: 5, BaseFee: 5}, {Qty: 5, BaseFee: -1}, {Qty: 5, OtherFee: -1}} {
		_, err := core.ApplyOutcome(open(core.Buy, "1", "100"), outcomeOf(core.Buy, core.Partial, "0", f))
		if err == nil {
			t.Errorf("expected an error for %+v", f)
		}
	}
}
