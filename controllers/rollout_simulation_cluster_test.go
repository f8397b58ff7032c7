package controllers

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
	"github.com/taudaemon/taudaemon/controllers/witness/witnesstest"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
)

// This file plays everybody but the operator for rollout_simulation_test.go: the StatefulSet controller, the garbage
// collector, the scheduler, the kubelets and the daemon.

// A daemon with that image or memory limit crashes. That script listens, and fails when it is called.
const (
	brokenImage  = "registry.test/taud:broken"
	brokenMemory = "1999Mi"
	brokenScript = "raises"
)

type walk struct {
	*world
	played []string

	// node is the number of the only node that is not cordoned.
	node int
	// mounted has the configuration that each daemon's pod has mounted.
	mounted map[types.UID]string
	// books and positions are by ledger.
	books     map[string]*witnesstest.Book
	positions map[string]string
	reported  time.Time

	// approved is the last template of the StatefulSet, and onTrial the digest of one whose trial has begun.
	approved *desired.Template
	onTrial  string
	// admitted has the digests of templates, and the names of scripts, that have passed or needed no trial.
	admitted map[string]bool
	// deleted has the names of the ConfigMaps that an event has deleted.
	deleted map[string]bool
	// suspended: the agent has not started since a suspension. ticked: a daemon of its ledger has reported.
	suspended, ticked bool
	// backupLost: the StatefulSet and the Role were gone at the same time.
	backupLost bool
	// outdatedSince is since when no pod has had the operator's image, or zero.
	outdatedSince time.Time
	// testImageBroken: a daemon with testImage can't sell. outage: the exchange serves nobody.
	testImageBroken, outage bool
	// refused has the writes of the operator that an admission policy rejects, such as "apply Service".
	refused map[string]bool
}

func newWalk(t *testing.T, agent string) *walk {
	w := &walk{
		world:     newWorld(t),
		mounted:   map[types.UID]string{},
		books:     map[string]*witnesstest.Book{},
		positions: map[string]string{},
		approved:  &desired.Template{},
		admitted:  map[string]bool{},
		deleted:   map[string]bool{},
		refused:   map[string]bool{},
	}
	w.holdsTrials = true
	w.stampCreations()
	w.admitWrites()
	w.must(w.c.Create(w.ctx, w.script("works")))
	w.create(func(s *v1alpha1.TauDaemonSpec) {
		liveOnKraken(s)
		memoryLimit("2Gi")(s)
		s.Risk.StopLossBps = new(int32(500))
		if strings.HasPrefix(agent, "paper") {
			s.Mode = v1alpha1.ModePaper
		}
		if strings.HasSuffix(agent, "script") {
			withScript(s)
		} else { // the claim ties the trial pod to the daemon's node
			withTauImage(s)
			s.Engine.Tau = &v1alpha1.TauBinarySpec{ClaimName: "tau"}
		}
	})
	w.play("restart pods")
	w.played = []string{agent}
	return w
}

// stampCreations makes objects show the time of the test's clock at which they were first read, and
// agents also the time at which they were first seen deleted.
func (w *world) stampCreations() {
	created := map[types.UID]time.Time{}
	deleted := map[types.UID]time.Time{}
	stamp := func(object runtime.Object) error {
		o := object.(client.Object)
		created[o.GetUID()] = cmp.Or(created[o.GetUID()], w.clock.Now())
		o.SetCreationTimestamp(metav1.NewTime(created[o.GetUID()]))
		if td, is := o.(*v1alpha1.TauDaemon); is && td.DeletionTimestamp != nil {
			deleted[td.UID] = cmp.Or(deleted[td.UID], w.clock.Now())
			td.DeletionTimestamp.Time = deleted[td.UID]
		}
		return nil
	}
	w.c = interceptor.NewClient(w.c.(client.WithWatch), interceptor.Funcs{
		Get: func(
			ctx context.Context, c client.WithWatch, k client.ObjectKey, o client.Object, _ ...client.GetOption,
		) error {
			if err := c.Get(ctx, k, o); err != nil {
				return err
			}
			return stamp(o)
		},
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if err := c.List(ctx, list, opts...); err != nil {
				return err
			}
			return meta.EachListItem(list, stamp)
		},
		Patch: func(
			ctx context.Context, c client.WithWatch, o client.Object, patch client.Patch, opts ...client.PatchOption,
		) error {
			if err := c.Patch(ctx, o, patch, opts...); err != nil {
				return err
			}
			return stamp(o)
		},
	})
}

