package v1alpha1_test

import (
	"context"
	"regexp"
	"strconv"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

// overBudget is what the API server says of rules that cost too much together.
var overBudget = regexp.MustCompile(`for entire OpenAPIv3 schema exceeds budget by factor of ([0-9.]+)x`)

// TestRulesCostLittleOfTheBudget: the API server refuses a CRD whose rules could cost too much,
// and tells by what factor. So the test asks for a resource that holds so many TauDaemons that it
// is refused.
func TestRulesCostLittleOfTheBudget(t *testing.T) {
	// In percent.
	const (
		copies = 90
		most   = 10.0
	)
	crd := readCRD(t)
	one := *crd.Spec.Versions[0].Schema.OpenAPIV3Schema
	one.XEmbeddedResource = true
	crd.Name = "taudaemons.cost.test"
	crd.Spec.Group = "cost.test"
	crd.Spec.Versions[0].SelectableFields = nil
	crd.Spec.Versions[0].AdditionalPrinterColumns = nil
	crd.Spec.Versions[0].Schema.OpenAPIV3Schema = &apiextensionsv1.JSONSchemaProps{
		Type: "object",
		Properties: map[string]apiextensionsv1.JSONSchemaProps{"copies": {
			Type:                 "object",
			MaxProperties:        ptr.To(int64(copies)),
			AdditionalProperties: &apiextensionsv1.JSONSchemaPropsOrBool{Schema: &one},
		}},
	}
	err := dryRun(t, crd)
	if !apierrors.IsInvalid(err) {
		t.Fatalf("expected a refusal for the cost, found %v", err)
	}
	found := overBudget.FindStringSubmatch(err.Error())
	if found == nil {
		t.Fatalf("expected a refusal that names the factor, found %v", err)
	}
	factor, err := strconv.ParseFloat(found[1], 64)
	if err != nil {
		t.Fatal(err)
	}
	percent := 100 * factor / copies
	t.Logf("the rules cost %.1f %% of the budget", percent)
	if percent > most {
		t.Errorf("expected at most %.0f %% of the budget, found %.1f %%", most, percent)
	}
}

func dryRun(t *testing.T, crd *apiextensionsv1.CustomResourceDefinition) error {
	t.Helper()
	scheme := envtest.Scheme(t)
	if err := apiextensionsv1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	c, err := client.New(envtest.Config(t), client.Options{Scheme: scheme})
	if err != nil {
		t.Fatal(err)
	}
	return c.Create(context.Background(), crd, client.DryRunAll)
}
