package controllers

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// accounts is the operator's in-memory state about venue accounts.
type accounts struct {
	// creating is held while a worker lists the Leases of an account and creates one. Otherwise two
	// workers could each create a Lease for the same account. Accounts are hashed to the mutexes,
	// so few share one.
	creating [256]sync.Mutex

	mu sync.Mutex
	// longest is the longest lease duration seen for each account, by account digest. A partitioned
	// daemon may keep acting for that long after its resource and its Lease are gone.
	longest map[string]time.Duration
}

// lock locks the account's entry of creating, and returns the function that unlocks it.
func (a *accounts) lock(account string) (unlock func()) {
	mu := &a.creating[plan.Hash(account)%uint64(len(a.creating))]
	mu.Lock()
	return mu.Unlock
}

// note records a lease duration of the account, and returns the longest one so far.
func (a *accounts) note(account string, d time.Duration) time.Duration {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.longest == nil {
		a.longest = map[string]time.Duration{}
	}
	a.longest[account] = max(a.longest[account], min(d, plan.LongestLease))
	return a.longest[account]
}

// noteLease records the duration on a Lease of the account.
func (a *accounts) noteLease(account string, lease *coordinationv1.Lease) {
	a.note(account, time.Duration(ptr.Deref(lease.Spec.LeaseDurationSeconds, 0))*time.Second)
}

// accountUser names the object that prevents td from getting a Lease, or returns "". That is an
// older TauDaemon with the same venue account, or another TauDaemon's Lease on that account.
//
// A Lease without an owner does not block the account, because no daemon renews it and the next
// daemon waits it out. So an attacker cannot block an account by creating a Lease.
func (r *TauDaemonReconciler) accountUser(ctx context.Context, td *v1alpha1.TauDaemon) (string, error) {
	account := desired.AccountDigest(td)
	if account == "" {
		return "", nil
	}
	all := &v1alpha1.TauDaemonList{}
	if err := r.Client.List(ctx, all, onAccount(account), client.UnsafeDisableDeepCopy); err != nil {
		return "", fmt.Errorf("list TauDaemons of one venue account: %w", err)
	}
	name := desired.Account(td)
	for i := range all.Items {
		if other := &all.Items[i]; other.UID != td.UID && older(other, td) && desired.Account(other) == name {
			return fmt.Sprintf("TauDaemon %s/%s", other.Namespace, other.Name), nil
		}
	}
	leases := &coordinationv1.LeaseList{}
	// The cache is safe to use here. It synced after the previous leader stopped, and has each
	// Lease that this operator wrote: see ClientOptions.
	if err := r.Client.List(ctx, leases, onAccount(account)); err != nil {
		return "", fmt.Errorf("list Leases of one venue account: %w", err)
	}
	for i := range leases.Items {
		lease := &leases.Items[i]
		r.accounts.noteLease(account, lease)
		owner := metav1.GetControllerOf(lease)
		if !isTauDaemon(owner) || lease.Namespace == td.Namespace && lease.Name == desired.ChildName(td.Name) {
			continue
		}
		other, err := r.agentWithUID(ctx, owner.UID)
		if err != nil {
			return "", err
		}
		if other != nil && desired.Account(other) != name {
			continue // the label is forged
		}
		return fmt.Sprintf("Lease %s/%s", lease.Namespace, lease.Name), nil
	}
	return "", nil
}

// agentWithUID returns that agent, or nil if it is gone. The caller must not change it.
func (r *TauDaemonReconciler) agentWithUID(ctx context.Context, uid types.UID) (*v1alpha1.TauDaemon, error) {
	list := &v1alpha1.TauDaemonList{}
	if err := r.Client.List(ctx, list, withUID(uid), client.UnsafeDisableDeepCopy); err != nil || len(list.Items) == 0 {
		return nil, err
	}
	return &list.Items[0], nil
}

// older reports whether a was created before b. Creation timestamps have a resolution of one
// second, so namespace and name break ties.
func older(a, b *v1alpha1.TauDaemon) bool {
	return cmp.Or(
		a.CreationTimestamp.Compare(b.CreationTimestamp.Time),
		cmp.Compare(a.Namespace, b.Namespace),
		cmp.Compare(a.Name, b.Name)) < 0
}
