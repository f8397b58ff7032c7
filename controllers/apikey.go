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

// This file finds the other user of an API key. plan/apikey.go has the rules.

// keyClaims holds the API keys that this operator has assigned, by resource. It keeps two workers
// from assigning the same key before either has written status.apiKeyID.
type keyClaims struct {
	mu sync.Mutex
	of map[types.UID]string
}

// observeAPIKey sets o.APIKey. It searches the other resources only until the Lease is cleared.
func (r *Reconciler) observeAPIKey(ctx context.Context, o *plan.Observed) error {
	td := o.TauDaemon
	id := o.APIKeyID()
	claims := &r.keyClaims
	claims.mu.Lock()
	defer claims.mu.Unlock()
	o.APIKey.ID = id
	if id == "" || id == td.Status.APIKeyID && desired.Cleared(o.Lease) {
		delete(claims.of, td.UID)
		return nil
	}
	all := &v1alpha1.TauDaemonList{}
	if err := r.Client.List(ctx, all, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("list TauDaemons of one API key: %w", err)
	}
	has := func(x *v1alpha1.TauDaemon) bool { return x.Status.APIKeyID == id || claims.of[x.UID] == id }
	for i := range all.Items {
		if other := &all.Items[i]; other.UID != td.UID && has(other) && (!has(td) || older(other, td)) {
			o.APIKey.User = fmt.Sprintf("TauDaemon %s/%s", other.Namespace, other.Name)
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
