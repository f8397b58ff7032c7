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
	return readCRDOf(t, "taudaemons")
}

func readCRDOf(t *testing.T, plural string) *apiextensionsv1.CustomResourceDefinition {
	t.Helper()
	data, err := os.ReadFile("../../config/crd/bases/taudaemon.io_" + plural + ".yaml")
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

// specFields returns the fields in the specs of both resources, by their paths.
func specFields(t *testing.T) map[string]apiextensionsv1.JSONSchemaProps {
	t.Helper()
	fields := map[string]apiextensionsv1.JSONSchemaProps{}
	var add func(path string, field apiextensionsv1.JSONSchemaProps)
	add = func(path string, field apiextensionsv1.JSONSchemaProps) {
		fields[path] = field
		for name, inner := range field.Properties {
			add(path+"."+name, inner)
		}
		if field.Items != nil {
			add(path+"[]", *field.Items.Schema)
		}
	}
	for _, plural := range []string{"taudaemons", "riskpolicies"} {
		add(plural+".spec", readCRDOf(t, plural).Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"])
	}
	return fields
}

// TestEachDescriptionNamesItsDefault: kubectl explain shows the description of a field, and not its
// default.
func TestEachDescriptionNamesItsDefault(t *testing.T) {
	for path, field := range specFields(t) {
		if field.Default == nil || field.Type == "object" || field.Type == "array" {
			continue
		}
		expected := "Default: " + strings.Trim(string(field.Default.Raw), `"`) + "."
		if !strings.HasSuffix(field.Description, expected) {
			t.Errorf("%s: expected a description that ends with %q, found %q", path, expected, field.Description)
		}
	}
}

// TestEachDecimalSaysItsForm: kubectl explain shows the type of a Decimal only as <Object>.
func TestEachDecimalSaysItsForm(t *testing.T) {
	const form = `A whole number, or a decimal in quotes: "0.5".`
	decimals := 0
	for path, field := range specFields(t) {
		if !field.XIntOrString || field.Pattern != "" { // a resource.Quantity has a pattern
			continue
		}
		decimals++
		if !strings.Contains(field.Description, form) {
			t.Errorf("%s: expected a description with %q, found %q", path, form, field.Description)
		}
	}
	if decimals == 0 {
		t.Error("expected fields of type Decimal, found none")
	}
}
