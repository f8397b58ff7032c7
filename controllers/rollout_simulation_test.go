package controllers

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// This file is a simulation of rollouts. A walk is a list of events, which it plays against the reconciler and a
// real API server. It checks these promises:
//
//  1. No template is approved without a passed trial, apart from the exceptions in mayApproveUntried.
//  2. While edited limits or specs are not in force, the agent buys nothing, and is not UpToDate.
//  3. The approved template has its ConfigMaps, unless a user deleted one that the spec no longer gives.
//  4. Once the user has corrected everything, the agent becomes Ready, and nothing is left over.
//  5. A new version waits a day for a sole guard that can sell, however long an edit was held before.
//  6. A rejected write that the next pod does not need holds up no edit and no new version.
//  7. No pod is tried or replaced while the daemon's NetworkPolicy is missing.
//  8. No new version passes its trial for a Live daemon in an outage of the exchange. None begins
//     during a hold, unless the daemon can't guard its position.
//  9. A holder that can't sell gets a version that can, without a sale, and in spite of a hold.
//
// The first word of a walk names the agent, and each further word an event. After an event the operator
// reconciles until it has nothing to do. With the suffix /0 or /1, it reconciles only that often.

var (
	walkCount = flag.Int("walks", 2, "how many walks TestRolloutWalks and TestDeletionWalksLong draw")
	firstWalk = flag.Int("first-walk", 0, "the seed of the first of them")
	oneWalk   = flag.String("walk", "", "play only this walk, such as 'live typo trial scale-0'")
)

var (
	daemonName = desired.ChildName(agentName)
	walkAgents = []string{"paper", "live", "paper-script", "live-script"}
)

var walkEvents = map[string]func(*walk){
	"tighten":     changes(func(s *v1alpha1.TauDaemonSpec) { *s.Risk.StopLossBps-- }),
	"loosen":      changes(func(s *v1alpha1.TauDaemonSpec) { *s.Risk.StopLossBps++ }),
	"typo":        changes(memoryLimit(brokenMemory)),
	"fix":         changes(memoryLimit("2Gi")),
	"go-live":     changes(func(s *v1alpha1.TauDaemonSpec) { s.Mode = v1alpha1.ModeLive }),
	"go-paper":    changes(func(s *v1alpha1.TauDaemonSpec) { s.Mode = v1alpha1.ModePaper }),
	"bad-script":  func(w *walk) { w.writeScript(brokenScript) },
	"good-script": func(w *walk) { w.writeScript("works better") },
	"invalid":     edits(withMySpecs),
	"not-allowed": changes(func(s *v1alpha1.TauDaemonSpec) { s.Pod.PriorityClassName = "high" }),
	"allowed":     changes(func(s *v1alpha1.TauDaemonSpec) { s.Pod.PriorityClassName = "" }),
	"valid":       edits(func(s *v1alpha1.TauDaemonSpec) { s.Engine.Specs = nil }),
	"suspend":     edits(func(s *v1alpha1.TauDaemonSpec) { s.Suspend = true }),
	"resume":      edits(func(s *v1alpha1.TauDaemonSpec) { s.Suspend = false }),

	"upgrade":     func(w *walk) { w.install(nextImage) },
	"bad-upgrade": func(w *walk) { w.install(brokenImage) },
	"rollback":    func(w *walk) { w.install(testImage) },
	"restart":     func(w *walk) { w.upgradeOperator(w.r.Settings.Image) },
	"lose-status": (*walk).loseStatus,
	"hold":        func(w *walk) { w.annotate(v1alpha1.AnnotationHoldUpgrades, "true") },
	"unhold":      func(w *walk) { w.annotate(v1alpha1.AnnotationHoldUpgrades, "") },
	"cannot-sell": (*walk).breakImage,
	"outage":      func(w *walk) { w.setOutage(true) },
	"outage-ends": func(w *walk) { w.setOutage(false) },

	"pods":    (*walk).runPods,
	"trial":   (*walk).runTrial,
	"wait":    func(w *walk) { w.wait(plan.LongestRetry) },
	"days":    func(w *walk) { w.wait(2 * plan.LongestWait) },
	"buy":     func(w *walk) { w.hold("2") },
	"sell":    func(w *walk) { w.hold("0") },
	"crash":   (*walk).crash,
	"evict":   func(w *walk) { w.remove(daemonName+"-0", &corev1.Pod{}) },
	"drain":   (*walk).drain,
	"scale-0": (*walk).scaleToZero,

	"refuse-budget":  refuses("apply PodDisruptionBudget"),
	"refuse-service": refuses("apply Service"),
	"refuse-pruning": refuses("delete ConfigMap"),
	"refuse-policy":  refuses(policyWrite),
	"admit":          func(w *walk) { clear(w.refused) },
	"admit-policy":   func(w *walk) { delete(w.refused, policyWrite) },

	"orphan":            (*walk).orphan,
	"delete-set":        func(w *walk) { w.remove(daemonName, &appsv1.StatefulSet{}) },
	"delete-role":       func(w *walk) { w.remove(daemonName, &rbacv1.Role{}, &rbacv1.RoleBinding{}) },
	"delete-account":    func(w *walk) { w.remove(daemonName, &corev1.ServiceAccount{}) },
	"delete-lease":      func(w *walk) { w.remove(daemonName, &coordinationv1.Lease{}) },
	"delete-network":    func(w *walk) { w.remove(daemonName, &corev1.Service{}, &networkingv1.NetworkPolicy{}) },
	"delete-trial":      func(w *walk) { w.remove(desired.DaemonTrialName(agentName), &corev1.Pod{}) },
	"delete-configmaps": (*walk).deleteConfigMaps,
	"delete-strategy": func(w *walk) {
		w.remove(strategyName, &appsv1.StatefulSet{}, &corev1.Service{}, &networkingv1.NetworkPolicy{})
	},
}

