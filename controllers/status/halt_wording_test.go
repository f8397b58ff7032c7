package status

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

func TestHaltEventOmitsOnlyTheDetailsOfALedgerFault(t *testing.T) {
	for reason, wantInEvent := range map[string]bool{
		"LedgerDamaged":   false,
		"LedgerNewOrigin": false,
		"InvalidConfig":   true,
		"Panicked":        true,
	} {
		message := explainHalt(&v1alpha1.Report{Reason: reason, Message: "3f9c"}, "eth")
		events := Transitions(&v1alpha1.TauDaemonStatus{}, &v1alpha1.TauDaemonStatus{
			Conditions: []metav1.Condition{{Type: v1alpha1.ConditionStalled, Message: message}},
		})
		if !strings.Contains(message, "3f9c") {
			t.Errorf("%s: want the details in the condition, got %q", reason, message)
		}
		if len(events) != 1 || strings.Contains(events[0].Message, "3f9c") != wantInEvent {
			t.Errorf("%s: want one Event, with the details: %t, got %+v", reason, wantInEvent, events)
		}
	}
}
