package prove

import "github.com/taudaemon/taudaemon/daemon/core"

// Event is something that a proof should be able to reach. If it is never reached, the disciplines
// about it hold trivially.
type Event int

// The events.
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

var eventNames = [eventCount]string{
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

// ordersOf returns the events that a tick's order shows. A sale counts for a cause only if no other
// cause was there at the same tick. So a kernel that ignores the target never has a sale at it.
func ordersOf(past trade, e *evidence) (s events) {
	action := e.decision.Action
	if action == nil {
		return 0
	}
	s.add(BuyOrder, action.Side == core.Buy)
	s.add(BurnOrder, action.Side == core.Burn)
	facts := &e.decision.Facts
	if action.Side != core.Sell || !e.verdicts.Out.Sell || e.obs.Flatten || facts.Risk.Excess > 0 || past.stoppedOut {
		return s
	}
	target, failure := facts.Market.AboveTarget, e.verdicts.In.FailureEcho || !facts.Fresh.OK
	timeout := facts.TicksHeld >= e.params.Risk.MaxPositionTicks || !e.longHold && past.held == kernelHold
	stopped := e.stopHit()
	s.add(TargetSale, target && !timeout && !failure && !stopped)
	s.add(TimeoutSale, timeout && !target && !failure && !stopped)
	s.add(FailureSale, failure && !target && !timeout && !stopped)
	s.add(StopSale, stopped && !target && !timeout && !failure)
	return s
}

// quarantinesOf returns the kind of the quarantine that is on, if one is.
func quarantinesOf(c *counts) (s events) {
	s.add(AutoQuarantine, c.quarantined && !c.manual)
	s.add(ManualQuarantine, c.quarantined && c.manual && !c.riskHalted)
	s.add(DrawdownQuarantine, c.quarantined && c.riskHalted)
	return s
}
