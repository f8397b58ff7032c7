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
