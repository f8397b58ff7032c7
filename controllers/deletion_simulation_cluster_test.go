package controllers

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/witness/witnesstest"
)

// This file plays the user, the operator's work queue, the StatefulSet controller and the kubelet for
// deletion_simulation_test.go.

// A rename goes back and forth between these names.
var (
	walkNames   = []string{"one", "another"}
	walkSecrets = []string{"key", "copy-of-key"}
)

type deletionWalk struct {
	*world
	cluster clusterControllers

	// name, secret and spec are the manifest in the user's repository.
	name   string
	secret int
	spec   v1alpha1.TauDaemonSpec
	// serial is that of the user's last command.
	serial             int
	namespaceIsDeleted bool

	// orphans are the objects that a deletion has left without an owner.
	orphans []types.UID
	// listed has the objects of each kind that nobody has written since it was listed.
	listed map[string][]metav1.PartialObjectMetadata

	operatorIsDown bool
	// writesLeft is how many more writes the operator makes before it dies.
	writesLeft int
	// queue has what the operator's last reconcile of each name has seen.
	queue map[string]lastReconcile

	ledgers []*fakeLedger
	// daemons has the process in the pod of each name.
	daemons map[string]*fakeDaemon
	// admissionKnows has the resource versions of the agents that the admission policies have seen.
	admissionKnows map[string]string
}

// lastReconcile tells whether a watch or a timer would cause another reconcile.
type lastReconcile struct {
	resource *v1alpha1.TauDaemon
	children string
	due      time.Time
}

func newDeletionWalk(t *testing.T, agent string) *deletionWalk {
	w := &deletionWalk{
		world:          newWorld(t),
		cluster:        startClusterControllers(t),
		name:           walkNames[0],
		daemons:        map[string]*fakeDaemon{},
		admissionKnows: map[string]string{},
	}
	w.stampCreations()
	w.rememberObjects()
	w.enableAdmission()
	w.spec = w.manifest().Spec
	if strings.Contains(agent, "wallet") {
		onUniswap("0x" + strings.Repeat("a", 40))(&w.spec)
	} else {
		liveOnKraken(&w.spec)
	}
	if strings.HasPrefix(agent, "paper") {
		w.spec.Mode = v1alpha1.ModePaper
	}
	if strings.HasSuffix(agent, "flatten") {
		w.spec.OnStop = v1alpha1.StopFlatten
	}
	w.createSecrets()
	w.applyManifest()
	w.awaitPolicies()
	w.startOperator()
	return w
}

func (w *deletionWalk) agent(name string) *v1alpha1.TauDaemon {
	return lookUp[v1alpha1.TauDaemon](w.world, name)
}

func (w *deletionWalk) agents() (all []*v1alpha1.TauDaemon) {
	for _, name := range walkNames {
		if td := w.agent(name); td != nil {
			all = append(all, td)
		}
	}
	return all
}

// try reports whether a request has succeeded. It may be refused, or meet an object that has come or gone.
func (w *deletionWalk) try(err error) bool {
	w.t.Helper()
	if !rejected(err) && !apierrors.IsNotFound(err) && !apierrors.IsAlreadyExists(err) {
		w.must(err)
	}
	if err != nil && *oneWalk != "" {
		w.t.Log(err)
	}
	return err == nil
}

// applyManifest creates the agent, unless a resource of its name exists, if only one that is being deleted.
func (w *deletionWalk) applyManifest() {
	td := &v1alpha1.TauDaemon{ObjectMeta: metav1.ObjectMeta{Namespace: w.ns, Name: w.name}, Spec: *w.spec.DeepCopy()}
	secret := &v1alpha1.SecretReference{Name: walkSecrets[w.secret]}
	if venue := &td.Spec.Venue; venue.Kraken != nil {
		venue.Kraken.SecretRef = secret
	} else {
		venue.UniswapV2.SecretRef = secret
	}
	if !w.namespaceIsDeleted {
		w.try(w.c.Create(w.ctx, td))
	}
}

