package simulation

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// firstQuarantine runs a script, and then two more minutes, or until the position is sold. It returns the
// reason of the first quarantine in that time, or "", and the fills.
func firstQuarantine(t *testing.T, line string) (why core.AnomalyCode, fills string) {
	s := must(parse(line))
	r := runWith(t, s, traceOutput(), func(w *world) {
		w.await(2*time.Minute, func() bool {
			why = w.quarantine.Reason
			return why != "" || !w.holding()
		})
		fills = w.fills()
	})
	if r.failure != nil {
		t.Errorf("%s\n%s", r.failure, s.command())
	}
	return why, fills
}

// holdsWithAStop follows the tick interval in a script.
const holdsWithAStop = " stop: hold want=keep wait=12s "

func TestWaitThatTheDaemonChoseBeginsNoQuarantine(t *testing.T) {
	for name, line := range map[string]string{
		"the stop is about to sell":  "1s" + holdsWithAStop + "fall=250 want=flat",
		"the bid is below the floor": "1s" + holdsWithAStop + "basis=-2000 want=flat wait=10s basis=0",
	} {
		for _, venue := range []string{"kraken", "binance"} {
			t.Run(name+" on "+venue, func(t *testing.T) {
				if why, fills := firstQuarantine(t, venue+" "+line); why != "" || fills == "buy" {
					t.Errorf("expected a sale and no quarantine, found the fills %q and the quarantine %q", fills, why)
				}
			})
		}
	}
}

func TestStuckExitBeginsAQuarantine(t *testing.T) {
	for _, line := range []string{
		"binance 1s" + holdsWithAStop + "changes=none busy=cancel/5m fall=250 want=flat",
		"kraken 1s" + holdsWithAStop + "changes=none busy=validation/5m fall=250 want=flat",
		"binance 1s" + holdsWithAStop + "busy=order/5m want=flat",
	} {
		if why, _ := firstQuarantine(t, line); why != core.Stalled {
			t.Errorf("%s: expected the quarantine %s, found %q", line, core.Stalled, why)
		}
	}
}
