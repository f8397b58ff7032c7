package guard_test

import (
	"cmp"
	"math/big"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

const now = 10_000 // the time at which the quotes are judged, in Unix milliseconds

func val(s string) fixed.Value { return fixed.MustParse(s) }

func quote(price string, published int64) guard.Quote {
	return guard.Quote{Price: val(price), Published: published}
}

// agree returns quotes that were published now.
func agree(prices ...string) (qs []guard.Quote) {
	for _, p := range prices {
		qs = append(qs, quote(p, now))
	}
	return qs
}

func TestFreshness(t *testing.T) {
	limits := guard.FreshnessLimits{MinQuorum: 2, ToleranceBps: 50, MaxAgeMS: []int64{1000, 2000, 500, 500}}
	broken := guard.Quote{Price: val("100"), Published: now, Err: "timeout"}
	for _, c := range []struct {
		name   string
		quotes []guard.Quote
		want   guard.FreshnessResult
	}{
		{"no source at all is not fresh", nil, guard.FreshnessResult{Reason: reason.NoFreshSource}},
		{"three that agree are fresh", agree("100", "100", "100"),
			guard.FreshnessResult{OK: true, Median: val("100"), Fresh: 3, Quorum: 3}},
		{"a quote exactly as old as its source's maximum age is fresh",
			[]guard.Quote{quote("100", now-1000), quote("100", now-2000)},
			guard.FreshnessResult{OK: true, Median: val("100"), Fresh: 2, Quorum: 2}},
		{"a quote one millisecond older is not fresh",
			[]guard.Quote{quote("100", now-1001), quote("100", now-2000)},
			guard.FreshnessResult{Median: val("100"), Fresh: 1, Quorum: 1, Reason: reason.QuorumTooSmall}},
		{"each source is judged by its own maximum age", // 1500 ms is above 1000 and 500, and below 2000
			[]guard.Quote{quote("100", now-1500), quote("101", now-1500), quote("102", now-1500)},
			guard.FreshnessResult{Median: val("101"), Fresh: 1, Quorum: 1, Reason: reason.QuorumTooSmall}},
		{"a publish time in the future by the maximum age is fresh: clocks differ",
			[]guard.Quote{quote("100", now+1000), quote("100", now+2000)},
			guard.FreshnessResult{OK: true, Median: val("100"), Fresh: 2, Quorum: 2}},
		{"a publish time further in the future is not fresh",
			[]guard.Quote{quote("100", now+1001), quote("100", now+2001)},
			guard.FreshnessResult{Reason: reason.NoFreshSource}},
		{"the smallest and the largest publish time are not fresh",
			[]guard.Quote{quote("100", -1<<63), quote("100", 1<<63-1)},
			guard.FreshnessResult{Reason: reason.NoFreshSource}},
		{"a source with an error does not count, whatever else it reports",
			[]guard.Quote{broken, quote("100", now)},
			guard.FreshnessResult{Median: val("100"), Fresh: 1, Quorum: 1, Reason: reason.QuorumTooSmall}},
		{"a price that is not above zero does not count",
			agree("0", "-1", "100"),
			guard.FreshnessResult{Median: val("100"), Fresh: 1, Quorum: 1, Reason: reason.QuorumTooSmall}},
		{"the median of three is the middle price, in any order",
			agree("100.2", "99.9", "100.1"),
			guard.FreshnessResult{OK: true, Median: val("100.1"), Fresh: 3, Quorum: 3}},
		{"the median of two is half of their sum", agree("100", "100.5"),
			guard.FreshnessResult{OK: true, Median: val("100.25"), Fresh: 2, Quorum: 2}},
		{"half of an odd sum is rounded down", // (100.000000001 + 100.000000002) / 2
			agree("100.000000002", "100.000000001"),
			guard.FreshnessResult{OK: true, Median: val("100.000000001"), Fresh: 2, Quorum: 2}},
		{"the median of the largest prices does not overflow", // their sum would overflow
			[]guard.Quote{{Price: fixed.Max, Published: now}, {Price: fixed.Max - 2, Published: now}},
			guard.FreshnessResult{OK: true, Median: fixed.Max - 1, Fresh: 2, Quorum: 2}},
		{"exactly at the tolerance is within it", // 50 bps of 100 is 0.5
			agree("99.5", "100", "100.5"), guard.FreshnessResult{OK: true, Median: val("100"), Fresh: 3, Quorum: 3}},
		{"one unit beyond the tolerance does not agree, below and above",
			agree("99.499999999", "100", "100.500000001"),
			guard.FreshnessResult{Median: val("100"), Fresh: 3, Quorum: 1, Reason: reason.QuorumTooSmall}},
		{"the tolerance is rounded down", // 50 bps of 199 units is 0.995 units, rounded down to none
			agree("0.000000198", "0.000000199", "0.0000002"),
			guard.FreshnessResult{Median: val("0.000000199"), Fresh: 3, Quorum: 1, Reason: reason.QuorumTooSmall}},
		{"the median of two pairs far apart agrees with neither", // (100 + 102) / 2 = 101, and the tolerance is 0.505
			agree("100", "100", "102", "102"),
			guard.FreshnessResult{Median: val("101"), Fresh: 4, Quorum: 0, Reason: reason.QuorumTooSmall}},
		{"the volume is the largest that a fresh source gave",
			[]guard.Quote{
				{Price: val("100"), Published: now, Volume: val("3")},
				{Price: val("100"), Published: now, Volume: val("7")},
				{Price: val("100"), Published: now - 501, Volume: val("9")},
			},
			guard.FreshnessResult{OK: true, Median: val("100"), Fresh: 2, Quorum: 2, Volume: val("7")}},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := guard.NewConsensus(&limits, c.quotes, now).Freshness()
			if got != c.want {
				t.Fatalf("expected %+v\nfound    %+v", c.want, got)
			}
		})
	}
}