func (w *deletionWalk) deleteAgent(name string, policy metav1.DeletionPropagation) {
	if td := w.agent(name); td != nil {
		w.awaitPolicies()
		w.try(w.c.Delete(w.ctx, td, client.PropagationPolicy(policy)))
	}
}

func deletes(policy metav1.DeletionPropagation) func(*deletionWalk) {
	return func(w *deletionWalk) {
		for _, name := range walkNames {
			w.deleteAgent(name, policy)
		}
	}
}

// renames applies the new name and then prunes the old one, as GitOps tools do. With a step of 1, the agent's
// Secret gets another name too.
func renames(policy metav1.DeletionPropagation, secretStep int) func(*deletionWalk) {
	return func(w *deletionWalk) {
		old := w.name
		w.name = walkNames[1-slices.Index(walkNames, old)]
		w.secret = (w.secret + secretStep) % len(walkSecrets)
		w.applyManifest()
		w.deleteAgent(old, policy)
	}
}

// editsAll edits the resources in the cluster, and leaves the manifest as it is.
func editsAll(change func(*v1alpha1.TauDaemonSpec)) func(*deletionWalk) {
	return func(w *deletionWalk) {
		for _, td := range w.agents() {
			before := td.DeepCopy()
			change(&td.Spec)
			if td.Spec.Mode != before.Spec.Mode || td.Spec.Suspend != before.Spec.Suspend {
				w.awaitPolicies()
				w.try(w.c.Patch(w.ctx, td, client.MergeFrom(before)))
			}
		}
	}
}

func givesCommand(verb string) func(*deletionWalk) {
	return func(w *deletionWalk) {
		w.serial++
		for _, td := range w.agents() {
			before := td.DeepCopy()
			metav1.SetMetaDataAnnotation(&td.ObjectMeta, v1alpha1.AnnotationVerb, fmt.Sprint(w.serial, " ", verb))
			w.must(w.c.Patch(w.ctx, td, client.MergeFrom(before)))
		}
	}
}

func (w *deletionWalk) createSecrets() {
	for _, name := range walkSecrets {
		if !w.namespaceIsDeleted && lookUp[corev1.Secret](w.world, name) == nil {
			w.must(w.c.Create(w.ctx, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: w.ns, Name: name}}))
		}
	}
}

func (w *deletionWalk) deleteSecrets() {
	w.awaitPolicies()
	for _, name := range walkSecrets {
		w.try(w.c.Delete(w.ctx, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: w.ns, Name: name}}))
	}
}

func (w *deletionWalk) deleteNamespace() {
	w.awaitPolicies()
	if !w.namespaceIsDeleted {
		w.namespaceIsDeleted = w.try(w.c.Delete(w.ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: w.ns}}))
	}
}

func (w *deletionWalk) startOperator() {
	w.restartOperator()
	w.operatorIsDown = false
	w.queue = map[string]lastReconcile{}
	w.writesLeft = math.MaxInt
	w.r.Client = beforeWrites(w.r.Client, func(string) error {
		if w.writesLeft == 0 {
			w.operatorIsDown = true
			return errors.New("the operator has died")
		}
		w.writesLeft--
		return nil
	})
}

// diesAfter ends the operator in the middle of a reconcile, which shows whether its writes are in a safe order.
func diesAfter(writes int) func(*deletionWalk) {
	return func(w *deletionWalk) { w.writesLeft = writes }
}

// work lets the cluster, the daemons and the operator act until nothing changes.
func (w *deletionWalk) work() {
	for range 20 {
		before := versionsOf(w.objects(), "")
		w.collect()
		w.checkPositions()
		w.runPods()
		eachDaemon((*fakeDaemon).tick)(w)
		w.checkPositions()
		w.settleAll()
		if versionsOf(w.objects(), "") == before {
			return
		}
	}
	w.fail("the cluster does not come to rest%s", w.describe())
}

func (w *deletionWalk) settleAll() {
	for n := 0; w.reconcileAll(); n++ {
		if n == 10 {
			w.fail("the operator keeps writing%s", w.describe())
		}
	}
	if !w.operatorIsDown {
		w.checkStatuses()
	}
}