// policyWrite is the only write that a walk refuses and a pod needs.
const policyWrite = "apply NetworkPolicy"

func refuses(write string) func(*walk) {
	return func(w *walk) { w.refused[write] = true }
}

func edits(change func(*v1alpha1.TauDaemonSpec)) func(*walk) {
	return func(w *walk) { w.edit(change) }
}

// changes is edits for an edit that gives another template, whose trial has not begun.
func changes(change func(*v1alpha1.TauDaemonSpec)) func(*walk) {
	return func(w *walk) {
		w.edit(change)
		w.onTrial = ""
	}
}

func TestRolloutWalksThatOnceFailed(t *testing.T) {
	t.Parallel()
	for _, events := range []string{
		"live buy typo crash restart pods trial scale-0/0 pods tighten invalid",
		"live buy typo trial days upgrade fix days invalid",
		"live not-allowed scale-0 tighten delete-set",
		"paper-script bad-script trial trial delete-strategy delete-set/0 pods pods orphan",
		"paper tighten typo delete-role/0 orphan trial",
		"paper good-script/0 upgrade/0 tighten drain pods",
		"live refuse-budget refuse-service buy delete-network tighten trial pods",
		"live refuse-policy delete-network tighten trial pods",
		"paper go-live delete-role/0 orphan/1 trial",
		"live buy hold cannot-sell",
		"live buy outage upgrade trial wait trial outage-ends trial pods",
		"live hold upgrade trial pods days evict pods tighten trial pods",
	} {
		t.Run(events, func(t *testing.T) {
			t.Parallel()
			playWalk(t, events)
		})
	}
}

// TestRolloutWalks checks that no order of events undoes a trial, and that nothing is bought while
// edited limits wait.
func TestRolloutWalks(t *testing.T) {
	t.Parallel()
	if *oneWalk != "" {
		playWalk(t, *oneWalk)
		return
	}
	playSeeds(t, *firstWalk, *walkCount)
}

func TestManyRolloutWalksLong(t *testing.T) {
	tier.Long(t)
	tier.Full(t)
	playSeeds(t, 2, 200)
}

