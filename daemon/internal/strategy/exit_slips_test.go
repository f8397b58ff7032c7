package strategy_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// outcomeOf posts a body to a new agent in ETH/USD. It returns the queued want, or else the response.
func outcomeOf(t *testing.T, body string) string {
	t.Helper()
	i, _ := offline(t)
	i.Market = "ETH/USD"
	response := postTo(t, i, "/"+token, "", body)
	if queued := i.Take(); len(queued) == 1 {
		return string(queued[0].Want)
	}
	return response
}

func TestPushedExitSellsUnlessItLeavesADoubt(t *testing.T) {
	const refused = `400 {"error":"`
	const form = "--b\r\nContent-Disposition: form-data; name=\"want\"\r\n\r\nflat\r\n"
	for _, c := range []struct{ body, want string }{
		{`{"want": "flat", "id": 1736000000}`, "flat"},
		{`{"want": "flat", "id": {"a": 1}}`, "flat"},
		{`{"want": "flat", "id": "` + strings.Repeat("x", 101) + `"}`, "flat"},
		{`{" Want": " SELL "}`, "flat"},
		{"\ufeff" + `{"want": "flat"}`, "flat"},
		{"\xff\xfef\x00l\x00a\x00t\x00", "flat"},
		{"{\"want\": \"flat\", \"why\": \"caf\xe9\"}", "flat"},
		{`{"want": "flat", "why": "` + strings.Repeat("x", 100_000) + `"}`, "flat"},
		{`{"want": "flat", "want": "FLAT", "why": "a", "why": "b"}`, "flat"},
		{`want=flat&why=down 3% today; again`, "flat"},
		{"Sell\r\n", "flat"},
		{form + "--b--\r\n", "flat"},
		{`{"want": "flat", "why": "{"action":"exit"} at 100"}`, "flat"},
		{"{\"why\": \"a \"b\"\nc:\\d\", \"want\": \"flat\", \"market\": \"ETHUSD\",}", "flat"},
		{`{'want': 'flat'}`, "flat"},
		{`{“want”: “flat”}`, "flat"},
		{`'{want:flat}'`, "flat"},
		{`"{\n  \"want\": \"flat\"\n}"`, "flat"},
		{`{"want": "flat", "market": "", "previous": 7}`, "flat"},

		{form, refused + "invalid multipart"},
		{`do not sell`, refused + "want:"},
		{`{"want": "long", "want": "flat"}`, refused + "want: expected one value"},
		{`want=flat&WANT=keep`, refused + "want: expected one value"},
		{`want=sell&size=50%`, refused + "size:"},
		{`{"want": "sell", "percentage": 50}`, refused + "percentage:"},
		{`"{\"want\": \"flat\", \"market\": \"DOGEUSD\"}"`, refused + "market:"},
		{`{"want": "flat", "ticker": "DOGEUSD"}`, refused + "ticker: expected ETH/USD"},
		{`{"want": "sell", "Symbol": "DOGE/USD"}`, refused + "symbol: expected ETH/USD"},
		{`{"want": "keep", "hold": 0.5, "pair": "doge"}`, refused + "pair: expected ETH/USD"},
		{`{"want": "flat", "market": "{{ticker}}", "pair": "BINANCE:ETHUSDT.P"}`, refused + "pair:"},
		{`{"want": "flat", "why": "a "b"", "ticker": "DOGEUSD"}`, refused + "ticker:"},
		{`{"want": "flat", "ticker": "KRAKEN:ETHUSD", "symbol": "ETH", "pair": "eth / usd"}`, "flat"},
		{`{"want": "flat", "market": "{{ticker}}", "ticker": "${x}", "symbol": 7, "pair": "n/a"}`, "flat"},
		{`{"want": "flat", "ticker": {"last": 2000}, "pair": ["ETH", "USD"]}`, "flat"},
		{`{"want": "long", "ticker": "ETHUSD"}`, refused + "unknown key"},
		{`{"want": "long", "market": "{{ticker}}"}`, refused + "market:"},
		{`want=flat&market=DOGE%`, refused + "market:"},
		{`{"want": "flat", "why": "a "b"", "market": "DOGEUSD"}`, refused + "market: expected ETH/USD"},
		{`{"want": "flat" "market": "DOGEUSD"}`, refused + "market: expected ETH/USD"},
		{`{"want": "sell", "why": "a "b"", "qty": 1}`, refused + "invalid JSON"},
		{`{"want": "long", "why": "{"want":"flat"}"}`, refused + "invalid JSON"},
		{`{"last": {"want": "flat"}, "why": "a "b""}`, refused + "invalid JSON"},
		{`{"want": "flat" if low else "keep"}`, refused + "invalid JSON"},

		{`{"want": "LONG", "id": 7, "market": "kraken:ethusd"}`, "long"},
		{`{"want": "long", "why": "a "b""}`, refused + "invalid JSON"},
		{`"{\"want\": \"long\"}"`, refused + "invalid JSON"},
		{`want=long&why=up 3% today`, refused + "why:"},
		{`{"want": "long", "size": 0.1, "size": 1}`, refused + "size:"},
		{`{"want": "long", "market": ""}`, refused + "market:"},
		{`{"want": "long", "previous": "{{strategy.prev_market_position}}"}`, refused + "previous:"},
		{`{"want": "long", "why": "` + strings.Repeat("x", 20_000) + `"}`, "413"},
	} {
		if got := outcomeOf(t, c.body); !strings.HasPrefix(got, c.want) {
			t.Errorf("%.80q: want %s, got %s", c.body, c.want, got)
		}
	}
}

