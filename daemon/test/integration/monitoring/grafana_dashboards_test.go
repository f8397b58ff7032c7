package monitoring

import (
	"os"
	"testing"

	"github.com/grafana/grafana-foundation-sdk/go/cog/plugins"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
)

// TestGrafanaKnowsEveryFieldOfTheDashboards reads them with Grafana's own schema. Grafana itself
// would silently ignore a field that it does not know.
func TestGrafanaKnowsEveryFieldOfTheDashboards(t *testing.T) {
	plugins.RegisterDefaultPlugins()
	for _, name := range []string{"fleet.json", "agent.json"} {
		text, err := os.ReadFile(root + "/config/monitoring/" + name)
		if err != nil {
			t.Fatal(err)
		}
		board := dashboard.Dashboard{}
		for _, err := range []error{board.UnmarshalJSONStrict(text), board.Validate()} {
			if err != nil && err.Error() != "" { // without a complaint, the schema returns an empty error
				t.Errorf("%s: %v", name, err)
			}
		}
	}
}
