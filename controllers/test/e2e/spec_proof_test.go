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
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/specs"
)

// TestWrongKernelNeverTradesLive gives a Live agent a kernel that ignores its stop-loss, one that
// buys only once, and then a correct kernel of the user's own. Once the agent holds a position, it
// adds a rule whose example fails.
func TestWrongKernelNeverTradesLive(t *testing.T) {
	t.Parallel()
	const (
		name = "proof"
		stay = "ostate[t-1] & (iprice[t] & oholding[t-1])' & ihold_expired[t]'"
		lock = "(olock[t]         = ostate[t]"
	)
	good := specs.Bundled()["v35_long_hold.tau"] + "# mine\n"
	if !strings.Contains(good, stay) || !strings.Contains(good, lock) {
		t.Fatalf("expected %q and %q in the kernel, found\n%s", stay, lock, good)
	}
	setSpecs := func(data string) {
		apply(t, fmt.Sprintf(`{apiVersion: v1, kind: ConfigMap, metadata: {name: %s, namespace: %s}, data: {%s}}`,
			name, namespace, data))
	}
	setKernel := func(text string) { setSpecs(fmt.Sprintf("kernel.tau: %q", text)) }
	// An edit of the resource makes the operator read the ConfigMap now.
	reread := func(level string) { patch(t, name, `{"spec":{"logLevel":"`+level+`"}}`) }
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

	refuted := "" // the digest of the last proof
	expectRefutation := func(property string) {
		t.Helper()
		td, took := eventually(t, name, 4*time.Minute, "a verdict", func(td v1alpha1.TauDaemon) bool {
			return td.Status.Proof != nil && td.Status.Proof.Digest != refuted && td.Status.Proof.Outcome != ""
		})
		refuted = td.Status.Proof.Digest
		c := condition(td, v1alpha1.ConditionSpecsProven)
		t.Logf("%s after %.1f s: %s", c.Reason, took.Seconds(), c.Message)
		trace := td.Status.Proof.Detail
		if c.Status != metav1.ConditionFalse || c.Reason != "Refuted" || !strings.Contains(trace, property) ||
			!strings.Contains(trace, "the first boot") {
			t.Fatalf("expected a trace that refutes %q, found %+v and\n%s", property, c, trace)
		}
		if pod(t, name) != nil || len(m.Log()) > 0 {
			t.Fatalf("expected no pod and no request to the exchange, found the requests %q", m.Log())
		}
	}
	expectRefutation("REFUTED")
	setKernel(strings.Replace(good, lock, lock+" | olock[t-1]", 1))
	reread("debug")
	expectRefutation("can buy again")

	setKernel(good)
	reread("info")
	_, took := eventually(t, name, 4*time.Minute, "a buy with the proven kernel", func(td v1alpha1.TauDaemon) bool {
		return condition(td, v1alpha1.ConditionSpecsProven).Reason == "Proven" && m.Balance("XETH") == 2*fixed.One
	})
	t.Logf("proven, and bought, %.1f s after the fix", took.Seconds())

	before := pod(t, name).UID
	setSpecs(fmt.Sprintf("kernel.tau: %q, two-losses.tau: %q", good,
		"# example: lost, 1h lost -> allowed\n"+configtest.TwoLosses))
	reread("debug")
	td, _ := eventually(t, name, time.Minute, "a ban on buys", func(td v1alpha1.TauDaemon) bool {
		return condition(td, v1alpha1.ConditionStalled).Reason == v1alpha1.ReasonInvalidConfig &&
			lastReport(t, td).ReduceOnly
	})
	const step = `step 2, "1h lost -> allowed"`
	if message := condition(td, v1alpha1.ConditionStalled).Message; !strings.Contains(message, step) {
		t.Errorf("expected %s in the status, found %q", step, message)
	}
	if after := pod(t, name); after == nil || after.UID != before || after.DeletionTimestamp != nil {
		t.Error("expected the same pod, found it replaced")
	}
}
