package status

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// view is the input from which conditions are computed.
type view struct {
	o    *plan.Observed
	p    *plan.Plan
	done Result
}

// rule checks whether a situation applies. If so, it returns a reason and a message.
type rule func(view) (reason, message string, is bool)

// states lists the situations other than running normally, by priority. The first rule that applies
// determines the state and the reason of Ready.
var states = []struct {
	is    rule
	state v1alpha1.State
}{
	{deleting, v1alpha1.StateDeleting},         // nothing else matters
	{planStalled, v1alpha1.StateStalled},       // needs manual intervention
	{applyRejected, v1alpha1.StateStalled},     // needs manual intervention
	{waiting, v1alpha1.StatePending},           // an earlier resource's children are being deleted
	{flattening, v1alpha1.StatePending},        // the daemon sells and stops
	{changingMode, v1alpha1.StatePending},      // another mode or market begins soon
	{rolling, v1alpha1.StatePending},           // the pod is being replaced
	{podStopping, v1alpha1.StatePending},       // the pod terminates
	{volumeLost, v1alpha1.StateStalled},        // the user must restore the ledger
	{flattenIncomplete, v1alpha1.StateStalled}, // stopped, but not known to be flat
	{suspended, v1alpha1.StateSuspended},       // nothing should run
	{provingFirst, v1alpha1.StatePending},      // the first pod waits for the proof of its specs
	{podMissing, v1alpha1.StatePending},        // nothing runs yet
	{ledgerRejected, v1alpha1.StateHalted},     // the reported ledger failed verification
	{reportUnusable, v1alpha1.StateUnknown},    // the daemon has stopped reporting
	{noReport, v1alpha1.StatePending},          // the daemon has not reported yet
	{halted, v1alpha1.StateHalted},             // the daemon refuses to tick
	{stopped, v1alpha1.StatePending},           // the daemon has shut down
	{leaseNotHeld, v1alpha1.StatePending},      // the daemon may not act
	{outsidePolicy, v1alpha1.StateStalled},     // the daemon sells, and buys nothing
	{restricted, v1alpha1.StateRestricted},     // the RiskPolicy forbids buys
	{quarantined, v1alpha1.StateQuarantined},   // the daemon takes on no risk
	{noQuorum, v1alpha1.StatePending},          // the daemon has no price yet
	{proving, v1alpha1.StatePending},           // the wanted specs wait for their proof
	{strategyDown, v1alpha1.StateRunning},      // the daemon guards its position, and gets no proposal
	{strategySilent, v1alpha1.StateRunning},    // the same, whatever the strategy's transport
	{notListening, v1alpha1.StateRunning},      // the daemon guards its position without its page or inbox
}

// kstatus maps a state to what kstatus, Flux and Argo CD read: the status of Ready, and the other
// condition that is True, or "".
var kstatus = map[v1alpha1.State]struct {
	ready metav1.ConditionStatus
	also  string
}{
	v1alpha1.StateRunning:     {metav1.ConditionTrue, ""},
	v1alpha1.StateRestricted:  {metav1.ConditionTrue, ""},
	v1alpha1.StateQuarantined: {metav1.ConditionTrue, ""},
	v1alpha1.StateSuspended:   {metav1.ConditionTrue, ""},
	v1alpha1.StatePending:     {metav1.ConditionFalse, v1alpha1.ConditionReconciling},
	v1alpha1.StateDeleting:    {metav1.ConditionFalse, v1alpha1.ConditionReconciling},
	v1alpha1.StateStalled:     {metav1.ConditionFalse, v1alpha1.ConditionStalled},
	v1alpha1.StateHalted:      {metav1.ConditionFalse, v1alpha1.ConditionStalled},
	v1alpha1.StateUnknown:     {metav1.ConditionUnknown, ""},
}

