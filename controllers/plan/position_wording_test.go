package plan_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

func TestDescribeStopCallsOnlyAWorkingStopCertain(t *testing.T) {
	td := &v1alpha1.TauDaemon{}
	td.Spec.Market = "ETH/USD"
	td.Status.Mode = v1alpha1.ModeLive
	const order = " a stop-loss order to sell 2 ETH if the price falls to 97 USD"
	for state, want := range map[v1alpha1.ExchangeStopState]string{
		"Working":       "the exchange has" + order,
		"PendingNew":    "the exchange has yet to confirm" + order,
		"PendingCancel": "the exchange has yet to confirm that it has cancelled" + order,
		"Unconfirmed":   "the exchange does not confirm that it still has" + order,
	} {
		stop := &v1alpha1.ExchangeStopReport{State: state, Quantity: "2", Trigger: "97"}
		if got := plan.DescribeStop(td, stop); got != want {
			t.Errorf("%s: want %q, got %q", state, want, got)
		}
	}
}
