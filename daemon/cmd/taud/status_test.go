package main

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/screentest"
)

// TestAccountThatCannotPayIsToldByLogStatusAndWhy runs a daemon that has too little money for a
// buy.
func TestAccountThatCannotPayIsToldByLogStatusAndWhy(t *testing.T) {
	t.Parallel()
	dir := folder(t, `economics: {capital: "5"}`)
	config := filepath.Join(dir, "agent.yaml")
	end := running(t, config, filepath.Join(ledgerOf(t, dir), strings.Repeat("0", 20)+".log"))

	const why = "account's balance of 5"
	for _, args := range [][]string{{"status", "--config", config}, {"why", "--config", config}} {
		code, out, stderr := exited(t, taud(t, args...))
		// Until the first tick.
		for begun := time.Now(); !strings.Contains(out, why) && time.Since(begun) < 30*time.Second; {
			code, out, stderr = exited(t, taud(t, args...))
		}
		if code != 0 || !strings.Contains(out, why) {
			t.Errorf("%v: expected exit 0 and %q, found exit %d, %s%s", args, why, code, out, stderr)
		}
	}
	_, out, _ := exited(t, taud(t, "status", "--config", config))
	if !strings.Contains(out, "Raise economics.capital") {
		t.Errorf("expected advice for a Paper agent, found %s", out)
	}
	if code, out, stderr := exited(t, taud(t, "halt", "--config", config)); code != 0 {
		t.Fatalf("halt: exit %d, %s%s", code, out, stderr)
	}
	if _, log := end(); !strings.Contains(log, `"level":"WARN","msg":"the account can't pay for a buy"`) {
		t.Errorf("expected a warning in the log, found %s", log)
	}
	code, _, stderr := exited(t, taud(t, "status", "--config", config))
	if code != 1 || !strings.Contains(stderr, "taud run --config") {
		t.Errorf("without a daemon: expected exit 1 and what to do, found exit %d, %s", code, stderr)
	}
}

func TestStatusReportsAStrategyThatFails(t *testing.T) {
	t.Parallel()
	const strategy = "strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}"
	dir := folder(t, strategy)
	config := filepath.Join(dir, "agent.yaml")
	end := running(t, config, filepath.Join(ledgerOf(t, dir), strings.Repeat("0", 20)+".log"))
	waitFor(t, "a strategy that fails", func() bool {
		_, out, _ := runCLI(t, "status", "--config", config)
		return strings.Contains(out, "Check the strategy and its log") &&
			strings.Contains(out, "request to the strategy failed (the service could not be reached")
	})
	const changed = "the manifest has changed since startup"
	if _, out, _ := runCLI(t, "status", "--config", config); strings.Contains(out, changed) {
		t.Errorf("expected no change of the manifest, found %s", out)
	}
	put(t, dir, "agent.yaml",
		configtest.Manifest(fastSpec, strategy, "notifications: {heartbeat: {url: 'http://127.0.0.1:1/'}}"))
	if _, out, _ := runCLI(t, "status", "--config", config); !strings.Contains(out, changed) {
		t.Errorf("after an edit of the notifications: expected %q, found %s", changed, out)
	}
	if code, out, stderr := exited(t, taud(t, "halt", "--config", config)); code != 0 {
		t.Fatalf("halt: exit %d, %s%s", code, out, stderr)
	}
	end()
}

func TestStatusShowsAPendingExitAndHowAQuarantineEnds(t *testing.T) {
	id, ok := agentspec.ParseIdentity("eth/live-ETH-USD")
	if !ok {
		t.Fatal("expected a valid identity")
	}
	r := &v1alpha1.Report{
		Phase: v1alpha1.PhaseRunning, Capital: "1000", OpenIntent: true,
		Position:   v1alpha1.PositionReport{Quantity: "2", PnL: "-5", ExitPending: true},
		Quarantine: v1alpha1.QuarantineReport{Active: true, Incident: "q7", Reason: "PositionGone", Release: "Manual"},
	}
	var out strings.Builder
	if err := printStatus(&out, nil, &state.Agent{Identity: id}, &report.Status{Report: r}, true); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"  position       unknown: it was 2 ETH when last confirmed\n",
		"  exit pending   ",
		", and its position is unknown; tick",
		"  equity         unknown\n",
		"taud resume --incident q7 --agent eth/live-ETH-USD ends it",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("expected %q, found\n%s", want, &out)
		}
	}
}

func TestStatusTellsACauseOnce(t *testing.T) {
	id, _ := agentspec.ParseIdentity("eth/live-ETH-USD")
	for _, c := range screentest.Cases(t) {
		t.Run(c.Name, func(t *testing.T) {
			var out strings.Builder
			s := &report.Status{Report: &c.Report}
			if err := printStatus(&out, &v1alpha1.TauDaemon{}, &state.Agent{Identity: id}, s, false); err != nil {
				t.Fatal(err)
			}
			c.Check(t, out.String())
		})
	}
}

func TestStatusNamesAFailedSourceOnce(t *testing.T) {
	const faults = "source coinbase has failed since 2 Mar 12:47 UTC: the reply was HTTP 503"
	s := &report.Status{
		Report: &v1alpha1.Report{
			Phase: v1alpha1.PhaseRunning, Healthy: true, OracleFresh: true,
			Sources: v1alpha1.SourcesReport{Faults: faults},
		},
		Sources:     []report.Source{{Name: "coinbase"}, {Name: "kraken", OK: true}},
		StreamsDown: []string{"coinbase", "kraken"},
	}
	for _, problems := range [][]v1alpha1.Problem{nil, {{Code: "SourceDown", Detail: faults}}} {
		s.Report.Problems = problems
		var out strings.Builder
		if err := printStatus(&out, &v1alpha1.TauDaemon{}, &state.Agent{}, s, false); err != nil {
			t.Fatal(err)
		}
		if got := out.String(); strings.Count(got, "coinbase") != 1 || !strings.Contains(got, "kraken sent no live") {
			t.Errorf("want the failed source once, and the other one's stream, got\n%s", got)
		}
	}
}