// conditions returns the agent's state and its current conditions.
func conditions(v view) (v1alpha1.State, []metav1.Condition) {
	state, reason, message := v1alpha1.StateRunning, v1alpha1.ReasonReady, "running as specified"
	for _, s := range states {
		if r, m, is := s.is(v); is {
			state, reason, message = s.state, r, m
			break
		}
	}
	k := kstatus[state]
	all := []metav1.Condition{{Type: v1alpha1.ConditionReady, Status: k.ready, Reason: reason, Message: message}}
	if k.also != "" {
		all = append(all, metav1.Condition{Type: k.also, Status: metav1.ConditionTrue, Reason: reason, Message: message})
	} else if reason, message, is := applyFailed(v); is {
		all = append(all, metav1.Condition{Type: v1alpha1.ConditionReconciling, Status: metav1.ConditionTrue, Reason: reason, Message: message})
	}
	return state, append(all,
		upToDate(v),
		reported(v, v1alpha1.ConditionHealthy, func(r *v1alpha1.Report) (bool, string, string) {
			switch {
			case r.Anomaly == nil && r.Quarantine.Active && r.Quarantine.Release == v1alpha1.ReleaseManual:
				return false, v1alpha1.ReasonManualReleaseRequired, quarantineMessage(v.o.TauDaemon, r.Quarantine)
			case r.Healthy && r.StrategyDown != "":
				return false, v1alpha1.ReasonStrategyDown, "the strategy " + r.StrategyDown
			case r.Healthy:
				return true, plan.ReasonAsReported, "all invariants hold, no anomaly"
			case r.Anomaly != nil:
				return false, asReason(r.Anomaly.Code, plan.ReasonAsReported), r.Anomaly.Detail
			}
			return false, plan.ReasonAsReported, "the last reported tick had an anomaly, or could not read the balances"
		}),
		reported(v, v1alpha1.ConditionQuarantined, func(r *v1alpha1.Report) (bool, string, string) {
			if r.Quarantine.Active {
				return true, asReason(r.Quarantine.Reason, v1alpha1.ReasonQuarantined), quarantineMessage(v.o.TauDaemon, r.Quarantine)
			}
			return false, plan.ReasonAsReported, "no quarantine"
		}),
		ledgerConsistent(v),
		reported(v, v1alpha1.ConditionOracleFresh, func(r *v1alpha1.Report) (bool, string, string) {
			if r.OracleFresh {
				return true, plan.ReasonAsReported, "fresh: " + orElse(r.FreshSources, "a quorum")
			}
			return false, plan.ReasonNoQuorum, "fresh: " + orElse(r.FreshSources, "none")
		}),
	)
}

// updateRules lists the reasons why the pod may not be running this generation.
var updateRules = []rule{updateHeld, frozen, proofBlocks, notApplied, replacing, progressing}

// upToDate returns the condition that shows whether the pod runs this generation with the wanted
// version of the daemon. A volume that cannot grow does not affect the pod, so the condition stays
// True, with a different reason.
func upToDate(v view) metav1.Condition {
	for _, rule := range updateRules {
		if reason, message, is := rule(v); is {
			return metav1.Condition{Type: v1alpha1.ConditionUpToDate, Status: metav1.ConditionFalse, Reason: reason, Message: message}
		}
	}
	c := metav1.Condition{Type: v1alpha1.ConditionUpToDate, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonUpToDate,
		Message: fmt.Sprintf("the pod runs generation %d", v.o.TauDaemon.Generation)}
	switch {
	case v.done.ResizeError != "":
		c.Reason, c.Message = plan.ReasonVolumeTooSmall,
			"up to date, except that the volume could not be expanded: revert spec.ledger.volume.size, or allow expansion in the "+
				"storage class: "+v.done.ResizeError
	case v.o.Pod == nil:
		c.Message = fmt.Sprintf("the next pod runs generation %d", v.o.TauDaemon.Generation)
	}
	return c
}

func updateHeld(v view) (string, string, bool) {
	if v.p.Held == nil {
		return "", "", false
	}
	return v.p.Held.Reason, v.p.Held.Message, true
}

// frozen: the spec is stalled, so the pod keeps its configuration.
func frozen(v view) (string, string, bool) {
	if v.o.Guard != "" {
		return plan.ReasonGuardOnly, string(v.o.Guard), true
	}
	if v.p.Stalled == nil || v.o.Wanted != nil && v.o.PodDigest() == v.o.Wanted.Template.Digest {
		return "", "", false
	}
	return v.p.Stalled.Reason, "the pod keeps its configuration: see the Stalled condition", true
}

