package notify

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

func TestOnlyTheTerminalIsToldOfAnOrderWithoutAFill(t *testing.T) {
	for _, c := range []struct {
		outcome core.Outcome
		want    string
	}{
		{core.Outcome{Side: core.Sell, Result: core.Rejected, Reason: "no\x1b[2J"}, "The sell was rejected (no"},
		{core.Outcome{Side: core.Burn, Result: core.Filled}, ""},
		{core.Outcome{Side: core.Buy, Result: core.Cancelled}, "The buy ended unfilled."},
		{core.Outcome{Side: core.Sell, Result: core.Rejected, Stop: true}, "The exchange stop was rejected."},
		{core.Outcome{Side: core.Sell, Result: core.Cancelled, Stop: true}, ""},
	} {
		var screen strings.Builder
		r := newRecorder(t)
		r.narrator = &narrator{log: logging.NewText(&screen, nil)}
		r.Observer().Outcome(venue.Order{Action: core.Action{Qty: 2 * fixed.One}}, &c.outcome)
		r.expect()
		got := screen.String()
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") || strings.Contains(got, "\x1b") {
			t.Errorf("%+v: want %q and no escape, got %q", c.outcome, c.want, got)
		}
	}
}
