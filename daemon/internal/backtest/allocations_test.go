package backtest_test

import (
	"runtime"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/race"
)

// TestTickAllocatesLittle does not depend on the machine's speed. It subtracts a shorter run, so it
// measures only ticks at which the journal is full. It must not run in parallel.
func TestTickAllocatesLittle(t *testing.T) {
	race.Skip(t)
	const ticks = 10_000
	for _, c := range []struct {
		name, band     string
		objects, bytes float64
	}{{"quiet", "5000", 1.1, 16}, {"busy", "-5000", 9.3, 3000}} {
		config := handConfig(t, `economics: {capital: "1000000"}`, "strategy: {signal: {bandBps: "+c.band+"}}")
		cost := func(candles int) (objects, bytes float64) {
			o := backtest.Options{
				Config: config, Specs: bundled(t), Data: read(t, zigzag(candles, time.Minute)), DailyCurve: true,
			}
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			if _, err := backtest.Run(t.Context(), o); err != nil {
				t.Fatal(err)
			}
			runtime.ReadMemStats(&after)
			return float64(after.Mallocs-before.Mallocs) / ticks, float64(after.TotalAlloc-before.TotalAlloc) / ticks
		}
		fewer, less := cost(ticks)
		objects, bytes := cost(2 * ticks)
		t.Logf("%s: %.2f objects and %.0f bytes a tick", c.name, objects-fewer, bytes-less)
		if objects-fewer > c.objects || bytes-less > c.bytes {
			t.Errorf("%s: expected at most %v objects and %v bytes a tick", c.name, c.objects, c.bytes)
		}
	}
}
