package report

import (
	"context"
	"strconv"
	"strings"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/records"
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
	found := r.noteCause(q, e.Boot, e.Obs, e.Decision.Anomalies)
	if !fault.Of(q.Reason).Persists {
		return
	}
	// Without a position, missing prices are no anomaly. An unknown order is one only at its first tick.
	r.fault.FaultLasts = found || q.Reason == core.OracleStale && !e.Decision.Facts.Fresh.OK ||
		q.Reason == core.OrderAmbiguous && e.Unresolved != nil
	switch {
	case q.Clean == 0: // The tick has found a fault, or could not have seen one.
		r.fault.FaultEndedMillis = 0
	case r.fault.FaultEndedMillis == 0:
		r.fault.FaultEndedMillis = e.Obs.MS
	}
}

// noteCause keeps the facts of the first anomaly that has the quarantine's reason. It reports whether one of
// these anomalies has that reason.
func (r *Reporter) noteCause(q *core.Quarantine, boot *core.Boot, obs *core.Observation, all []core.Anomaly) bool {
	if r.fault.Cause == "" {
		facts, detail := explain.UnitsAt(boot).QuarantineFacts(q, obs, all)
		r.fault.Cause = clip.Bytes(facts, reportedText)
		r.fault.Detail = clipped(detail)
	}
	return hasCode(all, q.Reason)
}

// RecallQuarantine reads the facts of a quarantine that an earlier run began from the ledger in dir, whose
// newest boot record is boot. If the tick's record is gone or can't be read, the report names only the kind of
// fault. Call it after Continue.
func (r *Reporter) RecallQuarantine(ctx context.Context, dir string, boot *core.Boot, q *core.Quarantine) {
	if !q.Active || boot == nil {
		return
	}
	if r.fault.Incident != q.Incident {
		r.fault = v1alpha1.QuarantineReport{Incident: q.Incident}
	}
	began, err := strconv.ParseUint(strings.TrimPrefix(q.Incident, "q"), 10, 64)
	if err != nil || r.fault.Cause != "" {
		return
	}
	tick, err := records.ReadTick(ctx, dir, began)
	if err != nil {
		r.log.Error(err, "the cause of the quarantine can't be read from the ledger")
	} else if tick != nil && tick.Quarantine.Incident == q.Incident {
		r.noteCause(q, boot, tick.Obs, tick.Anomalies)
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
