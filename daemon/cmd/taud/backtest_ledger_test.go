package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle/exchange"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// enterAgent enters a folder with the manifest of an agent, whose ledger goes where taud run would put it.
func enterAgent(t *testing.T, spec ...string) *agenttest.Agent {
	t.Helper()
	a := agenttest.New(t, append(spec, "market: ETH/USD")...)
	a.Machine.Dir = t.TempDir()
	t.Chdir(a.Machine.Dir)
	put(t, ".", "agent.yaml", configtest.Manifest(a.Spec))
	a.Dir = filepath.Join(a.Machine.Dir, "data/test/paper-ETH-USD/ledger")
	a.Must(os.MkdirAll(a.Dir, 0o700))
	return a
}

// backtestCase is a command line, with its exit code and a part of its output.
type backtestCase struct {
	flags string
	code  int
	want  string
}

func expectBacktests(t *testing.T, cases []backtestCase) {
	t.Helper()
	for _, c := range cases {
		code, out, stderr := runCLI(t, strings.Fields("backtest "+c.flags)...)
		if code != c.code || !strings.Contains(strings.Join(strings.Fields(out+stderr), " "), c.want) {
			t.Errorf("%s: expected exit %d and %q, found %d, %s%s", c.flags, c.code, c.want, code, out, stderr)
		}
	}
}

func TestBacktestOnALedgerTakesOrRefusesEachFlag(t *testing.T) {
	a := enterAgent(t)
	a.Start()
	a.Tick(60)
	put(t, ".", "prices.csv", "date,close\n2024-01-01,100\n2024-01-02,101\n")
	a.Must(os.Mkdir("rules", 0o700))
	put(t, "rules", "two-losses.tau", configtest.TwoLosses)
	const same = "The backtest makes the same 12 trades as the agent."
	expectBacktests(t, []backtestCase{
		{"--data data", 0, same},
		{"--data data/test", 0, same},
		{"--data data/test/", 0, same},
		{"--data data/test/paper-ETH-USD", 0, same},
		{"--data data/test/paper-ETH-USD/ledger", 0, same},
		{"--data test=data", 0, same},
		{"--data data --html report.html", 0, "max drawdown"},
		{"--data data --json", 0, `"same":12,"differences":[]`},
		{"--data data --csv", 0, "timeout,,,test,backtest,,53,"},
		{"--data data --from 2023-11-14T22:14:00", 0, "period 2023-11-14 22:14:00"},
		{"--data data --specs-dir rules", 0, "rule two-losses.tau fired"},
		{"--data data --set economics.feeBpsBuy=20", 0, "12 with other fills"},
		{"--data data --set economics.feeBpsBuy=10,20", 0, "walk-forward"},
		{"--data data --from 1h", 2, "--from: expected a time before the ledger's end, which is 2023-11-14"},
		{"--data data --to 2020-01-01", 2, "expected a tick with a price in that period"},
		{"--data data --from 1h --to 2h", 2, "--to: expected a time after --from"},
		{"--data data --ledger out", 2, "--ledger: "},
		{"--data data --set tick.interval=2s", 2, "--set tick.interval: "},
		{"--data data --candle-by-candle", 2, "--candle-by-candle: "},
		{"--data data --allow-network", 2, "--allow-network: "},
		{"--data data --folds 2", 2, "--folds requires --set with several values"},
		{"--data data --data prices.csv", 2, "prices.csv can't apply"},
		{"--data data --data btc=data", 2, `found "btc=data"`},
	})
	if page, err := os.ReadFile("report.html"); err != nil || !strings.Contains(string(page), same) {
		t.Errorf("expected %q in the report, found %v", same, err)
	}

	put(t, ".", "btc.yaml", configtest.Manifest(a.Spec, "market: BTC/USD"))
	a.Stop()
	segments, err := filepath.Glob(filepath.Join(a.Dir, "0000*.log"))
	a.Must(err)
	expectBacktests(t, []backtestCase{
		{"--config btc.yaml --data data", 2, "--data: expected a ledger of test"},
		{"--config btc.yaml --data " + a.Dir, 2, "expected a ledger of BTC/USD, found one of ETH/USD"},
	})
	text, err := os.ReadFile(segments[0])
	a.Must(err)
	a.Must(os.WriteFile(segments[0], []byte(strings.Replace(string(text), `"tick":5,`, `"tick":6,`, 1)), 0o600))
	expectBacktests(t, []backtestCase{{"--data data", 1, "ledger damaged at record"}})
}

func TestBacktestOnALedgerRepeatsPushedProposals(t *testing.T) {
	a := enterAgent(t, "strategy: {signal: null, inbox: {secretRef: {name: inbox}}}")
	put(t, ".", "token", "a-token-of-enough-characters")
	a.Must(os.Chmod("token", 0o600))
	inbox, err := strategy.NewInbox("127.0.0.1:0", credential.File("token"), ".", time.Second, logr.Discard())
	a.Must(err)
	defer inbox.Close()
	a.Inbox = inbox
	a.Start()
	a.Tick(2)
	for _, want := range []string{"long", "flat", "long", "flat"} {
		inbox.Push([]byte("want=" + want))
		a.Tick(3)
	}
	a.Stop()
	expectBacktests(t, []backtestCase{
		{"--data data", 0, "The backtest makes the same 2 trades as the agent."},
		{"--data sp500-daily", 2, "give its ledger to --data"},
	})
}

func TestBacktestOnALedgerAsksAProgramWithItsWarmUpAndSeries(t *testing.T) {
	a := enterAgent(t, configtest.Program(tier.Program(t, "python3"), "script.py"), twoSeries)
	put(t, ".", "script.py", seriesScript)
	url := twoMarkets(t, a.Clock.Now)
	begun := a.Clock.Now()
	runOnSeries(a, url, 40)

	var flags cli.AgentFlags
	flags.File = cli.DefaultManifest
	sources, err := candleSources(&flags, "")
	a.Must(err)
	for _, source := range sources {
		source.URL = url
	}
	var out strings.Builder
	c := &cobra.Command{}
	c.SetContext(t.Context())
	c.SetOut(&out)
	a.Must(downloadAll(c, sources, exchange.Download{Dir: ".", From: begun.Add(-time.Hour), To: a.Clock.Now()}))
	_, files, _ := strings.Cut(strings.TrimSpace(out.String()), " --data ")
	withFiles := "--data data --data " + files
	expectBacktests(t, []backtestCase{
		{"--data data", 0, "The backtest makes the same"},
		{"--data data --candle-by-candle", 2, "for the series slow, found none"},
		{withFiles, 0, "0 of its 40 responses differ from the recorded ones " +
			"note: the warm-up candles of this run have the digest in the ledger"},
	})

	const own = "kraken-ETH-USD-1m.csv"
	text, err := os.ReadFile(own)
	a.Must(err)
	a.Must(os.WriteFile(own, []byte(strings.ReplaceAll(string(text), ",100.", ",100.0")), 0o600))
	expectBacktests(t, []backtestCase{{withFiles, 0, "the warm-up candles of this run do not have the digest"}})
}
