package core_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// assess runs a tick without the specs, and returns its facts and the next state.
func (w *world) assess(o *core.Observation) (core.Facts, core.State) {
	f := core.Assess(&w.params, &w.state, o)
	next, _ := core.Decide(&w.params, w.state, o, f, &core.Verdicts{Err: "not asked here"})
	return f, next
}

// The position is one unit, and the venue's smallest order is a tenth.
func TestLowestShareCountsAndNamesWhoSetIt(t *testing.T) {
	strategyHalf := core.ScaleOut{KeepShare: one / 2, Bought: one}
	ownerHalf := core.ScaleOut{KeepShare: one / 2, Bought: one, ByOwner: true}
	ownerPartialExit := core.PartialExit{KeepShare: one / 2, Qty: one / 2, ByOwner: true}
	denied := core.PartialExit{KeepShare: one / 100, Denied: reason.RestTooSmall, ByOwner: true}
	for name, c := range map[string]struct {
		builtIn       bool
		before, after core.ScaleOut
		reduces       []fixed.Value
		signal        fixed.Value
		part          core.PartialExit
	}{
		"the owner asks three times": {
			reduces: []fixed.Value{val("0.7"), val("0.5"), val("0.6")}, after: ownerHalf, part: ownerPartialExit,
		},
		"the owner repeats the strategy's share": {
			before: strategyHalf, reduces: []fixed.Value{one / 2},
			after: strategyHalf, part: core.PartialExit{KeepShare: one / 2, Qty: one / 2},
		},
		"the strategy goes below the owner": {
			before: ownerHalf, signal: one / 4,
			after: core.ScaleOut{KeepShare: one / 4, Bought: one},
			part:  core.PartialExit{KeepShare: one / 4, Qty: val("0.75")},
		},
		"the owner's share is already reached": {
			before: core.ScaleOut{Bought: 2 * one}, reduces: []fixed.Value{one / 2},
			after: core.ScaleOut{KeepShare: one / 2, Bought: 2 * one, ByOwner: true},
		},
		"a denial leaves the owner's target": {
			before: ownerHalf, reduces: []fixed.Value{one / 100}, after: ownerHalf, part: denied,
		},
		"a denial leaves the strategy's target": {
			before: strategyHalf, reduces: []fixed.Value{one / 100}, after: strategyHalf, part: denied,
		},
		"the built-in signal takes the owner's share": {
			builtIn: true, reduces: []fixed.Value{one / 2}, after: ownerHalf, part: ownerPartialExit,
		},
		"the built-in signal keeps the owner's target": {
			builtIn: true, before: ownerHalf, after: ownerHalf, part: ownerPartialExit,
		},
		"the built-in signal drops a strategy's target": {
			builtIn: true, before: strategyHalf, after: core.ScaleOut{Bought: one},
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := protected(t)
			w.state.StopTerms.Lot.MinQty = one / 10
			w.state.Strategy.ScaleOut = c.before
			for _, hold := range c.reduces {
				w.state = core.ApplyCommand(w.state, &core.Command{Control: controlcmd.Reduce, KeepShare: hold})
			}
			o := w.observe("100")
			if c.builtIn {
				w.params.Strategy = core.StrategyParams{}
			} else {
				o.Proposal = &core.Proposal{Want: core.Keep, KeepShare: c.signal}
			}
			f, next := w.assess(&o)
			if diff := cmp.Diff(c.part, f.PartialExit); diff != "" {
				t.Errorf("part (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(c.after, next.Strategy.ScaleOut); diff != "" {
				t.Errorf("target (-want +got):\n%s", diff)
			}
		})
	}
}

func TestSellOfAPartialExitNamesWhoSetTheShare(t *testing.T) {
	for byOwner, want := range map[bool]reason.Code{false: reason.ScaleOut, true: reason.Reduce} {
		w := holder(t, ownStrategy())
		w.state.Strategy.ScaleOut = core.ScaleOut{KeepShare: one / 2, Bought: one, ByOwner: byOwner}
		if d := w.step("100", nil); d.Act == nil || d.Act.Reason != want {
			t.Errorf("want a sell for %s, got %+v", want, d.Act)
		}
	}
}
