package plan

import (
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
)

// This file holds all the rules for stopping an agent. StopOf determines whether it must stop, and
// decideStop how. With Flatten the position is sold first, within FlattenLimit. With Keep it is
// kept. If the pod is evicted before the sale, the next pod sells.
//
// With Flatten, a finalizer makes a deletion wait for the sale: see controllers/finalizer.go. If the
// user removes the finalizer, the daemon sells on its own when it sees its Lease being deleted: see
// Loop.sellIfDeleted.
//
// A Live agent whose venue account belongs to another agent is stopped too: see decideStalled. An
// agent that changes its mode or market stops until its next pod begins: see decideLedger. Nothing
// else stops an agent.

// FlattenLimit returns how long a stop waits for the position to be sold. After that the stop
// proceeds, the position is kept, and the agent is Stalled. The limit leaves time for a new daemon
// to acquire the Lease, which takes 1.1 lease durations. lease may be nil.
func FlattenLimit(td *v1alpha1.TauDaemon, lease *coordinationv1.Lease) time.Duration {
	takeover := longestLeaseDuration(td, lease) * 11 / 10
	return max(2*time.Minute, takeover+time.Minute) + desired.ConfirmationTime(td)
}

// StopOrder is a request to stop the agent, with its reason.
type StopOrder struct {
	// Why is "" if the agent should run.
	Why string
	// Flatten: the position is sold first.
	Flatten bool
}

// StopOf returns the user's request to stop the agent, or zero.
func StopOf(td *v1alpha1.TauDaemon) StopOrder {
	s := StopOrder{Flatten: td.Spec.OnStop == v1alpha1.StopFlatten}
	switch {
	case td.Spec.Suspend:
		s.Why = "while spec.suspend is true"
	case !td.DeletionTimestamp.IsZero():
		s.Why = "because the resource is being deleted"
	default:
		s.Flatten = false
	}
	return s
}

// decideStop decides whether the daemon runs. With Flatten the daemon sells its position before it
// stops.
func decideStop(o *Observed, p *Plan) {
	if o.Stop.Why == "" {
		p.Replicas = 1
		return
	}
	// If the pod is being replaced, as in a node drain, wait for the next pod to sell.
	podComes := o.LiveReplicas() > 0 && o.MayHold() != ""
	if !o.Stop.Flatten || o.Pod == nil && !podComes {
		return
	}
	// The command stays as long as the pod exists, because a stopping daemon must not buy again.
	p.Commands.Flatten = true
	if o.StatefulSet == nil || o.LiveReplicas() == 0 || confirmedFlat(o.ReportState.Current()) {
		return
	}
	limit := FlattenLimit(o.TauDaemon, o.Lease)
	switch report := o.ReportState.Current(); {
	case report != nil && report.Phase == v1alpha1.PhaseStopped && holdsNothing(report):
		// The next pod would have nothing to sell.
	case report != nil && report.Phase == v1alpha1.PhaseHalted && !report.Retrying:
		p.GaveUp = "the daemon is halted and can't sell"
	case !o.Memory.FlattenSince.IsZero() && o.Now.Sub(o.Memory.FlattenSince) >= limit:
		p.GaveUp = fmt.Sprintf("the position was not sold within %s", limit)
	default:
		p.Flattening = true
		p.Replicas = 1
	}
}

// confirmedFlat reports whether the daemon has acknowledged the Flatten or ReduceOnly command and
// is flat. A report from before the command does not count, because that daemon may be about to
// buy.
func confirmedFlat(r *v1alpha1.Report) bool {
	return r != nil && (r.Draining || r.ReduceOnly) && holdsNothing(r)
}

// holdsNothing reports whether the agent is flat, and has no order that could still execute.
func holdsNothing(r *v1alpha1.Report) bool {
	return !r.OpenIntent && !r.ExchangeStop.Open() && r.Position.Quantity == "0"
}

// ShowsPosition reports whether status shows a position that is open or unknown.
func ShowsPosition(td *v1alpha1.TauDaemon) bool {
	return td.Status.Position != nil && td.Status.Position.Quantity != "0"
}
