package controllers

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
)

// observed is all that one pass knows. decide and computeStatus are functions of it.
type observed struct {
	TauDaemon *v1alpha1.TauDaemon
	Now       time.Time

	// Wanted is what the spec asks for, but in mode Live if lostLive says so. It is nil if WantedErr
	// is set.
	Wanted    *desired.Agent
	WantedErr error
	// Inputs are what a person gave to Wanted.
	Inputs inputs
	// Stop says whether a person wants the agent to stop.
	Stop stopOrder
	// NotYet says why a new version of the daemon may not reach the agent yet, or is nil.
	NotYet *problem
	// ImageRefused is the spec's image if the operator's settings don't allow it, else "".
	ImageRefused string

	// The children that are ours, or nil.
	ServiceAccount *corev1.ServiceAccount
	Role           *rbacv1.Role
	RoleBinding    *rbacv1.RoleBinding
	Service        *corev1.Service
	NetworkPolicy  *networkingv1.NetworkPolicy
	Lease          *coordinationv1.Lease
	Claim          *corev1.PersistentVolumeClaim
	StatefulSet    *appsv1.StatefulSet
	// Applied is the template on the StatefulSet, without its Apply, or nil.
	Applied *desired.Template
	// ConfigMaps come without their data, which the cache does not hold.
	ConfigMaps []corev1.ConfigMap
	// Pod is the one that our StatefulSet controls, or nil.
	Pod *corev1.Pod

	// Taken names the objects that have a child's name and are not ours.
	Taken []string
	// Leaving names the children of an earlier resource of our name that are being deleted.
	Leaving []string

	// AccountUser names what else uses the venue account of a Live resource, or "".
	AccountUser string

	// ReportState is the daemon's report, and whether it may be believed.
	ReportState reportState
	// HeadState is the witnessed ledger head, and the verdict on the reported one.
	HeadState headState
	// memory is from before this pass, with this pass's report noted.
	memory memory
}

// observe reads the children and the report. It writes nothing.
func (r *Reconciler) observe(ctx context.Context, td *v1alpha1.TauDaemon) (*observed, error) {
	o := &observed{TauDaemon: td, Now: r.Clock.Now(), Stop: stopOf(td)}
	o.memory = r.memories.get(client.ObjectKeyFromObject(td), td.UID)
	if err := r.observeChildren(ctx, o); err != nil {
		return nil, fmt.Errorf("observe children of TauDaemon %s/%s: %w", td.Namespace, td.Name, err)
	}
	newReport := o.listen()
	if err := r.observeSpec(ctx, o); err != nil {
		return nil, fmt.Errorf("observe TauDaemon %s/%s: %w", td.Namespace, td.Name, err)
	}
	if err := r.findConfigMaps(ctx, o); err != nil {
		return nil, fmt.Errorf("observe children of TauDaemon %s/%s: %w", td.Namespace, td.Name, err)
	}
	o.witness(newReport)
	if err := r.observeTurn(ctx, o); err != nil {
		return nil, fmt.Errorf("observe TauDaemon %s/%s: %w", td.Namespace, td.Name, err)
	}
	return o, nil
}

// observeSpec finds out what the spec asks for, and whether it may be had.
func (r *Reconciler) observeSpec(ctx context.Context, o *observed) error {
	td := o.TauDaemon
	specs, err := r.readSpecs(ctx, td, o.memory.specs, o.Now)
	if err != nil {
		return err
	}
	o.memory.specs = specs
	if o.lostLive() {
		td = td.DeepCopy()
		td.Spec.Mode = v1alpha1.ModeLive
	}
	if o.WantedErr = specs.err; o.WantedErr == nil {
		o.Wanted, o.WantedErr = desired.Render(td, r.Settings, specs.set)
	}
	if o.WantedErr == nil {
		if o.WantedErr = r.checkImageVolume(ctx, o); o.WantedErr != nil {
			o.Wanted = nil
		}
	}
	o.Inputs = inputsOf(td, specs.own)
	if image := td.Spec.Pod.Image; image != "" && image != r.Settings.Image && !slices.Contains(r.AllowedImages, image) {
		o.ImageRefused = image
	}
	return nil
}

