package agent

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
)

// This file holds the daemon's side of the rule that no two agents use one API key: see
// controllers/plan/api_key_conflicts.go.

// keyDigest returns the digest of the API key that is in the Secret now. It returns "" if the agent
// has no such key, or can't read it.
func (s *Setup) keyDigest() string {
	if s == nil || s.Config.Mode != config.ModeLive {
		return ""
	}
	if e, is := s.Config.Venue.Live.(*config.ExchangeVenue); is {
		return e.KeyFile.Digest(e.URL)
	}
	return ""
}

// needsClearance reports whether the Lease has a venue account, and the operator has yet to confirm
// that no other agent uses its API key. With an empty keyDigest, the confirmation of any key will do.
func needsClearance(l *coordinationv1.Lease, keyDigest string) bool {
	var c v1alpha1.Commands
	// Commands that are missing or malformed count as no confirmation.
	_ = json.Unmarshal([]byte(l.Annotations[v1alpha1.AnnotationCommands]), &c)
	return l.Labels[v1alpha1.LabelAccount] != "" &&
		!strings.HasPrefix(c.ClearedLease, v1alpha1.Clearance(l.UID, keyDigest))
}

// keyToClear returns the API key's digest if the operator must confirm that no other agent uses
// this exact key, or else "". That applies to a new agent that restored a ledger. It may only share
// the original agent's name, and have received its key since an earlier confirmation.
func (d *daemon) keyToClear() string {
	if d.restoring() && !d.known.hasHead() {
		return d.keyDigest()
	}
	return ""
}

// clearancePatience is how long awaitClearance retries before an error makes the daemon start over.
const clearancePatience = 5 * time.Second

// awaitClearance publishes the API key's digest, and waits until the operator confirms that no
// other agent uses the key. Otherwise an agent restored from a backup could sell the position of
// the original. The confirmation stays on the Lease, so later restarts do not need the operator.
func (p inPod) awaitClearance(ctx context.Context, d *daemon) error {
	_, exchange := d.Config.Venue.Live.(*config.ExchangeVenue)
	if !exchange || d.Config.Mode != config.ModeLive || !d.known.uncleared && d.keyToClear() == "" {
		return nil
	}
	retry := lease.Retry{MayHold: d.replayed != nil && d.replayed.State.Holds()}
	for late := after(clearancePatience); ; {
		cleared, err := p.requestClearance(ctx, d)
		if cleared {
			return nil
		}
		d.waitingFor("the operator has not confirmed yet that no other agent uses the API key")
		if !retry.Wait(ctx) {
			return ctx.Err()
		}
		// Start over after an error, because another daemon may be waiting for the ledger's lock.
		if err != nil && late() {
			return fmt.Errorf("%w: %w", lease.ErrUnreachable, err)
		}
	}
}

// requestClearance reports whether the operator has confirmed that the API key is unique. If not,
// it writes the key's digest to the Lease for the operator to check.
func (p inPod) requestClearance(ctx context.Context, d *daemon) (cleared bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	l, err := p.api.Get(ctx)
	switch {
	case err != nil:
		return false, err
	case len(l.OwnerReferences) == 0:
		return false, errors.New("it has no owner")
	case !needsClearance(l, d.keyToClear()):
		return true, nil
	}
	if digest := d.keyDigest(); digest != "" && digest != l.Annotations[v1alpha1.AnnotationKeyDigest] {
		metav1.SetMetaDataAnnotation(&l.ObjectMeta, v1alpha1.AnnotationKeyDigest, digest)
		if _, err := p.api.Update(ctx, l); !apierrors.IsConflict(err) {
			return false, err
		}
	}
	return false, nil
}