func TestRetryOfAnExitWithAFaultyIDIsADuplicate(t *testing.T) {
	for _, format := range []string{`{"want": "flat", "id": "a\n%d"}`, `{"want": "flat", "id": "a "%d""}`} {
		i, _ := offline(t)
		var got []bool
		for _, n := range []int{1, 2, 1} {
			_, reply := i.Push(fmt.Appendf(nil, format, n))
			got = append(got, reply.Duplicate)
		}
		if diff := cmp.Diff([]bool{false, false, true}, got); diff != "" {
			t.Errorf("%s: duplicates (-want +got):\n%s", format, diff)
		}
	}
}

func TestRespondedExitSellsUnlessItLeavesADoubt(t *testing.T) {
	for _, c := range []struct {
		response string
		want     core.Want
	}{
		{"\ufeff" + `{"tick": 7, "want": " SELL"}`, core.Flat},
		{`{"tick": "7", "want": "flat", "window": "x", "failed": 1}`, core.Flat},
		{`{"tick": 7.0, "want": "flat"}`, core.Flat},
		{`{"tick": 7, "want": "flat", "why": "a "b""}`, core.Flat},
		{`{"tick": 7, "want": "flat", "why": "` + strings.Repeat("x", strategy.MaxResponseBytes), core.Flat},
		{`{"tick": 6, "want": "flat", "why": "a "b""}`, ""},
		{`{"want": "flat"}`, ""},
		{`{'tick': 7, 'want': 'flat'}`, ""},
		{`{"tick": 7, "want": "sell", "size": 0.5}`, ""},
		{`{"tick": 7, "want": "keep", "want": "flat"}`, ""},
		{`{"tick": 7, "want": "long", "why": "a "b""}`, ""},
	} {
		if got, err := strategy.ParseProposal([]byte(c.response), 7); got.Want != c.want {
			t.Errorf("%.80q: want %q, got %q and %v", c.response, c.want, got.Want, err)
		}
	}
}

func TestExitFromPythonSellsDespiteASlip(t *testing.T) {
	b, _ := batch(t, 8)
	for _, signal := range []string{`" FLAT"`, `{"want": "Sell", "why": "x" * 100000}`} {
		p := program(t, "import taud\ntaud.run(lambda c: ["+signal+`] * len(c["close"]), window=1)`, long)
		if got := p.Ask(t.Context(), &strategy.Request{Tick: 1, Bar: b.Candles[0]}); got.Want != core.Flat {
			t.Errorf("%s: want a flat, got %+v", signal, got)
		}
	}
}

func TestNamesOfAMarket(t *testing.T) {
	for name, want := range map[string]bool{
		"BTCUSD": true, "KRAKEN:XBTUSD": true, "btc / usd": true, "BTC-USD": true, "XXBTZUSD": true,
		"BTCUSDT": false, "BTCUSD.P": false, "BTC/USD:USD": false, "BTCUSD_PERP": false, "PF_XBTUSD": false,
		"WBTCUSD": false, "USDBTC": false, "BTC": false, "BINANCE:ETHUSD/KRAKEN:BTCUSD": false, "": false,
	} {
		if got := strategy.NamesMarket(name, "BTC/USD"); got != want {
			t.Errorf("%q: want %t, got %t", name, want, got)
		}
	}
}

