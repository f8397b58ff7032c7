package plan

import "github.com/taudaemon/taudaemon/api/v1alpha1"

// A person gives commands by annotations on the TauDaemon. They make no new generation, so GitOps
// tools don't take them for a change of the spec.

// CommandAnnotations are the annotations that the operator obeys.
var CommandAnnotations = []string{v1alpha1.AnnotationRelease, v1alpha1.AnnotationAcceptLedger, v1alpha1.AnnotationStop}

// longestCommand bounds an annotation's value, in bytes. All commands must fit on the Lease.
const longestCommand = 128

// Command returns the value of a command, or "" if it is not given or too long to be one.
func Command(td *v1alpha1.TauDaemon, annotation string) string {
	if value := td.Annotations[annotation]; len(value) <= longestCommand {
		return value
	}
	return ""
}

// logLevel returns the level that the daemon must be told, or "" for the usual one.
func logLevel(td *v1alpha1.TauDaemon) string {
	if td.Spec.LogLevel == "info" {
		return ""
	}
	return td.Spec.LogLevel
}
