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
		return optionalIf(true, failed(err))
	}
	want := desired.BuildService(a.observed.TauDaemon, a.observed.InstanceName(), before)
	return optionalIf(true, applyChild(ctx, a, a.observed.Service, want))
}

// networkPolicy applies the daemon's NetworkPolicy. While a pod runs, a rejected change blocks the
// rollout only if the existing policy would deny the next pod's connections, which it may need to
// sell.
func (a *applier) networkPolicy(ctx context.Context) status.Result {
	o := a.observed
	before, err := ofOldPod(ctx, a, o.NetworkPolicy)
	if err != nil {
		return failed(err)
	}
	admitted := before == nil || o.Wanted == nil || desired.Admits(before, o.TauDaemon, o.Wanted.Addresses())
	optional := o.LiveReplicas() > 0 && admitted
	switch {
	case a.Network.Disabled:
		return optionalIf(optional, a.remove(ctx, o.NetworkPolicy))
	case o.Wanted == nil:
		return status.Result{}
	}
	want := desired.BuildNetworkPolicy(o.TauDaemon, o.Wanted.Addresses(), a.Network, before)
	return optionalIf(optional, applyChild(ctx, a, o.NetworkPolicy, want))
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
