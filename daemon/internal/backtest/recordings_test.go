package backtest_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/series"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// TestShippedSeriesAsCandlesLong runs the daily closes of the S&P 500 as candles of one day each.
func TestShippedSeriesAsCandlesLong(t *testing.T) {
	tier.Long(t)
	recorded, err := series.Get("sp500-daily")
	if err != nil {
		t.Fatal(err)
	}
	const day = 24 * time.Hour
	var csv strings.Builder
	csv.WriteString("ts_ms,open,high,low,close,volume\n")
	for _, row := range recorded.Rows {
		at, err := time.Parse(time.DateOnly, row.Date())
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprintf(&csv, "%d,%[2]s,%[2]s,%[2]s,%[2]s,0\n", at.UnixMilli(), row.Price)
	}
	c := handConfig(t, `economics: {capital: "100000"}`)
	dir := t.TempDir()
	s := run(t, c, read(t, csv.String()), dir)
	if s.Data.SpacingMS != day.Milliseconds() {
		t.Fatalf("%+v", s.Data)
	}
	if len(s.Trades) < 100 || s.Ticks != uint64(len(recorded.Rows)) || s.FreshTicks != s.Ticks {
		t.Errorf("%d trades in %d ticks, %d of them fresh: expected a market that trades, and is closed at weekends",
			len(s.Trades), s.Ticks, s.FreshTicks)
	}
	replayAll(t, dir)
}

// TestRecordedMarkets runs recordings that the project may not publish. Without them it is
// skipped and says so.
func TestRecordedMarkets(t *testing.T) {
	for _, m := range []struct {
		file    string
		changes []string
	}{
		{"ethusdt-trades-2023-02-02.csv", []string{
			"tick: {interval: 250ms}", `economics: {gasUnitCost: "0"}`,
			`economics: {capital: "100000"}`,
		}},
		{"altbtc-1m-2017-11.csv", []string{
			`economics: {gasUnitCost: "0"}`,
		}},
	} {
		t.Run(m.file, func(t *testing.T) {
			file := filepath.Join("..", "..", "..", "..", "shared", "market", m.file)
			if _, err := os.Stat(file); err != nil {
				t.Skipf("no recorded market at %s", file)
			}
			dir := t.TempDir()
			s := run(t, handConfig(t, m.changes...), readFile(t, file), dir)
			if len(s.Trades) == 0 || s.EquityEnd != s.EquityStart+s.PnL.Net-s.Burned {
				t.Errorf("%+v", s.PnL)
			}
			replayAll(t, dir)
		})
	}
}
