package main

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

func TestSeriesShareAFileOnlyAtTheSameInterval(t *testing.T) {
	var files []*wantedFile
	for _, s := range []config.Series{
		{Name: "short", Interval: time.Hour, History: 2},
		{Name: "daily", Interval: 24 * time.Hour, History: 1},
		{Name: "long", Interval: time.Hour, History: 9},
	} {
		s.Market = "ETH/USD"
		s.Source = &config.CandleSource{Exchange: "Kraken", Market: s.Market, Interval: s.Interval}
		files = wantSeries(files, s.Name, &s)
	}
	var got []string
	for _, f := range files {
		got = append(got, fmt.Sprint(f.keys, f.leadIn))
	}
	if want := []string{"[short long] 10h0m0s", "[daily] 48h0m0s"}; !slices.Equal(got, want) {
		t.Errorf("want files with the keys and lead-ins %q, got %q", want, got)
	}
}
