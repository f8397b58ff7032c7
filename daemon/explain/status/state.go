package status

import (
	"cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

// State is a code for what an agent does now.
type State string

// The states. StateOf has their meaning and their precedence.
const (
	StateHalted       State = "Halted"
	StateStopped      State = "Stopped"
	StateStarting     State = "Starting"
	StateNotReady     State = "NotReady"
	StateOrderUnknown State = "OrderUnknown"
	StateUnguarded    State = "Unguarded"
	StateSelling      State = "Selling"
	StateQuarantined  State = "Quarantined"
	StatePaused       State = "Paused"
	StateNotBuying    State = "NotBuying"
	StateBuyRequested State = "BuyRequested"
	StateStrategyDown State = "StrategyDown"
	StateRunning      State = "Running"
)

var labels = map[State]string{
	StateNotReady:     "Not ready",
	StateOrderUnknown: "Order unknown",
	StateNotBuying:    "Not buying",
	StateBuyRequested: "Buy requested",
	StateStrategyDown: "Strategy down",
}

// Label returns the state in words, such as "Not buying".
func (s State) Label() string { return cmp.Or(labels[s], string(s)) }

// StateOf decides an agent's state for taud status, kubectl tau status, the dashboard and MCP. r is
// nil if the daemon has not reported.
func StateOf(r *v1alpha1.Report, n NotReady) State {
	var phase v1alpha1.Phase
	if r != nil {
		phase = r.Phase
	}
	switch {
	case phase == v1alpha1.PhaseHalted:
		return StateHalted
	case phase == v1alpha1.PhaseStopped, n.Code == Stopped:
		return StateStopped
	case n.Code == Starting:
		return StateStarting
	case phase != v1alpha1.PhaseRunning, n.Code != "":
		return StateNotReady
	case r.UnresolvedOrder != nil && r.UnresolvedOrder.LastError != "":
		return StateOrderUnknown
	case r.Position.Missing != "":
		return StateUnguarded
	case r.Position.ExitPending: // before the block that may have caused it
		return StateSelling
	case r.Blocked().Code == string(reason.Quarantined):
		return StateQuarantined
	case r.Blocked().Kind == v1alpha1.BlockPause:
		return StatePaused
	case r.Blocked().Code != "":
		return StateNotBuying
	case r.BuyRequest != nil:
		return StateBuyRequested
	case r.StrategyOutage != nil:
		return StateStrategyDown
	case !r.Ticked(), r.StrategyStarting:
		return StateStarting
	}
	return StateRunning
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
