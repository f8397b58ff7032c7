package show_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/show"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

func showLedger(t *testing.T) string {
	dir := t.TempDir()
	l, _, err := ledger.Open(dir, ledger.Options{SegmentBytes: 500, Plain: true})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	ms := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC).UnixMilli()
	commit := func(kind ledger.Kind, epoch uint64, body string) {
		if _, err := l.Commit(kind, ms, epoch, []byte(body)); err != nil {
			t.Fatal(err)
		}
	}
	commit(ledger.KindBoot, 1, `{"origin":"x"}`)
	for _, body := range []string{
		`{"tick":1,"buy":false}`, `{"tick":2,"buy":true}`, `{"tick":3,"why":"` + strings.Repeat("é", 80) + `"}`,
	} {
		commit(ledger.KindTick, 1, body)
		commit(ledger.KindOutcome, 1, strings.Replace(body, "buy", "filled", 1))
	}
	commit(ledger.KindTick, 2, `{"tick":"not a number"}`)
	return dir
}

func TestShowFilters(t *testing.T) {
	dir := showLedger(t)
	cases := []struct {
		name   string
		filter show.Filter
		seqs   []uint64
	}{
		{"everything", show.Filter{}, []uint64{0, 1, 2, 3, 4, 5, 6, 7}},
		{"one kind", show.Filter{Kinds: []ledger.Kind{ledger.KindOutcome}}, []uint64{2, 4, 6}},
		{"two kinds", show.Filter{Kinds: []ledger.Kind{ledger.KindBoot, ledger.KindTick}}, []uint64{0, 1, 3, 5, 7}},
		{"from a tick", show.Filter{FromTick: 2}, []uint64{3, 4, 5, 6}},
		{"up to a tick", show.Filter{ToTick: 2}, []uint64{1, 2, 3, 4}},
		{"one tick of one kind",
			show.Filter{Kinds: []ledger.Kind{ledger.KindTick}, FromTick: 2, ToTick: 2}, []uint64{3}},
		{"from a record", show.Filter{From: 6}, []uint64{6, 7}},
		{"a limit", show.Filter{From: 2, Limit: 3}, []uint64{2, 3, 4}},
		{"none", show.Filter{FromTick: 9}, nil},
	}
	var lines [][]byte
	for r, err := range ledger.Scan(dir, 0) {
		if err != nil {
			t.Fatal(err)
		}
		lines = append(lines, bytes.Clone(r.Line))
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			var want bytes.Buffer
			for _, seq := range c.seqs {
				want.Write(append(lines[seq], '\n'))
			}
			c.filter.JSON = true
			var got bytes.Buffer
			if err := show.Records(t.Context(), &got, dir, c.filter); err != nil || got.String() != want.String() {
				t.Errorf("%v: expected\n%s\nfound\n%s", err, &want, &got)
			}
		})
	}
}

func TestShowWritesATable(t *testing.T) {
	var got strings.Builder
	if err := show.Records(t.Context(), &got, showLedger(t), show.Filter{From: 3, Limit: 3}); err != nil {
		t.Fatal(err)
	}
	rows := strings.Split(strings.TrimSuffix(got.String(), "\n"), "\n")
	if len(rows) != 4 || !strings.HasPrefix(rows[0], "     SEQ  TIME") {
		t.Fatalf("expected a title and three rows, found\n%s", got.String())
	}
	if !strings.HasPrefix(rows[1], `       3  2026-01-01T00:00:00.000Z  tick          1         2  `) ||
		!strings.HasSuffix(rows[1], `  {"tick":2,"buy":true}`) {
		t.Errorf("row %q", rows[1])
	}
	if !strings.HasSuffix(rows[3], "é...") {
		t.Errorf("a long body is not cut at a character: %q", rows[3])
	}
}

type brokenPipe struct{}

func (brokenPipe) Write([]byte) (int, error) { return 0, os.ErrClosed }

func TestShowEndsWithWhatWentWrong(t *testing.T) {
	dir := showLedger(t)
	if err := show.Records(t.Context(), brokenPipe{}, dir, show.Filter{}); !errors.Is(err, os.ErrClosed) {
		t.Errorf("a closed output: %v", err)
	}
	segments, _ := filepath.Glob(filepath.Join(dir, "*.log")) // The pattern is valid.
	last := filepath.Base(segments[1])
	content, err := os.ReadFile(filepath.Join(dir, last))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, last),
		bytes.Replace(content, []byte("true"), []byte("trux"), 1), 0o600); err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	var damage *ledger.CorruptionError
	if err := show.Records(t.Context(), &out, dir, show.Filter{JSON: true}); !errors.As(err, &damage) ||
		damage.Segment != last ||
		out.Len() == 0 {
		t.Errorf("damage: %v after %d bytes", err, out.Len())
	}
}
