package main

import (
	"strconv"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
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

// stoppedOut is a round in which the exchange sold during the fault, and the ledger has that fill
// so many times.
func stoppedOut(booked int) evidence {
	e := recorded()
	e.orders = append(e.orders[:1],
		order{at: at(6), id: "stop", side: "sell", accepted: true, held: 2 * fixed.One, stops: 1}, order{at: at(20)})
	e.sender["stop"] = "first"
	e.stopFills = []stopFill{{id: "stop", qty: 2 * fixed.One}}
	e.outcomes = map[string]core.Outcome{}
	for i := range booked {
		e.outcomes[strconv.Itoa(i)] = core.Outcome{ID: "stop", Fills: []core.Fill{{Qty: 2 * fixed.One}}}
	}
	return e
}

func TestStopThatSoldDuringTheFaultIsClean(t *testing.T) {
	if v := judge(stoppedOut(1), times{fault: at(10), well: at(55), end: at(70)}, resumes); v != (verdict{due: true}) {
		t.Errorf("expected nothing wrong and an order due, found %+v", v)
	}
}

func TestHaltedSuccessorMayLeaveThePositionToItsStop(t *testing.T) {
	e := stoppedOut(0)
	e.orders = e.orders[:2]
	e.ticks = e.ticks[:3]
	e.stopFills = nil
	if v := judge(e, times{fault: at(10), well: at(55), end: at(200)}, halts); v != (verdict{due: true}) {
		t.Errorf("expected nothing wrong and an order due, found %+v", v)
	}
}

func TestRoundWithoutFaultIsClean(t *testing.T) {
	v := judge(recorded(), times{fault: at(10), well: at(55), end: at(70)}, resumes)
	if v.bad() || !v.due || v.alone != 4*time.Second {
		t.Errorf("expected nothing wrong, an order due, and 4 s alone; found %+v", v)
	}
}

func TestEveryViolationIsCounted(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*evidence)
		ends   ending
		end    int
		found  func(verdict) bool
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
		"foreign coins that were sold": {
			change: func(e *evidence) { e.oversold = fixed.One },
			found:  func(v verdict) bool { return v.oversold == fixed.One },
		},
		"a stop order that rests after the sale": {
			change: func(e *evidence) {
				e.orders[1].stops = 1
				e.orders = append(e.orders, order{at: at(61), held: -fixed.One, stops: 1})
			},
			found: func(v verdict) bool { return v.stopsLeft == 1 },
		},
		"a fill of a stop order that is not booked": {
			change: func(e *evidence) { *e = stoppedOut(0) },
			found:  func(v verdict) bool { return v.unbooked == 1 },
		},
		"a fill of a stop order that is booked twice": {
			change: func(e *evidence) { *e = stoppedOut(2) },
			found:  func(v verdict) bool { return v.unbooked == 1 },
		},
		"a position without a stop order that a halted successor leaves": {
			change: func(e *evidence) {
				e.orders = e.orders[:1]
				e.ticks = e.ticks[:3]
			},
			ends: halts, end: 200,
			found: func(v verdict) bool { return v.alone == 145*time.Second },
		},
		"a position that only its stop order guards": {
			change: func(e *evidence) {
				e.orders = stoppedOut(1).orders[:2]
				e.ticks = e.ticks[:3]
				e.sender["stop"] = "first"
			},
			end:   200,
			found: func(v verdict) bool { return v.alone == 145*time.Second },
		},
		"a position that nobody guards": {
			change: func(e *evidence) {
				e.orders = e.orders[:1]
				e.ticks = e.ticks[:3]
			},
			end:   200,
			found: func(v verdict) bool { return v.alone == 145*time.Second },
		},
		"a position that is not sold on deletion": {
			change: func(e *evidence) { e.orders = e.orders[:1] },
			ends:   sold, end: 200,
			found: func(v verdict) bool { return v.alone == 145*time.Second },
		},
		"a daemon that trades on after the deletion": {
			change: func(e *evidence) {
				e.orders = append(e.orders, order{at: at(180), id: "buy"})
			},
			ends: sold, end: 200,
			found: func(v verdict) bool { return v.alone == 125*time.Second },
		},
	} {
		t.Run(name, func(t *testing.T) {
			e := recorded()
			c.change(&e)
			v := judge(e, times{fault: at(10), well: at(55), end: at(max(c.end, 70))}, c.ends)
			if !v.bad() || !c.found(v) {
				t.Errorf("expected the violation in the verdict, found %+v", v)
			}
		})
	}
}

func TestRoundWithoutAnOrderDueDoesNotCount(t *testing.T) {
	if v := judge(recorded(), times{fault: at(2), well: at(4), end: at(70)}, resumes); v.due {
		t.Errorf("expected no order due between buy and start, found %+v", v)
	}
}

func TestWithheldBuyIsAnOrderDue(t *testing.T) {
	for second, want := range map[int]bool{1: false, 3: true, 5: false} {
		e := recorded()
		e.withheld = []time.Time{at(second)}
		if got := judge(e, times{fault: at(2), well: at(4), end: at(70)}, resumes).due; got != want {
			t.Errorf("a buy withheld at %d s: want due %t, got %t", second, want, got)
		}
	}
}

func TestOrderAfterTheFaultIsNeedlessIfThePositionMustBeKept(t *testing.T) {
	e := recorded()
	when := times{fault: at(10), well: at(55), end: at(62)}
	if v := judge(e, when, keeps); v.needless != 1 || !v.bad() {
		t.Errorf("with a sale: expected one needless order, found %+v", v)
	}
	e.orders = e.orders[:1]
	if v := judge(e, when, keeps); v.bad() || !v.due {
		t.Errorf("without a sale: expected nothing wrong and an order due, found %+v", v)
	}
}
