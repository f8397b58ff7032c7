package main

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestValuesOfASetting(t *testing.T) {
	for text, want := range map[string]string{
		"10":                        `[10]`,
		"10,20,50":                  `[10,20,50]`,
		"-10..10/10":                `[-10,0,10]`,
		"0.5..1.5/0.5":              `["0.5",1,"1.5"]`,
		"0.25":                      `["0.25"]`,
		"true,false":                `[true,false]`,
		"a/v35.tau,b/v35.tau":       `["a/v35.tau","b/v35.tau"]`,
		`["python3","x.py"]`:        `[["python3","x.py"]]`,
		`["x.py","1"],["x.py","2"]`: `[["x.py","1"],["x.py","2"]]`,
	} {
		c, err := combine([]string{"some.key=" + text})
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		if got, err := json.Marshal(c.values[0]); err != nil || string(got) != want {
			t.Errorf("%s: expected %s, found %s, %v", text, want, got, err)
		}
	}
	for _, text := range []string{"key", "=1", "key=", "key=1..10", "key=1..10/0", "key=10..1/1", "key=1..10000000/1", "key=a..b/c"} {
		if c, err := combine([]string{text}); err == nil || !strings.HasPrefix(err.Error(), "--set") {
			t.Errorf("%s: expected an error, found %+v, %v", text, c, err)
		}
	}
}

// TestASearchFromTheCommandLine searches four combinations. Then it runs one of them with a ledger.
func TestASearchFromTheCommandLine(t *testing.T) {
	dir := folder(t, func(s string) string { return s })
	candles := "ts_ms,open,high,low,close,volume\n"
	for i := range 400 {
		price := 100 + i*7%13
		candles += fmt.Sprintf("%d,%d,200,1,%d,1\n", 1_700_000_000_000+60_000*i, price, price)
	}
	data := filepath.Join(dir, "candles.csv")
	if err := os.WriteFile(data, []byte(candles), 0o600); err != nil {
		t.Fatal(err)
	}
	args := []string{"backtest", "--config", filepath.Join(dir, "taud.toml"), "--data", data, "--set", "tick.interval_ms=60000",
		"--set", "oracle.max_age_ms=150000"}
	two := append(args[:len(args):len(args)], "--set", "signal.band_bps=0,10", "--set", "signal.target_bps=100..200/100")
	code, stdout, stderr := command(t, append(two, "--csv")...)
	rows, err := csv.NewReader(strings.NewReader(stdout)).ReadAll()
	if code != 0 || err != nil || len(rows) != 5 || rows[0][0] != "signal.band_bps" {
		t.Fatalf("expected a header and 4 combinations, found %d, %s%s, %v", code, stdout, stderr, err)
	}
	if code, stdout, _ := command(t, two...); code != 0 || !strings.Contains(stdout, "Walk-forward result") {
		t.Errorf("found %d, %s", code, stdout)
	}
	if code, _, stderr := command(t, append(two, "--ledger", filepath.Join(dir, "out"))...); code != 2 ||
		!strings.Contains(stderr, "found 4 combinations") {
		t.Errorf("a ledger of a search: expected a refusal, found %d, %s", code, stderr)
	}
	one := append(args[:len(args):len(args)], "--set", "signal.band_bps=10", "--ledger", filepath.Join(dir, "out"))
	if code, stdout, stderr := command(t, one...); code != 0 || !strings.Contains(stdout, "buy and hold") {
		t.Errorf("one combination: found %d, %s%s", code, stdout, stderr)
	}
	if code, _, stderr := command(t, "replay", filepath.Join(dir, "out")); code != 0 {
		t.Errorf("replay: %d, %s", code, stderr)
	}
	if code, _, stderr := command(t, "backtest", "--config", filepath.Join(dir, "taud.toml"), "--data", "sp500-daily",
		"--set", "tick.interval_ms=50000,60000", "--set", "oracle.max_age_ms=150000"); code != 2 ||
		!strings.Contains(stderr, "each price of sp500-daily lasts a tick") {
		t.Errorf("a shipped recording and two intervals: expected a refusal, found %d, %s", code, stderr)
	}
	if code, _, stderr := command(t, append(args, "--set", "signal.band=1")...); code != 2 || !strings.Contains(stderr, "signal.band") {
		t.Errorf("an unknown key: expected its name, found %d, %s", code, stderr)
	}
}
