package guard_test

import (
	"math"
	"testing"

	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

func TestAheadMSReturnsOnlyTheCertainDifference(t *testing.T) {
	for _, c := range []struct {
		name                    string
		server, asked, received int64
		want                    int64
	}{
		{"without a clock there is no difference", 0, 5000, 6000, 0},
		{"a clock in whole seconds agrees if it was read in time", 5000, 5200, 5400, 0},
		{"a clock that was read between request and response agrees", 6000, 5200, 6100, 0},
		{"ahead: it shows a time that our clock had not reached", 9000, 5200, 6000, 3000},
		{"behind: even a full second more is before our request", 2000, 5200, 6000, -2201},
		// the server's clock was at most at 2999, and we asked at 5200
		{"a slow response hides a difference", 9000, 5200, 9000, 0},
		{"a slow response that is one millisecond faster does not", 9000, 5200, 8999, 1},
		{"the largest difference does not wrap", math.MaxInt64, math.MinInt64, math.MinInt64, math.MaxInt64},
		{"the smallest difference does not wrap", math.MinInt64, math.MaxInt64, math.MaxInt64, math.MinInt64},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := (guard.Clock{Server: c.server, Asked: c.asked, Received: c.received}).AheadMS(); got != c.want {
				t.Fatalf("expected %d, found %d", c.want, got)
			}
		})
	}
}

// TestNoHonestClockIsEverCalledSkewed uses servers with a known difference from our clock. Each
// states its time at some moment of the request, in whole seconds.
func TestNoHonestClockIsEverCalledSkewed(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		asked := rapid.Int64Range(1e12, 2e12).Draw(t, "asked")
		read := asked + rapid.Int64Range(0, 5000).Draw(t, "until read")
		received := read + rapid.Int64Range(0, 5000).Draw(t, "until received")
		ahead := rapid.Int64Range(-1e7, 1e7).Draw(t, "ahead")
		c := guard.Clock{Server: (read + ahead) / 1000 * 1000, Asked: asked, Received: received}
		switch got := c.AheadMS(); {
		case ahead >= 0 && (got < 0 || got > ahead), ahead <= 0 && (got > 0 || got < ahead):
			t.Fatalf("%+v: expected at most the true difference of %d, found %d", c, ahead, got)
		case got == 0 && (ahead > received-asked+1000 || ahead < asked-received-1000):
			t.Fatalf("%+v: expected a difference, because the true one is %d, found 0", c, ahead)
		}
	})
}

func TestSkew(t *testing.T) {
	const limit = 2000
	clock := func(server int64) guard.Clock {
		if server != 0 {
			server += now
		}
		return guard.Clock{Server: server, Asked: now, Received: now}
	}
	const (
		venue = reason.VenueClockSkew
		most  = reason.MajorityClockSkew
	)
	for _, c := range []struct {
		name    string
		sources []int64 // how far each source is ahead of us, in milliseconds; 0 states no time
		venue   int64
		want    guard.SkewResult
	}{
		{"no source states a clock", []int64{0, 0, 0}, 0, guard.SkewResult{OK: true}},
		{"no source at all", nil, 0, guard.SkewResult{OK: true}},
		{"all agree within the limit", []int64{1, 2000, -2999}, 5, guard.SkewResult{OK: true, WorstMS: 2000, Known: 4}},
		{"one wrong source of three is not our fault", []int64{5000, 1, 1}, 1,
			guard.SkewResult{OK: true, WorstMS: 5000, Known: 4, Beyond: 1}},
		{"two sources of three mean that our clock is wrong", []int64{5000, 5000, 1}, 1,
			guard.SkewResult{WorstMS: 5000, Known: 4, Beyond: 2, Reason: most}},
		{"sources without a clock do not count", []int64{-9000, 0, 0}, 0,
			guard.SkewResult{WorstMS: -8001, Known: 1, Beyond: 1, Reason: most}},
		{"one source of two is no majority", []int64{5000, 1}, 0,
			guard.SkewResult{OK: true, WorstMS: 5000, Known: 2, Beyond: 1}},
		{"the venue's clock alone is enough", []int64{1, 1, 1}, -9000,
			guard.SkewResult{WorstMS: -8001, Known: 4, Beyond: 1, Reason: venue}},
		{"the venue's clock is named first", []int64{5000}, 5000,
			guard.SkewResult{WorstMS: 5000, Known: 2, Beyond: 2, Reason: venue}},
		{"a difference of exactly the limit agrees", []int64{2000}, 2000,
			guard.SkewResult{OK: true, WorstMS: 2000, Known: 2}},
	} {
		t.Run(c.name, func(t *testing.T) {
			var quotes []guard.Quote
			for _, ahead := range c.sources {
				at := clock(ahead)
				quotes = append(quotes,
					guard.Quote{Err: "price", Server: at.Server, Asked: at.Asked,
						Received: at.Received}) // a source without a price still states its clock
			}
			if got := guard.Skew(limit, quotes, clock(c.venue)); got != c.want {
				t.Fatalf("expected %+v\nfound    %+v", c.want, got)
			}
		})
	}
}
