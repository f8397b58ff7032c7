package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// manifestOf returns a manifest for an identity's path.
func manifestOf(path string) string {
	id, _ := agentspec.ParseIdentity(path)
	spec := []string{fastSpec}
	if id.Market != "" {
		spec = append(spec, "market: "+string(id.Market))
	}
	if id.Mode != agentspec.Paper {
		environments := map[string]string{agentspec.Live: "Live", agentspec.Testnet: "Testnet"}
		spec = append(spec, configtest.Live, fmt.Sprintf("venue: {binance: {environment: %s, secretRef: {name: a}}}",
			environments[id.Mode]))
	}
	return strings.Replace(configtest.Manifest(spec...), "name: test\n", "name: "+id.Name+"\n", 1)
}

// standIn holds an agent's state folder as a daemon that was started with file does.
func standIn(t rapid.TB, file, path string) (a *state.Agent, stop func()) {
	t.Helper()
	id, _ := agentspec.ParseIdentity(path)
	a = state.Find(&config.Machine{DataDir: filepath.Join(filepath.Dir(file), "data")}, id)
	stop, err := a.Hold()
	a.Daemon.Manifest = state.Canonical(file)
	if err := errors.Join(err, a.Record()); err != nil {
		t.Fatal(err)
	}
	return a, stop
}

// asked returns the paths of the agents in dir that have a request queued.
func asked(dir string) (paths []string) {
	files, _ := filepath.Glob(filepath.Join(dir, "data", "*", "*", "commands", "*.json"))
	for _, file := range files {
		path, _ := filepath.Rel(filepath.Join(dir, "data"), filepath.Dir(filepath.Dir(file)))
		paths = append(paths, path)
	}
	return paths
}

func TestCommandNamesItsAgent(t *testing.T) {
	const (
		paper = "eth/paper"
		live  = "eth/live-ETH-USD"
	)
	for name, c := range map[string]struct {
		liveFile   string // the text of live.yaml after its start, or "" if it is deleted
		stopPaper  bool
		args       string
		want, says string
	}{
		"a manifest": {
			liveFile: manifestOf(live),
			args:     "--config live.yaml",
			want:     live,
			says:     "eth, live, ETH/USD: ",
		},
		"no YAML": {liveFile: "{", args: "--config live.yaml", want: live},
		"a mistyped mode": {
			liveFile: strings.Replace(manifestOf(live), "Live", "Liev", 1),
			args:     "--config live.yaml",
			want:     live,
		},
		"a mistyped field": {
			liveFile: strings.Replace(manifestOf(live), "mode:", "mod:", 1),
			args:     "--config live.yaml",
			want:     live,
		},
		"a deleted manifest": {args: "--config live.yaml", want: live},
		"a mistyped file":    {stopPaper: true, args: "--config liev.yaml", says: "liev.yaml: expected a manifest"},
		"edited into the other": {
			liveFile: manifestOf(paper),
			args:     "--config live.yaml",
			want:     live + " " + paper,
		},
		"none of two":           {says: "--agent eth/paper  (running)"},
		"none of one that runs": {stopPaper: true, want: live},
		"a name of two":         {stopPaper: true, args: "--agent eth", says: `to match "eth", found 2`},
		"a state folder":        {args: "--agent " + live, want: live},
		"all, and one is down": {
			stopPaper: true,
			args:      "--all",
			want:      live + " " + paper,
			says:      "Paper or removed agents that are not running: eth/paper. The flatten applies to each",
		},
		"the flag that is gone": {args: "--ledger-dir data/live", says: "ledger-dir"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			t.Chdir(dir)
			_, stopLive := standIn(t, "live.yaml", live)
			defer stopLive()
			_, stopPaper := standIn(t, "paper.yaml", paper)
			defer stopPaper()
			if c.stopPaper {
				stopPaper()
			}
			if c.liveFile != "" {
				put(t, dir, "live.yaml", c.liveFile)
			}
			code, _, stderr := runCLI(t, append([]string{"flatten", "--wait", "0s"}, strings.Fields(c.args)...)...)
			if got := strings.Join(asked(dir), " "); got != c.want || code == 0 || !strings.Contains(stderr, c.says) {
				t.Errorf("expected a request for %q and %q, found one for %q, exit %d, %s",
					c.want, c.says, got, code, stderr)
			}
		})
	}
}

// taud init leaves an agent.yaml in the folder in which the user then runs another manifest.
func TestUnusedDefaultManifestDoesNotHideTheAgentThatRuns(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	put(t, dir, "agent.yaml", manifestOf("sample/paper"))
	_, stop := standIn(t, "live.yaml", "eth/live-ETH-USD")
	defer stop()
	const want = "--agent eth/live-ETH-USD  (running)"
	code, _, stderr := runCLI(t, "flatten", "--wait", "0s")
	if code == 0 || len(asked(dir)) > 0 || !strings.Contains(stderr, want) {
		t.Errorf("expected no request and %q, found requests for %q, exit %d, %s", want, asked(dir), code, stderr)
	}
}

