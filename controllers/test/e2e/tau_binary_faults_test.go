//go:build e2e

package e2e

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// These are the images of the stand-in for the Tau binary. Their binaries differ.
const (
	tauImage     = "registry.example/tau:695728b9"
	nextTauImage = "registry.example/tau:next"
)

// tauHolder is an agent with hourly ticks that holds a position, and runs the Tau binary of a claim.
type tauHolder struct {
	*testing.T
	name   string
	engine v1alpha1.EngineType
}

// withTauHolders runs the test for both engine types side by side.
func withTauHolders(t *testing.T, prefix string, test func(*tauHolder)) {
	var all sync.WaitGroup
	for _, engine := range []v1alpha1.EngineType{v1alpha1.EngineTau, v1alpha1.EngineBoth} {
		all.Go(func() {
			t.Run(string(engine), func(t *testing.T) {
				h := &tauHolder{T: t, name: prefix + "-" + strings.ToLower(string(engine)), engine: engine}
				h.fill("old", tauImage, "Complete")
				create(t, h.name, "interval: 500ms, deadline: 1s", "interval: 1s, deadline: 5s",
					"duration: 10s", "duration: 20s",
					builtInSignal, fmt.Sprintf("{http: {url: %q}}", openMarket(t, 0).service+"/holds"),
					"spec:\n", fmt.Sprintf("spec:\n  engine: {type: %s, tau: {claimName: %s-old}}\n"+
						"  pod: {resources: {requests: {cpu: 20m}}}\n", engine, h.name))
				h.await("a position", runsWithAPosition)
				patch(t, h.name, `{"spec":{"tick":{"interval":"1h"}}}`)
				h.await("hourly ticks", runsWithAPosition)
				test(h)
			})
		})
	}
	all.Wait()
}

func runsWithAPosition(td v1alpha1.TauDaemon) bool {
	return isRunning(td) && td.Status.Position != nil && td.Status.Position.Cost != ""
}

func (h *tauHolder) await(what string, want func(v1alpha1.TauDaemon) bool) v1alpha1.TauDaemon {
	h.Helper()
	td, took := eventually(h.T, h.name, 150*time.Second, what, want)
	h.Logf("%s after %.1f s", what, took.Seconds())
	return td
}

// fill runs the Job of sample 15 for one of the agent's claims, and waits for the condition result.
func (h *tauHolder) fill(claim, image, result string) {
	h.Helper()
	claim = h.name + "-" + claim
	sample := mustRead(h.T, filepath.Join(root, "config/samples/15-tau-binary/claim.yaml"))
	manifest := strings.NewReplacer(": tau}", ": "+claim+"}", "copy-tau", claim, "from-claim", h.name,
		tauImage, image).Replace(sample)
	if _, err := tryKubectl(manifest, "-n", namespace, "apply", "-f", "-"); err != nil {
		h.Fatal(err)
	}
	h.Cleanup(func() { kubectl(h.T, "-n", namespace, "delete", "pvc", claim, "--ignore-not-found", "--wait=false") })
	kubectl(h.T, "-n", namespace, "wait", "job", claim, "--for", "condition="+result, "--timeout", "3m")
	h.Log(kubectl(h.T, "-n", namespace, "logs", "job/"+claim))
	kubectl(h.T, "-n", namespace, "delete", "job", claim, "--timeout", "1m")
}

func (h *tauHolder) processes() []int { return processes(h.T, string(pod(h.T, h.name).UID)) }

func (h *tauHolder) plugin(command string) {
	h.Helper()
	shell(h.T, filepath.Join(root, "bin/kubectl-tau"), "--namespace", namespace, command, h.name)
}

// expectNoSale lets the command pause cause a tick, and checks that no tick has sold or found a fault.
func (h *tauHolder) expectNoSale() {
	h.Helper()
	before := lastReport(h.T, agent(h.T, h.name)).Tick
	h.plugin("pause")
	td := h.await("a tick", pastTick(h.T, before))
	if sold := sales(h.T, h.name); sold > 0 || td.Status.Quarantine != nil {
		h.Fatalf("expected no sale and no quarantine, found %d and %+v", sold, td.Status.Quarantine)
	}
	h.plugin("resume")
	h.await("the end of the pause", runsWithAPosition)
}

