package ledger

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// withHole returns a segment whose n-th line from the end begins with 100 zeros.
func withHole(segment string, n int) string {
	lines := strings.SplitAfter(segment, "\n")
	at := len(lines) - 1 - n
	lines[at] = strings.Repeat("\x00", 100) + lines[at][100:]
	return strings.Join(lines, "")
}

func TestRecoverySurvivesOnlySomeHoles(t *testing.T) {
	good, _ := tamperLedger(t, "ours", 1) // 44 records, and a checkpoint of 42
	alien, _ := tamperLedger(t, "else", 2)
	tail := segmentName(36)
	lines := strings.SplitAfter(good[tail], "\n")
	for name, c := range map[string]struct {
		files map[string]string
		want  uint64 // the records that Open finds; 0 if it refuses the ledger
	}{
		"in the last record":         {map[string]string{tail: withHole(good[tail], 1)}, 43},
		"in the record before":       {map[string]string{tail: withHole(good[tail], 2)}, 0},
		"in the first unsigned one":  {map[string]string{tail: withHole(strings.Join(lines[:7], ""), 1)}, 42},
		"in a signed last record":    {map[string]string{tail: withHole(strings.Join(lines[:6], ""), 1)}, 0},
		"an empty checkpoint":        {map[string]string{checkpointName: ""}, 44},
		"a checkpoint of zeros":      {map[string]string{checkpointName: "\x00\x00"}, 44},
		"a checkpoint of other text": {map[string]string{checkpointName: "x"}, 0},
		"no checkpoint, another key": {map[string]string{checkpointName: "", keyName: alien[keyName]}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			files := maps.Clone(good)
			maps.Copy(files, c.files)
			dir := place(t, files)
			l, found, err := Open(dir, Options{SegmentBytes: 2000})
			if c.want == 0 {
				if !errors.As(err, new(*CorruptionError)) {
					t.Fatalf("want a CorruptionError, got %v", err)
				}
				return
			}
			if err != nil || found.Head.Size != c.want {
				t.Fatalf("want %d records, got %+v, %v", c.want, found, err)
			}
			if err := l.Close(); err != nil {
				t.Fatal(err)
			}
			if _, err := Verify(dir, VerifyOptions{Key: strings.TrimSpace(good[publicName])}); err != nil {
				t.Errorf("after the start: %v", err)
			}
		})
	}
}

func TestEmptyCheckpointHidesNoLossOfAllRecords(t *testing.T) {
	good, _ := tamperLedger(t, "ours", 1)
	dir := place(t, map[string]string{checkpointName: "", keyName: good[keyName], publicName: good[publicName]})
	if _, _, err := Open(dir, Options{}); !errors.As(err, new(*CorruptionError)) {
		t.Errorf("want a CorruptionError, got %v", err)
	}
}

func TestCommittedRecordIsInTheFolder(t *testing.T) {
	replaced := func(path string) error {
		content, err := os.ReadFile(path)
		return errors.Join(err, os.Remove(path), os.WriteFile(path, content, 0o600))
	}
	for name, c := range map[string]struct {
		segmentBytes int64
		do           func(segment string) error
		fails        string // "" if the segment is written back
	}{
		"the segment is replaced":     {0, replaced, ""},
		"the segment is deleted":      {0, os.Remove, ""},
		"the full segment is deleted": {200, os.Remove, ""},
		"the segment is truncated":    {0, func(path string) error { return os.Truncate(path, 0) }, "was modified"},
		"the folder is deleted": {0, func(path string) error { return os.RemoveAll(filepath.Dir(path)) },
			"was deleted or replaced"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := fastDir(t)
			warnings := 0
			l, _ := open(t, dir, Options{SegmentBytes: c.segmentBytes, Warn: func(string) { warnings++ }})
			commit(t, l, KindBoot, 1, ``)
			if err := c.do(filepath.Join(dir, segmentName(0))); err != nil {
				t.Fatal(err)
			}
			_, err := l.Commit(KindTick, testMs, 1, nil)
			if c.fails != "" {
				if !errors.Is(err, ErrPoisoned) || !strings.Contains(err.Error(), c.fails) {
					t.Fatalf("want a poisoned ledger and %q, got %v", c.fails, err)
				}
				return
			}
			commit(t, l, KindTick, 1, ``)
			if got := len(records(t, dir, 0)); got != 3 || warnings != 1 {
				t.Errorf("want 3 records and 1 warning, got %d and %d", got, warnings)
			}
		})
	}
}
