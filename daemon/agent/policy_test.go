package agent

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/config/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
)

func TestEachDaemonInAClusterPollsThePolicy(t *testing.T) {
	s, err := load(folder(t))
	if err != nil {
		t.Fatal(err)
	}
	if p := (&daemon{Setup: s, api: newLease(nil)}).pollPolicy(t.Context()); p == nil || !p.Latest().Unbound {
		t.Error("on paper: expected a poller that does not bind the agent")
	}
	s.Config.Mode = config.ModeLive
	if (&daemon{Setup: s}).pollPolicy(t.Context()) != nil {
		t.Error("outside a cluster: expected no policy, found one")
	}
	for required, want := range map[string]core.PolicyVerdict{"": core.PolicyAbsent, "true": core.PolicyRequired} {
		t.Setenv(agentspec.EnvRequirePolicy, required)
		p := (&daemon{Setup: s, api: newLease(nil)}).pollPolicy(t.Context())
		if <-p.Changed(); p.Latest().Policy.Verdict != want {
			t.Errorf("required %q: expected %s, found %+v", required, want, p.Latest().Policy)
		}
	}
}
