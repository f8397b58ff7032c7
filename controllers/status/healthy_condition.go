package status

import (
	"cmp"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// healthy returns the condition Healthy. The last tick may be a day old, so the problems count too.
func healthy(v view) metav1.Condition {
	return reported(v, v1alpha1.ConditionHealthy, func(r *v1alpha1.Report) (bool, string, string) {
		for _, rule := range healthRules {
			if reason, message, is := rule(v); is {
				return false, reason, message
			}
		}
		text := "the daemon found no fault, and has fresh prices from " + cmp.Or(r.Sources.Fresh, "enough sources")
		if r.Sources.Faults != "" {
			return true, v1alpha1.ReasonSourceExcluded, text + ", but " + r.Sources.Faults
		}
		return true, plan.ReasonAsReported, text
	})
}

// healthRules lists why a daemon that ticks may be unhealthy, by priority. A tick's warning comes
// last, because it is often a symptom: with a wrong API key, the exchange seems unreachable.
var healthRules = []rule{endangered, awaitsRelease, tickAnomaly, strategyDown, lastingProblem, unhealthyTick}

// endangered: a lasting problem may keep the position from being sold.
func endangered(v view) (string, string, bool) {
	return firstProblem(v, func(t *plan.Tracked) bool { return t.Lasts && t.Endangers })
}

func lastingProblem(v view) (string, string, bool) {
	return firstProblem(v, func(t *plan.Tracked) bool { return t.Lasts })
}

// awaitsRelease: the fault is over, but only the user can end its quarantine.
func awaitsRelease(v view) (string, string, bool) {
	r := v.o.ReportState.Current()
	if r.Anomaly != nil || !r.Quarantine.Active || r.Quarantine.Release != v1alpha1.ReleaseManual {
		return "", "", false
	}
	return v1alpha1.ReasonManualReleaseRequired, quarantineMessage(v.o.TauDaemon, r), true
}

// tickAnomaly: the last tick had an anomaly that is more than a warning.
func tickAnomaly(v view) (string, string, bool) {
	if a := v.o.ReportState.Current().Anomaly; a == nil || a.Warning {
		return "", "", false
	}
	return unhealthyTick(v)
}

func unhealthyTick(v view) (string, string, bool) {
	switch r := v.o.ReportState.Current(); {
	case r.Healthy:
		return "", "", false
	case r.Anomaly != nil:
		return asReason(v1alpha1.FaultReason(r.Anomaly.Code), plan.ReasonAsReported), r.Anomaly.Detail, true
	}
	return plan.ReasonAsReported,
		"the last tick had a fault. See kubectl tau why " + v.o.TauDaemon.Name, true
}
