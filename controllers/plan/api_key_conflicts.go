package plan

import (
	"cmp"
	"crypto/sha256"
	"fmt"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/sys/clip"
)

// This file holds the rules for one API key in two Secrets, as after a namespace was restored next
// to its original. A wallet gets only the record of rule 2, once its daemon runs: see account_conflicts.go.
//
//  1. A Live daemon publishes a digest of its API key on its Lease. Before its first call to the
//     exchange, it waits until the operator has cleared that Lease.
//  2. The operator records the key in status.internal.apiKeyID and clears the Lease, unless the status of
//     another resource has that key. If both have it, as after a restore with status, the older
//     resource keeps it.
//  3. Any other user of the key is Stalled. If its daemon already runs, it is ordered to halt.
//
// The clearance names the Lease's UID. So it outlasts the pod and the operator, and a restored copy
// of the Lease is not cleared. It names the key too, because a daemon that would take over an archived
// ledger needs a clearance of that very key. Only the operator writes status, so a digest that is forged
// on a Lease can't take a key from the agent that has it.

// APIKey is what the operator knows about the agent's API key.
type APIKey struct {
	// ID identifies the key, or is "" if the agent has none or has not published it.
	ID string
	// User names the other resource that has the key, or is "".
	User string
}

// Claimed returns the value of status.internal.apiKeyID, unless there is a KeptKey.
func (k APIKey) Claimed() string {
	if k.User != "" {
		return ""
	}
	return k.ID
}

// APIKeyID returns the ID of the key that the agent's daemon uses, or "". It is a hash of the key
// digest on the Lease, so that a reader of the status cannot forge that digest. The ID of a wallet is its
// account's digest. Call ObserveHead and ChooseWanted first.
func (o *Observed) APIKeyID() string {
	td := o.TauDaemon
	if o.mode() != v1alpha1.ModeLive || desired.Account(td) == "" || o.AccountUser != "" {
		return ""
	}
	if td.Spec.Suspend && o.Pod == nil && o.neverTicked() && !desired.HadLedgerOn(o.Claim, desired.AccountDigest(td)) {
		return "" // it has nothing on the account, and can't use it
	}
	// A resource that is being deleted claims no new API key. Otherwise a restored copy, deleted
	// together with its original, could get the key and sell the original's position.
	deleted := !td.DeletionTimestamp.IsZero() && td.Status.APIKeyID == ""
	if desired.OnWallet(td) && o.showsWalletKey() && !deleted {
		return desired.AccountDigest(td)
	}
	published := o.Lease != nil && o.Lease.Annotations[v1alpha1.AnnotationKeyDigest] != ""
	if desired.OnWallet(td) || !published || o.deletedBeforeClearance() || o.lacksFirstPod() {
		return td.Status.APIKeyID
	}
	return fmt.Sprintf("%.16x", sha256.Sum256([]byte(o.Lease.Annotations[v1alpha1.AnnotationKeyDigest])))
}

// lacksFirstPod reports whether a new agent's pod has gone before the status has its key. That key would
// allow buys, and the agent's position would be unknown if its Lease went too, as in a deleted namespace.
func (o *Observed) lacksFirstPod() bool {
	gone := o.Pod == nil || o.Pod.DeletionTimestamp != nil
	return gone && o.TauDaemon.Status.APIKeyID == "" && o.TauDaemon.Status.Position == nil && !o.claimHasLedger()
}

// deletedBeforeClearance reports whether the resource was deleted while its daemon waited for its first
// clearance. That daemon will never reach the exchange, so the agent has no position of its own. A
// restored agent may have one, so it still gets its clearance.
func (o *Observed) deletedBeforeClearance() bool {
	td := o.TauDaemon
	if td.DeletionTimestamp.IsZero() || td.Status.APIKeyID != "" || o.Lease == nil || o.ownsLedger() {
		return false
	}
	digest := o.Lease.Annotations[v1alpha1.AnnotationKeyDigest]
	return digest != "" && o.leaseCommands().ClearedLease != v1alpha1.Clearance(o.Lease.UID, digest)
}

// decideAPIKey stalls the agent if another one uses its API key, and otherwise lets the daemon call
// the exchange. A stalled agent keeps its pod, so that the daemon can report a new key. A daemon whose whole
// account is in use loses its pod, and halts because that may take a while.
func decideAPIKey(o *Observed, p *Plan) {
	switch {
	case o.AccountUser != "" && o.mode() == v1alpha1.ModeLive:
		p.Commands.Halt = clip.Bytes("the account is in use by "+o.AccountUser, longestHalt)
	case o.APIKey.User != "":
		p.Commands.Halt = clip.Bytes("the API key is in use by "+o.APIKey.User, longestHalt)
		p.Stalled = &Cause{v1alpha1.ReasonAccountInUse, p.Commands.Halt + ", so this agent neither buys nor sells. " +
			cmp.Or(o.predecessorAdvice(), "If it is a restored copy, delete it or its original. Otherwise put an "+
				"API key of its own into its Secret")}
	case o.APIKey.ID != "" && o.Lease != nil:
		p.Commands.ClearedLease = v1alpha1.Clearance(o.Lease.UID, o.Lease.Annotations[v1alpha1.AnnotationKeyDigest])
	}
}
