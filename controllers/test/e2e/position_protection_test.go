//go:build e2e

package e2e

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/test/fake/archivetest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// tighterStop moves the stop price from 97 to 99.
const tighterStop = "risk: {stopLossBps: 100}"

// TestPositionStaysGuarded makes mistakes that a pod survives, and lets the cluster get in the way of a
// stop. It is not parallel, because it runs nine agents at a time. The outages take five minutes, so
// the other cases run meanwhile.
func TestPositionStaysGuarded(t *testing.T) {
	tier.Full(t)
	var outages sync.WaitGroup
	defer outages.Wait()
	outages.Go(func() {
		runUnstarted(t, map[string]func(*editor){"outage": longOutage, "outage-archived": longOutageWithAnArchive})
	})
	runUnstarted(t, map[string]func(*editor){
		"column":  mistypedColumn,
		"url":     mistypedStrategyHost,
		"market":  sourcesOfAnotherMarket,
		"size":    smallerSize,
		"store":   silentArchive,
		"orphan":  deletedStatefulSet,
		"invalid": lowerLimitWithATypo,
	})
	runUnstarted(t, map[string]func(*editor){
		"quota":         stopWithAFullQuota,
		"node":          stopOnAFullNode,
		"notifications": stopWithoutNotifications,
		"probes":        stopWhereProbesAreRequired,
		"blind":         stopWithoutPrices,
		"webhook":       slowWebhook,
		"webhook-crash": slowWebhookAndACrash,
	})
}

// runUnstarted runs the cases side by side. Each gets a namespace and a market, and calls editor.begin.
func runUnstarted(t *testing.T, cases map[string]func(*editor)) {
	var all sync.WaitGroup
	for name, run := range cases {
		all.Go(func() {
			t.Run(name, func(t *testing.T) {
				d := openDesk(t, "guarded-"+name)
				run(&editor{desk: d, holder: &holder{market: d.open(name, "ETH/USD"), name: name}})
			})
		})
	}
	all.Wait()
}

// withField returns the edit of a manifest that adds a field to its spec.
func withField(field string) []string { return []string{"spec:\n", "spec:\n  " + field + "\n"} }

// hasGuardedPosition reports whether the agent, Ready or not, has its position and its exchange stop.
func hasGuardedPosition(td v1alpha1.TauDaemon) bool {
	return td.Status.Position != nil && td.Status.Position.Quantity == "2" && td.Status.ExchangeStop.Working()
}

// begin starts the agent with those edits of its manifest, and waits for its position.
func (e *editor) begin(edits ...string) {
	e.Helper()
	apply(e.T, e.manifest(e.name, edits...))
	e.awaitFirstPosition()
}

// awaitFirstPosition waits for the position of a new agent, and notes its orders and its pod.
func (e *editor) awaitFirstPosition() {
	e.Helper()
	e.skipTakeover(e.name)
	e.before = e.await(e.name, "a position", hasGuardedPosition)
	e.orders = e.Orders()
	e.pod = e.podUID("taud")
}

// awaitTicks waits until the daemon has reported n more ticks, which take a second each.
func (e *editor) awaitTicks(n int64) v1alpha1.TauDaemon {
	e.Helper()
	now := e.await(e.name, "a report", pastTick(e.T, 0))
	return e.await(e.name, fmt.Sprint(n, " more ticks"), pastTick(e.T, lastReport(e.T, now).Tick+n))
}

// expectRefused checks that the last edit stalls the agent, and that its pod and its orders stay. It
// returns the message of the stall.
func (e *editor) expectRefused(reason, cause string) string {
	e.Helper()
	e.awaitStall(reason, cause, 3*time.Minute)
	td := e.awaitTicks(10)
	stalled := condition(td, v1alpha1.ConditionStalled)
	if stalled.Reason != reason || isReady(td) {
		e.Errorf("expected the agent to stay Stalled with the reason %s, found %+v", reason, td.Status.Conditions)
	}
	e.expectSamePod()
	return stalled.Message
}

