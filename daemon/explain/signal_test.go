package explain_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/core/signal"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// pushedTick returns a tick at which the last of the proposals has counted.
func pushedTick(all ...core.Proposal) *core.Tick {
	last := all[len(all)-1]
	return &core.Tick{Obs: &core.Observation{Pushed: all}, Facts: &core.Facts{Want: last.Want, Counted: last.ID}}
}

func TestSignalNamesItsPriceAndTheOtherProposals(t *testing.T) {
	tick := pushedTick(core.Proposal{Want: core.Keep, ID: "a"}, core.Proposal{Want: core.Long, Below: 90 * fixed.One})
	const want = "The strategy wanted to buy at or below 90 as the result of 2 proposals."
	if got := (explain.Units{}).Signal(tick); got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}

func TestSignalOfAFlatAgentNamesWhatABuyLacks(t *testing.T) {
	facts := core.Facts{Market: signal.Bits{Warm: true, TrendUp: true, VolumeHigh: true, AboveTarget: true}}
	facts.Fresh.OK = true
	const want = "The signal did not want to buy, because the price was not low."
	if got := (explain.Units{}).Signal(&core.Tick{Obs: &core.Observation{}, Facts: &facts}); got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}

func TestShareToHoldIsNotGroupedWithAPlainKeep(t *testing.T) {
	keep := explain.Units{}.Tick(pushedTick(core.Proposal{Want: core.Keep}))
	hold := explain.Units{}.Tick(pushedTick(core.Proposal{Want: core.Keep, KeepShare: fixed.One / 2}))
	if keep.Code == hold.Code {
		t.Errorf("want different codes, got %q twice", keep.Code)
	}
}

func TestBlockedBuyGetsTheAmountsOfItsLimit(t *testing.T) {
	tick := pushedTick(core.Proposal{Want: core.Long})
	tick.Blocked = reason.MaxDailyLoss
	amounts := func(reason.Code) string { return "20 of 30 USD is used" }
	const want = "The strategy wanted to buy. 20 of 30 USD is used (MaxDailyLoss)."
	if got := (explain.Units{}).TickWithLosses(tick, amounts).Text(); got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}
