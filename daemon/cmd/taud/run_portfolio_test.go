package main

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const pushedMarkets = `apiVersion: v1
kind: List
items:
- &agent
  apiVersion: taudaemon.io/v1alpha1
  kind: TauDaemon
  metadata: {name: btc}
  spec: &spec
    market: BTC/USD
    tick: {interval: 250ms}
    oracle: {sources: [{name: one, http: {url: %q, price: $.p}}]}
    economics: {capital: "1000", tradeQuantity: "0.1"}
    strategy: {inbox: {secretRef: {name: inbox}}}
- {<<: *agent, metadata: {name: eth}, spec: {<<: *spec, market: ETH/USD}}`

func TestPortfolioWithNothingToGuardDoesNotStartInPart(t *testing.T) {
	dir := t.TempDir()
	put(t, dir, "agent.yaml", fmt.Sprintf(pushedMarkets, "http://localhost"))
	code, _, stderr := runCLI(t, "run", "--config", filepath.Join(dir, "agent.yaml"))
	if code != exitUnsaid || !strings.Contains(stderr, "inbox.secretRef") {
		t.Errorf("want an error for the missing token, got %d: %s", code, stderr)
	}
}

func TestCommandsAndPortsServeAllAgentsOfAFileLong(t *testing.T) {
	tier.Long(t)
	const token = "4f1d0c9b7a6e5d3c2b8a9f0e1d7c6b5a"
	dir := t.TempDir()
	file := filepath.Join(dir, "agent.yaml")
	put(t, dir, "agent.yaml", fmt.Sprintf(pushedMarkets, prices(t)))
	put(t, filepath.Join(dir, "secrets", "inbox"), "token", token)
	daemon := taud(t, "run", "--config", file, "--listen", "127.0.0.1:0", "--inbox-listen", "127.0.0.1:0")
	if err := daemon.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = daemon.Wait() }) // The test's context kills it.
	shows := func(line string, wantCode int, want string) {
		t.Helper()
		var last string
		defer func() { t.Logf("taud %s\n%s", line, last) }()
		waitFor(t, want, func() bool {
			code, stdout, stderr := runCLI(t, append(strings.Fields(line), "--config", file)...)
			last = stdout + stderr
			return code == wantCode && regexp.MustCompile("(?s)"+want).MatchString(last)
		})
	}
	shows("status", 0, `btc +BTC/USD +Paper +Running.*eth +ETH/USD +Paper +Running.*total +2,000 USD +0 USD`)
	shows("status --json", 0, `"agents":.*"name":"btc".*"report":.*"name":"eth".*"report":.*"total":."equity":"2000"`)

	ports := agentIn(t, dir).Daemon
	_, link, _ := runCLI(t, "dashboard", "--config", file)
	_, secret, _ := strings.Cut(strings.TrimSpace(link), "#")
	const locked = "taud dashboard --config"
	for _, c := range []struct{ method, url, want string }{
		{"GET", ports.Listen + "/statusz", locked},
		{"GET", ports.Listen + "/events?token=", locked},
		{"GET", ports.Listen + "/eth/statusz?token=wrong", locked},
		{"GET", ports.Listen + "/eth/events", locked},
		{"GET", ports.Listen + "/eth/ticks", locked},
		{"GET", ports.Listen + "/eth/trades", locked},
		{"GET", ports.Listen + "/eth/streams", locked},
		{"GET", ports.Listen + "/eth/unread-responses", locked},
		{"GET", ports.Listen + "/statusz?" + secret, `"agents"`},
		{"GET", ports.Listen + "/eth/events?" + secret, "data: {"},
		{"POST", ports.Listen + "/eth/control?" + secret, "Your link is missing"},
		{"GET", ports.Listen + "/eth/livez", "ok"},
		{"POST", ports.InboxListen + "/eth/" + token, `"tick"`},
		{"POST", ports.InboxListen + "/btc", "invalid token"},
		{"POST", ports.InboxListen + "/" + token, "expected the path /NAME"},
		{"GET", ports.InboxListen + "/btc/statusz", "invalid token"},
		{"GET", ports.Listen + "/eth", "<html"},
		{"GET", ports.Listen + "/readyz", "ok"},
		{"GET", ports.Listen + "/metrics", `taud_equity_quote{agent="btc"} 1000`},
	} {
		request, _ := http.NewRequestWithContext(t.Context(), c.method, "http://"+c.url, strings.NewReader("want=long"))
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(response.Body)
		_ = response.Body.Close()
		if !strings.Contains(string(body), c.want) {
			t.Errorf("%s %s: want %q, got %.300s", c.method, c.url, c.want, body)
		}
	}
	shows("status", 0, `total +\S+ USD +200 USD`)
	shows("run", 2, "btc, paper, BTC/USD is already running")
	shows("why", 0, "btc, paper, BTC/USD, tick.*eth, paper, ETH/USD, tick")
	shows("resolve 1234 --not-executed", 2, "takes one.*--agent btc/paper-BTC-USD")
	shows("resume --incident q1", 2, "belongs to one agent")
	shows("halt --agent BTC/USD", 0, "^btc, [^\n]*\n$")
	shows("status", 1, `btc +BTC/USD +Paper +Halted.*eth +ETH/USD +Paper +Running.*total +unknown`)
	shows("resume", 0, "btc, .*eth, ")
	put(t, dir, "agent.yaml", "a bad edit: [")
	shows("flatten", 0, "btc, .*eth, ")
	shows("status", 0, `total +\S+ USD +0 USD.*the file is invalid`)
	shows("replay", 0, "replayed.*replayed")
}

func TestEditHidesNoAgentOfAPortfolioFromAFlatten(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "agent.yaml")
	put(t, dir, "agent.yaml", "a bad edit: [")
	for _, path := range []string{"btc/paper-BTC-USD", "eth/paper-ETH-USD"} {
		id, _ := agentspec.ParseIdentity(path)
		a := state.Find(&config.Machine{DataDir: filepath.Join(dir, "data")}, id)
		a.Daemon = state.Daemon{Manifest: state.Canonical(file)}
		release, err := a.Hold()
		if err := errors.Join(err, a.Record()); err != nil {
			t.Fatal(err)
		}
		if id.Name == "eth" { // It is flat, so it does not run.
			release()
		} else {
			t.Cleanup(release)
		}
	}
	if named, err := (&cli.AgentFlags{Selector: state.Selector{File: file}}).Agents(); len(named) != 2 {
		t.Errorf("want both agents, got %v and %v", named, err)
	}
}
