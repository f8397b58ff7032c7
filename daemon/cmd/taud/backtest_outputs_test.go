package main

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"html"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

func mustPrint(t *testing.T, line string) string {
	t.Helper()
	code, stdout, stderr := runCLI(t, strings.Fields(line)...)
	if code != 0 {
		t.Fatalf("%s: exit %d, %s", line, code, stderr)
	}
	return stdout
}

func exact(t *testing.T, text string) fixed.Value {
	t.Helper()
	v, err := fixed.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// csvRows returns each line of a CSV by the names of its columns.
func csvRows(t *testing.T, text string) (rows []map[string]string) {
	t.Helper()
	lines, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range lines[1:] {
		row := map[string]string{}
		for i, name := range lines[0] {
			row[name] = line[i]
		}
		rows = append(rows, row)
	}
	return rows
}

var (
	htmlCell  = regexp.MustCompile(`(?s)<t[dh](?: [^>]*)?>(.*?)</t[dh]>`)
	htmlValue = regexp.MustCompile(`<data value="([^"]*)"`)
)

// pageRows is csvRows for the trades of a report, with exact amounts. It also returns the sum below the table,
// whose last amount is the total.
func pageRows(t *testing.T, page string) (rows []map[string]string, sum []fixed.Value) {
	t.Helper()
	_, section, _ := strings.Cut(html.UnescapeString(page), `<section id="trades">`)
	section, _, _ = strings.Cut(section, "</section>")
	head, body, _ := strings.Cut(section, "<tbody>")
	body, foot, _ := strings.Cut(body, "</tbody>")
	names := htmlCell.FindAllStringSubmatch(head, -1)
	for cells := range slices.Chunk(htmlCell.FindAllStringSubmatch(body, -1), max(len(names), 1)) {
		row := map[string]string{}
		for i, cell := range cells {
			if value := htmlValue.FindStringSubmatch(cell[1]); value != nil {
				cell = value
			}
			row[names[i][1]] = cell[1]
		}
		rows = append(rows, row)
	}
	for _, value := range htmlValue.FindAllStringSubmatch(foot, -1) {
		sum = append(sum, exact(t, value[1]))
	}
	return rows, sum
}

// drawBacktest writes hourly prices and a manifest whose strategy buys, scales out and sells at random. It returns
// the last close.
func drawBacktest(t *testing.T, seed uint64) fixed.Value {
	t.Helper()
	draw := rand.New(rand.NewPCG(seed, 0))
	prices := "ts_ms,open,high,low,close,volume"
	price := 1000 + draw.IntN(4000)
	for i := range 40 + draw.IntN(40) {
		next := price + draw.IntN(31) - 15
		prices += fmt.Sprintf("\n%d,%d,%d,%d,%d,9999",
			1704067200000+i*3600000, price, max(price, next)+5, min(price, next)-5, next)
		price = next
	}
	put(t, ".", "h.csv", prices)
	signals := []string{`"long"`, `"long"`, `"keep"`, `"flat"`, `"keep","hold":0.7`, `"keep","hold":0.25`}
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var request struct{ Tick uint64 }
		if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
			t.Error(err)
		}
		signal := signals[rand.New(rand.NewPCG(seed, request.Tick)).IntN(len(signals))]
		fmt.Fprintf(w, `{"tick":%d,"want":%s}`, request.Tick, signal)
	}))
	t.Cleanup(service.Close)
	put(t, ".", "agent.yaml", fmt.Sprintf(`
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: drawn}
spec:
  market: ETH/USD
  tick: {interval: 1h}
  oracle: {exchanges: [Kraken, Coinbase, Bitstamp]}
  economics: {capital: "10000", tradeShareBps: %d, feeBpsBuy: %d, feeBpsSell: %d, slippageBpsLimit: 100}
  venue: {paper: {slippageBps: %d}}
  risk: {stopLossBps: %d, cooldown: 0s, maxDrawdownBps: 9000}
  strategy: {http: {url: %q}}`,
		1000+draw.IntN(8000), draw.IntN(40), draw.IntN(40), 1+draw.IntN(20), 100+draw.IntN(400), service.URL))
	return fixed.Value(price) * fixed.One
}

func TestReportHasTheRowsOfTaudTrades(t *testing.T) { checkDrawnReports(t, 4) }

func TestReportHasTheRowsOfTaudTradesLong(t *testing.T) {
	tier.Long(t)
	checkDrawnReports(t, 100)
}

func checkDrawnReports(t *testing.T, seeds uint64) {
	statuses := map[string]int{}
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Chdir(t.TempDir())
			lastClose := drawBacktest(t, seed)
			s := summaryOfCommand(t, "backtest --data h.csv --ledger led --html backtest.html")
			want := csvRows(t, mustPrint(t, "trades led --csv"))
			var unrealized fixed.Value
			for _, row := range want {
				statuses[row["status"]]++
				if row["status"] == "open" {
					worth, _ := exact(t, row["left"]).Mul(lastClose, fixed.Floor) // The amounts are small.
					unrealized = worth - exact(t, row["cost"]) - exact(t, row["fees"])
				}
			}
			if s.PnL.Slippage <= 0 || s.NetParts.Unrealized != unrealized || s.NetParts.BeforePeriod != 0 {
				t.Errorf("want slippage and %s unrealized, got %+v and %+v", unrealized, s.PnL, s.NetParts)
			}
			checkPage(t, "backtest.html", want, s)
			checkPage(t, "report.html", want, summaryOfCommand(t, "report led --html report.html"))

			const period = " --since 2024-01-01T20:30:00Z"
			later := summaryOfCommand(t, "report led --html later.html"+period)
			checkPage(t, "later.html", csvRows(t, mustPrint(t, "trades led --csv"+period)), later)
			earlier := summaryOfCommand(t, "report led --until 2024-01-01T20:30:00Z")
			if got := later.NetParts.BeforePeriod; got != -earlier.NetParts.Unrealized {
				t.Errorf("want the later period to take back %s, got %s", earlier.NetParts.Unrealized, got)
			}

			got := csvRows(t, mustPrint(t, "backtest --data h.csv --csv"))
			for _, row := range slices.Concat(want, got) {
				for _, name := range []string{"note", "buy_orders", "sell_orders", "entry_time", "exit_time"} {
					delete(row, name) // A backtest has no order IDs, and the open times of its candles.
				}
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("--csv (-taud trades +taud backtest):\n%s", diff)
			}
		})
	}
	t.Log("rows by status:", statuses)
	if statuses["open"] == 0 || statuses["part"] == 0 || statuses["closed"] == 0 {
		t.Errorf("want open, part and closed rows, got %v", statuses)
	}
}

