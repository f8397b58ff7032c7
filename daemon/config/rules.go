package config

import (
	"fmt"

	"k8s.io/utils/lru"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/config/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
)

// provenRules holds the latest results of newRules, so that the trials of a search share a proof.
var provenRules = lru.New(256)

// newRules returns the proven rules. They are shared, and must not be changed.
func newRules(given []v1alpha1.Rule, p *agentspec.Problems) []rules.Rule {
	key := fmt.Sprintf("%q", given)
	if known, ok := provenRules.Get(key); ok {
		return known.([]rules.Rule)
	}
	proven, problems := agentspec.ProveRules(given)
	if len(problems) == 0 {
		provenRules.Add(key, proven)
	}
	*p = append(*p, problems...)
	return proven
}
