package controllers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// This file finds out which agent has a venue account. plan/account_conflicts.go has the rules.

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

// wait returns the lease duration that the agent's next daemon must wait out. It does not record the agent's
// own, with which an agent without the key could delay the start of the one that has it.
func (a *accounts) wait(td *v1alpha1.TauDaemon) time.Duration {
	return max(a.note(desired.AccountDigest(td), 0), min(desired.LeaseDuration(td), plan.LongestLease))
}

// noteLease records the duration on a Lease of the account.
func (a *accounts) noteLease(account string, lease *coordinationv1.Lease) {
	a.note(account, time.Duration(ptr.Deref(lease.Spec.LeaseDurationSeconds, 0))*time.Second)
}

// observeAccount sets o.AccountUser.
func (r *TauDaemonReconciler) observeAccount(ctx context.Context, o *plan.Observed) error {
	user, err := r.accountUser(ctx, o)
	if user != nil {
		o.AccountUser = nameUser(ctx, o, user)
	}
	return err
}

// nameUser returns what the agent's status may call the object that has its account or API key, and sets
// o.Predecessor. Only the operator's log names an object of another namespace.
func nameUser(ctx context.Context, o *plan.Observed, user client.Object) string {
	td := o.TauDaemon
	if user.GetNamespace() != td.Namespace {
		if td.Status.State != v1alpha1.StateStalled {
			ctrl.LoggerFrom(ctx).Info("the agent's account is in use",
				"kind", kindOf(user), "by", client.ObjectKeyFromObject(user).String())
		}
		return plan.OtherNamespace
	}
	if _, agent := user.(*v1alpha1.TauDaemon); agent && user.GetDeletionTimestamp() != nil {
		o.Predecessor = user.GetName()
	}
	return kindOf(user) + " " + user.GetName()
}

// accountUser returns the object that keeps the agent from running on its venue account, or nil. That is a
// TauDaemon with a better right to the account, or the Lease of a deleted one, whose daemon may still
// renew it. The caller must not change the object.
func (r *TauDaemonReconciler) accountUser(ctx context.Context, o *plan.Observed) (user client.Object, err error) {
	td := o.TauDaemon
	account := desired.AccountDigest(td)
	if account == "" {
		return user, nil
	}
	agents := &v1alpha1.TauDaemonList{}
	leases := &coordinationv1.LeaseList{}
	// The cache is safe to use here. It synced after the previous leader stopped, and has each
	// Lease that this operator wrote: see ClientOptions.
	err = errors.Join(r.Client.List(ctx, agents, onAccount(account), client.UnsafeDisableDeepCopy),
		r.Client.List(ctx, leases, onAccount(account), client.UnsafeDisableDeepCopy))
	if err != nil {
		return nil, fmt.Errorf("list TauDaemons and Leases of one venue account: %w", err)
	}
	leaseOf := map[types.UID]*coordinationv1.Lease{}
	for i := range leases.Items {
		lease := &leases.Items[i]
		owner := metav1.GetControllerOf(lease)
		if !isTauDaemon(owner) {
			// No daemon renews this Lease, and the next daemon waits it out. So it blocks nothing.
			r.accounts.noteLease(account, lease)
			continue
		}
		leaseOf[owner.UID] = lease
		own := lease.Namespace == td.Namespace && lease.Name == desired.ChildName(td.Name)
		if own || !desired.Cleared(lease) || o.HasAccount(account) {
			continue
		}
		if agent, err := r.agentWithUID(ctx, owner.UID); err != nil {
			return nil, err
		} else if agent == nil {
			r.accounts.noteLease(account, lease)
			user = lease
		}
	}
	best, err := r.bestRight(ctx, agents.Items, leaseOf)
	if best != nil && best.UID != td.UID {
		user = best
	}
	return user, err
}

// The ranks of a right to an account. Only the first is beyond the reach of a user who may write Leases and
// volume claims.
const (
	rightOfKey    = 4 // the status records that the agent has got the account
	rightOfLedger = 2 // the agent has had a ledger on the account
	rightOfLease  = 1 // added to one of those if the agent's daemon may already run there
)

// bestRight returns the agent with the best right to the account that all of them name, or nil if none has
// a right. Among equals, that is the oldest. leaseOf has the account's Leases by owner.
func (r *TauDaemonReconciler) bestRight(
	ctx context.Context, agents []v1alpha1.TauDaemon, leaseOf map[types.UID]*coordinationv1.Lease,
) (best *v1alpha1.TauDaemon, err error) {
	highest := 0
	for i := range agents {
		td := &agents[i]
		account := desired.AccountDigest(td)
		claims := &corev1.PersistentVolumeClaimList{}
		err := r.Client.List(ctx, claims, client.InNamespace(td.Namespace), childOf(td.Name),
			client.UnsafeDisableDeepCopy)
		if err != nil {
			return nil, fmt.Errorf("list the volume claims of one venue account: %w", err)
		}
		hadLedger := func(claim corev1.PersistentVolumeClaim) bool { return desired.HadLedgerOn(&claim, account) }
		var right int
		switch {
		case td.Status.APIKeyID != "":
			right = rightOfKey
		case slices.ContainsFunc(claims.Items, hadLedger):
			right = rightOfLedger
		default:
			continue
		}
		if lease := leaseOf[td.UID]; lease != nil {
			r.accounts.noteLease(account, lease)
			right += rightOfLease
		}
		if right > highest || right == highest && older(td, best) {
			best = td
			highest = right
		}
	}
	return best, nil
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
