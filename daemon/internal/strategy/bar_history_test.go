package strategy_test

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
)

func TestBarsKeepTheNewestCandlesWhileTheirMemoryIsReused(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		keep := rapid.IntRange(0, 9).Draw(t, "history")
		bars := strategy.NewBars(1, int64(keep))
		var all []strategy.Bar
		for _, added := range rapid.SliceOf(rapid.IntRange(1, 30)).Draw(t, "candles before each request") {
			for range added {
				all = append(all, strategy.Bar{MS: int64(len(all))})
				bars.AddCandle(all[len(all)-1], false)
			}
			bar, history, missed := bars.Next(true)
			newest := len(all) - 1
			want := all[max(0, newest-max(keep, added-1)):newest]
			if bar != all[newest] || missed != added-1 || !slices.Equal(history, want) {
				t.Fatalf("want bar %d after %v with %d missed, got %d after %v with %d",
					newest, want, added-1, bar.MS, history, missed)
			}
		}
	})
}
