package controllers

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/status"
)

// This file applies or removes one child.

// notOurs reports whether the object with that kind and name is foreign, or belongs to an earlier
// resource and is being deleted.
func (a *applier) notOurs(kind, name string) bool {
	object := plan.Object{Kind: kind, Name: name}
	return slices.Contains(a.observed.Taken, object) || slices.Contains(a.observed.Leaving, object)
}

// disown removes an earlier resource's owner reference from a child, so that this resource can
// adopt it. The garbage collector does not delete an object whose owners have changed in the
// meantime.
func (a *applier) disown(ctx context.Context, live client.Object) status.Result {
	controller := metav1.GetControllerOf(live)
	if controller == nil || controller.UID == a.observed.TauDaemon.UID {
		return status.Result{}
	}
	patch := fmt.Sprintf(`{"metadata":{"ownerReferences":null,"resourceVersion":%q}}`, live.GetResourceVersion())
	err := a.Client.Patch(ctx, live, client.RawPatch(types.MergePatchType, []byte(patch)),
		client.FieldOwner(FieldOwner), client.DisableReadYourWritesConsistency)
	return wrote(err, "take over %s %s", kindOf(live), live.GetName())
}

// content returns the object with all its fields. The cache holds Leases and claims in full, but
// only metadata of the other kinds. configMap has already fetched an immutable ConfigMap.
func (a *applier) content(ctx context.Context, cached client.Object) (client.Object, error) {
	switch cached.(type) {
	case *coordinationv1.Lease, *corev1.PersistentVolumeClaim:
		return cached, nil
	case *corev1.ConfigMap:
		if a.isImmutable(cached.GetName()) {
			return cached, nil
		}
	}
	whole := reflect.New(reflect.TypeOf(cached).Elem()).Interface().(client.Object)
	if err := a.Live.Get(ctx, client.ObjectKeyFromObject(cached), whole); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("get %s %s: %w", kindOf(cached), cached.GetName(), err)
	}
	return whole, nil
}

// applyConfiguration is what the generated apply configurations have in common.
type applyConfiguration[T any] interface {
	runtime.ApplyConfiguration
	WithAnnotations(map[string]string) T
	WithLabels(map[string]string) T
	GetKind() *string
	GetName() *string
}

// applyChild applies one child if the live object lacks a wanted field, or still has a field that
// was applied before and is no longer wanted. It never touches an object that is not ours.
func applyChild[T applyConfiguration[T]](
	ctx context.Context, a *applier, live client.Object, want T,
) (done status.Result) {
	kind := *want.GetKind()
	name := *want.GetName()
	if a.notOurs(kind, name) {
		return done
	}
	digest, err := desired.Digest(want.WithLabels(a.adminLabels()))
	if err != nil {
		return failed(err)
	}
	want.WithAnnotations(map[string]string{desired.AnnotationApplied: digest})
	wanted := digest
	if kind == "ConfigMap" && a.isImmutable(name) {
		wanted = a.wantedConfigMap(name)
	}
	if !isNil(live) {
		if a.compared(kind, live, wanted) {
			return done
		}
		done = a.adopt(ctx, live)
		if done.Err != nil {
			return done
		}
	}
	if !isNil(live) && live.GetAnnotations()[desired.AnnotationApplied] == digest {
		same := false
		whole, err := a.content(ctx, live)
		if err == nil {
			same, err = covers(whole, want)
		}
		if err != nil {
			return status.Join(done, failed(err))
		}
		if same {
			return status.Join(done, matches(kind, name, version(whole), wanted))
		}
	}
	err = a.Client.Apply(ctx, want, client.FieldOwner(FieldOwner), client.ForceOwnership)
	// Apply has decoded the response into want. Apply configurations have no getter for the
	// resource version, so read it by reflection.
	if applied := reflect.ValueOf(want).Elem().FieldByName("ResourceVersion"); err == nil && !applied.IsNil() {
		done = matches(kind, name, applied.Elem().String(), wanted)
	}
	return status.Join(done, wrote(err, "apply %s %s", kind, name))
}

// isImmutable reports whether the agent's ConfigMap with that name never changes.
func (a *applier) isImmutable(name string) bool {
	return name != desired.CAName(a.observed.TauDaemon.Name)
}

// wantedConfigMap identifies what an immutable ConfigMap should be. Its name is a digest of its content,
// so the content is not needed.
func (a *applier) wantedConfigMap(name string) string { return fmt.Sprint(name, a.adminLabels()) }

// adopt makes the operator the field manager of a child, and removes the owner reference of an
// earlier resource.
func (a *applier) adopt(ctx context.Context, live client.Object) status.Result {
	done := a.reclaimFields(ctx, live)
	if done.Err != nil {
		return done
	}
	return status.Join(done, a.disown(ctx, live))
}

// remove deletes an object, unless it is nil, terminating, or has been replaced.
func (a *applier) remove(ctx context.Context, obj client.Object) status.Result {
	if isNil(obj) || obj.GetDeletionTimestamp() != nil {
		return status.Result{}
	}
	err := a.Client.Delete(ctx, obj, client.Preconditions{UID: new(obj.GetUID())},
		client.DisableReadYourWritesConsistency)
	if apierrors.IsNotFound(err) || apierrors.IsConflict(err) {
		err = nil
	}
	return wrote(err, "delete %s %s", kindOf(obj), obj.GetName())
}

// compared reports whether this version of a child was already found to match wanted. It then need
// not be fetched or compared again.
func (a *applier) compared(kind string, live client.Object, wanted string) bool {
	return a.observed.Memory.Compared[plan.Hash(kind, live.GetName())] == plan.Hash(version(live), wanted)
}

// matches is the result of finding that this version of a child matches wanted.
func matches(kind, name, version, wanted string) status.Result {
	c := plan.Comparison{Child: plan.Hash(kind, name), State: plan.Hash(version, wanted)}
	return status.Result{Learned: plan.Learned{Compared: []plan.Comparison{c}}}
}

// version returns a string that changes whenever a field that the operator applies to the child
// changes. For a Lease it hashes those fields, because each renewal changes the resource version.
func version(child client.Object) string {
	l, is := child.(*coordinationv1.Lease)
	if !is {
		return child.GetResourceVersion()
	}
	return fmt.Sprint(plan.HashJSON([]any{l.UID, l.Labels, l.OwnerReferences, l.Annotations[desired.AnnotationApplied],
		l.Annotations[v1alpha1.AnnotationCommands], l.Annotations[v1alpha1.AnnotationWitnessed]}))
}
