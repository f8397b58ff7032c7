package guard_test

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

func TestExitPriceNeedsAtMostTwoSources(t *testing.T) {
	for _, c := range []struct {
		name   string
		quorum int
		prices []string
		want   string
	}{
		{"three that disagree", 2, []string{"80", "90", "100"}, "90"},
		{"the same under a quorum of three", 3, []string{"80", "90", "100"}, "90"},
		{"one of three is too high", 3, []string{"100", "100", "150"}, "100"},
		{"one of three is too low", 3, []string{"50", "100", "100"}, "100"},
		{"two are left of a quorum of five", 5, []string{"100", "100.2"}, "100.1"},
		{"two that disagree", 2, []string{"80", "100"}, "100"},
		{"two at the edge of the least tolerance", 2, []string{"99.5", "100.5"}, "100"},
		{"two beyond it", 2, []string{"99.49", "100.51"}, "100.51"},
		{"one is left of a quorum of two", 2, []string{"100"}, "0"},
		{"one is the quorum", 1, []string{"100"}, "100"},
		{"none", 1, nil, "0"},
	} {
		limits := guard.FreshnessLimits{MinQuorum: c.quorum, ToleranceBps: 1, MaxAgeMS: make([]int64, 5)}
		var quotes []guard.Quote
		for _, price := range c.prices {
			quotes = append(quotes, guard.Quote{Price: val(price), Published: now})
		}
		if got := guard.NewConsensus(&limits, quotes, now).ExitPrice(); got != val(c.want) {
			t.Errorf("%s: expected %s, found %s", c.name, c.want, got)
		}
	}
}

func TestExitPriceIgnoresTheComparisonOfClocks(t *testing.T) {
	limits := guard.FreshnessLimits{MinQuorum: 2, MaxAgeMS: []int64{1000, 1000}, MaxSkewMS: 5000}
	skewed := guard.Quote{Price: val("100"), Published: now, Asked: now, Received: now, Server: now + 8000}
	quotes := []guard.Quote{skewed, skewed}
	if forBuys := guard.NewConsensus(&limits, quotes, now).Freshness(); forBuys.OK {
		t.Fatalf("expected no quorum for a buy, found %+v", forBuys)
	}
	if got := guard.NewConsensus(&limits, quotes, now).ExitPrice(); got != val("100") {
		t.Errorf("expected 100, found %s", got)
	}
}

// TestExitPriceLiesAmongTheTruePrices draws false prices that are too high as well as too low.
func TestExitPriceLiesAmongTheTruePrices(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		honest := rapid.SliceOfN(rapid.Int64Range(9000, 11_000), 2, 5).Draw(t, "honest")
		lies := rapid.SliceOfN(rapid.Int64Range(1, 20_000), 0, len(honest)-1).Draw(t, "lies")
		limits := guard.FreshnessLimits{
			MinQuorum:    rapid.IntRange(1, 9).Draw(t, "min quorum"),
			ToleranceBps: rapid.Int64Range(1, 5000).Draw(t, "tolerance"),
			MaxAgeMS:     make([]int64, 9),
		}
		var quotes []guard.Quote
		for _, price := range slices.Concat(honest, lies) {
			quotes = append(quotes, guard.Quote{Price: fixed.Value(price), Published: now})
		}
		got := int64(guard.NewConsensus(&limits, quotes, now).ExitPrice())
		if got < slices.Min(honest) || got > slices.Max(honest) {
			t.Fatalf("expected a price within %v, found %d", honest, got)
		}
	})
}
