package agent

import (
	"errors"
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

func TestOutsideThePolicyOfItsFileADaemonOnlyGuards(t *testing.T) {
	t.Parallel()
	for want, change := range map[string]func(*config.Config){
		"a typo": func(c *config.Config) { c.BadPolicy = errors.New("a typo") },
		"spec.economics.capital: the RiskPolicy requires at most 1,": func(c *config.Config) {
			c.Policy = &v1alpha1.RiskPolicy{}
			c.Policy.Spec.Allocations = []v1alpha1.Allocation{{Name: c.Resource.Name, Capital: "1"}}
		},
	} {
		h := newHolder(t)
		h.change = change
		if held, decision, err := h.run(2, func() {}); !held || err != nil {
			t.Fatalf("%s: expected the position to be kept, found %q and %v", want, decision, err)
		}
		h.expectOnlyAnExit(want)
	}
}