// notApplied: the API server did not accept the wanted template, or something that its pod needs.
func notApplied(v view) (string, string, bool) {
	const keeps = "the pod keeps its configuration: "
	switch {
	case v.done.Err == nil || v.o.Wanted == nil || v.o.PodDigest() == v.o.Wanted.Template.Digest:
		return "", "", false
	case v.p.DeletePod != "" && v.p.Template == v.o.Wanted.Template: // the template was applied, but deleting the pod failed
		return "", "", false
	case v.done.Rejected != nil:
		return plan.ReasonApplyRejected, keeps + v.done.Rejected.Message, true
	}
	// After a transient error, the next reconcile must still know that the previous version failed.
	return plan.ReasonApplyFailed, keeps + v.done.Err.Error(), v.p.Template != v.o.Wanted.Template && !v.o.UpdateFailed()
}

// replacing: the pod was made from another template than the applied one.
func replacing(v view) (string, string, bool) {
	if v.o.Pod == nil || v.p.Template == nil || v.p.Replicas == 0 || v.o.PodDigest() == v.p.Template.Digest {
		return "", "", false
	}
	reason := v1alpha1.ReasonRolling
	if v.o.NewVersion() || plan.Progressing(v.o.UpToDateBefore()) && !v.o.Edited() {
		reason = v.o.UpdatingReason()
	}
	if v.o.UpdateFailed() && v.o.Pod.DeletionTimestamp.IsZero() {
		reason = plan.ReasonUpdateFailed // otherwise the next reconcile would wait for this pod to sell
	}
	return reason, fmt.Sprintf("pod %s is being replaced to run configuration %s with image %s", v.o.Pod.Name, v.p.Template.ConfigMap,
		v.p.Template.Image), true
}

// progressing: the agent got a new version of the daemon, and has not been healthy with it yet. If
// it was already unhealthy, any report ends this, and so does plan.LongestStart without a report.
func progressing(v view) (string, string, bool) {
	r := v.o.ReportState.Current()
	over := r != nil && r.Healthy || v.o.WasUnhealthy() && (r != nil || v.o.ProgressTimeLeft() <= 0)
	if !plan.Progressing(v.o.UpToDateBefore()) || v.p.Replicas == 0 || over {
		return "", "", false
	}
	switch {
	case r != nil && r.Phase == v1alpha1.PhaseHalted:
		return plan.ReasonUpdateFailed, "the new version of the daemon is halted: " + strings.TrimPrefix(r.Reason+": "+r.Message, ": "), true
	case r != nil && r.Anomaly != nil:
		return plan.ReasonUpdateFailed,
			fmt.Sprintf("unhealthy on the new version of the daemon: %s: %s", r.Anomaly.Code, r.Anomaly.Detail), true
	case r == nil && v.o.ProgressTimeLeft() <= 0:
		return plan.ReasonUpdateFailed, fmt.Sprintf("the new version of the daemon has not reported within %s: %s", plan.LongestStart,
			orElse(podTrouble(v.o.Pod), v.o.ReportState.Detail)), true
	}
	return v.o.UpdatingReason(), "waiting for the first healthy tick of the new version of the daemon", true
}

// reported returns a condition that only a running daemon can determine. It is Unknown without a
// current report of a tick.
func reported(v view, kind string, of func(*v1alpha1.Report) (holds bool, reason, message string)) metav1.Condition {
	c := metav1.Condition{Type: kind, Status: metav1.ConditionUnknown}
	var violated bool
	for _, rule := range []rule{suspended, podMissing, reportUnusable, noReport, halted, stopped, noTick} {
		if c.Reason, c.Message, violated = rule(v); violated {
			return c
		}
	}
	holds, reason, message := of(v.o.ReportState.Current())
	c.Status, c.Reason, c.Message = metav1.ConditionFalse, reason, message
	if holds {
		c.Status = metav1.ConditionTrue
	}
	return c
}

func deleting(v view) (string, string, bool) {
	if v.o.TauDaemon.DeletionTimestamp.IsZero() {
		return "", "", false
	}
	return v1alpha1.ReasonDeleting,
		"the resource is being deleted; its volume claim is kept, except in mode Paper with spec.ledger.volume.onDelete Delete", true
}

func planStalled(v view) (string, string, bool) {
	if v.p.Stalled == nil {
		return "", "", false
	}
	return v.p.Stalled.Reason, v.p.Stalled.Message, true
}

