//go:build e2e

package e2e

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// Half of a key rotation meets a price that jumps past the limit of the exchange stop. No regular tick
// runs in that time.
func TestHolderThatCannotSellIsStalled(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	const code = "SellNotPermitted"
	e := newEditor(t, "daily")
	e.edit("tick: {interval: 24h, deadline: null}, oracle: {maxAge: null}, risk: {maxPositionTicks: 30}")
	e.await(e.name, "daily ticks", func(td v1alpha1.TauDaemon) bool {
		return e.guards(td) && epoch(td) > epoch(e.before)
	})
	e.pod = e.podUID("taud")

	e.putSecret("private-key", "YW5vdGhlcg==")
	time.Sleep(5 * time.Second) // for the kubelet
	e.setPrice(94)
	e.awaitStall(code, "Invalid signature", 3*time.Minute)
	td := e.await(e.name, "its problem", func(td v1alpha1.TauDaemon) bool { return len(td.Status.Problems) > 0 })
	healthy := condition(td, v1alpha1.ConditionHealthy)
	if all := td.Status.Problems; len(all) != 1 || !all[0].Endangers || healthy.Status != metav1.ConditionFalse {
		t.Errorf("expected an unhealthy agent with one problem that endangers it, found %+v and %+v", healthy, all)
	}

	e.putSecret("private-key", "c2VjcmV0")
	e.awaitSale()
	e.await(e.name, "the end of the stall", func(td v1alpha1.TauDaemon) bool {
		return isReady(td) && len(td.Status.Problems) == 0
	})
	e.expectOneWarning(code)
	if uid := e.podUID("taud"); uid != e.pod {
		t.Errorf("expected the pod %s, found %q", e.pod, uid)
	}
}