func playSeeds(t *testing.T, first, count int) {
	for n := range count {
		t.Run(fmt.Sprint("seed ", first+n), func(t *testing.T) {
			t.Parallel()
			playWalk(t, drawWalk(uint64(first+n)))
		})
	}
}

// drawWalk draws from only a third of the kinds of event, so that rare combinations meet more often. This is
// swarm testing (Groce et al., ISSTA 2012).
func drawWalk(seed uint64) string {
	r := rand.New(rand.NewPCG(seed, 0))
	kinds := slices.DeleteFunc(slices.Sorted(maps.Keys(walkEvents)), func(string) bool { return r.IntN(3) > 0 })
	kinds = append(kinds, "days", "tighten", "typo", "trial", "trial", "trial", "pods", "pods", "pods")
	words := []string{walkAgents[r.IntN(len(walkAgents))]}
	for range 20 {
		words = append(words, kinds[r.IntN(len(kinds))]+[]string{"", "", "/0", "/1"}[r.IntN(4)])
	}
	return strings.Join(words, " ")
}

func playWalk(t *testing.T, events string) {
	agent, rest, _ := strings.Cut(events, " ")
	w := newWalk(t, agent)
	w.play(rest)
	w.play("fix/0 valid/0 allowed/0 resume/0 upgrade/0 outage-ends/0 admit-policy/0")
	w.checkRescue()
	w.play("unhold/0 sell/0 good-script")
	var left string
	for range 8 {
		w.play("trial trial pods pods")
		if len(w.refused) > 0 && w.hasLatestPod() {
			w.play("admit pods pods")
		}
		left = w.leftOver()
		if left == "" && len(w.refused) == 0 {
			return
		}
		if w.daemon() == nil && strings.Contains(left, "set mode back to Live") {
			w.play("go-live")
		}
		w.play("wait")
	}
	w.fail("everything is corrected, but " + left)
}

// checkRescue checks the ninth promise, unless an edit or a rejected write is in the way.
func (w *walk) checkRescue() {
	trapped := func() bool {
		pod := w.daemon()
		return pod != nil && w.cannotSell(pod) && w.positions[pod.Annotations[desired.AnnotationLedger]] != "" &&
			w.resource().Spec.Mode == v1alpha1.ModeLive && !w.resource().Spec.Suspend
	}
	if !trapped() || len(w.refused) > 0 || w.approved.Script != "" {
		return
	}
	w.play("pods wait trial pods trial pods wait trial pods trial pods")
	if trapped() {
		w.fail("a holder that can't sell keeps its version")
	}
}

// hasLatestPod reports whether the daemon runs with the operator's image and the latest stop-loss.
func (w *walk) hasLatestPod() bool {
	pod := w.daemon()
	return pod != nil && pod.Spec.Containers[0].Image == w.r.Settings.Image && w.hasLatestStop(pod)
}

func (w *walk) hasLatestStop(pod *corev1.Pod) bool {
	return strings.Contains(w.mounted[pod.UID], fmt.Sprint("stopLossBps: ", *w.resource().Spec.Risk.StopLossBps))
}

func (w *walk) play(events string) {
	for word := range strings.FieldsSeq(events) {
		w.played = append(w.played, word)
		name, reconciles, _ := strings.Cut(word, "/")
		walkEvents[name](w)
		switch reconciles {
		case "1":
			w.reconcile()
		case "":
			for n := 0; w.reconcile(); n++ {
				if n == 10 {
					w.fail("the operator keeps writing")
				}
			}
			w.checkChildren()
		}
		if *oneWalk != "" {
			s := w.resource().Status
			w.t.Log(word, s.State, meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionUpToDate))
		}
	}
}

func (w *walk) fail(promise string) {
	w.t.Helper()
	w.t.Fatalf("%s\nrepeat it with -run 'TestRolloutWalks$' -walk '%s'", promise, strings.Join(w.played, " "))
}