// admitWrites rejects the writes in w.refused. Only the operator applies, or deletes with a precondition.
func (w *walk) admitWrites() {
	denied := apierrors.NewBadRequest("denied by a policy")
	w.c = interceptor.NewClient(w.c.(client.WithWatch), interceptor.Funcs{
		Apply: func(
			ctx context.Context, c client.WithWatch, o runtime.ApplyConfiguration, opts ...client.ApplyOption,
		) error {
			if w.refused["apply "+kindOfAny(o)] {
				return denied
			}
			return c.Apply(ctx, o, opts...)
		},
		Delete: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.DeleteOption) error {
			if len(opts) > 0 && w.refused["delete "+kindOfAny(o)] {
				return denied
			}
			return c.Delete(ctx, o, opts...)
		},
	})
}

// child returns the object of that kind and name, or nil.
func child[T any, P interface {
	*T
	client.Object
}](w *walk, name string) P {
	return lookUp[T, P](w.world, name)
}

// lookUp returns the object of that kind and name in the world's namespace, or nil.
func lookUp[T any, P interface {
	*T
	client.Object
}](w *world, name string) P {
	obj := P(new(T))
	if err := w.c.Get(w.ctx, w.key(name), obj); err != nil {
		w.must(client.IgnoreNotFound(err))
		return nil
	}
	return obj
}

func digestOf(pod metav1.Object) string {
	return pod.GetAnnotations()[desired.AnnotationTemplateDigest]
}

func crashes(pod *corev1.Pod) bool {
	c := &pod.Spec.Containers[0]
	return c.Image == brokenImage || c.Resources.Limits.Memory().String() == brokenMemory
}

// breakImage makes each Live daemon with testImage unable to sell.
func (w *walk) breakImage() {
	w.testImageBroken = true
	w.speak(v1alpha1.PhaseRunning)
}

func (w *walk) cannotSell(pod *corev1.Pod) bool {
	return w.testImageBroken && pod.Spec.Containers[0].Image == testImage && runsLive(pod)
}

func runsLive(pod *corev1.Pod) bool {
	return desired.ModeOf(pod.Annotations[desired.AnnotationLedger]) == v1alpha1.ModeLive
}

func (w *walk) setOutage(outage bool) {
	w.outage = outage
	w.speak(v1alpha1.PhaseRunning)
}

// reportsFrom reports whether the Lease has a recent report of that pod.
func (w *walk) reportsFrom(pod *corev1.Pod) bool {
	report := w.lease().Annotations[v1alpha1.AnnotationReport]
	return strings.Contains(report, string(pod.UID)) && w.clock.Since(w.reported) < v1alpha1.LongestRenewal &&
		strings.Contains(report, `"phase":"Running"`)
}

func triesVenue(trial *corev1.Pod) bool {
	return slices.ContainsFunc(trial.Spec.Containers[0].Env, func(v corev1.EnvVar) bool {
		return v.Name == agentspec.EnvTrialChecks && strings.Contains(v.Value, agentspec.TryVenue)
	})
}

func (w *walk) nodeName() string { return fmt.Sprintf("node-%d.test", w.node) }

func (w *walk) remove(name string, kinds ...client.Object) {
	for _, obj := range kinds {
		obj.SetNamespace(w.ns)
		obj.SetName(name)
		w.must(client.IgnoreNotFound(w.c.Delete(w.ctx, obj)))
	}
}

func (w *walk) install(image string) {
	w.upgradeOperator(image)
	w.onTrial = ""
}

