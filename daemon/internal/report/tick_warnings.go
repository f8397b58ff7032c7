package report

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
)

// Warnings returns the faults of a tick that are no anomalies: core's warnings, and OracleStale if it
// only blocks buys. A holder would not buy anyway, so it has no fault while enough sources confirm its price.
func Warnings(e *loop.TickEvent) []core.Anomaly {
	f := &e.Decision.Facts
	fresh := f.Fresh
	guarded := e.State.Position.Qty > 0 && !e.Boot.Params.IsOutage(fresh.OK, f.PriceConfirmed())
	if fresh.OK || guarded || hasCode(e.Decision.Anomalies, core.OracleStale) {
		return f.Warnings
	}
	return append(slices.Clip(f.Warnings), core.Anomaly{Code: core.OracleStale, Reason: fresh.Reason, Args: core.Args{
		Count: fresh.Quorum, Total: len(e.Obs.Quotes), Threshold: int64(e.Boot.Params.Freshness.MinQuorum),
	}})
}

func hasCode(all []core.Anomaly, code core.AnomalyCode) bool {
	return slices.ContainsFunc(all, func(a core.Anomaly) bool { return a.Code == code })
}

// IgnoredBid returns the venue's bid if it is too low to be used as the mark (below the floor), and
// otherwise 0. It is always 0 for a Uniswap pool, where the market price takes precedence.
func IgnoredBid(s loop.RunStatus) fixed.Value {
	if s.Mark.Bid >= s.Mark.Price || s.Boot.Params.Pool {
		return 0
	}
	return s.Mark.Bid
}

// noteWarnings logs the warnings that the last tick did not have, and those that have ended. A
// warning that has become an anomaly has not ended.
func (r *Reporter) noteWarnings(e *loop.TickEvent, warnings []core.Anomaly) {
	tick := e.State.Tick
	for i := range warnings {
		if w := &warnings[i]; !hasCode(r.last.warnings, w.Code) {
			logging.Warn(r.log, "warning", "code", string(w.Code), "tick", tick,
				"detail", sentences(explain.UnitsAt(e.Boot).AnomalyIn(e.Obs, w, explain.SourceFaults.String)))
		}
	}
	for _, w := range r.last.warnings {
		if !hasCode(warnings, w.Code) && !hasCode(e.Decision.Anomalies, w.Code) {
			r.log.Info("warning ended", "code", string(w.Code), "tick", tick,
				"detail", sentences(explain.WithDetail("an earlier warning is over", explain.Meaning(w.Code))))
		}
	}
}
