package v1alpha1_test

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	rbacv1 "k8s.io/api/rbac/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// oversized returns, by path, a value of s for each list, map or string in s that the schema does not
// bound. That list or map has 2,001 entries, and that string has 128 KiB.
func oversized(path string, s *apiextensionsv1.JSONSchemaProps) map[string]any {
	all := map[string]any{}
	descend := func(step string, child *apiextensionsv1.JSONSchemaProps, nest func(any) any) {
		for path, value := range oversized(path+step, child) {
			all[path] = nest(value)
		}
	}
	for name, child := range s.Properties {
		descend("."+name, &child, func(v any) any { return map[string]any{name: v} })
	}
	switch {
	case s.Items != nil:
		descend("[]", s.Items.Schema, func(v any) any { return []any{v} })
		if s.MaxItems == nil {
			all[path] = make([]any, 2001)
		}
	case s.AdditionalProperties != nil || ptr.Deref(s.XPreserveUnknownFields, false):
		if s.AdditionalProperties != nil {
			descend(".*", s.AdditionalProperties.Schema, func(v any) any { return map[string]any{"key": v} })
		}
		if s.MaxProperties == nil {
			all[path] = manyKeys(2001)
		}
	case s.Type == "string" || s.XIntOrString:
		if s.MaxLength == nil && s.Enum == nil {
			all[path] = strings.Repeat("1", 128<<10)
		}
	}
	return all
}

func manyKeys(n int) map[string]any {
	keys := map[string]any{}
	for i := range n {
		keys[fmt.Sprint("k", i)] = nil
	}
	return keys
}

func decode(t *testing.T, resource map[string]any, into any) {
	t.Helper()
	text, err := json.Marshal(resource)
	if err == nil {
		err = json.Unmarshal(text, into)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// TestEveryListMapAndStringOfASpecIsBounded checks that a tenant's manifest costs the operator a
// bounded amount.
func TestEveryListMapAndStringOfASpecIsBounded(t *testing.T) {
	tried := 0
	for plural, problemOf := range map[string]func(resource map[string]any) string{
		"taudaemons": func(resource map[string]any) string {
			var td v1alpha1.TauDaemon
			decode(t, resource, &td)
			return td.Undecoded.Spec
		},
		"riskpolicies": func(resource map[string]any) string {
			var policy v1alpha1.RiskPolicy
			decode(t, resource, &policy)
			return policy.Undecoded.Spec
		},
	} {
		spec := readCRDOf(t, plural).Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"]
		for path, value := range oversized("spec", &spec) {
			tried++
			if problem := problemOf(map[string]any{"spec": value}); !strings.Contains(problem, " is too large (") {
				t.Errorf("%s: expected a bound on %s in the schema or in size_limits.go, found none", plural, path)
			}
		}
	}
	if tried < 100 {
		t.Errorf("expected the many unbounded fields of an affinity, found %d fields", tried)
	}
}

// A status is not bounded while it is decoded, because a part that is left out may hold an agent's losses.
func TestNoUserRoleMayWriteAStatus(t *testing.T) {
	text, err := os.ReadFile("../../config/crd/user_roles.yaml")
	if err != nil {
		t.Fatal(err)
	}
	coversStatus := func(resource string) bool { return resource == "*" || strings.HasSuffix(resource, "/status") }
	for document := range strings.SplitSeq(string(text), "\n---\n") {
		var role rbacv1.ClusterRole
		if err := yaml.UnmarshalStrict([]byte(document), &role); err != nil {
			t.Fatal(err)
		}
		for _, rule := range role.Rules {
			if slices.ContainsFunc(rule.Resources, coversStatus) && !slices.Equal(rule.Verbs, []string{"get"}) {
				t.Errorf("%s: expected only get on %v, found %v", role.Name, rule.Resources, rule.Verbs)
			}
		}
	}
}

func TestFieldIsLeftOutJustAboveItsLimits(t *testing.T) {
	const entries = "spec.pod is too large (it may have at most 2000 list items and fields, and has 2001)"
	image := func(bytes int) any { return map[string]any{"image": strings.Repeat("a", bytes-len(`{"image":""}`))} }
	emptyItems := func(n int) any { return map[string]any{"tolerations": make([]struct{}, n)} }
	for name, c := range map[string]struct {
		pod  any
		want string
	}{
		"the most bytes": {image(131072), ""},
		"one more byte": {image(131073),
			"spec.pod is too large (it may have at most 131072 bytes as JSON, and has 131073)"},
		"the most entries":      {emptyItems(1999), ""},
		"one more entry":        {emptyItems(2000), entries},
		"punctuation in a text": {map[string]any{"image": strings.Repeat(`",]}`, 5000)}, ""},
		"entries after a backslash": {
			map[string]any{"image": `\`, "tolerations": make([]struct{}, 1999)}, entries},
	} {
		var td v1alpha1.TauDaemon
		decode(t, map[string]any{"spec": map[string]any{"mode": "Live", "pod": c.pod, "suspend": true}}, &td)
		if td.Undecoded.Spec != c.want {
			t.Errorf("%s: expected the problem %q, found %q", name, c.want, td.Undecoded.Spec)
		}
		if leftOut := cmp.Equal(td.Spec.Pod, v1alpha1.PodSpec{}); leftOut != (c.want != "") {
			t.Errorf("%s: expected spec.pod to be left out exactly if there is a problem, found %t", name, leftOut)
		}
		if td.Spec.Mode != v1alpha1.ModeLive || !td.Spec.Suspend {
			t.Errorf("%s: expected the other fields, found mode %q and suspend %t", name, td.Spec.Mode, td.Spec.Suspend)
		}
	}
}

func TestLargeMetadataIsLeftOutAndNamed(t *testing.T) {
	var td v1alpha1.TauDaemon
	decode(t, map[string]any{
		"metadata": map[string]any{
			"name":            "eth",
			"annotations":     manyKeys(2001),
			"finalizers":      make([]string, 2001),
			"labels":          manyKeys(2001),
			"managedFields":   make([]struct{}, 2001),
			"ownerReferences": make([]struct{}, 2001),
		},
		"spec": map[string]any{"suspend": 1},
	}, &td)
	const cause = " is too large (it may have at most 2000 list items and fields, and has 2001); "
	want := "metadata.annotations" + cause + "metadata.finalizers" + cause + "metadata.labels" + cause +
		"metadata.ownerReferences" + cause +
		"spec.suspend can't be decoded (1 is too large, or of the wrong type)"
	if diff := cmp.Diff(want, td.Undecoded.Spec); diff != "" {
		t.Errorf("the problems (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(metav1.ObjectMeta{Name: "eth", Annotations: map[string]string{}}, td.ObjectMeta); diff != "" {
		t.Errorf("the metadata (-want +got):\n%.2000s", diff)
	}
}
