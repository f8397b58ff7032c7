package desired

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/config/agentspec"
)

// Allowed holds the operator's allow lists. The operator creates pods on behalf of editors who may
// have no permission to create any, so each field that carries a privilege needs an entry. Entries
// are matched exactly.
type Allowed struct {
	// Images may be named in spec.pod.image, besides the default image.
	Images []string
	// TauImages, and TauClaims as NAMESPACE/NAME, may bring a Tau binary into a pod with a Secret.
	TauImages, TauClaims []string
	// PriorityClasses may be named in spec.pod.priorityClassName.
	PriorityClasses []string
	// Tolerations are the keys of the taints that a pod may tolerate.
	Tolerations []string
	// PodLabels and PodAnnotations are KEY for any value, or KEY=VALUE. Other controllers act on
	// both, and some inject containers or Secrets.
	PodLabels, PodAnnotations []string
}

// Check returns an error with one line for each field of the spec that the lists don't allow.
func (a *Allowed) Check(td *v1alpha1.TauDaemon, defaultImage string) error {
	return a.strip(td.DeepCopy(), defaultImage)
}

// strip removes from td what the lists don't allow, and returns the error of Check.
func (a *Allowed) strip(td *v1alpha1.TauDaemon, defaultImage string) error {
	var errs []error
	denied := func(field, entry, flag string, list []string) bool {
		if entry == "" || slices.Contains(list, entry) {
			return false
		}
		errs = append(errs, fmt.Errorf("spec.%s %s is not allowed by the operator: remove the field, or start the operator with --%s=%s",
			field, entry, flag, entry))
		return true
	}
	stripKeys := func(field string, pairs map[string]string, flag string, list []string) {
		for _, key := range slices.Sorted(maps.Keys(pairs)) {
			if !slices.Contains(list, key+"="+pairs[key]) && denied(field, key, flag, list) {
				delete(pairs, key)
			}
		}
	}
	s, p := &td.Spec, &td.Spec.Pod
	if p.Image != defaultImage && denied("pod.image", p.Image, "allowed-images", a.Images) {
		p.Image = ""
	}
	// Render rejects a spec whose Secrets cannot be determined.
	if secrets, _ := secretsOf(s); len(secrets) > 0 && s.Engine.Tau != nil {
		image, claim := denied("engine.tau.image", s.Engine.Tau.Image, "allowed-tau-images", a.TauImages), s.Engine.Tau.ClaimName
		if claim != "" && denied("engine.tau.claimName", td.Namespace+"/"+claim, "allowed-tau-claims", a.TauClaims) || image {
			s.Tick.Deadline = agentspec.Effective(s).Tick.Deadline // its default depends on the binary
			s.Engine.Type, s.Engine.Tau = v1alpha1.EngineEmbedded, nil
		}
	}
	if denied("pod.priorityClassName", p.PriorityClassName, "allowed-priority-classes", a.PriorityClasses) {
		p.PriorityClassName = ""
	}
	p.Tolerations = slices.DeleteFunc(p.Tolerations, func(t corev1.Toleration) bool {
		if t.Key == "" {
			errs = append(errs, errors.New("spec.pod.tolerations without a key is not allowed by the operator, because it matches every taint"))
		}
		return t.Key == "" || denied("pod.tolerations", t.Key, "allowed-tolerations", a.Tolerations)
	})
	stripKeys("pod.labels", p.Labels, "allowed-pod-labels", a.PodLabels)
	stripKeys("pod.annotations", p.Annotations, "allowed-pod-annotations", a.PodAnnotations)
	return errors.Join(errs...)
}
