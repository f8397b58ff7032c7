package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/hack/test/harness/controltest"
)

func TestAnnotationOfEachCommandLeadsToTheStateInTheTable(t *testing.T) {
	for _, c := range controltest.Cases {
		if c.Command == controlcmd.Reduce || c.Command == controlcmd.KeepCoins { // they have tests of their own
			continue
		}
		td := live("eth", 0)
		td.Status.Verb.Incident = "m1"
		selection := "eth"
		if c.Several {
			selection = "--all"
		}
		got := controlcmd.Faulted
		daemon := func(td *v1alpha1.TauDaemon) {
			v, _ := v1alpha1.ParseControl(td.Annotations[v1alpha1.AnnotationVerb])
			got = c.From.Apply(v.Control, v.Argument).To
			responds(true)(td)
		}
		if out, err := run(t, daemon, []client.Object{td}, string(c.Command), selection); err != nil || got != c.To {
			t.Errorf("want %+v, got the state %d, %q and %v", c, got, out, err)
		}
	}
}

func TestOnlyAFlattenOfOneAgentReplacesAHaltThatIsNotDelivered(t *testing.T) {
	for command, want := range map[string]string{
		"pause eth":     "That halt stays in effect",
		"pause --all":   "That halt stays in effect",
		"flatten --all": "eth FAILED: the flatten was not sent",
		"flatten eth":   "took flatten",
		"halt eth":      "took halt",
	} {
		td := live("eth", 0)
		td.Annotations = map[string]string{v1alpha1.AnnotationVerb: "6 halt audit"}
		out, err := run(t, responds(true), []client.Object{td}, strings.Fields(command)...)
		if got := fmt.Sprint(out, err); !strings.Contains(got, want) {
			t.Errorf("%s: want %q, got %q", command, want, got)
		}
	}
}

func TestFlattenOfSeveralAgentsStaysOneInThePod(t *testing.T) {
	got := podCommand(v1alpha1.ControlRequest{Control: controlcmd.Flatten, Argument: controlcmd.UnlessHalted})
	if diff := cmp.Diff([]string{"flatten", "--all"}, got); diff != "" {
		t.Error(diff)
	}
}

func TestHaltedAgentIsNamedWithWhatEndsItsHalt(t *testing.T) {
	haltedBy := func(by v1alpha1.HaltActor, end v1alpha1.HaltEnd) plugin {
		lease := leaseOf(t, "eth", func(r *v1alpha1.Report) {
			r.Phase = v1alpha1.PhaseHalted
			r.Position.Quantity = "2"
			r.Halt = &v1alpha1.HaltReport{By: by, EndsWith: end}
		})
		p := clusterOf(t, interceptor.Funcs{}, live("eth", 0), lease, riskPolicy())
		p.silence = 1
		return p
	}
	expect(t, haltedBy(v1alpha1.HaltByUser, v1alpha1.HaltEndsWithResume), "kill-switch Flatten --wait=1ms", false,
		"eth: NOT CONFIRMED", "kubectl tau flatten eth ends this one")
	faulted := haltedBy(v1alpha1.HaltByOperator, v1alpha1.HaltEndsWithOperator)
	expect(t, faulted, "pause eth", false, "stays halted, because the operator has halted it", "stays queued")
}
