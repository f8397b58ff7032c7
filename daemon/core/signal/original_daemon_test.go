package signal_test

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core/signal"
)

// TestSignalWithTheMissionsNumbers uses the settings of the sample tau_daemon.toml. The
// mean covers 20 ticks, and the price is low 50 bps below it. The target is 100 bps above the
// entry. The trend covers one tick, and volume is not used. Before the 21st tick no bit allows a
// buy.
func TestSignalWithTheMissionsNumbers(t *testing.T) {
	mission := signal.Params{BandWindow: 20, BandBps: 50, TargetBps: 100, TrendWindow: 1, VolumeWindow: 1}
	full := strings.TrimSpace(strings.Repeat("100 ", 20))
	for _, c := range []struct {
		name         string
		prices       string // the prices of the ticks before
		price, entry string
		want         signal.Bits
	}{
		{"the first tick", "", "1", "0", signal.Bits{VolumeHigh: true}},
		{"the 20th is not warm, although the price is low", full[4:], "99.5", "0", signal.Bits{VolumeHigh: true}},
		{"the 21st is warm: 50 bps below the mean is low", full, "99.5", "0",
			signal.Bits{Warm: true, BelowBand: true, VolumeHigh: true}},
		{"one unit more is not low", full, "99.500000001", "0", signal.Bits{Warm: true, VolumeHigh: true}},
		{"low and rising: a buy is possible", full[4:] + " 99", "99.4", "0",
			signal.Bits{Warm: true, BelowBand: true, TrendUp: true, VolumeHigh: true}},
		// the mean is 99.95, so the price is low up to 99.45025
		{"the same price as before is not rising", full[4:] + " 99", "99", "0",
			signal.Bits{Warm: true, BelowBand: true, VolumeHigh: true}},
		{"bought at 100, the target is 101", full, "101", "100",
			signal.Bits{Warm: true, AboveTarget: true, TrendUp: true, VolumeHigh: true}},
		{"one unit below the target", full, "100.999999999", "100",
			signal.Bits{Warm: true, TrendUp: true, VolumeHigh: true}},
		{"the target counts before the signal is warm: a position may be older than the windows", "", "101", "100",
			signal.Bits{AboveTarget: true, VolumeHigh: true}},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, next, err := signal.Next(mission, signal.State{Prices: vals(c.prices)}, val(c.price), 0, val(c.entry))
			if err != nil || got != c.want || len(next.Prices) > 20 {
				t.Fatalf("expected %+v\nfound    %+v, %d prices, %v", c.want, got, len(next.Prices), err)
			}
		})
	}
}
