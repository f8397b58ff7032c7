package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/double"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// missionWithBinary returns a folder with the mission's file, unchanged, and the double at bin/tau.
func missionWithBinary(t *testing.T, start, step string) host {
	h := host{t, t.TempDir()}
	put(t, h.dir, "taud.toml", readText(t, missionFile))
	(&binaryAgent{t: t, dir: h.dir + "/bin"}).install()
	t.Setenv("TAUD_CONFIG", "taud.toml")
	t.Setenv("TAU_DOUBLE_START", start)
	t.Setenv("TAU_DOUBLE_STEP", step)
	t.Chdir(h.dir)
	return h
}

// runUntil runs the daemon until a command prints a text, and returns all that it has printed then.
func (h host) runUntil(line, text string) (printed string) {
	h.Helper()
	daemon := taud(h.T, "run")
	if err := daemon.Start(); err != nil {
		h.Fatal(err)
	}
	waitFor(h.T, text, func() bool {
		_, printed, _ = runCLI(h.T, strings.Fields(line)...)
		return strings.Contains(printed, text)
	})
	_ = daemon.Process.Signal(os.Interrupt) // Wait reports an early end.
	if err := daemon.Wait(); err != nil {
		h.Fatal(err)
	}
	return printed
}

// The times are those of an unoptimized build of Tau on a busy machine.
func TestMissionsFileTradesWithItsBinaryLong(t *testing.T) {
	tier.Long(t)
	h := missionWithBinary(t, "1.8s", "50ms")
	h.expect("check", 0, double.Version+" starts in ", "agreed with the embedded engine in ")
	h.runUntil("ledger show --kind outcome --json", `"side":"sell"`)
	h.expect("ledger show --kind boot --json", 0, "tau+embedded "+double.Version)
	h.expect("replay", 0, "every decision came out exactly as recorded")

	t.Setenv("TAU_DOUBLE_FAULT", string(double.WrongOutput)+"@3")
	h.expect("check", 2, "engines disagree in step 4")
	h.expect("check --manifest-only", 0, "not tried")
}

func TestMissionsFileReportsABinaryThatIsTooSlowLong(t *testing.T) {
	tier.Long(t)
	h := missionWithBinary(t, "1s", "400ms")
	h.expect("check", 2, "but tick.interval is 250ms")
	t.Setenv("TAUD_TAU_START_DEADLINE", "4s")
	status := h.runUntil("status --json", "too slow for tick.interval, 250ms, and has not caught up within 4s")
	if !strings.Contains(status, `"healthy":false`) {
		t.Errorf("want an unhealthy agent, got %s", status)
	}
}

func TestMissionsFileGuardsItsPositionAfterATypoLong(t *testing.T) {
	tier.Long(t)
	h := host{t, t.TempDir()}
	good := strings.NewReplacer(`"data"`, `"state"`, "interval_ms = 250", "interval_ms = 50").
		Replace(readText(t, missionFile))
	t.Setenv("TAUD_CONFIG", "taud.toml")
	t.Chdir(h.dir)
	put(t, h.dir, "taud.toml", good)
	h.runUntil("ledger show --kind outcome --json", `"side":"buy"`)
	// The kernel holds for three ticks only, so the ledger is cut after the buy.
	segment := strings.Repeat("0", 20) + ".log"
	records := strings.Split(readText(t, "ledger/"+segment), "\n")
	bought := slices.IndexFunc(records, func(line string) bool { return strings.Contains(line, `"kind":"outcome"`) })
	for _, typo := range [][2]string{
		{"min_quorum", "min_qorum"}, {"[tick]", "[tick"}, {`"specs"`, `"spcs"`}, {`"ledger"`, `"ledgr"`},
	} {
		t.Log(typo[1])
		if err := os.RemoveAll("ledger"); err != nil {
			t.Fatal(err)
		}
		put(t, h.dir+"/ledger", segment, strings.Join(records[:bought+1], "\n"))
		put(t, h.dir, "taud.toml", strings.Replace(good, typo[0], typo[1], 1))
		h.runUntil("ledger show ./ledger --kind outcome --json", `"side":"sell"`)
	}
}

// The prices depend only on the tick's number, so faster ticks make the same trades.
func TestMissionsSampleWinsLosesAndBurnsLong(t *testing.T) {
	tier.Long(t)
	faster := strings.NewReplacer("interval_ms = 250", "interval_ms = 50", "250ms", "50ms",
		"tick_period_ms = 1000", "tick_period_ms = 10000", "deadline: 1s", "deadline: 10s")
	for file, burn := range map[string]string{
		"tau_daemon.toml": "no share to burn is set",
		"agent.yaml":      "A burn of 10 % of that profit follows.",
	} {
		t.Run(file, func(t *testing.T) {
			h := host{t, t.TempDir()}
			put(t, h.dir, file, faster.Replace(readText(t, filepath.Join(filepath.Dir(missionFile), file))))
			t.Setenv("TAUD_CONFIG", file)
			t.Chdir(h.dir)
			h.runUntil("why --tick 52", "tick 52")
			h.expect("why --tick 37 --specs", 0, "profit        failed", "profit_ok=0")
			h.expect("why --tick 50", 0, burn)
			h.expect("trades", 0, "-16.12", " 5.15 ")
		})
	}
}

