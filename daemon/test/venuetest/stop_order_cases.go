package venuetest

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// stopSpec trails a position by 3 %, also at the exchange.
const stopSpec = `
strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}
tick: {interval: 20s}
economics: {burnShareBps: 0}
risk: {trailingStopBps: 300, exchangeStop: true, stopCheckInterval: 5s, cooldownTicks: 5}
`

// buysOnce is a strategy that wants a position at its first tick.
type buysOnce struct{}

func (buysOnce) WantsHistory() bool { return false }

func (buysOnce) Ask(_ context.Context, q *strategy.Request) core.Proposal {
	if q.Tick == 1 {
		return core.Proposal{Want: core.Long}
	}
	return core.Proposal{Want: core.Keep}
}

// runStops runs the cases of the exchange stop.
func runStops(t *testing.T, open func(*testing.T) *Venue, impossible map[Fault]string, slow bool) {
	start := func(t *testing.T) *Venue {
		v := open(t)
		if v.Move == nil {
			t.Fatalf("the venue must set Move, or state why %q is impossible", StopTrigger)
		}
		v.Spec += stopSpec
		v.Strategy = buysOnce{}
		v.Start()
		return v
	}
	if slow {
		runInterruptions(t, start)
		return
	}
	t.Run("filled while no daemon runs", func(t *testing.T) { start(t).fillWhileDown() })
	t.Run("wick while no daemon runs", func(t *testing.T) { start(t).wickWhileDown() })
	t.Run("gap through the limit", func(t *testing.T) { start(t).gapThroughLimit() })
	t.Run("lost records", func(t *testing.T) { RunLostRecords(t, open) })
	t.Run("lost reply", func(t *testing.T) { start(t).loseStopReply() })
	for fault, run := range map[Fault]func(*Venue, func(*Venue)){
		MarketClosed:         (*Venue).exitWhileClosed,
		ThrottledAfterCancel: (*Venue).exitThrottled,
	} {
		for _, end := range endings[:2] { // those in which the daemon sells
			t.Run(string(fault)+"/"+end.name, func(t *testing.T) {
				if why := impossible[fault]; why != "" {
					t.Skip(why)
				}
				v := start(t)
				if fault == ThrottledAfterCancel {
					v.rejectChanges()
				}
				v.trail()
				v.Inject[fault](core.Action{})
				run(v, end.cause)
			})
		}
	}
}

// runInterruptions interrupts a trade with an exchange stop at each of its records.
func runInterruptions(t *testing.T, start func(*testing.T) *Venue) {
	for _, end := range endings {
		for _, fault := range interruptions {
			t.Run(fault.name+"/"+end.name, func(t *testing.T) {
				t.Parallel()
				for at, reached := end.from, true; reached; at++ {
					for _, gap := range []bool{false, true} {
						t.Run(fmt.Sprintf("record %d, gap %t", at, gap), func(t *testing.T) {
							reached = false
							v := start(t)
							fault.arm(v, at)
							if reached = v.interrupted(end.cause); !reached && at < 11 {
								t.Fatalf("want a trade of at least 10 records, got %d", at-1)
							}
							v.recover(reached, gap)
						})
					}
				}
			})
		}
	}
}

// endings are the ways in which a protected position ends. Its highest price is 103 %. The
// first nine records are the same for all, so only one interrupts them.
var endings = []struct {
	name  string
	from  int
	cause func(*Venue)
}{
	{"flatten", 1, func(v *Venue) { v.Lease.Command.Flatten = true }},
	{"gap", 10, func(v *Venue) { v.Move(9700) }},
	{"trigger", 10, func(v *Venue) { v.Move(9950) }},
}

type crash struct{}

// interruptions end the process at its nth record. Every request lies between two records, so the
// first two cover a crash on either side of every request too.
var interruptions = []struct {
	name string
	arm  func(v *Venue, n int)
}{
	{"crash before a record", func(v *Venue, n int) { v.Disk = agenttest.Disk{BeforeCommit: crashAt(n)} }},
	{"crash after a record", func(v *Venue, n int) { v.Disk = agenttest.Disk{AfterCommit: crashAt(n)} }},
	{"failed write", func(v *Venue, n int) { v.Disk = agenttest.Disk{FailAt: n} }},
	{"failed sync", func(v *Venue, n int) { v.Disk = agenttest.Disk{FailAt: n, Kept: true} }},
}

func crashAt(n int) func() {
	return func() {
		if n--; n == 0 {
			panic(crash{})
		}
	}
}

// interrupted buys, lets the stop trail and ends the position. It reports whether the process ended
// before that.
func (v *Venue) interrupted(end func(*Venue)) (ended bool) {
	defer func() {
		if p := recover(); p == (crash{}) {
			ended = true
		} else if p != nil {
			panic(p)
		}
	}()
	for _, next := range []func(*Venue){func(v *Venue) { v.Move(10_300) }, end, func(*Venue) {}} {
		err := v.TryTick(1)
		if err == nil {
			next(v)
			err = v.TryIdle(15 * time.Second)
		}
		if halt, ok := errors.AsType[*loop.HaltError](err); ok && halt.Reason == fault.HaltLedgerPoisoned {
			return true
		}
		v.Must(err)
	}
	if !v.Flat() {
		v.T.Fatalf("want the position sold, got %+v", v.State())
	}
	return false
}