// TestSourceWhoseClockIsWrongIsNotFresh uses a limit of 2 s.
func TestSourceWhoseClockIsWrongIsNotFresh(t *testing.T) {
	limits := guard.FreshnessLimits{
		MinQuorum:    2,
		ToleranceBps: 50,
		MaxAgeMS:     []int64{1500, 1500, 1500},
		MaxSkewMS:    2000,
	}
	withClock := func(server int64) guard.Quote {
		return guard.Quote{Price: val("100"), Published: now, Asked: now, Received: now + 80, Server: server}
	}
	for _, c := range []struct {
		name      string
		server    int64 // the clock of the third source; the first two state none
		wantFresh int
	}{
		{"a source that states no clock is judged by its price alone", 0, 3},
		{"a source with our clock is fresh", now, 3},
		{"a clock that is ahead by exactly the limit is fresh", now + 80 + 2000, 3},
		{"a clock one millisecond further ahead is not fresh", now + 80 + 2001, 2},
		{"a clock behind by the limit and the fraction that it leaves out is fresh", now - 2000 - 999, 3},
		{"a clock one millisecond further behind is not fresh", now - 2000 - 1000, 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			quotes := append(agree("100", "100"), withClock(c.server))
			got := guard.NewConsensus(&limits, quotes, now).Freshness()
			want := guard.FreshnessResult{OK: true, Median: val("100"), Fresh: c.wantFresh, Quorum: c.wantFresh}
			if got != want {
				t.Fatalf("expected %+v, found %+v", want, got)
			}
			open := limits
			open.MaxSkewMS = 0
			if got := guard.NewConsensus(&open, quotes, now).Freshness(); got.Fresh != 3 {
				t.Fatalf("without a limit: expected all to be fresh, found %+v", got)
			}
		})
	}
}

