package controllers

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/status"
)

func (a *applier) service(ctx context.Context) status.Result {
	before, err := ofOldPod(ctx, a, a.observed.Service)
	if err != nil {
		return failed(err)
	}
	want := desired.BuildService(a.observed.TauDaemon, a.observed.InstanceName(), before)
	return applyChild(ctx, a, a.observed.Service, want)
}

// networkPolicy applies the daemon's NetworkPolicy.
func (a *applier) networkPolicy(ctx context.Context) status.Result {
	o := a.observed
	switch {
	case a.Network.Disabled:
		return a.remove(ctx, o.NetworkPolicy)
	case o.Wanted == nil, o.SpecSetAside:
		return status.Result{}
	}
	before, err := ofOldPod(ctx, a, o.NetworkPolicy)
	if err != nil {
		return failed(err)
	}
	want := desired.BuildNetworkPolicy(o.TauDaemon, o.Wanted.Addresses(), a.Network, before)
	return applyChild(ctx, a, o.NetworkPolicy, want)
}

// needsNetworkPolicy reports whether a pod is about to start that needs the rejected write of the
// NetworkPolicy. Either the policy is missing, or it would deny connections that this pod may need to sell.
func (a *applier) needsNetworkPolicy(ctx context.Context) bool {
	o := a.observed
	switch {
	case o.LiveReplicas() == 0:
		return true
	case o.Wanted == nil || o.PodDigest() == o.Wanted.Template.Digest:
		return false
	}
	before, err := ofOldPod(ctx, a, o.NetworkPolicy)
	return err != nil || before == nil || !desired.Admits(before, o.TauDaemon, o.Wanted.Addresses())
}

// ofOldPod returns the full object for a cached child if the pod does not run the wanted template
// yet, and otherwise nil.
func ofOldPod[T client.Object](ctx context.Context, a *applier, cached T) (before T, err error) {
	if isNil(cached) || a.observed.Wanted != nil && a.observed.PodDigest() == a.observed.Wanted.Template.Digest {
		return before, nil
	}
	whole, err := a.content(ctx, cached)
	if err != nil {
		return before, err
	}
	return whole.(T), nil
}
