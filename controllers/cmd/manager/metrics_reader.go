package main

import (
	"context"
	"sync/atomic"

	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// metricsReader is the cache as /metrics reads it. It lists nothing until the manager has started it.
//
// The manager serves /metrics before it starts the cache, and a list adds an informer. The manager would then
// wait for that informer without a time limit. So if a watched namespace was deleted, one early scrape would
// hang the operator, which should exit with an error that names the namespace.
type metricsReader struct {
	client.Reader
	started atomic.Bool
}

// Start implements manager.Runnable. The manager calls it after its wait for the cache.
func (r *metricsReader) Start(context.Context) error {
	r.started.Store(true)
	return nil
}

// NeedLeaderElection is false, because a standby exports the agents' statuses too.
func (*metricsReader) NeedLeaderElection() bool { return false }

// List implements client.Reader.
func (r *metricsReader) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	if !r.started.Load() {
		return &cache.ErrCacheNotStarted{}
	}
	return r.Reader.List(ctx, list, opts...)
}
