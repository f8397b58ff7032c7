package losstest_test

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/test/losstest"
)

// Each trade buys 10 coins at 100. With the stop, its floor is 97.02.
func TestBooks(t *testing.T) {
	const day = 24 * time.Hour
	type sale struct {
		at    time.Duration
		price float64
	}
	for _, c := range []struct {
		name    string
		stopBps int64
		sales   []sale
		broken  bool
		excused int
	}{
		{"the whole amount", 200, []sale{{0, 98}, {1, 99}}, false, 0},
		{"a cent more", 200, []sale{{0, 98}, {1, 98.999}}, true, 0},
		{"just within 24 hours", 200, []sale{{0, 98}, {day - 1, 98}}, true, 0},
		{"24 hours apart", 200, []sale{{0, 98}, {day, 98}}, false, 0},
		{"an earlier gain does not help", 200, []sale{{0, 110}, {1, 98}, {2, 98}}, true, 0},
		{"a later gain does", 200, []sale{{0, 98}, {1, 101}, {2, 98}}, false, 0},
		{"the total", 200, []sale{{0, 98}, {day, 98}, {2 * day, 98}}, true, 0},
		{"a gap", 200, []sale{{0, 90}}, false, 1},
		{"a gap excuses only its size", 200, []sale{{0, 99}, {1, 90}}, true, 0},
		{"a gap excuses no later trade", 200, []sale{{0, 90}, {1, 99.9}}, true, 1},
		{"a gap without a stop", 0, []sale{{0, 90}}, true, 0},
	} {
		var b losstest.Books
		for _, s := range c.sales {
			b.Begin(losstest.Terms{PerDay: 30, Total: 50, StopBps: c.stopBps, EmergencyBps: 100})
			b.Buy(10, 10, 100, 0)
			b.Sell(s.at, 10, s.price, 0)
		}
		if got := b.Tally().Excused; (b.Err != nil) != c.broken || got != c.excused {
			t.Errorf("%s: expected broken=%t and %d excused, found %v and %d", c.name, c.broken, c.excused, b.Err, got)
		}
	}
}

func TestRemainderJoinsUpToThePositionLimit(t *testing.T) {
	for limit, want := range map[float64]float64{10: 10, 10.25: 10.25, 20: 10.5} {
		var b losstest.Books
		terms := losstest.Terms{PerDay: 100, Total: 100, Step: 1, MaxQty: limit}
		b.Begin(terms)
		b.Buy(10, 9.5, 100, 0)
		b.Sell(0, 9, 100, 0)
		b.Begin(terms)
		b.Buy(4, 4, 100, 0)
		b.Buy(6, 6, 100, 0)
		if b.Held() != want {
			t.Errorf("limit %v: expected a position of %v, found %v", limit, want, b.Held())
		}
	}
}
