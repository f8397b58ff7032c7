package venuetest

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// minimumCases get an agent whose position of 0.1 has a stop, and which ends flat. The steps are
// those of handCases.
var minimumCases = []struct {
	steps string
	// dust is set if the coins end as the remainder, and are not sold.
	dust bool
}{
	// The stop outlasts every order that is below a raised minimum, and can still sell.
	{steps: "raise-minimum flatten 30s kept explained 30m kept explained no-anomaly fall 30s"},
	{steps: "raise-minimum tick flatten 30s kept explained fall 30s"},
	{steps: "raise-minimum flatten 30s crash start 30s kept explained fall 30s"},
	{steps: "raise-minimum hold-half 2m kept fall 30s"},
	{steps: "raise-minimum climb quick-tick 2m kept fall 30s"},
	{steps: "raise-minimum gap 1m kept explained recover 30s"},

	// The exit goes on once the minimum is lower again, or the owner has cancelled the stop.
	{steps: "raise-minimum flatten 30s kept heal 75s"},
	{steps: "raise-minimum flatten 30s kept cancel 30s", dust: true},

	// A minimum that the exchange does not enforce holds up no exit.
	{steps: "overstate-minimum tick flatten 5s"},
	{steps: "overstate-minimum tick gap 30s"},
	{steps: "no-changes overstate-minimum tick flatten 5s"},
	{steps: "no-changes overstate-minimum tick gap 30s"},
}

var minimumSteps = map[string]func(*Venue){
	"raise-minimum":     func(v *Venue) { v.Inject[RaisedMinimum](core.Action{Qty: fixed.One / 10}) },
	"overstate-minimum": func(v *Venue) { v.Inject[OverstatedMinimum](core.Action{}) },
	"gap":               func(v *Venue) { v.Move(9000) },
	"recover":           func(v *Venue) { v.Move(9600) },
	"kept": func(v *Venue) {
		v.within(0, "the first stop, and no later order", func() bool {
			b := v.Books()
			return v.Protected() && b.Stops == 1 && len(b.Orders) == 2
		})
	},
	"explained": func(v *Venue) {
		if got := v.LastTick().Denied; got != reason.PositionTooSmall {
			v.T.Fatalf("want the last tick to report PositionTooSmall, got %q", got)
		}
	},
}

func runMinimums(t *testing.T, open func(*testing.T) *Venue) {
	for _, c := range minimumCases {
		t.Run(c.steps, func(t *testing.T) {
			t.Parallel()
			v := open(t)
			v.Spec += stopSpec + "tick: {interval: 10m}\n"
			v.Strategy = &scalesOut{}
			v.Owner.Deposit(-fixed.One)
			v.protect()
			v.Idle(time.Second)
			v.play(c.steps)
			v.checkHand(handResult{Position: "0", Others: "0"}, true)
			if got := v.State().Remainder; (got > 0) != c.dust {
				t.Errorf("want dust %t, got a remainder of %s", c.dust, got)
			}
			v.CheckReplay()
		})
	}
}