// reconcileAll reconciles each name that the operator's watches or timers would, and reports whether there was one.
func (w *deletionWalk) reconcileAll() (reconciled bool) {
	for _, name := range walkNames {
		td := w.agent(name)
		last := w.queue[name]
		if w.operatorIsDown || td == nil && last.resource == nil {
			continue
		}
		seeSet(w.t, w.ctx, w.c, w.key(desired.ChildName(name)))
		passTrials(w.t, w.ctx, w.c, w.key(name))
		next := lastReconcile{resource: td, children: versionsOf(w.objects(), name), due: last.due}
		edited := td == nil || last.resource == nil || td.UID != last.resource.UID ||
			userChanged.Update(event.UpdateEvent{ObjectOld: last.resource, ObjectNew: td})
		timer := !last.due.IsZero() && !w.clock.Now().Before(last.due)
		if edited || timer || next.children != last.children {
			next.due = w.reconcile(name, td)
			reconciled = true
		}
		w.queue[name] = next
	}
	return reconciled
}

// reconcile returns when the operator wants to reconcile that name again, or zero. td may be nil.
func (w *deletionWalk) reconcile(name string, td *v1alpha1.TauDaemon) (due time.Time) {
	if td != nil {
		w.allowStop(td)
	}
	result, err := w.r.Reconcile(w.ctx, ctrl.Request{NamespacedName: w.key(name)})
	w.events()
	if wrote := w.writes.take(); len(wrote) > 0 && *oneWalk != "" {
		w.t.Log("  the operator, for", name, wrote)
	}
	if err != nil && !w.namespaceIsDeleted && !w.operatorIsDown {
		w.fail("%v", err)
	}
	w.checkPositions()
	if td != nil && !w.operatorIsDown {
		w.checkCommands(td)
	}
	if result.RequeueAfter == 0 {
		return due
	}
	return w.clock.Now().Add(result.RequeueAfter)
}

// versionsOf changes with each write to a child of that agent, or for "" to any object.
func versionsOf(objects []metav1.PartialObjectMetadata, agent string) string {
	var versions []string
	for _, o := range objects {
		if agent == "" || o.Labels[desired.LabelName] == agent {
			versions = append(versions, o.ResourceVersion)
		}
	}
	return strings.Join(versions, " ")
}

// runPods ends, creates and starts the daemons' pods. A new daemon has yet to read its Lease.
func (w *deletionWalk) runPods() {
	for _, name := range walkNames {
		pod := w.syncPod(name)
		switch {
		case pod == nil || w.daemons[name] != nil:
		case plan.Container(pod).State.Waiting != nil && !w.canMount(pod):
		case !w.canMount(pod):
			w.setWaiting(pod, "ContainerCreating")
		default:
			w.setWaiting(pod, "")
			w.daemons[name] = &fakeDaemon{w: w, pod: pod, ledger: w.ledgerOf(name, pod)}
		}
	}
}

// syncPod returns the agent's pod, or nil.
func (w *deletionWalk) syncPod(name string) *corev1.Pod {
	set := lookUp[appsv1.StatefulSet](w.world, desired.ChildName(name))
	active := set != nil && set.DeletionTimestamp == nil
	if pod := lookUp[corev1.Pod](w.world, desired.PodName(name)); pod != nil {
		scaledDown := active && plan.Replicas(set) == 0 && metav1.IsControlledBy(pod, set)
		if pod.DeletionTimestamp == nil && !scaledDown {
			return pod
		}
		if d := w.daemons[name]; d != nil {
			d.publish(v1alpha1.PhaseStopped)
		}
		delete(w.daemons, name)
		w.must(w.c.Delete(w.ctx, pod, client.GracePeriodSeconds(0)))
	}
	if !active || plan.Replicas(set) == 0 || w.namespaceIsDeleted {
		return nil
	}
	pod := &corev1.Pod{ObjectMeta: set.Spec.Template.ObjectMeta, Spec: set.Spec.Template.Spec}
	pod.Namespace = w.ns
	pod.Name = desired.PodName(name)
	pod.OwnerReferences = []metav1.OwnerReference{
		*metav1.NewControllerRef(set, appsv1.SchemeGroupVersion.WithKind("StatefulSet")),
	}
	pod.Spec.NodeName = "node.test"
	if !w.try(w.c.Create(w.ctx, pod)) {
		return nil
	}
	return pod
}

