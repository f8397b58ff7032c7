package monitoring

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"
)

// TestAgentsKeepTheirSeriesAcrossRestarts checks that an agent's instance label is its pod's name,
// because its address changes with each restart. The chart's tests compare the chart with
// these files.
func TestAgentsKeepTheirSeriesAcrossRestarts(t *testing.T) {
	type relabeling struct {
		SourceLabels []string
		TargetLabel  string
	}
	type endpoint struct{ Relabelings []relabeling }
	expected := []endpoint{{[]relabeling{{[]string{"__meta_kubernetes_pod_name"}, "instance"}}}}
	for _, file := range []string{"config/monitoring/pod_monitors.yaml", "config/service-monitors/monitors.yaml"} {
		text, err := os.ReadFile(filepath.Join(root, file))
		if err != nil {
			t.Fatal(err)
		}
		var found []endpoint
		for document := range strings.SplitSeq(string(text), "\n---\n") {
			var monitor struct {
				Metadata struct{ Name string }
				Spec     struct{ PodMetricsEndpoints, Endpoints []endpoint }
			}
			if err := yaml.Unmarshal([]byte(document), &monitor); err != nil {
				t.Fatalf("%s: %v", file, err)
			}
			if monitor.Metadata.Name == "taudaemon-agents" {
				found = append(monitor.Spec.PodMetricsEndpoints, monitor.Spec.Endpoints...)
			}
		}
		if diff := cmp.Diff(expected, found); diff != "" {
			t.Errorf("%s: endpoints of taudaemon-agents (-expected +found):\n%s", file, diff)
		}
	}
}
