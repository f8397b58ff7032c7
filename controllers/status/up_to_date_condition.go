package status

import (
	"cmp"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// This file holds the rules for the UpToDate condition, and the states of a rollout.

// updateRules lists the reasons why the pod may not be running this generation.
var updateRules = []rule{updateHeld, frozen, podRejected, proofBlocks, notApplied, replacing, progressing}

// upToDate returns the condition that shows whether the pod runs this generation with the wanted
// version of the daemon. A volume that cannot grow and a rejected budget do not affect the pod, so the
// condition stays True, with a different reason.
func upToDate(v view) metav1.Condition {
	for _, rule := range updateRules {
		if reason, message, is := rule(v); is {
			return metav1.Condition{
				Type:    v1alpha1.ConditionUpToDate,
				Status:  metav1.ConditionFalse,
				Reason:  cmp.Or(phaseReasons[phase(v)], reason),
				Message: message + oldLimits(v),
			}
		}
	}
	c := metav1.Condition{
		Type:    v1alpha1.ConditionUpToDate,
		Status:  metav1.ConditionTrue,
		Reason:  v1alpha1.ReasonUpToDate,
		Message: fmt.Sprintf("the pod runs the latest manifest (generation %d)", v.o.TauDaemon.Generation),
	}
	switch reason, message, silent := notStarted(v); {
	case silent:
		c.Status = metav1.ConditionUnknown
		c.Reason = reason
		c.Message = message
	case editWaits(v) != "":
		c.Status = metav1.ConditionFalse
		c.Reason = reasonEditWaits
		c.Message = editWaits(v)
	case v.done.ResizeError != "":
		c.Reason = plan.ReasonVolumeTooSmall
		c.Message = "the manifest is applied, but the ledger's volume could not be expanded. Revert " +
			"spec.ledger.volume.size, " +
			"or allow expansion in the storage class (" + v.done.ResizeError + ")"
	case v.done.Learned.Budget != nil && v.done.Learned.Budget.Lasts:
		c.Reason = plan.ReasonBudgetRejected
		c.Message = "the manifest is applied, but " + v.done.Learned.Budget.Warning()
	case v.o.Pod == nil:
		c.Message = fmt.Sprintf("the next pod will run the latest manifest (generation %d)",
			v.o.TauDaemon.Generation)
	}
	return c
}

// reasonEditWaits (UpToDate): the pod has your edit, but the daemon applies a part of it, such as a
// lower position limit, only once the open trade has ended. Ready stays True meanwhile.
const reasonEditWaits = "EditWaits"

// editWaits describes the part of an edit that waits for the end of the trade, or returns "".
func editWaits(v view) string {
	if r := v.o.ReportState.Current(); r != nil {
		for _, b := range r.Blocks {
			if b.Code == reasonEditWaits {
				return withCommand(v, r, b).String()
			}
		}
	}
	return ""
}

// notStarted: the pod has this generation, but no daemon has reported from it, so it may not work.
func notStarted(v view) (string, string, bool) {
	message := fmt.Sprintf("waiting for a pod to run the latest manifest (generation %d)",
		v.o.TauDaemon.Generation)
	return v1alpha1.ReasonWaitingForPod, message, v.p.Replicas > 0 && v.o.ReportState.Report == nil
}

// onTrial: the wanted template is on its first trial. A trial that must cure a problem leaves the state to
// that problem, so that an exchange's maintenance fails no sync.
func onTrial(v view) (string, string, bool) {
	if !v.p.Trial.FirstAttempt() || v.p.Trial.Cures != "" {
		return "", "", false
	}
	return v1alpha1.ReasonOnTrial, v.p.Held.Message, true
}

// trialFailed: the wanted template has failed its trial, which is being repeated.
func trialFailed(v view) (string, string, bool) {
	if v.p.Trial.LastFailure == "" || v.p.Trial.Cures != "" {
		return "", "", false
	}
	return v1alpha1.ReasonTrialFailed, v.p.Held.Message, true
}

func updateHeld(v view) (string, string, bool) {
	if v.p.Held == nil {
		return "", "", false
	}
	return v.p.Held.Reason, v.p.Held.Message, true
}

// frozen: the spec is stalled, so it is not applied. The agent may have an older pod, or no pod.
func frozen(v view) (string, string, bool) {
	if v.p.Stalled == nil || v.o.Wanted != nil && v.o.PodDigest() == v.o.Wanted.Template.Digest {
		return "", "", false
	}
	return v.p.Stalled.Reason, "the latest manifest has not been applied. The Stalled condition says why", true
}

// notApplied: the API server did not accept the wanted template, or something that its pod needs.
func notApplied(v view) (string, string, bool) {
	const keeps = "the pod keeps its earlier configuration, because the change could not be applied ("
	switch {
	case v.done.Err == nil || v.o.Wanted == nil || v.o.PodDigest() == v.o.Wanted.Template.Digest:
		return "", "", false
	case v.p.DeletePod != "" && v.p.Template == v.o.Wanted.Template:
		// The template was applied, but deleting the pod failed.
		return "", "", false
	case v.done.Rejected != nil:
		return plan.ReasonApplyRejected, keeps + v.done.Rejected.Message + ")", true
	}
	return plan.ReasonApplyFailed, keeps + v.done.Err.Error() + ")", v.p.Template != v.o.Wanted.Template
}

// replacing: the pod was made from another template than the applied one.
func replacing(v view) (string, string, bool) {
	if v.o.Pod == nil || v.p.Template == nil || v.p.Replicas == 0 || v.o.PodDigest() == v.p.Template.Digest {
		return "", "", false
	}
	return v1alpha1.ReasonRolling, fmt.Sprintf("pod %s is being replaced to apply a change (ConfigMap %s, image %s)",
		v.o.Pod.Name, v.p.Template.ConfigMap, v.p.Template.Image), true
}

// progressing: the agent got a new version of the daemon, and has not been healthy with it yet.
func progressing(v view) (string, string, bool) {
	if !awaitsHealth(v) {
		return "", "", false
	}
	if failure := updateFailure(v.o); failure != "" {
		return plan.ReasonUpdateFailed, failure, true
	}
	if code := newFault(v.o); code != "" {
		return plan.ReasonUpdating, fmt.Sprintf("the agent keeps its rollout slot, because it has had the problem %s "+
			"since its update. The slot is free once that problem ends. %s. %s",
			code, plan.RollBack, plan.PassOver(v.o.TauDaemon)), true
	}
	if r := v.o.ReportState.Current(); r != nil && r.Healthy {
		message := "waiting for the new version of the daemon to check that it can sell"
		if v.o.ProgressTimeLeft() <= 0 {
			message += ". " + plan.PassOver(v.o.TauDaemon)
		}
		return plan.ReasonUpdating, message, true
	}
	return plan.ReasonUpdating, "waiting for the new version of the daemon to report that it is healthy", true
}

// rolling: the pod is being replaced, and the update is not held.
func rolling(v view) (string, string, bool) {
	_, message, is := replacing(v)
	return v1alpha1.ReasonRolling, message, is && v.p.Held == nil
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