// recover starts the next process, if one ended. With gap, the price first falls through every
// trigger. A position must then be protected or sold, and a flatten must leave nothing behind.
func (v *Venue) recover(ended, gap bool) {
	v.Disk = (agenttest.Disk{})
	if gap {
		v.Move(9000)
	}
	if ended {
		v.Wait()
		v.Restart()
	}
	wait := v.Wait
	v.Wait = func() { v.Idle(15 * time.Second); wait() }
	v.Tick(1)
	v.Until("the end of a buy that was never sent", 6, func() bool { // It stays open for 90 s after its expiry.
		return v.Holding() || v.State().Open == nil
	})
	v.Until("a protected or flat position", 4, func() bool { return v.Resolved() && (v.Flat() || v.Protected()) })
	v.Lease.Command.Flatten = true
	v.Until("a flat position", 4, func() bool { return v.Resolved() && v.Flat() })
	v.Books().Check(v.Agent)
}

// fillWhileDown: the next process books the one fill without an anomaly, and starts the cooldown.
func (v *Venue) fillWhileDown() {
	v.Until("a working stop", 1, v.Protected)
	v.Crash()
	v.Move(9550)
	v.Wait()
	v.checkExecuted(0, 2)
	v.Start()
	v.Tick(1)
	s := v.State()
	found := v.Anomalies(0)
	if !v.Flat() || len(found) > 0 || s.Quarantine.Active || s.Cooldown.Left != 5 {
		v.T.Fatalf("want a flat position, no anomaly and a cooldown of 5 ticks, got %v and %+v", found, s)
	}
	v.Books().Check(v.Agent)
}

// wickWhileDown: the stop does not sell the wick's bottom, and fills at its limit afterwards.
func (v *Venue) wickWhileDown() {
	v.Until("a working stop", 1, v.Protected)
	limit := v.State().Stop().Limit
	v.Crash()
	v.Move(1300)
	v.Wait()
	v.checkExecuted(0, 1)
	v.Move(10_000)
	v.Start()
	v.Until("a flat position", 1, v.Flat)
	outcomes := v.Outcomes()
	last := outcomes[len(outcomes)-1]
	atLimit := len(last.Fills) == 1 && limit <= last.Fills[0].Price && last.Fills[0].Price <= limit+limit/1000
	if !last.Stop || !atLimit {
		v.T.Fatalf("want the stop filled at its limit of %s, got %+v", limit, last)
	}
	v.Books().Check(v.Agent)
}

// gapThroughLimit: the daemon sells what a stop that has triggered has not.
func (v *Venue) gapThroughLimit() {
	v.Until("a working stop", 1, v.Protected)
	v.Move(9000)
	v.checkExecuted(0, 1)
	v.Until("a flat position", 1, v.Flat)
	v.Books().Check(v.Agent)
}

// trail lets the stop follow a price of 103 %, as the endings expect.
func (v *Venue) trail() {
	v.Until("a working stop", 1, v.Protected)
	first := v.State().Stop().Trigger
	v.Move(10_300)
	// A rate limit may delay the move, so soon after the start.
	v.Until("a higher stop", 6, func() bool { return v.Protected() && v.State().Stop().Trigger > first })
}

// exitWhileClosed: the stop stays at the venue, although the market closed after the last tick. The
// position is sold once the market reopens.
func (v *Venue) exitWhileClosed(end func(*Venue)) {
	orders := len(v.Books().Orders)
	end(v)
	v.Idle(15 * time.Second)
	v.Tick(2)
	if b := v.Books(); b.Stops != 1 || len(b.Orders) != orders || v.State().Exit == "" {
		v.T.Fatalf("want the same stop, and a pending exit, got %+v and %+v", b, v.Outcomes())
	}
	v.Heal()
	v.Until("a flat position", 2, func() bool { return v.Resolved() && v.Flat() })
	v.Books().Check(v.Agent)
}

// exitThrottled: the first sell fills, because no read stands between the cancel and it.
func (v *Venue) exitThrottled(end func(*Venue)) {
	end(v)
	v.Idle(15 * time.Second)
	if !v.Flat() {
		v.Tick(1) // a flatten waits for it
	}
	outcomes := v.Outcomes()
	last := outcomes[len(outcomes)-2:]
	if !v.Flat() || last[0].Result != core.Cancelled || last[1].Result != core.Filled {
		v.T.Fatalf("want the stop cancelled and the position sold, got %+v", outcomes)
	}
	v.Heal()
	v.Books().Check(v.Agent)
}

// loseStopReply: the stop is found, no second one is placed, and nothing is an anomaly.
func (v *Venue) loseStopReply() {
	v.OnNextOrder(core.Sell, v.Inject[LostReply])
	v.Tick(1)
	v.Heal()
	v.Idle(15 * time.Second)
	v.Tick(1)
	b := v.Books()
	found := v.Anomalies(0)
	if !v.Protected() || len(b.Orders) != 2 || b.Stops != 1 || len(found) > 0 {
		v.T.Fatalf("want the buy, one working stop and no anomaly, got %+v, %+v and %v", b, v.State().Open, found)
	}
	v.recover(false, false)
}
