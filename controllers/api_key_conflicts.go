package controllers

import (
	"context"
	"fmt"
	"sync"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// This file finds out whether another agent uses the same API key. plan/api_key_conflicts.go has the rules.

// keyClaims holds the API keys that this operator has assigned, by resource. It keeps two workers
// from assigning the same key before either has written status.internal.apiKeyID.
type keyClaims struct {
	mu sync.Mutex
	of map[types.UID]string
}

// observeAPIKey sets o.APIKey. It looks for another TauDaemon with the same key, unless the Lease
// already carries the operator's confirmation that there is none.
func (r *TauDaemonReconciler) observeAPIKey(ctx context.Context, o *plan.Observed) error {
	td := o.TauDaemon
	id := o.APIKeyID()
	claims := &r.keyClaims
	claims.mu.Lock()
	defer claims.mu.Unlock()
	o.APIKey.ID = id
	stored := id == td.Status.APIKeyID && o.Memory.Pruned == ""
	if id == "" || stored && desired.Cleared(o.Lease) {
		delete(claims.of, td.UID)
		return nil
	}
	users, err := r.usersOfKey(ctx, id)
	if err != nil {
		return fmt.Errorf("list TauDaemons of one API key: %w", err)
	}
	has := td.Status.APIKeyID == id || claims.of[td.UID] == id
	for i := range users {
		if other := &users[i]; other.UID != td.UID && (!has || older(other, td)) {
			o.APIKey.User = nameUser(ctx, o, other)
			if desired.OnWallet(td) { // it has no other key to wait for
				o.AccountUser = o.APIKey.User
				o.APIKey = plan.APIKey{}
			}
			delete(claims.of, td.UID)
			return nil
		}
	}
	if claims.of == nil {
		claims.of = map[types.UID]string{}
	}
	claims.of[td.UID] = id
	return nil
}

// usersOfKey returns the agents that have the key in their status or in r.keyClaims, which must be locked.
func (r *TauDaemonReconciler) usersOfKey(ctx context.Context, id string) ([]v1alpha1.TauDaemon, error) {
	users := &v1alpha1.TauDaemonList{}
	if err := r.Client.List(ctx, users, withAPIKey(id), client.UnsafeDisableDeepCopy); err != nil {
		return nil, err
	}
	for uid, claimed := range r.keyClaims.of {
		if claimed != id {
			continue
		}
		td, err := r.agentWithUID(ctx, uid)
		if err != nil {
			return nil, err
		}
		if td != nil {
			users.Items = append(users.Items, *td)
		}
	}
	return users.Items, nil
}
