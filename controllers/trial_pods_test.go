package controllers

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// trialPod returns the daemon's trial pod, or nil.
func (w *world) trialPod() *corev1.Pod {
	w.t.Helper()
	pod := &corev1.Pod{}
	err := w.c.Get(w.ctx, w.key(desired.DaemonTrialName(agentName)), pod)
	if apierrors.IsNotFound(err) {
		return nil
	}
	w.must(err)
	return pod
}

// failTrial ends the daemon's trial pod with that message, as the kubelet would report it.
func (w *world) failTrial(message string) {
	w.t.Helper()
	pod := w.trialPod()
	pod.Status.Phase = corev1.PodFailed
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name:  desired.ContainerName,
		State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Message: message}},
	}}
	w.must(w.c.Status().Update(w.ctx, pod))
}

// after lets time pass, during which the daemon reports, and reconciles.
func (w *world) after(d time.Duration) {
	w.t.Helper()
	w.later(d)
	w.report(w.goodReport(w.pod()))
	w.settle()
}

func (w *world) expectWarnings(reason string, want int) {
	w.t.Helper()
	if events := strings.Join(w.events(), "\n"); strings.Count(events, "Warning "+reason) != want {
		w.t.Errorf("expected %d warnings with the reason %s, found these Events:\n%s", want, reason, events)
	}
}

func TestFailedEditOfALimitIsRetriedAndBuysNothingMeanwhile(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.holdsTrials = true
	w.running(nil)
	approved := w.configMap()
	w.edit(tighterStop)
	w.expectReplaced("on trial", false)
	w.expectCondition(v1alpha1.ConditionReconciling, metav1.ConditionTrue, v1alpha1.ReasonOnTrial)

	for _, backOff := range []time.Duration{30 * time.Second, time.Minute} {
		failed := w.trialPod().UID
		w.failTrial("no quorum")
		w.after(time.Second)
		w.expectStalled(v1alpha1.ReasonTrialFailed, "(no quorum)")
		w.restartOperator()
		w.after(backOff)
		w.expectStalled(v1alpha1.ReasonTrialFailed, "The old limits and rules are still in force")
		if w.trialPod().UID == failed {
			t.Fatalf("expected another trial pod after %s, found the one that failed", backOff)
		}
	}
	w.expectWarnings(v1alpha1.ReasonTrialFailed, 1)
	w.annotate(v1alpha1.AnnotationVerb, "7 flatten")
	w.expectReplaced("the trial has failed", false)
	if c, _ := w.commands(); !c.ReduceOnly || c.Verb != "7 flatten" || w.configMap() != approved {
		t.Errorf("expected the old template, reduce-only and with the command, found %s and %+v", w.configMap(), c)
	}

	w.holdsTrials = false
	w.expectReplaced("the trial has passed", true)
	if w.trialPod() != nil {
		t.Error("expected the trial pod to be deleted once its template is approved, found it")
	}
}

// expectTrialInputs checks the values of the variables that tell the trial pod what to try.
func (w *world) expectTrialInputs(want ...string) {
	w.t.Helper()
	w.settle()
	var got []string
	for _, v := range w.trialPod().Spec.Containers[0].Env {
		if strings.HasPrefix(v.Name, "TAUD_TRIAL_") {
			got = append(got, v.Value)
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		w.t.Errorf("the trial's inputs (-want +got):\n%s", diff)
	}
}

func TestFailedEditCountsAsEditedUntilItIsForced(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.holdsTrials = true
	w.running(func(s *v1alpha1.TauDaemonSpec) {
		s.Strategy = &v1alpha1.StrategySpec{HTTP: &v1alpha1.HTTPStrategy{URL: "https://model.test/old"}}
	})
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Strategy.HTTP.URL = "https://model.test/new" })
	w.expectTrialInputs("url", "https://model.test/old")
	w.failTrial("404 Not Found")
	w.expectReplaced("held", false)
	w.expectStalled(v1alpha1.ReasonTrialFailed, "until you correct that")

	w.restartOperator()
	w.edit(tighterStop)
	w.expectTrialInputs("url", "https://model.test/old")
	w.failTrial("404 Not Found")

	w.setSuspend(true)
	w.endPod()
	w.settle()
	w.setSuspend(false)
	w.report(w.goodReport(w.startPod()))
	w.settle()
	w.expectCondition(v1alpha1.ConditionUpToDate, metav1.ConditionTrue, v1alpha1.ReasonUpToDate)

	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Risk.TakeProfitBps = new(int32(900)) })
	w.expectTrialInputs("")
}

