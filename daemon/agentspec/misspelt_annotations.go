package agentspec

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/sys/spelling"
)

// userAnnotations are the annotations that a user sets on a TauDaemon.
var userAnnotations = []string{
	v1alpha1.AnnotationVerb, v1alpha1.AnnotationApprove, v1alpha1.AnnotationDeny,
	v1alpha1.AnnotationAcceptLedger, v1alpha1.AnnotationAcceptLimits, v1alpha1.AnnotationHoldUpgrades,
}

// AnnotationWarnings returns a warning for each annotation of a TauDaemon that resembles one of ours,
// and so lacks the effect that its author expects.
func AnnotationWarnings(annotations map[string]string) (all []string) {
	for _, key := range slices.Sorted(maps.Keys(annotations)) {
		for _, known := range userAnnotations {
			group, name, _ := strings.Cut(key, "/")
			knownGroup, knownName, _ := strings.Cut(known, "/")
			resembles := spelling.Closest(group, []string{knownGroup}) != "" &&
				spelling.Closest(name, []string{knownName}) != ""
			if resembles && key != known {
				all = append(all, fmt.Sprintf("the annotation %q has no effect; did you mean %s?", key, known))
			}
		}
	}
	return all
}
