//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/specs"
)

// TestWrongKernelNeverTradesLive gives a Live agent a kernel that parses and ignores its stop-loss,
// and then a correct kernel of the user's own.
func TestWrongKernelNeverTradesLive(t *testing.T) {
	t.Parallel()
	const (
		name = "proof"
		stay = "ostate[t-1] & (iprice[t] & oholding[t-1])' & ihold_expired[t]'"
	)
	good := specs.Bundled()["v35_long_hold.tau"]
	if !strings.Contains(good, stay) {
		t.Fatalf("expected %q in the kernel, found none", stay)
	}
	setKernel := func(text string) {
		apply(t, fmt.Sprintf(
			`{apiVersion: v1, kind: ConfigMap, metadata: {name: %s, namespace: %s}, data: {kernel.tau: %q}}`, name,
			namespace, text))
	}
	m := openMarket(t, 0)
	setKernel(strings.Replace(good, stay, "ostate[t-1] & ihold_expired[t]'", 1))
	kubectl(t, "-n", namespace, "create", "secret", "generic", name, "--from-literal=api-key=key",
		"--from-literal=private-key=c2VjcmV0", "--from-literal=allowed-hosts="+hostIP)
	t.Cleanup(func() { deleteOnceAllowed(t, "-n", namespace, "secret/"+name, "configmap/"+name) })
	// Short limits prove faster.
	edits := append(m.edits("holds"), "NAME", name, "{clearTicks: 6}", "{clearTicks: 2, failHoldTicks: 2}",
		"cooldownTicks: 0", "cooldownTicks: 0, maxPositionTicks: 20", "spec:\n",
		fmt.Sprintf("spec:\n  mode: Live\n  market: ETH/USD\n  venue: {kraken: {url: %q, secretRef: {name: %s}}}\n"+
			"  engine: {specs: {configMapRef: {name: %[2]s}}}\n", m.url, name))
	apply(t, strings.NewReplacer(edits...).Replace(mustRead(t, "agent.yaml")))
	t.Cleanup(func() {
		abandon(t, client.InNamespace(namespace), client.MatchingFields{"metadata.name": name})
		remove(t, name)
	})

	td, took := eventually(t, name, 4*time.Minute, "a refutation", func(td v1alpha1.TauDaemon) bool {
		return condition(td, v1alpha1.ConditionSpecsProven).Status == metav1.ConditionFalse
	})
	c := condition(td, v1alpha1.ConditionSpecsProven)
	t.Logf("%s after %.1f s: %s", c.Reason, took.Seconds(), c.Message)
	if c.Reason != "Refuted" || !strings.Contains(td.Status.Proof.Detail, "the first boot") || pod(t, name) != nil ||
		len(m.Log()) > 0 {
		t.Fatalf("expected a trace, no pod and no request to the exchange, found %+v and %q", c, m.Log())
	}

	setKernel(good + "# mine\n")
	patch(t, name, `{"spec":{"logLevel":"debug"}}`) // an edit makes the operator read the ConfigMap now
	_, took = eventually(t, name, 4*time.Minute, "a buy with the proven kernel", func(td v1alpha1.TauDaemon) bool {
		return condition(td, v1alpha1.ConditionSpecsProven).Reason == "Proven" && m.Balance("XETH") == 2*fixed.One
	})
	t.Logf("proven, and bought, %.1f s after the fix", took.Seconds())
}
