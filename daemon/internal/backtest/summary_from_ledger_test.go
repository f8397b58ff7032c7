package backtest_test

import (
	"bytes"
	"reflect"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

func TestReportOfABacktestsLedgerHasItsTradesAndItsPnL(t *testing.T) {
	dir := t.TempDir()
	want := run(t, handConfig(t, "oracle: {maxAge: 1s}"), readFile(t, "testdata/trades.csv"), dir)
	got, err := backtest.FromLedger(t.Context(), dir, 0)
	if err != nil {
		t.Fatal(err)
	}
	if got.PnL != want.PnL || got.EquityEnd != want.EquityEnd || got.Ticks != want.Ticks ||
		len(got.Trades) != len(want.Trades) {
		t.Fatalf("want %+v\ngot  %+v", want, got)
	}
	for i, trade := range got.Trades {
		trade.BuyOrders = ""
		trade.SellOrders = ""
		trade.Return = want.Trades[i].Return
		if !reflect.DeepEqual(trade, want.Trades[i]) {
			t.Errorf("want %+v\ngot  %+v", want.Trades[i], trade)
		}
	}
	var text, page bytes.Buffer
	if err := got.Print(&text); err != nil || !strings.HasPrefix(text.String(), got.Agent) ||
		!strings.Contains(got.Agent, ", backtest") {
		t.Errorf("want the name and the mode backtest first, got %v and\n%s", err, &text)
	}
	if err := backtest.Report(&page, got.Agent, got); err != nil {
		t.Error(err)
	}
}

func TestChangeOfCapitalIsNoReturn(t *testing.T) {
	a := agenttest.New(t)
	a.Start()
	a.Tick(6)
	a.Spec += `economics: {capital: "5000"}` + "\n"
	a.Restart()
	a.Tick(1)
	s, err := backtest.FromLedger(t.Context(), a.Dir, 0)
	a.Must(err)
	if s.PnL.Net != val("-0.2") || !strings.Contains(strings.Join(s.Notes, "\n"), "from 1,000 to 5,000") {
		t.Errorf("want a net PnL of -0.2 and a note on the capital, got %s and %q", s.PnL.Net, s.Notes)
	}
}

func TestPortfolioOfLedgersIncludesTheFeeOfTheLastTicksOrder(t *testing.T) {
	a := agenttest.New(t)
	a.Start()
	for i := 0; i < 10 && a.State().Position.Qty == 0; i++ {
		a.Tick(1)
	}
	s, err := backtest.FromLedger(t.Context(), a.Dir, 0)
	a.Must(err)
	both := portfolioOf(t, backtest.Market{Name: "a", Summary: s}, backtest.Market{Name: "b", Summary: s})
	if got := both.Curve[len(both.Curve)-1].Equity; got != val("1999.8") {
		t.Errorf("want a curve that ends at 1999.8, got %s", got)
	}
}

func TestLedgerValuesAnOpenPositionAtTheCurrentPrice(t *testing.T) {
	a := agenttest.New(t)
	a.Start()
	a.Until("a position", 10, a.Holding)
	s, err := backtest.FromLedger(t.Context(), a.Dir, val("95"))
	a.Must(err)
	if last := s.Curve[len(s.Curve)-1].Equity; s.PnL.Net != val("-5.1") || last != val("994.9") {
		t.Errorf("want a net PnL of -5.1 and an equity of 994.9, got %s and %s", s.PnL.Net, last)
	}
}
