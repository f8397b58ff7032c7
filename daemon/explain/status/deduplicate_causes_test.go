package status_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
)

func TestToldOmitsOnlyTheBlocksThatItExplains(t *testing.T) {
	type blocks = []v1alpha1.Block
	var (
		cooldown = v1alpha1.Block{Code: "Cooldown", Kind: v1alpha1.BlockTrade}
		paused   = v1alpha1.Block{Code: "Paused", Kind: v1alpha1.BlockPause}
		balances = v1alpha1.Block{Code: "BalancesUnknown", Kind: v1alpha1.BlockLimit}
		warning  = v1alpha1.Block{Code: "Warning", Kind: v1alpha1.BlockLimit}
	)
	for name, c := range map[string]struct {
		problem     string
		given, want blocks
	}{
		"a cooldown alone":                 {"StrategyDown", blocks{cooldown}, blocks{cooldown}},
		"a cooldown during a pause":        {"StrategyDown", blocks{paused, cooldown}, blocks{paused}},
		"a consequence of the problem":     {"VenueUnavailable", blocks{balances, paused}, blocks{paused}},
		"a warning about the problem":      {"VenueUnavailable", blocks{warning}, nil},
		"a warning about an earlier block": {"StrategyDown", blocks{balances, warning}, blocks{balances}},
	} {
		r := &v1alpha1.Report{Blocks: c.given, Anomaly: &v1alpha1.AnomalyReport{Code: "VenueUnreachable"}}
		told := status.Told{}.With([]v1alpha1.Problem{{Code: c.problem}})
		if diff := cmp.Diff(c.want, told.Blocks(r)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