func TestRevertLeavesNothingOfAFailedTrial(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.holdsTrials = true
	w.running(nil)
	spec := w.resource().Spec
	w.edit(tighterStop)
	w.settle()
	w.failTrial("no quorum")
	w.settle()
	w.edit(func(s *v1alpha1.TauDaemonSpec) { *s = spec })
	w.expectReplaced("reverted", false)
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady)
	if c, _ := w.commands(); c.ReduceOnly || w.trialPod() != nil || len(w.configMaps()) != 1 {
		t.Errorf("expected buys, no trial pod and one ConfigMap, found %+v, %v and %v", c, w.trialPod(), w.configMaps())
	}
}

func TestForeignPodWithTheNameOfTheTrialFailsIt(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.running(nil)
	foreign := probePod()
	foreign.ObjectMeta = metav1.ObjectMeta{Namespace: w.ns, Name: desired.DaemonTrialName(agentName)}
	w.must(w.c.Create(w.ctx, foreign))
	w.edit(tighterStop)
	w.expectReplaced("a foreign pod has passed", false)
	w.expectStalled(v1alpha1.ReasonTrialFailed, "already exists")
}

func TestOrphanedTrialPodIsReplacedAndNotBelieved(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.holdsTrials = true
	w.running(nil)
	w.edit(tighterStop)
	w.settle()
	passTrials(t, w.ctx, w.c, w.key(agentName))
	orphan := w.trialPod()
	orphan.OwnerReferences = nil
	w.must(w.c.Update(w.ctx, orphan))
	w.expectReplaced("an orphan has passed", false)
	if w.trialPod().UID == orphan.UID {
		t.Error("expected another trial pod, found the orphan")
	}
}

func TestTrialPodMustFitTheNodesOfTheVolume(t *testing.T) {
	t.Parallel()
	zone := &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
		MatchExpressions: []corev1.NodeSelectorRequirement{{Key: "zone", Operator: "In", Values: []string{"a"}}},
	}}}
	forbidVolumes := func(w *world) {
		w.r.Live = interceptor.NewClient(w.r.Live.(client.WithWatch), interceptor.Funcs{
			Get: func(
				ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, _ ...client.GetOption,
			) error {
				if _, is := o.(*corev1.PersistentVolume); is {
					return apierrors.NewForbidden(corev1.Resource("persistentvolumes"), key.Name, nil)
				}
				return c.Get(ctx, key, o)
			},
		})
	}
	tauClaim := func(w *world) {
		w.edit(func(s *v1alpha1.TauDaemonSpec) {
			withTauImage(s)
			s.Engine.Tau = &v1alpha1.TauBinarySpec{ClaimName: "tau"}
		})
	}
	movePod := func(w *world) {
		forbidVolumes(w)
		w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Pod.NodeSelector = map[string]string{"disk": "fast"} })
	}
	inZone := func(*world) *corev1.NodeSelector { return zone }
	anywhere := func(*world) *corev1.NodeSelector { return nil }
	ownNode := func(w *world) *corev1.NodeSelector { return desired.OnlyNode(w.pod().Spec.NodeName) }
	for name, c := range map[string]struct {
		given func(*world)
		want  func(*world) *corev1.NodeSelector
	}{
		"a volume in a zone":                         {func(*world) {}, inZone},
		"no right to read the volume":                {forbidVolumes, anywhere},
		"no right to read it, and another placement": {movePod, ownNode},
		"a claim with the Tau binary":                {tauClaim, ownNode},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.holdsTrials = true
			w.running(nil)
			w.bindVolume(zone)
			c.given(w)
			w.edit(tighterStop)
			w.settle()
			var got *corev1.NodeSelector
			if affinity := w.trialPod().Spec.Affinity; affinity != nil && affinity.NodeAffinity != nil {
				got = affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution
			}
			if diff := cmp.Diff(c.want(w), got); diff != "" {
				t.Errorf("nodes of the trial pod (-want +got):\n%s", diff)
			}
		})
	}
}

