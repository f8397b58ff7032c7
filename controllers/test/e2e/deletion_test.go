//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// These tests delete, rename or suspend a Live agent that holds a position. The price then jumps past the
// floor of the exchange stop, so only a daemon can sell. They log how long each step took, and allow a busy
// machine much more. An uninstall is in uninstall_test.go, and a power cut in the chaos rounds.

// childKinds are the kinds of the objects that a TauDaemon owns.
const childKinds = "statefulsets,services,configmaps,serviceaccounts,roles,rolebindings,leases,networkpolicies"

// TestDeletionAbandonsNoPosition checks that a deleted or suspended agent on real nodes sells after
// a jump past its stop order. It is not parallel, because it runs eight agents at a time.
func TestDeletionAbandonsNoPosition(t *testing.T) {
	runUnstarted(t, map[string]func(*editor){
		"background": deletedWith("background"),
		"foreground": deletedWith("foreground"),
		"kustomize":  deletedFolder,
		"namespace":  deletedNamespace,
		"suspend":    suspendedHolder,
		"rename":     renamedHolder,
		"orphans":    orphanedChildren,
		"flat":       deletedWhileFlat,
	})
}

// TestDeletionHasEveryWayOut is not parallel, because its last cases stop the operator.
func TestDeletionHasEveryWayOut(t *testing.T) {
	tier.Full(t)
	runUnstarted(t, map[string]func(*editor){
		"flatten":    deletedAndFlattened,
		"keep-coins": deletedAndReleased,
		"on-stop":    deletedWithFlatten,
		"repair":     deletedWhileStopped,
		"paper":      orphanedOnPaper,
	})
	runUnstarted(t, map[string]func(*editor){"no-operator": deletedWithoutTheOperator})
	runUnstarted(t, map[string]func(*editor){"no-new-buy": deletedTraderWithoutTheOperator})
}

func (e *editor) delete(flags ...string) {
	e.Helper()
	e.kubectl(append([]string{"delete", "taudaemon", e.name, "--wait=false"}, flags...)...)
}

// expectForbidden runs kubectl, which must fail with each of the texts.
func (e *editor) expectForbidden(command string, texts ...string) {
	e.Helper()
	_, err := tryKubectl("", append([]string{"-n", e.namespace}, strings.Fields(command)...)...)
	e.Logf("%v", err)
	for _, text := range texts {
		if err == nil || !strings.Contains(err.Error(), text) {
			e.Fatalf("kubectl %s: expected a refusal with %q, found %v", command, text, err)
		}
	}
}

// awaitWait waits until the agent is in that state, and names the way out. Its daemon must then tick on.
func (e *editor) awaitWait(state v1alpha1.State) {
	e.Helper()
	e.await(e.name, "the state "+string(state)+" with the way out", func(td v1alpha1.TauDaemon) bool {
		return td.Status.State == state && hasGuardedPosition(td) &&
			strings.Contains(condition(td, v1alpha1.ConditionReady).Message, "flatten "+e.name+" --keep-coins")
	})
	e.awaitTicks(5)
	e.T.Log("\n" + e.kubectl("get", "taudaemons"))
}

// awaitGone waits until the TauDaemon is gone, and checks that it never bought again.
func (e *editor) awaitGone() {
	e.Helper()
	took := until(e.T, time.Minute, "the end of "+e.name,
		func() bool { return !e.has(e.name, &v1alpha1.TauDaemon{}) }, nil)
	e.Logf("%s is gone after %.1f s (target 15 s)", e.name, took.Seconds())
	e.expectOneBuy()
}

func (e *editor) awaitNoNamespace() {
	e.Helper()
	until(e.T, 3*time.Minute, "the end of the namespace",
		func() bool { return !e.has(e.namespace, &corev1.Namespace{}) }, nil)
}

func (e *editor) expectOneBuy() {
	e.Helper()
	if buys := e.buys(e.name); len(buys) != 1 {
		e.Errorf("expected only the first buy, found %+v", buys)
	}
}

func (e *editor) expectBooks(coins fixed.Value, stops int) {
	e.Helper()
	if held := e.Balance("XETH"); held != coins || len(e.Stops()) != stops {
		e.Errorf("expected %s coins and %d stop orders, found %s and %+v", coins, stops, held, e.Stops())
	}
}

func deletedWith(cascade string) func(*editor) {
	return func(e *editor) {
		e.begin()
		e.delete("--cascade=" + cascade)
		e.awaitWait(v1alpha1.StateDeleting)
		e.expectSaleAfterAJump()
		e.awaitGone()
		e.expectBooks(0, 0)
		until(e.T, 2*time.Minute, "the pod and the Lease to go", func() bool {
			return !e.has(e.name+"-taud-0", &corev1.Pod{}) && !e.has(e.name+"-taud", &coordinationv1.Lease{})
		}, nil)
		e.replays()
	}
}

