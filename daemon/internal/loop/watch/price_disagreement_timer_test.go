package watch_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/watch"
)

func TestTieIsTimedAcrossReadings(t *testing.T) {
	h := newHolder()
	tie := watch.NewTie(30 * second)
	for _, c := range []struct {
		name    string
		at      watch.Time
		bid     fixed.Value // one source says 100
		wantMS  int64
		readAt  watch.Time
		decided bool
	}{
		{"agreement", 0, 100, 0, watch.Never, false},
		{"a dip", 10 * second, 80, 1, 20 * second, false},
		{"its end", 20 * second, 100, 0, watch.Never, false},
		{"no bid begins no tie", 30 * second, 0, 0, watch.Never, false},
		{"a fall", 40 * second, 80, 1, 50 * second, false},
		{"no bid ends no tie", 50 * second, 0, 1, 60 * second, false},
		{"the longest delay", 80 * second, 80, 40_001, 90 * second, false},
		{"sleep", 121 * second, 80, 40_001, 131 * second, false},
		{"the last reading is at the limit", 136 * second, 80, 55_001, 141*second - millisecond, false},
		{"the limit", 141*second - millisecond, 80, 60_000, 151*second - millisecond, true},
		{"the source is right again", 151 * second, 100, 0, watch.Never, false},
	} {
		r := reading(".xxxx", 0, false)
		r.Bid = c.bid * fixed.One
		ms := tie.Note(c.at, &h.params, &h.state, r, r.Consensus(&h.params).ExitPrice())
		if ms != c.wantMS || tie.ReadAt() != c.readAt || tie.Decided() != c.decided {
			t.Errorf("%s: want %d ms, a reading at %d and decided %t, got %d ms, %d and %t",
				c.name, c.wantMS, c.readAt, c.decided, ms, tie.ReadAt(), tie.Decided())
		}
	}
}

func TestTieEndsWithThePosition(t *testing.T) {
	h := newHolder()
	tie := watch.NewTie(30 * second)
	r := reading(".xxxx", 0, false)
	r.Bid = 80 * fixed.One
	tie.Note(0, &h.params, &h.state, r, r.Consensus(&h.params).ExitPrice())
	h.state.Position.Qty = 0
	r.Bid = 0
	if ms := tie.Note(10*second, &h.params, &h.state, r, r.Consensus(&h.params).ExitPrice()); ms != 0 {
		t.Errorf("want no tie, got one of %d ms", ms)
	}
}
