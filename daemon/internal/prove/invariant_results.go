package prove

import (
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
)

// Invariant is the result for one invariant of spec 04, bundled or added by the spec's author.
type Invariant struct {
	Name   string          `json:"name"`
	Result InvariantResult `json:"result"`
}

// InvariantResult is what a proof shows about an invariant.
type InvariantResult string

const (
	// InvariantProven means that the invariant holds in every reachable state.
	InvariantProven InvariantResult = "proven"
	// InvariantVacuous means that the invariant holds, but the specs never buy.
	InvariantVacuous InvariantResult = "vacuous"
	// InvariantRefuted means that the invariant fails in the counterexample to [Agreement].
	InvariantRefuted InvariantResult = "refuted"
	// InvariantOpen means that the invariant holds in that counterexample, but may fail in another.
	InvariantOpen InvariantResult = "open"
)

// invariants derives the result for each invariant from the verdict on Agreement, which includes that
// spec 04 finds nothing. It returns nil without that verdict.
func (x *explorer) invariants(agreement *Verdict) (all []Invariant) {
	if agreement == nil {
		return nil
	}
	for _, name := range x.automata.monitors[contract.InvariantMonitor].Invariants() {
		all = append(all, Invariant{Name: name, Result: invariantResult(name, agreement)})
	}
	return all
}

func invariantResult(name string, agreement *Verdict) InvariantResult {
	switch trace := agreement.Trace; {
	case agreement.Vacuous:
		return InvariantVacuous
	case agreement.Proven:
		return InvariantProven
	case trace != nil && slices.Contains(trace.Steps[len(trace.Steps)-1].FailedInvariants, name):
		return InvariantRefuted
	}
	return InvariantOpen
}

// failedInvariants returns the names of the invariants that fail at a tick.
func failedInvariants(v *core.Verdicts) []string {
	names := contract.Violations(v.Monitors[contract.InvariantMonitor], v.FailedInvariants)
	if v.Err != "" || names == "" {
		return nil
	}
	return strings.Split(names, ",")
}
