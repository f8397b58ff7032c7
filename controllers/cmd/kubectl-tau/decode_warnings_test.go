package main

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

func TestUndecodableAgentIsNamedAndStillTakesCommands(t *testing.T) {
	p := plugin{client: envtest.Client(t), namespace: envtest.Namespace(t)}
	td := &v1alpha1.TauDaemon{
		ObjectMeta: metav1.ObjectMeta{Namespace: p.namespace, Name: "odd"},
		Spec: v1alpha1.TauDaemonSpec{
			Economics: v1alpha1.EconomicsSpec{TradeQuantity: "1"},
			Pod:       v1alpha1.PodSpec{NodeSelector: map[string]string{"a": "b"}},
		},
	}
	if err := p.client.Create(t.Context(), td); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = p.client.Delete(t.Context(), td) }() // other tests list all namespaces
	envtest.Corrupt(t, "taudaemons", client.ObjectKeyFromObject(td), `"pod":\{`,
		`${0}"topologySpreadConstraints":[{"maxSkew":9999999999,"topologyKey":"a","whenUnsatisfiable":"b"}],`)

	expect(t, p, "flatten odd --wait=0", true)
	want := p.namespace + "/odd is shown in part, because spec.pod.topologySpreadConstraints[0].maxSkew"
	for _, command := range []string{"status -A", "status -o json", "status odd", "defaults odd"} {
		expect(t, p, command, true, want)
	}
}
