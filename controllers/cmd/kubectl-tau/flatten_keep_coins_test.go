package main

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

func TestKeepCoinsNamesThePositionOfOneAgent(t *testing.T) {
	for _, c := range []struct{ target, id, said string }{
		{"eth", "3f9c01ab", "took keep-coins position=3f9c01ab"},
		{"eth", "", "too old for --keep-coins"},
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
		if !strings.Contains(said, c.said) || after != "" || (err == nil) != strings.HasPrefix(c.said, "took") {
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