func (r *Reconciler) observeChildren(ctx context.Context, o *observed) error {
	td := o.TauDaemon
	o.ServiceAccount = &corev1.ServiceAccount{}
	o.Role = &rbacv1.Role{}
	o.RoleBinding = &rbacv1.RoleBinding{}
	o.Service = &corev1.Service{}
	o.NetworkPolicy = &networkingv1.NetworkPolicy{}
	o.Lease = &coordinationv1.Lease{}
	o.Claim = &corev1.PersistentVolumeClaim{}
	o.StatefulSet = &appsv1.StatefulSet{}
	name := desired.ChildName(td.Name)
	err := errors.Join(
		find(ctx, r, o, name, &o.ServiceAccount),
		find(ctx, r, o, name, &o.Role),
		find(ctx, r, o, name, &o.RoleBinding),
		find(ctx, r, o, name, &o.Service),
		find(ctx, r, o, name, &o.NetworkPolicy),
		find(ctx, r, o, name, &o.Lease),
		find(ctx, r, o, name, &o.Claim),
		find(ctx, r, o, name, &o.StatefulSet),
	)
	if err != nil {
		return err
	}
	o.readTemplate()
	if err := r.findPod(ctx, o); err != nil {
		return err
	}
	account := desired.AccountDigest(td)
	if o.hasAccount(account) {
		if account != "" {
			r.accounts.noteLease(account, o.Lease)
		}
		return nil
	}
	o.AccountUser, err = r.accountUser(ctx, td)
	return err
}

// readTemplate reads the template that was applied last. The cache holds only its outline, so the
// template itself is left out: see applier.whole.
func (o *observed) readTemplate() {
	if o.StatefulSet == nil {
		return
	}
	if t, err := desired.ApprovedTemplate(o.StatefulSet); err == nil {
		t.Apply = nil
		o.Applied = t
	}
}

// hasLease reports whether the resource owns a Lease.
func (o *observed) hasLease() bool {
	return o.Lease != nil && metav1.IsControlledBy(o.Lease, o.TauDaemon)
}

// hasAccount reports whether the resource keeps that venue account without asking whether it is
// free. A live agent does if its Lease names the account. On paper it has no right to the account,
// even if its Lease still names it.
func (o *observed) hasAccount(account string) bool {
	return o.hasLease() && o.Lease.Labels[desired.LabelAccount] == account &&
		(account == "" || o.TauDaemon.Status.Mode == v1alpha1.ModeLive)
}

// listen judges the report on the Lease, and reports whether it is a new one.
func (o *observed) listen() (newReport bool) {
	onLease := readReport(o.Lease)
	newReport = o.memory.sees(onLease, o.Now)
	o.ReportState = judgeReport(o.TauDaemon, o.Lease, o.Pod, onLease, o.memory.reportSeen, o.Now)
	return newReport
}

// find reads one child into *slot, or sets *slot to nil if there is none that is ours. The cache
// holds no object without our label, and only the name of an object that no TauDaemon controls. So
// find asks the API server about every object that is not clearly ours.
func find[T client.Object](ctx context.Context, r *Reconciler, o *observed, name string, slot *T) error {
	obj := *slot
	var none T
	*slot = none
	key := client.ObjectKey{Namespace: o.TauDaemon.Namespace, Name: name}
	err := r.Client.Get(ctx, key, obj)
	if apierrors.IsNotFound(err) || err == nil && ownership(o.TauDaemon, obj) != ours {
		obj = reflect.New(reflect.TypeOf(obj).Elem()).Interface().(T)
		err = r.Live.Get(ctx, key, obj)
	}
	if apierrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("get %s %s: %w", kindOf(obj), name, err)
	}
	switch ownership(o.TauDaemon, obj) {
	case ours, abandoned:
		*slot = obj
	case leaving:
		o.Leaving = append(o.Leaving, kindOf(obj)+" "+name)
	case foreign:
		o.Taken = append(o.Taken, kindOf(obj)+" "+name)
	}
	return nil
}

