package controllers

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
)

// This file indexes the cache, so that the reconcile of one agent costs the same in a fleet of any size. A
// label selector would not do, because the cache compares it with every object.

// indexField names the one index that each of the listed kinds has.
const indexField = "lookup"

// indexKey is a key of that index. As an option of List, it selects the objects that have it.
type indexKey string

// ApplyToList implements client.ListOption.
func (k indexKey) ApplyToList(options *client.ListOptions) {
	client.MatchingFields{indexField: string(k)}.ApplyToList(options)
}

const (
	// updating selects the agents whose status shows that they have a rollout slot.
	updating indexKey = "updating"
	// holdingUp selects those of them whose update has failed, or has brought a fault.
	holdingUp indexKey = "holding up"
)

// childOf selects the ConfigMaps, volume claims or StatefulSets with the label of an agent of that name.
func childOf(name string) indexKey { return indexKey(name) }

// onAccount selects the agents, the Leases, or the volume claims with losses, of the venue account with that digest.
func onAccount(digest string) indexKey { return indexKey("account " + digest) }

// withAPIKey selects the agents that have that status.internal.apiKeyID, or the volume claims with losses on it.
func withAPIKey(id string) indexKey { return indexKey("key " + id) }

// withUID selects the agent with that UID.
func withUID(uid types.UID) indexKey { return indexKey(uid) }

// indexKeys returns the keys under which the index has obj.
func indexKeys(obj client.Object) []string {
	switch obj := obj.(type) {
	case *v1alpha1.TauDaemon:
		keys := []string{
			string(withUID(obj.UID)),
			string(onAccount(desired.AccountDigest(obj))),
			string(withAPIKey(obj.Status.APIKeyID)),
		}
		hasSlot, failed := showsSlot(obj)
		if failed || hasSlot && obj.Status.Rollout.WaitsFor != "" {
			keys = append(keys, string(holdingUp))
		}
		if hasSlot {
			keys = append(keys, string(updating))
		}
		return keys
	case *corev1.PersistentVolumeClaim:
		keys := []string{string(childOf(obj.Labels[desired.LabelName]))}
		for _, note := range desired.LossNotesOf(obj) {
			keys = append(keys, string(onAccount(note.Account)))
			if note.Key != "" {
				keys = append(keys, string(withAPIKey(note.Key)))
			}
		}
		return keys
	case *coordinationv1.Lease:
		return []string{string(onAccount(obj.Labels[desired.LabelAccount]))}
	}
	return []string{string(childOf(desired.ChildOf(obj.GetLabels())))}
}

func addIndexes(ctx context.Context, cache client.FieldIndexer) error {
	for _, kind := range []client.Object{
		&v1alpha1.TauDaemon{},
		&coordinationv1.Lease{},
		&corev1.ConfigMap{},
		&corev1.PersistentVolumeClaim{},
		&appsv1.StatefulSet{},
	} {
		if err := cache.IndexField(ctx, kind, indexField, indexKeys); err != nil {
			return fmt.Errorf("index the cache of kind %s: %w", kindOf(kind), err)
		}
	}
	return nil
}
