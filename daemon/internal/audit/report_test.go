package audit_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/internal/audit"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

func TestLooserTermsAreNamed(t *testing.T) {
	const tight = "risk: {maxDrawdownBps: 900, trailingStopBps: 500, exchangeStop: true}"
	for edit, want := range map[string]string{
		"economics: {capital: '2000'}":                         "capital",
		"economics: {capital: '999', tradeQuantity: '3'}":      "",
		"economics: {tradeQuantity: '4.5'}":                    "size of a buy",
		"economics: {tradeQuantity: null, tradeShareBps: 100}": "size of a buy",
		"risk: {maxLossPerDay: '100'}":                         "daily loss limit",
		"risk: {maxLossPerDay: '29', maxTotalLoss: '150.5'}":   "total loss limit",
		"risk: {maxLossPerDay: null, maxTotalLoss: null}":      "daily loss limit, total loss limit",
		"risk: {maxDrawdownBps: 901, stopLossBps: 299}":        "drawdown limit",
		"risk: {maxDrawdownBps: 899, stopLossBps: 301}":        "stop-loss",
		"risk: {stopLossBps: null}":                            "stop-loss",
		"risk: {trailingStopBps: null}":                        "trailing stop",
		"risk: {trailingStartBps: 600}":                        "trailing stop",
		"economics: {slippageBpsLimit: 21}":                    "slippage",
		"risk: {emergencySlippageBps: 201}":                    "slippage",
		"oracle: {minQuorum: 1}":                               "quorum",
		"oracle: {toleranceBps: 5000}":                         "quorum",
		"oracle: {maxAge: 1h}":                                 "age of a price",
		"risk: {exchangeStop: false}":                          "exchange stop",
	} {
		a := agenttest.New(t, spec, tight)
		a.Start()
		a.Spec += edit + "\n"
		a.Restart()
		got, err := run(a.Records())
		if err != nil || len(got.Periods) != 2 || strings.Join(got.Periods[1].Looser, ", ") != want {
			t.Errorf("%s: expected a second period with %q, found %+v, %v", edit, want, got.Periods, err)
		}
	}
}

func TestModeIsLiveOnlyAtARealVenue(t *testing.T) {
	a := agenttest.New(t, spec)
	a.Start()
	for boot, want := range map[string]string{
		`"boot_id":"a","mode":"live","market":"kraken https://a XBTUSD"`:          "live",
		`"boot_id":"a","mode":"live","market":"binance demo https://a BTCUSD"`:    "live-demo",
		`"boot_id":"a","mode":"live","market":"binance testnet https://a BTCUSD"`: "live-testnet",
		`"boot_id":"a","mode":"paper","market":"kraken https://a XBTUSD"`:         "paper",
		`"boot_id":"a","mode":"live","market":"paper BTC/USD"`:                    "paper",
		`"boot_id":"a","mode":"live"`:                                             "paper",
		`"boot_id":"backtest","mode":"live","market":"kraken https://a XBTUSD"`:   "paper",
	} {
		got, err := run(edited(t, a.Records(), `"boot_id":"\w+","mode":"paper"`, boot))
		if err != nil || got.Periods[0].Mode != want {
			t.Errorf("%s: expected %s, found %+v, %v", boot, want, got.Periods, err)
		}
	}
}

// olderVersion returns the records of a losing trade, which claim the logic version of 0.5.0.
func olderVersion(t *testing.T) []*ledger.Record {
	return edited(t, trade(t, 10, "96").Records(), `"rules":\d+`, `"rules":23`)
}

