package gitops

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/fluxcd/pkg/envsubst"
	"github.com/fluxcd/pkg/ssa/utils"
	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// TestFluxSubstitutionChangesNothingThatWeShip treats each object as a Kustomization with postBuild does.
func TestFluxSubstitutionChangesNothingThatWeShip(t *testing.T) {
	const config = "../../../../config/"
	tier.Reads(t, config)
	patterns := []string{"*/kustomization.yaml", "policy/*.yaml", "samples/*/*.yaml", "samples/*/kagent/*"}
	for _, pattern := range patterns {
		files, err := filepath.Glob(config + pattern)
		if err != nil || len(files) == 0 {
			t.Fatalf("expected files for %s, found %v, %v", pattern, files, err)
		}
		for _, file := range files {
			if strings.Contains(file, "09-five-pairs") { // Flux substitutes nothing in a Helm chart.
				continue
			}
			objects, err := utils.ReadObjects(strings.NewReader(build(t, file)))
			must(t, err)
			for _, object := range objects {
				if object.GetAnnotations()["kustomize.toolkit.fluxcd.io/substitute"] == "disabled" {
					continue
				}
				want := utils.ObjectToYAML(object)
				got, err := envsubst.Eval(want, func(string) (string, bool) { return "", true })
				if diff := cmp.Diff(want, got); err != nil || diff != "" {
					t.Errorf("%s, %s: %v\n%s", file, utils.FmtUnstructured(object), err, diff)
				}
			}
		}
	}
}

// build returns the objects of a file, or those that a kustomization makes.
func build(t *testing.T, file string) string {
	t.Helper()
	if filepath.Base(file) != "kustomization.yaml" {
		text, err := os.ReadFile(file)
		must(t, err)
		return string(text)
	}
	text, stderr, err := envtest.Kustomize(t, filepath.Dir(file))
	if err != nil {
		t.Fatalf("kubectl kustomize for %s: %v: %s", file, err, stderr)
	}
	return text
}
