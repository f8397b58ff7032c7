package status

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/witness"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
)

// This file holds the rules for what follows from the daemon's report.

// reported returns a condition that only a running daemon can determine. It is Unknown without a
// current report of a tick.
func reported(v view, kind string, of func(*v1alpha1.Report) (holds bool, reason, message string)) metav1.Condition {
	c := metav1.Condition{Type: kind, Status: metav1.ConditionUnknown}
	var violated bool
	for _, rule := range []rule{suspended, podMissing, reportUnusable, noReport, halted, stopped, noTick} {
		c.Reason, c.Message, violated = rule(v)
		if violated {
			return c
		}
	}
	holds, reason, message := of(v.o.ReportState.Current())
	c.Status = metav1.ConditionFalse
	c.Reason = reason
	c.Message = message
	if holds {
		c.Status = metav1.ConditionTrue
	}
	return c
}

// noResponseYet: the strategy has yet to answer the daemon's first request.
func noResponseYet(v view) (string, string, bool) {
	r := v.o.ReportState.Current()
	if r == nil || !r.StrategyStarting {
		return "", "", false
	}
	message := "the daemon is running, and waits for its strategy's first response"
	if r.StrategyWarning != "" {
		message += "; " + r.StrategyWarning
	}
	return v1alpha1.ReasonWaitingForStrategy, message, true
}

// engineStarting: the Tau binary has neither worked nor failed since the daemon started.
func engineStarting(v view) (string, string, bool) {
	r := v.o.ReportState.Current()
	return v1alpha1.ReasonEngineStarting, "the daemon is running, and waits for its Tau binary to start",
		r != nil && r.HasBlock(v1alpha1.ReasonEngineStarting)
}

// reportUnusable: the report is stale or cannot be decoded.
func reportUnusable(v view) (string, string, bool) {
	switch v.o.ReportState.Verdict {
	case plan.ReportStale:
		if v.o.LostToken() {
			return v1alpha1.ReasonStaleReport, "the agent's state is unknown, because its ServiceAccount was " +
				"recreated and its pod has lost access to the Kubernetes API. The operator replaces the pod " +
				"automatically, once it is sure that the old daemon has stopped trading", true
		}
		return v1alpha1.ReasonStaleReport, v.o.ReportState.Detail, true
	case plan.ReportUndecodable:
		return v1alpha1.ReasonUndecodableReport, v.o.ReportState.Detail, true
	}
	return "", "", false
}

// noReport: the pod has not reported yet, usually because it waits for the Lease.
func noReport(v view) (string, string, bool) {
	if end := v.o.LeaseWaitEnds(); !end.IsZero() {
		return plan.ReasonWaitingForLease, fmt.Sprintf("the daemon waits to start until about %s, because "+
			"an earlier daemon may still be trading on the account", end.UTC().Format(time.RFC3339)), true
	}
	return v1alpha1.ReasonNoReport, v.o.ReportState.Detail, v.o.ReportState.Current() == nil
}

// noTick: the daemon has just started, and has not reported a tick.
func noTick(v view) (string, string, bool) {
	r := v.o.ReportState.Current()
	return v1alpha1.ReasonNoReport, "the daemon has started but made no decision yet", r != nil && !r.Ticked()
}

func halted(v view) (string, string, bool) {
	r := v.o.ReportState.Current()
	if r == nil || r.Phase != v1alpha1.PhaseHalted {
		return "", "", false
	}
	return v1alpha1.ReasonHalted, haltMessage(v.o, r, true), true
}

// haltCause returns the reason and the message of a halt in parentheses, or "" if it has neither.
func haltCause(r *v1alpha1.Report) string {
	if cause := strings.Trim(r.Reason+": "+r.Message, ": "); cause != "" {
		return " (" + cause + ")"
	}
	return ""
}

// stopped: the daemon has shut down. Unless its pod is terminating, the daemon starts again there.
func stopped(v view) (string, string, bool) {
	switch r := v.o.ReportState.Current(); {
	case r == nil || r.Phase != v1alpha1.PhaseStopped:
		return "", "", false
	case v.o.Pod.DeletionTimestamp != nil:
		return plan.ReasonStopped, "the daemon has shut down cleanly, because its pod is being deleted", true
	case r.Reason == string(reason.EditWaits):
		return plan.ReasonStopped, "the daemon restarts to apply the edit that waited for the end of its trade", true
	}
	return plan.ReasonStopped, "the daemon has shut down cleanly, and starts again in the same pod", true
}