func applyRejected(v view) (string, string, bool) {
	if v.done.Rejected == nil {
		return "", "", false
	}
	return v.done.Rejected.Reason, v.done.Rejected.Message, true
}

func suspended(v view) (string, string, bool) {
	message := "stopped " + v.o.Stop.Why
	if !desired.LostLedger(v.o.TauDaemon, v.o.Claim) {
		message += "; the volume is kept"
	}
	return v1alpha1.ReasonSuspended, message, v.o.Stop.Why != "" && !v.p.Flattening
}

// flattenIncomplete: a stop with Flatten has ended without a daemon's confirmation. A new resource
// has no Lease yet that would show it.
func flattenIncomplete(v view) (string, string, bool) {
	why := v.o.MayHold()
	if !v.o.Stop.Flatten || why == "" || v.o.Lease == nil && v.o.TauDaemon.Status.Position == nil {
		return "", "", false
	}
	return v1alpha1.ReasonFlattenIncomplete, fmt.Sprintf("stopped %s, but not confirmed flat: %s. Any position is unguarded: "+
		"resume the agent and flatten it again, or stop it with Keep", v.o.Stop.Why, why), true
}

func notListening(v view) (string, string, bool) {
	r := v.o.ReportState.Current()
	if r == nil || r.NotListening == "" {
		return "", "", false
	}
	return v1alpha1.ReasonNotListening, "the daemon is running, and keeps trying to listen: " + r.NotListening, true
}

// volumeLost: the claim of a stopped agent was deleted, and no restored ledger has been accepted.
// This does not block a pod, because the daemon itself refuses to start without its ledger.
func volumeLost(v view) (string, string, bool) {
	td := v.o.TauDaemon
	if v.o.Stop.Why == "" || !desired.LostLedger(td, v.o.Claim) {
		return "", "", false
	}
	accepted := plan.Command(td, v1alpha1.AnnotationAcceptLedger)
	return plan.ReasonVolumeLost,
		fmt.Sprintf("PersistentVolumeClaim %s was deleted and recreated, so the ledger in status.ledger is lost: restore a backup with "+
			"taud ledger restore, and accept its origin with the annotation %s",
			v.o.Claim.Name, v1alpha1.AnnotationAcceptLedger), accepted == "" || accepted == td.Status.Ledger.Origin
}

func podMissing(v view) (string, string, bool) {
	if v.p.Replicas == 0 && v.o.Pod == nil {
		return "", "", false
	}
	if trouble := podTrouble(v.o.Pod); trouble != "" {
		return v1alpha1.ReasonWaitingForPod, trouble + unboundClaim(v.o), true
	}
	return "", "", false
}

// strategyDown: the pod of the user's strategy is missing, has failed, or cannot start.
func strategyDown(v view) (string, string, bool) {
	runsWanted := v.o.Wanted != nil && v.o.PodDigest() == v.o.Wanted.Template.Digest
	if v.o.Strategy.StatefulSet == nil && !runsWanted || runsWanted && v.o.Wanted.Strategy == nil {
		return "", "", false
	}
	trouble := strategyTrouble(v.o)
	return v1alpha1.ReasonStrategyDown, "the daemon is running, but its strategy's " + trouble, trouble != ""
}

// strategySilent: the daemon reports that its strategy keeps missing responses.
func strategySilent(v view) (string, string, bool) {
	r := v.o.ReportState.Current()
	if r == nil || r.StrategyDown == "" {
		return "", "", false
	}
	return v1alpha1.ReasonStrategyDown, "the daemon is running, but its strategy " + r.StrategyDown, true
}

// strategyStart is how long a strategy's container may run without listening before it counts as
// down.
const strategyStart = 10 * time.Second

