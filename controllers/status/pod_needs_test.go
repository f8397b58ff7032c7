package status

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

func TestStatusNeedsCoverTheRunningAndTheWantedTemplate(t *testing.T) {
	running := &desired.Template{Needs: "secrets/kraken secrets/old"}
	edited := &desired.Agent{Template: &desired.Template{Needs: "secrets/kraken secrets/new"}}
	for _, c := range []struct {
		name    string
		mode    v1alpha1.Mode
		applied *desired.Template
		wanted  *desired.Agent
		want    string
	}{
		{"an edit is held back", v1alpha1.ModeLive, running, edited, "secrets/kraken secrets/new secrets/old"},
		{"the edit is applied", v1alpha1.ModeLive, edited.Template, edited, "secrets/kraken secrets/new"},
		{"the spec is invalid", v1alpha1.ModeLive, running, nil, "secrets/kraken secrets/old"},
		{"the StatefulSet is lost", v1alpha1.ModeLive, nil, edited, "secrets/kraken secrets/new secrets/shown"},
		{"on paper", v1alpha1.ModePaper, running, edited, ""},
	} {
		o := &plan.Observed{TauDaemon: &v1alpha1.TauDaemon{}, Applied: c.applied, Wanted: c.wanted}
		o.TauDaemon.Status.Needs = []string{"secrets/shown"}
		if got := strings.Join(podNeeds(o, c.mode), " "); got != c.want {
			t.Errorf("%s: expected %q, found %q", c.name, c.want, got)
		}
	}
}
