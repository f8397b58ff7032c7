package main

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/mcp"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

func TestStoppedPaperPortfolioShowsWhatItHeldWithoutAWarning(t *testing.T) {
	held := agenttest.New(t)
	held.Start()
	held.Until("a position", 21, held.Holding)
	t.Chdir(t.TempDir())
	put(t, ".", "agent.yaml", fmt.Sprintf(pushedMarkets, "http://localhost"))
	btc, stop := standIn(t, "agent.yaml", "btc/paper-BTC-USD")
	stop()
	held.Must(os.CopyFS(btc.LedgerDir, os.DirFS(held.Dir)))
	code, stdout, stderr := runCLI(t, "status")
	const want = `2 markets, paper, all stopped. taud run starts them.
btc: no daemon is running. Its ledger ends with a position of 1 BTC.
eth: no daemon is running. It has no ledger here.
`
	if got := stdout + stderr; code != 1 || got != want {
		t.Errorf("want exit 1 and %q, got %d and %q", want, code, got)
	}
}

func TestStatusOfAStoppedAgentGivesItsLastError(t *testing.T) {
	failed := &state.Agent{LedgerDir: t.TempDir(), Daemon: state.Daemon{Failure: "no space\nno route"}}
	const want = "Its last run ended with an error (no space; no route). It has no ledger here."
	if got := lastRun(failed); got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}

func TestStatusClaimsNoPositionOfALedgerThatHasNotTakenOver(t *testing.T) {
	held := agenttest.New(t)
	held.Start()
	held.Until("a position", 21, held.Holding)
	restored := &state.Agent{LedgerDir: t.TempDir()}
	empty := lastHeld(restored)
	fill := func(dir string) error { return os.CopyFS(dir, os.DirFS(held.Dir)) }
	held.Must(ledger.Refill(restored.LedgerDir, "", fill))
	want := []string{
		"It has no ledger here.",
		"Its restored ledger has not taken over, and may be another account's.",
		"may hold a position, if its restored ledger is of this account",
	}
	if diff := cmp.Diff(want, []string{empty, lastHeld(restored), restored.Holding()}); diff != "" {
		t.Errorf("before the restore, after it, and as a stray (-want +got):\n%s", diff)
	}
}

func TestPortfoliosStatusHasTheCommandThatApproves(t *testing.T) {
	t.Chdir(t.TempDir())
	eth, stop := standIn(t, "agent.yaml", "eth/paper-ETH-USD")
	defer stop()
	r := v1alpha1.BuyRequest{ID: "3f9c", Quantity: "2", Price: "50", Expires: metav1.NewTime(time.Now().Add(time.Hour))}
	got := notesOn(new(cli.AgentFlags), eth, &report.Status{Report: &v1alpha1.Report{BuyRequest: &r}}, "")[0]
	if !strings.HasPrefix(got, "Buy 100 USD of ETH?") || !strings.Contains(got, "Run taud approve 3f9c --agent eth/") {
		t.Errorf("want the question and its command, got %q", got)
	}
}

func TestStatusJSONHasOneShape(t *testing.T) {
	t.Chdir(t.TempDir())
	put(t, ".", "agent.yaml", fmt.Sprintf(pushedMarkets, "http://localhost"))
	for _, id := range []string{"btc/paper-BTC-USD", "eth/paper-ETH-USD"} {
		_, stop := standIn(t, "agent.yaml", id)
		stop()
	}
	type agent struct{ Name, Market, State string }
	type total struct{ Equity string }
	type document struct {
		Agents []agent
		Total  total
	}
	btc := agent{"btc", "BTC/USD", "Stopped"}
	eth := agent{"eth", "ETH/USD", "Stopped"}
	for args, agents := range map[string][]agent{
		"status --json":             {btc, eth},
		"status --json --all":       {btc, eth},
		"status --json --agent eth": {eth},
	} {
		code, stdout, stderr := runCLI(t, strings.Fields(args)...)
		if code != 1 {
			t.Errorf("%s: want exit 1, got %d and %s", args, code, stderr)
		}
		var got document
		if err := json.Unmarshal([]byte(stdout), &got); err != nil {
			t.Fatalf("%s: want one document, got %q: %v", args, stdout, err)
		}
		if diff := cmp.Diff(document{agents, total{"unknown"}}, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", args, diff)
		}
	}
}

func TestSuspendedAgentIsNotToldToStartWithTaudRun(t *testing.T) {
	t.Chdir(t.TempDir())
	text := strings.Replace(pushedMarkets, "market: ETH/USD", "market: ETH/USD, suspend: true", 1)
	put(t, ".", "agent.yaml", fmt.Sprintf(text, "http://localhost"))
	if _, stdout, stderr := runCLI(t, "status", "--agent", "eth"); !strings.Contains(stdout+stderr, suspendedNote) {
		t.Errorf("want %q, got %q", suspendedNote, stdout+stderr)
	}
	_, stop := standIn(t, "agent.yaml", "btc/paper-BTC-USD")
	defer stop()
	flags := &cli.AgentFlags{Selector: state.Selector{File: "agent.yaml"}}
	agents, err := flags.Agents()
	if err != nil {
		t.Fatal(err)
	}
	if _, notReady := summarize(t.Context(), flags, agents); strings.Contains(fmt.Sprint(notReady), "eth") {
		t.Errorf("want no failure of eth while btc runs, got %v", notReady)
	}
	if _, err := linkTo(flags, *agents[1]); !strings.Contains(fmt.Sprint(err), suspendedNote) {
		t.Errorf("want the model to be told %q, got %v", suspendedNote, err)
	}
}

func TestStatusAndMCPParseTheManifestOnce(t *testing.T) {
	t.Chdir(t.TempDir())
	put(t, ".", "agent.yaml", fmt.Sprintf(pushedMarkets, "http://localhost"))
	flags := &cli.AgentFlags{Selector: state.Selector{File: "agent.yaml"}}
	var o mcp.Options
	if err := findInbox(flags, &o); err != nil {
		t.Fatal(err)
	}
	agents, err := flags.Agents()
	if err != nil {
		t.Fatal(err)
	}
	summarize(t.Context(), flags, agents)
	for _, each := range agents {
		if resourceOf(flags, each) == nil {
			t.Errorf("%s has no resource", each.Name)
		}
	}
	if got := flags.Manifests.Parses(); got != 1 {
		t.Errorf("the manifest of %d agents was parsed %d times, want once", len(agents), got)
	}
}
