package core_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

func TestDecisiveReasonReplacesOnlyACooldown(t *testing.T) {
	for _, c := range []struct{ blocked, restriction, want reason.Code }{
		{reason.Cooldown, reason.Paused, reason.Paused},
		{reason.Cooldown, "", reason.Cooldown},
		{reason.Cooldown, reason.EditWaits, reason.Cooldown},
		{reason.LeaseLost, reason.Paused, reason.LeaseLost},
	} {
		var f core.Facts
		f.Risk.NoEntry = c.restriction
		if got := f.Decisive(c.blocked); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
