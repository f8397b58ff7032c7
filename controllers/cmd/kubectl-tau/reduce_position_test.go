package main

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

func TestReduceDisplacesNoOtherPendingCommand(t *testing.T) {
	const given = "reduce keep=75% entry=12"
	for _, c := range []struct {
		before      string
		entry       int64
		said, after string
	}{
		{"", 12, "took " + given, given},
		{"5 pause", 12, "took " + given, given},
		{"6 reduce keep=80% entry=12", 12, "took " + given, given},
		{"6 flatten", 12, "has not taken the last command, flatten", "flatten"},
		{"6 halt", 12, "has not taken the last command, halt", "halt"},
		{"", 0, "reports no position", ""},
	} {
		td := quarantined()
		td.Annotations = map[string]string{v1alpha1.AnnotationVerb: c.before}
		td.Status.Verb.Serial = 5
		td.Status.Position.EntryTick = c.entry
		annotation := c.before
		out, err := run(t, func(td *v1alpha1.TauDaemon) {
			annotation = td.Annotations[v1alpha1.AnnotationVerb]
			responds(true)(td)
		}, []client.Object{td}, "reduce", "eth", "--keep=75%")
		_, after, _ := strings.Cut(annotation, " ")
		if said := fmt.Sprint(out, err); !strings.Contains(said, c.said) || after != c.after {
			t.Errorf("%+v: got %q and the annotation %q", c, said, annotation)
		}
	}
}

func TestReduceWithoutAResponseSaysThatItRemainsInEffect(t *testing.T) {
	td := quarantined()
	td.Status.Position.EntryTick = 12
	_, err := run(t, func(*v1alpha1.TauDaemon) {}, []client.Object{td}, "reduce", "eth", "--keep=75%", "--wait=1ms")
	if !strings.Contains(fmt.Sprint(err), "remains in effect") {
		t.Errorf("want a command that remains in effect, got %v", err)
	}
}
