package controllers

import (
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
)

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
		correctOldStatus(td)
		if got := desired.LedgerFolder(td); got != c.want {
			t.Errorf("%s: want %s, got %s", name, c.want, got)
		}
	}
}

// Version 0.6.0 wrote the same status for recorded prices as for real ones.
func TestAgentWithRecordedPricesKeepsItsLedgerAfterTheUpgrade(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.running(func(s *v1alpha1.TauDaemonSpec) {
		s.Market = "ETH/USD"
		s.Oracle.Sources = []v1alpha1.OracleSource{{Name: "a", Replay: &v1alpha1.ReplaySource{Series: "sp500-daily"}}}
	})
	td := w.resource()
	td.Status.FirstPrices = v1alpha1.PricesReal
	td.Status.Prices = v1alpha1.PricesReal
	w.must(w.c.Status().Update(t.Context(), td))
	w.upgradeOperator(nextImage)
	w.settle()
	folder := w.set().Spec.Template.Annotations[desired.AnnotationLedger]
	s := w.resource().Status
	if folder != "paper-ETH-USD" || s.Prices != v1alpha1.PricesSimulated || s.FirstPrices != v1alpha1.PricesSimulated {
		t.Errorf("want simulated prices in paper-ETH-USD, got %s ones, at first %s, in %s",
			s.Prices, s.FirstPrices, folder)
	}
}
