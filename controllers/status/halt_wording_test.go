package status

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
)

func TestHaltSaysWhoCausedItAndWhatEndsIt(t *testing.T) {
	const (
		because = "the agent neither buys nor sells, because "
		resume  = ", and then resume the agent: kubectl tau resume eth-usd -n trading"
	)
	type halt = v1alpha1.HaltReport
	for name, c := range map[string]struct {
		reason, message string
		halt            *halt
		want            string
	}{
		"a user": {"HaltOrdered", "lunch", &halt{By: "User", Note: "lunch", EndsWith: "Resume"},
			`a user has halted it with the note "lunch". Make sure that it is safe to trade` + resume},
		"a user without a note": {"HaltOrdered", "ordered by the user", &halt{By: "User", EndsWith: "Resume"},
			"a user has halted it. Make sure that it is safe to trade" + resume},
		"the daemon": {"HaltOrdered", "a sell is unknown", &halt{By: "Daemon", EndsWith: "Resume"},
			"the daemon has halted itself, as its books may be wrong (HaltOrdered: a sell is unknown). " +
				"Make sure that your account at the exchange matches the agent's position" + resume},
		"no details": {"HaltOrdered", "a sell is unknown; the command resume ends this manual halt", nil,
			"it is halted (HaltOrdered: a sell is unknown; the command resume ends this manual halt). " +
				"Review the reason for the halt"},
		"a volume of root": {"LedgerUnreadable", "permission denied", &halt{By: "Daemon", EndsWith: "Restart"},
			"the daemon can't open its ledger (LedgerUnreadable: permission denied). Check the disk, and that the " +
				"daemon's user may write to the ledger's folder. Then restart the daemon: kubectl tau restart " +
				"eth-usd -n trading"},
	} {
		s := plantest.New(t)
		s.Report.Phase = v1alpha1.PhaseHalted
		s.Report.Reason = c.reason
		s.Report.Message = c.message
		s.Report.Halt = c.halt
		pass(s)
		got := meta.FindStatusCondition(s.TD.Status.Conditions, v1alpha1.ConditionReady).Message
		if diff := cmp.Diff(because+c.want, got); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestHaltEventOmitsOnlyTheDetailsOfALedgerFault(t *testing.T) {
	for reason, wantInEvent := range map[string]bool{
		"LedgerDamaged":   false,
		"LedgerNewOrigin": false,
		"InvalidConfig":   true,
		"Panicked":        true,
	} {
		s := plantest.New(t)
		s.Report.Phase = v1alpha1.PhaseHalted
		s.Report.Reason = reason
		s.Report.Message = "3f9c"
		o := s.Observed()
		next := Compute(o, plan.Decide(o), Result{})
		if message := meta.FindStatusCondition(next.Conditions, "Ready").Message; !strings.Contains(message, "3f9c") {
			t.Errorf("%s: want the details in the condition, got %q", reason, message)
		}
		events := slices.DeleteFunc(append(Transitions("eth", &s.TD.Status, next), Trading(o, next)...),
			func(e Event) bool { return e.Reason != v1alpha1.ReasonHalted })
		if len(events) != 1 || strings.Contains(events[0].Message, "3f9c") != wantInEvent {
			t.Errorf("%s: want one Event, with the details: %t, got %+v", reason, wantInEvent, events)
		}
	}
}
