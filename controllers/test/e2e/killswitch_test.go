//go:build e2e

package e2e

import (
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// stopOperator scales the operator to 0 until the test ends. The test must not be parallel.
func stopOperator(t *testing.T) {
	t.Helper()
	const (
		namespace = "taudaemon-system"
		operator  = "deployment/taudaemon-manager"
	)
	replicas := kubectl(t, "-n", namespace, "get", operator, "-o", "jsonpath={.spec.replicas}")
	t.Cleanup(func() {
		kubectl(t, "-n", namespace, "scale", operator, "--replicas="+replicas)
		kubectl(t, "-n", namespace, "rollout", "status", operator, "--timeout=2m")
	})
	kubectl(t, "-n", namespace, "scale", operator, "--replicas=0")
	until(t, time.Minute, "no operator", func() bool {
		for _, p := range list[corev1.Pod](t, namespace, &corev1.PodList{}) {
			if p.Status.Phase == corev1.PodRunning {
				return false
			}
		}
		return true
	}, func() string { return kubectl(t, "-n", namespace, "get", "pods") })
}

// TestKillSwitchWorksWithoutTheOperator has an agent that holds, one that trades every few
// seconds, and one that trades as often but can no longer read the policy. A paper agent, which has
// no allocation, is flattened through its pod. The test is not parallel, since it stops the operator.
func TestKillSwitchWorksWithoutTheOperator(t *testing.T) {
	d := openDesk(t, "kill-switch")
	d.open("holder", "ETH/USD")
	d.open("busy", "ETH/USD").flips.Store(true)
	d.open("blind", "ETH/USD").flips.Store(true)
	apply(t, strings.NewReplacer(append(d.markets["holder"].edits("holds"), "NAME", "paper", "namespace: agents",
		"namespace: "+d.namespace)...).Replace(mustRead(t, "agent.yaml")))
	d.start()
	d.await("holder", "a position", holds("2"))
	d.await("paper", "a position", holds("2"))
	blind := d.ledger("blind")
	plugin := func(succeeds bool, command string, texts ...string) {
		t.Helper()
		out, err := exec.CommandContext(t.Context(), filepath.Join(root, "bin/kubectl-tau"),
			strings.Fields(command+" -n "+d.namespace)...).CombinedOutput()
		t.Logf("kubectl tau %s: %v\n%s", command, err, out)
		if (err == nil) != succeeds ||
			slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(string(out), text) }) {
			t.Errorf("kubectl tau %s: expected success %t and %q, found the above", command, succeeds, texts)
		}
	}

	stopOperator(t)
	kubectl(t, "-n", d.namespace, "patch", "role", "blind-taud", "--type=merge", "-p",
		`{"rules":[{"apiGroups":["coordination.k8s.io"],"resources":["leases"],"verbs":["get","update","watch"]},`+
			`{"apiGroups":["taudaemon.io"],"resources":["taudaemons"],"verbs":["get"]}]}`)
	stored := time.Now() // a little early, which makes the limits stricter
	plugin(false, "kill-switch Flatten --wait=18s", "holder: confirmed, flat", "busy: confirmed, flat",
		"not confirmed within 18s by blind")
	plugin(true, "flatten paper --wait=1m", "the operator has not delivered", "nothing is held")
	until(t, time.Minute, "a tick of blind without a policy, a whole cycle of its strategy after the 30 s",
		func() bool {
			return slices.ContainsFunc(scan(t, blind), func(rec *ledger.Record) bool {
				return rec.Kind == ledger.KindTick && time.UnixMilli(rec.UnixMilli).Sub(stored) > 36*time.Second &&
					slices.Contains(body[core.Tick](t, rec).Obs.Blocks, core.Block{Code: reason.PolicyUnreadable})
			})
		}, nil)

	for _, name := range []string{"holder", "busy"} {
		records := scan(t, d.ledger(name))
		i := slices.IndexFunc(records, func(rec *ledger.Record) bool {
			if rec.Kind != ledger.KindCommand {
				return false
			}
			policy := body[core.Command](t, rec).Policy
			return policy != nil && policy.KillSwitch == core.KillSwitchFlatten
		})
		if i < 0 {
			t.Fatalf("%s: expected a record of the kill switch, found none", name)
		}
		took := time.UnixMilli(records[i].UnixMilli).Sub(stored)
		t.Logf("%s recorded the kill switch after %.1f s", name, took.Seconds())
		if held := d.markets[name].Balance("XETH"); took > 10*time.Second || held != 0 {
			t.Errorf("%s: expected the kill switch within 10 s and no coins, found %v and %s", name, took, held)
		}
	}
	for name, limit := range map[string]time.Duration{
		"holder": 0,
		"busy":   10 * time.Second,
		"blind":  30 * time.Second,
	} {
		buys := d.buys(name)
		last := buys[len(buys)-1].Opened.Sub(stored)
		t.Logf("%s: %d buys, the last at %+.1f s", name, len(buys), last.Seconds())
		if last > limit {
			t.Errorf("%s: expected no buy later than %v after the kill switch, found one after %v", name, limit, last)
		}
	}
	if len(d.buys("blind")) < 2 {
		t.Error("blind bought only once: the test shows nothing")
	}
	d.replays()
}
