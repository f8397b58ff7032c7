package desired_test

import (
	"encoding/json"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/agentspec/proof"
)

// Karpenter adds no node for a pod that requires anything of a node's name.
func TestNoPodRequiresAnythingOfANodesName(t *testing.T) {
	td, daemonTrial, strategyTrial := trialPods(t, desired.TrialChecks{})
	agent, err := desired.Render(td, settings, tauSpecs, "")
	if err != nil {
		t.Fatal(err)
	}
	specOf := func(applied any) (spec corev1.PodSpec) {
		text, err := json.Marshal(applied)
		if err == nil {
			err = json.Unmarshal(text, &spec)
		}
		if err != nil {
			t.Fatal(err)
		}
		return spec
	}
	pods := map[string]corev1.PodSpec{
		"daemon":         specOf(agent.Template.Apply.Spec),
		"strategy":       specOf(agent.Strategy),
		"daemon trial":   daemonTrial.Spec,
		"strategy trial": strategyTrial.Spec,
		"prover":         desired.BuildProofJob(td, &settings, &proof.Request{}).Spec.Template.Spec,
	}
	desired.PlaceStandby(agent.Template.Apply.Spec, "eth-taud-0", "node-2")
	pods["standby"] = specOf(agent.Template.Apply.Spec)
	for name, pod := range pods {
		var terms []corev1.NodeSelectorTerm
		if a := pod.Affinity; a != nil && a.NodeAffinity != nil &&
			a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution != nil {
			terms = a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms
		}
		if len(terms) > 0 || len(pod.NodeSelector) > 0 || pod.NodeName != "" {
			t.Errorf("%s: want no required node, got %+v, %v and %q", name, terms, pod.NodeSelector, pod.NodeName)
		}
	}
}
