package config

import (
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
)

func TestOutageRuleIsTheSameOnAHostAndInAPod(t *testing.T) {
	const (
		own    = "strategy: {inbox: {}}, "
		kraken = "venue: {kraken: {}}, "
		live   = "mode: Live, " + kraken
	)
	for spec, want := range map[string]core.OutageParams{
		live:                                       {},
		live + "oracle: {maxAgeHeld: 7s}":          {GraceMS: 7000},
		live + own:                                 {GraceMS: 300_000, Hold: core.HoldWithStop},
		live + own + "oracle: {maxAgeHeld: 5m}":    {GraceMS: 300_000},
		live + own + "oracle: {maxAgeHeld: 0s}":    {},
		live + own + "risk: {exchangeStop: false}": {GraceMS: 300_000},
		own:          {GraceMS: 300_000},
		own + kraken: {GraceMS: 300_000, Hold: core.HoldWithStop},
		own + kraken + "risk: {exchangeStop: false}": {GraceMS: 300_000},
		own + "risk: {exchangeStop: true}":           {GraceMS: 300_000, Hold: core.HoldWithStop},
	} {
		var td v1alpha1.TauDaemon
		td.Spec.Oracle.MaxAge = "1m"
		if err := yaml.Unmarshal([]byte("{"+spec+"}"), &td.Spec); err != nil {
			t.Fatal(err)
		}
		for where, td := range map[string]*v1alpha1.TauDaemon{"on a host": &td, "in a pod": agentspec.ForDaemon(&td)} {
			if got := outageParams(&td.Spec); got != want {
				t.Errorf("%s, %s: want %+v, got %+v", spec, where, want, got)
			}
		}
	}
}
