package explain

import (
	"cmp"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

// withFigures returns the message of a block that depends on a setting, with that setting and the figures
// that breach it. For any other block it returns the given message.
func (u Units) withFigures(
	code reason.Code, message string, p *core.Params, f *core.Facts, o *core.Observation,
) string {
	switch {
	case code == reason.MaxTradesPerDay:
		return fmt.Sprintf("the agent has made as many buys today as risk.maxTradesPerDay allows (%d), "+
			"and the next day begins at 00:00 UTC", p.Risk.MaxTradesPerDay)
	case code == reason.OrderTooLarge && f.BuyQty > p.Risk.MaxPositionQty:
		return "a buy of " + u.quantity(f.BuyQty) + " would exceed risk.maxPositionQuantity, which is " +
			u.quantity(p.Risk.MaxPositionQty)
	case code == reason.SpreadTooWide:
		return "the spread between the bid of " + u.price(min(cmp.Or(o.Account.Bid, f.Price), f.Price)) +
			" and the ask of " + u.price(f.Ask()) + " alone would breach the stop or the drawdown limit"
	}
	return message
}
