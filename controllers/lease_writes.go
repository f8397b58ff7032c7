package controllers

import (
	"context"
	"encoding/json"
	"fmt"
	"math"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/status"
)

// resetLease resets the Lease for the daemon of another mode or market, while no daemon runs. It
// removes the report and the key's digest, which describe the previous daemon.
//
// A live daemon must wait before it starts, because another agent's daemon may be partitioned and
// still acting on the venue account. So its Lease gets no release mark, and the longest lease
// duration of that account.
func (a *applier) resetLease(ctx context.Context) status.Result {
	lease := a.observed.Lease
	if !a.plan.NewLedger || lease == nil { // a new Lease carries no report
		return status.Result{}
	}
	patch := map[string]any{"metadata": map[string]any{"uid": lease.UID,
		"annotations": map[string]any{v1alpha1.AnnotationReport: nil, v1alpha1.AnnotationKeyDigest: nil}}}
	if desired.ModeOf(a.plan.Template.Ledger) == v1alpha1.ModeLive {
		longest := a.accounts.wait(a.observed.TauDaemon)
		patch["metadata"].(map[string]any)["annotations"].(map[string]any)[v1alpha1.AnnotationReleased] = nil
		patch["spec"] = map[string]any{"leaseDurationSeconds": int32(math.Ceil(longest.Seconds()))}
	}
	encoded, err := json.Marshal(patch)
	if err == nil {
		err = a.Client.Patch(ctx, lease.DeepCopy(), client.RawPatch(types.MergePatchType, encoded),
			client.FieldOwner(FieldOwner))
	}
	done := wrote(err, "prepare Lease %s for ledger %s", lease.Name, a.plan.Template.Ledger)
	done.Failures.Template = err != nil
	return done
}

// ensureLease creates the Lease, or adopts an orphaned one. It does neither if another resource has
// the same venue account; the next reconcile then stops this agent.
func (a *applier) ensureLease(ctx context.Context) (done status.Result) {
	td := a.observed.TauDaemon
	if a.observed.HasLease() || a.observed.AccountUser != "" || a.notOurs("Lease", desired.ChildName(td.Name)) {
		return done
	}
	if a.observed.LostFirstReports() {
		return done
	}
	account := desired.AccountDigest(td)
	longest := desired.LeaseDuration(td)
	if account != "" {
		defer a.accounts.lock(account)()
		if user, err := a.accountUser(ctx, a.observed); err != nil || user != nil {
			return failed(err)
		}
		longest = a.accounts.wait(td)
	}
	lease := a.observed.Lease
	if lease == nil {
		// A paper agent that never had a volume has no predecessor to wait for.
		released := td.Spec.Mode == v1alpha1.ModePaper && a.observed.Claim == nil && len(a.observed.Leaving) == 0 &&
			desired.Epoch(td) == 0 && td.Status.Ledger == nil
		lease = desired.BuildLease(td, longest, released)
		done = wrote(a.createChild(ctx, lease), "create Lease %s", lease.Name)
		if done.Err != nil {
			return done
		}
	}
	// The commands follow at once, because a daemon may be waiting for them.
	return status.Join(done, a.writeCommands(ctx, lease, account))
}

// applyCommands applies the commands to the agent's existing Lease. A paper agent that is going live
// claims its venue account here, unless another agent has it.
func (a *applier) applyCommands(ctx context.Context) status.Result {
	if !a.observed.HasLease() {
		return status.Result{}
	}
	account := desired.AccountDigest(a.observed.TauDaemon)
	if a.observed.AccountUser != "" {
		account = ""
	}
	if account != "" && !a.observed.HasAccount(account) {
		defer a.accounts.lock(account)()
		user, err := a.accountUser(ctx, a.observed)
		if err != nil {
			return failed(err)
		}
		if user != nil {
			account = "" // the next reconcile reports AccountInUse
		}
	}
	return a.writeCommands(ctx, a.observed.Lease, account)
}

// writeCommands writes the commands and the witnessed head to the Lease, where they reach the running
// daemon without a rollout. account is the digest of the venue account that the agent may use, or
// "".
func (a *applier) writeCommands(
	ctx context.Context, lease *coordinationv1.Lease, account string,
) (done status.Result) {
	commands := a.plan.Commands
	commands.Generation = a.observed.TauDaemon.Generation
	commands.BanSerial = a.observed.BanSerial(commands.ReduceOnly)
	want, err := desired.BuildLeaseCommands(a.observed.TauDaemon, lease.UID, account, commands, a.plan.PublishHead)
	if err != nil {
		return failed(err)
	}
	done = applyChild(ctx, a, lease, want)
	if done.Err == nil && account == "" && lease.Labels[desired.LabelAccount] != "" {
		// Server-side apply can't remove a label that was set when the Lease was created, so patch it
		// away. That ends the daemon's wait for its clearance, so the order to halt must be there first.
		patch := fmt.Sprintf(`{"metadata":{"uid":%q,"labels":{%q:null}}}`, lease.UID, desired.LabelAccount)
		err := a.Client.Patch(ctx, lease, client.RawPatch(types.MergePatchType, []byte(patch)),
			client.FieldOwner(FieldOwner))
		done = status.Join(done, wrote(err, "release the venue account of Lease %s", lease.Name))
	}
	return done
}

// dropPadding reduces the metadata of an agent's cached Lease to what the operator needs, if it has far
// more entries than any honest Lease. A hostile daemon can write them, and they would take megabytes.
func dropPadding(lease *coordinationv1.Lease) {
	const most = 256
	if len(lease.Annotations)+len(lease.Labels)+len(lease.Finalizers)+len(lease.OwnerReferences) <= most {
		return
	}
	lease.Finalizers = nil
	lease.OwnerReferences = []metav1.OwnerReference{*metav1.GetControllerOf(lease)}
	lease.Labels = onlyKeys(lease.Labels, desired.LabelName, desired.LabelAccount)
	lease.Annotations = onlyKeys(lease.Annotations, desired.AnnotationApplied, v1alpha1.AnnotationReport,
		v1alpha1.AnnotationTrades, v1alpha1.AnnotationCommands, v1alpha1.AnnotationWitnessed,
		v1alpha1.AnnotationKeyDigest, v1alpha1.AnnotationEpoch, v1alpha1.AnnotationReleased)
}

// onlyKeys returns a new map, because a map keeps its memory when entries are deleted from it.
func onlyKeys(all map[string]string, keys ...string) map[string]string {
	kept := map[string]string{}
	for _, key := range keys {
		if value, found := all[key]; found {
			kept[key] = value
		}
	}
	return kept
}
