package simulation

import (
	"testing"
	"time"
)

func TestLowBidOfAClosedMarketSellsNothing(t *testing.T) {
	// The bid lies between the stop and the floor, or below the floor for long enough to win a tie.
	for _, line := range []string{
		"kraken ppp stay none; closed=40s dip=400/35s; tick.interval=1m",
		"kraken KCS stay none; closed=40s dip=400/35s; tick.interval=1m",
		"kraken K stay none; closed=40s dip=400/35s; tick.interval=5s",
		"kraken KC stay none; closed=110s dip=1200/105s; tick.interval=15s",
		"binance BCS stay none; closed=40s dip=400/35s; tick.interval=5s",
	} {
		if v := runLine(t, line+stop3+daemonStop); v.sold || v.exitCause != "" {
			t.Errorf("%s: want no exit, got %+v", line, v.outcome)
		}
	}
}

func TestFallInAClosedMarketIsSoldWhenItOpens(t *testing.T) {
	const closedFor40s = "; tick.interval=1m" + stop3 + daemonStop
	runCases(t, []fixedCase{
		{"three sources", "kraken KCS drop none; closed=40s", 55 * time.Second, 1799, 1801, 58},
		{"the venue is the only source", "kraken K drop none; closed=40s", 55 * time.Second, 1799, 1801, 58},
		{"the sources are down", "binance pp drop none; down@0 down@1 closed=40s", 55 * time.Second, 1799, 1801, 58},
	}, closedFor40s)
}