// The folder is laid out like the original's, with a script for Tau and many older specs.
func TestOriginalsCompleteFileRunsAndKeepsItsKeysToItself(t *testing.T) {
	const secret = "hunter2-hunter2"
	h := host{t, t.TempDir()}
	mission := readText(t, missionFile)
	put(t, h.dir, "taud.toml", mission+strings.ReplaceAll(`
[exchanges.any]
api_key = "KEY" # KEY
[thresholds]
ratio = 0.5
[solver]
log = false
[wallet]
words = ["KEY"]`, "KEY", secret))
	put(t, h.dir, "bin/tau", "#!/bin/sh")
	for _, name := range strings.Fields("a b c d e") {
		put(t, h.dir, "specs/"+name+".tau", "an older kernel")
	}
	t.Setenv("TAUD_CONFIG", "taud.toml")
	t.Chdir(h.dir)
	_, out, warnings := runCLI(t, "check")
	_, converted, _ := runCLI(t, "init", "--from", "taud.toml")
	printed := out + warnings + converted + h.runUntil("status", "taud, paper, simulated prices: Running")
	for _, want := range []string{
		"no effect, so prices and orders are simulated: [exchanges], [thresholds], [solver], [wallet];",
		"bin/tau is a script", "5 .tau files in", "# In place of [wallet], set spec.venue.uniswapV2",
	} {
		if !strings.Contains(printed, want) {
			t.Errorf("want %q, got\n%s", want, printed)
		}
	}
	stored := readText(t, "data/manifest.toml") + readText(t, "ledger/"+strings.Repeat("0", 20)+".log")
	if strings.Contains(printed+stored, secret) || strings.Contains(converted, "Live") {
		t.Errorf("want neither the key nor mode Live, got\n%s%s", printed, readText(t, "data/manifest.toml"))
	}
	put(t, h.dir, "kept.toml", readText(t, "data/manifest.toml"))
	_, kept, _ := runCLI(t, "init", "--from", "kept.toml")
	if settings, _, ok := strings.Cut(kept, "\n# "); !ok || !strings.HasPrefix(converted, settings+"\n# ") {
		t.Errorf("want the kept copy to have the same settings, got\n%s", kept)
	}
	put(t, h.dir, "taud.toml", mission+"[walet]")
	h.expect("check", 2, "walet: unknown key")
}

func TestManifestWithANamespaceHasAStatusOnAHost(t *testing.T) {
	h := host{t, t.TempDir()}
	t.Setenv("TAUD_CONFIG", "agent.yaml")
	t.Chdir(h.dir)
	manifest := configtest.Admitted(fastSpec, "tick: {interval: 50ms, deadline: 10s}")
	put(t, h.dir, "agent.yaml", strings.Replace(manifest, "  name: test\n", "  name: test\n  namespace: trading\n", 1))
	h.runUntil("status", "test, paper, simulated prices: Running")
	h.expect("ledger show --limit 1 --json", 0, `"name":"trading/test"`)
}

func TestSimulatedAndRealPricesHaveTheirOwnLedgers(t *testing.T) {
	h := host{t, t.TempDir()}
	t.Setenv("TAUD_CONFIG", "agent.yaml")
	t.Chdir(h.dir)
	simulated := configtest.Admitted(fastSpec, configtest.Eager, "tick: {interval: 50ms, deadline: 10s}")
	polled := configtest.Admitted(fastSpec, configtest.Eager, "tick: {interval: 50ms, deadline: 10s}",
		fmt.Sprintf("oracle: {minQuorum: 1, sources: [{name: feed, http: {url: %q, price: $.p}}]}", prices(t)))
	const firstBoot = "ledger show --limit 1 --json"
	put(t, h.dir, "agent.yaml", simulated)
	h.runUntil("status", "test, paper, simulated prices: Running")
	_, first, _ := runCLI(t, strings.Fields(firstBoot)...)

	put(t, h.dir, "agent.yaml", polled)
	h.expect("check --manifest-only", 0, "gives test another ledger, and keeps the one of simulated prices in")
	h.runUntil("status", "test, paper: Running")
	h.expect(firstBoot, 0, `"prices":"real"`)
	h.expect("replay data/test/paper/ledger-simulated", 0, ", simulated prices\n")

	put(t, h.dir, "agent.yaml", simulated)
	h.runUntil("status", "test, paper, simulated prices: ")
	h.expect(firstBoot, 0, first)
}
