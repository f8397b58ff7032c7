package report

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/loop"
	"github.com/taudaemon/taudaemon/daemon/sys/logging"
)

// Warnings returns the faults of a tick that are no anomalies: core's warnings, and OracleStale if it
// only blocks buys.
func Warnings(e *loop.TickEvent) []core.Anomaly {
	f := &e.Decision.Facts
	fresh := f.Fresh
	if fresh.OK || hasCode(e.Decision.Anomalies, core.OracleStale) {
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
func (r *Reporter) noteWarnings(e *loop.TickEvent, warnings []core.Anomaly, sources []Source) {
	tick := e.State.Tick
	for i := range warnings {
		if w := &warnings[i]; !hasCode(r.last.warnings, w.Code) {
			detail := []string{explain.UnitsAt(e.Boot).Anomaly(w)}
			if w.Code == core.OracleStale {
				detail = append(detail, staleSources(sources)...)
			}
			logging.Warn(r.log, "warning", "code", string(w.Code), "tick", tick, "detail", sentences(detail...))
		}
	}
	for _, w := range r.last.warnings {
		if !hasCode(warnings, w.Code) && !hasCode(e.Decision.Anomalies, w.Code) {
			r.log.Info("warning ended", "code", string(w.Code), "tick", tick,
				"detail", sentences(explain.WithDetail("an earlier warning is over", explain.Meaning(w.Code))))
		}
	}
}

// staleSources returns a clause for each source whose price is not used.
func staleSources(sources []Source) (clauses []string) {
	for i := range sources {
		if s := &sources[i]; !s.OK {
			why := explain.SourceError(s.Why)
			clauses = append(clauses, explain.WithDetail("the source "+s.Name+" is not used", why))
		}
	}
	return clauses
}
