package dashboard

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

func TestSaleByAChangeReadsAsTheAgentsOwn(t *testing.T) {
	const (
		ordered = "The strategy was not queried. Ordered a sell of 1 ETH at 105.894 USD or more, because the " +
			"take-profit was reached."
		filled = "The sell was filled. Sold 1 ETH at 106 USD."
	)
	moved := []string{"Moving the exchange stop for 1 ETH to 100.88 USD.", "The exchange stop was moved to 100.88 USD."}
	for name, c := range map[string]struct {
		rests bool
		want  []string
	}{
		"it fills at once": {false, slices.Concat(moved, []string{ordered, filled})},
		"it rests first":   {true, slices.Concat(moved, []string{ordered, "The sell is pending.", filled})},
	} {
		t.Run(name, func(t *testing.T) {
			a, m := agenttest.NewWithMovedStop(t)
			m.SaleRests = c.rests
			a.Price = agenttest.At("106")
			a.Tick(1)
			if r := a.Report(v1alpha1.PhaseRunning); c.rests {
				stop := r.ExchangeStop
				if stop.State != v1alpha1.ExchangeStopSelling || stop.Trigger != "105.894" || !r.OpenIntent {
					t.Errorf("want an open sell at 105.894, got %+v", stop)
				}
				m.SaleRests = false
				a.Idle(2 * time.Second)
			}
			p := startedPage(t, a, 1000)
			var texts []string
			for _, row := range slices.Backward(p.activities[:len(c.want)]) {
				texts = append(texts, row.Text)
			}
			if diff := cmp.Diff(c.want, texts); diff != "" {
				t.Error(diff)
			}
			chart, err := json.Marshal(wholeRunOf(t, p))
			if text := string(chart); err != nil || strings.Count(text, `"take-profit"`) != 2 {
				t.Errorf("want a take-profit in the chart and the trades, got %s, %v", text, err)
			}
		})
	}
}
