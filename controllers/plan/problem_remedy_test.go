package plan_test

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/controllers/plan"
)

func TestRemedyAddsWhatOnlyTheOperatorKnows(t *testing.T) {
	const rollBack, restart = "helm rollback", "kubectl tau restart btc"
	for _, c := range []struct{ code, waitsFor, want string }{
		{"SellNotPermitted", "SellNotPermitted", rollBack},
		{"SellNotPermitted", "", restart},
		{"SecretUnusable", "SellNotPermitted", restart},
		{"GasBalanceLow", "", ""},
		{"NoSuchCode", "NoSuchCode", ""},
	} {
		got := plan.Remedy(c.code, "btc", c.waitsFor)
		for _, advice := range []string{rollBack, restart} {
			if strings.Contains(got, advice) != (advice == c.want) {
				t.Errorf("%s while the rollout waits for %q: want only the advice %q, got %q",
					c.code, c.waitsFor, c.want, got)
			}
		}
	}
}
