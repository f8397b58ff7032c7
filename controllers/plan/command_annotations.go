package plan

import (
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
)

// Users give commands through annotations on the TauDaemon. Annotations do not change the
// generation, so GitOps tools do not treat them as a change of the spec.

// CommandAnnotations lists the annotations that the operator acts on.
var CommandAnnotations = []string{
	v1alpha1.AnnotationVerb, v1alpha1.AnnotationApprove, v1alpha1.AnnotationDeny, v1alpha1.AnnotationAcceptLedger,
	v1alpha1.AnnotationAcceptLimits, v1alpha1.AnnotationHoldUpgrades,
}

// Command returns the value of a command annotation, or "" if it is absent or too long.
func Command(td *v1alpha1.TauDaemon, annotation string) string {
	if value := td.Annotations[annotation]; len(value) <= agentspec.LongestCommand {
		return value
	}
	return ""
}

// logLevel returns the level to send to the daemon, or "" for the default.
func logLevel(td *v1alpha1.TauDaemon) string {
	if td.Spec.LogLevel == "info" {
		return ""
	}
	return td.Spec.LogLevel
}