// checkPage compares a report's rows with those of taud trades --csv, and adds them up.
func checkPage(t *testing.T, file string, want []map[string]string, s *backtest.Summary) {
	t.Helper()
	got, sum := pageRows(t, readText(t, file))
	if len(got) != len(want) {
		t.Fatalf("%s: want %d rows, got %d", file, len(want), len(got))
	}
	total := s.NetParts.BeforePeriod
	for i, row := range got {
		net := exact(t, want[i]["pnl"])
		if row["status"] == "open" {
			net += s.NetParts.Unrealized
		}
		diff := cmp.Diff([]string{want[i]["status"], net.String(), want[i]["fees"]},
			[]string{row["status"], row["net"], row["fees"]})
		if diff != "" {
			t.Errorf("%s, row %d (-taud trades +page):\n%s", file, i, diff)
		}
		for shown, column := range map[string]string{
			"quantity": "bought", "bought at": "entry_price", "sold at": "exit_price",
		} {
			off := exact(t, "0"+strings.ReplaceAll(row[shown], ",", "")) - exact(t, "0"+want[i][column])
			if max(off, -off) > fixed.One/200 {
				t.Errorf("%s, row %d: want %s %s, got %s", file, i, shown, want[i][column], row[shown])
			}
		}
		total += exact(t, row["net"])
	}
	var terms fixed.Value
	for _, v := range sum[:len(sum)-1] {
		terms += v
	}
	if net := s.PnL.Net; total != net || terms != net || sum[len(sum)-1] != net {
		t.Errorf("%s: want a net result of %s, got rows of %s and the sum %v", file, net, total, sum)
	}
}

func TestSearchHasTheWarningsOfItsSettings(t *testing.T) {
	enterTestedPortfolio(t)
	t.Setenv("TAUD_SPEC_DIR", "specs")
	const line = bothMarkets + "--set strategy.signal.bandBps=0,20 --set risk.stopLossBps=5 --html r.html"
	for _, out := range []string{mustPrint(t, line), mustPrint(t, line+" --json"), readText(t, "r.html")} {
		if !strings.Contains(out, "TAUD_SPEC_DIR") || !strings.Contains(out, "risk.stopLossBps") {
			t.Errorf("want warnings of the variable and of the tiny stop-loss, got %.2000s", out)
		}
	}
}

func TestEveryOutputHasTheWarningsAndWhatWasTestedLong(t *testing.T) {
	tier.Long(t)
	enterTestedPortfolio(t)
	t.Setenv("TAUD_SPEC_DIR", "specs")
	put(t, ".", "s.py", "import taud\ndef wants(c):\n"+
		"    return ['long' if i > 9 and i % 8 < 4 else 'flat' for i in range(len(c['close']))]\n"+
		"taud.run(wants, window=6)")
	strategy := fmt.Sprintf(` --set strategy={"program":{"command":[%q,"s.py"],"env":[{"name":"FAST","value":"12"},`+
		`{"name":"API_KEY","value":"swordfish"},{"name":"FEED","value":"sk-9f3cswordfish"}]}}`,
		tier.Program(t, "python3"))
	for _, line := range []string{"backtest --agent eth --data eth.csv", bothMarkets} {
		line += strategy
		_, _, stderr := runCLI(t, strings.Fields(line)...)
		warnings := regexp.MustCompile(`(?m)^warning: (?:btc: |eth: )?(.*)`).FindAllStringSubmatch(stderr, -1)
		if !strings.Contains(stderr, "probed") || !strings.Contains(stderr, "TAUD_SPEC_DIR") {
			t.Fatalf("want warnings of the probes and of the variable, got %s", stderr)
		}
		s := summaryOfCommand(t, line+" --html r.html")
		var notes string
		for _, row := range csvRows(t, mustPrint(t, line+" --csv")) {
			notes += row["note"]
		}
		for name, out := range map[string]string{
			"terminal": mustPrint(t, line),
			"JSON":     fmt.Sprint(s.Warnings, s.Settings),
			"CSV":      notes,
			"HTML":     html.UnescapeString(readText(t, "r.html")),
		} {
			for _, warning := range warnings {
				if !strings.Contains(out, warning[1]) {
					t.Errorf("%s: the %s lacks %q", line, name, warning[1])
				}
			}
			if strings.Contains(out, "swordfish") {
				t.Errorf("%s: the %s has a secret", line, name)
			}
			describes := strings.Contains(out, "ETH/USD on eth.csv") && strings.Contains(out, "FAST=12")
			if !describes && (name == "terminal" || name == "HTML") {
				t.Errorf("%s: the %s lacks the market, the file or the variable", line, name)
			}
		}
	}
}
