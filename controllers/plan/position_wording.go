package plan

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// currencies returns the currencies of a Live agent's position. They are empty in mode Paper, where
// spec.market may have changed since the last report.
func currencies(td *v1alpha1.TauDaemon) (base, quote string) {
	if td.Status.Mode == v1alpha1.ModeLive {
		base, quote, _ = strings.Cut(string(td.Spec.Market), "/")
	}
	return base, quote
}

// Coins returns a quantity that the agent has reported with its unit, such as "2 ETH".
func Coins(td *v1alpha1.TauDaemon, quantity string) string {
	base, _ := currencies(td)
	return quantity + " " + cmp.Or(base, "coins")
}

// Price returns a price that the agent has reported with its currency, such as "97 USD".
func Price(td *v1alpha1.TauDaemon, price string) string {
	_, quote := currencies(td)
	return strings.TrimSpace(price + " " + quote)
}

// DescribeStop returns a clause about the agent's stop order, which must be open.
func DescribeStop(td *v1alpha1.TauDaemon, stop *v1alpha1.ExchangeStopReport) string {
	state := "has"
	switch stop.State {
	case v1alpha1.ExchangeStopSelling:
		return fmt.Sprintf("the exchange has an order to sell %s at %s or more, which has not filled yet",
			Coins(td, stop.Quantity), Price(td, stop.Trigger))
	case v1alpha1.ExchangeStopPendingNew:
		state = "has yet to confirm"
	case v1alpha1.ExchangeStopPendingCancel:
		state = "has yet to confirm that it has cancelled"
	case v1alpha1.ExchangeStopUnconfirmed:
		state = "does not confirm that it still has"
	}
	return fmt.Sprintf("the exchange %s a stop-loss order to sell %s if the price falls to %s",
		state, Coins(td, stop.Quantity), Price(td, stop.Trigger))
}
