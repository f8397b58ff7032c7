package agent

import (
	"fmt"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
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

func (s *settings) units() explain.Units { return explain.UnitsOf(s.config.Venue.Symbol()) }

// describe returns Edit.Clauses.
func (s *settings) describe(head *replay.Replayer) (clauses []string) {
	state := &head.State
	edited := state.Config != "sha256:"+s.config.Digest || len(s.waiting) > 0 || s.specsLost != nil
	if head.Boot == nil || !edited {
		return nil
	}
	if state.Position.Qty > 0 {
		clauses = append(clauses, s.describeStop(&head.Boot.Params, *state))
	}
	if state.Protected() && s.config.Params.StopStepBps == 0 {
		clauses = append(clauses, "the stop order at the exchange is cancelled")
	}
	if state.KeepsHigherStop(&s.config.Params) {
		clauses = append(clauses, "the exchange accepts no stop that low, so its order still sells at "+
			s.units().Price(state.Stop().Trigger.String()))
	}
	if state.SuspendsSilentTicks(&s.config.Params) {
		clauses = append(clauses, "until the edited strategy has sent a signal, strategy.silentTicks sells nothing")
	}
	if len(s.waiting) > 0 {
		clauses = append(clauses, "after this trade, the agent switches to "+strings.Join(s.waiting, " and "))
	}
	if slices.Contains(s.waiting, builtInSignal) {
		clauses = append(clauses, "until then no strategy runs, so only your stops and limits sell, unless you flatten")
	}
	return clauses
}

// describeStop compares the position's stop price under the earlier and the active settings.
func (s *settings) describeStop(was *core.Params, state core.State) string {
	price := func(v fixed.Value) string { return s.units().Price(v.String()) }
	before := state.StopPrice(was)
	if was.Risk.Stops.TrailingBps == 0 { // A new trailing stop starts from the current price.
		state.Position.High = max(state.Position.High, state.LastPrice)
	}
	switch after := state.StopPrice(&s.config.Params); {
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
