package agent

import (
	"fmt"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/loop/replay"
)

// Edit is what a start does to an open position. The rule is in edit_deferral.go.
type Edit struct {
	// Params are in force until the position is closed.
	Params *core.Params
	// Clauses tell the owner about the stop, and what waits. There are none without an edit, or
	// without a position.
	Clauses []string
	// SpecsLost is why the specs that opened the position can't run, so that it is sold, or nil.
	SpecsLost error
}

// Preview returns what a start with this Setup would do to the position at the head of a ledger.
func (s *Setup) Preview(head *replay.Replayer) Edit {
	active := s.settingsAfter(head)
	return Edit{Params: &active.config.Params, Clauses: active.describe(head), SpecsLost: active.specsLost}
}

func (a *settings) units() explain.Units { return explain.UnitsOf(a.config.Venue.Symbol()) }

// describe returns Edit.Clauses.
func (a *settings) describe(head *replay.Replayer) (clauses []string) {
	s := &head.State
	edited := s.Config != "sha256:"+a.config.Digest || len(a.waiting) > 0 || a.specsLost != nil
	if head.Boot == nil || !edited {
		return nil
	}
	if s.Position.Qty > 0 {
		clauses = append(clauses, a.describeStop(&head.Boot.Params, *s))
	}
	if s.Protected() && a.config.Params.StopStepBps == 0 {
		clauses = append(clauses, "the stop order at the exchange is cancelled")
	}
	if s.KeepsHigherStop(&a.config.Params) {
		clauses = append(clauses, "the exchange accepts no stop that low, so its order still sells at "+
			a.units().Price(s.Stop().Trigger.String()))
	}
	if s.SuspendsSilentTicks(&a.config.Params) {
		clauses = append(clauses, "until the edited strategy has sent a signal, strategy.silentTicks sells nothing")
	}
	if len(a.waiting) > 0 {
		clauses = append(clauses, "after this trade, the agent switches to "+strings.Join(a.waiting, " and "))
	}
	if slices.Contains(a.waiting, builtInSignal) {
		clauses = append(clauses, "until then no strategy runs, so only your stops and limits sell, unless you flatten")
	}
	return clauses
}

// describeStop compares the position's stop price under the earlier and the active settings.
func (a *settings) describeStop(was *core.Params, s core.State) string {
	price := func(v fixed.Value) string { return a.units().Price(v.String()) }
	before := s.StopPrice(was)
	if was.Risk.Stops.TrailingBps == 0 { // A new trailing stop starts from the current price.
		s.Position.High = max(s.Position.High, s.LastPrice)
	}
	switch after := s.StopPrice(&a.config.Params); {
	case after == 0:
		return "the position has no stop price"
	case before == 0 || was.Risk.MaxDrawdownBps == 0: // or the earlier limits can't be read
		return "the stop price is now " + price(after)
	case after > before:
		return fmt.Sprintf("the stop price rises from %s to %s", price(before), price(after))
	case after < before:
		return fmt.Sprintf("the stop price falls from %s to %s", price(before), price(after))
	}
	return "the stop price stays at " + price(before)
}
