package controllers

import (
	"context"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/controllers/desired"
)

// optionalIf applies a child. optional means that the next pod can do without the change. Its rejection then
// shows in the status, but holds up nothing, such as an edit of the risk limits.
func (a *applier) optionalIf(optional bool, apply func() error) {
	wrote := a.done.Wrote
	err := apply()
	if !optional || !rejected(err) || apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) {
		a.do(err)
		return
	}
	a.done.Wrote = wrote
	a.done.OptionalRejected = strings.TrimPrefix(a.done.OptionalRejected+"; "+err.Error(), "; ")
}

func (a *applier) service(ctx context.Context) error {
	before, err := ofOldPod(ctx, a, a.o.Service)
	if err != nil {
		return err
	}
	return applyChild(ctx, a, a.o.Service, desired.BuildService(a.o.TauDaemon, a.o.InstanceName(), before))
}

// networkPolicy applies the daemon's NetworkPolicy. The successor of a running pod needs the change
// only if the existing policy would block it: without its connections, it might be unable to sell.
func (a *applier) networkPolicy(ctx context.Context, running bool) {
	o := a.o
	before, err := ofOldPod(ctx, a, o.NetworkPolicy)
	if err != nil {
		a.do(err)
		return
	}
	admitted := before == nil || o.Wanted == nil || desired.Admits(before, o.TauDaemon, o.Wanted.Addresses())
	a.optionalIf(running && admitted, func() error {
		switch {
		case a.Network.Disabled:
			return a.remove(ctx, o.NetworkPolicy)
		case o.Wanted == nil:
			return nil
		}
		return applyChild(ctx, a, o.NetworkPolicy,
			desired.BuildNetworkPolicy(o.TauDaemon, o.Wanted.Addresses(), a.Network, before))
	})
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
