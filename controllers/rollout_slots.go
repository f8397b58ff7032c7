package controllers

import (
	"cmp"
	"context"
	"fmt"
	"sync"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// This file assigns rollout slots for a new version of the daemon. plan/pod_rollout.go has the rules.

// rolloutSlots tracks the agents that this operator is updating to a new version. Their status is
// written later, so concurrent workers can't count the slots from it.
type rolloutSlots struct {
	mu sync.Mutex
	of map[types.NamespacedName]bool
}

func (u *rolloutSlots) release(key types.NamespacedName) {
	u.mu.Lock()
	defer u.mu.Unlock()
	delete(u.of, key)
}

// observeRolloutSlot acquires a rollout slot if the agent is ready for a new version, and sets
// o.NoSlot if it gets none. It releases a slot that the agent does not need.
func (r *TauDaemonReconciler) observeRolloutSlot(ctx context.Context, o *plan.Observed) error {
	key := client.ObjectKeyFromObject(o.TauDaemon)
	switch {
	case o.RescuesInPlace() && !o.Frozen():
		if o.Rollout().Phase != "" {
			return nil // it has a slot
		}
	case o.RescueLacksProof():
		r.slots.release(key)
		all, err := r.rolloutAgents(ctx, holdingUp)
		o.NoSlot = pausedBy(key, all)
		return err
	case o.Frozen(), o.NeedsRescue():
		r.slots.release(key) // it cannot use a slot or needs none, and must not block others
		return nil
	case o.Memory.Pruned != "" && o.NewVersion():
		r.slots.release(key)
		o.NoSlot = plan.OutdatedCRD(o.Memory.Pruned)
		return nil
	case o.Rollout().Phase != "" && o.Wanted != nil && o.Stop.Why == "":
		return nil // it has a slot, and may get an even newer version that fixes it
	case !o.NewVersion() || o.Stop.Why != "" || o.WhyNotInterrupt() != nil || o.StoredTrial().AwaitsRetry(o.Now):
		r.slots.release(key)
		return nil
	}
	// Most agents of a fleet find every slot taken. They need only know which agents hold the rollout up.
	full := r.slots.takenByOthers(key)
	selected := updating
	if full {
		selected = holdingUp
	}
	all, err := r.rolloutAgents(ctx, selected)
	if err != nil {
		return err
	}
	if full {
		o.NoSlot = cmp.Or(pausedBy(key, all), noFreeSlot(key, all))
	} else {
		o.NoSlot = r.slots.acquire(key, all)
	}
	return nil
}

// rolloutAgents returns the selected agents of all namespaces. The caller must not change them.
func (r *TauDaemonReconciler) rolloutAgents(ctx context.Context, selected indexKey) ([]v1alpha1.TauDaemon, error) {
	all := &v1alpha1.TauDaemonList{}
	if err := r.Client.List(ctx, all, selected, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list TauDaemons for the rollout: %w", err)
	}
	return all.Items, nil
}

// noFreeSlot returns why an agent waits while all slots are taken. It names the first of the agents that keep
// their slots for a fault, in an order that does not change between reconciles.
func noFreeSlot(key types.NamespacedName, all []v1alpha1.TauDaemon) *plan.Cause {
	message := fmt.Sprintf("the update to a new version of the daemon waits its turn; %d agents update at a time",
		plan.AgentsAtOnce)
	var first *v1alpha1.TauDaemon
	name := func(td *v1alpha1.TauDaemon) string { return client.ObjectKeyFromObject(td).String() }
	for i := range all {
		td := &all[i]
		has, _ := showsSlot(td)
		if has && td.Status.Rollout.WaitsFor != "" && (first == nil || name(td) < name(first)) {
			first = td
		}
	}
	if first != nil {
		who, passOver := describeBlocker(key, first)
		message += fmt.Sprintf(". One slot is kept by %s, because it has had the problem %s since its update. %s. %s",
			who, first.Status.Rollout.WaitsFor, plan.RollBack, passOver)
	}
	return &plan.Cause{Reason: plan.ReasonWaitingForRolloutSlot, Message: message}
}

// describeBlocker returns what the status of the agent key may call another one that holds the rollout up,
// and how an administrator passes over it. An agent in another namespace may be another tenant's.
func describeBlocker(key types.NamespacedName, blocker *v1alpha1.TauDaemon) (who, passOver string) {
	if blocker.Namespace == key.Namespace {
		return "TauDaemon " + client.ObjectKeyFromObject(blocker).String(), plan.PassOver(blocker)
	}
	return plan.OtherNamespace, "An administrator can find that agent with kubectl get taudaemons -A -o " +
		"custom-columns=NAMESPACE:.metadata.namespace,NAME:.metadata.name,ROLLOUT:.status.rollout.phase, " +
		"and its condition UpToDate says how to pass over it"
}

// takenByOthers reports whether this operator has given all slots to other agents.
func (u *rolloutSlots) takenByOthers(key types.NamespacedName) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	return !u.of[key] && len(u.of) >= plan.AgentsAtOnce
}

// showsSlot reports whether the agent's status shows that it has a rollout slot, and whether it has become
// unhealthy with the new version.
func showsSlot(td *v1alpha1.TauDaemon) (has, failed bool) {
	has = td.Status.Rollout.Phase != "" && plan.StopOf(td).Why == ""
	return has, has && td.Status.Rollout.Phase == v1alpha1.RolloutFailed
}

// pausedBy returns why the rollout is paused if another of the agents has failed its update, or else nil.
func pausedBy(key types.NamespacedName, all []v1alpha1.TauDaemon) *plan.Cause {
	for i := range all {
		other := client.ObjectKeyFromObject(&all[i])
		if _, failed := showsSlot(&all[i]); failed && other != key {
			who, passOver := describeBlocker(key, &all[i])
			return &plan.Cause{
				Reason: plan.ReasonUpdateStopped,
				Message: fmt.Sprintf("the update to a new version of the daemon is paused, because %s "+
					"became unhealthy on that version. %s. %s", who, plan.RollBack, passOver),
			}
		}
	}
	return nil
}

// acquire takes a slot for the agent and returns nil, or returns why it must wait. Once an agent
// has become unhealthy with the new version, no further agent gets a slot.
func (u *rolloutSlots) acquire(key types.NamespacedName, all []v1alpha1.TauDaemon) *plan.Cause {
	if paused := pausedBy(key, all); paused != nil {
		return paused
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	others := map[types.NamespacedName]bool{}
	for other := range u.of {
		others[other] = true
	}
	for i := range all {
		if has, _ := showsSlot(&all[i]); has {
			others[client.ObjectKeyFromObject(&all[i])] = true
		}
	}
	delete(others, key)
	if len(others) >= plan.AgentsAtOnce {
		return noFreeSlot(key, all)
	}
	if u.of == nil {
		u.of = map[types.NamespacedName]bool{}
	}
	u.of[key] = true
	return nil
}
