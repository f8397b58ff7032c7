package report

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

func TestReportTellsAChangeFromACancelAndASale(t *testing.T) {
	sale := core.Action{Side: core.Sell}
	for _, c := range []struct {
		status core.StopStatus
		state  v1alpha1.ExchangeStopState
		price  string
	}{
		{core.StopStatus{State: core.StopPendingCancel}, v1alpha1.ExchangeStopPendingCancel, "97"},
		{core.StopStatus{State: core.StopPendingCancel, Next: sale}, v1alpha1.ExchangeStopWorking, "97"},
		{core.StopStatus{State: core.StopWorking, SellingMS: 1}, v1alpha1.ExchangeStopSelling, "95"},
		{core.StopStatus{State: core.StopPendingCancel, SellingMS: 1, Next: sale}, v1alpha1.ExchangeStopSelling, "95"},
	} {
		stop := &core.Intent{ID: "a", Qty: fixed.One, Trigger: 97 * fixed.One, Limit: 95 * fixed.One, Stop: c.status}
		want := &v1alpha1.ExchangeStopReport{State: c.state, Trigger: c.price, Quantity: "1", OrderID: "a"}
		if diff := cmp.Diff(want, ExchangeStop(&core.Params{}, &core.State{Open: stop})); diff != "" {
			t.Errorf("%+v: %s", c.status, diff)
		}
	}
}
