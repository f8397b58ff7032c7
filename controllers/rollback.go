package controllers

import (
	"context"
	"encoding/json"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	applyapps "k8s.io/client-go/applyconfigurations/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/status"
)

// This file reads and writes the templates that a StatefulSet records. plan/rollback.go has the
// rules.

// longestCause bounds the cause of a rollback, in bytes. It is stored in the pod template.
const longestCause = 1024

// observeGuard lets o choose a guard-only pod. A failed read fails the reconcile, which would
// otherwise end a rollback.
func (r *Reconciler) observeGuard(ctx context.Context, o *plan.Observed) (readErr error) {
	o.ObserveGuard(func(why desired.Guard) (*desired.Agent, error) {
		if why != desired.GuardRolledBack {
			return desired.RenderGuard(o.TauDaemon, r.Settings, o.Memory.Specs.Set, &r.Allowed, why)
		}
		earlier, from, cause := o.Applied, o.Applied.RolledBackFrom, o.Applied.RollbackCause
		if from == "" {
			earlier, from, cause = o.LastTicked, o.Applied.Digest, plan.Clip(status.WhyNoTick(o), longestCause)
		}
		if earlier, readErr = r.whole(ctx, o, earlier); readErr != nil {
			return nil, readErr
		}
		config := &corev1.ConfigMap{}
		if err := r.Live.Get(ctx, client.ObjectKey{Namespace: o.TauDaemon.Namespace, Name: earlier.ConfigMap}, config); err != nil {
			readErr = client.IgnoreNotFound(err)
			return nil, err
		}
		return desired.RollBack(o.TauDaemon, earlier, config.Data, from, cause)
	})
	return readErr
}

// recordFallback adds to set the template to roll back to, if there is one.
func (a *applier) recordFallback(ctx context.Context, set *applyapps.StatefulSetApplyConfiguration) error {
	fallback := a.o.Fallback(a.p.Template)
	if fallback == nil {
		return nil
	}
	fallback, err := a.whole(ctx, a.o, fallback)
	if err != nil {
		return err
	}
	encoded, err := json.Marshal(fallback.Apply)
	set.WithAnnotations(map[string]string{desired.AnnotationLastTicked: string(encoded)})
	return err
}

// whole returns the template with its Apply field set. The cache holds only outlines of the
// recorded templates.
func (r *Reconciler) whole(ctx context.Context, o *plan.Observed, t *desired.Template) (*desired.Template, error) {
	if t.Apply != nil {
		return t, nil
	}
	set := &appsv1.StatefulSet{}
	if err := r.Live.Get(ctx, client.ObjectKeyFromObject(o.StatefulSet), set); err != nil {
		return nil, fmt.Errorf("get StatefulSet %s: %w", o.StatefulSet.Name, err)
	}
	if t == o.LastTicked {
		return desired.RecordedTemplate(set, desired.AnnotationLastTicked)
	}
	return desired.ApprovedTemplate(set)
}
