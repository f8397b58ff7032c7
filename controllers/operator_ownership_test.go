package controllers

import (
	"context"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// twoOperators returns a running agent of an operator in the agent's own namespace, that operator's
// Lease, and a second operator whose settings would restart the agent.
func twoOperators(t *testing.T) (first, second *world, leader *coordinationv1.Lease) {
	t.Helper()
	first = newWorld(t)
	first.r.Namespace = first.ns
	first.running(func(s *v1alpha1.TauDaemonSpec) { s.OnStop = v1alpha1.StopFlatten })
	leader = &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: first.ns, Name: LeaderLease}}
	leader.Spec.RenewTime = new(metav1.NewMicroTime(first.clock.Now()))
	first.must(first.c.Create(first.ctx, leader))
	first.events()
	second = new(*first)
	second.restartOperator()
	second.r.Namespace = "second"
	second.r.Settings.Image = "registry.test/another:1"
	return first, second, leader
}

func TestSecondOperatorLeavesAnAgentAloneLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	first, second, leader := twoOperators(t)
	generation := first.set().Generation
	for range 18 { // three minutes
		first.later(10 * time.Second)
		leader.Spec.RenewTime = new(metav1.NewMicroTime(first.clock.Now()))
		first.must(first.c.Update(first.ctx, leader))
		first.report(first.goodReport(first.pod()))
		second.expectWrites("the second operator")
		first.settle()
	}
	if first.set().Generation != generation || first.pod().DeletionTimestamp != nil {
		t.Error("expected the same StatefulSet and pod, found a change")
	}
	events := first.events()
	const want = "Warning OtherOperator two operators watch this agent. The one in namespace second leaves it"
	if len(events) != 6 || !strings.HasPrefix(events[0], want) {
		t.Errorf("expected %q every 30 s, found %q", want, events)
	}
}

func TestSecondOperatorTakesOverLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	unreadable := func(w *world) {
		w.r.Live = interceptor.NewClient(nil, interceptor.Funcs{
			Get: func(context.Context, client.WithWatch, client.ObjectKey, client.Object, ...client.GetOption) error {
				return apierrors.NewForbidden(schema.GroupResource{}, LeaderLease, nil)
			},
		})
		w.later(time.Hour)
	}
	for name, c := range map[string]struct {
		change    func(*world, *coordinationv1.Lease)
		takesOver bool
	}{
		"down for 119 s": {func(w *world, _ *coordinationv1.Lease) { w.later(119 * time.Second) }, false},
		"down for 120 s": {func(w *world, _ *coordinationv1.Lease) { w.later(120 * time.Second) }, true},
		"no Lease":       {func(w *world, l *coordinationv1.Lease) { w.must(w.c.Delete(w.ctx, l)) }, true},
		"unreadable":     {func(w *world, _ *coordinationv1.Lease) { unreadable(w) }, false},
		"uninstalled": {func(w *world, _ *coordinationv1.Lease) {
			w.must(Uninstall(w.ctx, w.c, *w.scope, w.ns))
		}, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, second, leader := twoOperators(t)
			c.change(second, leader)
			second.pass()
			if found := second.resource().Status.Operator; (found == "second") != c.takesOver {
				t.Errorf("expected a takeover: %t, found the operator %q", c.takesOver, found)
			}
		})
	}
}

// The first operator's Lease stays renewed after it has stopped watching the agent's namespace.
func TestEventsCommandHandsAnAgentOver(t *testing.T) {
	t.Parallel()
	_, second, _ := twoOperators(t)
	second.pass()
	td := second.resource()
	want := "kubectl patch taudaemon " + td.Name + " -n " + td.Namespace +
		" --subresource=status --type=merge -p '" + releasePatch + "'"
	if events := second.events(); len(events) != 1 || !strings.HasSuffix(events[0], want) {
		t.Errorf("expected an Event that ends with %q, found %q", want, events)
	}
	second.must(second.c.Status().Patch(second.ctx, td, client.RawPatch(types.MergePatchType, []byte(releasePatch))))
	second.pass()
	if found := second.resource().Status.Operator; found != "second" {
		t.Errorf("expected the operator second, found %q", found)
	}
}

func TestUninstallLeavesAnotherOperatorsAgentAlone(t *testing.T) {
	t.Parallel()
	w, _, _ := twoOperators(t)
	w.must(Uninstall(w.ctx, w.c, *w.scope, "second"))
	if td := w.resource(); td.Status.Operator != w.ns || len(td.Finalizers) != 1 {
		t.Errorf("expected the operator and its finalizer, found %q and %v", td.Status.Operator, td.Finalizers)
	}
}