func (w *walk) writeScript(text string) {
	w.must(w.c.Update(w.ctx, w.script(text)))
	w.onTrial = ""
	w.wait(plan.FilesRefresh)
}

// loseStatus removes all of the status that the API server lets anybody remove.
func (w *walk) loseStatus() {
	td := w.resource()
	td.Status = v1alpha1.TauDaemonStatus{Mode: td.Status.Mode, Ledger: td.Status.Ledger}
	w.must(w.c.Status().Update(w.ctx, td))
	w.install(w.r.Settings.Image)
}

func (w *walk) deleteConfigMaps() {
	for name := range w.configMaps() {
		w.remove(name, &corev1.ConfigMap{})
		w.deleted[name] = true
	}
}

func (w *walk) scaleToZero() {
	if set := child[appsv1.StatefulSet](w, daemonName); set != nil {
		set.Spec.Replicas = new(int32(0))
		w.must(w.c.Update(w.ctx, set))
	}
}

// orphan is kubectl delete statefulset --cascade=orphan.
func (w *walk) orphan() {
	if pod := child[corev1.Pod](w, daemonName+"-0"); pod != nil {
		pod.OwnerReferences = nil
		w.must(w.c.Update(w.ctx, pod))
	}
	w.remove(daemonName, &appsv1.StatefulSet{})
}

func (w *walk) drain() {
	w.node++
	w.remove(daemonName+"-0", &corev1.Pod{})
}

// crash lasts until the next event "pods".
func (w *walk) crash() {
	if pod := child[corev1.Pod](w, daemonName+"-0"); pod != nil {
		w.setWaiting(pod, "CrashLoopBackOff")
	}
}

// setWaiting reports why the pod's container waits, or for "" that it runs.
func (w *world) setWaiting(pod *corev1.Pod, reason string) {
	c := corev1.ContainerStatus{Name: pod.Spec.Containers[0].Name, Ready: reason == ""}
	if c.Ready {
		c.State.Running = &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(w.clock.Now())}
	} else {
		c.State.Waiting = &corev1.ContainerStateWaiting{Reason: reason}
	}
	pod.Status.Phase = corev1.PodRunning
	pod.Status.PodIP = plantest.PodIP
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{c}
	w.must(w.c.Status().Update(w.ctx, pod))
}

// files returns the content of the ConfigMap that the pod mounts, or nil if that is missing.
func (w *walk) files(pod *corev1.Pod) map[string]string {
	if cm := child[corev1.ConfigMap](w, pod.Spec.Volumes[0].ConfigMap.Name); cm != nil {
		return cm.Data
	}
	return nil
}

// runPods ends, adopts, creates and starts the pods of both StatefulSets. The daemon then reports.
func (w *walk) runPods() {
	for _, name := range []string{daemonName, strategyName} {
		seeSet(w.t, w.ctx, w.c, w.key(name))
		pod := w.syncPod(name)
		if pod == nil || plan.Container(pod).Ready {
			continue
		}
		switch files := w.files(pod); {
		case files == nil:
			w.setWaiting(pod, "ContainerCreating")
		case crashes(pod):
			w.setWaiting(pod, "CrashLoopBackOff")
		default:
			w.mounted[pod.UID] = files["agent.yaml"]
			w.setWaiting(pod, "")
		}
	}
	w.speak(v1alpha1.PhaseRunning)
}