// warnings returns the messages of the agent's warning Events, except those about its settings,
// which each edit repeats.
func (e *editor) warnings() (messages []string) {
	e.Helper()
	for _, event := range list[corev1.Event](e.T, e.namespace, &corev1.EventList{}) {
		isWarning := event.Type == corev1.EventTypeWarning && event.Reason != "SettingWarning"
		if event.InvolvedObject.Kind == "TauDaemon" && isWarning {
			messages = append(messages, event.Message)
		}
	}
	return messages
}

func mistypedColumn(e *editor) {
	e.begin()
	strategy := e.switchToScript()
	e.writeScript("", "clsoe")
	e.expectRefused(v1alpha1.ReasonTrialFailed, "made up")
	if uid := e.podUID("strategy"); uid != strategy {
		e.Errorf("expected the strategy's pod %s, found %q", strategy, uid)
	}
}

func mistypedStrategyHost(e *editor) {
	e.begin()
	e.edit(`strategy: {http: {url: "https://no-such-host.example/holds"}}`)
	e.expectRefused(v1alpha1.ReasonTrialFailed, "spec.strategy.http.url")
}

func sourcesOfAnotherMarket(e *editor) {
	e.begin()
	other := openMarket(e.T, 0)
	other.setPrice(5)
	apply(e.T, e.manifest(e.name, e.service+"/price/", other.service+"/price/"))
	e.expectRefused(v1alpha1.ReasonTrialFailed, "source")
}

func silentArchive(e *editor) {
	var store archivetest.Store
	store.Fail(archivetest.Hangs)
	e.serveArchive(&store)
	e.begin()
	e.edit("ledger: {archive: {secretRef: {name: archive}}}")
	e.expectRefused(v1alpha1.ReasonTrialFailed, "spec.ledger.archive")
}

func smallerSize(e *editor) {
	e.begin()
	e.awaitTicks(1) // for the Events of the start
	before := e.warnings()
	e.edit(`economics: {tradeQuantity: "1.9"}`)
	e.awaitSuccessor(e.holder)
	e.await(e.name, "Ready and UpToDate", func(td v1alpha1.TauDaemon) bool {
		return e.guards(td) && condition(td, v1alpha1.ConditionUpToDate).Status == metav1.ConditionTrue
	})
	e.expectNoOrder(e.holder)
	if after := e.warnings(); len(after) != len(before) {
		e.Errorf("expected only the warnings %q, found %q", before, after)
	}
}

func deletedStatefulSet(e *editor) {
	e.begin()
	e.edit("pod: {resources: {limits: {memory: 5Mi}}}")
	e.awaitStall(v1alpha1.ReasonTrialFailed, "", 3*time.Minute)
	e.kubectl("delete", "statefulset", e.name+"-taud", "--cascade=orphan", "--timeout=1m")
	e.awaitTicks(20)
	e.expectRefused(v1alpha1.ReasonTrialFailed, "")
}

// lowerLimitWithATypo lets the strategy sell, and ask for the next position. A rule has no unit "d".
func lowerLimitWithATypo(e *editor) {
	e.begin()
	e.edit(`risk: {maxLossPerDay: "10", rules: [{name: two, when: "count(lost, 1d) >= 2"}]}`)
	e.expectRefused(v1alpha1.ReasonInvalidConfig, "risk.rules")
	e.sell.Store(true)
	e.awaitSale()
	e.awaitTicks(1)
	e.sell.Store(false)
	e.awaitTicks(20)
	if buys := e.buys(e.name); len(buys) != 1 {
		e.Errorf("expected no second buy under the old limit, found %+v", buys)
	}
	e.edit(`risk: {maxLossPerDay: "15", rules: null}`)
	e.await(e.name, "a buy after the revert", e.guards)
}

