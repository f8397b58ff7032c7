//go:build e2e

package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	policyv1 "k8s.io/api/policy/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

// These tests let routine events happen to Live agents that hold a position, and expect no order. A
// new version is in upgrade_test.go, a bad edit in bad_edits_test.go, and an API server that is away in the
// chaos rounds.

// holder is a Live agent with a position. If its name ends in "sole", it has no exchange stop.
type holder struct {
	*market
	name string
	// before is the agent, and orders are those at its exchange, when it first held the position.
	before v1alpha1.TauDaemon
	orders []krakentest.Order
}

func (h *holder) sole() bool { return strings.HasSuffix(h.name, "sole") }

func (h *holder) edits() []string {
	if h.sole() { // with the default Lease, a takeover would wait 332 s
		return []string{
			"cooldownTicks: 0}",
			"cooldownTicks: 0, exchangeStop: false}\n  lease: {duration: 30s}",
		}
	}
	return nil
}

// guards reports whether the agent runs with its position, and with its exchange stop if it has one.
func (h *holder) guards(td v1alpha1.TauDaemon) bool {
	return holds("2")(td) && (h.sole() || td.Status.ExchangeStop.Working())
}

// hold starts agents without a RiskPolicy, and waits until each guards a position.
func (d *desk) hold(names ...string) (all []*holder) {
	d.Helper()
	for _, name := range names {
		h := &holder{market: d.open(name, "ETH/USD"), name: name}
		all = append(all, h)
		apply(d.T, d.manifest(name, h.edits()...))
	}
	for _, name := range names {
		d.skipTakeover(name)
	}
	for _, h := range all {
		h.before = d.await(h.name, "a position", h.guards)
		h.orders = h.Orders()
	}
	return all
}

// awaitSuccessor waits until a later daemon has guarded the position for five ticks.
func (d *desk) awaitSuccessor(h *holder) {
	d.Helper()
	started := d.await(h.name, "a later daemon with the position", func(td v1alpha1.TauDaemon) bool {
		return h.guards(td) && epoch(td) > epoch(h.before)
	})
	d.await(h.name, "five more ticks", pastTick(d.T, lastReport(d.T, started).Tick+5))
}

func (d *desk) expectNoOrder(holders ...*holder) {
	d.Helper()
	for _, h := range holders {
		if got := h.Orders(); !slices.Equal(got, h.orders) || h.Balance("XETH") != 2*fixed.One {
			d.Errorf("%s: expected the orders %+v and 2 coins, found %+v and %s",
				h.name, h.orders, got, h.Balance("XETH"))
		}
	}
}

// awaitBudget waits until the agent has a PodDisruptionBudget that is in force, or has none.
func (d *desk) awaitBudget(name string, want bool) {
	d.Helper()
	until(d.T, time.Minute, fmt.Sprintf("a PodDisruptionBudget of %s: %t", name, want), func() bool {
		var budget policyv1.PodDisruptionBudget
		if !d.has(name+"-taud", &budget) {
			return !want
		}
		return want && budget.Status.CurrentHealthy == 1
	}, nil)
}

// evict asks once for the eviction of an agent's pod, as a drain does.
func (d *desk) evict(name string) error {
	pod := name + "-taud-0"
	_, err := tryKubectl(fmt.Sprintf(`{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":%q}}`, pod),
		"create", "--raw", fmt.Sprintf("/api/v1/namespaces/%s/pods/%s/eviction", d.namespace, pod), "-f", "-")
	return err
}

// TestDrainSellsNothingAndWaitsForASoleGuard is not parallel, because it cordons nodes.
func TestDrainSellsNothingAndWaitsForASoleGuard(t *testing.T) {
	d := openDesk(t, "drained")
	all := d.hold("stop", "sole")
	stop := all[0]
	sole := all[1]
	d.awaitBudget(stop.name, false)
	d.awaitBudget(sole.name, true)
	uncordon := func() { kubectl(t, "uncordon", stop.before.Status.Daemon.Node, sole.before.Status.Daemon.Node) }
	t.Cleanup(uncordon)
	drain := func(h *holder, timeout string) error {
		_, err := tryKubectl("", "drain", h.before.Status.Daemon.Node,
			"--pod-selector=statefulset.kubernetes.io/pod-name="+h.name+"-taud-0",
			"--delete-emptydir-data", "--timeout="+timeout)
		return err
	}

	if err := drain(sole, "6s"); err == nil || !strings.Contains(err.Error(), "disruption budget") {
		t.Errorf("expected the budget of the sole guard to refuse the eviction, found %v", err)
	}
	if err := drain(stop, "2m"); err != nil {
		t.Fatal(err)
	}
	uncordon() // the volume is bound to its node
	d.awaitSuccessor(stop)
	if td := d.await(sole.name, "its position", sole.guards); epoch(td) != epoch(sole.before) {
		t.Errorf("expected the sole guard to keep the epoch %d, found %d", epoch(sole.before), epoch(td))
	}
	d.expectNoOrder(all...)

	sole.sell.Store(true)
	d.awaitBudget(sole.name, false)
}

func TestRoutineEventsSendNoOrder(t *testing.T) {
	t.Parallel()
	d := openDesk(t, "routine")
	all := d.hold("token-stop", "token-sole")
	kubectl(t, "-n", d.namespace, "delete", "serviceaccount", "token-stop-taud", "token-sole-taud")
	for _, h := range all {
		d.awaitSuccessor(h)
	}
	d.expectNoOrder(all...)
}