// syncPod returns the pod of the StatefulSet with that name, or nil.
func (w *walk) syncPod(name string) *corev1.Pod {
	set := child[appsv1.StatefulSet](w, name)
	pod := child[corev1.Pod](w, name+"-0")
	var owners []metav1.OwnerReference
	if set != nil {
		owners = append(owners, *metav1.NewControllerRef(set, appsv1.SchemeGroupVersion.WithKind("StatefulSet")))
	}
	if pod != nil && pod.DeletionTimestamp == nil && len(pod.OwnerReferences) == 0 {
		pod.OwnerReferences = owners
		w.must(w.c.Update(w.ctx, pod))
		return pod
	}
	if pod != nil {
		if pod.DeletionTimestamp == nil && plan.Replicas(set) > 0 && metav1.IsControlledBy(pod, set) {
			return pod
		}
		if name == daemonName {
			w.speak(v1alpha1.PhaseStopped)
		}
		w.must(w.c.Delete(w.ctx, pod, client.GracePeriodSeconds(0)))
	}
	if plan.Replicas(set) == 0 {
		return nil
	}
	pod = &corev1.Pod{ObjectMeta: set.Spec.Template.ObjectMeta, Spec: set.Spec.Template.Spec}
	pod.Namespace = w.ns
	pod.Name = name + "-0"
	pod.OwnerReferences = owners
	pod.Spec.NodeName = w.nodeName()
	w.must(w.c.Create(w.ctx, pod))
	return pod
}

func (w *walk) noteTrial() {
	if pod := cmp.Or(child[corev1.Pod](w, desired.StrategyTrialName(agentName)), w.trialPod()); pod != nil {
		w.onTrial = digestOf(pod)
	}
}

// runTrial runs the trial pods that have not started. One that is tied to a cordoned node never does.
func (w *walk) runTrial() {
	strategy := child[corev1.Pod](w, desired.StrategyTrialName(agentName))
	if strategy != nil && !plan.Container(strategy).Ready && w.files(strategy) != nil {
		w.setWaiting(strategy, "")
	}
	pod := w.trialPod()
	if pod == nil || plan.Container(pod).Name != "" || w.files(pod) == nil ||
		pod.Spec.Affinity != nil && !strings.Contains(pod.Spec.Affinity.String(), w.nodeName()) {
		return
	}
	script := pod.Annotations["taudaemon.io/strategy-files"]
	raises := w.configMaps()[script].Data["s.py"] == brokenScript
	noVenue := triesVenue(pod) && (w.outage || w.cannotSell(pod))
	if crashes(pod) || noVenue || raises && strings.Contains(pod.Spec.String(), plantest.PodIP) {
		w.failTrial("broken")
		return
	}
	passTrials(w.t, w.ctx, w.c, w.key(agentName))
	w.admitted[digestOf(pod)] = !raises || w.admitted[script]
}

func (w *walk) wait(d time.Duration) {
	w.later(d)
	w.speak(v1alpha1.PhaseRunning)
}

func (w *walk) hold(quantity string) {
	if quantity == "0" {
		clear(w.positions)
	} else if pod := w.daemon(); pod != nil {
		if commands, _ := w.commands(); !commands.ReduceOnly {
			w.positions[pod.Annotations[desired.AnnotationLedger]] = quantity
		}
	}
	w.speak(v1alpha1.PhaseRunning)
}

// daemon returns the daemon's pod if it runs and has a Lease, or else nil.
func (w *walk) daemon() *corev1.Pod {
	pod := child[corev1.Pod](w, daemonName+"-0")
	if plan.PodFailure(pod) != "" || child[coordinationv1.Lease](w, daemonName) == nil {
		return nil
	}
	return pod
}

// speak makes the daemon report, if it can.
func (w *walk) speak(phase v1alpha1.Phase) {
	pod := w.daemon()
	if pod == nil {
		return
	}
	ledger := pod.Annotations[desired.AnnotationLedger]
	if w.books[ledger] == nil {
		w.books[ledger] = witnesstest.New(ledger)
	}
	w.book = w.books[ledger]
	commands, _ := w.commands()
	r := w.goodReport(pod)
	r.Phase = phase
	r.ReduceOnly = commands.ReduceOnly
	r.Position.Quantity = cmp.Or(w.positions[ledger], "0")
	switch {
	case w.outage && runsLive(pod):
		r.Problems = []v1alpha1.Problem{{Code: "VenueUnavailable", Since: r.Time()}}
	case w.cannotSell(pod):
		r.Problems = []v1alpha1.Problem{{Code: "ExitPending", Since: r.Time()}}
	}
	w.report(r)
	w.ticked = true
	w.reported = w.clock.Now()
}
