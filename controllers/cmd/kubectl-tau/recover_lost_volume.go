package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/volume"
	"github.com/taudaemon/taudaemon/controllers/witness"
)

func recoverCommand(p *plugin) *cobra.Command {
	var patience time.Duration
	c := &cobra.Command{
		Use: "recover NAME", Short: "Continue from the last report after the agent's volume was lost",
		Long: "Get an agent running again after its ledger's volume was lost with a deleted node.\n" +
			"The command deletes the old PersistentVolumeClaim, lets the agent continue with a new ledger,\n" +
			"and shows its position. It refuses to delete a claim whose node still exists, or whose volume can\n" +
			"move to another node. It is safe to run again, also if the claim is already gone.",
		Args: cobra.ExactArgs(1), ValidArgsFunction: p.names,
		RunE: func(c *cobra.Command, args []string) error {
			name := args[0]
			say := func(text string) { fmt.Fprintf(c.ErrOrStderr(), "%s: %s.\n", name, text) }
			deadline := time.Now().Add(patience)
			old, err := p.deleteLostClaim(c.Context(), name, say)
			switch {
			case errors.Is(err, errVolumeInUse):
				say(err.Error()) // This is no failure, because an earlier run may have recovered the agent.
			case err != nil:
				return fmt.Errorf("%s: %w", name, err)
			default:
				say("waiting for a daemon on the new volume, which starts once the old daemon can no longer trade")
			}
			td, err := p.awaitNewLedger(c.Context(), name, old, patience, say)
			if err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
			td = p.awaitOrder(c.Context(), td, min(time.Until(deadline), orderPatience), say)
			if td.Status.Mode == v1alpha1.ModeLive && td.Status.State == v1alpha1.StatePaused {
				say("before you resume the agent, compare its position with your account at the exchange")
			}
			if err := describe(c.OutOrStdout(), p.view(c.Context(), td), time.Now()); err != nil || ticking(td) {
				return err
			}
			return fmt.Errorf("%s is halted, so only an exchange stop guards a position", name)
		},
	}
	c.Flags().DurationVar(&patience, "wait", 15*time.Minute, "how long to wait for the new daemon")
	return c
}

// orderPatience is how long recover waits for the status of an order from the lost ledger.
const orderPatience = 2 * time.Minute

// awaitOrder waits until the new daemon knows the status of its predecessor's orders, and returns the agent
// as last read. One of them is the fallback exit, which was usually never submitted. Until the daemon has
// found that out, the status shows a sell that the user did not order.
func (p *plugin) awaitOrder(
	ctx context.Context, td *v1alpha1.TauDaemon, patience time.Duration, say func(string),
) *v1alpha1.TauDaemon {
	if td.Status.UnresolvedOrder == nil || !ticking(td) {
		return td
	}
	say("checking whether the old daemon traded after its last report, which takes about a minute")
	// After a timeout, the status shows the order and what to do about it.
	_ = wait.PollUntilContextTimeout(ctx, time.Second/2, patience, true, func(ctx context.Context) (bool, error) {
		if latest, err := p.agent(ctx, td.Name); err == nil {
			td = latest
		}
		// The operator halts the daemon until the new ledger is accepted, and that halt can show late.
		return td.Status.UnresolvedOrder == nil && ticking(td), nil
	})
	return td
}

// claim returns the agent's volume claim, or nil if it has none or that is being deleted.
func (p *plugin) claim(ctx context.Context, td *v1alpha1.TauDaemon) (found *corev1.PersistentVolumeClaim, err error) {
	claim := &corev1.PersistentVolumeClaim{}
	err = p.client.Get(ctx, setKey(td), claim)
	if err == nil && claim.DeletionTimestamp == nil {
		found = claim
	}
	return found, client.IgnoreNotFound(err)
}

// errVolumeInUse means that a daemon seems to run on the volume. Its last report outlives a failed
// node for a while, so the user must not take the state Running for a recovery.
var errVolumeInUse = errors.New("nothing was changed, because the daemon was running at its last report. " +
	"If its node has only just failed, run this command again in a minute")

// deleteLostClaim deletes the claim of a deleted node, and returns its UID. It returns "" if the
// ledger's claim is gone already, and an error if the ledger may still be on it.
func (p *plugin) deleteLostClaim(ctx context.Context, name string, say func(string)) (types.UID, error) {
	td, err := p.agent(ctx, name)
	if err != nil {
		return "", err
	}
	if stoppedBySuspend(td) {
		return "", errors.New("the agent is stopped by spec.suspend. Set that to false in its manifest")
	}
	claim, err := p.claim(ctx, td)
	if claim == nil {
		return "", err
	}
	manualSteps := fmt.Sprintf("If the volume is lost for good, run kubectl delete pvc %s, delete the pod if it "+
		"still has a node, and run this command again", claim.Name)
	switch node, deleted, err := volume.Node(ctx, p.client, td, claim); {
	case deleted:
		err := p.client.Delete(ctx, claim, client.Preconditions{UID: &claim.UID})
		if client.IgnoreNotFound(err) != nil {
			return "", err
		}
		say(fmt.Sprintf("deleted PersistentVolumeClaim %s of the deleted node %s", claim.Name, node))
		return claim.UID, nil
	case desired.LostLedger(td, claim), td.Status.Ledger == nil:
		return "", nil // The claim is new, or no ledger is known on it.
	case ticking(td) && showsReport(td):
		return "", errVolumeInUse
	case apierrors.IsForbidden(err):
		return "", fmt.Errorf("can't check that the node is gone (%w). %s", err, manualSteps)
	case err != nil:
		return "", err
	case node != "":
		return "", fmt.Errorf("the ledger's volume is on the node %[1]s, which still exists. If it is off for good, "+
			"run kubectl delete node %[1]s first", node)
	}
	return "", errors.New("the ledger's volume is not tied to one node, so it may still follow the pod. " + manualSteps)
}

// awaitNewLedger waits for a volume claim to replace the one with UID old, and sets the annotation
// that accepts its new ledger. It returns the agent once its daemon ticks, or stays halted.
func (p *plugin) awaitNewLedger(
	ctx context.Context, name string, old types.UID, patience time.Duration, say func(string),
) (td *v1alpha1.TauDaemon, err error) {
	lastNotHalted := time.Now()
	err = wait.PollUntilContextTimeout(ctx, time.Second/2, patience, true, func(ctx context.Context) (bool, error) {
		if td, err = p.agent(ctx, name); err != nil {
			return false, err
		}
		claim, err := p.claim(ctx, td)
		if claim == nil || claim.UID == old {
			return false, err
		}
		lost := desired.LostLedger(td, claim)
		rejected := td.Status.RejectedHead
		newOrigin := lost && rejected != nil && rejected.Reason == witness.ReasonNewOrigin
		if newOrigin || !halted(td) {
			lastNotHalted = time.Now()
		}
		if newOrigin && td.Annotations[v1alpha1.AnnotationAcceptLedger] != rejected.Origin {
			if err := p.annotate(ctx, td, v1alpha1.AnnotationAcceptLedger, rejected.Origin); err != nil {
				return false, err
			}
			say("accepted the new ledger " + rejected.Origin)
		}
		// The daemon stays halted briefly after its new origin is accepted, so only a lasting halt
		// counts.
		return !lost && ticking(td) || time.Since(lastNotHalted) > cmp.Or(p.silence, responseTime), nil
	})
	if wait.Interrupted(err) {
		return nil, fmt.Errorf("no daemon runs on a new volume yet. See kubectl tau status %s, "+
			"and run this command again", name)
	}
	return td, err
}