// canMount reports whether the pod's ConfigMaps and Secrets exist. A pod that runs keeps its copies of them.
func (w *deletionWalk) canMount(pod *corev1.Pod) bool {
	lacksSecret := func(p corev1.VolumeProjection) bool {
		return p.Secret != nil && lookUp[corev1.Secret](w.world, p.Secret.Name) == nil
	}
	for _, volume := range pod.Spec.Volumes {
		if volume.ConfigMap != nil && lookUp[corev1.ConfigMap](w.world, volume.ConfigMap.Name) == nil {
			return false
		}
		if volume.Projected != nil && slices.ContainsFunc(volume.Projected.Sources, lacksSecret) {
			return false
		}
	}
	return true
}

func (w *deletionWalk) evict() {
	for _, name := range walkNames {
		if pod := lookUp[corev1.Pod](w.world, desired.PodName(name)); pod != nil {
			w.must(w.c.Delete(w.ctx, pod))
		}
	}
}

// crash ends the daemons without a last report, until the next event "pods".
func (w *deletionWalk) crash() {
	for name := range w.daemons {
		w.setWaiting(lookUp[corev1.Pod](w.world, desired.PodName(name)), "CrashLoopBackOff")
	}
	clear(w.daemons)
}

func (w *deletionWalk) ledgerOf(name string, pod *corev1.Pod) *fakeLedger {
	folder := pod.Annotations[desired.AnnotationLedger]
	for _, l := range w.ledgers {
		if l.agent == name && l.folder == folder {
			return l
		}
	}
	l := &fakeLedger{
		agent: name, folder: folder, live: desired.ModeOf(folder) == v1alpha1.ModeLive,
		book: witnesstest.New(name + folder), phase: orderFlat,
	}
	w.ledgers = append(w.ledgers, l)
	return l
}

func (w *deletionWalk) liveLedgers() []*fakeLedger {
	return slices.DeleteFunc(slices.Clone(w.ledgers), func(l *fakeLedger) bool { return !l.live })
}

// daemonOf returns the process that has opened the ledger, or nil.
func (w *deletionWalk) daemonOf(l *fakeLedger) *fakeDaemon {
	if d := w.daemons[l.agent]; d != nil && d.ledger == l {
		return d
	}
	return nil
}

func (w *deletionWalk) isGuarded(l *fakeLedger) bool {
	d := w.daemonOf(l)
	return d != nil && d.acts()
}

// missingForDaemon names something without which no daemon can go on guarding the ledger, or returns "".
func (w *deletionWalk) missingForDaemon(l *fakeLedger) string {
	name := desired.ChildName(l.agent)
	set := lookUp[appsv1.StatefulSet](w.world, name)
	lease := lookUp[coordinationv1.Lease](w.world, name)
	claim := lookUp[corev1.PersistentVolumeClaim](w.world, name)
	switch {
	case set == nil || set.DeletionTimestamp != nil:
		return "its StatefulSet"
	case plan.Replicas(set) == 0 || set.Spec.Template.Annotations[desired.AnnotationLedger] != l.folder:
		return "its pod"
	case lease == nil || len(lease.OwnerReferences) == 0:
		return "its Lease"
	case claim == nil || claim.DeletionTimestamp != nil:
		return "its ledger"
	case lookUp[corev1.ServiceAccount](w.world, name) == nil, lookUp[rbacv1.Role](w.world, name) == nil,
		lookUp[rbacv1.RoleBinding](w.world, name) == nil:
		return "its access to the Lease"
	case lookUp[corev1.ConfigMap](w.world, set.Spec.Template.Spec.Volumes[0].ConfigMap.Name) == nil:
		return "its ConfigMap"
	}
	return ""
}