// bindVolume gives the agent's claim a volume that only those nodes can mount.
func (w *world) bindVolume(nodes *corev1.NodeSelector) {
	w.t.Helper()
	w.must(w.c.Create(w.ctx, &corev1.PersistentVolume{
		ObjectMeta: metav1.ObjectMeta{Name: w.ns},
		Spec: corev1.PersistentVolumeSpec{
			Capacity:               corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")},
			AccessModes:            []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			PersistentVolumeSource: corev1.PersistentVolumeSource{Local: &corev1.LocalVolumeSource{Path: "/data"}},
			NodeAffinity:           &corev1.VolumeNodeAffinity{Required: nodes},
		},
	}))
	claim := &corev1.PersistentVolumeClaim{}
	w.must(w.c.Get(w.ctx, w.key(desired.ChildName(agentName)), claim))
	claim.Spec.VolumeName = w.ns
	w.must(w.c.Update(w.ctx, claim))
}

func TestFailedTrialOfANewVersionFreesItsSlot(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.holdsTrials = true
	w.running(nil)
	w.upgradeOperator(nextImage)
	expect := func(when string, onTrial bool) {
		t.Helper()
		slot := len(w.r.slots.of) > 0
		if pod := w.trialPod() != nil; slot != onTrial || pod != onTrial {
			t.Fatalf("%s: expected a slot and a trial pod: %t, found %t and %t", when, onTrial, slot, pod)
		}
	}
	w.settle()
	expect("at first", true)
	w.failTrial("no such image")
	w.pass()
	expect("after the failure", false)
	w.after(plan.NewVersionRetry - time.Second)
	expect("before the retry", false)
	w.after(time.Second)
	expect("at the retry", true)
	w.expectStalled(v1alpha1.ReasonTrialFailed, "no such image")
	if c, _ := w.commands(); c.ReduceOnly {
		t.Errorf("expected the agent to trade on, found %+v", c)
	}
}

func withScript(s *v1alpha1.TauDaemonSpec) {
	withModel("python")(s)
	s.Strategy.Program.Command = []string{"python3", "s.py"}
	s.Strategy.Program.ConfigMapRef = &v1alpha1.ConfigMapReference{Name: "script"}
}

func (w *world) script(text string) *corev1.ConfigMap {
	return &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: w.ns, Name: "script"},
		Data:       map[string]string{"s.py": text},
		BinaryData: map[string][]byte{"weights": {0xff}},
	}
}

// configMaps returns the operator's ConfigMaps for the agent, by name.
func (w *world) configMaps() map[string]corev1.ConfigMap {
	w.t.Helper()
	var list corev1.ConfigMapList
	w.must(w.c.List(w.ctx, &list, client.InNamespace(w.ns), client.MatchingLabels{desired.LabelName: agentName}))
	all := map[string]corev1.ConfigMap{}
	for _, cm := range list.Items {
		all[cm.Name] = cm
	}
	return all
}

// expectScript checks the files that the strategy's next pod would mount.
func (w *world) expectScript(when, text string) {
	w.t.Helper()
	w.settle()
	mounted := w.configMaps()[w.strategySet().Spec.Template.Spec.Volumes[0].ConfigMap.Name]
	if mounted.Data["s.py"] != text || len(mounted.BinaryData["weights"]) != 1 {
		w.t.Errorf("%s: expected the script %q and its weights, found %v and %v",
			when, text, mounted.Data, mounted.BinaryData)
	}
}