func TestWhyStaleReportsWhyASourceIsExcluded(t *testing.T) {
	limits := guard.FreshnessLimits{MaxAgeMS: []int64{1500}, MaxSkewMS: 2000}
	for _, c := range []struct {
		name  string
		quote guard.Quote
		want  reason.Code
	}{
		{"a fresh quote has no reason", quote("100", now-1500), ""},
		{"a failed source", guard.Quote{Err: "connect: connection refused"}, reason.SourceFailed},
		{"a quote without a price", guard.Quote{Published: now}, reason.NoPrice},
		{"an old quote", quote("100", now-1501), reason.PriceTooOld},
		{"a quote from the future", quote("100", now+1501), reason.PriceFromFuture},
		{"a slow response without a publish time", guard.Quote{Price: 1, Published: now + 2000, Received: now + 2000},
			reason.ResponseTooLate},
		{"a slow response with a new price", guard.Quote{Price: 1, Published: now + 1900, Received: now + 2000},
			reason.ResponseTooLate},
		{"a timely response without a publish time",
			guard.Quote{Price: 1, Published: now + 1500, Received: now + 1500}, ""},
		{"a source with a wrong clock", guard.Quote{
			Price:     1,
			Published: now,
			Server:    now + 2500,
			Asked:     now,
			Received:  now,
		},
			reason.SourceClockSkew},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := limits.WhyStale(0, &c.quote, now); got != c.want {
				t.Fatalf("expected %q, found %q", c.want, got)
			}
		})
	}
	rapid.Check(t, func(t *rapid.T) { // there is a reason exactly if the quote is not fresh
		at := rapid.OneOf(rapid.Int64Range(now-3000, now+3000), rapid.Int64())
		q := guard.Quote{
			Price:     fixed.Value(rapid.Int64Range(-1, 2).Draw(t, "price")),
			Err:       rapid.SampledFrom([]string{"", "", "down"}).Draw(t, "err"),
			Published: at.Draw(t, "published"),
			Server:    rapid.OneOf(rapid.Just[int64](0), at).Draw(t, "server"),
			Asked:     at.Draw(t, "asked"),
			Received:  at.Draw(t, "received"),
		}
		l := limits
		l.MinQuorum = 1
		l.MaxSkewMS = rapid.SampledFrom([]int64{0, 2000}).Draw(t, "skew")
		r := guard.NewConsensus(&l, []guard.Quote{q}, now).Freshness()
		if why := l.WhyStale(0, &q, now); r.OK != (why == "") {
			t.Fatalf("%+v: expected a reason exactly if it is not fresh, found fresh=%t and the reason %q",
				q, r.OK, why)
		}
	})
}

func TestFreshnessLeavesTheQuotesAsTheyAre(t *testing.T) {
	quotes := agree("102", "100", "101")
	before := slices.Clone(quotes)
	guard.NewConsensus(&guard.FreshnessLimits{MinQuorum: 1, MaxAgeMS: []int64{1, 1, 1}}, quotes, now)
	if !slices.Equal(quotes, before) {
		t.Fatalf("expected %v, found %v", before, quotes)
	}
}

// TestMedianAndQuorumAreExact compares Freshness with its definition in numbers without bounds.
// There, a price p is within the tolerance exactly if 10000 * |p - median| <= tolerance * median.
func TestMedianAndQuorumAreExact(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		prices := rapid.SliceOfN(rapid.OneOf(
			rapid.Int64Range(1, 400), // small prices, so that some lie exactly at the tolerance
			rapid.Int64Range(1, int64(fixed.Max)),
		), 1, 9).Draw(t, "prices")
		l := guard.FreshnessLimits{
			MinQuorum:    rapid.IntRange(1, 9).Draw(t, "min quorum"),
			ToleranceBps: rapid.Int64Range(0, 10_000).Draw(t, "tolerance"),
			MaxAgeMS:     make([]int64, len(prices)),
		}
		quotes := make([]guard.Quote, len(prices))
		for i, p := range prices {
			quotes[i] = guard.Quote{Price: fixed.Value(p), Published: now}
		}
		got := guard.NewConsensus(&l, quotes, now).Freshness()

		slices.SortFunc(prices, cmp.Compare)
		lo := prices[(len(prices)-1)/2]
		hi := prices[len(prices)/2]
		median := new(big.Int).Add(big.NewInt(lo), big.NewInt(hi))
		median.Rsh(median, 1)
		quorum := 0
		for _, p := range prices {
			d := new(big.Int).Sub(big.NewInt(p), median)
			d.Abs(d).Mul(d, big.NewInt(10_000))
			if d.Cmp(new(big.Int).Mul(median, big.NewInt(l.ToleranceBps))) <= 0 {
				quorum++
			}
		}
		if big.NewInt(int64(got.Median)).Cmp(median) != 0 || got.Quorum != quorum ||
			got.OK != (quorum >= l.MinQuorum) || got.Fresh != len(prices) {
			t.Fatalf("expected median %s, quorum %d of %d, found %+v", median, quorum, len(prices), got)
		}
	})
}
