package desired_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
)

func TestFirstKindOfPricesKeepsThePlainFolder(t *testing.T) {
	exchanges := v1alpha1.OracleSpec{Exchanges: []v1alpha1.Exchange{"Kraken"}}
	for _, c := range []struct {
		mode          v1alpha1.Mode
		oracle        v1alpha1.OracleSpec
		first, prices v1alpha1.PriceKind
		folder        string
	}{
		{v1alpha1.ModePaper, exchanges, "", "", "paper-ETH-USD"},
		{v1alpha1.ModePaper, exchanges, "real", "real", "paper-ETH-USD"},
		{v1alpha1.ModePaper, exchanges, "simulated", "real", "paper-real-ETH-USD"},
		{v1alpha1.ModePaper, v1alpha1.OracleSpec{}, "simulated", "simulated", "paper-ETH-USD"},
		{v1alpha1.ModePaper, v1alpha1.OracleSpec{}, "real", "simulated", "paper-simulated-ETH-USD"},
		{v1alpha1.ModeLive, exchanges, "simulated", "", "live-ETH-USD"},
	} {
		folder := desired.LedgerFolder(&v1alpha1.TauDaemon{
			Spec:   v1alpha1.TauDaemonSpec{Mode: c.mode, Market: "ETH/USD", Oracle: c.oracle},
			Status: v1alpha1.TauDaemonStatus{FirstPrices: c.first},
		})
		if prices := desired.PricesIn(folder, c.first); folder != c.folder || prices != c.prices {
			t.Errorf("want %s with the prices %q, got %s with %q", c.folder, c.prices, folder, prices)
		}
	}
}

func TestRecordedPricesThatWereCalledRealKeepTheirFolder(t *testing.T) {
	const plain, other = "paper-ETH-USD", "paper-simulated-ETH-USD"
	for name, c := range map[string]struct {
		change func(*v1alpha1.TauDaemon)
		want   string
	}{
		"as 0.6.0 has left it": {func(*v1alpha1.TauDaemon) {}, plain},
		"just edited":          {func(td *v1alpha1.TauDaemon) { td.Generation++ }, other},
		"the edit waits":       {func(td *v1alpha1.TauDaemon) { td.Status.State = v1alpha1.StatePending }, other},
		"the edit is applied":  {func(td *v1alpha1.TauDaemon) { td.Status.Prices = "simulated" }, other},
		"the daemon objects":   {func(td *v1alpha1.TauDaemon) { td.Status.State = v1alpha1.StateHalted }, other},
	} {
		td := &v1alpha1.TauDaemon{
			Spec:   v1alpha1.TauDaemonSpec{Mode: v1alpha1.ModePaper, Market: "ETH/USD"},
			Status: v1alpha1.TauDaemonStatus{FirstPrices: "real", Prices: "real", State: v1alpha1.StateRunning},
		}
		td.Spec.Oracle.Sources = []v1alpha1.OracleSource{{Name: "a", Replay: &v1alpha1.ReplaySource{}}}
		c.change(td)
		if got := desired.LedgerFolder(td); got != c.want {
			t.Errorf("%s: want %s, got %s", name, c.want, got)
		}
	}
}
