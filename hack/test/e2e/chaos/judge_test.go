package main

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// at returns the time so many seconds after a round's agent began to trade.
func at(seconds int) time.Time { return time.Unix(1_000_000+int64(seconds), 0) }

// recorded is a round in which one daemon bought, another took over, and sold.
func recorded() evidence {
	return evidence{
		orders: []order{
			{at: at(5), id: "buy", side: "buy", accepted: true, held: 2 * fixed.One},
			{at: at(60), id: "sell", side: "sell", accepted: true},
		},
		boots:  []boot{{"second", at(50)}, {"first", at(1)}},
		ticks:  []time.Time{at(4), at(5), at(6), at(59), at(60), at(61)},
		sender: map[string]string{"buy": "first", "sell": "second"},
	}
}

func TestARoundWithoutFaultIsClean(t *testing.T) {
	v := judge(recorded(), times{fault: at(10), well: at(55), end: at(70)}, false)
	if v.bad() || !v.due || v.alone != 4*time.Second {
		t.Errorf("expected nothing wrong, an order due, and 4 s alone; found %+v", v)
	}
}

func TestEveryViolationIsCounted(t *testing.T) {
	for name, c := range map[string]struct {
		change  func(*evidence)
		deleted bool
		end     int
		found   func(verdict) bool
	}{
		"an order of the old epoch after the new epoch began": {
			change: func(e *evidence) { e.sender["sell"] = "first" },
			found:  func(v verdict) bool { return v.oldEpoch == 1 },
		},
		"an order that arrives twice": {
			change: func(e *evidence) { e.orders = append(e.orders, e.orders[1]) },
			found:  func(v verdict) bool { return v.doubled == 1 },
		},
		"a position above its limit": {
			change: func(e *evidence) { e.orders[0].held = 4 * fixed.One },
			found:  func(v verdict) bool { return v.tooBig == 1 },
		},
		"an order without a record": {
			change: func(e *evidence) { delete(e.sender, "buy") },
			found:  func(v verdict) bool { return v.unknown == 1 },
		},
		"a position that nobody guards": {
			change: func(e *evidence) { e.orders, e.ticks = e.orders[:1], e.ticks[:3] },
			end:    200,
			found:  func(v verdict) bool { return v.alone == 145*time.Second },
		},
		"a position that is not sold on deletion": {
			change:  func(e *evidence) { e.orders = e.orders[:1] },
			deleted: true, end: 200,
			found: func(v verdict) bool { return v.alone == 145*time.Second },
		},
		"a daemon that trades on after the deletion": {
			change: func(e *evidence) {
				e.orders = append(e.orders, order{at: at(180), id: "buy"})
			},
			deleted: true, end: 200,
			found: func(v verdict) bool { return v.alone == 125*time.Second },
		},
	} {
		t.Run(name, func(t *testing.T) {
			e := recorded()
			c.change(&e)
			v := judge(e, times{fault: at(10), well: at(55), end: at(max(c.end, 70))}, c.deleted)
			if !v.bad() || !c.found(v) {
				t.Errorf("expected the violation in the verdict, found %+v", v)
			}
		})
	}
}

func TestARoundWithoutAnOrderDueDoesNotCount(t *testing.T) {
	if v := judge(recorded(), times{fault: at(2), well: at(4), end: at(70)}, false); v.due {
		t.Errorf("expected no order due between buy and start, found %+v", v)
	}
}
