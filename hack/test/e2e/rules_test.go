//go:build e2e

package e2e

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// TestAHolderGoesThroughAnUpgradeOfTheRulesAndARollback has an operator of its own, by a class. The
// images with the tag "rules" have the next rules version, and one more comment in a bundled spec: see
// hack/test/e2e/run.
func TestAHolderGoesThroughAnUpgradeOfTheRulesAndARollback(t *testing.T) {
	t.Parallel()
	const ns, name, podName = "rules", "eth", "eth-taud-0"
	d := openDesk(t, ns)
	m := d.open(name, "ETH/USD")
	release := func(command string, args ...string) {
		t.Helper()
		helm(t, append([]string{command, ns, "--namespace", ns, "--wait", "--timeout", "3m"}, args...)...)
	}
	release("upgrade", "charts/taudaemon", "--install", "--set", "class="+ns+",watchNamespaces={"+ns+"},crds.install=false")
	t.Cleanup(func() { release("uninstall") })
	d.start("namespace: "+ns, "namespace: "+ns+", labels: {taudaemon.io/class: "+ns+"}",
		"cooldownTicks: 0", "cooldownTicks: 0, stopLossBps: 300")

	// A peak above the capital, and then a loss that is within every limit.
	protectedAt := func(value string, after int64) v1alpha1.TauDaemon {
		t.Helper()
		return d.await(name, "a protected position that is worth "+value, func(td v1alpha1.TauDaemon) bool {
			return holds("2")(td) && td.Status.ExchangeStop.Working() && td.Status.Position.Value == value && epoch(td) > after
		})
	}
	protectedAt("200", 0)
	m.setPrice(101)
	protectedAt("202", 0)
	m.setPrice(99)
	before := protectedAt("198", 0)
	folder, orders := d.ledger(name), m.Orders()
	_, want := bootsAndBooks(t, folder)
	if len(orders) != 2 || len(m.Stops()) != 1 || want.Peak <= want.Capital || !strings.HasPrefix(before.Status.Position.PnL, "-") {
		t.Fatalf("expected a buy, its stop, a peak above the capital and a loss, found %+v and %+v", orders, want)
	}

	// restart deletes the pod, because a new version would wait a day for the position to be sold.
	restart := func(image string, rules ...int) {
		t.Helper()
		old := d.await(name, "an update that waits", func(td v1alpha1.TauDaemon) bool {
			return condition(td, v1alpha1.ConditionUpToDate).Reason == plan.ReasonHoldsPosition
		})
		until(t, 3*time.Minute, "a pod with the image "+image, func() bool {
			var p corev1.Pod
			if !d.has(podName, &p) || p.DeletionTimestamp != nil {
				return false
			}
			if p.Spec.Containers[0].Image == image {
				return true
			}
			// A pod that is gone before the operator saw it terminate comes back as it was.
			kubectl(t, "-n", ns, "delete", "pod", podName, "--wait=false")
			return false
		}, nil)
		started := protectedAt("198", epoch(old))
		now := d.await(name, "five more ticks with "+image, func(td v1alpha1.TauDaemon) bool {
			return td.Status.Daemon.Image == image && td.Status.Tick > started.Status.Tick+5 && holds("2")(td)
		})

		if got := m.Orders(); !slices.Equal(got, orders) || m.Balance("XETH") != 2*fixed.One {
			t.Fatalf("%s: expected the orders %+v and 2 coins, found %+v and %s", image, orders, got, m.Balance("XETH"))
		}
		booted, got := bootsAndBooks(t, folder)
		if !slices.Equal(booted, rules) {
			t.Fatalf("%s: expected boot records of the rules versions %v, found %v", image, rules, booted)
		}
		if got.Position != want.Position || got.Cash != want.Cash || got.Peak != want.Peak || got.Quarantine.Active {
			t.Fatalf("%s: expected the books %+v, found %+v", image, want.Accounts, got.Accounts)
		}
		if *now.Status.ExchangeStop != *before.Status.ExchangeStop {
			t.Fatalf("%s: expected %s, found %s", image, before.Status.ExchangeStop, now.Status.ExchangeStop)
		}
		sameDay := time.Now().UTC().Day() == before.CreationTimestamp.UTC().Day()
		if today := now.Status.Position.PnLToday; sameDay && today != before.Status.Position.PnLToday {
			t.Fatalf("%s: expected today's PnL of %s, found %s", image, before.Status.Position.PnLToday, today)
		}
	}
	release("upgrade", "charts/taudaemon", "--reset-then-reuse-values", "--set", "image.tag=rules,agentImage.tag=rules")
	restart("localhost/taud:rules", core.Rules, core.Rules+1)
	release("rollback")
	restart(before.Status.Daemon.Image, core.Rules, core.Rules+1, core.Rules)

	if out, code := taud(t, "ledger", "verify", folder); code != 0 {
		t.Errorf("taud ledger verify: exit %d: %s", code, out)
	}
}

// bootsAndBooks returns the rules versions of a ledger's boot records, without repetitions, and its
// newest books.
func bootsAndBooks(t *testing.T, folder string) (rules []int, books core.Books) {
	t.Helper()
	var newest []byte
	for _, rec := range scan(t, folder) {
		if rec.Kind == ledger.KindBoot {
			rules = append(rules, body[core.Boot](t, rec).Rules)
		}
		if stated := core.StatedBooks(rec.Body()); stated != nil {
			newest = stated
		}
	}
	if err := json.Unmarshal(newest, &books); err != nil {
		t.Fatalf("the newest books: %v", err)
	}
	return slices.Compact(rules), books
}
