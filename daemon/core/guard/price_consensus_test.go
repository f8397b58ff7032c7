package guard_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// answers holds the results of a consensus's methods.
type answers struct {
	Buy, Exit, Median, Lone                                   fixed.Value
	BuyQuorum, ExitQuorum, TwoDisagree, MostAgree, Overflowed bool
}

func answersOf(c guard.Consensus) answers {
	return answers{
		Buy: c.BuyPrice(), Exit: c.ExitPrice(), Median: c.Median(), Lone: c.LonePrice(),
		BuyQuorum: c.HasBuyQuorum(), ExitQuorum: c.HasExitQuorum(),
		TwoDisagree: c.TwoDisagree(), MostAgree: c.MostAgree(), Overflowed: c.Overflowed(),
	}
}

func TestConsensus(t *testing.T) {
	bid := func(price fixed.Value) guard.Quote { return guard.Quote{Price: price} }
	book := guard.Quote{Price: 10_000, Ask: 10_004}
	failed := guard.Quote{Err: "deadline"}
	skewed := guard.Quote{Price: 10_000, Asked: 1, Received: 1, Server: 8000}
	for _, c := range []struct {
		name      string
		quorum    int
		tolerance int64
		quotes    []guard.Quote
		want      answers
	}{
		{"no quotes", 1, 50, nil, answers{}},
		{"a buy pays the ask and an exit gets the bid", 2, 50, []guard.Quote{book, book},
			answers{Buy: 10_004, Exit: 10_000, Median: 10_000, BuyQuorum: true, ExitQuorum: true, MostAgree: true}},
		{"a strict quorum blocks only the buy", 3, 50, []guard.Quote{book, book, failed},
			answers{Exit: 10_000, Median: 10_000, ExitQuorum: true, MostAgree: true}},
		{"a narrow tolerance blocks only the buy", 2, 1, []guard.Quote{bid(9990), bid(10_010)},
			answers{Exit: 10_000, Median: 10_000, ExitQuorum: true, MostAgree: true}},
		{"a skewed clock counts only for the exit", 1, 50, []guard.Quote{skewed, bid(10_020)},
			answers{Buy: 10_020, Exit: 10_010, Median: 10_020, BuyQuorum: true, ExitQuorum: true, MostAgree: true}},
		{"two sources disagree", 2, 50, []guard.Quote{bid(8000), bid(10_000), failed},
			answers{Exit: 10_000, Median: 9000, TwoDisagree: true}},
		{"one source is too few", 2, 50, []guard.Quote{book, failed}, answers{Median: 10_000, Lone: 10_000}},
		{"one source of two is a quorum but not most", 1, 50, []guard.Quote{book, failed},
			answers{Buy: 10_004, Exit: 10_000, Median: 10_000, BuyQuorum: true, ExitQuorum: true}},
		{"an overflow is no quorum but keeps the prices", 1, 20_000, []guard.Quote{bid(fixed.Max)},
			answers{Exit: fixed.Max, Median: fixed.Max, Lone: fixed.Max, Overflowed: true}},
	} {
		t.Run(c.name, func(t *testing.T) {
			limits := guard.FreshnessLimits{
				MinQuorum: c.quorum, ToleranceBps: c.tolerance, MaxAgeMS: make([]int64, 3), MaxSkewMS: 5000,
			}
			if diff := cmp.Diff(c.want, answersOf(guard.NewConsensus(&limits, c.quotes, 0))); diff != "" {
				t.Errorf("consensus (-want +got):\n%s", diff)
			}
		})
	}
}

func TestFreshnessRecordsAnOverflow(t *testing.T) {
	// Twice Max does not fit in a Value.
	limits := guard.FreshnessLimits{MinQuorum: 1, ToleranceBps: 20_000, MaxAgeMS: []int64{0}}
	got := guard.NewConsensus(&limits, []guard.Quote{{Price: fixed.Max}}, 0).Freshness()
	want := guard.FreshnessResult{Median: fixed.Max, Fresh: 1, Reason: reason.Overflow}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("freshness (-want +got):\n%s", diff)
	}
}

// TestExitQuorumIsABuyQuorumWithWiderLimits covers the shortcut for sources that all agree.
func TestExitQuorumIsABuyQuorumWithWiderLimits(t *testing.T) {
	quote := rapid.Custom(func(t *rapid.T) guard.Quote {
		return guard.Quote{
			Price:     fixed.Value(rapid.Int64Range(9900, 10_100).Draw(t, "price")),
			Published: rapid.SampledFrom([]int64{0, 0, 0, -1}).Draw(t, "published"),
			Server:    rapid.SampledFrom([]int64{0, 0, 0, 8000}).Draw(t, "server"),
		}
	})
	rapid.Check(t, func(t *rapid.T) {
		quotes := rapid.SliceOfN(quote, 0, 5).Draw(t, "quotes")
		limits := guard.FreshnessLimits{
			MinQuorum:    rapid.IntRange(1, 5).Draw(t, "min quorum"),
			ToleranceBps: rapid.Int64Range(0, 200).Draw(t, "tolerance"),
			MaxAgeMS:     make([]int64, 5),
			MaxSkewMS:    5000,
		}
		wider := guard.FreshnessLimits{
			MinQuorum: min(limits.MinQuorum, 2), ToleranceBps: max(limits.ToleranceBps, 50), MaxAgeMS: limits.MaxAgeMS,
		}
		want := guard.NewConsensus(&wider, quotes, 0).Freshness()
		got := guard.NewConsensus(&limits, quotes, 0)
		if got.HasExitQuorum() != want.OK || got.MostAgree() != (2*want.Quorum > len(quotes)) ||
			want.OK && got.ExitPrice() != want.Median {
			t.Fatalf("expected the exit to follow %+v, found %+v", want, answersOf(got))
		}
	})
}
