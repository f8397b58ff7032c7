package logging

import (
	"bytes"
	"encoding/json"
	"errors"
	"log"
	"log/slog"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"
)

func TestParseLevel(t *testing.T) {
	for name, want := range map[string]slog.Level{
		"":      slog.LevelInfo,
		"warn":  slog.LevelWarn,
		"error": slog.LevelError,
		"DEBUG": slog.LevelDebug,
	} {
		if got, err := ParseLevel(name); err != nil || got != want {
			t.Errorf("%q: got %v, %v; want %v", name, got, err, want)
		}
	}
	for _, name := range []string{"loud", "5", "trace"} {
		_, err := ParseLevel(name)
		if err == nil || err.Error() != `expected debug, info, warn or error, found "`+name+`"` {
			t.Errorf("%q: got %v, want an error that lists the levels", name, err)
		}
	}
}

// lines decodes the log, which must be one JSON object a line.
func lines(t *testing.T, b *bytes.Buffer) (all []map[string]any) {
	t.Helper()
	for line := range strings.Lines(b.String()) {
		var m map[string]any
		if err := json.Unmarshal([]byte(line), &m); err != nil {
			t.Fatalf("%q: %v", line, err)
		}
		all = append(all, m)
	}
	return all
}

func TestLinesSayWhatHappened(t *testing.T) {
	var b bytes.Buffer
	l := New(&b, slog.LevelInfo).WithName("loop")
	l.Info("tick\nend", "tick", 5, "took", 1500*time.Millisecond)
	l.Error(errors.New("no quorum"), "refused", "sources", []string{"a"})
	l.V(1).Info("facts")
	got := lines(t, &b)
	if len(got) != 2 {
		t.Fatalf("%d lines: %s", len(got), b.String())
	}
	m := got[0]
	if m["msg"] != "tick\nend" || m["level"] != "INFO" || m["tick"] != 5.0 || m["took"] != "1.5s" ||
		m["logger"] != "loop" {
		t.Errorf("got %v", m)
	}
	if m := got[1]; m["level"] != "ERROR" || m["err"] != "no quorum" {
		t.Errorf("got %v", m)
	}
	if ts := got[0]["time"].(string); !regexp.MustCompile(`^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$`).MatchString(ts) {
		t.Errorf("time %q", ts)
	}
}

func TestLevelCanChangeWhileItRuns(t *testing.T) {
	var b bytes.Buffer
	var level slog.LevelVar
	l := New(&b, &level)
	for _, c := range []struct {
		level slog.Level
		v     int
		want  bool
	}{
		{slog.LevelInfo, 0, true},
		{slog.LevelInfo, 1, false},
		{slog.LevelDebug, 1, true},
		{slog.LevelDebug, 4, true},
		{slog.LevelDebug, 5,
			false},
		{slog.LevelWarn, 0, false},
	} {
		b.Reset()
		level.Set(c.level)
		l.V(c.v).Info("x")
		if got := b.Len() > 0; got != c.want {
			t.Errorf("V(%d) at %v: written %v, want %v", c.v, c.level, got, c.want)
		}
	}
}

func TestVerboseLineHasTheLevelDebug(t *testing.T) {
	var b bytes.Buffer
	New(&b, slog.LevelDebug).V(1).Info("x")
	NewText(&b, slog.LevelDebug).V(1).Info("x")
	if got := b.String(); !strings.Contains(got, `"level":"DEBUG"`) || !strings.Contains(got, " DEBUG x") {
		t.Errorf("expected the level DEBUG in JSON and in text, found\n%s", got)
	}
}

func TestLibrariesLogTheSameWay(t *testing.T) {
	var b bytes.Buffer
	SetDefault(New(&b, slog.LevelInfo))
	defer SetDefault(logr.Discard())
	klog.InfoS("from client-go", "n", 1)
	slog.Warn("from a library")
	log.Printf("Unsolicited response starting with %q", "an echoed key") // as net/http does; dropped
	got := lines(t, &b)
	if len(got) != 2 || got[0]["logger"] != "kubernetes" || got[0]["msg"] != "from client-go" ||
		got[1]["level"] != "WARN" {
		t.Errorf("got %v", got)
	}
}

func TestTerminalHidesRoutineButNoWarning(t *testing.T) {
	var b bytes.Buffer
	l := Narrated(NewText(&b, slog.LevelInfo)).WithValues("agent", "eth")
	l.Info("action", "n", 1)
	Warn(l, "action", "n", 2)
	Narrated(NewText(&b, slog.LevelDebug)).Info("action", "n", 3)
	got := regexp.MustCompile(`(?m)^.*Z `).ReplaceAllString(b.String(), "")
	if want := "WARN eth: action  n=2\naction  n=3\n"; got != want {
		t.Errorf("want\n%sgot\n%s", want, got)
	}
}

func TestTerminalShowsASentenceAlone(t *testing.T) {
	var b bytes.Buffer
	for _, level := range []slog.Level{slog.LevelInfo, slog.LevelDebug} {
		Warn(NewText(&b, level).WithValues("agent", "eth"), "warning", "tick", 1, "detail", Sentence("No\nprice."))
	}
	got := regexp.MustCompile(`(?m)^.*Z `).ReplaceAllString(b.String(), "")
	const want = `WARN eth: No\nprice.` + "\n" + `WARN eth: warning  tick=1 detail="No\nprice."` + "\n"
	if got != want {
		t.Errorf("want\n%sgot\n%s", want, got)
	}
}

func TestTerminalGetsOneReadableLineForEachMessage(t *testing.T) {
	var b bytes.Buffer
	l := NewText(&b, slog.LevelInfo)
	l.Info("ticking")
	Warn(l.WithValues("source", "a"), "slow\n\x1b[2Jforged", "took", 1500*time.Millisecond, "detail", "x\ny")
	l.V(1).Info("facts")
	got := regexp.MustCompile(`(?m)^\d{4}-\d\d-\d\d \d\d:\d\d:\d\dZ `).ReplaceAllString(b.String(), "TIME ")
	const want = "TIME ticking\n" + `TIME WARN slow\n\u001b[2Jforged  source=a took=1.5s detail="x\ny"` + "\n"
	if got != want {
		t.Errorf("want\n%sgot\n%s", want, got)
	}
}

func TestNarratedLeavesJSONUnchanged(t *testing.T) {
	var b bytes.Buffer
	Narrated(New(&b, slog.LevelInfo)).Info("action", "n", 1)
	if want := `"msg":"action","n":1}`; !strings.Contains(b.String(), want) {
		t.Errorf("want %s, got %s", want, &b)
	}
}