// No replay would notice these edits, because the records claim an older version.
func TestRecordWithTwoReadingsFailsTheAudit(t *testing.T) {
	records := olderVersion(t)
	var many strings.Builder
	for i := range 257 {
		fmt.Fprintf(&many, `"m%d":0,`, i)
	}
	for _, c := range []struct{ pattern, replacement, want string }{
		{`"per_day":"30"`, `"per_day":"3","Per_Day":"30"`, `found "Per_Day"`},
		{`"per_day":"30"`, `"per_day":"3","per_day":"30"`, `found "per_day" twice`},
		{`"per_day":"30"`, `"per_day":"3","per_\u0064ay":"30"`, `found \u0064`},
		{`"loss_bps":300`, `"loss_bps":3,"loſs_bps":300`, "names of lowercase letters"},
		{`"mode":"paper"`, `"mode":"p\u0061per"`, `found \u0061`},
		{`"mode":"paper"`, `"mode":"paper","symbol":"A\/B"`, `found \/`},
		{`"act":`, `"ACT":`, `found "ACT"`},
		{`"fills":\[\{`, `"fills":[{"px":"1",`, `found "px" twice`},
		{`"fills":\[\{`, `"fills":[{` + many.String(), "at most 256 members"},
		{`"side":"sell","result"`, `"side":"buy","result"`, "side: expected the order's"},
		{`"side":"sell","result":"filled"`, `"side":"sell","result":"dust"`, "fills: expected none"},
		{`"act":\{"side":"sell"`, `"act":{"side":"Sell"`, "act.side: expected buy, sell or burn"},
		{`"position":"4"`, `"position":"0"`, "position: expected 4, found 0"},
		{`"price":"96"`, `"price":"100"`, "facts.price: expected at most the highest quote"},
		{`"fee":"0.384"`, `"fee":"-5"`, "no negative amount"},
		{`"result":"filled"`, `"result":"filled","gas":"-1"`, "gas: expected at least none"},
		{`"loss_bps":300`, `"loss_bps":-1`, "distances of at least 0"},
		{`"specs":\[`, `"specs":[{},`, "specs: expected 9, found 10"},
		{`"text":"`, `"text":" `, "specs[0].digest"},
		{`"side":"sell","qty":"4"`, `"side":"sell","qty":"-4"`, "act.qty: expected a quantity above 0"},
		{`"act":\{"side":"buy"`, `$0,"trigger":"1"`, "act.trigger: expected one only for a sell"},
		{`"position":"0"`, `"position":"5"`, "position: expected 0, found 5"},
		{`"mode":"paper"`, `$0,"symbol":"A/B; no rules"`, "symbol: expected a market"},
		{`"cash":"599.6"`, `"cash":"600"`, "books.cash"},
		{`"trade_qty":"4"`, `"trade_qty":"3"`, "at most tradeQuantity"},
		{`"exit":"StopLoss",`, ``, "because the stop is at 97"},
		{`"limit":"95.06"`, `"limit":"95"`, "at least the floor"},
	} {
		if _, err := run(edited(t, records, c.pattern, c.replacement)); err == nil ||
			!strings.Contains(err.Error(), c.want) {
			t.Errorf("%.50s: expected an error with %q, found %v", c.replacement, c.want, err)
		}
	}
}

func TestOwnersAmountsAreListed(t *testing.T) {
	records := edited(t, olderVersion(t), `"side":"sell","result":"filled"`, `$0,"resolution":{"by":"ada"}`)
	got, err := run(records)
	if err != nil || len(got.Statements) != 1 {
		t.Fatalf("expected one statement, found %+v, %v", got.Statements, err)
	}
	s := got.Statements[0]
	want := []string{string(audit.ManualResolution), "sell", "4", "96", "96"}
	if diff := cmp.Diff(want, []string{string(s.Kind), s.Side, s.Qty, s.Price, s.Before.Price}); diff != "" {
		t.Error(diff)
	}
}

func TestOrderWithoutAResultIsReported(t *testing.T) {
	records := olderVersion(t)
	outcome := slices.IndexFunc(records, func(r *ledger.Record) bool { return r.Kind == ledger.KindOutcome })
	if got, err := run(records[:outcome]); err != nil || got.OpenOrder != "buy" {
		t.Errorf("expected an open buy, found %+v, %v", got, err)
	}
}

func TestPositionIsNeverValuedAboveItsQuotes(t *testing.T) {
	a := agenttest.New(t, spec)
	a.Start()
	a.Until("a position", 10, a.Holding)
	a.Price = agenttest.At("98")
	a.Tick(1)
	for _, claimed := range []string{"120", "0"} {
		records := edited(t, a.Records(), `"fresh":\{"ok":true(,"median":"98".*?)"price":"98"`,
			`"fresh":{"ok":false$1"price":"`+claimed+`"`)
		if got, err := run(records); err != nil || got.Position.LastPrice.Price != "98" || got.Position.Unguarded {
			t.Errorf("expected a price of 98, found %+v, %v", got.Position, err)
		}
	}
}

