package backtest_test

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
)

// zigzag returns a file of n candles from 28 January 2024, 05:00, whose price rises and falls by
// some percent within 17 candles.
func zigzag(n int, interval time.Duration) string {
	var csv strings.Builder
	csv.WriteString("date,open,high,low,close,volume\n")
	open := 100.0
	at := time.Date(2024, 1, 28, 5, 0, 0, 0, time.UTC)
	for i := range n {
		last := 100 + float64(i*i%17)/4 + float64(i%101)/100
		fmt.Fprintf(&csv, "%s,%.2f,%.2f,%.2f,%.2f,12.5\n",
			at.Format(time.DateTime), open, max(open, last), min(open, last), last)
		open = last
		at = at.Add(interval)
	}
	return csv.String()
}

func TestDailyCurveChangesNeitherFiguresNorReport(t *testing.T) {
	all := read(t, zigzag(200, time.Hour))
	for from, points := range map[time.Time]int{{}: 10, time.Date(2024, 1, 30, 7, 0, 0, 0, time.UTC): 8} {
		d, err := all.Between(from, time.Time{})
		if err != nil {
			t.Fatal(err)
		}
		result := func(daily bool) (*backtest.Summary, string) {
			s, err := backtest.Run(t.Context(), backtest.Options{
				Config:     handConfig(t),
				Data:       d,
				Specs:      bundled(t),
				DailyCurve: daily,
				Chart:      daily,
			})
			if err != nil {
				t.Fatal(err)
			}
			s.Took = 0
			text, err := json.Marshal(s)
			if err != nil {
				t.Fatal(err)
			}
			var page strings.Builder
			if err := backtest.Report(&page, "test", s); err != nil {
				t.Fatal(err)
			}
			return s, fmt.Sprintf("%s and the report %x", text, sha256.Sum256([]byte(page.String())))
		}
		whole, want := result(false)
		if whole.Statistics.Calmar == nil {
			t.Fatalf("from %v: want a run with a drawdown, got %s", from, want)
		}
		if daily, got := result(true); got != want || len(daily.Curve) != points {
			t.Errorf("from %v: want %d points and %s, got %d and %s", from, points, want, len(daily.Curve), got)
		}
	}
}

// BenchmarkAMillionCandles reads and runs a million candles of one minute, with the built-in signal.
//
//	go test ./daemon/internal/backtest -run '^$' -bench AMillionCandles -benchtime 1x -count 5
func BenchmarkAMillionCandles(b *testing.B) {
	csv := zigzag(1_000_000, time.Minute)
	o := backtest.Options{
		Config: handConfig(b, "strategy: {signal: {bandBps: 5000}}"), Specs: bundled(b), DailyCurve: true,
	}
	b.ReportAllocs()
	for b.Loop() {
		o.Data = read(b, csv)
		if _, err := backtest.Run(b.Context(), o); err != nil {
			b.Fatal(err)
		}
	}
}
