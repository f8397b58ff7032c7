package v1alpha1_test

import (
	"flag"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

var recordRelease = flag.Bool("record-release", false, "record the CRDs' fields for the chart's version")

// fieldsOf returns a line with the path and the type of each field of s.
func fieldsOf(path string, s *apiextensionsv1.JSONSchemaProps) []string {
	all := []string{strings.TrimSpace(path + " " + s.Type)}
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		all = append(all, fieldsOf(path+"."+name, new(s.Properties[name]))...)
	}
	if s.Items != nil {
		all = append(all, fieldsOf(path+"[]", s.Items.Schema)...)
	}
	if more := s.AdditionalProperties; more != nil && more.Schema != nil {
		all = append(all, fieldsOf(path+".*", more.Schema)...)
	}
	return all
}

// storedFields returns the fields of the specs, and of the statuses, which hold losses and witnessed heads.
func storedFields(crds ...*apiextensionsv1.CustomResourceDefinition) (all []string) {
	for _, crd := range crds {
		for _, version := range crd.Spec.Versions {
			all = append(all, fieldsOf(crd.Spec.Names.Kind+"/"+version.Name, version.Schema.OpenAPIV3Schema)...)
		}
	}
	return all
}

func dropped(released, current []string) []string {
	return slices.DeleteFunc(slices.Clone(released), func(field string) bool { return slices.Contains(current, field) })
}

// retired reports whether a field was removed on purpose, because nothing is lost with it. Those of
// the status only repeated the spec or the Lease, and prove never changed what a rule does. No field
// that affects trading may be listed.
func retired(field string) bool {
	const status = "TauDaemon/v1alpha1.status."
	return strings.HasPrefix(field, status+"effective") || field == status+"daemon.engine string" ||
		strings.HasPrefix(field, "TauDaemon/v1alpha1.spec.risk.rules[].prove")
}

// The API server prunes a stored field that its schema no longer has, without an error. An agent would
// then run without that limit.
func TestReleasedFieldsStayInTheSchema(t *testing.T) {
	current := storedFields(readCRDOf(t, "taudaemons"), readCRDOf(t, "riskpolicies"))
	var chart struct{ Version string }
	text, err := os.ReadFile("../../charts/taudaemon/Chart.yaml")
	if err == nil {
		err = yaml.Unmarshal(text, &chart)
	}
	newest := filepath.Join("testdata", "released", chart.Version+".txt")
	if err == nil && *recordRelease {
		err = os.WriteFile(newest, []byte(strings.Join(current, "\n")+"\n"), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	releases, _ := filepath.Glob("testdata/released/*.txt")
	if !slices.Contains(releases, newest) {
		t.Fatalf("expected %s for the chart's version: run this test with -record-release", newest)
	}
	for _, release := range releases {
		text, err := os.ReadFile(release)
		if err != nil {
			t.Fatal(err)
		}
		released := strings.Split(strings.TrimSpace(string(text)), "\n")
		for _, field := range dropped(slices.DeleteFunc(released, retired), current) {
			t.Errorf("%s has %s, which an upgrade would silently drop: keep it, and refuse it by a rule",
				release, field)
		}
	}
}

func TestReleasedFieldThatIsRemovedOrRetypedIsFound(t *testing.T) {
	crd := readCRD(t)
	released := storedFields(crd)
	risk := crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"].Properties["risk"].Properties
	delete(risk, "maxLossPerDay")
	risk["stopLossBps"] = apiextensionsv1.JSONSchemaProps{Type: "string"}
	risk["added"] = apiextensionsv1.JSONSchemaProps{Type: "string"}
	want := []string{"TauDaemon/v1alpha1.spec.risk.maxLossPerDay", "TauDaemon/v1alpha1.spec.risk.stopLossBps integer"}
	if diff := cmp.Diff(want, dropped(released, storedFields(crd))); diff != "" {
		t.Errorf("dropped fields (-want +got):\n%s", diff)
	}
}
