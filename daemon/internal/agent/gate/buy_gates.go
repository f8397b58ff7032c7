package gate

import (
	"context"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/preflight"
)

// Inputs are the callbacks through which the gates query the daemon. Each may be nil, and only
// Siblings and Resource may block.
type Inputs struct {
	// Fault returns what is wrong with the configuration or its files, or nil.
	Fault func() error
	// Unproven reports whether the specs still lack a proof that buys require.
	Unproven func() bool
	// Waiting names the edits that wait for the position to close, or is empty.
	Waiting string
	// Siblings is for the preflight.
	Siblings preflight.Siblings
	// Resource reads the agent's resource from the API server.
	Resource func(context.Context) (*lease.Resource, error)
}

// Add appends the gates to deps, in order of priority. Call it after all other fields are set. It
// returns the preflight gate, so that the caller can report its result.
func Add(deps *loop.Deps, in Inputs) *Preflight {
	checks := newPreflight(deps, in.Siblings)
	deps.Gates = append(deps.Gates, loop.GateFunc(in.faultBlock), loop.GateFunc(in.proofBlock), checks)
	deps.Gates = append(deps.Gates, loop.GateFunc(func() core.Block { return maintenanceBlock(checks.venue) }))
	if deps.Archive != nil {
		deps.Gates = append(deps.Gates, archiveGate{deps.Archive})
	}
	if in.Resource != nil {
		changes := &pendingChanges{deps: deps, read: in.Resource}
		deps.ConfirmBuy = changes.confirmBuy
		deps.Gates = append(deps.Gates, changes)
	}
	if in.Waiting != "" {
		block := core.Block{Code: reason.EditWaits, Detail: in.Waiting}
		deps.Gates = append(deps.Gates, loop.GateFunc(func() core.Block { return block }))
	}
	return checks
}

func (in Inputs) faultBlock() core.Block {
	if in.Fault == nil {
		return core.Block{}
	}
	if err := in.Fault(); err != nil {
		return core.Block{Code: reason.ReduceOnly, Detail: err.Error()}
	}
	return core.Block{}
}

func (in Inputs) proofBlock() core.Block {
	if in.Unproven != nil && in.Unproven() {
		return core.Block{Code: reason.SpecsNotProven}
	}
	return core.Block{}
}

// maintenanceBlock forbids buys shortly before announced maintenance, in which neither the daemon nor
// its exchange stop could sell. v may be nil.
func maintenanceBlock(v venue.Venue) core.Block {
	prober, ok := v.(venue.Prober)
	if !ok {
		return core.Block{}
	}
	if window := prober.Access().Maintenance; window.Near {
		return core.Block{Code: reason.VenueMaintenance, Detail: window.String()}
	}
	return core.Block{}
}

// archiveGate forbids buys while their intents could not be archived.
type archiveGate struct{ archive loop.Archive }

// Block implements loop.Gate.
func (g archiveGate) Block() core.Block {
	if err := g.archive.Err(); err != nil {
		return core.Block{Code: reason.NotArchived, Detail: "the ledger is not being archived: " + err.Error()}
	}
	return core.Block{}
}
