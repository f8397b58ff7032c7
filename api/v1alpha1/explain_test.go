package v1alpha1_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

func readCRD(t *testing.T) *apiextensionsv1.CustomResourceDefinition {
	t.Helper()
	data, err := os.ReadFile("../../config/crd/bases/taudaemon.io_taudaemons.yaml")
	if err != nil {
		t.Fatal(err)
	}
	crd := &apiextensionsv1.CustomResourceDefinition{}
	if err := yaml.UnmarshalStrict(data, crd); err != nil {
		t.Fatal(err)
	}
	return crd
}

// TestEachVenueHasARuleThatKeepsALivePositionThere is for whoever adds a venue.
func TestEachVenueHasARuleThatKeepsALivePositionThere(t *testing.T) {
	resource := readCRD(t).Spec.Versions[0].Schema.OpenAPIV3Schema
	for venue := range resource.Properties["spec"].Properties["venue"].Properties {
		keeps := func(r apiextensionsv1.ValidationRule) bool {
			return strings.Contains(r.Rule, "oldSelf.spec.venue."+venue)
		}
		if venue != "paper" && !slices.ContainsFunc(resource.XValidations, keeps) {
			t.Errorf("venue.%s: expected a marker on TauDaemon that forbids another account while the agent is "+
				"Live, found none", venue)
		}
	}
}

// TestEachDescriptionNamesItsDefault: kubectl explain shows the description of a field, and not its
// default.
func TestEachDescriptionNamesItsDefault(t *testing.T) {
	var check func(path string, field apiextensionsv1.JSONSchemaProps)
	check = func(path string, field apiextensionsv1.JSONSchemaProps) {
		if field.Default != nil && field.Type != "object" && field.Type != "array" {
			expected := "Default: " + strings.Trim(string(field.Default.Raw), `"`) + "."
			if !strings.HasSuffix(field.Description, expected) {
				t.Errorf("%s: expected a description that ends with %q, found %q", path, expected, field.Description)
			}
		}
		for name, inner := range field.Properties {
			check(path+"."+name, inner)
		}
		if field.Items != nil {
			check(path, *field.Items.Schema)
		}
	}
	check("spec", readCRD(t).Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"])
}
