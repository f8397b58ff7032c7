package backtest_test

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/internal/show"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/records"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// BenchmarkLedgerReaders measures questions to a sealed ledger of 15 s ticks with five trades a day, which
// ends today. The metric x-zstd is the CPU time over that of zstd -dc on the same files.
//
// The ledger covers a month, or LEDGER_BENCH_DAYS days. If LEDGER_BENCH_DIR is set, the ledgers are kept
// there for the next run.
//
//	LEDGER_BENCH_DAYS=365 go test ./daemon/internal/backtest -run '^$' -bench LedgerReaders -benchtime 3x
func BenchmarkLedgerReaders(b *testing.B) {
	for _, kind := range []string{"prices", "candles"} {
		b.Run(kind, func(b *testing.B) {
			dir := filepath.Join(cmp.Or(os.Getenv("LEDGER_BENCH_DIR"), b.TempDir()), kind)
			if _, err := os.Stat(dir); err != nil {
				writeLongLedger(b, dir, kind == "candles")
			}
			benchmarkReaders(b, dir)
		})
	}
}

func benchmarkReaders(b *testing.B, dir string) {
	ctx := b.Context()
	floor := decompression(b, dir)
	day := records.Period{SinceMS: time.Now().Add(-24 * time.Hour).UnixMilli()}
	measure := func(name string, read func() error) {
		b.Run(name, func(b *testing.B) {
			before := processor(b)
			for b.Loop() {
				if err := read(); err != nil {
					b.Fatal(err)
				}
			}
			used := (processor(b) - before).Seconds() / float64(b.N)
			b.ReportMetric(used, "cpu-s")
			if floor > 0 {
				b.ReportMetric(used/floor.Seconds(), "x-zstd")
			}
		})
	}
	measure("show-day", func() error { return show.Records(ctx, io.Discard, dir, show.Filter{Period: day}) })
	for name, period := range map[string]records.Period{"day": day, "all": {}} {
		measure("trades-"+name, func() error {
			_, err := trades.ReadPeriod(ctx, dir, period)
			return err
		})
		measure("report-"+name, func() error {
			_, err := backtest.FromPeriod(ctx, dir, period, 0)
			return err
		})
	}
}

// decompression returns the CPU time of zstd -dc on a ledger's segments, or 0 without that program.
func decompression(b *testing.B, dir string) time.Duration {
	files, err := filepath.Glob(filepath.Join(dir, "*.zst"))
	zstd := exec.CommandContext(b.Context(), "zstd", append([]string{"-dc"}, files...)...)
	if err := errors.Join(err, zstd.Run()); err != nil {
		b.Log("no comparison with zstd:", err)
		return 0
	}
	return zstd.ProcessState.UserTime() + zstd.ProcessState.SystemTime()
}

func writeLongLedger(b *testing.B, dir string, candles bool) {
	days, err := strconv.Atoi(cmp.Or(os.Getenv("LEDGER_BENCH_DAYS"), "30"))
	if err != nil {
		b.Fatal("LEDGER_BENCH_DAYS:", err)
	}
	config := handConfig(b, "tick: {interval: 15s}", "oracle: {maxAge: 1m}", `economics: {capital: "100000"}`,
		"strategy: {signal: {bandWindow: 20, bandBps: 60, targetBps: 40}}")
	config.Ledger.SegmentBytes = ledger.DefaultSegmentBytes
	run(b, config, read(b, dips(days, candles)), dir)
	sealing, _, err := ledger.Open(dir, ledger.Options{})
	if err != nil {
		b.Fatal(err)
	}
	if err := errors.Join(sealing.Close(), sealing.SealError()); err != nil {
		b.Fatal(err)
	}
}

// dips returns prices or candles of 15 s up to now. They wander around 2000, and fall by 1 % about five times
// a day.
func dips(days int, candles bool) string {
	const perDay = 24 * 60 * 4
	var csv strings.Builder
	if candles {
		csv.WriteString("ts_ms,open,high,low,close,volume\n")
	} else {
		csv.WriteString("ts_ms,price,quantity,taker_side\n")
	}
	draw := rand.New(rand.NewPCG(1, 1))
	first := time.Now().Truncate(time.Minute).UnixMilli() - int64(days)*perDay*15_000
	open := 2000.0
	for i := range int64(days) * perDay {
		ms := first + i*15_000
		last := open + (2000-open)/20 + draw.NormFloat64()/2
		if draw.IntN(perDay/5) == 0 {
			last -= 20
		}
		volume := 1 + 9*draw.Float64()
		if candles {
			fmt.Fprintf(&csv, "%d,%.2f,%.2f,%.2f,%.2f,%.4f\n",
				ms, open, max(open, last)+draw.Float64(), min(open, last)-draw.Float64(), last, volume)
		} else {
			fmt.Fprintf(&csv, "%d,%.2f,%.4f,buy\n", ms, last, volume)
		}
		open = last
	}
	return csv.String()
}
