package main

import (
	"bytes"
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// trial runs taud trial on a Live agent whose exchange must get no request. It returns the message for the
// operator, which is "" after a pass.
func trial(t *testing.T, source, spec string, flags ...string) string {
	t.Helper()
	exchange := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf("expected no request to the exchange, found %s", r.URL)
	}))
	defer exchange.Close()
	dir := t.TempDir()
	if err := os.MkdirAll(filepath.Join(dir, "secrets/key"), 0o700); err != nil {
		t.Fatal(err)
	}
	for key, value := range map[string]string{"api-key": "k", "private-key": "c2VjcmV0", "allowed-hosts": "127.0.0.1"} {
		put(t, dir, "secrets/key/"+key, value)
	}
	put(t, dir, "agent.yaml", configtest.Admitted(fmt.Sprintf(`
mode: Live
market: ETH/USD
venue: {kraken: {url: %q, secretRef: {name: key}}}
oracle: {sources: [{name: feed, http: {url: %q, price: $.p}}]}
economics: {capital: "1000", tradeQuantity: "0.02"}
risk: {maxLossPerDay: "15", maxTotalLoss: "75"}
`, exchange.URL, source), spec))
	result := filepath.Join(dir, "result")
	code, _, stderr := runCLI(t,
		append([]string{"trial", result, "--admitted", "--config", filepath.Join(dir, "agent.yaml")}, flags...)...)
	message, _ := os.ReadFile(result) // a pass writes none
	if (code == 0) != (len(message) == 0) {
		t.Errorf("expected a message exactly after a failure, found the exit code %d and %q: %s", code, message, stderr)
	}
	if _, err := os.Stat(filepath.Join(dir, "data")); err == nil {
		t.Error("expected no data folder, found one")
	}
	return string(message)
}

func TestTrialChecksAConfigurationWithoutTheVenueOrALedger(t *testing.T) {
	t.Setenv(agentspec.EnvTrialChecks, "url,notifications")
	for spec, want := range map[string]string{
		"": "",
		"venue: {kraken: {secretRef: {name: typo}}}":   `the Secret "typo" is missing`,
		"ledger: {archive: {secretRef: {name: typo}}}": `spec.ledger.archive.secretRef: the Secret "typo" is missing`,
		"engine: {type: Tau, tau: {path: /bin/sh}}":    "spec.engine.tau",

		"notifications: {receivers: [{format: Ntfy, secretRef: {name: typo}}]}": `the Secret "typo" is missing`,
		"notifications: {heartbeat: {secretRef: {name: typo}}}":                 `the Secret "typo" is missing`,
	} {
		if got := trial(t, prices(t), spec); (got == "") != (want == "") || !strings.Contains(got, want) {
			t.Errorf("%s: expected a message with %q, found %q", spec, want, got)
		}
	}
	if got := trial(t, "http://127.0.0.1:1", "", "--skip-prices"); got != "" {
		t.Errorf("with --skip-prices: expected a pass, found %q", got)
	}
}

// The output of a trial pod goes to the cluster's logs.
func TestTrialLogsNothingThatAServerSendsAfterItsResponse(t *testing.T) {
	var logged bytes.Buffer
	defer log.SetOutput(log.Writer())
	log.SetOutput(&logged)
	if got := trial(t, "http://127.0.0.1:1", "", "--skip-prices"); got != "" {
		t.Fatalf("expected a pass, found %q", got)
	}
	log.Printf("Unsolicited response received on idle HTTP channel starting with %q", "TOKEN") // as net/http does
	if logged.Len() > 0 {
		t.Errorf("expected no output of the standard logger, found %q", &logged)
	}
}

func TestTrialIgnoresAMissingSecretOfUnchangedNotifications(t *testing.T) {
	if got := trial(t, prices(t), "notifications: {heartbeat: {secretRef: {name: gone}}}"); got != "" {
		t.Errorf("expected a pass, found %q", got)
	}
}

func TestCheckShowsThatALimitInPercentIsHeldBack(t *testing.T) {
	const (
		tiny = "risk: {stopLossBps: 3, maxDrawdownBps: 50}"
		live = configtest.Live + "market: ETH/USD\nvenue: {kraken: {secretRef: {name: key}}}\n" +
			"oracle: {exchanges: [Kraken]}\neconomics: {tradeQuantity: '0.02'}\nstrategy: {signal: {}}"
	)
	dir := t.TempDir()
	put(t, dir, "agent.yaml", configtest.Manifest(live, tiny))
	put(t, dir, "data/test/live-ETH-USD/manifest.yaml", configtest.Manifest(live))
	code, stdout, warnings := runCLI(t, "check", "--manifest-only", "--config", filepath.Join(dir, "agent.yaml"))
	if code != exitWrong {
		t.Errorf("expected the exit code 1 for an edit that is held back, found %d", code)
	}
	for _, want := range []string{"is held back", "stopLossBps=3,maxDrawdownBps=50"} {
		if !strings.Contains(stdout, want) {
			t.Errorf("expected taud check to print %q, found %s%s", want, stdout, warnings)
		}
	}
	code, stdout, _ = runCLI(t, "check", "--manifest-only", "--config", filepath.Join(dir, "agent.yaml"),
		"--accept-limits", "stopLossBps=3,maxDrawdownBps=50")
	if code != 0 || strings.Contains(stdout, "is held back") {
		t.Errorf("expected the flag to force the edit, found the exit code %d and %s", code, stdout)
	}
}

func TestTrialGetsTheEarlierURLFromTheOperator(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	t.Setenv(agentspec.EnvTrialChecks, "url")
	t.Setenv(agentspec.EnvTrialEarlierURL, server.URL+"/old")
	if got := trial(t, prices(t), fmt.Sprintf("strategy: {http: {url: %q}}", server.URL+"/new")); got != "" {
		t.Errorf("expected a pass, found %q", got)
	}
}

func TestTrialFailsWithoutPricesLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	got := trial(t, "http://127.0.0.1:1", "")
	if !strings.HasPrefix(got, "0 of 1 sources agree") || !strings.Contains(got, "source feed failed") {
		t.Errorf("expected a message that names the source, found %q", got)
	}
}

func TestTrialNamesAMissingSecretOnceAndNoPathInThePod(t *testing.T) {
	for spec, want := range map[string]string{
		"ledger: {archive: {secretRef: {name: typo}}}": `spec.ledger.archive.secretRef: ` +
			`the Secret "typo" is missing, or lacks the keys "url" and "ledger-key"`,
		"ledger: {archive: {secretRef: {name: key}}}": `spec.ledger.archive.secretRef: ` +
			`the Secret "key" lacks the keys "url" and "ledger-key"`,
		"strategy: {inbox: {secretRef: {name: typo}}}": `spec.strategy.inbox.secretRef: ` +
			`the Secret "typo" is missing, or lacks the key "token"`,
	} {
		if got := trial(t, prices(t), spec); got != want {
			t.Errorf("%s:\nwant %s\ngot  %s", spec, want, got)
		}
	}
}