// findConfigMaps finds the resource's ConfigMaps, and those of the wanted and the approved template
// also if they lost their owner.
func (r *Reconciler) findConfigMaps(ctx context.Context, o *observed) error {
	list := &corev1.ConfigMapList{}
	err := r.Client.List(ctx, list, client.InNamespace(o.TauDaemon.Namespace), client.MatchingLabels{desired.LabelName: o.TauDaemon.Name})
	if err != nil {
		return fmt.Errorf("list ConfigMaps: %w", err)
	}
	for _, cm := range list.Items {
		if ownership(o.TauDaemon, &cm) == ours {
			o.ConfigMaps = append(o.ConfigMaps, cm)
		}
	}
	var needed []string
	if o.Wanted != nil {
		needed = append(needed, o.Wanted.Template.ConfigMap)
	}
	if o.Applied != nil {
		needed = append(needed, o.Applied.ConfigMap)
	}
	for _, name := range needed {
		if o.configMap(name) != nil {
			continue
		}
		cm := &corev1.ConfigMap{}
		if err := find(ctx, r, o, name, &cm); err != nil {
			return err
		}
		if cm != nil {
			o.ConfigMaps = append(o.ConfigMaps, *cm)
		}
	}
	return nil
}

func (o *observed) configMap(name string) *corev1.ConfigMap {
	for i := range o.ConfigMaps {
		if o.ConfigMaps[i].Name == name {
			return &o.ConfigMaps[i]
		}
	}
	return nil
}

// findPod reads the one pod, if our StatefulSet controls it. Labels alone prove nothing: anybody
// may put them on a pod.
func (r *Reconciler) findPod(ctx context.Context, o *observed) error {
	pod := &corev1.Pod{}
	err := r.Client.Get(ctx, client.ObjectKey{Namespace: o.TauDaemon.Namespace, Name: desired.PodName(o.TauDaemon.Name)}, pod)
	if apierrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("get Pod: %w", err)
	}
	if o.StatefulSet != nil && metav1.IsControlledBy(pod, o.StatefulSet) {
		o.Pod = pod
	}
	return nil
}

// owned says whose an object with a child's name is.
type owned int

const (
	// foreign: somebody else's. The operator never writes to it.
	foreign owned = iota
	// ours: the resource controls the object, or it is our volume claim.
	ours
	// abandoned: made by the operator for a resource of this name that is gone. It is taken over.
	abandoned
	// leaving: as abandoned, but already being deleted. It is waited for.
	leaving
)

// ownership returns whose an object is. A resource that was deleted with --cascade=orphan leaves
// children without an owner, and so does a restore from a backup. After other restores the owner is
// a resource of the same name with another UID.
//
// A volume claim mostly has no owner, so its label decides. Only retain: Delete gives it one, and
// then the garbage collector is about to delete it with its resource.
func ownership(td *v1alpha1.TauDaemon, obj client.Object) owned {
	controller := metav1.GetControllerOf(obj)
	labelled := obj.GetLabels()[desired.LabelName] == td.Name
	_, isClaim := obj.(*corev1.PersistentVolumeClaim)
	switch {
	case controller != nil && controller.UID == td.UID, controller == nil && isClaim && labelled:
		return ours
	case controller == nil && !(labelled && madeByUs(obj)), controller != nil && !(isTauDaemon(controller) && controller.Name == td.Name):
		return foreign
	case obj.GetDeletionTimestamp() != nil, isClaim:
		return leaving
	}
	return abandoned
}

func madeByUs(obj client.Object) bool {
	return slices.ContainsFunc(obj.GetManagedFields(), func(f metav1.ManagedFieldsEntry) bool { return f.Manager == FieldOwner })
}

func isTauDaemon(owner *metav1.OwnerReference) bool {
	return owner != nil && owner.Kind == "TauDaemon" && strings.HasPrefix(owner.APIVersion, v1alpha1.GroupVersion.Group+"/")
}

func kindOf(obj client.Object) string {
	name := fmt.Sprintf("%T", obj)
	return name[strings.LastIndexByte(name, '.')+1:]
}
