package backtest_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/hack/test/harness/plain"
)

// buyer returns a configuration that buys at the second tick, without costs or slippage.
func buyer(t *testing.T, more ...string) *config.Config {
	t.Helper()
	return handConfig(t, append([]string{"venue: {paper: {slippageBps: 0}}",
		`economics: {feeBpsBuy: 0, feeBpsSell: 0, gasUnitCost: "0", slippageBpsLimit: 5000}`}, more...)...)
}

// TestOrderMeetsTheNextPrice checks the price of the first buy. The agent decides on it at the
// second tick, one second after the first row.
func TestOrderMeetsTheNextPrice(t *testing.T) {
	trades := []string{"0,100", "1000,100", "1001,101", "1400,102", "3000,103", "4000,103", "5000,103", "9000,103"}
	candles := []string{"-1000,99,100", "0,100,100", "1000,107,103", "2000,108,103", "3000,109,103", "4000,103,103",
		"5000,103,103", "6000,103,103", "7000,103,103",
		"8000,103,103"}
	for _, c := range []struct {
		kind    backtest.Kind
		latency int
		want    string
	}{
		{backtest.Trades, 0, "101"},
		{backtest.Trades, 1, "102"},
		{backtest.Trades, 500, "103"},
		{backtest.Candles, 0, "107"},
		{backtest.Candles, 999, "107"}, // it arrives while the candle lasts
		{backtest.Candles, 1000, "108"},
	} {
		t.Run(fmt.Sprint(c.kind, c.latency), func(t *testing.T) {
			var csv strings.Builder
			if c.kind == backtest.Trades {
				csv.WriteString("ts_ms,price,quantity,taker_side\n")
				for _, row := range trades {
					at, price, _ := strings.Cut(row, ",")
					fmt.Fprintf(&csv, "%s,%s,1,buy\n", later(t, at), price)
				}
			} else {
				csv.WriteString("ts_ms,open,high,low,close,volume\n")
				for _, row := range candles {
					at, prices, _ := strings.Cut(row, ",")
					open, last, _ := strings.Cut(prices, ",")
					fmt.Fprintf(&csv, "%s,%s,200,1,%s,1\n", later(t, at), open, last)
				}
			}
			late := buyer(t, fmt.Sprintf("venue: {paper: {latency: %dms}}", c.latency))
			s := run(t, late, read(t, csv.String()), t.TempDir())
			if len(s.Trades) == 0 || s.Trades[0].Entry != val(c.want) {
				t.Fatalf("expected a buy at %s, found %+v", c.want, s.Trades)
			}
		})
	}
}

// later returns a time of the recording from milliseconds after its first row.
func later(t *testing.T, ms string) string {
	t.Helper()
	d, err := time.ParseDuration(ms + "ms")
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint(1_700_000_000_000 + d.Milliseconds())
}

// falling returns trades whose price falls by a hundredth at each second.
func falling(t *testing.T, n int) *backtest.Data {
	t.Helper()
	var csv strings.Builder
	csv.WriteString("ts_ms,price,quantity,taker_side\n")
	price := 1000.0
	for i := range n {
		fmt.Fprintf(&csv, "%d,%.3f,1,buy\n", 1_700_000_000_000+1000*i, price)
		price *= 0.99
	}
	return read(t, csv.String())
}

// TestDrawdownLimitEndsTheRunOrIsReleased loses money until the limit is reached.
func TestDrawdownLimitEndsTheRunOrIsReleased(t *testing.T) {
	c := buyer(t, "risk: {maxDrawdownBps: 300}", `economics: {capital: "5000"}`)
	d := falling(t, 300)
	for _, after := range []time.Duration{0, 20 * time.Second} {
		s, err := backtest.Run(t.Context(), backtest.Options{
			Config:       c,
			Data:         d,
			Dir:          t.TempDir(),
			Specs:        bundled(t),
			ReleaseAfter: after,
		})
		if err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		if err := s.Print(&out); err != nil {
			t.Fatal(err)
		}
		if after == 0 {
			if !strings.HasPrefix(s.Ended, "RiskHalted at 2023-11-14") || s.Ticks >= 300 || s.OpenQty != 0 ||
				s.Releases != 0 || !strings.Contains(out.String(), "ended early") {
				t.Errorf("expected a run that says why it ended, found %q after %d ticks\n%s",
					s.Ended, s.Ticks, out.String())
			}
			continue
		}
		if s.Ended != "" || s.Ticks != 300 || s.Releases < 2 || !strings.Contains(out.String(), "released manually") {
			t.Errorf("expected a run to the end with releases, found %q after %d ticks, %d releases",
				s.Ended, s.Ticks, s.Releases)
		}
	}
}

func TestBacktestIgnoresApprovalAndSaysSo(t *testing.T) {
	const capital = `economics: {capital: "5000"}`
	without := run(t, buyer(t, capital), falling(t, 50), t.TempDir())
	with := run(t, buyer(t, capital, "risk: {approval: {}}"), falling(t, 50), t.TempDir())
	if with.Buys == 0 || with.Buys != without.Buys ||
		!slices.Equal(with.Notes, append(without.Notes, backtest.IgnoresApproval)) {
		t.Errorf("expected %d buys and one more note, found %d and %q", without.Buys, with.Buys, with.Notes)
	}
}

func TestNoteSaysWhatTheFiguresHide(t *testing.T) {
	jump := "ts_ms,price,quantity,taker_side\n"
	for i, price := range []int{100, 100, 80, 80, 80, 80} { // the buy is decided at 100
		jump += fmt.Sprintf("%d,%d,1,buy\n", 1_700_000_000_000+1000*i, price)
	}
	notes := run(t, buyer(t), read(t, jump), t.TempDir()).Notes
	const expected = "lower than the fills imply, because a fill was far better than its decision price"
	if found := strings.Join(notes, "\n"); !strings.Contains(found, expected) {
		t.Errorf("expected a note with %q, found:\n%s", expected, found)
	}
	plain.Check(t, "note: "+strings.Join(notes, "\nnote: "))
}