func TestFillFarBetterThanTheQuotesIsListed(t *testing.T) {
	records := olderVersion(t)
	outcome := slices.IndexFunc(records, func(r *ledger.Record) bool { return r.Kind == ledger.KindOutcome })
	for quote, want := range map[string]int{"102": 0, "102.1": 1} {
		// The sources of the buy's tick claim this price, and the buy fills at 100.
		got, err := run(edited(t, records[:outcome+1], `"px":"100"(,"pub".*?)"px":"100"(.*?)"px":"100"(.*"act")`,
			`"px":"`+quote+`"$1"px":"`+quote+`"$2"px":"`+quote+`"$3`))
		if err != nil || len(got.Statements) != want {
			t.Errorf("at %s: expected %d statements, found %+v, %v", quote, want, got.Statements, err)
		}
	}
	for quote, want := range map[string]int{"94.2": 0, "94.1": 1} {
		// The sale fills at 96.
		records := edited(t, olderVersion(t), `"px":"96"(,"pub".*?)"px":"96"(.*?)"px":"96"(.*?)"price":"96"`,
			`"px":"`+quote+`"$1"px":"`+quote+`"$2"px":"`+quote+`"$3"price":"`+quote+`"`)
		if got, err := run(records); err != nil || len(got.Statements) != want {
			t.Errorf("at %s: expected %d statements, found %+v, %v", quote, want, got.Statements, err)
		}
	}
}

func TestFixedSizeInPlaceOfAShareIsLooser(t *testing.T) {
	a := agenttest.New(t, spec, "economics: {tradeQuantity: null, tradeShareBps: 100}")
	a.Start()
	a.Spec += "economics: {tradeQuantity: '4', tradeShareBps: null}\n"
	a.Restart()
	if got, err := run(a.Records()); err != nil || !slices.Equal(got.Periods[1].Looser, []string{"size of a buy"}) {
		t.Errorf("expected a looser size, found %+v, %v", got.Periods, err)
	}
}

// A replay does not recompute a shutdown record, even of its own version.
func TestShutdownWithTwoReadingsFailsTheAudit(t *testing.T) {
	a := agenttest.New(t, spec)
	a.Start()
	a.Stop()
	records := edited(t, a.Records(), `"kind":"shutdown"`, `$0,"Reason":"x"`)
	if _, err := run(records); err == nil || !strings.Contains(err.Error(), `found "Reason"`) {
		t.Errorf("expected an error for the name, found %v", err)
	}
}

func TestEditOfTheSourcesBeginsAPeriod(t *testing.T) {
	const sources = "oracle: {sources: [%s]}\n"
	const own = "{name: %s, http: {url: 'https://user:key@own.example:8443/key?a=%d', price: $.p}}"
	list := func(query int) string {
		return fmt.Sprintf(sources, fmt.Sprintf(own+","+own+","+own, "a", query, "b", 0, "c", 0))
	}
	a := agenttest.New(t, spec, list(0))
	a.Start()
	a.Spec += list(1)
	a.Restart()
	a.Until("a position", 10, a.Holding)
	a.Restart()
	a.Spec += list(2)
	a.Restart()
	got, err := run(a.Records())
	a.Must(err)
	var edits [][2]bool
	for _, p := range got.Periods {
		edits = append(edits, [2]bool{p.SourcesEdited, p.PositionOpen})
	}
	if diff := cmp.Diff([][2]bool{{false, false}, {true, false}, {true, true}}, edits); diff != "" {
		t.Errorf("the periods differ (-want +got):\n%s", diff)
	}
	want := audit.Source{Name: "a", Kind: "http", Host: "own.example:8443"}
	if diff := cmp.Diff(want, got.Periods[0].Sources[0]); diff != "" {
		t.Errorf("the first source differs (-want +got):\n%s", diff)
	}
}

