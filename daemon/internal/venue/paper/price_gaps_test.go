package paper_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
)

const minuteMS = 60_000

// gapRig has a venue whose stop order rests from the time 0, at a bid of 100. Use it in a synctest bubble.
type gapRig struct {
	*paper.Venue
	now time.Time
	// candles is the response to each request, which takes a second. asked has the start of each in minutes.
	candles []paper.Candle
	asked   []int64
}

func newGapRig(t *testing.T) *gapRig {
	r := &gapRig{now: time.UnixMilli(0)}
	r.Venue = paper.New(r.config(), val("10"), 0)
	r.bid("100")
	r.Do(t.Context(), stop)
	return r
}

func (r *gapRig) config() paper.Config {
	return paper.Config{Now: func() time.Time { return r.now }, Candles: func(m paper.Missed) []paper.Candle {
		r.asked = append(r.asked, m.From.UnixMilli()/minuteMS)
		time.Sleep(time.Second)
		return r.candles
	}}
}

func (r *gapRig) bid(price string) { r.SetPrice(val(price), val(price)) }

func (r *gapRig) pass(d time.Duration) {
	r.now = r.now.Add(d)
	time.Sleep(d)
	synctest.Wait()
}

// minute returns the candle of minute n.
func minute(n int64, open, high, low, last string) paper.Candle {
	return paper.Candle{
		FromMS: n * minuteMS, ToMS: (n + 1) * minuteMS,
		Open: val(open), High: val(high), Low: val(low), Close: val(last),
	}
}

func TestStopMeetsTheCandlesOfAGap(t *testing.T) {
	calm := minute(1, "100", "101", "95.01", "100")
	straddling := func(c paper.Candle) paper.Candle {
		c.FromMS = -1
		return c
	}
	type sale struct {
		Price     string
		Minute    int64
		Unwatched core.Unwatched
	}
	for name, c := range map[string]struct {
		candles []paper.Candle
		want    sale
	}{
		"above the trigger": {[]paper.Candle{calm}, sale{}},
		"at the trigger":    {[]paper.Candle{calm, minute(2, "100", "100", "95", "100")}, sale{"95", 2, ""}},
		"an open below it":  {[]paper.Candle{calm, minute(2, "94.5", "100", "94.5", "100")}, sale{"94.5", 2, ""}},
		"an open below the limit": {
			[]paper.Candle{calm, minute(2, "90", "93", "90", "93"), minute(3, "93", "100", "93", "100")},
			sale{"94", 3, ""},
		},
		"a first open far from the last bid": {
			[]paper.Candle{minute(1, "89", "93", "89", "93"), minute(2, "93", "100", "93", "100")},
			sale{"94", 2, ""},
		},
		"through the limit within a minute": {
			[]paper.Candle{minute(2, "100", "100", "93.99", "100")}, sale{"95", 2, core.UnwatchedJump},
		},
		"a low that may be older than the order": {
			[]paper.Candle{straddling(minute(0, "90", "100", "90", "100"))}, sale{Unwatched: core.UnwatchedGap},
		},
		"a close after the order": {[]paper.Candle{straddling(minute(0, "94", "100", "94", "95"))}, sale{"95", 0, ""}},
		"no candles":              {nil, sale{Unwatched: core.UnwatchedGap}},
		"another market": {
			[]paper.Candle{minute(1, "89", "95", "89", "89")}, sale{Unwatched: core.UnwatchedGap},
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := newGapRig(t)
			r.candles = c.candles
			r.pass(10 * time.Minute)
			r.bid("100")
			expectStatus(t, name+": an early cancel", r.Cancel(t.Context(), stop), core.Pending)
			if !r.Account(t.Context()).SellsRejected || !r.CatchingUp() {
				t.Errorf("%s: want no sell before the candles have arrived", name)
			}
			r.pass(time.Second)
			status := r.Query(t.Context(), stop)
			got := sale{Unwatched: r.Gap().Unwatched}
			if status.Result == core.Filled {
				got = sale{status.Fills[0].Price.String(), status.MS / minuteMS, status.Unwatched}
			}
			if diff := cmp.Diff(c.want, got); diff != "" || r.Account(t.Context()).SellsRejected {
				t.Errorf("%s: want sells to be accepted again, and (-want +got):\n%s", name, diff)
			}
		})
	}
}

func TestStopIsLeftBehindByAFallThatPassesItsLimitForGood(t *testing.T) {
	fall := minute(2, "100", "100", "90", "90")
	for high, want := range map[string]core.Result{"93.99": core.Pending, "94": core.Filled} {
		synctest.Test(t, func(t *testing.T) {
			r := newGapRig(t)
			r.candles = []paper.Candle{fall, minute(3, "90", high, "90", "90")}
			r.pass(10 * time.Minute)
			r.bid("90")
			r.pass(time.Second)
			got := r.Query(t.Context(), stop)
			if mark := max(got.Unwatched, r.Gap().Unwatched); got.Result != want || mark != core.UnwatchedJump {
				t.Errorf("a return to %s: want %s and a mark, got %s and %q", high, want, got.Result, mark)
			}
		})
	}
}

