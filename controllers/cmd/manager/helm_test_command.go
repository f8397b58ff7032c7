package main

import (
	"context"
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers"
)

// check is the command that `helm test` runs.
func check(ctx context.Context, config *rest.Config, o options) error {
	c, err := newClient(config)
	if err != nil {
		return err
	}
	if err := o.scope.Reader(c).List(ctx, &v1alpha1.TauDaemonList{}, client.Limit(1)); err != nil {
		return fmt.Errorf("the API server does not serve TauDaemons; install the CRD: %w", err)
	}
	if err := controllers.CheckPolicies(ctx, o.scope.Reader(c)); err != nil {
		return err
	}
	lease := &coordinationv1.Lease{}
	key := client.ObjectKey{Namespace: o.leaderNamespace, Name: controllers.LeaderLease}
	led := func(ctx context.Context) (bool, error) {
		err := client.IgnoreNotFound(c.Get(ctx, key, lease))
		lasts := time.Duration(ptr.Deref(lease.Spec.LeaseDurationSeconds, 0)) * time.Second
		renewed := ptr.Deref(lease.Spec.RenewTime, metav1.MicroTime{})
		return ptr.Deref(lease.Spec.HolderIdentity, "") != "" && time.Since(renewed.Time) < lasts, err
	}
	if err := wait.PollUntilContextTimeout(ctx, time.Second, o.patience, true, led); err != nil {
		return fmt.Errorf("no operator is renewing the Lease %s (holder %q): %w", key,
			ptr.Deref(lease.Spec.HolderIdentity, ""), err)
	}
	return nil
}
