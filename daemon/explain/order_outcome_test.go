package explain_test

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

func TestOutcomeNamesTermsThatTheLedgerLacked(t *testing.T) {
	for trigger, want := range map[fixed.Value]string{
		0:              "The exchange stop has become a sell at 90",
		95 * fixed.One: "The exchange stop has moved to 95",
	} {
		terms := core.Action{Side: core.Sell, Trigger: trigger, Limit: 90 * fixed.One, Reason: reason.Recovered}
		o := &core.Outcome{Side: core.Sell, Result: core.Pending, Stop: true, Changed: &terms, Edited: fixed.One}
		if got := (explain.Units{}).Outcome(o); !strings.HasPrefix(got, want) {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}
