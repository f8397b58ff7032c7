package desired

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// PodLabels are the labels that the administrator gives to every object that the operator creates,
// because a cluster's admission policy may require them. They are never part of a selector. An
// entry is KEY=VALUE, or KEY for its value in spec.pod.labels. On the daemon's pod, spec.pod.labels
// takes precedence.
type PodLabels []string

// Add appends comma-separated entries. It rejects an invalid label, and one that the operator sets.
func (l *PodLabels) Add(text string) error {
	for entry := range strings.SplitSeq(text, ",") {
		key, value, _ := strings.Cut(entry, "=")
		if wrong := append(validation.IsQualifiedName(key), validation.IsValidLabelValue(value)...); len(wrong) > 0 {
			return fmt.Errorf("expected a label as KEY or KEY=VALUE, found %q (%s)", entry, wrong[0])
		}
		if _, ours := Labels("")[key]; ours || strings.HasPrefix(key, v1alpha1.GroupVersion.Group+"/") {
			return fmt.Errorf("expected a label that the operator does not set, found %q", key)
		}
		*l = append(*l, entry)
	}
	return nil
}

// Resolve returns a new map with the labels. An entry without a value takes it from the first of
// sources that has a valid one, and is left out if none has.
func (l *PodLabels) Resolve(sources ...map[string]string) map[string]string {
	labels := map[string]string{}
	for _, entry := range *l {
		key, value, found := strings.Cut(entry, "=")
		for i := 0; i < len(sources) && !found; i++ {
			value, found = sources[i][key]
			found = found && len(validation.IsValidLabelValue(value)) == 0
		}
		if found {
			labels[key] = value
		}
	}
	return labels
}