func TestGapOfLessThanAMinuteNeedsNoCandles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newGapRig(t)
		for _, gap := range []time.Duration{time.Minute - time.Millisecond, time.Minute} {
			r.pass(gap)
			r.bid("100")
			if got, want := r.CatchingUp(), gap == time.Minute; got != want {
				t.Errorf("after %v: want a request: %t, got %t", gap, want, got)
			}
		}
		r.pass(time.Second)
	})
}

func TestFailedRequestIsRepeatedIfThePricesWereGoneAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newGapRig(t)
		r.pass(10 * time.Minute)
		r.bid("100")
		r.pass(10 * time.Minute)
		r.candles = []paper.Candle{minute(2, "100", "100", "95", "100")}
		r.bid("100")
		r.pass(time.Second)
		got := r.Query(t.Context(), stop)
		if diff := cmp.Diff([]int64{0, 0}, r.asked); diff != "" || got.Result != core.Filled || got.Unwatched != "" {
			t.Errorf("want a watched fill, got %+v, and the requests (-want +got):\n%s", got, diff)
		}
	})
}

func TestNextProcessContinuesAGap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newGapRig(t)
		r.pass(30 * time.Second)
		r.bid("100")
		for range 10 {
			r.pass(30 * time.Second)
			r.bid("0")
		}
		s := core.State{Gap: r.Gap(), Position: core.Position{Qty: stop.Qty}, LastPrice: val("100")}
		s.Open = &core.Intent{ID: stop.ID, Action: stop.Action}
		s.Journal.MS = r.now.UnixMilli()
		r.Venue = paper.New(r.config(), stop.Qty, 0)
		r.Resume(&s)
		r.candles = []paper.Candle{minute(2, "100", "100", "95", "100")}
		r.bid("100")
		r.pass(time.Second)
		if got := r.Query(t.Context(), stop); got.MS != 2*minuteMS || got.Unwatched != core.UnwatchedOutage {
			t.Errorf("want a fill in minute 2 that is marked for its outage, got %+v", got)
		}
	})
}

func TestSellIsRefusedWithoutABidAndMarksItsTrade(t *testing.T) {
	v := paper.New(paper.Config{}, val("1"), val("1000"))
	do := func(id string, a core.Action) venue.OrderStatus {
		return v.Do(t.Context(), venue.Order{ID: id, Action: a})
	}
	v.SetPrice(val("100"), val("100"))
	v.SetPrice(0, 0)
	if got := do("a", sell("1", "100", "80")); got.Result != core.Rejected || !got.Transient || !got.NotSent {
		t.Errorf("want a transient refusal, got %+v", got)
	}
	v.SetPrice(val("90"), val("90"))
	got := do("b", sell("1", "100", "80"))
	expectStatus(t, "with a bid", got, core.Filled, core.Fill{Qty: val("1"), Price: val("90")})
	do("c", buy("1", "90", "90"))
	if next := do("d", sell("1", "90", "80")); got.Unwatched != core.UnwatchedOutage || next.Unwatched != "" {
		t.Errorf("want a mark on the first trade only, got %q and %q", got.Unwatched, next.Unwatched)
	}
}

func TestStopFollowsTheBidOfItsOwnExchange(t *testing.T) {
	for name, c := range map[string]struct {
		// Each reading has the exchange's bid and the market's. Readings are 40 s apart.
		readings [][2]string
		want     string
	}{
		"a dip at the exchange":        {[][2]string{{"96", "100"}, {"94.5", "100"}}, "94.5"},
		"a dip elsewhere":              {[][2]string{{"100", "94.5"}}, ""},
		"the exchange has no price":    {[][2]string{{"100", "100"}, {"0", "94.5"}}, "94.5"},
		"a gap below the limit":        {[][2]string{{"70", "100"}, {"80", "100"}}, ""},
		"a gap, and the return":        {[][2]string{{"70", "100"}, {"99", "100"}}, "94"},
		"two sources keep disagreeing": {[][2]string{{"98", "0"}, {"97", "0"}, {"96", "0"}, {"94.5", "0"}}, "94.5"},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := newGapRig(t)
			for _, reading := range c.readings {
				r.pass(40 * time.Second)
				r.SetOwnBid(val(reading[0]))
				r.bid(reading[1])
			}
			got := ""
			if fills := r.Query(t.Context(), stop).Fills; len(fills) > 0 {
				got = fills[0].Price.String()
			}
			if got != c.want || len(r.asked) > 0 {
				t.Errorf("%s: want the fill %q without candles, got %q and %v", name, c.want, got, r.asked)
			}
		})
	}
}