// expectStopWaits tightens the stop where no trial pod can run. The owner must learn which stop is in
// force, and what they can do.
func (e *editor) expectStopWaits(cause string) {
	e.Helper()
	advises := func(message string) bool {
		return strings.Contains(message, " 97") && strings.Contains(message, "flatten") &&
			strings.Contains(message, "suspend")
	}
	e.edit(tighterStop)
	if message := e.expectRefused(v1alpha1.ReasonTrialFailed, cause); !advises(message) {
		e.Errorf("expected the stop price 97, flatten and suspend in the status, found %q", message)
	}
	e.expectOneWarning(v1alpha1.ReasonTrialFailed)
	if warnings := e.warnings(); !slices.ContainsFunc(warnings, advises) {
		e.Errorf("expected the stop price 97, flatten and suspend in a warning, found %q", warnings)
	}
}

// expectStopApplies tightens the stop, and lets the price fall to between the old stop and the new one.
func (e *editor) expectStopApplies() {
	e.Helper()
	e.edit(tighterStop)
	e.await(e.name, "a later daemon with the position", func(td v1alpha1.TauDaemon) bool {
		return epoch(td) > epoch(e.before) && hasGuardedPosition(td)
	})
	e.setPrice(98)
	e.awaitFilledSell()
}

// awaitFilledSell returns the sell that ends the position. Unlike awaitSale, it can't miss a sale after
// which the agent buys again.
func (e *editor) awaitFilledSell() (sale krakentest.Order) {
	e.Helper()
	until(e.T, time.Minute, "the sale of the position", func() bool {
		for _, order := range e.Orders() {
			if order.Side == "sell" && order.Executed == 2*fixed.One {
				sale = order
				return true
			}
		}
		return false
	}, nil)
	return sale
}

func stopWithAFullQuota(e *editor) {
	e.begin()
	e.kubectl("create", "quota", "one", "--hard=pods=1")
	e.kubectl("wait", "quota/one", "--for=jsonpath={.status.used.pods}=1")
	e.expectStopWaits("exceeded quota")
}

// stopOnAFullNode reserves most of a node's ephemeral storage, which the other agents do not request.
func stopOnAFullNode(e *editor) {
	node := list[corev1.Node](e.T, "", &corev1.NodeList{})["node-1"]
	most := node.Status.Allocatable.StorageEphemeral().Value() * 2 / 3
	e.begin(withField(fmt.Sprintf("pod: {resources: {requests: {cpu: 10m, ephemeral-storage: %dMi}}}", most>>20))...)
	e.expectStopWaits("Insufficient ephemeral-storage")
}

func stopWithoutNotifications(e *editor) {
	e.begin(withField("notifications: {receivers: [{format: JSON, secretRef: {name: missing}}]}")...)
	e.expectStopApplies()
}

// requireProbes is an admission policy for the namespace of its name.
const requireProbes = `apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: %[1]s}
spec:
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[1]s}}
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  validations:
  - expression: "object.spec.containers.all(c, has(c.livenessProbe) && has(c.readinessProbe))"
    message: probes are required
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: %[1]s}
spec: {policyName: %[1]s, validationActions: [Deny]}
`

func stopWhereProbesAreRequired(e *editor) {
	e.begin()
	apply(e.T, fmt.Sprintf(requireProbes, e.namespace))
	defer kubectl(e.T, "delete", "validatingadmissionpolicybinding,validatingadmissionpolicy", e.namespace)
	until(e.T, time.Minute, "the policy to refuse a pod without probes", func() bool {
		_, err := tryKubectl("", "-n", e.namespace, "run", "bare", "--image=none", "--dry-run=server")
		return err != nil && strings.Contains(err.Error(), "probes are required")
	}, nil)
	e.expectStopApplies()
}

func stopWithoutPrices(e *editor) {
	e.begin()
	e.noPrices.Store(true)
	e.await(e.name, "stale prices", func(td v1alpha1.TauDaemon) bool {
		r := lastReport(e.T, td)
		return r.Tick > 0 && !r.OracleFresh
	})
	e.expectStopApplies()
}