// A daemon writes a command to its ledger only if it is queued in its state folder, so the daemons
// here are stand-ins. TestThreeAgentsInOneFolderLong has real ones.
func TestWithAnyAgentsACommandReachesOnlyTheOneThatItNamesLong(t *testing.T) {
	tier.Long(t)
	var paths []string
	for _, name := range []string{"eth", "eth-live", "ledger"} {
		for _, folder := range []string{
			"paper", "paper-ETH-USD", "paper-BTC-USD", "live-ETH-USD", "live-testnet-ETH-USD",
		} {
			paths = append(paths, name+"/"+folder)
		}
	}
	rapid.Check(t, func(rt *rapid.T) {
		dir := t.TempDir()
		agents := rapid.SliceOfNDistinct(rapid.SampledFrom(paths), 1, 5, rapid.ID).Draw(rt, "agents")
		for i, path := range agents {
			file := fmt.Sprint(i, ".yaml")
			put(t, dir, file, manifestOf(path))
			_, stop := standIn(rt, filepath.Join(dir, file), path)
			defer stop()
			if rapid.Bool().Draw(rt, "stopped") {
				stop()
			}
		}
		// The command names the first agent.
		args := []string{
			rapid.SampledFrom([]string{"pause", "flatten", "halt", "resume"}).Draw(rt, "verb"), "--wait", "0s",
		}
		file := filepath.Join(dir, "0.yaml")
		switch rapid.SampledFrom([]string{"valid", "broken", "deleted", "folder"}).Draw(rt, "named by") {
		case "broken":
			put(t, dir, "0.yaml", "{")
		case "deleted":
			_ = os.Remove(file)
		case "folder":
			file = filepath.Join(dir, "1.yaml")
			args = append(args, "--agent", agents[0])
		}
		_, stdout, stderr := runCLI(t, append(args, "--config", file)...)
		id, _ := agentspec.ParseIdentity(agents[0])
		if got := asked(dir); !slices.Equal(got, agents[:1]) || !strings.HasPrefix(stdout+stderr, id.String()+": ") {
			rt.Fatalf("expected a request for %s alone, and its name first; found %v, %s",
				agents[0], got, stdout+stderr)
		}
	})
}

// host is a folder with several agents, whose daemons are real processes.
type host struct {
	*testing.T
	dir string
}

func (h host) taud(args ...string) *exec.Cmd {
	c := taud(h.T, args...)
	c.Dir = h.dir
	c.Env = append(c.Env, "TAUD_LISTEN=", "TAUD_ADMITTED=true")
	return c
}

// expect runs a command, and checks its exit code and output.
func (h host) expect(line string, code int, parts ...string) string {
	h.Helper()
	got, stdout, stderr := exited(h.T, h.taud(strings.Fields(line)...))
	if got != code ||
		slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(stdout+stderr, part) }) {
		h.Fatalf("%s: expected exit %d and %q, found exit %d, %s%s", line, code, parts, got, stdout, stderr)
	}
	return stdout + stderr
}

// run starts a daemon, and waits until it holds a position.
func (h host) run(file string) (stop func()) {
	h.Helper()
	var log bytes.Buffer
	daemon := h.taud("run", "--config", file)
	daemon.Stderr = &log
	if err := daemon.Start(); err != nil {
		h.Fatal(err)
	}
	waitFor(h.T, "a position of "+file, func() bool {
		_, status, _ := exited(h.T, h.taud("status", "--config", file))
		return strings.Contains(status, "position       1 ")
	})
	return func() {
		if err := errors.Join(daemon.Process.Signal(syscall.SIGTERM), daemon.Wait()); err != nil {
			h.Fatalf("%v: %s", err, &log)
		}
	}
}

// commands returns the number of commands in the ledger of each manifest.
func (h host) commands(files ...string) (counts []int) {
	h.Helper()
	for _, file := range files {
		counts = append(counts, strings.Count(h.expect("ledger show --kind command --json --config "+file, 0),
			`"verb":`))
	}
	return counts
}

func TestThreeAgentsInOneFolderLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	h := host{t, t.TempDir()}
	exchange := krakentest.New(krakentest.Options{
		Key:          apiKey,
		Secret:       apiSecret,
		Pair:         "XETHZUSD",
		Base:         "XETH",
		Quote:        "ZUSD",
		LotDecimals:  8,
		PairDecimals: 2,
		FeeBps:       30,
		Balances:     map[string]fixed.Value{"ZUSD": 100_000 * fixed.One},
	})
	level := []krakentest.Level{{Price: 2000 * fixed.One, Qty: 50 * fixed.One}}
	exchange.SetBook(level, level)
	server := httptest.NewServer(exchange)
	t.Cleanup(server.Close)
	put(t, secretOf(h.dir), credential.APIKey, apiKey)
	put(t, secretOf(h.dir), credential.PrivateKey, apiSecret)
	put(t, secretOf(h.dir), credential.AllowedHosts, "127.0.0.1")
	alwaysLong := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var request struct{ Tick uint64 }
		_ = json.NewDecoder(r.Body).Decode(&request) // the daemon rejects a response for another tick
		fmt.Fprintf(w, `{"tick":%d,"want":"long"}`, request.Tick)
	}))
	t.Cleanup(alwaysLong.Close)
	spec := fmt.Sprintf(`
strategy: {signal: null, http: {url: %q}}
tick: {interval: 250ms, deadline: 20s}
oracle: {maxAge: 1m, sources: [{name: feed, http: {url: %q, price: $.p}}]}
economics: {tradeQuantity: "1"}
risk: {maxPositionTicks: 100000, cooldownTicks: 0}
`, alwaysLong.URL, prices(t))
	live := configtest.Admitted(fmt.Sprintf(krakenVenue, server.URL), spec)
	put(t, h.dir, "live.yaml", live)
	put(t, h.dir, "eth.yaml", configtest.Admitted(spec, "market: ETH/USD"))
	put(t, h.dir, "btc.yaml", configtest.Admitted(spec, "market: BTC/USD"))
	stopLive := h.run("live.yaml")
	stopETH := h.run("eth.yaml")
	stopBTC := h.run("btc.yaml")

	h.expect("run --config live.yaml", 2, "test, live, ETH/USD is already running: process ", "live.yaml")
	h.expect("status --all", 0, "test, live, ETH/USD: ", "test, paper, ETH/USD: ", "test, paper, BTC/USD: ")
	h.expect("flatten --config eth.yaml", 0, "test, paper, ETH/USD: ")
	h.expect("resume --config btc.yaml", 1, "test, paper, BTC/USD: nothing to resume")
	put(t, h.dir, "live.yaml", "{")
	h.expect("status --config live.yaml", 0, "test, live, ETH/USD: ", "position       1 ETH, bought at tick ",
		"the file is invalid")
	h.expect("pause --json --config live.yaml", 0, `{"agents":[{"done":true,"market":"ETH/USD","mode":"live"`)
	h.expect("pause --config eth.yaml --agent test/live-ETH-USD", 0, "test, live, ETH/USD: ")
	if got := h.commands("live.yaml", "eth.yaml"); !slices.Equal(got, []int{2, 1}) {
		t.Errorf("expected two commands in the live ledger and one on paper, found %v", got)
	}

	// Another agent's address is no way to its status.
	stopBTC()
	agents, _ := state.List(filepath.Join(h.dir, "data"))
	btc := agents[1]
	eth := agents[2]
	busy := h.taud("run", "--config", "btc.yaml", "--listen", eth.Daemon.Listen)
	if err := busy.Start(); err != nil {
		t.Fatal(err)
	}
	waitFor(t, "the wrong agent to refuse", func() bool {
		_, _, stderr := exited(t, h.taud("status", "--agent", btc.Path()))
		return strings.Contains(stderr, "another agent or program has its address")
	})
	if err := busy.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = busy.Wait()

	// A live position that another file leaves behind is reported, and no new ledger is begun.
	stopLive()
	const unguarded = "test, live, ETH/USD holds a position of 1, and no daemon guards it"
	put(t, h.dir, "new.yaml", strings.Replace(live, "name: test\n", "name: renamed\n", 1))
	h.expect("run --config new.yaml", 2, "no new ledger is begun", unguarded)
	h.expect("check --venue --config new.yaml", 1, "no new ledger is begun", unguarded)
	h.expect("status --all", 1, "test, live, ETH/USD: no daemon is running", "test, paper, ETH/USD: Paused", unguarded)
	stopETH()

	put(t, h.dir, "live.yaml", live)
	h.expect("why --config live.yaml", 0, "test, live, ETH/USD, tick ")
	h.expect("replay --config live.yaml", 0, "every decision came out exactly as recorded")
}

func TestCommandsOnTheAgentsOwnLedgerNameIt(t *testing.T) {
	t.Chdir(folder(t))
	for _, line := range []string{"trades", "report", "why", "replay", "ledger show", "ledger verify"} {
		code, _, stderr := runCLI(t, strings.Fields(line)...)
		if code != 2 || !strings.HasPrefix(stderr, "test, paper: expected a ledger in ") {
			t.Errorf("%s: expected exit 2 and no ledger yet, found exit %d, %s", line, code, stderr)
		}
	}
	code, _, stderr := runCLI(t, "ledger", "restore", "nowhere")
	if code == 0 || !strings.HasPrefix(stderr, "test, paper:\n") {
		t.Errorf("expected a restore to need only its backup, found exit %d, %s", code, stderr)
	}
	if err := os.MkdirAll(ledgerOf(t, "."), 0o700); err != nil {
		t.Fatal(err)
	}
	if _, stdout, stderr := runCLI(t, "replay"); stdout != "" ||
		!strings.HasPrefix(stderr, "test, paper:\n") {
		t.Errorf("expected the agent's name on standard error only, found %q and %q", stdout, stderr)
	}
}
