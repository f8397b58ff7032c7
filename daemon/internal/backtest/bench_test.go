package backtest_test

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

// day returns a day of trades, one every 200 to 600 ms, at prices around 1600.
func day() string {
	var csv strings.Builder
	csv.WriteString("ts_ms,price,quantity,taker_side\n")
	seed := uint64(1)
	price := int64(160_000)
	const (
		begun = 1_700_000_000_000
		end   = 1_700_000_000_000 + 86_400_000 - 250
	)
	for ms := int64(begun); ; {
		fmt.Fprintf(&csv, "%d,%d.%02d,0.%03d,buy\n", ms, price/100, price%100, seed%1000)
		if ms == end {
			return csv.String()
		}
		seed ^= seed << 13
		seed ^= seed >> 7
		seed ^= seed << 17
		price = max(price+int64(seed>>20%41)%41-20, 100_000)
		ms = min(ms+200+int64(seed>>40%400)%400, end)
	}
}

// processor returns the processor time of this process. On a busy machine it says more than
// elapsed time.
func processor(b *testing.B) time.Duration {
	var used unix.Rusage
	if err := unix.Getrusage(unix.RUSAGE_SELF, &used); err != nil {
		b.Fatal(err)
	}
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

// dayConfig returns a configuration for day: ticks of 250 ms.
func dayConfig(b *testing.B, more ...string) *config.Config {
	b.Helper()
	c := handConfig(b, append([]string{
		"tick: {interval: 250ms}", "oracle: {minQuorum: 3}", `economics: {capital: "100000"}`,
		"economics: {feeBpsBuy: 1, feeBpsSell: 1}",
	}, more...)...)
	c.Ledger.SegmentBytes = 16 << 20
	return c
}

// BenchmarkBacktestDay runs a day of 250 ms ticks (345,600) with all nine specs. "quiet" never
// trades, and "busy" trades as often as the kernel may. Their difference is what trades cost.
//
//	GOMAXPROCS=1 go test ./daemon/internal/backtest -run '^$' -bench BacktestDay -benchtime 1x -count 5
func BenchmarkBacktestDay(b *testing.B) {
	data := read(b, day())
	for _, c := range []struct {
		name, band string
		recorded   bool
	}{
		{"ledger", "0", true}, {"ledger-quiet", "5000", true}, {"ledger-busy", "-5000", true},
		{"quiet", "5000", false}, {"busy", "-5000", false},
	} {
		b.Run(c.name, func(b *testing.B) {
			config := dayConfig(b, "strategy: {signal: {targetBps: 10, bandBps: "+c.band+"}}")
			defer debug.SetGCPercent(debug.SetGCPercent(200)) // as the command does
			spent := processor(b)
			ticks := uint64(0)
			trades := 0
			for b.Loop() {
				o := backtest.Options{Config: config, Data: data, Specs: bundled(b), ReleaseAfter: time.Minute}
				if c.recorded {
					o.Dir = b.TempDir()
				}
				s, err := backtest.Run(b.Context(), o)
				if err != nil {
					b.Fatal(err)
				}
				ticks += s.Ticks
				trades += len(s.Trades)
			}
			used := processor(b) - spent
			b.ReportMetric(float64(ticks)/used.Seconds(), "ticks/cpu-s")
			b.ReportMetric(float64(ticks)/b.Elapsed().Seconds(), "ticks/s")
			b.ReportMetric(float64(trades)/float64(b.N), "trades")
		})
	}
}

// BenchmarkSearch runs 12 configurations over a day of 250 ms ticks, on one core and on all.
func BenchmarkSearch(b *testing.B) {
	data := read(b, day())
	for _, workers := range []int{1, runtime.GOMAXPROCS(0)} {
		b.Run(fmt.Sprint(workers), func(b *testing.B) {
			defer debug.SetGCPercent(debug.SetGCPercent(200))
			s := &backtest.Search{Markets: []backtest.Recording{{Data: data}},
				HoldoutPercent: 30, Folds: 1, Workers: workers, ReleaseAfter: time.Minute}
			for i := range 12 {
				s.Candidates = append(s.Candidates, backtest.Candidate{Agents: agents(b,
					dayConfig(b, fmt.Sprintf("strategy: {signal: {targetBps: 10, bandBps: %d}}", i)))})
			}
			spent := processor(b)
			for b.Loop() {
				if _, err := s.Run(b.Context()); err != nil {
					b.Fatal(err)
				}
			}
			ticks := float64(b.N * len(s.Candidates) * 345_600)
			b.ReportMetric(ticks/(processor(b)-spent).Seconds(), "ticks/cpu-s")
			b.ReportMetric(ticks/b.Elapsed().Seconds(), "ticks/s")
		})
	}
}

// BenchmarkBacktestWithAProgram runs ema.py, which answers a question at every tick.
//
//	go test ./daemon/internal/backtest -run '^$' -bench BacktestWithAProgram -benchtime 1x -count 5
func BenchmarkBacktestWithAProgram(b *testing.B) {
	ticks := 0
	for b.Loop() {
		traded(b, "ema.py", 100_000, time.Minute)
		ticks += 100_000
	}
	b.ReportMetric(float64(ticks)/b.Elapsed().Seconds(), "ticks/s")
}
