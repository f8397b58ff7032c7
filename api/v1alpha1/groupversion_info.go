package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

var (
	// GroupVersion is the group and version of every type of this package.
	GroupVersion = schema.GroupVersion{Group: "taudaemon.io", Version: "v1alpha1"}

	// SchemeGroupVersion is GroupVersion under the name that generated apply configurations look for.
	SchemeGroupVersion = GroupVersion

	schemeBuilder = runtime.NewSchemeBuilder(addKnownTypes)

	// AddToScheme registers the package's types.
	AddToScheme = schemeBuilder.AddToScheme
)

func addKnownTypes(s *runtime.Scheme) error {
	s.AddKnownTypes(GroupVersion, &TauDaemon{}, &TauDaemonList{}, &RiskPolicy{}, &RiskPolicyList{})
	metav1.AddToGroupVersion(s, GroupVersion)
	return nil
}
