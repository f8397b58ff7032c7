package report

import (
	"slices"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/loop"
	"github.com/taudaemon/taudaemon/daemon/sys/clip"
)

// This file adds to a quarantine what the agent's state does not keep: the facts of the fault that began it,
// and whether that fault still lasts.

// noteFault updates r.fault after a tick.
func (r *Reporter) noteFault(e *loop.TickEvent) {
	q := &e.State.Quarantine
	if r.fault.Incident != q.Incident {
		r.fault = v1alpha1.QuarantineReport{Incident: q.Incident}
	}
	if !q.Active {
		return
	}
	anomalies := e.Decision.Anomalies
	found := slices.IndexFunc(anomalies, func(a core.Anomaly) bool { return a.Code == q.Reason })
	if spec, _ := q.Culprit(); found >= 0 && r.fault.Cause == "" && spec == "" { // A spec's name says more.
		a := anomalies[found]
		r.fault.Detail = clipped(a.Detail)
		a.Detail = ""
		r.fault.Cause = clip.Bytes(describeAnomaly(e.Boot, e.Obs, &a, explain.SourceFaults.Unquoted), reportedText)
	}
	if !fault.Of(q.Reason).Persists {
		return
	}
	// Without a position, missing prices are no anomaly. An unknown order is one only at its first tick.
	r.fault.FaultLasts = found >= 0 || q.Reason == core.OracleStale && !e.Decision.Facts.Fresh.OK ||
		q.Reason == core.OrderAmbiguous && e.Unresolved != nil
	switch {
	case r.fault.FaultLasts || len(anomalies) > 0: // With another fault, the agent is not ready for a release.
		r.fault.FaultEndedMillis = 0
	case q.Reason == core.NoVerdict && e.EngineNeverWorked: // A Tau binary that is starting may yet fail again.
	case r.fault.FaultEndedMillis == 0:
		r.fault.FaultEndedMillis = e.Obs.MS
	}
}

// quarantineReport returns the report of q, with what is known of its fault.
func (r *Reporter) quarantineReport(q core.Quarantine) v1alpha1.QuarantineReport {
	out := quarantineReport(q)
	if known := &r.fault; q.Active && known.Incident == q.Incident {
		out.Cause = known.Cause
		out.Detail = known.Detail
		out.FaultLasts = known.FaultLasts
		out.FaultEndedMillis = known.FaultEndedMillis
	}
	return out
}
