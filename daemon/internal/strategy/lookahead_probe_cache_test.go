package strategy_test

import (
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
)

// countsCalls prints a line for each computation, and warns of a short window.
const countsCalls = `
import os, sys, taud, helper
def wants(c):
    print("computed", file=sys.stderr, flush=True)
    return ["long" if i >= helper.FIRST else "flat" for i in range(len(c["time"]))]
taud.run(wants, 5, lambda c, i, signal, position: None)
`

func TestProbeCacheSkipsOnlyUnchangedCodeOnUnchangedCandles(t *testing.T) {
	t.Parallel()
	p := program(t, countsCalls, long).Program
	cache := strategy.ProbeCache{Dir: t.TempDir()}
	write := func(path, text string) {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	helper := filepath.Join(filepath.Dir(p.Command[1]), "helper.py")
	write(helper, "FIRST = 20")
	candles := walk(40)
	var probedWarnings string
	for _, step := range []struct {
		name   string
		change func()
		probed bool
	}{
		{"first run", func() {}, true},
		{"second run", func() {}, false},
		{"another file in the folder", func() { write(filepath.Join(p.Dir, "report.html"), "") }, false},
		{"edited script", func() { write(p.Command[1], countsCalls+"# edited") }, true},
		{"edited module", func() { write(helper, "FIRST = 20 # edited") }, true},
		{"new module in the working folder", func() { write(filepath.Join(p.Dir, "more.py"), "") }, true},
		{"another variable", func() { p.Env = []string{"A=1"} }, true},
		{"another file of candles", func() { cache.Candles = "other" }, true},
		{"another part of it", func() { candles = walk(41) }, true},
		{"the same again", func() {}, false},
	} {
		step.change()
		var stderr strings.Builder
		p.Stderr = &stderr
		b, warnings := batch(t, 1)
		b.Candles = candles
		b.Probes = cache
		signals, err := b.Signals(t.Context(), p)
		if err != nil {
			t.Fatalf("%s: %v", step.name, err)
		}
		trade(t, signals, candles, nil)
		if err := b.Close(); err != nil {
			t.Fatal(err)
		}
		// One computation is for the trial request, and one for all candles.
		if n := strings.Count(stderr.String(), "computed"); n > 2 != step.probed {
			t.Errorf("%s: the signals were computed %d times, want probes: %v", step.name, n, step.probed)
		}
		if step.probed {
			probedWarnings = warnings.String()
		}
		if got := warnings.String(); got != probedWarnings || !strings.Contains(got, "only its window") {
			t.Errorf("%s: expected the warnings of the probes, %q, found %q", step.name, probedWarnings, got)
		}
	}
}

func TestProbeCacheRefusesLookAheadAtEachRun(t *testing.T) {
	t.Parallel()
	// The file is in no folder of the strategy's own, as a library is. Only the signals show its change.
	library := t.TempDir()
	p := program(t, `
import os, taud
shift = int(open(os.environ["LIBRARY"] + "/shift").read())
def wants(candles):
    c = candles["close"]
    return ["long" if 0 <= i + shift < len(c) and c[i + shift] > x else "flat" for i, x in enumerate(c)]
taud.run(wants, 5)
`, long).Program
	p.Env = []string{"LIBRARY=" + library}
	cache := strategy.ProbeCache{Dir: t.TempDir()}
	for _, shift := range []string{"-1", "1", "1"} {
		if err := os.WriteFile(filepath.Join(library, "shift"), []byte(shift), 0o600); err != nil {
			t.Fatal(err)
		}
		b, _ := batch(t, 100)
		b.Probes = cache
		_, err := b.Signals(t.Context(), p)
		if refused := err != nil && strings.Contains(err.Error(), "look-ahead"); refused != (shift == "1") {
			t.Errorf("a shift of %s: found the error %v", shift, err)
		}
	}
}

func TestUserProbeCacheKeepsOneMonth(t *testing.T) {
	t.Setenv("HOME", t.TempDir())
	t.Setenv("XDG_CACHE_HOME", "")
	var dir string
	for _, month := range []time.Month{time.March, time.April} {
		dir = strategy.UserProbeCache(time.Date(2026, month, 9, 0, 0, 0, 0, time.UTC)).Dir
		if err := os.MkdirAll(dir, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	strategy.UserProbeCache(time.Date(2026, time.April, 30, 0, 0, 0, 0, time.UTC))
	got, _ := filepath.Glob(filepath.Join(dir, "..", "*"))
	if diff := cmp.Diff([]string{dir}, got); diff != "" {
		t.Errorf("folders (-want +got):\n%s", diff)
	}
}

// Each computation waits for the other, so one at a time would time out.
func TestBatchComputesCandidatesConcurrently(t *testing.T) {
	t.Parallel()
	meeting := t.TempDir()
	p := program(t, `
import os, sys, time, taud
def wants(c, name):
    if len(c["time"]) > 1000:
        print(name, file=sys.stderr, flush=True)
        while len(os.listdir(os.environ["MEETING"])) < 2:
            time.sleep(0.01)
    return ["flat"] * len(c["time"])
taud.run(wants, 1)
`, long).Program
	p.Env = []string{"MEETING=" + meeting}
	p.Stderr = arrivals(meeting)
	b, _ := batch(t, 1001)
	var running sync.WaitGroup
	for _, name := range []string{"a", "b"} {
		running.Go(func() {
			own := p
			own.Command = append(p.Command[:2:2], name)
			if _, err := b.Signals(t.Context(), own); err != nil {
				t.Error(err)
			}
		})
	}
	running.Wait()
}

// arrivals is a folder that gets a file for each line.
type arrivals string

func (a arrivals) Write(line []byte) (int, error) {
	file, err := os.CreateTemp(string(a), "")
	if err != nil {
		return 0, err
	}
	return len(line), file.Close()
}

func TestRepeatMustMatchWants(t *testing.T) {
	for reply, want := range map[string]string{
		`{"wants": ["keep", "long"], "repeat": [2, 1]}`:  "",
		`{"wants": ["keep", "long"], "repeat": [3]}`:     "repeat: expected 2 counts above 0, one for each of wants",
		`{"wants": ["keep", "long"], "repeat": [4, -1]}`: "repeat: expected 2 counts above 0",
		`{"wants": ["keep"], "repeat": [99999999999]}`:   "wants: expected 3 signals",
	} {
		t.Run(reply, func(t *testing.T) {
			t.Parallel()
			b, _ := batch(t, 3)
			_, err := b.Signals(t.Context(), program(t, `
import json, sys
for line in sys.stdin:
    q = json.loads(line)
    if "candles" not in q:
        print(json.dumps({"tick": q["tick"], "want": "keep", "window": 3}), flush=True)
    elif len(q["candles"]["time"]) < 3:
        print(json.dumps({"wants": ["keep"] * len(q["candles"]["time"])}), flush=True)
    else:
        print('`+reply+`', flush=True)
`, long).Program)
			if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
				t.Errorf("expected the error %q, found %v", want, err)
			}
		})
	}
}

func TestProbeCacheRefusesAReviewThatBeginsToLookAhead(t *testing.T) {
	t.Parallel()
	library := t.TempDir()
	p := program(t, `
import os, taud
shift = int(open(os.environ["LIBRARY"] + "/shift").read())
def review(candles, i, signal, position):
    c = candles["close"]
    return "long" if 0 <= i + shift < len(c) and c[i + shift] > c[i] else "flat"
taud.run(lambda c: ["long"] * len(c["time"]), 5, review)
`, long).Program
	p.Env = []string{"LIBRARY=" + library}
	cache := strategy.ProbeCache{Dir: t.TempDir()}
	for _, shift := range []string{"-1", "1"} {
		if err := os.WriteFile(filepath.Join(library, "shift"), []byte(shift), 0o600); err != nil {
			t.Fatal(err)
		}
		b, _ := batch(t, 40)
		b.Probes = cache
		signals, err := b.Signals(t.Context(), p)
		if err != nil {
			t.Fatal(err)
		}
		if got := trade(t, signals, b.Candles, nil); strings.Contains(got, "look-ahead") != (shift == "1") {
			t.Errorf("a shift of %s: found the proposals\n%s", shift, got)
		}
	}
}