// strategyTrouble returns why the strategy is down, or "" if it is serving or starting. It quotes
// no termination message, because the strategy writes that.
func strategyTrouble(o *plan.Observed) string {
	pod := o.Strategy.Pod
	if pod == nil {
		return "pod has not been created: see kubectl describe statefulset " + desired.StrategyName(o.TauDaemon.Name)
	}
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse {
			return "pod is not scheduled: " + c.Message
		}
	}
	if !pod.DeletionTimestamp.IsZero() {
		return "pod is terminating"
	}
	exited := func(t *corev1.ContainerStateTerminated) string {
		return fmt.Sprintf("exited with code %d (%s)", t.ExitCode, t.Reason)
	}
	for _, c := range pod.Status.ContainerStatuses {
		var what string
		switch {
		case c.State.Terminated != nil:
			what = exited(c.State.Terminated)
		case plan.Stuck(c.State.Waiting) && c.LastTerminationState.Terminated != nil:
			what = exited(c.LastTerminationState.Terminated) + ", and is waiting: " + c.State.Waiting.Reason
		case plan.Stuck(c.State.Waiting):
			what = "is waiting: " + c.State.Waiting.Reason
		case c.State.Running != nil && !c.Ready && o.Now.Sub(c.State.Running.StartedAt.Time) > strategyStart:
			what = "is not listening"
		default:
			continue
		}
		return fmt.Sprintf("container %s. It must keep serving HTTP on $HOST:$PORT: see kubectl logs %s", what, pod.Name)
	}
	return ""
}

// unboundClaim returns advice on fixing a mistyped storage class if the pod may be waiting for one,
// and "" otherwise. The operator has no permission to check whether the class exists.
func unboundClaim(o *plan.Observed) string {
	class := o.TauDaemon.Spec.Ledger.Volume.StorageClassName
	if class == nil || o.Pod == nil || o.Pod.Spec.NodeName != "" || o.Claim == nil || o.Claim.Status.Phase != corev1.ClaimPending {
		return ""
	}
	return fmt.Sprintf(" (PersistentVolumeClaim %s has no volume of the class %q yet. If the class is wrong, "+
		"delete this resource and that claim, and apply the resource with the right class)", o.Claim.Name, *class)
}

// rolling: the pod is being replaced, and the update is not held.
func rolling(v view) (string, string, bool) {
	_, message, is := replacing(v)
	return v1alpha1.ReasonRolling, message, is && v.p.Held == nil
}

func podStopping(v view) (string, string, bool) {
	if v.o.Pod == nil || v.o.Pod.DeletionTimestamp.IsZero() && v.p.Replicas > 0 {
		return "", "", false
	}
	return plan.ReasonStopping, fmt.Sprintf("pod %s is terminating", v.o.Pod.Name), true
}

// changingMode: the agent is switching mode or market, and only its position delays that. If the
// daemon that should sell is halted or not reporting, the state shows that instead.
func changingMode(v view) (string, string, bool) {
	if v.p.Held == nil || v.p.Held.Reason != v1alpha1.ReasonChangingMode {
		return "", "", false
	}
	for _, worse := range []rule{ledgerRejected, reportUnusable, halted} {
		if _, _, is := worse(v); is && v.p.Replicas > 0 {
			return "", "", false
		}
	}
	return v.p.Held.Reason, v.p.Held.Message, true
}

// reportUnusable: the report is stale or cannot be decoded.
func reportUnusable(v view) (string, string, bool) {
	switch v.o.ReportState.Verdict {
	case plan.ReportStale:
		return v1alpha1.ReasonStaleReport, v.o.ReportState.Detail, true
	case plan.ReportUndecodable:
		return v1alpha1.ReasonUndecodableReport, v.o.ReportState.Detail, true
	}
	return "", "", false
}

func noReport(v view) (string, string, bool) {
	return v1alpha1.ReasonNoReport, v.o.ReportState.Detail, v.o.ReportState.Current() == nil
}

// noTick: the daemon has just started, and has not reported a tick.
func noTick(v view) (string, string, bool) {
	r := v.o.ReportState.Current()
	return v1alpha1.ReasonNoReport, "the daemon has started but not ticked yet", r != nil && !r.Healthy && r.Anomaly == nil && r.Decision == ""
}

func halted(v view) (string, string, bool) {
	r := v.o.ReportState.Current()
	if r == nil || r.Phase != v1alpha1.PhaseHalted {
		return "", "", false
	}
	return v1alpha1.ReasonHalted, strings.TrimPrefix(r.Reason+": "+r.Message, ": "), true
}

func stopped(v view) (string, string, bool) {
	r := v.o.ReportState.Current()
	return plan.ReasonStopped, "the daemon has shut down cleanly", r != nil && r.Phase == v1alpha1.PhaseStopped
}

