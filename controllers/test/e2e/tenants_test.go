//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// hostileAgent is a Paper agent with a name and an affinity.
const hostileAgent = `{"apiVersion": "taudaemon.io/v1alpha1", "kind": "TauDaemon", "metadata": {"name": %q},
"spec": {"economics": {"tradeQuantity": "1"}, "pod": {"affinity": %s}}}`

// repellingAffinity would keep the pods of the agent victim off every node.
const repellingAffinity = `{"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [{
"topologyKey": "kubernetes.io/os", "namespaceSelector": {},
"labelSelector": {"matchLabels": {"taudaemon.io/name": "victim"}}}]}}`

// hugeAffinity returns an affinity of 1.4 MB. Decoding and rendering two of them would take more memory
// than the chart gives the operator.
func hugeAffinity() string {
	return `{"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [` +
		strings.Repeat("{},", 480_000) + `{}]}}}`
}

// operatorPod returns the operator's pod, which must have the chart's memory limit.
func operatorPod(t *testing.T) corev1.Pod {
	t.Helper()
	for name, p := range list[corev1.Pod](t, "taudaemon-system", &corev1.PodList{}) {
		if !strings.HasPrefix(name, "taudaemon-manager-") || p.DeletionTimestamp != nil {
			continue
		}
		if limit := p.Spec.Containers[0].Resources.Limits.Memory().String(); limit != "256Mi" {
			t.Fatalf("expected the operator to have the chart's memory limit of 256Mi, found %s", limit)
		}
		return p
	}
	t.Fatal("expected a pod of the operator, found none")
	return corev1.Pod{}
}

// TestTenantStopsNeitherTheOperatorNorAnotherAgent is not parallel, because it checks that
// nothing restarts the operator.
func TestTenantStopsNeitherTheOperatorNorAnotherAgent(t *testing.T) {
	before := operatorPod(t)
	victim := create(t, "victim")
	firstPod := pod(t, "victim").UID

	d := &desk{story: tell(t, "hostile")} // After a failure, openDesk would log the huge manifests.
	kubectl(t, "-n", d.namespace, "create", "rolebinding", "tenant", "--clusterrole=taudaemon-editor", "--user=tenant")
	attacks := []struct{ name, affinity, message string }{
		{"repelling", repellingAffinity, "could keep the pods of other namespaces off a node"},
		{"huge-a", hugeAffinity(), "spec.pod is too large"},
		{"huge-b", hugeAffinity(), "spec.pod is too large"},
	}
	// Other tests list the agents of all namespaces, so these must be gone before the next test.
	t.Cleanup(func() { kubectl(t, "-n", d.namespace, "delete", "taudaemons", "--all", "--timeout=60s") })
	for _, a := range attacks {
		manifest := fmt.Sprintf(hostileAgent, a.name, a.affinity)
		if _, err := tryKubectl(manifest, "--as=tenant", "-n", d.namespace, "create", "-f", "-"); err != nil {
			t.Fatal(err)
		}
	}
	for _, a := range attacks {
		td := d.await(a.name, "Stalled", func(td v1alpha1.TauDaemon) bool {
			return condition(td, v1alpha1.ConditionStalled).Status == metav1.ConditionTrue
		})
		if got := condition(td, v1alpha1.ConditionStalled).Message; !strings.Contains(got, a.message) {
			t.Errorf("%s: expected a message with %q, found %q", a.name, a.message, got)
		}
	}

	patch(t, "victim", `{"spec":{"economics":{"minProfit":"1"}}}`)
	eventually(t, "victim", 60*time.Second, "a new daemon that runs", func(td v1alpha1.TauDaemon) bool {
		return epoch(td) > epoch(victim) && isRunning(td)
	})
	if pod(t, "victim").UID == firstPod {
		t.Error("expected a new pod of the victim, found the first one")
	}
	for name := range list[corev1.Pod](t, d.namespace, &corev1.PodList{}) {
		t.Errorf("expected no pod of the hostile tenant, found %s", name)
	}
	after := operatorPod(t)
	was := before.Status.ContainerStatuses[0]
	is := after.Status.ContainerStatuses[0]
	if after.UID != before.UID || is.RestartCount != was.RestartCount || is.State.Running == nil {
		t.Errorf("expected the operator to keep running, found pod %s with %+v", after.Name, is)
	}
}
