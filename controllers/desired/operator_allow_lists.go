package desired

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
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

// Check returns an error with one line for each field of the spec that the lists don't allow, or
// that no list can allow.
func (a *Allowed) Check(td *v1alpha1.TauDaemon, settings *Settings) error {
	var errs []error
	check := func(field, entry, flag string, list []string) {
		if entry != "" && !slices.Contains(list, entry) {
			errs = append(errs, fmt.Errorf("spec.%s %s is not allowed by the operator: remove the field, "+
				"or add it to the chart's value %[3]s (without Helm, start the operator with --%[4]s=%[2]s)",
				field, entry, chartValue(flag), flag))
		}
	}
	checkKeys := func(field string, pairs map[string]string, flag string, list []string) {
		for _, key := range slices.Sorted(maps.Keys(pairs)) {
			if !slices.Contains(list, key+"="+pairs[key]) {
				check(field, key, flag, list)
			}
		}
	}
	s := &td.Spec
	p := &td.Spec.Pod
	if p.Image != settings.Image {
		check("pod.image", p.Image, "allowed-images", a.Images)
	}
	// The error can be ignored here, because Render rejects such a spec.
	if secrets, _ := secretsOf(s); hasCredentials(td, settings, secrets) && s.Engine.Tau != nil {
		check("engine.tau.image", s.Engine.Tau.Image, "allowed-tau-images", a.TauImages)
		if claim := s.Engine.Tau.ClaimName; claim != "" {
			check("engine.tau.claimName", td.Namespace+"/"+claim, "allowed-tau-claims", a.TauClaims)
		}
	}
	check("pod.priorityClassName", p.PriorityClassName, "allowed-priority-classes", a.PriorityClasses)
	for _, t := range p.Tolerations {
		if t.Key == "" {
			errs = append(errs, errors.New("spec.pod.tolerations without a key is not allowed by the operator, "+
				"because it matches every taint"))
		}
		check("pod.tolerations", t.Key, "allowed-tolerations", a.Tolerations)
	}
	checkKeys("pod.labels", p.Labels, "allowed-pod-labels", a.PodLabels)
	checkKeys("pod.annotations", p.Annotations, "allowed-pod-annotations", a.PodAnnotations)
	return errors.Join(append(errs, checkAntiAffinity(td))...)
}

// checkAntiAffinity returns an error if a required term of pod anti-affinity can select a pod of
// another namespace. The scheduler applies such a term in both directions, so the agent's pod could
// keep any pod of the cluster off every node. All other terms and the topology spread constraints
// can keep only the agent's own pod off a node.
func checkAntiAffinity(td *v1alpha1.TauDaemon) error {
	affinity := td.Spec.Pod.Affinity
	if affinity == nil || affinity.PodAntiAffinity == nil {
		return nil
	}
	isOther := func(namespace string) bool { return namespace != td.Namespace }
	for i, term := range affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution {
		if slices.ContainsFunc(term.Namespaces, isOther) || maySelectOthers(term.NamespaceSelector, td.Namespace) {
			return fmt.Errorf("spec.pod.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution[%d] "+
				"is not allowed by the operator, because it could keep the pods of other namespaces off a node: "+
				"remove its namespaces and namespaceSelector, or make it a preferred term", i)
		}
	}
	return nil
}

// maySelectOthers reports whether a selector, which may be nil, can match a namespace other than
// own. Only the label with a namespace's name rules that out, because any other label can be copied.
func maySelectOthers(namespaces *metav1.LabelSelector, own string) bool {
	if namespaces == nil {
		return false
	}
	selector, err := metav1.LabelSelectorAsSelector(namespaces)
	if err != nil {
		return true
	}
	name, exact := selector.RequiresExactMatch(corev1.LabelMetadataName)
	return !exact || name != own
}

// chartValue returns the name of the chart's value for one of the operator's flags, such as
// allowedImages for allowed-images.
func chartValue(flag string) string {
	words := strings.Split(flag, "-")
	for i, word := range words[1:] {
		words[i+1] = strings.ToUpper(word[:1]) + word[1:]
	}
	return strings.Join(words, "")
}
