package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// TestWhatInitWritesIsGoodAndIsNeverOverwritten checks the files of taud init, and runs the
// strategy in a backtest.
func TestWhatInitWritesIsGoodAndIsNeverOverwritten(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "agent")
	if code, _, stderr := command(t, "init", dir); code != 0 {
		t.Fatal(stderr)
	}
	file := filepath.Join(dir, "agent.yaml")
	ema := filepath.Join(dir, "strategy", "ema.py")
	if code, out, stderr := command(t, "check", "--config", file, "--", "python3", ema); code != 0 || !strings.Contains(out, "v35_long_hold.tau") {
		t.Fatalf("expected a good file and the long-hold kernel, found %d, %s%s", code, out, stderr)
	}
	before, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if code, _, stderr := command(t, "init", dir); code != 2 || !strings.Contains(stderr, "nothing was written") {
		t.Errorf("a second init: expected a refusal, found %d, %s", code, stderr)
	}
	if after, err := os.ReadFile(file); err != nil || string(after) != string(before) {
		t.Errorf("the file was changed: %v", err)
	}
	tier.Program(t, "python3")
	csv := "ts_ms,open,high,low,close,volume\n"
	for i := range 200 {
		price := []string{"100", "101", "103", "106", "104", "101", "98", "97"}[i/10%8]
		csv += strings.Join([]string{"17000000" + string(rune('0'+i/100)) + string(rune('0'+i/10%10)) + string(rune('0'+i%10)) + "00", price,
			price, price, price, "1"}, ",") + "\n"
	}
	data := filepath.Join(dir, "candles.csv")
	if err := os.WriteFile(data, []byte(csv), 0o600); err != nil {
		t.Fatal(err)
	}
	ledger := filepath.Join(dir, "backtest")
	if code, out, stderr := command(t, "backtest", "--config", file, "--data", data, "--ledger", ledger, "--", "python3", ema); code != 0 ||
		!strings.Contains(out, "trades") {
		t.Fatalf("backtest: %d, %s%s", code, out, stderr)
	}
	if code, out, stderr := command(t, "why", "--ledger", ledger); code != 0 || !strings.Contains(out, "the strategy wanted") {
		t.Errorf("why: %d, %s%s", code, out, stderr)
	}
	if code, _, stderr := command(t, "replay", ledger); code != 0 {
		t.Errorf("replay: %d, %s", code, stderr)
	}
}
