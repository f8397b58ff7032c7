package explain

import (
	"cmp"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// Quarantined returns the clause that says that the agent is quarantined, and why.
func Quarantined(cause string) string { return WithDetail("the agent is quarantined", cause) }

// AnomalyIn returns the message of an anomaly of the tick with the observation o. If the anomaly is a lack
// of prices, the message ends with what names makes of the sources that failed or disagreed.
func (u Units) AnomalyIn(o *core.Observation, a *core.Anomaly, names func(SourceFaults) string) string {
	if a.Code == core.OracleStale {
		if faults := u.SourceFaults(u.Freshness, o.Quotes, o.MS); len(faults) > 0 {
			return u.Anomaly(a) + "; " + names(faults)
		}
	}
	return u.Anomaly(a)
}

// QuarantineFacts describes the first of a tick's anomalies that has the reason of q. facts quotes nobody,
// and detail may quote a venue or a program. Both are empty if there is no such anomaly, or if a spec has
// caused the quarantine, because the spec's name says more.
func (u Units) QuarantineFacts(q *core.Quarantine, o *core.Observation, all []core.Anomaly) (facts, detail string) {
	found := slices.IndexFunc(all, func(a core.Anomaly) bool { return a.Code == q.Reason })
	if spec, _ := q.Culprit(); found < 0 || spec != "" {
		return "", ""
	}
	a := all[found]
	a.Detail = ""
	return u.AnomalyIn(o, &a, SourceFaults.Unquoted), all[found].Detail
}

// QuarantineCauseAt returns the cause of a tick's quarantine as a clause. If that tick has found the fault,
// as the quarantine's first tick has, the clause has the fault's figures. detail may quote a venue or a program.
func (u Units) QuarantineCauseAt(t *core.Tick) (cause, detail string) {
	spec, invariants := t.Quarantine.Culprit()
	facts, detail := u.QuarantineFacts(&t.Quarantine, t.Obs, t.Anomalies)
	return cmp.Or(facts, QuarantineCause(t.Quarantine.Reason, spec, invariants)), detail
}

// WhyQuarantined is [Units.QuarantineCauseAt] in one clause.
func (u Units) WhyQuarantined(t *core.Tick) string { return WithDetail(u.QuarantineCauseAt(t)) }

// QuarantineBegins announces the quarantine that begins at a tick. It returns "" if none does.
func (u Units) QuarantineBegins(t *core.Tick) string {
	if !t.Quarantine.Active || t.Quarantine.Since != t.Tick {
		return ""
	}
	return Sentences("quarantine " + t.Quarantine.Incident + " begins, because " + u.WhyQuarantined(t))
}
