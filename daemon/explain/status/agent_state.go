package status

import (
	"cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// StateStopped is the state of an agent whose daemon has ended. A resource never has it, because the
// operator knows whether the daemon will return (Pending) or not (Suspended).
const StateStopped v1alpha1.State = "Stopped"

// StateOf returns an agent's state for taud status, the dashboard and MCP. That is the state of its
// report, if the report is current. r is nil if the daemon has not reported.
func StateOf(r *v1alpha1.Report, n NotReady) v1alpha1.State {
	r = cmp.Or(r, &v1alpha1.Report{})
	switch {
	case r.Phase == v1alpha1.PhaseHalted:
	case r.Phase == v1alpha1.PhaseStopped, n.Code == Stopped:
		return StateStopped
	case n.Code == Starting, n.Code == NoLease:
		return v1alpha1.StatePending
	case r.Phase == "", n.Code != "":
		return v1alpha1.StateUnknown
	}
	return r.State()
}

// Topic is what a HealthVerdict is about. No screen shows its name.
type Topic int

// The topics. TopicOf has their meaning and their precedence.
const (
	TopicNotReady Topic = iota
	TopicHalted
	TopicStopped
	TopicStarting
	TopicOrderUnknown
	TopicUnguarded
	TopicTransaction
	TopicSelling
	TopicNotBuying
	TopicBuyRequested
	TopicStrategyDown
	TopicTrading
)

// TopicOf returns the most important thing to tell of an agent. Its arguments are those of StateOf.
func TopicOf(r *v1alpha1.Report, n NotReady) Topic {
	switch state := StateOf(r, n); {
	case state == v1alpha1.StateHalted:
		return TopicHalted
	case state == StateStopped:
		return TopicStopped
	case n.Code == Starting:
		return TopicStarting
	case state == v1alpha1.StateUnknown, n.Code != "":
		return TopicNotReady
	case r.Blocked().Code == v1alpha1.ReasonAnotherAccount, Reorganized(r): // before their symptoms
		return TopicNotBuying
	case r.UnresolvedOrder != nil && r.UnresolvedOrder.LastError != "":
		return TopicOrderUnknown
	case r.Position.Missing != "":
		return TopicUnguarded
	case r.UnresolvedOrder.Progresses() && !r.Quarantine.Active:
		return TopicTransaction
	case r.Position.ExitPending: // before the block that may have caused it
		return TopicSelling
	case r.Blocked().Code != "":
		return TopicNotBuying
	case r.BuyRequest != nil:
		return TopicBuyRequested
	case r.NoSignals() != nil:
		return TopicStrategyDown
	case !r.Ticked(), r.StrategyStarting:
		return TopicStarting
	}
	return TopicTrading
}

// NotReady is why a daemon is not ready. The zero value means that it is.
type NotReady struct {
	Code NotReadyCode `json:"code"`
	// Detail is for people. It may quote an exchange.
	Detail string `json:"detail,omitempty"`
}

// NotReadyCode classifies a NotReady.
type NotReadyCode string

// The codes of NotReady.
const (
	Starting NotReadyCode = "Starting"
	Halted   NotReadyCode = "Halted"
	Stopped  NotReadyCode = "Stopped"
	NoLease  NotReadyCode = "NoLease"
	Hung     NotReadyCode = "Hung"
	// NoStatus means that the daemon did not respond, or that the agent could not be started.
	NoStatus NotReadyCode = "NoStatus"
)

// String returns the text of /readyz, which is "" for the zero value.
func (n NotReady) String() string {
	switch {
	case n.Code == Starting && n.Detail == "":
		return "starting"
	case n.Code == Starting:
		return "starting: " + n.Detail
	case n.Code == Halted:
		return "halted: " + n.Detail
	}
	return cmp.Or(n.Detail, string(n.Code))
}
