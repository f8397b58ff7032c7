package desired_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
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
func configOf(t *testing.T, agent *desired.Agent) *configtest.Config {
	t.Helper()
	return configtest.OfPod(t, agent.ConfigMap.Data["agent.yaml"], func(name string) string {
		return variable(agent, name)
	})
}
