package core_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

func TestPartialExitBeginsOnlyAboveTheStopAndIsOfferedOnce(t *testing.T) {
	w := protected(t)
	s := &w.state
	if got := s.PartialExit(&w.params, s.LastPrice); got != (core.PartialExit{}) {
		t.Errorf("want no partial exit without a target, got %+v", got)
	}
	s.Strategy.ScaleOut = core.ScaleOut{KeepShare: one / 2, Bought: s.Position.Qty}
	withoutStop := *s
	withoutStop.Open = nil
	if withoutStop.PartialExitIsNext(&w.params) {
		t.Error("want a missing stop placed before the partial exit")
	}
	unconfirmed := func(o *core.StepObservation) { o.First = o.Reading }
	if d := w.step("50", unconfirmed); !d.Idle() {
		t.Fatalf("want the stop left alone below its price, got %+v", d)
	}
	if d := w.step("100", unconfirmed); !d.ForPartialExit {
		t.Fatalf("want the stop cancelled for the partial exit, got %+v", d)
	}
	if s.PartialExitIsNext(&w.params) {
		t.Error("want no partial exit while the cancel is pending")
	}
	s.Open = nil
	if d := w.step("100", unconfirmed); d.Act == nil || !d.Act.IsPartialExit() {
		t.Fatalf("want the partial exit, got %+v", d)
	}
	s.Open = nil // unfilled
	if d := w.step("100", unconfirmed); d.Act == nil || d.Act.Trigger == 0 {
		t.Errorf("want the stop back, got %+v", d)
	}
}

func TestShareIsNotDeniedWithoutACause(t *testing.T) {
	w := protected(t)
	s := w.state
	s.Strategy.ScaleOut.Bought = 2 * s.Position.Qty // the owner has sold half
	if got := s.PartialExitFor(&w.params, one/2); got != (core.PartialExit{}) {
		t.Errorf("want nothing to do for a share that is reached, got %+v", got)
	}
	w.params.Risk.Stops.LossBps = 0
	w.params.Risk.MaxDrawdownBps = 10_000
	s.StopTerms.BandBps = 2000
	if got := s.PartialExitFor(&w.params, one/4); got.Qty == 0 {
		t.Errorf("want a partial exit if the rest needs no stop, got %+v", got)
	}
}

// At 130, the venue accepts no trigger below 104.
func TestShareIsJudgedWithTheStopOfItsSignal(t *testing.T) {
	w := protected(t)
	w.state.StopTerms.BandBps = 2000
	for stop, want := range map[string]reason.Code{
		"0":      reason.StopNotReplaceable,
		"103.99": reason.StopNotReplaceable,
		"104":    "",
	} {
		o := w.observe("130")
		o.Proposal = &core.Proposal{Want: core.Keep, KeepShare: one / 2, Stop: val(stop)}
		if f, _ := w.assess(&o); f.PartialExit.KeepShare != one/2 || f.PartialExit.Denied != want {
			t.Errorf("stop %s: want the denial %q, got %+v", stop, want, f.PartialExit)
		}
	}
}

func TestTryOfAPartialExitEndsIfTheVenueKeepsTheStop(t *testing.T) {
	for result, want := range map[core.Result]bool{core.Cancelled: true, core.Pending: false} {
		w := protected(t)
		w.state.Strategy.ScaleOut = core.ScaleOut{KeepShare: one / 2, Bought: one}
		w.step("100", nil)
		w.settle(result, 0)
		if got := w.state.Strategy.ScaleOut.Cancelled; got != want {
			t.Errorf("%s: want Cancelled to be %t, got %t", result, want, got)
		}
	}
}
