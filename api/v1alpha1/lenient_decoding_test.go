package v1alpha1_test

import (
	"encoding/json"
	"fmt"
	"math"
	"regexp"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// edgeValues are tried in every field. The API server's own validators select those that it admits.
var edgeValues = []any{
	"", "0", "-0", "1e1.5", "1e99999999999999999999", true,
	int64(0), int64(-1), int64(math.MaxInt32) + 1, int64(math.MinInt32) - 1, int64(math.MaxInt64), int64(math.MinInt64),
	1.0, 1.5, 1.0000000001, 1e15, 1e19, 1e30,
	"2026-01-02T03:04:05Z", "2026-01-02t03:04:05z", "2026-01-02T03:04:05.123+02:00", "2026-01-02T03:04:05x1Z",
	"2026-01-02T03:04:05+99:99", "2026-02-30T03:04:05Z", "2026-01-02T03:04:05ZT",
}

// eachLeaf calls f for each field of s that holds no other. nest returns the resource that has a value in
// that field.
func eachLeaf(
	s *apiextensionsv1.JSONSchemaProps, nest func(any) any, f func(*apiextensionsv1.JSONSchemaProps, func(any) any),
) {
	for name, child := range s.Properties {
		eachLeaf(&child, func(v any) any { return nest(map[string]any{name: v}) }, f)
	}
	switch {
	case s.Items != nil:
		eachLeaf(s.Items.Schema, func(v any) any { return nest([]any{v}) }, f)
	case s.AdditionalProperties != nil:
		eachLeaf(s.AdditionalProperties.Schema, func(v any) any { return nest(map[string]any{"key": v}) }, f)
	case s.Type != "object":
		f(s, nest)
	}
}

// admitted returns the values that the API server admits for a field. They are the edgeValues, the field's
// bounds, and texts that are drawn from its pattern.
func admitted(t *testing.T, s *apiextensionsv1.JSONSchemaProps) (all []any) {
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	var internal apiextensions.JSONSchemaProps
	must(apiextensionsv1.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(s, &internal, nil))
	validator, _, err := validation.NewSchemaValidator(&internal)
	must(err)
	structural, err := schema.NewStructural(&internal)
	must(err)
	rules := cel.NewValidator(structural, false, math.MaxInt32)

	candidates := append([]any{}, edgeValues...)
	for _, bound := range []*float64{s.Minimum, s.Maximum} {
		if bound != nil {
			candidates = append(candidates, int64(*bound))
		}
	}
	for seed := 0; s.Pattern != "" && seed < 100; seed++ {
		candidates = append(candidates, rapid.StringMatching(s.Pattern).Example(seed))
	}
	for _, v := range candidates {
		if len(validation.ValidateCustomResource(nil, v, validator)) > 0 {
			continue
		}
		if errs, _ := rules.Validate(t.Context(), nil, structural, v, nil, math.MaxInt32); len(errs) == 0 {
			all = append(all, v)
		}
	}
	return all
}

// A value that Go can't decode stalls its agent, so the API server should reject it at once.
func TestEveryValueThatASchemaAdmitsIsDecoded(t *testing.T) {
	for plural, empty := range map[string]func() any{
		"taudaemons":   func() any { return &v1alpha1.TauDaemon{} },
		"riskpolicies": func() any { return &v1alpha1.RiskPolicy{} },
	} {
		decoded := 0
		root := readCRDOf(t, plural).Spec.Versions[0].Schema.OpenAPIV3Schema
		eachLeaf(root, func(v any) any { return v }, func(s *apiextensionsv1.JSONSchemaProps, nest func(any) any) {
			for _, v := range admitted(t, s) {
				text, _ := json.Marshal(nest(v)) // these types always encode
				if err := v1alpha1.UnmarshalStrict(text, empty()); err != nil {
					t.Errorf("the schema of %s admits %s, which Go can't decode: %v", plural, text, err)
					return
				}
				decoded++
			}
		})
		if decoded < 100 {
			t.Errorf("%s: expected many admitted values, found %d", plural, decoded)
		}
	}
}

func TestQuantityThatMatchesItsPatternParses(t *testing.T) {
	spec := readCRD(t).Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"]
	pattern := spec.Properties["pod"].Properties["resources"].Properties["limits"].AdditionalProperties.Schema.Pattern
	rapid.Check(t, func(t *rapid.T) {
		r := v1alpha1.Resources{Limits: v1alpha1.ResourceList{
			"memory": v1alpha1.Quantity(rapid.StringMatching(pattern).Draw(t, "quantity")),
		}}
		if got, err := r.Requirements(); err != nil || len(got.Limits) != 1 {
			t.Fatalf("expected one limit, found %v and %v", got, err)
		}
	})
}

func TestQuantityThatWasStoredEarlierIsDecodedAndNamed(t *testing.T) {
	for _, stored := range []string{"1e1.5", "1e99999999999999999999", "1e-999999999"} {
		var list v1alpha1.TauDaemonList
		text := `{"items": [{"spec": {"pod": {"resources": {"requests": {"cpu": 2, "memory": "` + stored + `"}}}}}]}`
		if err := utiljson.Unmarshal([]byte(text), &list); err != nil {
			t.Fatal(err)
		}
		got, err := list.Items[0].Spec.Pod.Resources.Requirements()
		want := fmt.Sprintf("requests.memory must be a quantity such as 500m or 128Mi, got %q", stored)
		if err == nil || err.Error() != want || got.Requests.Cpu().Value() != 2 {
			t.Errorf("expected 2 CPUs and the error %q, found %v and %v", want, got, err)
		}
	}
}

func TestUndecodableValueIsNamedAndTheRestIsKept(t *testing.T) {
	cause := regexp.MustCompile(` can't be decoded \([^;]+\)`)
	for _, c := range []struct{ stored, kept, spec, status string }{
		{`"spec":{"ledger":{"volume":{"size":"1e1.5"}},"mode":"Live"}`, `"spec":{"mode":"Live"}`,
			"spec.ledger.volume.size", ""},
		{`"spec":{"economics":1,"suspend":true},"status":[]`, `"spec":{"suspend":true}`, "spec.economics", "status"},
		{`"status":{"archive":{"pendingSince":{},"witnessedIn":"s"}}`, `"status":{"archive":{"witnessedIn":"s"}}`,
			"", "status.archive.pendingSince"},
		{`"status":{"unresolvedOrder":{"since":"x"},"ledger":{"size":9}}`, `"status":{"ledger":{"size":9}}`,
			"", "status.unresolvedOrder.since"},
		{`"status":{"conditions":[1,{"type":"A"},1,1,1]}`, `"status":{"conditions":[{"type":"A"}]}`,
			"", "status.conditions[0]; status.conditions[2]; status.conditions[3]; and 1 more"},
	} {
		resource := func(parts string) []byte {
			return []byte(`{` + parts + `,"kind":"TauDaemon","metadata":{"name":"eth"}}`)
		}
		var got, want v1alpha1.TauDaemon
		if err := v1alpha1.UnmarshalStrict(resource(c.kept), &want); err != nil {
			t.Fatal(err)
		}
		want.Undecoded = v1alpha1.Undecoded{Spec: c.spec, Status: c.status}
		if err := utiljson.Unmarshal(resource(c.stored), &got); err != nil {
			t.Fatal(err)
		}
		got.Undecoded.Spec = cause.ReplaceAllString(got.Undecoded.Spec, "")
		got.Undecoded.Status = cause.ReplaceAllString(got.Undecoded.Status, "")
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", c.stored, diff)
		}
	}
}

func TestUnmarshalStrictRejectsWhatAClientTolerates(t *testing.T) {
	for _, text := range []string{`{"spec":1}`, `{"spec":{"unknown":1}}`} {
		for _, into := range []any{&v1alpha1.TauDaemon{}, &v1alpha1.RiskPolicy{}} {
			if v1alpha1.UnmarshalStrict([]byte(text), into) == nil {
				t.Errorf("expected an error for %s as a %T", text, into)
			}
		}
	}
}
