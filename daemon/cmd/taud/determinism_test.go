package main

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/hack/test/harness/race"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const slowVenue = "venue: {paper: {slippageBps: 3, latency: 60ms}}"

// walk returns a recording of trades, one every 200 to 600 ms. The price wanders, and gaps make it
// stale.
func walk(trades int) string {
	var csv strings.Builder
	csv.WriteString("ts_ms,price,quantity,taker_side\n")
	ms := int64(1_700_000_000_000)
	price := int64(160_000)
	seed := uint64(1)
	for range trades {
		seed ^= seed << 13
		seed ^= seed >> 7
		seed ^= seed << 17
		price = max(price+int64(seed>>20%41)-20, 100_000)
		if ms += 200 + int64(seed>>40%400); seed>>50%200 == 0 {
			ms += 10_000
		}
		fmt.Fprintf(&csv, "%d,%d.%02d,0.%03d,buy\n", ms, price/100, price%100, 1+seed%999)
	}
	return csv.String()
}

// TestBacktestGivesTheSameBytesInEveryProcessLong runs with one processor and with eight, and with the
// race detector if this test has it. It compares the ledger's folder, without the ledger's random
// key and the signatures made with it.
func TestBacktestGivesTheSameBytesInEveryProcessLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	dir := folder(t, "tick: {interval: 250ms}", tradesAtOnce, slowVenue)
	data := filepath.Join(dir, "trades.csv")
	if err := os.WriteFile(data, []byte(walk(3000)), 0o600); err != nil {
		t.Fatal(err)
	}
	runs := []struct {
		name, processors string
		program          func(args ...string) *exec.Cmd
	}{
		{"on one processor", "1", func(args ...string) *exec.Cmd { return taud(t, args...) }},
		{"on eight", "8", func(args ...string) *exec.Cmd { return taud(t, args...) }},
	}
	if race.Enabled { // else there are no two binaries to compare, and nothing to build
		runs[0].name = "with the race detector on one processor"
		runs[1].name = "with the race detector on eight"
		runs = append(runs, runs[1])
		runs[2].name = "without the race detector"
		runs[2].program = func(args ...string) *exec.Cmd { return plain(t, args...) }
	}
	var first map[string]string
	var summary string
	for i, c := range runs {
		out := filepath.Join(dir, fmt.Sprint("ledger", i))
		cmd := c.program("backtest", "--config", filepath.Join(dir, "agent.yaml"), "--data", data,
			"--segment-bytes=65536", "--ledger", out, "--json")
		cmd.Env = append(cmd.Env, "GOMAXPROCS="+c.processors)
		code, stdout, stderr := exited(t, cmd)
		if code != 0 {
			t.Fatalf("%s: exit %d: %s", c.name, code, stderr)
		}
		stdout = regexp.MustCompile(`"took_ns":[0-9]+`).ReplaceAllString(stdout, `"took_ns":0`)
		files := withoutKey(t, out)
		if first == nil {
			first = files
			summary = stdout
			if left := lacking(t, out, `"result":"pending"`, `"result":"filled"`, `"OracleStale"`); len(left) > 0 {
				t.Fatalf("expected %v in the ledger, found none: the test shows nothing", left)
			}
			continue
		}
		if stdout != summary {
			t.Errorf("%s: another summary:\n%s\n%s", c.name, summary, stdout)
		}
		for name, content := range first {
			if files[name] != content {
				t.Errorf("%s: %s differs", c.name, name)
			}
		}
		if len(files) != len(first) || len(first) < 10 {
			t.Errorf("%s: expected the same files, and many segments among them, found %d and %d",
				c.name, len(first), len(files))
		}
	}
}

// lacking returns the texts that no record of the ledger contains.
func lacking(t *testing.T, dir string, texts ...string) []string {
	t.Helper()
	all := strings.Join(lines(t, dir), "\n")
	return slices.DeleteFunc(texts, func(text string) bool { return strings.Contains(all, text) })
}

// plain returns the path of the program as it is shipped.
func plain(t *testing.T, args ...string) *exec.Cmd {
	t.Helper()
	file := filepath.Join(t.TempDir(), "taud")
	tier.Build(t, file, ".")
	c := exec.CommandContext(t.Context(), file, args...)
	c.Env = os.Environ()
	return c
}

// withoutKey returns every file of a ledger's folder, without what depends on its random key.
func withoutKey(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		b, err := os.ReadFile(filepath.Join(dir, e.Name()))
		if err != nil {
			t.Fatal(err)
		}
		switch e.Name() {
		case "ledger.key", "ledger.pub":
			b = nil
		case "checkpoint":
			b, _, _ = bytes.Cut(b, []byte("\n\n")) // what is signed
		}
		files[e.Name()] = string(b)
	}
	return files
}

func lines(t *testing.T, dir string) (all []string) {
	t.Helper()
	for rec, err := range ledger.Scan(dir, 0) {
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, string(rec.Line))
	}
	return all
}

// TestLedgerOfAKilledDaemonReplaysToTheSameBytesLong runs in real time, with late fills. The
// simulation adds the faults of a venue.
func TestLedgerOfAKilledDaemonReplaysToTheSameBytesLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	dir := folder(t, tradesAtOnce, slowVenue,
		"quarantine: {clearTicks: 2}", "oracle: {sources: [{name: a, simulated: {seed: 3, stepBps: 5}}]}")
	config := filepath.Join(dir, "agent.yaml")
	ledgerDir := ledgerOf(t, dir)
	segment := filepath.Join(ledgerDir, strings.Repeat("0", 20)+".log")
	deadline := time.Now().Add(2 * time.Minute)
	missing := func() []string { return lacking(t, ledgerDir, `"result":"filled"`, `"result":"pending"`) }
	for boot := 0; boot < 2 || len(missing()) > 0; boot++ {
		if time.Now().After(deadline) {
			t.Fatalf("the venue did not do %v", missing())
		}
		before := size(segment)
		c := taud(t, "run", "--config", config)
		var out bytes.Buffer
		c.Stdout = &out
		c.Stderr = &out
		if err := c.Start(); err != nil {
			t.Fatal(err)
		}
		ended := make(chan struct{})
		go func() { _ = c.Wait(); close(ended) }()
		for size(segment) < before+100_000 && time.Now().Before(deadline) {
			select {
			case <-ended:
				t.Fatalf("it ended by itself: %s", &out)
			case <-time.After(10 * time.Millisecond):
			}
		}
		_ = c.Process.Kill()
		<-ended
	}
	for _, args := range [][]string{{"replay", ledgerDir}, {"ledger", "verify", ledgerDir}} {
		code, out, stderr := exited(t, taud(t, args...))
		if code != 0 && !(args[0] == "ledger" && strings.Contains(stderr, "torn")) {
			t.Fatalf("%v: exit %d: %s %s", args, code, out, stderr)
		}
		t.Logf("%s", out)
	}
}