// reconcile runs one reconcile, checks promises 1, 2, 5, 7 and 8, and reports whether the operator wrote anything.
func (w *walk) reconcile() (wrote bool) {
	before := w.snapshot()
	w.r.Allowed.TauClaims = []string{w.ns + "/tau"}
	writes, err := w.tryPass()
	if err != nil && !(w.refused[policyWrite] && strings.Contains(err.Error(), policyWrite)) {
		w.fail(err.Error())
	}
	writes = slices.DeleteFunc(writes, func(write string) bool { return w.refused[write] })
	replaced := before.pod != nil && before.pod.DeletionTimestamp == nil && w.podIsLeaving()
	if (replaced || slices.Contains(writes, "create Pod")) && child[networkingv1.NetworkPolicy](w, daemonName) == nil {
		w.fail("a pod is tried or replaced without its NetworkPolicy")
	}
	w.events()
	w.later(time.Second)
	if slices.Contains(writes, "create Pod") {
		w.noteTrial()
	}
	if set := child[appsv1.StatefulSet](w, daemonName); set != nil {
		w.checkApproval(before, set)
	}
	w.checkLimits(before.pod)
	w.checkWait(before)
	w.checkHoldAndOutage(before, writes)
	return len(writes) > 0
}

func (w *walk) podIsLeaving() bool {
	pod := child[corev1.Pod](w, daemonName+"-0")
	return pod == nil || pod.DeletionTimestamp != nil
}

// snapshot is what a reconcile finds.
type snapshot struct {
	pod   *corev1.Pod
	phase v1alpha1.RolloutPhase
	// recordLost: the StatefulSet is gone, and so is its backup or its ConfigMap.
	recordLost bool
}

func (w *walk) snapshot() snapshot {
	s := snapshot{pod: child[corev1.Pod](w, daemonName+"-0"), phase: w.resource().Status.Rollout.Phase}
	if child[appsv1.StatefulSet](w, daemonName) == nil {
		w.backupLost = w.backupLost || child[rbacv1.Role](w, daemonName) == nil
		s.recordLost = w.backupLost || child[corev1.ConfigMap](w, w.approved.ConfigMap) == nil
	}
	return s
}

func (w *walk) checkApproval(before snapshot, set *appsv1.StatefulSet) {
	template, err := desired.ApprovedTemplate(set)
	w.must(err)
	w.suspended = w.suspended || w.resource().Spec.Suspend
	if !w.admitted[template.Digest] && !w.mayApproveUntried(before, template) {
		w.fail("a template was approved that has not passed a trial")
	}
	w.admitted[template.Digest] = true
	w.admitted[template.Script] = true
	w.ticked = w.ticked && template.Ledger == w.approved.Ledger
	w.approved = template
	w.suspended = w.suspended && *set.Spec.Replicas == 0
	w.backupLost = false
}

// mayApproveUntried lists the exceptions that docs/kubernetes/agents.md documents.
func (w *walk) mayApproveUntried(before snapshot, template *desired.Template) bool {
	podFails := plan.PodFailure(before.pod) != "" && (before.pod != nil || w.clock.Since(w.reported) > 2*time.Minute)
	return w.suspended || before.recordLost && before.pod == nil ||
		w.onTrial != template.Digest && (podFails || !w.ticked)
}

func (w *walk) checkLimits(pod *corev1.Pod) {
	td := w.resource()
	if plan.PodFailure(pod) != "" || w.hasLatestStop(pod) && td.Spec.Engine.Specs == nil {
		return // the ConfigMap of spec.engine.specs never exists, so no pod has those specs
	}
	if commands, _ := w.commands(); !commands.ReduceOnly {
		w.fail("the agent may buy under the old limits")
	}
	if !td.Spec.Suspend && meta.IsStatusConditionTrue(td.Status.Conditions, v1alpha1.ConditionUpToDate) {
		w.fail("the agent is UpToDate with the old limits")
	}
}