// deletedFolder deletes the agent together with its Secret and its namespace. The next pod needs both.
func deletedFolder(e *editor) {
	e.begin()
	folder := e.TempDir()
	for name, text := range map[string]string{
		"kustomization.yaml": "{namespace: " + e.namespace + ", resources: [agent.yaml, secret.yaml, namespace.yaml]}",
		"agent.yaml":         e.manifest(e.name),
		"secret.yaml":        "{apiVersion: v1, kind: Secret, metadata: {name: " + e.name + "}}",
		"namespace.yaml":     "{apiVersion: v1, kind: Namespace, metadata: {name: " + e.namespace + "}}",
	} {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
			e.Fatal(err)
		}
	}
	e.expectForbidden("delete --wait=false -k "+folder, `secrets "`+e.name+`" is forbidden`,
		`namespaces "`+e.namespace+`" is forbidden`)
	e.awaitWait(v1alpha1.StateDeleting)

	e.kubectl("delete", "pod", e.name+"-taud-0")
	e.await(e.name, "a later daemon with the position", func(td v1alpha1.TauDaemon) bool {
		return epoch(td) > epoch(e.before) && hasGuardedPosition(td)
	})
	e.pod = e.podUID("taud")
	e.expectSaleAfterAJump()
	e.awaitGone()
	deleteOnceAllowed(e.T, "-k", folder)
	e.awaitNoNamespace()
}

func deletedNamespace(e *editor) {
	e.begin()
	e.expectForbidden("delete namespace --wait=false "+e.namespace, "taudaemon-in-use", "kubectl delete taudaemon")
	e.kubectl("delete", "taudaemons", "--all", "--wait=false")
	e.awaitWait(v1alpha1.StateDeleting)
	e.expectForbidden("delete namespace --wait=false "+e.namespace, "taudaemon-in-use")
	e.expectSaleAfterAJump()
	e.awaitGone()
	deleteOnceAllowed(e.T, "namespace", e.namespace)
	e.awaitNoNamespace()
}

func suspendedHolder(e *editor) {
	e.begin()
	e.edit("suspend: true")
	e.awaitWait(v1alpha1.StatePaused)
	e.expectSaleAfterAJump()
	e.await(e.name, "the suspension", func(td v1alpha1.TauDaemon) bool {
		return td.Status.State == v1alpha1.StateSuspended && e.podUID("taud") == ""
	})
	e.expectOneBuy()
	e.expectBooks(0, 0)
	deleteOnceAllowed(e.T, "namespace", e.namespace) // an agent that is stopped and flat holds nothing up
	e.awaitNoNamespace()
}

// renamed returns the agent's manifest under the name "renamed".
func (e *editor) renamed() string {
	e.Helper()
	return e.manifest(e.name, "{name: "+e.name+", namespace", "{name: renamed, namespace")
}

// awaitRenamedStalls waits until the agent "renamed" is Stalled for that reason, and returns the message.
func (e *editor) awaitRenamedStalls(reason string) string {
	e.Helper()
	td := e.await("renamed", "a stall for "+reason, func(td v1alpha1.TauDaemon) bool {
		return condition(td, v1alpha1.ConditionStalled).Reason == reason
	})
	message := condition(td, v1alpha1.ConditionStalled).Message
	e.T.Log(message)
	return message
}

var newBudgetCommand = regexp.MustCompile(`kubectl annotate .* taudaemon\.io/\S+-`)

func renamedHolder(e *editor) {
	e.begin()
	e.delete()
	apply(e.T, e.renamed())
	e.awaitRenamedStalls(v1alpha1.ReasonAccountInUse)
	e.awaitWait(v1alpha1.StateDeleting)
	if e.has("renamed-taud-0", &corev1.Pod{}) {
		e.Error("expected the successor to wait without a pod, found one")
	}
	e.expectSaleAfterAJump()
	e.awaitGone()

	e.await("renamed", "five ticks", pastTick(e.T, 5))
	advice := e.awaitRenamedStalls("EarlierLosses")
	e.expectOneBuy()
	e.startNewBudget(advice)
}

// startNewBudget runs the command in the advice to the agent "renamed". That agent has also paused, because
// it found the orders of its old name at the exchange.
func (e *editor) startNewBudget(advice string) {
	e.Helper()
	e.run(newBudgetCommand.FindString(advice))
	e.await("renamed", "a pause", func(td v1alpha1.TauDaemon) bool { return td.Status.State == v1alpha1.StatePaused })
	e.plugin("resume renamed --new-budget --wait=2m")
	e.await("renamed", "a position on the new budget", holds("2"))
}

// orphanedChildren takes the owner off every child, as a restore from some backup tools does.
func orphanedChildren(e *editor) {
	e.begin()
	e.expectForbidden("delete taudaemon --wait=false --cascade=orphan "+e.name, "taudaemon-in-use")
	children := e.children()
	e.kubectl(append([]string{"patch", "--type=merge", "-p", "metadata: {ownerReferences: null}"}, children...)...)
	e.awaitAdoption(children)
	e.await(e.name, "its position", e.guards)
	e.awaitTicks(5)
	e.expectSaleAfterAJump()
}

