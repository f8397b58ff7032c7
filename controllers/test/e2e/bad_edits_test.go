//go:build e2e

package e2e

import (
	"crypto/rand"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// These tests make mistakes in the edits of Live agents that hold a position.

// editor is an agent that is edited, in a namespace of its own.
type editor struct {
	*desk
	*holder
	// pod is the UID of the daemon's pod before the edit.
	pod types.UID
}

func newEditor(t *testing.T, name string) *editor {
	t.Helper()
	d := openDesk(t, "edit-"+name)
	e := &editor{desk: d, holder: d.hold(name)[0]}
	e.pod = e.podUID("taud")
	return e
}

func (e *editor) kubectl(args ...string) string {
	e.Helper()
	return kubectl(e.T, append([]string{"-n", e.namespace}, args...)...)
}

// edit merges YAML into the spec.
func (e *editor) edit(spec string) {
	e.Helper()
	e.kubectl("patch", "taudaemon", e.name, "--type=merge", "-p", "spec: {"+spec+"}")
}

// podUID returns the UID of the pod of the "taud" or the "strategy", or "".
func (e *editor) podUID(kind string) types.UID {
	var pod corev1.Pod
	e.has(e.name+"-"+kind+"-0", &pod)
	return pod.UID
}

// awaitStall waits until the agent is Stalled for that reason and cause, and checks that this took at most limit.
func (e *editor) awaitStall(reason, cause string, limit time.Duration) {
	e.Helper()
	begun := time.Now()
	td := e.await(e.name, "a stall for "+cause, func(td v1alpha1.TauDaemon) bool {
		c := condition(td, v1alpha1.ConditionStalled)
		return c.Reason == reason && strings.Contains(c.Message, cause) && c.ObservedGeneration == td.Generation
	})
	e.T.Log(condition(td, v1alpha1.ConditionStalled).Message)
	if took := time.Since(begun); took > limit {
		e.Errorf("expected the stall within %v, found it after %v", limit, took)
	}
}

// fails makes an edit that must fail its trial, and leave the pod and the position as they are.
func (e *editor) fails(spec, cause string) {
	e.Helper()
	e.edit(spec)
	e.awaitStall(v1alpha1.ReasonTrialFailed, cause, 150*time.Second)
	e.expectSamePod()
}

// isInvalid makes an edit that the operator must hold back, and leave the pod and the position as they are.
func (e *editor) isInvalid(spec, cause string) {
	e.Helper()
	e.edit(spec)
	e.awaitStall(v1alpha1.ReasonInvalidConfig, cause, 150*time.Second)
	e.expectSamePod()
}

// reverts undoes an edit, which must end the stall without a restart.
func (e *editor) reverts(spec string) {
	e.Helper()
	e.edit(spec)
	e.await(e.name, "the end of the stall", e.guards)
	e.expectSamePod()
}

func (e *editor) expectSamePod() {
	e.Helper()
	if uid := e.podUID("taud"); uid != e.pod {
		e.Errorf("expected the pod %s, found %q", e.pod, uid)
	}
	e.expectNoOrder(e.holder)
}

func (e *editor) expectOneWarning(reason string) {
	e.Helper()
	var found []string
	for _, event := range list[corev1.Event](e.T, e.namespace, &corev1.EventList{}) {
		if event.Reason == reason && event.Type == corev1.EventTypeWarning {
			found = append(found, fmt.Sprint(event.Message, event.Series))
		}
	}
	if len(found) != 1 || !strings.HasSuffix(found[0], "nil") {
		e.Errorf("expected one warning with the reason %s, found %q", reason, found)
	}
}

func (e *editor) awaitSale() {
	e.Helper()
	until(e.T, time.Minute, "the sale of the position", func() bool { return e.Balance("XETH") == 0 }, nil)
}

// mistake returns the test of an edit that fails its trial, and is reverted.
func mistake(spec, cause, revert string) func(*editor) {
	return func(e *editor) {
		e.fails(spec, cause)
		e.expectOneWarning(v1alpha1.ReasonTrialFailed)
		e.reverts(revert)
	}
}

// runEdits runs the cases side by side. They mostly wait, so they take only one of the parallel places.
func runEdits(t *testing.T, cases map[string]func(*editor)) {
	var all errgroup.Group
	for name, run := range cases {
		all.Go(func() error {
			t.Run(name, func(t *testing.T) { run(newEditor(t, name)) })
			return nil
		})
	}
	_ = all.Wait() // a case fails its own test
}

func TestBadEditTakesNoDaemonAway(t *testing.T) {
	t.Parallel()
	runEdits(t, map[string]func(*editor){
		"image-sole": missingImage, "secret": lateSecret, "key": anotherAccountsKey, "percent": limitsInPercent,
	})
}

// TestEveryKindOfBadEditTakesNoDaemonAway is not parallel, because it runs many agents.
func TestEveryKindOfBadEditTakesNoDaemonAway(t *testing.T) {
	tier.Full(t)
	const noResources = "pod: {resources: null}"
	runEdits(t, map[string]func(*editor){
		"tau": mistake(`engine: {type: Tau, tau: {image: "localhost/tau:missing"}}`, "localhost/tau:missing",
			"engine: {type: Embedded, tau: null}"),
		"memory":    mistake("pod: {resources: {limits: {memory: 5Mi}}}", "its limit of 5Mi", noResources),
		"cpu":       mistake(`pod: {resources: {requests: {cpu: "200"}}}`, "Insufficient cpu", noResources),
		"node":      nodeWithoutTheVolume,
		"host":      mistypedPriceHost,
		"script":    badScript,
		"quota":     noSpareQuota,
		"storage":   evictionLoop,
		"policy":    killSwitchAfterAFailedTrial,
		"path":      wrongPathAndCandles,
		"forced":    forcedLimit,
		"slow-sole": starvedDaemon,
	})
}

// limitsInPercent makes two typos that would sell at 99, and then tightens the stop on purpose.
func limitsInPercent(e *editor) {
	e.setPrice(99)
	e.isInvalid("risk: {stopLossBps: 3}", "spec.risk.stopLossBps: 3 is only 0.03 %")
	e.isInvalid("risk: {maxTradesPerDay: 99}", "spec.risk.stopLossBps: 3 is only 0.03 %")
	e.isInvalid("risk: {stopLossBps: 300, maxDrawdownBps: 5}", "spec.risk.maxDrawdownBps: 5 is only 0.05 %")
	e.await(e.name, "no buys under the old limits", func(td v1alpha1.TauDaemon) bool {
		return condition(td, v1alpha1.ConditionCanBuy).Reason == "ReduceOnly"
	})
	e.setPrice(98)
	e.reverts("risk: {maxDrawdownBps: 9000, maxTradesPerDay: null}")
	e.edit("risk: {stopLossBps: 100, cooldownTicks: 1000}") // The strategy would buy again at once.
	e.awaitSale()
}

// forcedLimit follows the advice in the message of the stall.
func forcedLimit(e *editor) {
	e.setPrice(99)
	const accept = v1alpha1.AnnotationAcceptLimits + "=stopLossBps=3"
	e.isInvalid("risk: {stopLossBps: 3, cooldownTicks: 1000}", accept)
	e.kubectl("annotate", "--overwrite", "taudaemon", e.name, accept)
	e.await(e.name, "a later daemon", func(td v1alpha1.TauDaemon) bool { return epoch(td) > epoch(e.before) })
	e.awaitSale()
}

// wrongPathAndCandles relies on a cluster that can't reach a real exchange.
func wrongPathAndCandles(e *editor) {
	url := func(path string) string { return fmt.Sprintf("http: {url: %q}", e.service+path) }
	e.fails("strategy: {"+url("/v2/holds")+"}", "404 Not Found")
	e.fails("tick: {interval: 1m}, strategy: {candles: Kraken, "+url("/holds")+"}", "ETH/USD at Kraken")
	e.reverts("tick: {interval: 1s}, strategy: {candles: null}")
}

// starvedDaemon gives the daemon too little CPU. Whether that passes the trial depends on the
// machine, but the position must stay until its stop is hit.
func starvedDaemon(e *editor) {
	e.edit("pod: {resources: {requests: {cpu: 10m}, limits: {cpu: 10m}}}, risk: {cooldownTicks: 1000}")
	e.await(e.name, "the trial's result", func(td v1alpha1.TauDaemon) bool {
		return td.Status.Rollout.Trial.Failures > 0 || e.podUID("taud") != e.pod
	})
	e.await(e.name, "a daemon", func(td v1alpha1.TauDaemon) bool {
		return e.podUID("taud") == e.pod || epoch(td) > epoch(e.before)
	})
	e.expectNoOrder(e.holder)
	e.setPrice(96)
	e.awaitSale()
}

// missingImage also restarts and flattens the agent while it is Stalled.
func missingImage(e *editor) {
	const image = "localhost/taud:missing"
	e.fails(`pod: {image: "`+image+`"}`, image)
	e.kubectl("delete", "pod", e.name+"-taud-0")
	e.await(e.name, "the old template again", func(td v1alpha1.TauDaemon) bool {
		return epoch(td) > epoch(e.before) && td.Status.Daemon.Image == e.before.Status.Daemon.Image &&
			condition(td, v1alpha1.ConditionStalled).Reason == v1alpha1.ReasonTrialFailed
	})
	e.expectNoOrder(e.holder)
	out, err := exec.CommandContext(e.Context(), filepath.Join(root, "bin/kubectl-tau"),
		"flatten", e.name, "-n", e.namespace).CombinedOutput()
	if err != nil {
		e.Errorf("kubectl tau flatten: %v: %s", err, out)
	}
	e.awaitSale()
	e.edit("pod: {image: null}")
	e.await(e.name, "the end of the stall", isReady)
}

// anotherAccountsKey puts a valid key of another account into the Secret, and then the right key again.
func anotherAccountsKey(e *editor) {
	other := krakentest.New(krakentest.Options{
		Key: otherKey, Secret: "c2VjcmV0", Pair: "XETHZUSD", Base: "XETH", Quote: "ZUSD",
		LotDecimals: 8, PairDecimals: 2, Balances: map[string]fixed.Value{"XETH": 5 * fixed.One},
	})
	e.other.Store(other)
	e.putSecret("api-key", otherKey)
	// TestHolderThatCannotSellIsStalled waits for the stall and the Event that follow such a problem.
	e.await(e.name, "the problem", func(td v1alpha1.TauDaemon) bool {
		return !isReady(td) && condition(td, v1alpha1.ConditionReady).Reason == v1alpha1.ReasonAnotherAccount
	})
	e.awaitTicks(25) // long enough for a stop that the exchange can't find to count as gone
	e.putSecret("api-key", e.namespace+"-"+e.name)
	after := e.await(e.name, "the end of the problem", e.guards)
	want := e.before.Status.ExchangeStop.OrderID
	if got := after.Status.ExchangeStop.OrderID; got != want {
		e.Errorf("expected the stop order %s, found %s", want, got)
	}
	if orders := other.Orders(); len(orders) > 0 {
		e.Errorf("expected no order on the other account, found %+v", orders)
	}
	e.expectSamePod()
}

// putSecret replaces a value in the agent's Secret. A change to the pod makes the kubelet update its
// files at once.
func (e *editor) putSecret(key, value string) {
	e.Helper()
	e.kubectl("patch", "secret", e.name, "--type=merge", "-p", fmt.Sprintf("stringData: {%s: %q}", key, value))
	e.kubectl("annotate", "--overwrite", "pod", e.name+"-taud-0", "test/key="+value)
}

// lateSecret also checks what the trial pod mounts.
func lateSecret(e *editor) {
	e.fails(`strategy: {http: null, inbox: {secretRef: {name: late}}}`, "the Secret late with")
	var trial corev1.Pod
	e.has(e.name+"-taud-trial", &trial)
	var mounts []string
	for _, mount := range trial.Spec.Containers[0].VolumeMounts {
		mounts = append(mounts, mount.Name)
	}
	if !slices.Equal(mounts, []string{"config", "secrets", "whole-venue-secret"}) {
		e.Errorf("expected the trial pod to mount no ledger and no token, found %+v", mounts)
	}
	e.expectOneWarning(v1alpha1.ReasonTrialFailed)
	e.kubectl("create", "secret", "generic", "late", "--from-literal=token="+rand.Text()+rand.Text(),
		"--from-literal=allowed-inbox=true")
	e.awaitSuccessor(e.holder)
	e.expectNoOrder(e.holder)
}

func nodeWithoutTheVolume(e *editor) {
	own := e.before.Status.Daemon.Node
	other := map[string]string{"node-1": "node-2", "node-2": "node-1"}[own]
	mistake("pod: {nodeSelector: {kubernetes.io/hostname: "+other+"}}", "is on node "+own,
		"pod: {nodeSelector: null}")(e)
}

func mistypedPriceHost(e *editor) {
	source := `oracle: {sources: [{name: a, http: {url: "%s/price/a", price: $.price, time: $.time}}]}`
	e.fails(fmt.Sprintf(source, "http://no-such-host.example"), "0 of 1 sources agree")
	e.edit(fmt.Sprintf(source, e.service))
	e.awaitSuccessor(e.holder)
	e.expectNoOrder(e.holder)
}

// writeScript stores a strategy that runs prelude, and wants to be long for each value of a column.
func (e *editor) writeScript(prelude, column string) {
	e.Helper()
	apply(e.T, e.kubectl("create", "configmap", "script", "--dry-run=client", "-o", "yaml",
		"--from-file="+filepath.Join(root, "daemon/internal/strategy/python/taud.py"),
		"--from-literal=s.py="+prelude+"\nimport taud\ntaud.run(lambda c: ['long'] * len(c['"+column+"']), window=1)"))
}

// switchToScript gives the agent a Python strategy that works, and returns the UID of its pod.
func (e *editor) switchToScript() types.UID {
	e.Helper()
	e.writeScript("", "close")
	e.edit(`strategy: {http: null, program: {image: "docker.io/library/python:3.13-slim", ` +
		`command: [python3, s.py], configMapRef: {name: script}}}`)
	e.awaitSuccessor(e.holder)
	e.pod = e.podUID("taud")
	return e.podUID("strategy")
}

// badScript gives the agent a Python strategy, and then mistypes its image, breaks it, and prunes it.
func badScript(e *editor) {
	const image = `strategy: {program: {image: "docker.io/library/python:3.13-slim"}}`
	strategy := e.switchToScript()

	e.fails(`strategy: {program: {image: "localhost/pyhton"}}`, "localhost/pyhton")
	e.reverts(image)
	e.writeScript("import no_such_module", "close")
	e.awaitStall(v1alpha1.ReasonTrialFailed, "kubectl logs script-strategy-trial", 2*time.Minute)
	if e.expectSamePod(); e.podUID("strategy") != strategy {
		e.Error("expected the old strategy to run on, found it replaced")
	}

	e.kubectl("delete", "configmap", "script")
	e.awaitStall(v1alpha1.ReasonInvalidConfig, "expected ConfigMap script", 2*time.Minute)
	e.kubectl("delete", "pod", "script-strategy-0")
	until(e.T, time.Minute, "the strategy, although its ConfigMap is gone", func() bool {
		var pod corev1.Pod
		return e.has("script-strategy-0", &pod) && pod.UID != strategy &&
			slices.ContainsFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool { return c.Ready })
	}, nil)

	e.before = e.await(e.name, "its state", func(v1alpha1.TauDaemon) bool { return true })
	e.writeScript("import math", "close")
	e.awaitSuccessor(e.holder)
	e.expectNoOrder(e.holder)
}

