package core_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// endStop ends the exchange stop without a fill, and returns its ID.
func (w *world) endStop(late bool) string {
	w.t.Helper()
	stop := w.state.Open
	out := core.Outcome{MS: w.ms, Intent: stop.Seq, ID: stop.ID, Side: core.Sell, Result: core.Cancelled, Late: late}
	next, err := core.ApplyOutcome(w.state, &out)
	if err != nil {
		w.t.Fatal(err)
	}
	w.state = next
	return stop.ID
}

func TestSellAfterALateStatusIsForced(t *testing.T) {
	for _, late := range []bool{false, true} {
		w := protected(t)
		w.state.Exit = reason.StrategyFlat
		w.endStop(late)
		if d := w.step("100", nil); d.Act == nil || d.Act.Forced != late {
			t.Errorf("want a sell that is forced: %t, got %+v", late, d.Act)
		}
	}
}

func TestStopWithALateStatusIsRememberedForTwoMinutes(t *testing.T) {
	for afterMS, remembered := range map[int64]bool{119_999: true, 120_000: false} {
		w := protected(t)
		id := w.endStop(true)
		w.ms += afterMS - 1000
		w.tick(w.observe("100"))
		if c := w.state.Covered; (c.Stop == id) != remembered || c.StatusesAreLate() != remembered {
			t.Errorf("after %d ms: want the stop remembered: %t, got %+v", afterMS, remembered, c)
		}
	}
}

func TestStepDeductsATinyShortfallBeforeItPlacesTheStop(t *testing.T) {
	for _, c := range []struct{ step, base, deducted string }{
		{"0.001", "1", "0"},
		{"0.001", "0.999999999", "0.000000001"},
		{"0.001", "0.999", "0.001"},
		{"0.001", "0.998999999", "0"},
		{"0.01", "0.99", "0.01"},
		{"0.1", "0.989999999", "0"}, // more than a hundredth of the position
		{"1", "0", "0"},
	} {
		w := protected(t)
		w.endStop(false)
		w.state.Precision.Step = val(c.step)
		d := w.step("100", func(o *core.StepObservation) {
			o.Account = &core.Account{Base: val(c.base), Lot: core.Lot{Step: val(c.step)}}
		})
		rest := one - val(c.deducted)
		got := []fixed.Value{d.Rounding, d.Position, d.Act.Qty, w.state.Position.Qty}
		if got[0] != val(c.deducted) || got[1] != rest || got[2] != rest || got[3] != rest {
			t.Errorf("%+v: want a position and a stop of %s, got %s", c, rest, got)
		}
	}
}