// checkWait checks the fifth promise. No agent of a walk has an exchange stop.
func (w *walk) checkWait(before snapshot) {
	if before.pod != nil && before.pod.Spec.Containers[0].Image == w.r.Settings.Image {
		w.outdatedSince = time.Time{}
		return
	}
	w.outdatedSince = cmp.Or(w.outdatedSince, w.clock.Now())
	s := w.resource().Status
	guards := w.daemon() != nil && s.Mode == v1alpha1.ModeLive && s.Position != nil && s.Position.Quantity == "2"
	begins := before.phase == "" && s.Rollout.Phase != ""
	guards = guards && !w.cannotSell(w.daemon()) && !w.outage
	if guards && begins && before.pod.DeletionTimestamp == nil && w.clock.Since(w.outdatedSince) < plan.LongestWait {
		w.fail("a sole guard is upgraded before it has waited a day")
	}
}

// checkHoldAndOutage checks the eighth promise.
func (w *walk) checkHoldAndOutage(before snapshot, writes []string) {
	td := w.resource()
	pod := w.daemon()
	if before.phase != "" || pod == nil || !w.reportsFrom(pod) {
		return
	}
	live := td.Status.Mode == v1alpha1.ModeLive
	trial := w.trialPod()
	triesVersion := trial != nil && slices.Contains(writes, "create Pod") && !td.Status.Rollout.WantedSince.IsZero()
	if live && w.outage && triesVersion && !triesVenue(trial) {
		w.fail("the trial of a new version would pass in an outage")
	}
	trapped := live && plan.ShowsPosition(td) && (w.outage || w.cannotSell(pod))
	if td.Annotations[v1alpha1.AnnotationHoldUpgrades] != "" && td.Status.Rollout.Phase != "" && !trapped {
		w.fail("a new version begins during a hold")
	}
}

// checkChildren checks the third promise, and that the approved template gets its daemon and its strategy.
func (w *walk) checkChildren() {
	held := meta.IsStatusConditionFalse(w.resource().Status.Conditions, v1alpha1.ConditionUpToDate)
	complete := true
	for _, name := range []string{w.approved.ConfigMap, w.approved.Script} {
		if name == "" || child[corev1.ConfigMap](w, name) != nil {
			continue
		}
		complete = false
		if !held || !w.deleted[name] && !w.backupLost {
			w.fail("the approved template lacks ConfigMap " + name)
		}
	}
	mayStop := w.suspended || w.backupLost || desired.LedgerFolder(w.resource()) != w.approved.Ledger
	if w.refused[policyWrite] || w.refused["apply Service"] { // The strategy needs both.
		complete = complete && !w.refused[policyWrite] && w.approved.Script == ""
	}
	if complete && !mayStop && plan.Replicas(child[appsv1.StatefulSet](w, daemonName)) == 0 {
		w.fail("the agent gets no pod")
	}
	pod := child[corev1.Pod](w, daemonName+"-0")
	if !complete || w.backupLost || w.approved.Script == "" || pod == nil || digestOf(pod) != w.approved.Digest {
		return
	}
	if set := child[appsv1.StatefulSet](w, strategyName); set == nil || digestOf(&set.Spec.Template) != digestOf(pod) {
		w.fail("the daemon lacks the strategy of its template")
	}
}

// leftOver returns what keeps the fourth promise from holding, or "".
func (w *walk) leftOver() string {
	for _, kind := range []string{v1alpha1.ConditionUpToDate, v1alpha1.ConditionReady} {
		if c := w.condition(kind); c.Status != "True" {
			return fmt.Sprintf("%s is %s (%s: %s)", kind, c.Status, c.Reason, c.Message)
		}
	}
	configMaps := w.configMaps()
	delete(configMaps, w.approved.ConfigMap)
	delete(configMaps, w.approved.Script)
	switch commands, _ := w.commands(); {
	case commands.ReduceOnly:
		return "the agent may not buy"
	case w.trialPod() != nil || child[corev1.Pod](w, desired.StrategyTrialName(agentName)) != nil:
		return "a trial pod is left"
	case len(configMaps) > 0:
		return "a ConfigMap is left"
	case !reflect.ValueOf(w.resource().Status.Rollout).IsZero():
		return "status.rollout is left"
	}
	return ""
}
