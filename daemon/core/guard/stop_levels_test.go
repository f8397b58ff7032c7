package guard_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

func TestStops(t *testing.T) {
	all := guard.StopLimits{LossBps: 300, TrailingBps: 500, ProfitBps: 1000}
	for name, c := range map[string]struct {
		limits             guard.StopLimits
		entry, high, price string
		want               reason.Code
	}{
		"no stops":                              {guard.StopLimits{}, "100", "100", "1", ""},
		"above the stop-loss":                   {all, "100", "100", "97.01", ""},
		"at the stop-loss":                      {all, "100", "100", "97", reason.StopLoss},
		"the trailing stop follows the highest": {all, "100", "108", "102.6", reason.TrailingStop},
		"above the trailing stop":               {all, "100", "108", "102.61", ""},
		"a trailing stop begins at the entry price": {guard.StopLimits{TrailingBps: 500}, "100", "0", "95",
			reason.TrailingStop},
		"below the take-profit": {all, "100", "109.99", "109.99", ""},
		"at the take-profit":    {all, "100", "110", "110", reason.TakeProfit},
		"no price yet":          {all, "100", "100", "0", ""},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := guard.Stop(c.limits, fixed.MustParse(c.entry), fixed.MustParse(c.high),
				fixed.MustParse(c.price))
			if err != nil || got != c.want {
				t.Fatalf("expected %q, found %q, %v", c.want, got, err)
			}
		})
	}
}
