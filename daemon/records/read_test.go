package records_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/internal/show"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/records"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// traded returns an agent that has traded for 120 ticks with a restart, and has sealed several segments.
func traded(t *testing.T) *agenttest.Agent {
	a := agenttest.New(t)
	a.LedgerOptions.SegmentBytes = 32 << 10
	a.Price = agenttest.Wave
	a.Start()
	a.Tick(60)
	a.Restart()
	a.Tick(60)
	a.Stop()
	return a
}

func TestReadBeginsWithTheBooksAndTheSettingsBeforeItsStart(t *testing.T) {
	a := traded(t)
	all := a.Records()
	for i := 0; i < len(all); i += 7 {
		wanted := all[i]
		starts := map[records.Start]uint64{{Seq: wanted.Seq}: wanted.Seq}
		sameTime := func(r *ledger.Record) bool { return r.UnixMilli == wanted.UnixMilli }
		starts[records.Start{MS: wanted.UnixMilli}] = uint64(slices.IndexFunc(all, sameTime))
		if wanted.Kind == ledger.KindTick {
			starts[records.Start{Tick: records.TickNumber(wanted.Line)}] = wanted.Seq
		}
		for start, first := range starts {
			type beginning struct {
				First           uint64
				Books, Settings bool
			}
			var got beginning
			early := 0
			a.Must(records.Read(t.Context(), a.Dir, start, func(r *records.Record) error {
				got = beginning{r.Seq, got.Books || r.HasBooks(), r.Boot() != nil}
				if r.Early {
					early++
					return nil
				}
				return records.Stop
			}))
			if want := (beginning{first, true, true}); got != want || early > 40 {
				t.Errorf("%+v: want %+v after a few early records, got %+v after %d", start, want, got, early)
			}
			start.Bare = true
			a.Must(records.Read(t.Context(), a.Dir, start, func(r *records.Record) error {
				if r.Seq != first {
					t.Errorf("%+v: want record %d first, got %d", start, first, r.Seq)
				}
				return records.Stop
			}))
		}
	}
}

// readers has a call of each reader that needs nothing but a folder.
var readers = map[string]func(ctx context.Context, dir string) error{
	"Read": func(ctx context.Context, dir string) error {
		return records.ReadAll(ctx, dir, func(*records.Record) error { return nil })
	},
	"show": func(ctx context.Context, dir string) error { return show.Records(ctx, io.Discard, dir, show.Filter{}) },
	"trades": func(ctx context.Context, dir string) error {
		_, err := trades.Read(ctx, dir)
		return err
	},
	"trades of a period": func(ctx context.Context, dir string) error {
		_, err := trades.ReadPeriod(ctx, dir, records.Period{SinceMS: 1})
		return err
	},
	"report": func(ctx context.Context, dir string) error {
		_, err := backtest.FromLedger(ctx, dir, 0)
		return err
	},
}

func TestReadersStopWithTheirContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	for name, read := range readers {
		if err := read(ctx, keptLedgers(t)[0]); !errors.Is(err, context.Canceled) {
			t.Errorf("%s: want the context's error, got %v", name, err)
		}
	}
}

func TestReadersReportAChangedByteAsDamage(t *testing.T) {
	a := traded(t)
	sealed, _ := filepath.Glob(filepath.Join(a.Dir, "*.zst"))
	open, _ := filepath.Glob(filepath.Join(a.Dir, "*.log"))
	if len(sealed) < 2 || len(open) != 1 {
		t.Fatalf("want sealed segments and an open one, got %q and %q", sealed, open)
	}
	for _, path := range []string{sealed[0], sealed[len(sealed)-1], open[0]} {
		intact, err := os.ReadFile(path)
		a.Must(err)
		a.Must(os.Chmod(path, 0o600))
		// The window's size at byte 5 of a compressed file changes no record.
		for _, at := range []int{5, 30, len(intact) / 3, len(intact) / 2, len(intact) - 3} {
			changed := bytes.Clone(intact)
			changed[at] ^= 1
			a.Must(os.WriteFile(path, changed, 0o600))
			for name, read := range readers {
				if err := read(t.Context(), a.Dir); !errors.As(err, new(*ledger.CorruptionError)) {
					t.Errorf("%s, byte %d of %s: want damage, got %v", name, at, filepath.Base(path), err)
				}
			}
		}
		a.Must(os.WriteFile(path, intact, 0o600))
	}
}

func TestReadTickForgivesAnotherTypeOnlyInAnotherRelease(t *testing.T) {
	for version, forgiven := range map[int]bool{core.LogicVersion: false, core.LogicVersion - 1: true} {
		dir := t.TempDir()
		l, _, err := ledger.Open(dir, ledger.Options{Durability: ledger.AtSeal})
		if err != nil {
			t.Fatal(err)
		}
		_, errBoot := l.Commit(ledger.KindBoot, 1, 1, fmt.Appendf(nil, `{"rules":%d}`, version))
		_, errTick := l.Commit(ledger.KindTick, 2, 1, []byte(`{"tick":1,"obs":{},"facts":{},"healthy":"yes"}`))
		if err := errors.Join(errBoot, errTick, l.Close()); err != nil {
			t.Fatal(err)
		}
		_, err = records.ReadTick(t.Context(), dir, 1)
		if forgiven != (err == nil) || err != nil && !strings.Contains(err.Error(), "record 1: tick") {
			t.Errorf("logic version %d: want forgiven to be %v, got %v", version, forgiven, err)
		}
	}
}

func TestAdjacentPeriodsAddUpToTheWholeLedger(t *testing.T) {
	a := traded(t)
	type sums struct {
		Closed                      int
		Realized, Fees, Burned, Net int64
		Ticks                       uint64
	}
	add := func(s sums, period records.Period) sums {
		list, err := trades.ReadPeriod(t.Context(), a.Dir, period)
		a.Must(err)
		report, err := backtest.FromPeriod(t.Context(), a.Dir, period, 0)
		a.Must(err)
		for _, row := range list.Rows {
			if row.Status == trades.Closed {
				s.Closed++
			}
		}
		s.Realized += int64(list.RealizedPnL)
		s.Fees += int64(list.Fees)
		s.Burned += int64(list.Burned)
		s.Net += int64(report.PnL.Net)
		s.Ticks += report.Ticks
		return s
	}
	want := add(sums{}, records.Period{})
	if want.Closed < 10 {
		t.Fatalf("want many trades, got %+v", want)
	}
	first := a.Records()[0].UnixMilli
	for second := int64(5); second < 110; second += 7 {
		cut := first + 1000*second
		got := add(add(sums{}, records.Period{UntilMS: cut}), records.Period{SinceMS: cut + 1})
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("cut after %d s (-whole +parts):\n%s", second, diff)
		}
	}
}
