package report

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/records"
)

// This file keeps Report.LastQuarantine. The operator can't derive it from Report.Quarantine, because a
// quarantine may begin and end between two reports that it sees.

// maxUnreportedTicks bounds what a start reads of the ledger, because the position waits for its first
// tick. A daemon reports every few seconds, so only a Lease from a backup lacks more ticks.
const maxUnreportedTicks = 2000

// noteLastQuarantine updates r.lastQuarantine with the next tick. Reports share the value, so a change
// replaces it.
func (r *Reporter) noteLastQuarantine(boot *core.Boot, t *core.Tick) {
	q := &t.Quarantine
	last := r.lastQuarantine
	now := metav1.Unix(t.Obs.MS/1000, 0)
	switch {
	case q.Active && (last == nil || last.Incident != q.Incident):
		next := &v1alpha1.LastQuarantine{Incident: q.Incident, Reason: string(q.Reason), Tick: int64(q.Since)}
		next.Cause = clipped(explain.UnitsAt(boot).WhyQuarantined(t))
		if t.Tick == q.Since {
			next.Began = now
		} else if last != nil && last.Tick == next.Tick { // A further fault has given it a new incident.
			next.Began = last.Began
		}
		r.lastQuarantine = next
	case !q.Active && last != nil && last.Ended.IsZero():
		r.lastQuarantine = new(*last)
		r.lastQuarantine.Ended = now
	}
}

// RecallLastQuarantine continues the last quarantine in the report of an earlier daemon, which may be
// empty. It reads the ticks that this report lacks from the ledger in dir, as after a crash. recovered is
// the state at the ledger's end. If those ticks can't be read, the last quarantine is unknown.
func (r *Reporter) RecallLastQuarantine(
	ctx context.Context, dir string, earlier *v1alpha1.Report, recovered *core.State,
) {
	var err error
	reported := uint64(earlier.Tick)
	sameLedger := earlier.Ledger != nil && earlier.Ledger.Origin == r.ledger.Origin()
	if sameLedger && reported <= recovered.Tick && recovered.Tick-reported <= maxUnreportedTicks {
		r.lastQuarantine = earlier.LastQuarantine
		err = r.readQuarantines(ctx, dir, reported+1, recovered.Tick)
	}
	q := &recovered.Quarantine
	if last := r.lastQuarantine; err == nil && q.Active && (last == nil || last.Began.IsZero()) {
		r.lastQuarantine = nil
		err = r.readQuarantines(ctx, dir, q.Since, q.Since)
	}
	if err != nil {
		r.lastQuarantine = nil
		r.log.Error(err, "the last quarantine can't be read from the ledger")
	}
}

// readQuarantines gives noteLastQuarantine the recorded ticks from first to last.
func (r *Reporter) readQuarantines(ctx context.Context, dir string, first, last uint64) error {
	if first > last {
		return nil
	}
	return records.Read(ctx, dir, records.Start{Tick: first}, func(rec *records.Record) error {
		number := records.TickNumber(rec.Body)
		switch {
		case number > last:
			return records.Stop
		case rec.Kind != ledger.KindTick || number < first || rec.Boot() == nil:
			return nil
		}
		t, err := rec.Glance()
		if err == nil {
			r.noteLastQuarantine(rec.Boot(), t)
		}
		return err
	})
}
