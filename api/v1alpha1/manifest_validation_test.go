package v1alpha1_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/golden"
)

// strict refuses unknown fields, as kubectl does.
var strict = client.FieldValidation(metav1.FieldValidationStrict)

// leastRefused is how many refused manifests there are at least.
const leastRefused = 60

// TestRefusalsSayWhatToDo creates a resource with each spec of testdata/refused.txt, and compares
// what the API server says with the lines below it. A spec without economics gets some.
func TestRefusalsSayWhatToDo(t *testing.T) {
	const file = "testdata/refused.txt"
	c := envtest.Client(t)
	ns := envtest.Namespace(t)
	expected, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var found strings.Builder
	cases := 0
	for line := range strings.Lines(string(expected)) {
		text, isCase := strings.CutPrefix(line, "- ")
		if !isCase {
			continue
		}
		cases++
		spec := map[string]any{}
		if err := yaml.UnmarshalStrict([]byte(text), &spec); err != nil {
			t.Fatalf("%s: %s%v", file, line, err)
		}
		if _, has := spec["economics"]; !has {
			spec["economics"] = map[string]any{"tradeQuantity": "1"}
		}
		obj := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
		obj.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("TauDaemon"))
		obj.SetNamespace(ns)
		obj.SetName("x")
		err := c.Create(context.Background(), obj, strict, client.DryRunAll)
		found.WriteString(line)
		for _, said := range refusals(t, line, err) {
			fmt.Fprintf(&found, "    %s\n", said)
			if strings.Contains(said, "should match") {
				t.Errorf("expected a refusal in words, found a regular expression: %s", said)
			}
		}
	}
	if cases < leastRefused {
		t.Errorf("expected at least %d refused specs, found %d", leastRefused, cases)
	}
	golden.Compare(t, file, found.String())
}

// typeNames converts a type error of Kubernetes 1.34 to the wording of 1.37.
var typeNames = strings.NewReplacer(`type integer: "number"`, `type int32: "float64"`)

// refusals returns what the API server says of each wrong field.
func refusals(t *testing.T, spec string, err error) []string {
	t.Helper()
	var status apierrors.APIStatus
	switch {
	case err == nil:
		t.Errorf("expected a refusal, found it accepted: %s", spec)
		return nil
	case !errors.As(err, &status) || !apierrors.IsInvalid(err) && !apierrors.IsBadRequest(err):
		t.Errorf("expected the schema's refusal, found %v: %s", err, spec)
		return nil
	case status.Status().Details == nil || len(status.Status().Details.Causes) == 0:
		return []string{err.Error()}
	}
	var said []string
	for _, cause := range status.Status().Details.Causes {
		// The API server's remark that it did not check all rules names no field of ours.
		if cause.Field != "<nil>" && cause.Field != "" {
			said = append(said, cause.Field+": "+typeNames.Replace(withoutValue(cause.Message)))
		}
	}
	slices.Sort(said)
	return slices.Compact(said)
}

// withoutValue removes the wrong value from the begin of a message. Versions of Kubernetes show it
// in different ways.
func withoutValue(message string) string {
	text, found := strings.CutPrefix(message, "Invalid value: ")
	if !found {
		return message
	}
	if quoted, err := strconv.QuotedPrefix(text); err == nil {
		return strings.TrimPrefix(text[len(quoted):], ": ")
	}
	if number, rest, _ := strings.Cut(text, ": "); strings.Trim(number, "-0123456789.") == "" {
		return rest
	}
	return text
}

// TestAcceptedManifestsGetTheirDefaults creates every manifest of testdata/good. It compares the
// spec that the API server keeps with the golden file of the same name in testdata/accepted.
func TestAcceptedManifestsGetTheirDefaults(t *testing.T) {
	c := envtest.Client(t)
	ns := envtest.Namespace(t)
	paths, err := filepath.Glob("testdata/good/*.yaml")
	if err != nil || len(paths) == 0 {
		t.Fatalf("expected manifests in testdata/good, found none, %v", err)
	}
	for _, path := range paths {
		t.Run(filepath.Base(path), func(t *testing.T) {
			data, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			obj := &unstructured.Unstructured{}
			if err := yaml.UnmarshalStrict(data, &obj.Object); err != nil {
				t.Fatal(err)
			}
			obj.SetNamespace(ns)
			if err := c.Create(context.Background(), obj, strict); err != nil {
				t.Fatal(err)
			}
			found, err := yaml.Marshal(obj.Object["spec"])
			if err != nil {
				t.Fatal(err)
			}
			golden.Compare(t, filepath.Join("testdata/accepted", filepath.Base(path)), string(found))
		})
	}
}

func TestLiveResourceGetsNoDefaultsOfThePaperVenue(t *testing.T) {
	data, err := os.ReadFile("testdata/good/uniswap.yaml")
	if err != nil {
		t.Fatal(err)
	}
	obj := &unstructured.Unstructured{}
	if err := yaml.UnmarshalStrict(data, &obj.Object); err != nil {
		t.Fatal(err)
	}
	obj.SetNamespace(envtest.Namespace(t))
	if err := envtest.Client(t).Create(t.Context(), obj, strict); err != nil {
		t.Fatal(err)
	}
	spec := obj.Object["spec"].(map[string]any)
	if paper := spec["venue"].(map[string]any)["paper"]; spec["mode"] != "Live" || paper != nil {
		t.Errorf("expected mode Live without venue.paper, found %v with %v", spec["mode"], paper)
	}
}