func ledgerRejected(v view) (string, string, bool) {
	r := v.o.HeadState.Rejected
	if r == nil {
		return "", "", false
	}
	return r.Reason, fmt.Sprintf("the reported ledger failed verification, and the daemon is ordered to halt: expected %s, found %s; "+
		"see status.rejectedHead", r.Expected, r.Found), true
}

// ledgerConsistent returns the condition about the reported head. Only a rejection outlives its
// report.
func ledgerConsistent(v view) metav1.Condition {
	c := metav1.Condition{Type: v1alpha1.ConditionLedgerConsistent, Status: metav1.ConditionFalse}
	var violated bool
	if c.Reason, c.Message, violated = ledgerRejected(v); violated {
		return c
	}
	c.Status = metav1.ConditionUnknown
	for _, rule := range []rule{suspended, podMissing, reportUnusable, noReport} {
		if c.Reason, c.Message, violated = rule(v); violated {
			return c
		}
	}
	w := &v.o.HeadState
	switch {
	case w.Head == nil:
		c.Reason, c.Message = v1alpha1.ReasonNoReport, "the daemon reports no ledger"
	case w.Unproven():
		c.Reason, c.Message = w.Verdict.Reason, fmt.Sprintf("the reported head is not proven yet: %s; the previous head remains in effect",
			w.Verdict.Message())
	default:
		c.Status, c.Reason, c.Message = metav1.ConditionTrue, plan.ReasonWitnessed,
			"signed by the pinned key, and consistent with all previously witnessed heads"
	}
	return c
}

func leaseNotHeld(v view) (string, string, bool) {
	return plan.ReasonLeaseNotHeld, "the reporting daemon does not hold the Lease, so it may not trade", !v.o.ReportState.LeaseHeld
}

func quarantined(v view) (string, string, bool) {
	r := v.o.ReportState.Current()
	if r == nil || !r.Quarantine.Active {
		return "", "", false
	}
	return v1alpha1.ReasonQuarantined, "running as specified, with buys blocked: " + quarantineMessage(v.o.TauDaemon, r.Quarantine), true
}

// noQuorum: after a start the daemon waits for its first quorum, which is no quarantine.
func noQuorum(v view) (string, string, bool) {
	r := v.o.ReportState.Current()
	return plan.ReasonNoQuorum, "no quorum of fresh price sources, so buys are blocked", r != nil && !r.OracleFresh
}

func quarantineMessage(td *v1alpha1.TauDaemon, q v1alpha1.QuarantineReport) string {
	text := fmt.Sprintf("%s since tick %d, incident %s; ", orElse(q.Reason, "no reason given"), q.SinceTick, q.Incident)
	if q.Release == v1alpha1.ReleaseManual {
		return text + fmt.Sprintf("to release it: kubectl annotate td %s --overwrite --field-manager=taudaemon-cli %s=%s", td.Name,
			v1alpha1.AnnotationRelease, q.Incident)
	}
	return text + fmt.Sprintf("it ends automatically after %d clean ticks", td.Spec.Quarantine.ClearTicks)
}

func flattening(v view) (string, string, bool) {
	return plan.ReasonFlattening,
		fmt.Sprintf("waiting for the position to be sold, for at most %s", plan.FlattenLimit(v.o.TauDaemon)), v.p.Flattening
}

func waiting(v view) (string, string, bool) {
	return plan.ReasonWaitingForDeletion, v.p.Waiting, v.p.Waiting != ""
}

// applyFailed: a transient error, which the operator retries. A permanent rejection is a stall
// instead.
func applyFailed(v view) (string, string, bool) {
	if v.done.Err == nil || v.done.Rejected != nil || IsConflict(v.done.Err) {
		return "", "", false
	}
	return plan.ReasonApplyFailed, v.done.Err.Error(), true
}

var reasonForm = regexp.MustCompile(`^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$`)

// asReason returns s if the API server accepts it as a condition's reason, else otherwise.
func asReason(s, otherwise string) string {
	if !reasonForm.MatchString(s) {
		return otherwise
	}
	return s
}

func orElse(s, otherwise string) string {
	if s == "" {
		return otherwise
	}
	return s
}
