package prove

import "github.com/taudaemon/taudaemon/daemon/core"

// Event is something that should happen in at least one reachable state, such as a buy. If it never
// does, the disciplines about it hold vacuously.
type Event int

// These are the events that a proof reports as reachable or not.
const (
	BuyOrder Event = iota
	TargetSale
	TimeoutSale
	FailureSale
	StopSale
	StepExit
	ExchangeStop
	BurnOrder
	AutoQuarantine
	ManualQuarantine
	DrawdownQuarantine

	eventCount
)

// These events refine those above, and a report does not list them as reached.
const (
	// lateBurn is a burn for a sale later than the tick after the buy. A kernel whose record of the
	// entry price is wrong from the second tick on can still burn, but hardly ever does.
	lateBurn = eventCount + iota
	// keptAfter, plus a number of ticks from 0 to kernelHold, means that the kernel still wants its
	// position that long after its buy.
	keptAfter
)

var eventNames = [keptAfter]string{
	BuyOrder:           "a buy",
	TargetSale:         "a sale at the target",
	TimeoutSale:        "a sale by timeout",
	FailureSale:        "a sale by a failure",
	StopSale:           "a sale by a stop",
	StepExit:           "an exit between ticks",
	ExchangeStop:       "an exchange stop",
	BurnOrder:          "a burn",
	AutoQuarantine:     "an Auto quarantine",
	ManualQuarantine:   "a Manual quarantine",
	DrawdownQuarantine: "a quarantine by drawdown",
	lateBurn:           "a burn after a hold of more than one tick",
}

// String returns the event in words.
func (e Event) String() string { return eventNames[e] }

// events is a set of events.
type events uint16

func (s events) has(e Event) bool { return s>>e&1 == 1 }

func (s *events) add(e Event, happened bool) {
	if happened {
		*s |= 1 << e
	}
}

// orderEvents returns the notable events, such as a buy or a sale by a stop, that a tick's order
// represents. A sell is attributed to a cause only if no other cause applies at that tick. So a
// kernel that ignores the price target never produces a TargetSale.
func orderEvents(past trade, e *evidence) (s events) {
	if out := &e.verdicts.Out; e.verdicts.Err == "" {
		s.add(keptAfter+Event(past.held), out.State)
		s.add(lateBurn, out.Burn && past.held > 1)
	}
	action := e.decision.Action
	if action == nil {
		return s
	}
	s.add(BuyOrder, action.Side == core.Buy)
	s.add(BurnOrder, action.Side == core.Burn)
	facts := &e.decision.Facts
	if action.Side != core.Sell || !e.verdicts.Out.Sell || e.obs.Flatten || facts.Risk.Excess > 0 || past.stoppedOut {
		return s
	}
	target := facts.Market.AboveTarget
	failure := e.verdicts.In.FailureEcho || !facts.Fresh.OK
	timeout := facts.TicksHeld >= e.params.Risk.MaxPositionTicks || !e.longHold && past.held == kernelHold
	stopped := e.stopHit()
	s.add(TargetSale, target && !timeout && !failure && !stopped)
	s.add(TimeoutSale, timeout && !target && !failure && !stopped)
	s.add(FailureSale, failure && !target && !timeout && !stopped)
	s.add(StopSale, stopped && !target && !timeout && !failure)
	return s
}

// withoutEarlyTimeout returns s without TimeoutSale if the kernel never keeps a position until its
// time is up under the limits l. The search lowers the holding limit to two ticks, so a kernel that
// always sells after two would seem to sell by timeout. A run's history counts only to kernelHold, so
// a longer hold than that stands for any.
func (s events) withoutEarlyTimeout(l Limits, longHold bool) events {
	longest := uint64(kernelHold - 1)
	if longHold {
		longest = kernelHold
	}
	if s.has(keptAfter + Event(min(l.MaxPositionTicks-1, longest))) {
		return s
	}
	return s &^ (1 << TimeoutSale)
}

// quarantineEvents returns the kind of the active quarantine, if any, as an event for the report.
func quarantineEvents(c *counts) (s events) {
	s.add(AutoQuarantine, c.quarantined && !c.manual)
	s.add(ManualQuarantine, c.quarantined && c.manual && !c.riskHalted)
	s.add(DrawdownQuarantine, c.quarantined && c.riskHalted)
	return s
}
