//go:build e2e

package e2e

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// TestUserHaltsAndReleasesTheDaemonInItsPod gives both orders by kubectl exec, in a pod that has
// a read-only root and no privileges.
func TestUserHaltsAndReleasesTheDaemonInItsPod(t *testing.T) {
	t.Parallel()
	const (
		name = "ordered"
		why  = "the desk is closed"
	)
	create(t, name)
	td, _ := eventually(t, name, 30*time.Second, "ticks", pastTick(t, 5))
	order := func(args ...string) string {
		return kubectl(t, append([]string{"-n", namespace, "exec", name + "-taud-0", "--", "/taud"}, args...)...)
	}

	said := order("halt", "--reason", why)
	halted, took := eventually(t, name, 30*time.Second, "Halted", func(td v1alpha1.TauDaemon) bool {
		return td.Status.State == v1alpha1.StateHalted
	})
	ready := condition(halted, v1alpha1.ConditionReady)
	t.Logf("Halted in the status %.1f s after the answer: %s", took.Seconds(), strings.TrimSpace(said))
	if ready.Status != metav1.ConditionFalse || ready.Reason != v1alpha1.ReasonHalted ||
		!strings.Contains(ready.Message, why) {
		t.Fatalf("expected Halted with %q, found %+v", why, ready)
	}
	size := int64(len(records(t, name)))
	time.Sleep(3 * time.Second)
	if now := int64(len(records(t, name))); now != size {
		t.Fatalf("expected no record after the halt, found %d after %d", now, size)
	}

	said = order("resume")
	after, took := eventually(t, name, 60*time.Second, "Ready again", func(now v1alpha1.TauDaemon) bool {
		return isReady(now) && epoch(now) == epoch(td)+1 && now.Status.Ledger.Size > size
	})
	t.Logf("Ready %.1f s after the answer, epoch %d: %s", took.Seconds(), epoch(after), strings.TrimSpace(said))
	var halts, releases int
	for _, rec := range records(t, name) {
		if rec.Kind != ledger.KindCommand {
			continue
		}
		switch c := body[core.Command](t, rec); {
		case c.Halt == why && c.Control == controlcmd.Halt:
			halts++
		case c.Control == controlcmd.Resume:
			releases++
		}
	}
	if halts != 1 || releases != 1 {
		t.Fatalf("expected a record of each order, found %d and %d", halts, releases)
	}
	replayed(t, name)
}
