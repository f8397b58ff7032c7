package controllers

import (
	"context"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/controllers/desired"
)

// spare applies a child that the next pod can do without. Its rejection shows in the status, but
// holds up nothing, such as an edit of the risk limits.
func (a *applier) spare(ctx context.Context, apply func(context.Context) error) {
	wrote := a.done.Wrote
	err := apply(ctx)
	if !rejected(err) || apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) {
		a.do(err)
		return
	}
	a.done.Wrote, a.done.SpareRejected = wrote, strings.TrimPrefix(a.done.SpareRejected+"; "+err.Error(), "; ")
}

func (a *applier) service(ctx context.Context) error {
	before, err := ofOldPod(ctx, a, a.o.Service)
	if err != nil {
		return err
	}
	return applyChild(ctx, a, a.o.Service, desired.BuildService(a.o.TauDaemon, before))
}

func (a *applier) networkPolicy(ctx context.Context) error {
	if a.Network.Disabled {
		return a.remove(ctx, a.o.NetworkPolicy)
	}
	if a.o.Wanted == nil {
		return nil
	}
	before, err := ofOldPod(ctx, a, a.o.NetworkPolicy)
	if err != nil {
		return err
	}
	return applyChild(ctx, a, a.o.NetworkPolicy, desired.BuildNetworkPolicy(a.o.TauDaemon, a.o.Wanted.Addresses(), a.Network, before))
}

// ofOldPod returns a child with all its fields while the pod still runs another configuration, else
// nil.
func ofOldPod[T client.Object](ctx context.Context, a *applier, cached T) (before T, err error) {
	if isNil(cached) || a.o.Wanted != nil && a.o.PodDigest() == a.o.Wanted.Template.Digest {
		return before, nil
	}
	whole, err := a.content(ctx, cached)
	if err != nil {
		return before, err
	}
	return whole.(T), nil
}
