package agent

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

func TestEachDaemonInAClusterPollsThePolicy(t *testing.T) {
	s, err := load(folder(t))
	if err != nil {
		t.Fatal(err)
	}
	pod := inPod{api: newLease(nil)}
	if p := pod.pollPolicy(t.Context(), alone(&daemon{Setup: s})); p == nil || !p.Latest().Unbound {
		t.Error("on paper: expected a poller that does not bind the agent")
	}
	s.Config.Mode = config.ModeLive
	if (onHost{}).pollPolicy(t.Context(), alone(&daemon{Setup: s})) != nil {
		t.Error("outside a cluster: expected no policy, found one")
	}
	for required, want := range map[string]core.PolicyVerdict{"": core.PolicyAbsent, "true": core.PolicyRequired} {
		t.Setenv(agentspec.EnvRequirePolicy, required)
		p := (inPod{api: newLease(nil)}).pollPolicy(t.Context(), alone(&daemon{Setup: s}))
		if <-p.Changed(); p.Latest().Policy.Verdict != want {
			t.Errorf("required %q: expected %s, found %+v", required, want, p.Latest().Policy)
		}
	}
}
