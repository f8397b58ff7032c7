package backtest_test

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// hour returns the open time of a candle of hourly, or the zero time for a negative one.
func hour(n int) time.Time {
	if n < 0 {
		return time.Time{}
	}
	return time.Date(2024, 1, 1, n, 0, 0, 0, time.UTC)
}

func TestStrategyAndBuyAndHoldHaveOnePeriod(t *testing.T) {
	all := hourly(t, "100,100,100,100", "100,101,100,101", "101,102,101,102", "102,103,102,103", "103,103,98,98",
		"98,98,97,97", "97,97,96,96", "96,96,95,95")
	for name, c := range map[string]struct {
		from, to        int
		signals, change string
		want            string
	}{
		"everything": {-1, -1, ".L", "risk: {}", "hours 0 to 8, 8 points, hold 100 to 95, entry 101"},
		"until the first signal": {-1, -1, "..L", "strategy: {history: 5}",
			"hours 2 to 8, 6 points, hold 102 to 95, entry 102"},
		"at most the history": {-1, -1, "..L", "strategy: {history: 1}",
			"hours 1 to 8, 7 points, hold 101 to 95, entry 102"},
		"from and to": {2, 5, "LLLLL", "risk: {}", "hours 2 to 5, 3 points, hold 102 to 98, entry 102"},
		"the drawdown limit": {-1, -1, "L", "risk: {maxDrawdownBps: 30}",
			"hours 0 to 6, 6 points, hold 100 to 97, entry 100"},
	} {
		d, err := all.Between(hour(c.from), hour(c.to))
		if err != nil {
			t.Fatal(err)
		}
		s, _ := scripted(t, d, c.signals, c.change)
		entry := s.OpenEntry
		if len(s.Trades) > 0 {
			entry = s.Trades[0].Entry
		}
		got := fmt.Sprintf("hours %d to %d, %d points, hold %s to %s, entry %s",
			time.UnixMilli(s.Period.FromMS).UTC().Hour(), time.UnixMilli(s.Period.ToMS).UTC().Hour(), len(s.Curve),
			s.BuyAndHold.Entry, s.BuyAndHold.Exit, entry)
		if got != c.want || len(s.MissedEntries) > 0 {
			t.Errorf("%s: want %s and no missed entry, got %s and %v", name, c.want, got, s.MissedEntries)
		}
	}
}

func TestPeriodOutsideTheDataIsRefused(t *testing.T) {
	d := hourly(t, "1,1,1,1", "1,1,1,1", "1,1,1,1")
	for _, c := range [][2]int{{3, -1}, {-1, 0}, {2, 1}} {
		_, err := d.Between(hour(c[0]), hour(c[1]))
		if err == nil || !strings.Contains(err.Error(), "from 2024-01-01 00:00:00Z to") {
			t.Errorf("hours %v: want an error with the data's range, got %v", c, err)
		}
	}
}

// The Sharpe ratio is numpy's, for the equity 1000, 1010, 999 and 1021.
func TestBuyAndHoldHasItsOwnSharpeRatioAndDrawdown(t *testing.T) {
	d := read(t, "date,open,high,low,close,volume\n2024-01-01,100,100,100,100,1\n2024-01-02,100,110,100,110,1\n"+
		"2024-01-03,110,110,99,99,1\n2024-01-04,99,121,99,121,1\n")
	s, _ := scripted(t, d, "F")
	text := printed(t, s)
	for _, want := range []string{
		"market +21.00 % (buy and hold with the same order size: +2.10 %, or +21.00)",
		"at most 0.00; buy and hold 1.09 %)", "do not vary; buy and hold 7.18)",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("want %q, got %s", want, text)
		}
	}
}

func TestBenchmarkBeyondTheRangeOfMoneyDoesNotFailTheRun(t *testing.T) {
	s, _ := scripted(t, hourly(t, "5,5,5,5", "5,50000,5,50000"), "F",
		`economics: {capital: "1000000", tradeQuantity: "200000"}`)
	if s.BuyAndHold.Net != 9_999_000_000 {
		t.Errorf("want a net of 9,999,000,000, got %v", s.BuyAndHold.Net)
	}
}