func noSpareQuota(e *editor) {
	e.kubectl("create", "quota", "one", "--hard=pods=1")
	e.kubectl("wait", "quota/one", "--for=jsonpath={.status.used.pods}=1")
	e.fails("risk: {stopLossBps: 290}", "exceeded quota")
	e.await(e.name, "no buys under the old limits", func(td v1alpha1.TauDaemon) bool {
		return condition(td, v1alpha1.ConditionCanBuy).Reason == "ReduceOnly"
	})
	e.skipTrial()
	e.awaitSuccessor(e.holder)
}

// skipTrial forces an edit that is held back.
func (e *editor) skipTrial() {
	e.Helper()
	e.stopForRepair(e.name)
	e.edit("suspend: false")
	e.resumeAfterRepair(e.name)
}

// evictionLoop makes a mistake that may pass its trial, because the kubelet checks a pod's storage only
// every few seconds.
func evictionLoop(e *editor) {
	e.edit("pod: {resources: {limits: {ephemeral-storage: 1Ki}}}")
	until(e.T, 2*time.Minute, "a new pod", func() bool { return e.podUID("taud") != e.pod }, nil)
	e.awaitStall(v1alpha1.ReasonPodFailed, "was evicted", 3*time.Minute)
	e.expectOneWarning(v1alpha1.ReasonPodFailed)
	e.edit("pod: {resources: null}")
	e.awaitSuccessor(e.holder)
	e.expectNoOrder(e.holder)
}

// killSwitchAfterAFailedTrial first evicts the pod.
func killSwitchAfterAFailedTrial(e *editor) {
	apply(e.T, fmt.Sprintf(`{apiVersion: taudaemon.io/v1alpha1, kind: RiskPolicy,
 metadata: {name: default, namespace: %s}, spec: {budget: "1000",
 allocations: [{name: %s, market: ETH/USD, secretRef: {name: %[2]s}, capital: "300", %s}]}}`,
		e.namespace, e.name, deskAmounts))
	e.fails(`pod: {image: "localhost/taud:missing"}`, "localhost/taud:missing")
	if err := e.evict(e.name); err != nil {
		e.Fatal(err)
	}
	e.await(e.name, "a later daemon", func(td v1alpha1.TauDaemon) bool { return epoch(td) > epoch(e.before) })
	e.expectNoOrder(e.holder)
	out, err := exec.CommandContext(e.Context(), filepath.Join(root, "bin/kubectl-tau"),
		"kill-switch", "Flatten", "-n", e.namespace).CombinedOutput()
	if err != nil {
		e.Errorf("kubectl tau kill-switch: %v: %s", err, out)
	}
	e.awaitSale()
}
