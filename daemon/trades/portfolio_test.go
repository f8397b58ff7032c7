package trades_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/trades"
)

func TestPortfolioIsMergedByTimeAndItsTotalIsKnownOnlyIfAllAre(t *testing.T) {
	btc := &trades.List{Base: "BTC", Quote: "USD", RealizedPnL: val("30"), Fees: val("1"), Rows: []trades.Trade{
		{Status: trades.Closed, ExitMS: 2, Cost: val("100")}, {Status: trades.Open, EntryMS: 3},
	}}
	eth := &trades.List{Base: "ETH", Quote: "USD", RealizedPnL: val("-10"), Fees: val("2"), Rows: []trades.Trade{
		{Status: trades.Closed, ExitMS: 1}, {Status: trades.Closed, ExitMS: 4},
	}}
	both := trades.Merge([]*trades.List{btc, eth})
	for want, portfolio := range map[string]*trades.Portfolio{
		`ETH/USD +closed.*\nBTC/USD +closed.*\nETH/USD +closed.*\nBTC/USD +open`: both,

		`total +realized PnL 20.00 USD; fees paid 3.00 USD`: both,

		`sol +unknown\ntotal .* 20.00 USD.*\(without sol\)`: trades.Merge([]*trades.List{btc, eth}, "sol"),

		`sol +unknown\ntotal +unknown`: trades.Merge(nil, "sol"),

		`total in EUR .* EUR\ntotal in USD .* USD`: trades.Merge([]*trades.List{btc, {Quote: "EUR"}}),
		`total without a market .*\ntotal in USD `: trades.Merge([]*trades.List{btc, {Name: "first"}}),
	} {
		var out strings.Builder
		if err := portfolio.Print(&out); err != nil || !regexp.MustCompile(want).MatchString(out.String()) {
			t.Errorf("want %s, got %v and\n%s", want, err, &out)
		}
	}
}

func TestStrategysReasonIsNoFormulaAndStaysInItsCell(t *testing.T) {
	const attack = "=1\x1b[2J\n\t\""
	list := &trades.List{Rows: []trades.Trade{{EntryTick: 7, Reason: "strategy", EntryWhy: attack, ExitWhy: attack}}}
	row := parse(t, list).rows[0]
	for _, got := range []string{row["entry_why"], row["exit_why"]} {
		if !strings.HasPrefix(got, "'=1") || strings.ContainsAny(got, "\x1b\n\t") {
			t.Errorf("want escaped text in the CSV, got %q", got)
		}
	}
	const want = `strategy "=1\x1b[2J\n\t\""|signal at tick 7 "=1\x1b[2J\n\t\""`
	if got := strings.Join(list.Table()[1], "|"); !strings.HasSuffix(got, want) {
		t.Errorf("want a row that ends with %s, got %s", want, got)
	}
}

func TestPortfolioKeepsPaperApartFromLive(t *testing.T) {
	rows := []trades.Trade{{Status: trades.Closed, Cost: val("100")}}
	var out strings.Builder
	err := trades.Merge([]*trades.List{
		{Base: "BTC", Quote: "USD", Mode: "live", RealizedPnL: val("30"), Rows: rows},
		{Base: "ETH", Quote: "USD", Mode: "paper", RealizedPnL: val("-10"), Rows: rows},
	}).Print(&out)
	for _, want := range []string{
		`market +mode .*\nBTC/USD +Live +closed.*\nETH/USD +Paper +closed`,
		`total Live .*30\.00.*\ntotal Paper .*-10\.00`,
	} {
		if err != nil || !regexp.MustCompile(want).MatchString(out.String()) {
			t.Errorf("want %s, got %v:\n%s", want, err, &out)
		}
	}
}