// children returns the objects that the TauDaemon of the agent's name owns now, as KIND/NAME.
func (e *editor) children() (names []string) {
	e.Helper()
	var td v1alpha1.TauDaemon
	e.has(e.name, &td)
	const format = `jsonpath={range .items[*]}{.kind}/{.metadata.name} {.metadata.ownerReferences[0].uid}{"\n"}{end}`
	for line := range strings.Lines(e.kubectl("get", childKinds, "-o", format)) {
		if name, found := strings.CutSuffix(line, " "+string(td.UID)+"\n"); found {
			names = append(names, name)
		}
	}
	return names
}

func (e *editor) awaitAdoption(orphans []string) {
	e.Helper()
	if !slices.Contains(orphans, "Lease/"+e.name+"-taud") {
		e.Fatalf("expected the Lease among the orphans, found %q", orphans)
	}
	took := until(e.T, 2*time.Minute, fmt.Sprint("the adoption of ", orphans),
		func() bool { return slices.Equal(e.children(), orphans) },
		func() string { return fmt.Sprint(e.children()) })
	e.Logf("%d objects have their owner after %.1f s", len(orphans), took.Seconds())
}

func deletedWhileFlat(e *editor) {
	e.begin()
	e.sell.Store(true)
	e.await(e.name, "the sale", holds("0"))
	e.delete()
	e.awaitGone()
}

func deletedAndFlattened(e *editor) {
	e.begin()
	e.delete()
	e.awaitWait(v1alpha1.StateDeleting)
	e.plugin("flatten " + e.name)
	e.awaitGone()
	e.expectBooks(0, 0)
}

func deletedAndReleased(e *editor) {
	e.begin()
	e.delete()
	e.awaitWait(v1alpha1.StateDeleting)
	e.plugin("flatten " + e.name + " --keep-coins")
	e.awaitGone()
	e.expectBooks(2*fixed.One, 0)
}

func deletedWithFlatten(e *editor) {
	e.begin(withField("onStop: Flatten")...)
	e.delete()
	e.awaitGone()
	e.expectBooks(0, 0)
}

// deletedWhileStopped deletes a holder that was stopped for a repair. It stays, and can be started again.
func deletedWhileStopped(e *editor) {
	e.begin()
	e.stopForRepair(e.name)
	e.delete()
	e.await(e.name, "a deleted holder that is Stalled", func(td v1alpha1.TauDaemon) bool {
		return td.DeletionTimestamp != nil && td.Status.ObservedGeneration == td.Generation &&
			td.Status.State == v1alpha1.StateStalled
	})
	e.edit("suspend: false")
	e.resumeAfterRepair(e.name)
	e.awaitWait(v1alpha1.StateDeleting)
	e.pod = e.podUID("taud")
	e.expectSaleAfterAJump()
	e.awaitGone()
}

// orphanedOnPaper moves an agent to a new resource, which must adopt the objects of the old one.
func orphanedOnPaper(e *editor) {
	apply(e.T, e.manifest(e.name, onPaper...))
	before := e.await(e.name, "a position", holds("2"))
	children := e.children()
	e.kubectl("delete", "taudaemon", e.name, "--cascade=orphan", "--timeout=2m")
	apply(e.T, e.manifest(e.name, onPaper...))
	e.awaitAdoption(children)
	if after := e.await(e.name, "the position", holds("2")); after.Status.Position.Cost != before.Status.Position.Cost {
		e.Errorf("expected the position %+v, found %+v", before.Status.Position, after.Status.Position)
	}
}

// deletedWithoutTheOperator leaves only the admission policy between the garbage collector and the pod.
func deletedWithoutTheOperator(e *editor) {
	e.begin()
	e.Run("while it is away", func(t *testing.T) {
		stopOperator(t)
		away := &editor{desk: &desk{story: e.story}, holder: e.holder, pod: e.pod}
		away.T = t
		away.delete("--cascade=foreground")
		away.awaitTicks(20)
		away.expectSaleAfterAJump()
	})
	e.awaitGone()
}

// deletedTraderWithoutTheOperator has a strategy that sells, and then wants to buy again.
func deletedTraderWithoutTheOperator(e *editor) {
	e.begin()
	e.Run("while it is away", func(t *testing.T) {
		stopOperator(t)
		e.delete()
		e.flips.Store(true)
		until(t, time.Minute, "a blocked buy", func() bool {
			return slices.ContainsFunc(scan(t, e.ledger(e.name)), func(rec *ledger.Record) bool {
				return strings.Contains(string(rec.Body()), string(reason.ChangePending))
			})
		}, nil)
	})
	e.awaitGone()
}