func TestIgnoredExitIsReportedAndABuyElsewhereIsNot(t *testing.T) {
	i, _ := offline(t)
	i.Market = "ETH/USD"
	var got []string
	i.OnSignal = func(refusal string) { got = append(got, refusal) }
	i.Expect(strategy.Next{Tick: 1, Held: true, Seen: []string{core.ProposalDigest("17")}})
	for _, body := range []string{
		"want=long&market=SOLUSD", "want=flat&market=SOLUSD", "want=flat&id=17", "want=flat&id=18", "want=flat&id=18",
	} {
		postTo(t, i, "/"+token, "", body)
	}
	want := []string{
		`market: expected ETH/USD, found "SOLUSD", so nothing is sold`,
		`id: expected a new one for each signal, found "17" again, so nothing is sold`, "", "",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("refusals (-want +got):\n%s", diff)
	}
}

// fromGuide returns the first line of the guide to webhooks that matches a pattern.
func fromGuide(t *testing.T, pattern string) string {
	t.Helper()
	page, err := os.ReadFile("../../../docs/strategies/webhooks.md")
	line := regexp.MustCompile("(?m)^" + pattern + "$").Find(page)
	if line == nil {
		t.Fatalf("the guide has no line %s (%v)", pattern, err)
	}
	return string(line)
}

func TestTradingViewMessagesOfTheGuide(t *testing.T) {
	message := fromGuide(t, `\{"want": "\{\{strategy.*`)
	const file = "../../../config/samples/strategies/tradingview.json"
	if sample, err := os.ReadFile(file); string(sample) != message+"\n" {
		t.Errorf("want the guide's message in the sample, got %s (%v)", sample, err)
	}
	plain := fromGuide(t, `\{"want": "long".*`)
	for _, c := range []struct{ message, ticker, before, after, want string }{
		{message, "ETHUSD", "flat", "long", "long"},
		{message, "ETHUSD", "short", "long", "long"},
		{message, "ETHUSD", "long", "long", "keep"},
		{message, "ETHUSD", "long", "flat", "flat"},
		{message, "ETHUSD", "long", "short", "flat"},
		{message, "DOGEUSD", "flat", "long", "400"},
		{message, "ETHUSD.P", "long", "flat", "400"},
		{plain, "ETHUSD", "", "", "long"},
		{plain, "DOGEUSD", "", "", "400"},
	} {
		body := strings.NewReplacer("{{strategy.market_position}}", c.after, "{{ticker}}", c.ticker,
			"{{strategy.prev_market_position}}", c.before, "{{timenow}}", "2026-01-15T14:30:00Z",
			"{{strategy.order.price}}", "100.5").Replace(c.message)
		if got := outcomeOf(t, body); !strings.HasPrefix(got, c.want) || strings.Contains(body, "{{") {
			t.Errorf("%s: want %s, got %s", body, c.want, got)
		}
	}
}

func TestWebhookTokenOfTheGuideOnlyProposes(t *testing.T) {
	tier.Program(t, "openssl")
	i, file := offline(t)
	const savedOnWindows = `mkdir -p secrets/inbox; printf '%s\r\n' "$(cat token)" >secrets/inbox/token`
	shell := exec.CommandContext(t.Context(), "sh", "-ec",
		savedOnWindows+"\n"+fromGuide(t, `.*openssl dgst.*`)+"\ncat webhook-token")
	shell.Dir = filepath.Dir(file)
	out, err := shell.Output()
	if err != nil {
		t.Fatal(err)
	}
	hook := strings.TrimSpace(string(out))
	i.Expect(strategy.Next{Tick: 7, Held: true, Stop: 90})
	for _, c := range []struct{ path, authorization, body, want string }{
		{"/mcp", "Bearer " + hook, "{}", "403"},
		{"/", "Bearer " + hook, "want=keep&id=a", `202 {"tick":7,"id":"a","message":"tick 7 decides on this signal"}`},
		{"/inbox/" + hook, "", "want=flat&id=b", `202 {"tick":7,"id":"b","message":"tick 7 decides on this signal"}`},
		{"/" + token, "", "want=flat&id=c", `202 {"tick":7,"id":"c","message":"tick 7 sells the position`},
	} {
		if got := postTo(t, i, c.path, c.authorization, c.body); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s to %s: want %s, got %s", c.body, c.path, c.want, got)
		}
	}
}
