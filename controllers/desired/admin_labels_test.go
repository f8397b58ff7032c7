package desired_test

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
)

func TestPodLabelsReachEveryPodOfAnAgent(t *testing.T) {
	td := liveModel(t)
	td.Spec.Pod.Labels = map[string]string{"team": "a", "mesh": "on", "trusted": "yes"}
	settings := desired.Settings{Image: "taud:1"}
	with := func(entries string) *desired.Agent {
		if err := settings.PodLabels.Add(entries); err != nil {
			t.Fatal(err)
		}
		agent, err := desired.Render(td, settings, plantest.Specs, "")
		if err != nil {
			t.Fatal(err)
		}
		return agent
	}
	before := with("cost=7,mesh=off")
	agent := with("team")
	if agent.Template.Digest == before.Template.Digest {
		t.Error("expected a new label of the strategy to replace the pods, found the same template")
	}
	shown := func(l map[string]string) []string { return []string{l["cost"], l["team"], l["mesh"], l["trusted"]} }
	got := map[string][]string{
		"daemon":   shown(agent.Template.Apply.Labels),
		"strategy": shown(desired.BuildStrategyStatefulSet(td, agent, 1).Spec.Template.Labels),
		"proof":    shown(desired.BuildProofJob(td, &settings, agent.ProofRequest(&td.Spec)).Spec.Template.Labels),
	}
	want := map[string][]string{
		"daemon":   {"7", "a", "on", "yes"},
		"strategy": {"7", "a", "off", ""},
		"proof":    {"7", "a", "off", ""},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestPodLabelsRejectInvalidAndReservedOnes(t *testing.T) {
	for _, entry := range []string{"", "a b", "a=b c", "taudaemon.io/proof", "app.kubernetes.io/managed-by=x"} {
		if err := new(desired.PodLabels).Add(entry); err == nil {
			t.Errorf("%q: expected an error, found none", entry)
		}
	}
}

func TestPullSecretsOfTheAdministratorReachEveryPodOfAnAgent(t *testing.T) {
	td := liveModel(t)
	td.Spec.Pod.ImagePullSecrets = []v1alpha1.SecretReference{{Name: "own"}, {Name: "both"}}
	settings := desired.Settings{Image: "taud:1", PullSecrets: []string{"both", "chart"}}
	agent, err := desired.Render(td, settings, plantest.Specs, "")
	if err != nil {
		t.Fatal(err)
	}
	proof := desired.BuildProofJob(td, &settings, agent.ProofRequest(&td.Spec))
	for pod, secrets := range map[string]any{
		"daemon":   agent.Template.Apply.Spec.ImagePullSecrets,
		"strategy": agent.Strategy.ImagePullSecrets,
		"proof":    proof.Spec.Template.Spec.ImagePullSecrets,
	} {
		const want = `[{"name":"own"},{"name":"both"},{"name":"chart"}]`
		if got, err := json.Marshal(secrets); string(got) != want {
			t.Errorf("%s: expected %s, found %s (%v)", pod, want, got, err)
		}
	}
}
