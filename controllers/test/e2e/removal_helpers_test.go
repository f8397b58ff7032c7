//go:build e2e

package e2e

import (
	"context"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// abandon deletes the selected agents and removes their finalizers, so that they go whatever they hold. It
// works in a cleanup, when the test's exchanges are closed and its context has ended.
func abandon(t *testing.T, selection ...client.ListOption) {
	t.Helper()
	ctx := context.WithoutCancel(t.Context())
	var agents v1alpha1.TauDaemonList
	if err := cluster.List(ctx, &agents, selection...); err != nil {
		t.Fatal(err)
	}
	noFinalizers := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))
	for _, td := range agents.Items {
		if err := cluster.Delete(ctx, &td); client.IgnoreNotFound(err) != nil {
			t.Fatal(err)
		}
		if err := cluster.Patch(ctx, &td, noFinalizers); client.IgnoreNotFound(err) != nil {
			t.Fatal(err)
		}
	}
}

// deleteOnceAllowed begins to delete objects that an agent needed until a moment ago. The admission policy
// reads the agents from a cache, so it may refuse at first.
func deleteOnceAllowed(t *testing.T, objects ...string) {
	t.Helper()
	var err error
	until(t, time.Minute, "the deletion of "+strings.Join(objects, " "), func() bool {
		_, err = tryKubectl("", append([]string{"delete", "--ignore-not-found", "--wait=false"}, objects...)...)
		return err == nil
	}, func() string { return err.Error() })
}

// plugin runs a command of kubectl tau in the story's namespace.
func (s story) plugin(command string) {
	s.Helper()
	program, err := filepath.Abs(filepath.Join(root, "bin/kubectl-tau"))
	if err != nil {
		s.Fatal(err)
	}
	s.T.Log(s.run(program + " " + command))
}

// stopForRepair ends the pod of an agent that may hold a position. A suspension alone would wait for the sale.
func (d *desk) stopForRepair(name string) {
	d.Helper()
	d.plugin("halt " + name + " --wait=2m")
	d.run("kubectl patch taudaemon " + name + " --type=merge -p 'spec: {suspend: true}'")
	until(d.T, 2*time.Minute, "the pod to end", func() bool { return !d.has(name+"-taud-0", &corev1.Pod{}) }, nil)
}

// resumeAfterRepair lifts the halt of stopForRepair, once the agent's next daemon reports it.
func (d *desk) resumeAfterRepair(name string) {
	d.Helper()
	d.await(name, "a daemon that is still halted", func(td v1alpha1.TauDaemon) bool {
		return td.Status.State == v1alpha1.StateHalted && td.Status.ObservedGeneration == td.Generation
	})
	d.plugin("resume " + name + " --wait=2m")
}
