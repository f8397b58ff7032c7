package main

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

func TestReduceDisplacesNoOtherControlCommand(t *testing.T) {
	const took = "took reduce keep=75% entry=12"
	for _, c := range []struct {
		before, meanwhile string
		entry             int64
		said, after       string
	}{
		{"", "", 12, took, ""},
		{"5 pause", "", 12, took, "5 pause"},
		{"6 reduce keep=80% entry=12", "", 12, took, ""},
		{"5 pause", "9 flatten", 12, took, "9 flatten"},
		{"6 flatten", "", 12, "has not taken the last command, flatten", "6 flatten"},
		{"6 halt", "", 12, "has not taken the last command, halt", "6 halt"},
		{"", "", 0, "reports no position", ""},
	} {
		td := quarantined()
		td.Annotations = map[string]string{v1alpha1.AnnotationVerb: c.before}
		td.Status.Verb.Serial = 5
		td.Status.Position.EntryTick = c.entry
		after := c.before
		out, err := run(t, func(td *v1alpha1.TauDaemon) {
			after = td.Annotations[v1alpha1.AnnotationVerb]
			responds(true)(td)
			if c.meanwhile != "" {
				td.Annotations[v1alpha1.AnnotationVerb] = c.meanwhile
			}
		}, []client.Object{td}, "reduce", "eth", "--keep=75%")
		if said := fmt.Sprint(out, err); !strings.Contains(said, c.said) || after != c.after {
			t.Errorf("%+v: got %q and the annotation %q", c, said, after)
		}
	}
}