func TestUpgradeThatNamesTheSourcesIsNoEdit(t *testing.T) {
	a := agenttest.New(t, spec)
	a.Start()
	a.Restart()
	a.Restart()
	const named = `"oracle":\{.*?\]\},`
	records := a.Records()
	upgraded := edited(t, records, named, "")
	rolledBack := slices.Concat(records[:2], edited(t, records[2:], named, ""))
	for _, records := range [][]*ledger.Record{upgraded, rolledBack} {
		if got, err := run(records); err != nil || len(got.Periods) != 1 || len(got.Periods[0].Sources) != 3 {
			t.Errorf("want one period with three sources, got %+v and %v", got.Periods, err)
		}
	}
}

func TestEachReleaseOfTheDrawdownLimitIsListed(t *testing.T) {
	a := agenttest.New(t, spec, "risk: {maxDrawdownBps: 100, maxLossPerDay: '150'}")
	a.Strategy = alwaysLong{}
	a.Spec += "strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}\n"
	a.Start()
	for _, price := range []string{"97.4", "94.8"} {
		a.Until("a position", 40, a.Holding)
		a.Price = agenttest.At(price)
		a.Until("the exit", 10, a.Flat)
		a.Tick(2)
		a.Acknowledge()
		a.Tick(2)
	}
	got, err := run(a.Records())
	if err != nil || len(got.DrawdownReleases) != 2 || got.Trades != 2 {
		t.Errorf("want two trades and two releases, got %d, %+v and %v", got.Trades, got.DrawdownReleases, err)
	}
}

// restarted returns the records of an agent that has started once for each logic version. The edits
// apply from its second start on.
func restarted(t *testing.T, first, edit string, versions ...int) []*ledger.Record {
	a := agenttest.New(t, spec, first)
	a.Start()
	a.Spec += edit + "\n"
	for range versions[1:] {
		a.Restart()
	}
	records := a.Records()
	for _, rec := range records {
		if rec.Kind == ledger.KindBoot {
			*rec = *edited(t, []*ledger.Record{rec}, `"rules":\d+`, fmt.Sprint(`"rules":`, versions[0]))[0]
			versions = versions[1:]
		}
	}
	return records
}

func TestOnlyARollbackIsAUsualDowngrade(t *testing.T) {
	for _, c := range []struct {
		versions []int
		unusual  int
	}{
		{[]int{26, 25, 26, 25}, 0},
		{[]int{23, 26, 23}, 0},
		{[]int{26, 24}, 1},
		{[]int{24, 26, 19}, 1},
		{[]int{22, 26, 22}, 1},
		{[]int{19, 17}, 1},
	} {
		got, err := run(restarted(t, "", "", c.versions...))
		if err != nil || len(got.Downgrades) == 0 || len(got.UnusualDowngrades) != c.unusual {
			t.Errorf("%v: want %d unusual downgrades, got %v of %v, and %v",
				c.versions, c.unusual, got.UnusualDowngrades, got.Downgrades, err)
		}
	}
}

func TestDefaultThatAReleaseChangesIsNotLooser(t *testing.T) {
	slippage := func(bps int) string { return fmt.Sprintf("economics: {slippageBpsLimit: %d}", bps) }
	const stop, noStop = "risk: {exchangeStop: true}", "risk: {exchangeStop: false}"
	for _, c := range []struct {
		before, after string
		from, to      int
		want          string
	}{
		{slippage(10), slippage(50), 25, 26, ""},
		{slippage(10), slippage(51), 25, 26, "slippage"},
		{slippage(20), slippage(50), 25, 26, "slippage"},
		{slippage(10), slippage(50), 26, 26, "slippage"},
		{slippage(10), slippage(50), 24, 25, "slippage"},
		{stop, noStop, 26, 25, ""},
		{stop, noStop, 25, 26, "exchange stop"},
	} {
		got, err := run(restarted(t, c.before, c.after, c.from, c.to))
		if err != nil || len(got.Periods) != 2 || strings.Join(got.Periods[1].Looser, ", ") != c.want {
			t.Errorf("%+v: got %+v and %v", c, got.Periods, err)
		}
	}
}
