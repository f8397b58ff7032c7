package main

import (
	"context"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// delayedHolder returns a Live agent whose stop waits for that reason.
func delayedHolder(state v1alpha1.State, reason string) *v1alpha1.TauDaemon {
	td := live("eth", 0)
	td.Status.State = state
	td.Status.Verb.Incident = "pause-1"
	td.Status.Position.EntryTick = 7
	td.Status.Position.ID = "3f9c3f9c3f9c3f9c"
	for _, kind := range []string{v1alpha1.ConditionReady, v1alpha1.ConditionStopDelayed} {
		td.Status.Conditions = append(td.Status.Conditions, metav1.Condition{
			Type: kind, Status: metav1.ConditionTrue, Reason: reason, Message: "it waits for 2 ETH",
		})
	}
	return td
}

func TestSuspendedHolderTakesCommandsUntilItIsStopped(t *testing.T) {
	for _, command := range []string{"flatten", "flatten --keep-coins", "reduce --keep=50%", "resume", "restart"} {
		for reason, takes := range map[string]bool{
			plan.ReasonHoldsPosition: true, v1alpha1.ReasonPositionUnguarded: false,
		} {
			td := delayedHolder(v1alpha1.StatePaused, reason)
			td.Spec.Suspend = true
			p := clusterOf(t, interceptor.Funcs{}, td, &corev1.Pod{ObjectMeta: named(desired.PodName("eth"))})
			expect(t, p, command+" eth --wait=0", takes)
		}
	}
}

func TestStatusSaysWhyAStopWaits(t *testing.T) {
	for _, state := range []v1alpha1.State{v1alpha1.StatePaused, v1alpha1.StateDeleting} {
		p := clusterOf(t, interceptor.Funcs{}, delayedHolder(state, plan.ReasonHoldsPosition))
		expect(t, p, "status", true, "waits for 2 ETH")
		expect(t, p, "status eth", true, "waits for 2 ETH", "run one of these commands")
	}
}

func TestFlattenSucceedsIfItEndsADeletion(t *testing.T) {
	td := delayedHolder(v1alpha1.StateDeleting, plan.ReasonHoldsPosition)
	td.DeletionTimestamp = &metav1.Time{Time: time.Now()}
	td.Finalizers = []string{plan.Finalizer}
	p := clusterOf(t, interceptor.Funcs{
		Patch: func(
			ctx context.Context, c client.WithWatch, o client.Object, _ client.Patch, _ ...client.PatchOption,
		) error {
			o.SetFinalizers(nil) // the daemon has sold, and the operator releases the agent
			return c.Update(ctx, o)
		},
	}, td)
	expect(t, p, "flatten eth", true, responseDeleted.Text)
}