// binaries returns the digest of each Tau binary that the ledger names.
func (h *tauHolder) binaries() (digests []string) {
	for _, rec := range records(h.T, h.name) {
		if rec.Kind != ledger.KindBoot {
			continue
		}
		if digest := body[core.Boot](h.T, rec).Binary; digest != "" && !slices.Contains(digests, digest) {
			digests = append(digests, digest)
		}
	}
	return digests
}

func TestHolderSurvivesACopyAKillAndAnUpgradeOfTau(t *testing.T) {
	t.Parallel()
	withTauHolders(t, "upgraded", func(h *tauHolder) {
		first := h.processes()
		h.fill("old", tauImage, "Complete")
		h.fill("old", nextTauImage, "Failed")
		if now := h.processes(); len(first) != 1 || !slices.Equal(first, now) {
			h.Fatalf("expected the one process %v to go on, found %v", first, now)
		}

		if err := syscall.Kill(first[0], syscall.SIGKILL); err != nil {
			h.Fatal(err)
		}
		for _, failed := range []bool{true, false} {
			h.await(fmt.Sprint("a report whose problem is ", failed), func(td v1alpha1.TauDaemon) bool {
				if !isReady(td) {
					h.Fatalf("expected Ready to stay True, found %+v", td.Status.Conditions)
				}
				return (len(lastReport(h.T, td).Problems) > 0) == failed
			})
		}
		h.expectNoSale()

		h.fill("new", nextTauImage, "Complete")
		patch(h.T, h.name, `{"spec":{"engine":{"tau":{"claimName":"`+h.name+`-new"}}}}`)
		h.await("the new binary", func(td v1alpha1.TauDaemon) bool {
			return runsWithAPosition(td) && len(h.binaries()) == 2
		})
		h.expectNoSale()
		replayed(h.T, h.name)
	})
}

// TestHolderWhoseTauNeverWorksIsStalled makes each mistake as an edit, whose trial fails. It then skips the
// trial, as the status describes it.
func TestHolderWhoseTauNeverWorksIsStalled(t *testing.T) {
	tier.Full(t)
	for name, mistake := range map[string]struct{ edit, remedy string }{
		"path": {`{"engine":{"tau":{"path":"/usr/local/bin/tau"}}}`, "set spec.engine.tau.path"},
		"memory": {`{"engine":{"tau":{"runs":"All"}},"pod":{"resources":{"limits":{"memory":"256Mi"}}}}`,
			"raise spec.pod.resources.limits.memory"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withTauHolders(t, name, func(h *tauHolder) { h.stallsFor(mistake.edit, mistake.remedy) })
		})
	}
}

func (h *tauHolder) stallsFor(edit, remedy string) {
	names := func(state v1alpha1.State) func(v1alpha1.TauDaemon) bool {
		return func(td v1alpha1.TauDaemon) bool {
			ready := condition(td, v1alpha1.ConditionReady)
			if ready.Status == metav1.ConditionTrue && ready.ObservedGeneration == td.Generation {
				h.Fatalf("expected the agent never to be Ready, found %+v", ready)
			}
			return td.Status.State == state && strings.Contains(ready.Message, remedy)
		}
	}
	patch(h.T, h.name, `{"spec":`+edit+`}`)
	h.Log(condition(h.await("a failed trial", names(v1alpha1.StateStalled)), v1alpha1.ConditionReady).Message)
	if sold := sales(h.T, h.name); sold > 0 {
		h.Fatalf("expected no sale during the trial, found %d", sold)
	}

	patch(h.T, h.name, `{"spec":{"suspend":true}}`)
	h.await("Suspended", func(td v1alpha1.TauDaemon) bool { return td.Status.State == v1alpha1.StateSuspended })
	patch(h.T, h.name, `{"spec":{"suspend":false}}`)
	h.await("Pending", names(v1alpha1.StatePending))
	first := pod(h.T, h.name).UID
	h.Log(condition(h.await("Stalled", names(v1alpha1.StateStalled)), v1alpha1.ConditionReady).Message)
	if h.engine == v1alpha1.EngineBoth && sales(h.T, h.name) > 0 {
		h.Fatal("expected the embedded engine to keep the position, found a sale")
	}
	h.plugin("flatten")
	h.await("the sale", func(v1alpha1.TauDaemon) bool { return sales(h.T, h.name) == 1 })
	if now := pod(h.T, h.name); now.UID != first || now.DeletionTimestamp != nil {
		h.Errorf("expected the pod %s to stay, found %s", first, now.UID)
	}
}
