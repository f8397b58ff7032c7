package backtest

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

func TestRowsNumberClosedTradesAndGiveEachItsReturn(t *testing.T) {
	const one = fixed.One
	s := &Summary{NetParts: NetParts{Unrealized: 20 * one}}
	s.setRows([]trades.Trade{
		{Status: trades.Closed, Qty: 2 * one, Entry: 100 * one, Net: 50 * one},
		{Status: trades.Closed, Qty: one, Entry: 80 * one, Net: -10 * one},
		{Status: trades.Open, Qty: 4 * one, Entry: 10 * one},
	})
	var got [][2]float64
	for row := range s.sales() {
		got = append(got, [2]float64{float64(row.Number), *row.Return})
	}
	if diff := cmp.Diff([][2]float64{{1, 0.25}, {2, -0.125}, {0, 0.5}}, got); diff != "" {
		t.Errorf("numbers and returns (-want +got):\n%s", diff)
	}
}
