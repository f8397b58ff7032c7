package main

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec/proof"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
)

// conditionRows returns the conditions that show a problem which no other row tells.
func conditionRows(v *view, a *status.Agent) (rows []status.Row) {
	// A daemon that is not reporting shows up in several conditions. The last ones, such as Stalled
	// and Ready, are the most informative.
	shown := map[string]bool{}
	if ready := operatorsCause(v.TauDaemon); ready != nil {
		shown[ready.Message] = true
	}
	for _, c := range slices.Backward(v.Status.Conditions) {
		if !wrong(c) || shown[c.Message] || !v.details && repeats(c, a) {
			continue
		}
		shown[c.Message] = true
		lines := strings.Split(c.Message, "\n")
		rows = append(rows, status.Row{Topic: c.Type, Text: fmt.Sprintf("%s, %s (%s)", c.Status, lines[0], c.Reason)})
		for _, line := range lines[1:] {
			rows = append(rows, status.Row{Text: line})
		}
	}
	return rows
}

// counterexampleRows returns how the user's specs can break a safety property, if the proof has
// refuted them and the user has asked for details.
func counterexampleRows(v *view) (rows []status.Row) {
	p := v.Status.Proof
	if !v.details || p == nil || proof.Outcome(p.Outcome) != proof.Refuted {
		return nil
	}
	for line := range strings.SplitSeq(strings.TrimSpace(p.Detail), "\n") {
		rows = append(rows, status.Row{Text: line})
	}
	rows[0].Topic = "proof"
	return rows
}

// repeats reports whether a condition only shows what the rows of the agent a tell.
func repeats(c metav1.Condition, a *status.Agent) bool {
	alarmed := a.Verdict.Level == status.LevelBad
	switch {
	case slices.Contains(a.Explained(), c.Reason):
		return true
	case c.Type == v1alpha1.ConditionProtected: // see the row "exchange stop"
		return alarmed
	case c.Status == metav1.ConditionUnknown && c.Reason == v1alpha1.ReasonWaitingForPod:
		return len(a.Told) > 0 // The cause says why no pod runs.
	case c.Type != v1alpha1.ConditionHealthy:
		return false
	case c.Status == metav1.ConditionUnknown: // The cause says why no daemon reports a tick.
		return len(a.Told) > 0
	}
	return c.Status == metav1.ConditionFalse && (alarmed || a.Quarantine != nil)
}

// wrong reports whether a condition indicates a problem. CanBuy is printed separately.
func wrong(c metav1.Condition) bool {
	switch c.Type {
	case v1alpha1.ConditionReconciling, v1alpha1.ConditionStalled, v1alpha1.ConditionVolumeKept,
		v1alpha1.ConditionStopDelayed:
		return c.Status == metav1.ConditionTrue
	case v1alpha1.ConditionCanBuy:
		return false
	case v1alpha1.ConditionLedgerConsistent: // the row of the archive shows what waits
		return c.Status != metav1.ConditionTrue && c.Reason != v1alpha1.ReasonNoArchivedHead
	case v1alpha1.ConditionProtected: // an open order is printed separately, and Ready explains an Unknown
		return c.Reason == v1alpha1.ReasonNoExchangeStop
	case v1alpha1.ConditionUpToDate: // it is True with another reason if the volume can't grow
		return c.Reason != v1alpha1.ReasonUpToDate
	}
	return c.Status != metav1.ConditionTrue
}
