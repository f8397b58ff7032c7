package status

import (
	"cmp"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/daemon/agentspec/proof"
)

// proof returns the state of the proof after this reconcile, which may have started its Job.
func (v view) proof() *plan.ProofState {
	state := v.o.Proof
	state.Status = cmp.Or(v.done.Proof, state.Status)
	return &state
}

// specsProven returns the condition about the specs that spec.engine.specs currently names.
func specsProven(v view) metav1.Condition {
	o := v.o
	c := metav1.Condition{Type: v1alpha1.ConditionSpecsProven, Status: metav1.ConditionUnknown}
	s := v.proof().Status
	switch {
	case o.Proof.Request == nil:
		c.Reason = v1alpha1.ReasonInvalidConfig
		c.Message = "your Tau specs can't be checked until you correct the manifest; see the Stalled condition"
		return c
	case s == nil:
		c.Status = metav1.ConditionTrue
		c.Reason = plan.ReasonBundled
		c.Message = "your Tau specs are the same as the built-in ones, which are already proven"
		return c
	}
	c.Reason = cmp.Or(s.Outcome, v1alpha1.ReasonProving)
	c.Message = s.Detail
	if proof.Outcome(s.Outcome) == proof.Refuted { // Its detail is a summary, and a table of many lines.
		summary, _, _ := strings.Cut(s.Detail, "\n")
		c.Message = summary + "; to see how the property fails, run kubectl tau status " +
			o.TauDaemon.Name + " --details"
	}
	switch outcome := proof.Outcome(s.Outcome); {
	case outcome == proof.Proven:
		c.Status = metav1.ConditionTrue
		return c
	case outcome.Final():
		c.Status = metav1.ConditionFalse
	}
	switch {
	case o.TauDaemon.Spec.Mode != v1alpha1.ModeLive:
		c.Message = "your Tau specs have not passed the safety proof, which only mode Live requires; " + c.Message
	case c.Status == metav1.ConditionFalse:
		c.Message = "your Tau specs may not trade real money; " + c.Message
	}
	return c
}

// proving: a Live agent waits for the proof of its specs.
func proving(v view) (string, string, bool) {
	return v1alpha1.ReasonProving, "your own Tau specs may trade real money only after their safety proof, which " +
			"has not finished. The SpecsProven condition shows its progress",
		v.proof().Running() && v.o.TauDaemon.Spec.Mode == v1alpha1.ModeLive
}

// proofBlocks: the wanted template is withheld until the proof has succeeded.
func proofBlocks(v view) (string, string, bool) {
	reason, message, is := proving(v)
	return reason, message, is && v.o.Proof.Blocks
}

// provingFirst: the agent's first pod waits for the proof.
func provingFirst(v view) (string, string, bool) {
	reason, message, is := proofBlocks(v)
	return reason, message, is && v.o.StatefulSet == nil
}
