package desired_test

import (
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/config/agentspec"
)

// variable returns the value of a variable in the daemon's container.
func variable(agent *desired.Agent, name string) string {
	for _, v := range agent.Template.Apply.Spec.Containers[0].Env {
		if *v.Name == name {
			return *v.Value
		}
	}
	return ""
}

// configOf returns the configuration that the daemon derives from the mounted manifest.
func configOf(t *testing.T, agent *desired.Agent) *config.Config {
	t.Helper()
	type strict v1alpha1.TauDaemon // without the UnmarshalJSON method, which tolerates mistakes
	td := &v1alpha1.TauDaemon{}
	if err := yaml.UnmarshalStrict([]byte(agent.ConfigMap.Data["agent.yaml"]), (*strict)(td)); err != nil {
		t.Fatal(err)
	}
	m := config.Machine{
		Admitted:        variable(agent, "TAUD_ADMITTED") == "true",
		TauRoot:         variable(agent, "TAUD_TAU_ROOT"),
		StrategyAddress: variable(agent, "TAUD_STRATEGY_ADDRESS"),
	}
	c, err := config.New(td, m.WithDefaults("/"), agentspec.Origin{})
	if err != nil {
		t.Fatal(err)
	}
	return c
}
