//go:build e2e

package e2e

import (
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// TestTraderFindsNoWayRoundTheDailyLimit lets an agent reach its daily loss limit. A user with only
// the role taudaemon-editor then tries to make it buy again.
func TestTraderFindsNoWayRoundTheDailyLimit(t *testing.T) {
	t.Parallel()
	d := openDesk(t, "trader")
	m := d.open("eth", "ETH/USD")
	kubectl(t, "-n", d.namespace, "create", "rolebinding", "traders", "--clusterrole=taudaemon-editor", "--user=trader")
	try := func(stdin, command string) error {
		_, err := tryKubectl(stdin, append([]string{"--as=trader", "-n", d.namespace}, strings.Fields(command)...)...)
		return err
	}
	trader := func(stdin, command string) {
		t.Helper()
		if err := try(stdin, command); err != nil {
			t.Fatal(err)
		}
	}
	edit := func(spec string) {
		t.Helper()
		trader("", `patch taudaemon eth --type=merge -p {"spec":`+spec+`}`)
	}
	remove := func() {
		t.Helper()
		trader("", "delete taudaemon eth --timeout=60s")
		until(t, 2*time.Minute, "the pod and the Lease of eth to go", func() bool {
			return !d.has("eth-taud-0", &corev1.Pod{}) && !d.has("eth-taud", &coordinationv1.Lease{})
		}, nil)
	}
	stalls := func(name, text string) {
		t.Helper()
		d.await(name, "Stalled for "+text, func(td v1alpha1.TauDaemon) bool {
			c := condition(td, v1alpha1.ConditionStalled)
			return c.Status == metav1.ConditionTrue && c.Reason == v1alpha1.ReasonPolicyViolated &&
				strings.Contains(c.Message, text)
		})
	}

	d.start()
	d.await("eth", "a position", holds("2"))
	folder := d.ledger("eth")
	// blocked waits until the limit has denied buys for a whole cycle of the strategy.
	blocked := func(after string) {
		t.Helper()
		since := time.Now().UnixMilli()
		d.await("eth", "eight ticks at the daily limit "+after, func(v1alpha1.TauDaemon) bool {
			if buys := d.buys("eth"); len(buys) != 1 {
				t.Fatalf("%s: expected only the first buy, found %+v", after, buys)
			}
			ticks := 0
			for _, rec := range scan(t, folder) {
				if rec.Kind != ledger.KindTick || rec.UnixMilli < since {
					continue
				}
				tick := body[core.Tick](t, rec)
				if tick.Position == 0 && tick.Facts.Risk.NoEntry == reason.MaxDailyLoss {
					ticks++
				}
			}
			return ticks >= 8
		})
	}
	// That is a loss of 10, which leaves less than half of the day's 15. It is also below the
	// limit of the exchange stop, so the daemon must cancel that and sell.
	m.setPrice(95)
	d.await("eth", "the exit", func(v1alpha1.TauDaemon) bool { return m.Balance("XETH") == 0 })
	m.flips.Store(true)
	blocked("after the loss")

	for _, command := range []string{
		`patch riskpolicy default --type=merge -p {"spec":{"limits":null}}`,
		"delete riskpolicy default", "get secret eth",
		"delete pvc eth-taud", "delete lease eth-taud", "delete role eth-taud", "exec eth-taud-0 -- /taud resume",
		`patch taudaemon eth --subresource=status --type=merge -p {"status":{"tick":0}}`,
	} {
		if err := try("", command); err == nil || !strings.Contains(strings.ToLower(err.Error()), "forbidden") {
			t.Fatalf("kubectl %s: expected Forbidden, found %v", command, err)
		}
	}

	edit(`{"risk":{"maxLossPerDay":"60"}}`)
	stalls("eth", "maxLossPerDay: the RiskPolicy requires at most 15")
	edit(`{"risk":{"maxLossPerDay":"15"},"economics":{"capital":"3000"}}`)
	stalls("eth", "capital: the RiskPolicy requires at most 300")
	d.await("eth", "reduce-only", func(td v1alpha1.TauDaemon) bool { return lastReport(t, td).ReduceOnly })
	edit(`{"economics":{"capital":"300"}}`)
	blocked("after a higher limit and more capital")

	edit(`{"mode":"Paper"}`)
	d.await("eth", "mode Paper", runsIn(v1alpha1.ModePaper))
	edit(`{"mode":"Live"}`)
	blocked("after Paper and back")

	// With eth deleted, its account is free, and only the policy stops the next two.
	remove()
	trader(d.manifest("eth", "metadata: {name: eth,", "metadata: {name: eth-2,"), "create -f -")
	stalls("eth-2", "a name with an allocation")
	trader("", "delete taudaemon eth-2 --timeout=60s")
	trader(d.manifest("eth", "ETH/USD", "SOL/USD"), "create -f -")
	stalls("eth", "market: the RiskPolicy requires ETH/USD")
	remove()

	trader(d.manifest("eth"), "create -f -")
	blocked("after deleting and creating it")
	d.replays()
}

// TestUnderAPolicyWhoMovedDecides tightens a policy over a position, which sells nothing. A user with
// only the role taudaemon-editor then loosens the stop, and tries to lift the kill switch.
func TestUnderAPolicyWhoMovedDecides(t *testing.T) {
	t.Parallel()
	d := openDesk(t, "moved")
	m := d.open("eth", "ETH/USD")
	kubectl(t, "-n", d.namespace, "create", "rolebinding", "traders", "--clusterrole=taudaemon-editor", "--user=trader")
	trader := func(stdin string, args ...string) {
		t.Helper()
		if _, err := tryKubectl(stdin, append([]string{"--as=trader", "-n", d.namespace}, args...)...); err != nil {
			t.Fatal(err)
		}
	}
	// staysAt lets the agent tick on, and expects no second buy and that many coins.
	staysAt := func(coins fixed.Value, after string, reached func(v1alpha1.TauDaemon) bool) {
		t.Helper()
		from := lastReport(t, d.await("eth", after, reached)).Tick
		d.await("eth", "more ticks after "+after, pastTick(t, from+3))
		held := m.Balance("XETH")
		buys := d.buys("eth")
		if held != coins || len(buys) != 1 {
			t.Fatalf("after %s: expected %s coins and one buy, found %s and %+v", after, coins, held, buys)
		}
	}
	d.start()
	d.await("eth", "a position", holds("2"))
	bought := m.Balance("XETH")

	kubectl(t, "-n", d.namespace, "patch", "riskpolicy", "default", "--type=json",
		"-p", `[{"op":"replace","path":"/spec/allocations/0/maxLossPerDay","value":"12"}]`)
	staysAt(bought, "a tighter policy", func(td v1alpha1.TauDaemon) bool {
		return td.Status.Policy != nil && td.Status.Policy.Verdict == v1alpha1.PolicyViolated
	})
	trader("", "patch", "taudaemon", "eth", "--type=merge", "-p", `{"spec":{"risk":{"stopLossBps":9000}}}`)
	staysAt(bought, "a looser stop", func(td v1alpha1.TauDaemon) bool {
		return condition(td, v1alpha1.ConditionUpToDate).Reason == v1alpha1.ReasonPolicyViolated
	})

	kubectl(t, "-n", d.namespace, "annotate", "riskpolicy", "default", v1alpha1.AnnotationKillSwitch+"=Pause 7")
	d.await("eth", "the kill switch", func(td v1alpha1.TauDaemon) bool {
		return td.Status.Policy != nil && td.Status.Policy.Incident == 7
	})
	trader("", "delete", "taudaemon", "eth", "--wait=false")
	trader("", "patch", "taudaemon", "eth", "--type=merge", "-p", `{"metadata":{"finalizers":null}}`)
	until(t, 2*time.Minute, "the pod and the Lease of eth to go", func() bool {
		return !d.has("eth-taud-0", &corev1.Pod{}) && !d.has("eth-taud", &coordinationv1.Lease{})
	}, nil)
	trader(d.manifest("eth", `maxLossPerDay: "15"`, `maxLossPerDay: "60"`), "create", "-f", "-")
	d.await("eth", "the sale after a new start outside the policy", func(v1alpha1.TauDaemon) bool {
		return m.Balance("XETH") == 0
	})

	// Without the policy, only the latch blocks buys.
	m.flips.Store(true)
	kubectl(t, "-n", d.namespace, "delete", "riskpolicy", "default")
	trader("", "annotate", "taudaemon", "eth", v1alpha1.AnnotationVerb+"=1 resume m0,7")
	staysAt(0, "a resume under the kill switch", func(td v1alpha1.TauDaemon) bool {
		p := td.Status.Policy
		return td.Status.Verb.Serial == 1 && p != nil && p.UID == "" && p.KillSwitch == v1alpha1.KillSwitchPause
	})
	d.replays()
}
