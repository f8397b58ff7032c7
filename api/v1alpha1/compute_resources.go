package v1alpha1

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// Quantity is an amount of a compute resource in Kubernetes' notation, such as 500m, 128Mi or 2.
// ---
// It is not a resource.Quantity, whose schema admits values such as 1e1.5 that Go can't decode, and
// values such as 1e-999999999 that take hours to decode. Those would block every list and watch
// of TauDaemons. So the text is kept, and only Requirements parses it.
//
// +kubebuilder:validation:Type=""
// +kubebuilder:validation:XIntOrString
// +kubebuilder:validation:Pattern=`^[+-]?([0-9]{1,20}(\.[0-9]{0,20})?|\.[0-9]{1,20})([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,2})?$`
type Quantity string

// quantityPattern is the pattern of the schema, which a value that was stored earlier may not match.
var quantityPattern = regexp.MustCompile(
	`^[+-]?([0-9]{1,20}(\.[0-9]{0,20})?|\.[0-9]{1,20})([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,2})?$`)

// UnmarshalJSON never returns an error. It keeps the text of a value that is not a string.
func (q *Quantity) UnmarshalJSON(text []byte) error {
	if json.Unmarshal(text, (*string)(q)) != nil {
		*q = Quantity(text)
	}
	return nil
}

// ResourceList holds quantities by the name of their resource, such as cpu, memory or nvidia.com/gpu.
type ResourceList map[corev1.ResourceName]Quantity

// Resources are the compute resources of a container, with the fields that a pod has for them.
type Resources struct {
	// limits are the most that the container may use.
	// +optional
	Limits ResourceList `json:"limits,omitempty"`

	// requests are what the scheduler reserves for the container.
	// +optional
	Requests ResourceList `json:"requests,omitempty"`

	// claims have no effect, because an agent's pods have no resource claims.
	// +listType=map
	// +listMapKey=name
	// +optional
	Claims []corev1.ResourceClaim `json:"claims,omitempty"`
}

// Requirements returns the limits and the requests in the form of a pod's. It leaves out each value that
// is no quantity, and names those in the error.
func (r *Resources) Requirements() (corev1.ResourceRequirements, error) {
	limits, errLimits := r.Limits.parse("limits")
	requests, errRequests := r.Requests.parse("requests")
	return corev1.ResourceRequirements{Limits: limits, Requests: requests}, errors.Join(errLimits, errRequests)
}

func (l ResourceList) parse(field string) (corev1.ResourceList, error) {
	parsed := corev1.ResourceList{}
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(l)) {
		text := string(l[name])
		if !quantityPattern.MatchString(text) {
			errs = append(errs,
				fmt.Errorf("%s.%s must be a quantity such as 500m or 128Mi, got %.40q", field, name, text))
			continue
		}
		parsed[name] = resource.MustParse(text) // TestQuantityThatMatchesItsPatternParses shows that it can't fail
	}
	return parsed, errors.Join(errs...)
}
