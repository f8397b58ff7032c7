package main

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
	operator "github.com/taudaemon/taudaemon/controllers/status"
)

func TestKeepCoinsNamesThePositionOfOneAgent(t *testing.T) {
	for _, c := range []struct{ target, id, said string }{
		{"eth", "3f9c01ab", "took keep-coins position=3f9c01ab"},
		{"eth", "", "reports no position"},
		{"--all", "3f9c01ab", "Name one agent"},
		{"--selector=a=b", "3f9c01ab", "Name one agent"},
	} {
		td := quarantined()
		td.Status.Position.ID = c.id
		after := ""
		out, err := run(t, func(td *v1alpha1.TauDaemon) {
			after = td.Annotations[v1alpha1.AnnotationVerb]
			responds(true)(td)
		}, []client.Object{td}, "flatten", c.target, "--keep-coins")
		said := fmt.Sprint(out, err)
		taken := strings.HasPrefix(c.said, "took")
		if !strings.Contains(said, c.said) || (after != "") != taken || (err == nil) != taken {
			t.Errorf("%+v: got %q and the annotation %q", c, said, after)
		}
	}
}

func TestKeepCoinsWithoutAResponseWarnsThatTheStopIsOff(t *testing.T) {
	td := quarantined()
	td.Status.Position.ID = "3f9c01ab"
	_, err := run(t, func(*v1alpha1.TauDaemon) {}, []client.Object{td}, "flatten", "eth", "--keep-coins", "--wait=1ms")
	if !strings.Contains(fmt.Sprint(err), "not even at its stop") {
		t.Errorf("want a warning about the stop, got %v", err)
	}
}

// statusOf returns what kubectl tau status prints after the operator has reconciled a scene.
func statusOf(t *testing.T, scene *plantest.Scene, details bool) string {
	t.Helper()
	observed := scene.Observed()
	scene.TD.Status = *operator.Compute(observed, plan.Decide(observed), operator.Result{})
	v := &view{TauDaemon: scene.TD, details: details}
	if scene.Report != nil {
		v.report = *scene.Report
	}
	var out strings.Builder
	succeed(t, describe(&out, v, scene.Now))
	return out.String()
}

func TestStatusNamesTheOrderThatKeepCoinsLeftUntilAResume(t *testing.T) {
	scene := plantest.New(t)
	for _, step := range []struct {
		name  string
		phase v1alpha1.Phase
		verb  v1alpha1.ControlReport
		named bool
	}{
		{"the command", v1alpha1.PhaseRunning, v1alpha1.ControlReport{Incident: "m1", LeftOrder: "3f9c"}, true},
		{"a daemon that has not read its ledger", v1alpha1.PhaseHalted, v1alpha1.ControlReport{}, true},
		{"a daemon that has restarted", v1alpha1.PhaseRunning, v1alpha1.ControlReport{Incident: "m1"}, true},
		{"a resume", v1alpha1.PhaseRunning, v1alpha1.ControlReport{}, false},
		{"a later pause", v1alpha1.PhaseRunning, v1alpha1.ControlReport{Incident: "m2"}, false},
	} {
		scene.Report.Phase = step.phase
		scene.Report.Verb = step.verb
		if out := statusOf(t, scene, false); strings.Contains(out, "order 3f9c") != step.named {
			t.Errorf("%s: want the order named: %t, got\n%s", step.name, step.named, out)
		}
	}
}
