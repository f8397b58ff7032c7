package controlcmd_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/api/controlcmd"
)

func TestNewBudgetIsNoIncident(t *testing.T) {
	for _, want := range []string{"", "m3", "m3,q41"} {
		if got, newBudget := controlcmd.ParseResume(want); got != want || newBudget {
			t.Errorf("want %q without a new budget, got %q and %t", want, got, newBudget)
		}
		if got, newBudget := controlcmd.ParseResume(controlcmd.WithNewBudget(want)); got != want || !newBudget {
			t.Errorf("want %q with a new budget, got %q and %t", want, got, newBudget)
		}
	}
}
