package status

import (
	"fmt"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// This file holds the states and messages of an agent that is suspended or deleted. The rules are in
// plan/suspend_delete.go.

func deleting(v view) (string, string, bool) {
	return v1alpha1.ReasonDeleting,
		"the agent is being deleted. The volume with its ledger is kept, unless this is a Paper agent whose " +
			"spec.ledger.volume.onDelete is Delete", v.p.ReleaseFinalizer
}

func suspended(v view) (string, string, bool) {
	message := "the agent is stopped " + v.o.Stop.Why
	if !desired.LostLedger(v.o.TauDaemon, v.o.Claim) {
		message += ". The volume with its ledger is kept"
	}
	return v1alpha1.ReasonSuspended, message, v.o.Stop.Why != "" && v.p.Replicas == 0
}

// stoppedHolder: a Live agent is stopped, and no daemon has confirmed that it is flat.
func stoppedHolder(v view) (string, string, bool) {
	if v.p.Holds == "" || v.p.Replicas > 0 {
		return "", "", false
	}
	return v1alpha1.ReasonFlattenIncomplete, fmt.Sprintf("the agent is stopped %s, so no daemon guards its "+
		"position. For now, %s. To start the daemon again, set spec.suspend to false", v.o.Stop.Why, v.p.Holds), true
}

// guarding: a suspension or a deletion waits, and the daemon runs until the position is sold.
func guarding(v view) (string, string, bool) {
	if v.p.Holds == "" || v.p.Replicas == 0 {
		return "", "", false
	}
	waits := "the suspension waits, because " + v.p.Holds
	if v.deletionWaits() {
		waits = "the deletion waits, because " + v.p.Holds
	}
	name := v.o.TauDaemon.Name
	keep := fmt.Sprintf("To keep the coins without a stop-loss, run kubectl tau flatten %s --keep-coins", name)
	if v.o.Stop.Flatten {
		return plan.ReasonFlattening, waits + ". The agent is selling, because spec.onStop is Flatten. " + keep, true
	}
	return plan.ReasonHoldsPosition, fmt.Sprintf("%s. The agent buys nothing, and guards its position until it is "+
		"sold. To sell now, run kubectl tau flatten %s. %s", waits, name, keep), true
}

func deletedHolder(v view) (string, string, bool) {
	reason, message, is := guarding(v)
	return reason, message, is && v.deletionWaits()
}

func flattening(v view) (string, string, bool) {
	reason, message, is := guarding(v)
	return reason, message, is && v.o.Stop.Flatten
}

// deletionWaits reports whether the agent was deleted, and is kept for its position.
func (v view) deletionWaits() bool {
	return !v.o.TauDaemon.DeletionTimestamp.IsZero() && !v.p.ReleaseFinalizer
}
