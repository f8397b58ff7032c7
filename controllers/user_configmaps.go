package controllers

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	applycore "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/status"
)

// This file reads the user's ConfigMaps, with specs or with a strategy's files, and creates the immutable
// ConfigMaps that the pods mount in their place.

// readFiles returns the specs and the script that the resource requests. known is the result of the
// previous reconcile. An error means that a read failed; a missing or invalid ConfigMap is in the result.
func (r *TauDaemonReconciler) readFiles(
	ctx context.Context, td *v1alpha1.TauDaemon, known *plan.UserFiles, now time.Time,
) (files plan.UserFiles, err error) {
	if !known.Read.IsZero() && known.Generation == td.Generation && now.Before(known.Expires()) {
		return *known, nil
	}
	files = plan.UserFiles{Generation: td.Generation, Specs: plan.UserSpecs{Set: r.Specs}}
	if td.Spec.Engine.Specs != nil {
		files.Read = now
		files.Specs, err = r.readSpecs(ctx, td, known.Specs)
		if err != nil {
			return files, err
		}
	}
	if name := desired.ScriptSource(td); name != "" {
		files.Read = now
		switch script, err := r.readScript(ctx, td); {
		case apierrors.IsNotFound(err):
			files.ScriptErr = missingConfigMap("spec.strategy.program", td.Namespace, name)
		case err != nil:
			return files, err
		default:
			files.Script = *script.Name
		}
	}
	return files, nil
}

func (r *TauDaemonReconciler) readSpecs(
	ctx context.Context, td *v1alpha1.TauDaemon, known plan.UserSpecs,
) (plan.UserSpecs, error) {
	cm := &corev1.ConfigMap{}
	name := td.Spec.Engine.Specs.ConfigMapRef.Name
	switch err := r.Live.Get(ctx, client.ObjectKey{Namespace: td.Namespace, Name: name}, cm); {
	case apierrors.IsNotFound(err):
		return plan.UserSpecs{Err: missingConfigMap("spec.engine.specs", td.Namespace, name)}, nil
	case err != nil:
		return plan.UserSpecs{}, fmt.Errorf("read ConfigMap %s of spec.engine.specs: %w", name, err)
	case cm.UID == known.UID && cm.ResourceVersion == known.ResourceVersion:
		return known, nil
	}
	specs := plan.UserSpecs{UID: cm.UID, ResourceVersion: cm.ResourceVersion, Own: plan.HashJSON(cm.Data)}
	if len(cm.BinaryData) > 0 { // kubectl puts a file there if it is not in UTF-8. That is an edit too.
		specs.Own = plan.HashJSON([]any{cm.Data, cm.BinaryData})
	}
	specs.Set, specs.Err = desired.ReplaceSpecs(r.Specs, cm)
	return specs, nil
}

// readScript returns the copy of the strategy's files as they are now.
func (r *TauDaemonReconciler) readScript(
	ctx context.Context, td *v1alpha1.TauDaemon,
) (*applycore.ConfigMapApplyConfiguration, error) {
	cm := &corev1.ConfigMap{}
	name := desired.ScriptSource(td)
	if err := r.Live.Get(ctx, client.ObjectKey{Namespace: td.Namespace, Name: name}, cm); err != nil {
		return nil, fmt.Errorf("read ConfigMap %s of spec.strategy.program: %w", name, err)
	}
	return desired.BuildScript(td, cm), nil
}

func missingConfigMap(field, namespace, name string) error {
	return fmt.Errorf("%s.configMapRef: expected ConfigMap %s in namespace %s, found none", field, name, namespace)
}

// configMaps creates the ConfigMaps that the pods of the wanted template mount.
func (a *applier) configMaps(ctx context.Context) status.Result {
	o := a.observed
	if o.SpecSetAside {
		return status.Result{}
	}
	done := a.configMap(ctx, o.Wanted.ConfigMap)
	name := o.Wanted.Template.Script
	cached := o.ConfigMap(name)
	if name == "" || cached != nil && a.compared("ConfigMap", cached, a.wantedConfigMap(name)) {
		return done
	}
	script, err := a.readScript(ctx, o.TauDaemon)
	if err == nil && *script.Name == name {
		return status.Join(done, a.configMap(ctx, script))
	}
	done.Learned.FilesChanged = true
	if err == nil {
		err = fmt.Errorf("ConfigMap %s was edited before it could be copied", desired.ScriptSource(o.TauDaemon))
	}
	return status.Join(done, failed(err))
}

// configMap creates one ConfigMap. Its name is a digest of its content, so an existing one with
// different content is forged and is replaced.
func (a *applier) configMap(ctx context.Context, want *applycore.ConfigMapApplyConfiguration) status.Result {
	cached := a.observed.ConfigMap(*want.Name)
	if cached == nil {
		return applyChild(ctx, a, cached, want)
	}
	if a.compared("ConfigMap", cached, a.wantedConfigMap(cached.Name)) {
		return status.Result{}
	}
	live := &corev1.ConfigMap{}
	if err := a.Live.Get(ctx, client.ObjectKeyFromObject(cached), live); err != nil {
		return failed(fmt.Errorf("get ConfigMap %s: %w", cached.Name, err))
	}
	if maps.Equal(live.Data, want.Data) && maps.EqualFunc(live.BinaryData, want.BinaryData, slices.Equal) {
		return applyChild(ctx, a, live, want)
	}
	err := a.Client.Delete(ctx, live, client.Preconditions{UID: &live.UID}, client.DisableReadYourWritesConsistency)
	deleted := wrote(err, "delete ConfigMap %s, whose content does not match the hash in its name", live.Name)
	if err != nil {
		return deleted
	}
	return status.Join(deleted, applyChild(ctx, a, nil, want))
}
