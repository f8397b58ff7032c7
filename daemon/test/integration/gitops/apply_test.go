package gitops

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/fluxcd/pkg/ssa"
	"github.com/fluxcd/pkg/ssa/utils"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

func TestMain(m *testing.M) { os.Exit(envtest.Run(m)) }

// TestFluxTakesOverEverySampleWithoutADiff applies each sample client-side, twice server-side, and then
// with the library of Flux's kustomize-controller, which first removes kubectl's field managers.
func TestFluxTakesOverEverySampleWithoutADiff(t *testing.T) {
	files, err := filepath.Glob("../../../../config/samples/*/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("expected samples, found %v, %v", files, err)
	}
	flux := ssa.NewResourceManager(envtest.Client(t), nil, ssa.Owner{
		Field: "kustomize-controller",
		Group: "kustomize.toolkit.fluxcd.io",
	})
	options := ssa.DefaultApplyOptions()
	options.Cleanup.Annotations = []string{"kubectl.kubernetes.io/last-applied-configuration"}
	options.Cleanup.FieldManagers = []ssa.FieldManager{
		{Name: "kubectl", OperationType: metav1.ManagedFieldsOperationApply},
		{Name: "kubectl", OperationType: metav1.ManagedFieldsOperationUpdate},
	}
	var all []*unstructured.Unstructured
	for _, file := range files {
		text, err := os.ReadFile(file)
		must(t, err)
		if !strings.Contains(string(text), "apiVersion: "+v1alpha1.GroupVersion.String()) {
			continue
		}
		objects, err := utils.ReadObjects(strings.NewReader(string(text)))
		must(t, err)
		for _, object := range objects {
			if object.GetAPIVersion() == v1alpha1.GroupVersion.String() {
				object.SetNamespace(envtest.Namespace(t))
				all = append(all, object)
			}
		}
	}
	text, err := utils.ObjectsToYAML(all)
	must(t, err)
	file := filepath.Join(t.TempDir(), "samples.yaml")
	must(t, os.WriteFile(file, []byte(text), 0o600))
	for _, flag := range []string{"--server-side=false", "--server-side", "--server-side"} {
		if _, stderr, err := envtest.Kubectl(t, "apply", "-f", file, flag); err != nil {
			t.Fatalf("kubectl apply %s: %v: %s", flag, err, stderr)
		}
	}
	for _, object := range all {
		_, err := flux.Apply(t.Context(), object, options)
		must(t, err)
		change, _, _, err := flux.Diff(t.Context(), object, ssa.DefaultDiffOptions())
		must(t, err)
		stored := object.DeepCopy()
		must(t, flux.Client().Get(t.Context(), client.ObjectKeyFromObject(object), stored))
		if change.Action != ssa.UnchangedAction || stored.GetGeneration() != 1 {
			t.Errorf("%s: want no diff and generation 1, got %s and %d",
				change.Subject, change.Action, stored.GetGeneration())
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