func ledgerRejected(v view) (string, string, bool) {
	r := v.o.HeadState.Rejected
	if r == nil {
		return "", "", false
	}
	message := rejectionMessage(v.o.TauDaemon.Name, r) + detailsFollow + "see status.rejectedHead"
	if r.Reason == witness.ReasonNewOrigin {
		message += ". The annotation that accepts this ledger is " + v1alpha1.AnnotationAcceptLedger + "=" + r.Origin
	}
	return r.Reason, message, true
}

// ledgerConsistent returns the condition about the reported head. Without a current report it is
// Unknown, unless a rejection is in force.
func ledgerConsistent(v view) metav1.Condition {
	c := metav1.Condition{Type: v1alpha1.ConditionLedgerConsistent, Status: metav1.ConditionFalse}
	var violated bool
	c.Reason, c.Message, violated = ledgerRejected(v)
	if violated {
		return c
	}
	c.Status = metav1.ConditionUnknown
	for _, rule := range []rule{suspended, podMissing, reportUnusable, noReport} {
		c.Reason, c.Message, violated = rule(v)
		if violated {
			return c
		}
	}
	w := &v.o.HeadState
	switch {
	case w.Head == nil && v.o.ReportState.Current().Archive != nil:
		c.Reason = v1alpha1.ReasonNoArchivedHead
		c.Message = "the operator checks the ledger once its first records have reached the archive"
	case w.Head == nil:
		c.Reason = v1alpha1.ReasonNoReport
		c.Message = "the daemon reports no ledger"
	case w.Unproven():
		c.Reason = w.Verdict.Reason
		c.Message = "the operator waits for the daemon's proof that the ledger's newest records continue the " +
			"earlier ones. That is normal for a few seconds; if it lasts, check the daemon's log" +
			detailsFollow + w.Verdict.Message()
	default:
		c.Status = metav1.ConditionTrue
		c.Reason = plan.ReasonWitnessed
		c.Message = "the ledger has this agent's signature, and the records that the operator saw are unchanged"
	}
	return c
}

func leaseNotHeld(v view) (string, string, bool) {
	return plan.ReasonLeaseNotHeld,
		"the daemon may not trade until it holds the Lease, the lock that lets only one daemon trade",
		!v.o.ReportState.LeaseHeld
}

// noQuorum: the daemon waits for its first prices.
func noQuorum(v view) (string, string, bool) {
	if !v.o.NeverSawPrice() {
		return "", "", false
	}
	message := "too few sources have had a fresh price since the daemon started, so it can't buy"
	if faults := v.o.ReportState.Current().Sources.Faults; faults != "" {
		message += ". " + capitalized(faults)
	}
	return plan.ReasonNoQuorum, message, true
}

func quarantineMessage(td *v1alpha1.TauDaemon, r *v1alpha1.Report) string {
	return quarantineCause(r) + ". " + capitalized(quarantineEnd(td, r))
}

// quarantineCause returns the daemon's wording, or the code's meaning if the report lacks it.
func quarantineCause(r *v1alpha1.Report) string {
	for _, b := range r.Blocks {
		if b.Code == string(reason.Quarantined) && b.Message != "" {
			return b.Message
		}
	}
	if meaning := fault.Meaning(r.Quarantine.Reason); meaning != "" {
		return "the agent is quarantined (" + r.Quarantine.Reason + ": " + meaning + ")"
	}
	return "the agent is quarantined after a fault (" + cmp.Or(r.Quarantine.Reason, "no reason given") + ")"
}

// quarantineEnd says whether the fault still lasts, and what ends the quarantine.
func quarantineEnd(td *v1alpha1.TauDaemon, r *v1alpha1.Report) string {
	q := &r.Quarantine
	state := cmp.Or(q.Status(), &v1alpha1.QuarantineStatus{}).FaultState()
	release := "run kubectl tau resume " + td.Name + " --incident " + q.Incident
	next := fault.Of(v1alpha1.ReasonQuarantined).Remedy
	switch manual, over := q.Release == v1alpha1.ReleaseManual, q.FaultEndedMillis != 0; {
	case manual && over:
		next = "to release the agent, " + release
	case manual:
		next = cmp.Or(fault.Of(q.Reason).Remedy, "review the cause") + ". Then " + release
	case over:
		next = "the quarantine ends by itself after a few more ticks"
	case state == "":
		next = cmp.Or(fault.QuarantineWait(r.HasBlock), next)
	}
	if state == "" {
		return next
	}
	return state + ". " + capitalized(next)
}
