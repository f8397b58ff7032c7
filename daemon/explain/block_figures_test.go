package explain

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

func TestBlockOfASettingNamesItsFigures(t *testing.T) {
	var p core.Params
	p.Risk.MaxTradesPerDay = 3
	p.Risk.MaxPositionQty = fixed.One
	f := &core.Facts{BuyQty: 2 * fixed.One, Price: 100 * fixed.One}
	o := &core.Observation{Account: core.Account{Bid: 97 * fixed.One}}
	for code, want := range map[reason.Code]string{
		reason.MaxTradesPerDay: "the agent has made as many buys today as risk.maxTradesPerDay allows (3), " +
			"and the next day begins at 00:00 UTC",
		reason.OrderTooLarge: "a buy of 2 would exceed risk.maxPositionQuantity, which is 1",
		reason.SpreadTooWide: "the spread between the bid of 97 and the ask of 100 alone would breach the stop " +
			"or the drawdown limit",
		reason.Cooldown: "as before",
	} {
		if got := new(Units).withFigures(code, "as before", &p, f, o); got != want {
			t.Errorf("%s: want %q, got %q", code, want, got)
		}
	}
}
