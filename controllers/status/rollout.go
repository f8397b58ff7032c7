package status

import (
	"fmt"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// This file computes status.rollout, and tells the user what holds while edited limits wait.

// rollout returns the record for the next reconcile.
func rollout(v view, state v1alpha1.State) v1alpha1.RolloutStatus {
	trial := &v.p.Trial
	if trial.Digest == "" {
		trial = v.o.StoredTrial()
	}
	return v1alpha1.RolloutStatus{Trial: trial.TrialStatus, LimitsHeld: limitsHeld(v, state)}
}

// limitsHeld reports whether edited limits wait for longer than a trial or a proof takes.
func limitsHeld(v view, state v1alpha1.State) bool {
	_, _, changing := changingMode(v)
	return (state == v1alpha1.StateStalled || changing && plan.ShowsPosition(v.o.TauDaemon)) && v.o.LimitsHeld(v.p)
}

// oldLimits returns the sentences that continue a message about a held edit, or "" if that edit changes no
// limit.
func oldLimits(v view) string {
	if !v.o.LimitsHeld(v.p) {
		return ""
	}
	td := v.o.TauDaemon
	text := ". The old limits and rules are still in force, " +
		"and nothing is bought until the new ones are"
	if position := v.o.Position(td.Status.Position); plan.LastHeld(position) != "" {
		if position.StopPrice != "" {
			text += ". The stop price in force is " + rounded(position.StopPrice)
		}
		text += fmt.Sprintf(". To sell now, run kubectl tau flatten %s -n %s", td.Name, td.Namespace)
	}
	return text
}