func TestEditOfTheScriptIsTriedAndRolledOut(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.holdsTrials = true
	w.must(w.c.Create(w.ctx, w.script("one")))
	w.running(withScript)

	w.must(w.c.Delete(w.ctx, w.script("")))
	w.after(plan.FilesRefresh)
	w.expectStalled(v1alpha1.ReasonInvalidConfig, "spec.strategy.program.configMapRef: expected ConfigMap script")
	w.expectScript("pruned", "one")

	w.must(w.c.Create(w.ctx, w.script("two")))
	w.after(plan.FilesRetry)
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonOnTrial)
	w.expectScript("on trial", "one")
	trial := &corev1.Pod{}
	w.must(w.c.Get(w.ctx, w.key(desired.StrategyTrialName(agentName)), trial))
	if got := w.configMaps()[trial.Spec.Volumes[0].ConfigMap.Name].Data["s.py"]; got != "two" {
		t.Errorf("expected the trial pod to mount the new script, found %q", got)
	}

	w.holdsTrials = false
	w.expectReplaced("the script has passed", true)
	w.endPod()
	w.settle()
	w.startPod()
	w.expectScript("rolled out", "two")
	if all := w.configMaps(); len(all) != 2 {
		t.Errorf("expected the old script to be pruned, found %d ConfigMaps", len(all))
	}
}

// The second edit comes while the first pod is still terminating, and the strategy still gets the first edit.
func TestEditThatOvertakesARolloutKeepsTheApprovedScriptAndBuysNothing(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.must(w.c.Create(w.ctx, w.script("one")))
	w.running(withScript)
	w.must(w.c.Update(w.ctx, w.script("two")))
	w.after(plan.FilesRefresh)
	w.expectReplaced("the second script has passed", true)

	w.holdsTrials = true
	w.must(w.c.Update(w.ctx, w.script("three")))
	w.after(plan.FilesRefresh)
	w.endPod()
	w.settle()
	w.startPod()
	w.settle()
	w.expectScript("overtaken", "two")
	c := meta.FindStatusCondition(w.resource().Status.Conditions, v1alpha1.ConditionUpToDate)
	if !strings.Contains(c.Message, "buys nothing until your edit is in force") {
		t.Errorf("expected the limits to count as edited, found %q", c.Message)
	}
}

func TestFirstDaemonGuardsWithoutItsScript(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.running(withScript)
	w.expectStalled(v1alpha1.ReasonInvalidConfig, "expected ConfigMap script")
	if err := w.c.Get(w.ctx, w.key(strategyName), w.set()); !apierrors.IsNotFound(err) {
		t.Errorf("expected no strategy without its files, found the error %v", err)
	}
}

func TestHeldLimitsGetOneWarningWithTheStopPriceAndTheWaysOut(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.holdsTrials = true
	holding := w.goodReport(w.running(func(s *v1alpha1.TauDaemonSpec) { s.OnStop = v1alpha1.StopFlatten }))
	holding.Position = v1alpha1.PositionReport{Quantity: "2", StopPrice: "97.123456789"}
	w.report(holding)
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Pod.PriorityClassName = "high" })
	w.settle()
	w.events()
	expectOneWarning := func(phrases ...string) {
		t.Helper()
		w.settle()
		w.restartOperator()
		w.settle()
		events := w.events()
		for _, phrase := range append(phrases, "stop price is still 97.1235. ", "kubectl tau flatten eth-usd") {
			if len(events) != 1 || !strings.Contains(events[0], phrase) {
				t.Errorf("expected one Event with %q, found %q", phrase, events)
			}
		}
	}

	w.edit(tighterStop) // the agent is Stalled already
	expectOneWarning("Warning NotAllowed")

	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Pod.PriorityClassName = "" })
	w.settle()
	w.failTrial(strings.Repeat("a long cause ", 100))
	expectOneWarning("Warning TrialFailed", "a long cause", "set spec.suspend", "kubectl tau halt")
}
