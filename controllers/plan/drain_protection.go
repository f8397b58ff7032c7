package plan

import (
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// This file decides which agents delay node drains and new daemon versions. Only a sole guard does,
// using a PodDisruptionBudget for drains. No position is sold for a drain or an upgrade, so the
// operator need not detect drains. A daemon that has long been unable to sell gets no budget, because the
// drain would wait for a sale that may need another node.

// SoleGuard returns why the daemon may be all that guards a Live position, or "". A position that is
// unknown counts as held, and an exchange stop counts only while a current report shows it placed.
// An unconfirmed stop counts, because a drain may be the cure for a node that can't reach the exchange.
// A daemon that is known not to tick guards nothing.
func (o *Observed) SoleGuard() string {
	r := o.ReportState.Current()
	stopped := o.Pod == nil && o.LiveReplicas() == 0
	down := stopped || failsToRun(o.Pod) || o.podStaysDown() || r != nil && r.Phase == v1alpha1.PhaseHalted
	switch {
	case o.mode() != v1alpha1.ModeLive || down:
		return ""
	case r != nil && (holdsNothing(r) || r.ExchangeStop.Placed() && !r.OpenIntent):
		return ""
	case o.ReportState.Verdict == ReportOldPod && o.provesFlat(o.ReportState.Last):
		return ""
	}
	return o.MayHold()
}

// BudgetRejection is what the operator remembers of a PodDisruptionBudget that the API server rejects.
type BudgetRejection struct {
	// Cause is the API server's message, or "" while no budget is rejected.
	Cause string
	// Tried is when the budget was last rejected.
	Tried time.Time
	// Lasts is true once a retry was rejected too. Most agents want a budget for a few seconds at each restart,
	// which is worth no warning.
	Lasts bool
	// Warned is true if a lasting rejection has had its Event, and no budget has been accepted since.
	Warned bool
}

// Warning returns the message for a rejection that lasts, and otherwise "".
func (b BudgetRejection) Warning() string {
	if !b.Lasts {
		return ""
	}
	return "a node drain can interrupt this agent while only its daemon guards a position, because the API " +
		"server rejects its PodDisruptionBudget (" + b.Cause + ")"
}

// DaemonReady reports whether the daemon's own container is ready. Its pod may still not be, because
// of an injected sidecar. On a dead node, the container's status is out of date.
func (o *Observed) DaemonReady() bool { return Container(o.Pod).Ready && !o.Stranded(o.Pod) }
