package audit_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

type alwaysLong struct{}

func (alwaysLong) WantsHistory() bool { return false }

func (alwaysLong) Ask(context.Context, *strategy.Request) core.Proposal {
	return core.Proposal{Want: core.Long}
}

// holder returns an agent that holds 4 coins, bought at 100.
func holder(t *testing.T, risk string) (*agenttest.Agent, *agenttest.OwnersMarket) {
	a := agenttest.New(t, spec, "strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}", "risk: {"+risk+"}")
	a.Strategy = alwaysLong{}
	m := a.UseOwnersMarket()
	a.Start()
	a.Until("a position", 10, a.Holding)
	return a, m
}

func expectFailure(t *testing.T, records []*ledger.Record, want string) {
	t.Helper()
	if _, err := run(records); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("expected an error with %q, found %v", want, err)
	}
}

func TestWrongExchangeStopFailsTheAudit(t *testing.T) {
	a, _ := holder(t, "exchangeStop: true")
	a.Price = agenttest.At("104")
	a.Tick(3)
	a.CheckReplay()
	for _, c := range []struct{ name, pattern, replacement, want string }{
		{"half of the position", `"side":"sell","qty":"4"`, `"side":"sell","qty":"2"`, "position of 4, found 2"},
		{"a trigger 1.9 % too low", `"trigger":"97"`, `"trigger":"95.157"`, "which is 97, found 95.157"},
		{"coins vanish as rounding", `("position":"4"),("act":\{"side":"sell")`, `$1,"rounding":"0.1",$2`,
			"rounding: expected at most the venue's precision"},
		{"a trigger too high", `"trigger":"97"`, `"trigger":"98"`, "which is 97, found 98"},
		{"the drawdown limit is ignored", `"max_drawdown_bps":\d+`, `"max_drawdown_bps":40`, "which is 99, found 97"},
		{"it does not trail", `"loss_bps":300`, `"trailing_bps":300`, "at 100.88, found one for 4 at 97"},
	} {
		t.Run(c.name, func(t *testing.T) { expectFailure(t, edited(t, a.Records(), c.pattern, c.replacement), c.want) })
	}
}

func TestMissingExchangeStopFailsTheAuditUnlessATickExcusesIt(t *testing.T) {
	a, _ := holder(t, "exchangeStop: false")
	a.Tick(2)
	records := edited(t, a.Records(), `"most_gain_bps"`, `"stop_step_bps":50,"most_gain_bps"`)
	expectFailure(t, records, "expected an exchange stop for 4 at 97, found none")
	for _, account := range []string{
		`"base":"4","stop_band_bps":200`, `"base":"4","lot":{"min_notional":"381"}`, `"base":"3"`,
	} {
		if _, err := run(edited(t, records, `"base":"4"`, account)); err != nil {
			t.Errorf("expected no error with %s, found %v", account, err)
		}
	}
}

func TestWrongManualSaleFailsTheAudit(t *testing.T) {
	a, m := holder(t, "exchangeStop: true")
	for range 2 {
		m.SellManually("1", "101")
		a.Tick(1)
	}
	a.CheckReplay()
	for _, c := range []struct{ name, pattern, replacement, want string }{
		{"its price differs", `"px":"101"`, `"px":"102"`, "fills: expected the adopted sale"},
		{"it is too large", `"qty":"1"`, `"qty":"5"`, "at most the position"},
	} {
		t.Run(c.name, func(t *testing.T) { expectFailure(t, edited(t, a.Records(), c.pattern, c.replacement), c.want) })
	}
}

func TestRemainderShrinksOnlyWithKnownBalances(t *testing.T) {
	record := func(kind ledger.Kind, line string) *ledger.Record {
		return &ledger.Record{Kind: kind, Line: []byte(line)}
	}
	records := []*ledger.Record{
		record(ledger.KindCommand, `{"opening":{"remainder":"0.5"}}`),
		record(ledger.KindTick, `{"obs":{"account":{"base":"0.2"}},"books":{"remainder":"0.2"}}`),
	}
	for _, balance := range []string{`"base":"0.20"`, `"base":"5.2"`} { // The second includes the owner's coins.
		if _, err := run(edited(t, records, `"base":"0.2"`, balance)); err != nil {
			t.Fatal(err)
		}
	}
	expectFailure(t, edited(t, records, `"base":"0.2"`, `"err":"down"`), "remainder: expected 0.5, found 0.2")
	expectFailure(t, edited(t, records, `"0.2"`, `"0.6"`), "remainder: expected 0.5, found 0.6")
}

func TestManualSaleThatIsBookedTwiceFailsTheAudit(t *testing.T) {
	// The smallest order is 0.1 coins, and all coins are sold at their cost of 100.
	sale := func(qty, held, cost, cash string) []*ledger.Record {
		fill := `{"qty":"` + qty + `","px":"100"}`
		open := `{"id":"A","side":"sell","qty":"` + qty + `","by_hand":` + fill + `}`
		return []*ledger.Record{
			{Kind: ledger.KindCommand, Line: []byte(`{"adopt":` + open + `}`)},
			{Kind: ledger.KindOutcome, Line: []byte(`{"id":"A","side":"sell","result":"filled","fills":[` + fill +
				`],"books":{"cash":"` + cash + `","position":{"qty":"` + held + `","cost":"` + cost + `"}}}`)},
		}
	}
	once := append([]*ledger.Record{
		{Kind: ledger.KindCommand, Line: []byte(`{"opening":{"position":{"qty":"4","cost":"400"}}}`)},
		{Kind: ledger.KindTick, Line: []byte(`{"obs":{"account":{"lot":{"min_notional":"10"}}},"position":"4"}`)},
	}, sale("1", "3", "300", "100")...)
	sliver := slices.Concat(once, sale("0.09", "2.91", "291", "109"))
	if _, err := run(sliver); err != nil {
		t.Errorf("expected a sliver of the same sale to pass, found %v", err)
	}
	const want = "expected each manual sale once, found A again"
	expectFailure(t, slices.Concat(once, sale("1", "2", "200", "200")), want)
	expectFailure(t, slices.Concat(sliver, sale("0.01", "2.9", "290", "110")), want)
}
